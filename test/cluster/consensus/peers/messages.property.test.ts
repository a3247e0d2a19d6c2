import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { AtomicBuffer } from '../../../../src/agrona/mod.ts';
import {
  type BufferClaim,
  ControlledFragmentAction,
  type ControlledFragmentHandler,
  type ExclusivePublication,
  type FragmentHandler,
  type Header,
  type Subscription,
} from '../../../../src/client/mod.ts';
import {
  AdminRequestEncoder,
  AppendPositionDecoder,
  AppendPositionEncoder,
  CanvassPositionEncoder,
  ChallengeResponseEncoder,
  HelloEncoder,
  MessageHeaderEncoder,
  RequestVoteEncoder,
  SessionCloseRequestEncoder,
  SessionConnectRequestEncoder,
  SessionKeepAliveEncoder,
  SessionMessageHeaderEncoder,
} from '../../../../src/cluster/codecs/mod.ts';
import { IngressAdapter, type IngressListener } from '../../../../src/cluster/consensus/clients/ingress-adapter.ts';
import type { ConsensusMessage } from '../../../../src/cluster/consensus/core/messages.ts';
import { ConsensusAdapter, type ConsensusListener } from '../../../../src/cluster/consensus/peers/consensus-adapter.ts';
import type { LeaderContext } from '../../../../src/cluster/consensus/peers/consensus-events.ts';
import { ConsensusPublisher } from '../../../../src/cluster/consensus/peers/consensus-publisher.ts';
import { FrameDescriptor } from '../../../../src/protocol/mod.ts';

const HEADER = {
  flags: FrameDescriptor.UNFRAGMENTED,
  sessionId: 1,
  image: { sourceIdentity: 'a:1' },
} as unknown as Header;

/** A publication that keeps its messages for the test. */
class Captured {
  message = AtomicBuffer.allocate(0);

  readonly publication = {
    tryClaim: (length: number, claim: BufferClaim): number => {
      const buffer = AtomicBuffer.allocate(32 + length);
      claim.wrap(buffer, 0, 32 + length);
      this.message = buffer;
      return 1;
    },
  } as unknown as ExclusivePublication;
}

/** A subscription that has one message. */
function subscriptionTo(buffer: AtomicBuffer, offset: number, length: number): Subscription {
  return {
    poll: (handler: FragmentHandler) => {
      handler(buffer, offset, length, HEADER);
      return 1;
    },
    controlledPoll: (handler: ControlledFragmentHandler) => {
      handler(buffer, offset, length, HEADER);
      return 1;
    },
  } as unknown as Subscription;
}

class Heard implements ConsensusListener {
  readonly messages: ConsensusMessage[] = [];
  readonly leaders: string[] = [];
  readonly malformed: unknown[] = [];
  /** The extra field of the last message. */
  extra = 0;
  requests = 0;

  onConsensusMessage(message: ConsensusMessage, extra: number, _header: Header, leader?: LeaderContext): void {
    this.messages.push(message);
    this.extra = extra;
    if (leader !== undefined) {
      this.leaders.push(`${leader.timestamp} ${leader.appVersion}`);
    }
  }
  onBackupQuery(): void {
    this.requests++;
  }
  onChangeRequest(): void {
    this.requests++;
  }

  onHeartbeatRequest(): void {
    this.requests++;
  }
  onStandbySnapshot(): void {
    this.requests++;
  }
  onConsensusChallengeResponse(): void {
    this.requests++;
  }
  onMemberClock(): void {
    this.requests++;
  }
  onMalformedConsensusMessage(reason: unknown): void {
    this.malformed.push(reason);
  }
}

const position = fc.integer({ min: -1, max: Number.MAX_SAFE_INTEGER });
const term = fc.integer({ min: -1, max: 2 ** 40 });
const id = fc.nat(100);
const message = fc.oneof(
  fc.record({
    type: fc.constant('canvassPosition' as const),
    logLeadershipTermId: term,
    logPosition: position,
    leadershipTermId: term,
    followerMemberId: id,
  }),
  fc.record({
    type: fc.constant('requestVote' as const),
    logLeadershipTermId: term,
    logPosition: position,
    candidateTermId: term,
    candidateMemberId: id,
  }),
  fc.record({
    type: fc.constant('vote' as const),
    candidateTermId: term,
    logLeadershipTermId: term,
    logPosition: position,
    candidateMemberId: id,
    followerMemberId: id,
    vote: fc.boolean(),
  }),
  fc.record({
    type: fc.constant('newLeadershipTerm' as const),
    logLeadershipTermId: term,
    nextLeadershipTermId: term,
    nextTermBaseLogPosition: position,
    nextLogPosition: position,
    leadershipTermId: term,
    termBaseLogPosition: position,
    logPosition: position,
    commitPosition: position,
    leaderRecordingId: term,
    leaderMemberId: id,
    logSessionId: fc.integer(),
    isStartup: fc.boolean(),
  }),
  fc.record({
    type: fc.constant('appendPosition' as const),
    leadershipTermId: term,
    logPosition: position,
    followerMemberId: id,
    isCatchup: fc.boolean(),
  }),
  fc.record({
    type: fc.constant('commitPosition' as const),
    leadershipTermId: term,
    logPosition: position,
    leaderMemberId: id,
  }),
  fc.record({
    type: fc.constant('catchupPosition' as const),
    leadershipTermId: term,
    logPosition: position,
    followerMemberId: id,
    catchupEndpoint: fc.stringMatching(/^[a-z0-9.:-]{1,60}$/),
  }),
  fc.record({ type: fc.constant('stopCatchup' as const), leadershipTermId: term, followerMemberId: id }),
  fc.record({ type: fc.constant('terminationPosition' as const), leadershipTermId: term, logPosition: position }),
  fc.record({
    type: fc.constant('terminationAck' as const),
    leadershipTermId: term,
    logPosition: position,
    memberId: id,
  }),
);

/** Bytes that begin like a message of the cluster: any template, some block length, and then anything. */
const hostileBytes = fc
  .record({
    templateId: fc.oneof(fc.nat(110), fc.nat(0xffff)),
    blockLength: fc.oneof(fc.nat(64), fc.nat(0xffff)),
    version: fc.nat(30),
    schemaId: fc.oneof({ weight: 9, arbitrary: fc.constant(111) }, { weight: 1, arbitrary: fc.nat(0xffff) }),
    body: fc.uint8Array({ maxLength: 120 }),
  })
  .map(({ templateId, blockLength, version, schemaId, body }) => {
    const buffer = AtomicBuffer.allocate(8 + body.length);
    [blockLength, templateId, schemaId, version].forEach((value, index) => {
      buffer.putInt16(2 * index, value);
    });
    buffer.putBytes(8, body, 0, body.length);
    return buffer;
  });

describe('consensus messages', () => {
  it('are equal after encoding and decoding', async () => {
    await fc.assert(
      fc.property(message, (sent) => {
        const captured = new Captured();
        const publisher = new ConsensusPublisher({ appVersion: 258, time: () => 2n ** 62n });
        assert.equal(publisher.send(captured.publication, sent), true);
        const heard = new Heard();
        const { message: bytes } = captured;
        new ConsensusAdapter(subscriptionTo(bytes, 32, bytes.capacity - 32), heard, () => {}).poll();
        assert.deepEqual(heard.messages, [{ ...sent }]);
        assert.deepEqual(heard.leaders, sent.type === 'newLeadershipTerm' ? [`${2n ** 62n} 258`] : []);
      }),
    );
  });

  it('are malformed when they are truncated', async () => {
    await fc.assert(
      fc.property(message, fc.integer({ min: 1, max: 200 }), (sent, missing) => {
        const captured = new Captured();
        new ConsensusPublisher({ appVersion: 258, time: () => 1n }).send(captured.publication, sent);
        const { message: bytes } = captured;
        const heard = new Heard();
        const length = Math.max(0, bytes.capacity - 32 - missing);
        new ConsensusAdapter(subscriptionTo(bytes, 32, length), heard, () => {}).poll();
        assert.deepEqual(heard.messages, []);
        assert.equal(heard.malformed.length, 1);
      }),
    );
  });

  it('are malformed when an introduction has a negative id, or a list that would take seconds to parse', () => {
    const endpoints = 'a:1,a:2,a:3,a:4,a:5';
    const members = Array.from({ length: 5000 }, (_, id) => `${id},${endpoints}`).join('|');
    const malformed = (
      [
        [1, ''],
        [-1, ''],
        [1, members],
      ] as const
    ).map(([memberId, list]) => {
      const buffer = AtomicBuffer.allocate(200_000);
      const hello = new HelloEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
      hello.memberId(memberId).endpoints(endpoints).members(list);
      const heard = new Heard();
      new ConsensusAdapter(subscriptionTo(buffer, 0, 8 + hello.encodedLength()), heard, () => {}).poll();
      return heard.malformed.length;
    });
    assert.deepEqual(malformed, [0, 1, 1]);
  });

  it('contain the fields that only the event log needs', () => {
    const header = new MessageHeaderEncoder();
    const extraOf = (encode: (buffer: AtomicBuffer) => { encodedLength(): number }): number => {
      const buffer = AtomicBuffer.allocate(128);
      const length = MessageHeaderEncoder.ENCODED_LENGTH + encode(buffer).encodedLength();
      const heard = new Heard();
      new ConsensusAdapter(subscriptionTo(buffer, 0, length), heard, () => {}).poll();
      assert.equal(heard.messages.length, 1);
      return heard.extra;
    };
    const extras = [
      extraOf((buffer) => new CanvassPositionEncoder().wrapAndApplyHeader(buffer, 0, header).protocolVersion(0x10203)),
      extraOf((buffer) => new RequestVoteEncoder().wrapAndApplyHeader(buffer, 0, header).protocolVersion(0x20304)),
      extraOf((buffer) => new AppendPositionEncoder().wrapAndApplyHeader(buffer, 0, header).flags(0x81)),
      extraOf((buffer) =>
        new AppendPositionEncoder().wrapAndApplyHeader(buffer, 0, header).flags(AppendPositionDecoder.FLAGS_NULL),
      ),
    ];
    assert.deepEqual(extras, [0x10203, 0x20304, 0x81, 0]);
  });

  it('are not sent when there is no publication', () => {
    const publisher = new ConsensusPublisher({ appVersion: 1, time: () => 0n });
    assert.equal(publisher.send(undefined, { type: 'stopCatchup', leadershipTermId: 0, followerMemberId: 0 }), false);
  });

  it('are reported and dropped when they do not belong to this protocol', async () => {
    await fc.assert(
      fc.property(hostileBytes, fc.nat(130), (bytes, cut) => {
        const heard = new Heard();
        const length = Math.min(bytes.capacity, cut);
        new ConsensusAdapter(subscriptionTo(bytes, 0, length), heard, () => {}).poll();
        assert(heard.messages.length + heard.malformed.length + heard.requests <= 1);
      }),
    );
  });
});

describe('ingress messages', () => {
  it('are reported and dropped when no client sends them', async () => {
    await fc.assert(
      fc.property(hostileBytes, fc.nat(130), (bytes, cut) => {
        let told = 0;
        const tell = () => {
          told++;
        };
        const listener: IngressListener = {
          onPoll: () => {},
          onSessionConnect: tell,
          onIngressMessage: () => {
            told++;
            return ControlledFragmentAction.CONTINUE;
          },
          onSessionClose: tell,
          onSessionKeepAlive: tell,
          onIngressPaused: tell,
          onIngressChallengeResponse: tell,
          onAdminRequest: tell,
          onMalformedIngress: tell,
        };
        const adapter = new IngressAdapter(listener, 1, () => {});
        adapter.connect(subscriptionTo(bytes, 0, Math.min(bytes.capacity, cut)), undefined);
        adapter.poll();
        assert(told <= 1);
      }),
    );
  });

  it('are malformed when they are truncated', () => {
    const header = new MessageHeaderEncoder();
    const buffer = AtomicBuffer.allocate(256);
    const requests = [
      () =>
        new SessionConnectRequestEncoder()
          .wrapAndApplyHeader(buffer, 0, header)
          .correlationId(1n)
          .responseStreamId(102)
          .version(1)
          .responseChannel('aeron:udp?endpoint=client:1')
          .putEncodedCredentials(new Uint8Array([1, 2]))
          .clientInfo('name=client'),
      () => new SessionCloseRequestEncoder().wrapAndApplyHeader(buffer, 0, header),
      () => new SessionKeepAliveEncoder().wrapAndApplyHeader(buffer, 0, header),
      () =>
        new ChallengeResponseEncoder().wrapAndApplyHeader(buffer, 0, header).putEncodedCredentials(new Uint8Array(9)),
      () => new AdminRequestEncoder().wrapAndApplyHeader(buffer, 0, header).correlationId(2n),
      () => new SessionMessageHeaderEncoder().wrapAndApplyHeader(buffer, 0, header),
    ];
    const heardOf = (length: number): string[] => {
      const heard: string[] = [];
      const listener = new Proxy({} as IngressListener, {
        get: (_, name) => () => void heard.push(String(name)),
      });
      const adapter = new IngressAdapter(listener, 1, () => {});
      adapter.connect(subscriptionTo(buffer, 0, length), undefined);
      adapter.poll();
      assert.equal(heard.shift(), 'onPoll');
      return heard;
    };
    for (const encode of requests) {
      const end = 8 + encode().encodedLength();
      assert.equal(heardOf(end).length, 1);
      assert.notDeepEqual(heardOf(end), ['onMalformedIngress']);
      for (let length = 0; length < end; length++) {
        assert.deepEqual(heardOf(length), ['onMalformedIngress'], `${length} of ${end} bytes`);
      }
    }
  });

  it('are not called malformed when the listener throws: its error is rethrown', () => {
    const logFull = new Error('LOG_FULL');
    const fail = () => {
      throw logFull;
    };
    const listener: IngressListener = {
      onPoll: () => {},
      onSessionConnect: fail,
      onIngressMessage: fail,
      onSessionClose: fail,
      onSessionKeepAlive: fail,
      onIngressPaused: fail,
      onIngressChallengeResponse: fail,
      onAdminRequest: fail,
      onMalformedIngress: () => assert.fail('is not malformed'),
    };
    const buffer = AtomicBuffer.allocate(128);
    const header = new MessageHeaderEncoder();
    const close = new SessionCloseRequestEncoder();
    const message = new SessionMessageHeaderEncoder();
    const encoded = [
      () => close.wrapAndApplyHeader(buffer, 0, header).leadershipTermId(1).clusterSessionId(2).encodedLength(),
      () => message.wrapAndApplyHeader(buffer, 0, header).leadershipTermId(1).clusterSessionId(2n).encodedLength(),
    ];
    for (const encode of encoded) {
      const adapter = new IngressAdapter(listener, 1, () => {});
      adapter.connect(subscriptionTo(buffer, 0, 8 + encode()), undefined);
      assert.throws(() => adapter.poll(), logFull);
    }
  });
});
