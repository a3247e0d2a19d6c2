import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../../src/agrona/mod.ts';
import type {
  BufferClaim,
  ExclusivePublication,
  FragmentHandler,
  Header,
  Subscription,
} from '../../../../src/client/mod.ts';
import * as Codecs from '../../../../src/cluster/codecs/mod.ts';
import type { ClusterSession } from '../../../../src/cluster/consensus/clients/cluster-session.ts';
import type { ConsensusAction } from '../../../../src/cluster/consensus/core/actions.ts';
import type { ConsensusMessage } from '../../../../src/cluster/consensus/core/messages.ts';
import { readSnapshot } from '../../../../src/cluster/consensus/member/wire.ts';
import { ConsensusAdapter, type ConsensusListener } from '../../../../src/cluster/consensus/peers/consensus-adapter.ts';
import { ConsensusEvents } from '../../../../src/cluster/consensus/peers/consensus-events.ts';
import { ConsensusPublisher } from '../../../../src/cluster/consensus/peers/consensus-publisher.ts';
import type { Entry } from '../../../../src/cluster/files/mod.ts';
import { ClusterRole, ElectionState } from '../../../../src/cluster/protocol/mod.ts';
import type { ClusterEventLog } from '../../../../src/events/mod.ts';
import type { StandInNotes } from '../../../../src/platform/mod.ts';
import { FrameDescriptor } from '../../../../src/protocol/mod.ts';
import { announce, append, canvass, commit, requestVote, vote } from '../core/lone-member.ts';
import { endpointsAt, listOf } from '../core/member-lists.ts';

const HEADER = { flags: FrameDescriptor.UNFRAGMENTED, sessionId: 1 } as Header;
const HELLO = {
  type: 'hello',
  kind: 'NEWS',
  memberId: 0,
  endpoints: endpointsAt(0),
  receiverMemberId: 2,
  isCommitted: true,
  ...listOf([0, 2], 640),
} as const;
const SNAPSHOT = {
  recordingId: 1,
  leadershipTermId: 2,
  termBaseLogPosition: 64,
  logPosition: 128,
  timestamp: 5n,
  serviceId: -1,
};
const newPublisher = (standIn?: StandInNotes) => new ConsensusPublisher({ appVersion: 1, time: () => 0n, standIn });

/** A publication that keeps its last message, and answers each attempt with `result`. */
function publicationWith(result = 64) {
  const publication = {
    sessionId: 3,
    streamId: 108,
    termBufferLength: 65536,
    bytes: new Uint8Array(0) as Uint8Array,
    offer(buffer: AtomicBuffer, offset: number, length: number) {
      this.bytes = buffer.copyBytes(offset, length);
      return result;
    },
    tryClaim(length: number, claim: BufferClaim) {
      const frame = AtomicBuffer.allocate(32 + length);
      claim.wrap(frame, 0, 32 + length);
      this.bytes = frame.u8.subarray(32, 32 + length);
      return result;
    },
  };
  return publication as unknown as ExclusivePublication & { bytes: Uint8Array };
}

function sent(message: ConsensusMessage): Uint8Array {
  const publication = publicationWith();
  assert.equal(newPublisher().send(publication, message), true);
  return publication.bytes;
}

/** Returns the method of the listener that is called for a message, followed by its arguments. */
function heard(bytes: Uint8Array): unknown[] {
  const calls: unknown[] = [];
  const listener = new Proxy({} as ConsensusListener, {
    get:
      (_, name) =>
      (...values: unknown[]) =>
        calls.push(name, ...values),
  });
  const term = AtomicBuffer.allocate(32 + bytes.length + 64);
  term.u8.set(bytes, 32);
  const poll = (handler: FragmentHandler) => handler(term, 32, bytes.length, HEADER);
  new ConsensusAdapter({ poll } as unknown as Subscription, listener, () => {}).poll();
  return calls;
}

interface Encoder {
  wrapAndApplyHeader(buffer: AtomicBuffer, offset: number, header: Codecs.MessageHeaderEncoder): unknown;
  encodedLength(): number;
}

function encoded<T extends Encoder>(encoder: T, fill: (encoder: T) => unknown): Uint8Array {
  const buffer = AtomicBuffer.allocate(70_000);
  encoder.wrapAndApplyHeader(buffer, 0, new Codecs.MessageHeaderEncoder());
  fill(encoder);
  return buffer.copyBytes(0, 8 + encoder.encodedLength());
}

describe('a message to another member', () => {
  it('arrives with all that this project adds to the protocol, and with its version or its flags', () => {
    const messages: [ConsensusMessage, extra: number][] = [
      [HELLO, 0],
      [{ ...HELLO, kind: 'INVITATION', members: '' }, 0],
      [{ ...HELLO, kind: 'JOINING', isCommitted: false }, 0],
      [
        {
          type: 'logPurged',
          leadershipTermId: 3,
          logPosition: 640,
          logStartPosition: 128,
          followerLogPosition: 64,
          leaderMemberId: 1,
        },
        0,
      ],
      [{ type: 'takeOver', leadershipTermId: 3, logPosition: 640, leaderMemberId: 1, successorMemberId: 2 }, 0],
      [append(1, 640, { isCatchup: true }), 1],
      [append(1, 640, { lacksRoom: true }), 2],
      [append(1, 640, { isStatic: true }), 0],
      [canvass(1), 0x01_00_00],
    ];
    for (const [message, extra] of messages) {
      assert.deepEqual(heard(sent(message)), ['onConsensusMessage', message, extra, HEADER]);
    }
    assert.deepEqual(heard(sent(announce())), [
      'onConsensusMessage',
      announce(),
      0,
      HEADER,
      { timestamp: 0n, appVersion: 1 },
    ]);
  });

  it('is not sent under back pressure, and is an error when the publication has ended', () => {
    for (const message of [HELLO, commit()]) {
      const send = (result: number) => newPublisher().send(publicationWith(result), message);
      assert.deepEqual([-1, -2].map(send), [false, false]);
      assert.throws(() => send(-4), { code: 'CONSENSUS_CHANNEL', message: /is closed/ });
      assert.throws(() => send(-5), { code: 'CONSENSUS_CHANNEL', message: /longer term-length than 65536/ });
    }
  });

  it('is left to the stand-in of a busy member only if it is a heartbeat', () => {
    const notes: unknown[] = [];
    const say = (sessionId: number, streamId: number, bytes: Uint8Array, length: number) =>
      notes.push([sessionId, streamId, heard(bytes.subarray(0, length))[1]]);
    for (const message of [commit(), vote(1), append(1, 640)]) {
      newPublisher({ say } as unknown as StandInNotes).send(publicationWith(), message);
    }
    assert.deepEqual(
      notes,
      [commit(), append(1, 640)].map((message) => [3, 108, message]),
    );
  });

  it('is malformed when it is short or of another schema, and ignored when it is of a later release', () => {
    const bytes = sent(commit());
    assert.equal(heard(bytes.subarray(0, 7))[1], 'expected schemaId=111, actual: 7 bytes');
    assert.equal(heard(bytes.subarray(0, 8).with(4, 101))[1], 'expected schemaId=111, actual: schemaId=101');
    assert.deepEqual(heard(bytes.subarray(0, 8).with(3, 99)), []);
  });

  it('is malformed when it introduces a member with texts that cannot be parsed, or are longer than 65 KiB', () => {
    const isTaken = (endpoints: string, members: string) =>
      heard(encoded(new Codecs.HelloEncoder(), (hello) => hello.endpoints(endpoints).members(members)))[0] ===
      'onConsensusMessage';
    const { endpoints, members } = HELLO;
    const longest = members.padEnd(65 * 1024 - endpoints.length, 'x');
    assert.deepEqual(
      [members, 'nobody', longest, `${longest}x`].map((list) => isTaken(endpoints, list)),
      [true, false, true, false],
    );
    assert.equal(isTaken('nowhere', members), false);
  });

  it('may carry the clock of its sender', () => {
    const bytes = encoded(new Codecs.MemberClockEncoder(), (clock) => clock.memberId(2).epochMs(1234).trustedMs(56));
    assert.deepEqual(heard(bytes), ['onMemberClock', 2, 1234, HEADER, 56]);
    const ofEarlierRelease = Uint8Array.of(12, ...bytes.subarray(1, 20));
    assert.deepEqual(heard(ofEarlierRelease), ['onMemberClock', 2, 1234, HEADER, undefined]);
  });

  it('is read with at most 255 others in a duty cycle, until the channel is closed', (t) => {
    const subscription = { poll: (_: unknown, limit: number) => limit, close: t.mock.fn() };
    const adapter = new ConsensusAdapter(subscription as unknown as Subscription, {} as ConsensusListener, () => {});
    assert.equal(adapter.poll(), 256);
    adapter.close();
    assert.equal(subscription.close.mock.callCount(), 1);
  });
});

describe('a request of a backup, a standby or an operator', () => {
  const credentials = Uint8Array.of(7, 8);
  const responseChannel = 'aeron:ipc';
  const request = {
    correlationId: 11n,
    responseStreamId: 50,
    responseChannel,
    encodedCredentials: credentials,
    header: HEADER,
  };
  const fill = (encoder: Codecs.BackupQueryEncoder | Codecs.HeartbeatRequestEncoder | Codecs.StandbySnapshotEncoder) =>
    encoder.correlationId(11n).responseStreamId(50).responseChannel(responseChannel).putEncodedCredentials(credentials);

  it('names the position of its snapshots since version 16 of the schema', () => {
    const query = (logPosition: number, schemaVersion: number) =>
      heard(
        encoded(new Codecs.BackupQueryEncoder(), (each) => fill(each.version(3).logPosition(logPosition))).with(
          6,
          schemaVersion,
        ),
      );
    assert.deepEqual(
      [query(640, 16), query(0, 16), query(-1, 16), query(640, 15)],
      [640, 0, undefined, undefined].map((position) => ['onBackupQuery', request, 3, position]),
    );
  });

  it('arrives with its channel, its credentials and its content', () => {
    assert.deepEqual(heard(encoded(new Codecs.HeartbeatRequestEncoder(), fill)), ['onHeartbeatRequest', request]);
    const change = { type: 'addMember', memberId: 3, endpoints: endpointsAt(3) } as const;
    const addition = encoded(new Codecs.ChangeRequestEncoder(), (each) => {
      fill(each.kind(Codecs.ChangeKind.ADD).memberId(3));
      each.endpoints(change.endpoints);
    });
    assert.deepEqual(heard(addition), ['onChangeRequest', request, change]);
    const response = encoded(new Codecs.ChallengeResponseEncoder(), (each) =>
      each.correlationId(12n).putEncodedCredentials(credentials),
    );
    assert.deepEqual(heard(response), ['onConsensusChallengeResponse', 12n, credentials, HEADER]);
    const notification = encoded(new Codecs.StandbySnapshotEncoder(), (each) => {
      const entry = each.version(3).snapshotsCount(1).next().recordingId(1).leadershipTermId(2);
      entry.termBaseLogPosition(64).logPosition(128).timestamp(5n).serviceId(-1).archiveEndpoint('standby:2');
      fill(each);
    });
    assert.deepEqual(heard(notification), [
      'onStandbySnapshot',
      request,
      3,
      [{ ...SNAPSHOT, archiveEndpoint: 'standby:2' }],
    ]);
  });

  it('is answered with the log, the snapshots and the members', () => {
    const response = publicationWith();
    const lastTerm = { recordingId: 7, leadershipTermId: 4, termBaseLogPosition: 640 } as Entry;
    const content = {
      commitPositionCounterId: 33,
      leaderMemberId: 1,
      memberId: 2,
      lastTerm,
      clusterMembers: 'all',
      snapshots: [SNAPSHOT],
    };
    assert(newPublisher().backupResponse({ correlationId: 11n, response } as unknown as ClusterSession, content));
    const answer = new Codecs.BackupResponseDecoder();
    answer.wrapAndApplyHeader(AtomicBuffer.copyOf(response.bytes), 0, new Codecs.MessageHeaderDecoder());
    assert.deepEqual(
      [answer.correlationId(), answer.commitPositionCounterId(), answer.leaderMemberId(), answer.memberId()],
      [11n, 33, 1, 2],
    );
    assert.deepEqual(
      [answer.logRecordingId(), answer.lastLeadershipTermId(), answer.lastTermBaseLogPosition()],
      [7, 4, 640],
    );
    assert.deepEqual([readSnapshot(answer.snapshots().next()), answer.clusterMembers()], [SNAPSHOT, 'all']);
  });
});

describe('the event log of a member', () => {
  /** Checks that one event of member 9 is logged, which has at least these fields. */
  function assertLogs(cause: (events: ConsensusEvents) => void, code: string, expected: object): void {
    const logged: object[] = [];
    const log = {
      isEnabled: () => true,
      log: (name: string, fields: object) => logged.push({ code: name, ...fields }),
    };
    cause(new ConsensusEvents(log as unknown as ClusterEventLog, 9));
    assert.deepEqual(logged, [{ ...logged[0], code, memberId: 9, ...expected }]);
  }

  it('has the fields of messages under the names of upstream', () => {
    const place = { leadershipTermId: 3, logPosition: 640 };
    const leader = { timestamp: 5n, appVersion: 4 };
    const messages: [ConsensusMessage, string, object][] = [
      [canvass(1), 'CANVASS_POSITION', { followerMemberId: 1, protocolVersion: 6 }],
      [requestVote(), 'REQUEST_VOTE', { candidateId: 1, protocolVersion: 6 }],
      [vote(2), 'VOTE', { candidateId: 0, voterId: 2, vote: true }],
      [announce(), 'NEW_LEADERSHIP_TERM', { leaderId: 1, ...leader }],
      [append(2, 64), 'APPEND_POSITION', { logPosition: 64, flags: 6 }],
      [commit(place), 'COMMIT_POSITION', { ...place, leaderId: 1 }],
      [{ type: 'catchupPosition', ...place, followerMemberId: 2, catchupEndpoint: 'c:4' }, 'CATCHUP_POSITION', place],
      [{ type: 'stopCatchup', leadershipTermId: 3, followerMemberId: 2 }, 'STOP_CATCHUP', { followerMemberId: 2 }],
      [{ type: 'terminationPosition', ...place }, 'TERMINATION_POSITION', { logLeadershipTermId: 3, logPosition: 640 }],
      [
        { type: 'terminationAck', ...place, memberId: 2 },
        'TERMINATION_ACK',
        { logLeadershipTermId: 3, logPosition: 640, senderMemberId: 2 },
      ],
    ];
    for (const [message, code, fields] of messages) {
      assertLogs((events) => events.onMessage(message, 6, leader), code, fields);
    }
  });

  it('has the steps of elections, with the names of roles and states', () => {
    const { CANVASS, INIT } = ElectionState;
    const actions: [Partial<ConsensusAction>, string, object][] = [
      [
        { type: 'setRole', from: ClusterRole.LEADER, to: ClusterRole.FOLLOWER },
        'ROLE_CHANGE',
        { oldState: 'LEADER', newState: 'FOLLOWER', reason: '' },
      ],
      [{ type: 'electionStarted', reason: 'timeout' }, 'NEW_ELECTION', { reason: 'timeout' }],
      [
        { type: 'electionStateChanged', from: INIT, to: CANVASS, leaderMemberId: 1 },
        'ELECTION_STATE_CHANGE',
        { oldState: 'INIT', newState: 'CANVASS', leaderId: 1 },
      ],
      [
        { type: 'truncateLog', state: CANVASS, oldPosition: 640 },
        'TRUNCATE_LOG_ENTRY',
        { state: 'CANVASS', appendPosition: 640 },
      ],
    ];
    for (const [action, code, fields] of actions) {
      assertLogs((events) => events.onAction(action as ConsensusAction), code, fields);
    }
  });
});
