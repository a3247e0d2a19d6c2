import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  ALLOW_ALL,
  type Authenticator,
  type AuthorisationService,
  DEFAULT_AUTHENTICATOR,
} from '../../../../src/agrona/internal.ts';
import {
  BackupQueryDecoder,
  ChangeRequestDecoder,
  ChangeResponseDecoder,
  HeartbeatRequestDecoder,
  HeartbeatResponseDecoder,
  StandbySnapshotDecoder,
} from '../../../../src/cluster/codecs/mod.ts';
import { guardAuthorisation } from '../../../../src/cluster/consensus/clients/authorisation.ts';
import { EgressPublisher } from '../../../../src/cluster/consensus/clients/egress-publisher.ts';
import {
  BackupRequests,
  type BackupRequestsParameters,
} from '../../../../src/cluster/consensus/peers/backup-requests.ts';
import type { StandbySnapshot } from '../../../../src/cluster/consensus/peers/consensus-adapter.ts';
import { ConsensusPublisher } from '../../../../src/cluster/consensus/peers/consensus-publisher.ts';
import type { Entry } from '../../../../src/cluster/files/mod.ts';
import { PROTOCOL_SEMANTIC_VERSION } from '../../../../src/cluster/protocol/mod.ts';
import { FAKE_HEADER, FakeResponse, headerOf } from '../clients/session-fakes.ts';

/** Requests to a member whose recording log is a list of lines, and whose disk may be full. */
class RequestsUnderTest {
  readonly entered: string[] = [];
  readonly reports: string[] = [];
  readonly requests: BackupRequests;
  isDiskFull = false;
  readonly responses: FakeResponse[] = [];

  constructor(
    authorisationService: AuthorisationService = ALLOW_ALL,
    authenticator: Authenticator = DEFAULT_AUTHENTICATOR,
    parameters: Partial<BackupRequestsParameters> = {},
  ) {
    const report = (error: unknown) => this.reports.push((error as Error).message);
    this.requests = new BackupRequests({
      memberId: 2,
      serviceCount: 1,
      clusterMembers: () => '',
      askForChange: () => assert.fail('asks for no change'),
      commitPositionCounterId: 0,
      sessionTimeoutNs: 1000,
      acceptStandbySnapshots: true,
      standbySnapshotNotificationProcessingDelayNs: 0,
      authenticator,
      authorisationService: guardAuthorisation(authorisationService, report),
      egress: new EgressPublisher(10_000),
      publisher: new ConsensusPublisher({ appVersion: 1, time: () => 0n }),
      recordingLog: {
        findLastTerm: () => undefined,
        findSnapshotAtOrBeforeOrLowest: () => undefined,
        appendStandbySnapshot: ({ recordingId }, archiveEndpoint) => {
          if (this.isDiskFull) {
            throw new Error('no space left');
          }
          this.entered.push(`${recordingId} ${archiveEndpoint}`);
        },
      },
      newResponse: () => {
        const response = new FakeResponse();
        this.responses.push(response);
        return response;
      },
      report,
      events: undefined,
      onStandbySnapshot: () => {},
      nanoTime: () => 0,
      epochTimeMs: () => 0,
      ...parameters,
    });
  }

  /** Announces snapshots, and runs a few rounds. Returns the answers. */
  tell(...snapshots: Partial<StandbySnapshot>[]): string[] {
    const request = {
      correlationId: 1n,
      responseStreamId: 50,
      responseChannel: 'aeron:udp?endpoint=standby:1',
      encodedCredentials: new Uint8Array(0),
      header: FAKE_HEADER,
    };
    const whole = snapshots.map((snapshot) => ({
      recordingId: 1,
      leadershipTermId: 0,
      termBaseLogPosition: 0,
      logPosition: 64,
      timestamp: 1n,
      serviceId: 0,
      archiveEndpoint: 'standby:2',
      ...snapshot,
    }));
    this.requests.onStandbySnapshot(request, PROTOCOL_SEMANTIC_VERSION, whole);
    this.round();
    return this.responses.at(-1)!.events;
  }

  round(commitPosition = 128): void {
    for (let i = 0; i < 3; i++) {
      this.requests.process(0, 5, 2);
      this.requests.processStandbySnapshots(commitPosition, 0);
    }
  }
}

describe('standby snapshot notifications', () => {
  it('are refused as a whole, with a response, when one of their snapshots is invalid', () => {
    for (const wrong of [{ archiveEndpoint: '' }, { recordingId: -1 }, { serviceId: -2 }]) {
      const test = new RequestsUnderTest();
      const [answer] = test.tell({}, wrong);
      assert.match(answer!, /^ERROR a standby snapshot needs a recordingId of 0 or more/);
      assert.deepEqual(test.entered, []);
      assert.deepEqual(test.tell({ recordingId: 7 }), []);
      assert.deepEqual(test.entered, ['7 standby:2']);
    }
  });

  it('are dropped, with a report, when the recording log cannot be written', () => {
    const test = new RequestsUnderTest();
    test.isDiskFull = true;
    test.tell({});
    assert.deepEqual(test.reports, ['the snapshot of a standby was not entered in the recording log: no space left']);
    test.isDiskFull = false;
    test.round();
    assert.deepEqual(test.entered, []);
  });

  it('are refused when too many wait for the commit position', () => {
    const test = new RequestsUnderTest();
    for (let i = 0; i < 64; i++) {
      assert.deepEqual(test.tell({ logPosition: 1024 }), []);
    }
    assert.deepEqual(test.tell({}), ['ERROR more than 64 notifications of standby snapshots at a time']);
    test.round(1024);
    assert.equal(test.entered.length, 64);
    test.tell({});
    assert.equal(test.entered.length, 65);
  });

  it('are refused as unauthorised when the authorisation service throws', () => {
    const test = new RequestsUnderTest({
      isAuthorised: () => {
        throw new Error('no connection');
      },
    });
    assert.deepEqual(test.tell({}), ['AUTHENTICATION_REJECTED Not authorised for StandbySnapshot']);
    assert.equal(test.reports[0], 'a request was refused, because the authorisation service has failed: no connection');
  });

  it('are rejected, with a report, when the authenticator throws', () => {
    const test = new RequestsUnderTest(ALLOW_ALL, {
      ...DEFAULT_AUTHENTICATOR,
      onConnectedSession: () => {
        throw new Error('no connection');
      },
    });
    assert.deepEqual(test.tell({}), ['AUTHENTICATION_REJECTED session failed authentication']);
    assert.equal(
      test.reports[0],
      'request of a backup was rejected, because the authenticator has failed: no connection',
    );
  });

  it('are dropped, with a report, when the response cannot be sent', () => {
    const test = new RequestsUnderTest(ALLOW_ALL, { ...DEFAULT_AUTHENTICATOR, onConnectedSession: () => {} });
    test.tell({});
    test.responses[0]!.progress = 'failed';
    test.round();
    assert.deepEqual(test.reports, [
      'WARN - request of a backup cannot be answered on responseChannel=aeron:udp?endpoint=standby:1',
    ]);
    assert.equal(test.responses[0]!.isClosed, true);
  });
});

const REQUEST = {
  correlationId: 11n,
  responseStreamId: 50,
  responseChannel: 'aeron:udp?endpoint=standby:1',
  encodedCredentials: Uint8Array.of(1),
  header: FAKE_HEADER,
};
const CHANGE = { type: 'removeMember', memberId: 1 } as const;
const VERSION = PROTOCOL_SEMANTIC_VERSION;
const NEXT_MAJOR_VERSION = 1 << 16;
const memberWith = (parameters: Partial<BackupRequestsParameters> = {}) =>
  new RequestsUnderTest(undefined, undefined, parameters);

describe('a request on the consensus channel', () => {
  const kinds: [name: string, action: string, templateId: number, ask: (requests: BackupRequests) => void][] = [
    ['BackupQuery', 'BACKUP', BackupQueryDecoder.TEMPLATE_ID, (to) => to.onBackupQuery(REQUEST, VERSION, undefined)],
    ['Heartbeat', 'HEARTBEAT', HeartbeatRequestDecoder.TEMPLATE_ID, (to) => to.onHeartbeatRequest(REQUEST)],
    [
      'a change of members',
      'CHANGE',
      ChangeRequestDecoder.TEMPLATE_ID,
      (to) => to.onChangeRequest(REQUEST, CHANGE, false),
    ],
    [
      'StandbySnapshot',
      'STANDBY_SNAPSHOT',
      StandbySnapshotDecoder.TEMPLATE_ID,
      (to) => to.onStandbySnapshot(REQUEST, VERSION, []),
    ],
  ];
  for (const [name, action, templateId, ask] of kinds) {
    it(`is refused on its own channel, reported and logged, without the permission for ${name}`, () => {
      const seen: unknown[] = [];
      const states: string[] = [];
      const response = Object.assign(new FakeResponse(), { isClosed: true });
      const listener = (id: number, what: string) => (_: unknown, state: string) =>
        states.push(`${id} ${what} ${state}`);
      const { requests, reports } = memberWith({
        newResponse: (request) => {
          seen.push(request);
          return response;
        },
        authorisationService: {
          isAuthorised: (schemaId, actionId) => {
            seen.push([schemaId, actionId]);
            return false;
          },
        },
        events: { listener } as unknown as BackupRequestsParameters['events'],
      });
      ask(requests);
      assert.deepEqual([requests.process(0, 5, 2), requests.process(0, 5, 2)], [1, 0]);
      const sessionInfo = `${name} sourceIdentity=client:9 sessionId=1`;
      assert.deepEqual(seen, [
        { sessionId: -1, sessionInfo, channel: REQUEST.responseChannel, streamId: 50 },
        [111, templateId],
      ]);
      const refusal = `AUTHENTICATION_REJECTED Not authorised for ${name}`;
      assert.deepEqual([response.events, reports], [[refusal], [`WARN - ${refusal}, clusterMemberId=2`]]);
      assert.equal(states.at(-1), `-1 ${action} CLOSED`);
    });
  }

  it('for a change that is authorised already is passed on, and answered once', () => {
    const asked: unknown[] = [];
    const { requests, responses } = memberWith({
      authorisationService: { isAuthorised: () => false },
      askForChange: (...request) => {
        asked.push(request);
        return { status: 'DONE', text: '' };
      },
    });
    requests.onChangeRequest(REQUEST, CHANGE, true);
    assert.deepEqual([requests.process(0, 5, 2), requests.process(0, 5, 2), asked], [1, 0, [[11n, CHANGE]]]);
    assert.deepEqual(
      [responses[0]!.events, responses[0]!.isClosed],
      [[`template ${ChangeResponseDecoder.TEMPLATE_ID}`], true],
    );
  });

  it('of a backup is answered when the log has a term, with the snapshots up to its position', () => {
    const answers: unknown[] = [];
    let lastTerm: Entry | undefined;
    const publisher = new ConsensusPublisher({ appVersion: 1, time: () => 0n });
    publisher.backupResponse = ({ correlationId }, answer) => answers.push({ correlationId, ...answer }) > 0;
    const { requests } = memberWith({
      publisher,
      commitPositionCounterId: 33,
      clusterMembers: () => 'all',
      recordingLog: {
        findLastTerm: () => lastTerm,
        findSnapshotAtOrBeforeOrLowest: (logPosition) => [{ logPosition } as Entry],
        appendStandbySnapshot: () => {},
      },
    });
    requests.onBackupQuery(REQUEST, VERSION, 640);
    requests.onBackupQuery(REQUEST, VERSION, undefined);
    assert.equal(requests.process(0, 5, 1), 0);
    lastTerm = { leadershipTermId: 5 } as Entry;
    assert.equal(requests.process(0, 5, 1), 2);
    const common = {
      correlationId: 11n,
      commitPositionCounterId: 33,
      leaderMemberId: 1,
      memberId: 2,
      lastTerm,
      clusterMembers: 'all',
    };
    assert.deepEqual(
      answers,
      [640, Infinity].map((logPosition) => ({ ...common, snapshots: [{ logPosition }] })),
    );
  });

  it('is refused for another major version, and for snapshots that the member does not accept', () => {
    const test = memberWith({ acceptStandbySnapshots: false });
    test.requests.onBackupQuery(REQUEST, NEXT_MAJOR_VERSION, undefined);
    assert.deepEqual(test.tell({}), ['ERROR Not configured to accept StandbySnapshot']);
    assert.deepEqual(test.responses[0]!.events, ['ERROR invalid client version 1.0.0, cluster=0.3.0']);
  });

  it('takes the answer to a challenge only from its own image, and has a whole timeout after that', () => {
    const credentials: number[] = [];
    let nowNs = 0;
    const { requests, responses } = memberWith({
      nanoTime: () => nowNs,
      authenticator: {
        onConnectRequest: (_, bytes) => void credentials.push(...bytes),
        onChallengeResponse: (_, bytes) => void credentials.push(...bytes),
        onConnectedSession: (session) => void session.challenge(Uint8Array.of(9)),
        onChallengedSession: (session) => void session.authenticate(new Uint8Array(0)),
      },
    });
    requests.onHeartbeatRequest(REQUEST);
    requests.onChallengeResponse(12n, Uint8Array.of(2), FAKE_HEADER);
    requests.process(0, 5, 2);
    nowNs = 900;
    requests.onChallengeResponse(12n, Uint8Array.of(3), headerOf('other:9', 5));
    requests.onChallengeResponse(12n, Uint8Array.of(4), FAKE_HEADER);
    assert.deepEqual([credentials, requests.process(1900, 5, 2)], [[1, 4], 1]);
    assert.equal(responses[0]!.events.at(-1), `template ${HeartbeatResponseDecoder.TEMPLATE_ID}`);
  });

  /** A member with requests for whose answers nobody listens. The last of them is refused. */
  function unheard(count: number, parameters?: Partial<BackupRequestsParameters>) {
    const test = memberWith(parameters);
    for (let i = 1; i <= count; i++) {
      test.requests.onBackupQuery(REQUEST, i < count ? VERSION : NEXT_MAJOR_VERSION, undefined);
      test.responses.at(-1)!.isConnected = false;
    }
    test.round();
    return { ...test, closed: () => test.responses.flatMap(({ isClosed }, index) => (isClosed ? [index] : [])) };
  }

  it('is dropped after the session timeout, and leaves its place to another one', () => {
    const { requests, responses, reports, closed } = unheard(64);
    requests.process(1000, 5, 2);
    assert.equal(closed().length, 0);
    requests.process(1001, 5, 2);
    assert.equal(closed().length, 64);
    requests.onHeartbeatRequest(REQUEST);
    requests.onHeartbeatRequest(REQUEST);
    assert.deepEqual([responses.length, reports.length], [66, 1]);
  });

  it('is closed with the member', () => {
    const { requests, closed } = unheard(2);
    requests.close();
    assert.deepEqual(closed(), [0, 1]);
  });

  it('beyond 64 takes the place of one that has been silent for a second, first of a refused one', () => {
    let nowNs = 0;
    const { requests, responses, reports, closed } = unheard(64, { nanoTime: () => nowNs });
    const askAt = (timeNs: number) => {
      nowNs = timeNs;
      requests.onHeartbeatRequest(REQUEST);
      return `${responses.length} opened, closed: ${closed()}`;
    };
    assert.deepEqual([1e9 - 1, 1e9, 1e9].map(askAt), [
      '64 opened, closed: ',
      '65 opened, closed: 63',
      '66 opened, closed: 0,63',
    ]);
    assert.equal(reports.at(-1), 'WARN - more than 64 requests of backups at the same time: one gets no answer');
  });

  it('that announces snapshots has them entered, logged and counted after a delay that begins at their commit', () => {
    const seen: unknown[] = [];
    const events = {
      listener: () => undefined,
      onStandbySnapshot: ({ recordingId }: StandbySnapshot) => seen.push(recordingId),
    };
    const test = memberWith({
      standbySnapshotNotificationProcessingDelayNs: 50,
      onStandbySnapshot: () => seen.push('counted'),
      events: events as unknown as BackupRequestsParameters['events'],
    });
    test.tell();
    test.tell({ logPosition: 640 }, { logPosition: 640, recordingId: 2 });
    assert.deepEqual(
      [100, 149, 150, 151].map((nowNs) => test.requests.processStandbySnapshots(640, nowNs)),
      [0, 0, 1, 0],
    );
    assert.deepEqual(
      [seen, test.entered],
      [
        [1, 2, 'counted'],
        ['1 standby:2', '2 standby:2'],
      ],
    );
  });
});
