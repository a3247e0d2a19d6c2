import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { HEALTH_REASONS } from '../../../src/cluster/protocol/mod.ts';
import { parseEventLog } from '../../../src/observe/explain/event-log.ts';
import { RULES } from '../../../src/observe/explain/rules.ts';
import { explain, type MemberView, type Observation } from '../../../src/observe/mod.ts';
import { AeronCounters } from '../../../src/protocol/mod.ts';
import { REMEDIES, SERVED_CAUSES } from './remedies.ts';

const JAVA_LOGS = new URL('../../../../test/fixtures/event-logs/1.53.0/', import.meta.url);

/** What shows a cause that has no situation of its own, and what is said about it. */
const SAMPLES: Readonly<Record<string, readonly [log: string, sentence: string]>> = {
  'broken disk': [
    '[7.1] CLUSTER: STATE_CHANGE memberId=1 oldState=ACTIVE newState=CLOSED reason="clusterDir=/c cannot be used: EIO"',
    'Member 1 cannot write to its disk.',
  ],
  'other history': [
    '[7.1] CLUSTER: START version="1"\nCLUSTER_EVENT WARN - member 0 cannot follow: its log is of term 7, and this leader is of term 0.',
    'Member 0 has a log with entries that the leader does not have.',
  ],
  'directory in use': [
    'java.lang.IllegalStateException: active mark file detected: /c/cluster-mark.dat',
    'A member does not start, because its port or its directory is in use by a process, or was until recently.',
  ],
  'late service': [
    '[7.1] CLUSTER: START version="1"\nservice=0 has not started yet: this member waits for it',
    'A member is waiting for its service 0.',
  ],
  'slow service': [
    `[7.1] CLUSTER: START version="1"\nWARN - command 'rebuild' of service 'reports' took 3.1 s for an input of 9 bytes, and all others waited for it. Make it smaller`,
    "A member was blocked for 3.1 s by command 'rebuild' of service 'reports'.",
  ],
  'filling disk': [
    'WARN - little space: the disk of /data/cluster has less than 536870912 bytes left, so this member keeps only its latest snapshot',
    'A member has had less than 536870912 bytes left on its disk.',
  ],
  'fallen behind': [
    'this member has fallen behind the log: its own ends at position 512, and that of the leader is purged up to 131072; it copies',
    'A member has ended, because it needs the log from position 512, which was purged up to 131072.',
  ],
  'damaged snapshot': [
    'START_FAILED snapshot at logPosition=512 (recordingId=1) cannot be loaded: it is damaged',
    'A member does not start, because its snapshot at position 512 cannot be loaded.',
  ],
  'refused client': [
    '[7.1] CLUSTER: CLUSTER_SESSION_STATE_CHANGE memberId=2 sessionId=4 action=CLIENT oldState=INIT newState=REJECTED reason="ERROR: concurrent session limit"',
    'Member 2 has rejected a client: concurrent session limit.',
  ],
  'silent client': [
    '[7.1] CLUSTER: APPEND_SESSION_CLOSE memberId=0 sessionId=4 closeReason=TIMEOUT leadershipTermId=0 timestamp=1 timeUnit=MILLISECONDS',
    'Session 4 was closed, because its client sent nothing for sessionTimeoutNs.',
  ],
  'ended member': [
    '[7.1] CLUSTER: STATE_CHANGE memberId=1 oldState=TERMINATING newState=CLOSED reason="expected termination"',
    'Member 1 is not running: expected termination.',
  ],
  'unfinished election': [
    '[7.1] CLUSTER: ELECTION_STATE_CHANGE memberId=1 oldState=LEADER_LOG_REPLICATION newState=LEADER_REPLAY leaderId=1 reason=""',
    'Member 1 was elected, and is replaying its log to its services before it becomes the leader.',
  ],
  election: [
    '[7.1] CLUSTER: NEW_ELECTION memberId=1 leadershipTermId=3 logPosition=0 appendPosition=0 reason="leader heartbeat timeout"',
    'Member 1 started an election after term 3: there was no heartbeat of the leader for leaderHeartbeatTimeoutNs.',
  ],
};

describe('aeron explain, from event logs alone,', () => {
  for (const [cause, [log, sentence]] of Object.entries(SAMPLES)) {
    it(`finds: ${cause}`, () => {
      const { findings } = explain([{ lines: parseEventLog('events.log', log) }]);
      const found = findings.filter((finding) => finding.cause === cause);
      assert.deepEqual(
        found.map((finding) => finding.sentence),
        [sentence],
      );
      assert.match(found[0]!.evidence[0]!.source, /^events\.log:\d$/);
    });
  }

  it('names the reason for which a service has ended, which its member does not know', () => {
    const text = 'AgentTerminationError [AGENT_TERMINATION]: the log is of version 2\n    at x';
    const services = [{ serviceId: 0, directory: '/c', errors: [{ count: 1, firstMs: 1, lastMs: 1, text }] }];
    const members = [{ memberId: 1, isAlive: false, directory: '/c', services, errors: [] }] as unknown as MemberView[];
    const observation: Observation = { host: 'a', timeMs: 0, drivers: [], archives: [], problems: [], members };
    const found = explain([{ lines: [], observation }]).findings.find(({ cause }) => cause === 'ended member');
    assert.equal(found?.sentence, 'Member 1 is not running: the log is of version 2.');
    assert.match(found.advice, /^Fix the cause first, or it will stop again\. Start member 1/);
  });

  it('calls the disk slow only when the service of the member was not busy for as long', () => {
    const causes = (writeNs: number, serviceNs: number) => {
      const counter = (typeId: number, value: number) => ({ typeId, value, label: 'time' });
      const counters = [
        counter(AeronCounters.ARCHIVE_RECORDER_MAX_WRITE_TIME_TYPE_ID, writeNs),
        counter(AeronCounters.CLUSTER_CLUSTERED_SERVICE_MAX_CYCLE_TIME_TYPE_ID, serviceNs),
      ];
      const member = { memberId: 0, isAlive: true, role: 'LEADER', electionState: 'CLOSED', driverDirectory: '/aeron' };
      const observation = {
        ...{ host: 'a', timeMs: 0, archives: [], problems: [] },
        drivers: [{ directory: '/aeron', counters, publications: [], images: [], errors: [] }],
        members: [{ ...member, services: [], errors: [] }],
      } as unknown as Observation;
      return explain([{ lines: [], observation }]).findings.map(({ cause }) => cause);
    };
    assert.deepEqual(causes(400e6, 5e6), ['slow disk']);
    assert.deepEqual(causes(400e6, 500e6), []);
  });

  it('calls a member unhealthy only if no other finding names that problem of that member', () => {
    const busy = { serviceId: 0, errors: [], busyWith: { handler: 'onTimerEvent', forMs: 9000 } };
    const members = [
      { unhealthyReason: HEALTH_REASONS['stuck service'], services: [busy] },
      { unhealthyReason: HEALTH_REASONS['stuck service'], services: [] },
      { unhealthyReason: HEALTH_REASONS['full disk'], services: [busy] },
    ].map((member, memberId) => ({ ...member, memberId, isAlive: true, electionState: 'CLOSED', errors: [] }));
    const observation = { problems: [], archives: [], drivers: [], members } as unknown as Observation;
    const { findings } = explain([{ lines: [], observation }]);
    assert.deepEqual(
      findings.filter(({ cause }) => cause === 'unhealthy member').map(({ sentence }) => sentence),
      ['Member 1 is unhealthy.', 'Member 2 is unhealthy.'],
    );
  });

  it('finds: unhealthy member', () => {
    const members = ['free space', undefined, 'free space'].map((unhealthyReason, memberId) => ({
      ...{ memberId, unhealthyReason, isAlive: true, electionState: 'CLOSED', services: [], errors: [] },
    }));
    const observation = { problems: [], archives: [], drivers: [], members } as unknown as Observation;
    const [finding] = explain([{ lines: [], observation }]).findings;
    assert.deepEqual([finding?.sentence, finding?.advice], ['Members 0 and 2 are unhealthy.', 'Free space']);
  });

  it('finds: busy service', () => {
    const service = (handlers: object) => ({ serviceId: 0, errors: [], ...handlers });
    const busy = (forMs: number) => service({ busyWith: { handler: "command 'rebuild'", forMs } });
    const slow = { handler: "timer 'expire'", slowRuns: 3, longestMs: 250, lastMs: Date.UTC(2026) };
    const members = [
      { services: [busy(3100)], role: 'LEADER', leadershipTermId: 0 },
      { services: [busy(4000)] },
      { services: [service({ slowHandlers: [slow] })], role: 'LEADER', leadershipTermId: 1 },
    ].map((given, memberId) => ({ memberId, isAlive: true, electionState: 'CLOSED', errors: [], ...given }));
    const observation = { problems: [], archives: [], drivers: [], members } as unknown as Observation;
    const { findings, leadership } = explain([{ lines: [], observation }]);
    // The busy one does not know yet that another one leads.
    assert.equal(leadership, 'Member 2 leads.');
    assert.deepEqual(
      findings.map(({ cause, sentence }) => [cause, sentence]),
      [
        [
          'busy service',
          "Service 0 has been busy with command 'rebuild' for 4.0 s on members 0 and 1: everything else in its thread waits.",
        ],
        [
          'slow service',
          "Service 0 has taken up to 0.25 s for timer 'expire' on member 2: everything else in its thread waited.",
        ],
      ],
    );
  });

  it('finds: lagging member', () => {
    const member = { isAlive: true, electionState: 'CLOSED', driverDirectory: '/aeron', services: [], errors: [] };
    const members = [
      { ...member, memberId: 0, role: 'LEADER', commitPosition: 9e6, appendPosition: 9e6 },
      { ...member, memberId: 1, commitPosition: 2e6, appendPosition: 2e6 },
      {
        ...member,
        memberId: 2,
        commitPosition: 9e6,
        appendPosition: 9e6,
        services: [{ serviceId: 0, position: 1e6, errors: [] }],
      },
    ] as unknown as MemberView[];
    const observation: Observation = { host: 'a', timeMs: 0, drivers: [], archives: [], problems: [], members };
    assert.deepEqual(
      explain([{ lines: [], observation }]).findings.map(({ cause, sentence }) => [cause, sentence]),
      [
        ['lagging member', 'Member 1 has 7000000 bytes of the log left to receive.'],
        ['lagging member', 'Service 0 of member 2 has 8000000 bytes of the log left to read.'],
      ],
    );
  });

  it('finds a member that does not hear the others, which may have a leader', () => {
    const lines = [
      '[7.1] CLUSTER: CANVASS_POSITION memberId=1 logLeadershipTermId=0 followerMemberId=0',
      '[7.1] CLUSTER: CANVASS_POSITION memberId=1 logLeadershipTermId=0 followerMemberId=2',
      '[9.1] CLUSTER: NEW_ELECTION memberId=1 leadershipTermId=0 logPosition=0 reason="leader heartbeat timeout"',
      '[9.1] CLUSTER: ELECTION_STATE_CHANGE memberId=1 oldState=INIT newState=CANVASS leaderId=-1 reason=""',
    ];
    const { findings, leadership } = explain([{ lines: parseEventLog('a', lines.join('\n')) }]);
    assert.equal(leadership, 'Member 1 looks for a leader; whether the others have one is not known.');
    assert.equal(
      findings[0]?.sentence,
      'Member 1 receives nothing from the others, and 2 of 3 members have to agree on a leader.',
    );
    assert.deepEqual(
      findings[0].evidence.map(({ source }) => source),
      ['a:4', 'a:1', 'a:2'],
    );
  });

  it('finds Java members that wait for their services', () => {
    const counters = [{ typeId: AeronCounters.CLUSTER_CONSENSUS_MODULE_STATE_TYPE_ID, value: 0 }];
    const driver = { directory: '/a', counters, publications: [], images: [], errors: [] };
    const member = { memberId: 0, driverDirectory: '/a', isAlive: false, standsStill: true, services: [], errors: [] };
    const observation = { problems: [], archives: [], drivers: [driver], members: [member] } as unknown as Observation;
    const { findings, leadership } = explain([{ lines: [], observation }]);
    assert.equal(leadership, 'There is no leader, because member 0 does not take part.');
    assert.deepEqual(
      findings.map(({ sentence }) => sentence),
      ['Member 0 is waiting for its services: none of them is running.'],
    );
  });

  it('finds members that wait for the last one after a start', () => {
    const directories = ['/a', '/b'];
    const channelTo = (memberId: number) => `aeron:udp?endpoint=localhost:900${memberId}`;
    const drivers = directories.map((directory, id) => ({
      directory,
      publications: [0, 1, 2]
        .filter((to) => to !== id)
        .map((to) => ({ streamId: 108, sessionId: 10 * id + to, channel: channelTo(to), sentPosition: 96 })),
      counters: [{ typeId: AeronCounters.DRIVER_RECEIVE_CHANNEL_STATUS_TYPE_ID, label: channelTo(id) }],
      images: [{ streamId: 108, sessionId: 10 * (1 - id) + id, channel: channelTo(id), position: 96 }],
      errors: [],
    }));
    const members = directories.map((driverDirectory, memberId) => ({
      ...{ memberId, driverDirectory, directory: '', isAlive: true, electionState: 'CANVASS', elections: 1 },
      ...{ services: [], errors: [] },
    }));
    const observation = { problems: [], archives: [], drivers, members } as unknown as Observation;
    const { findings, leadership } = explain([{ lines: [], observation }]);
    assert.equal(leadership, 'There is no leader; members 0 and 1 look for one.');
    assert.deepEqual(
      findings.map(({ sentence }) => sentence),
      [
        'Members 0 and 1 have just started, and are waiting for all 3 members.',
        'No member here leads or follows: member 0 is in CANVASS and member 1 is in CANVASS.',
      ],
    );
  });

  it('ignores problems before the last start', () => {
    const lines = [
      '[7.1] CLUSTER: STATE_CHANGE memberId=1 oldState=ACTIVE newState=CLOSED reason="the archive has no space"',
      '[9.1] CLUSTER: NEW_ELECTION memberId=1 leadershipTermId=0 logPosition=0 appendPosition=0 reason="node started"',
    ];
    assert.equal(explain([{ lines: parseEventLog('a', lines[0]!) }]).findings.length, 2);
    assert.deepEqual(explain([{ lines: parseEventLog('a', lines.join('\n')) }]).findings, []);
  });

  it('has a test that follows the advice of each rule about the present', () => {
    const tested = new Set([...REMEDIES.map(([cause]) => cause), ...SERVED_CAUSES]);
    assert.deepEqual(
      RULES.filter(({ cause, severity }) => severity !== 'past' && !tested.has(cause)),
      [],
    );
  });

  it('has each of its rules in the manual', () => {
    const page = readFileSync(new URL('../../../../docs/operate/troubleshooting.md', import.meta.url), 'utf8');
    assert.deepEqual(
      RULES.filter(({ cause }) => !page.includes(`\`${cause}\``)),
      [],
    );
  });

  it('understands the event logs of older releases', () => {
    const lines = parseEventLog(
      'events.log',
      [
        'node0 | [4452.5] log started 2023-06-14 10:42:37.500+0200',
        'node0 | [4453.5] CLUSTER: ELECTION_STATE_CHANGE [23/23]: memberId=0 INIT -> CANVASS',
        'node0 | [4454.5] CLUSTER: CANVASS_POSITION [28/28]: logLeadershipTermId=-1 leadershipTermId=-1 logPosition=0 followerMemberId=1',
      ].join('\n'),
    );
    assert.deepEqual(
      lines.map(({ memberId, name, newState, source, timeMs }) => [source, timeMs, memberId, name, newState]),
      [
        ['events.log:2', Date.UTC(2023, 5, 14, 8, 42, 38, 500), 0, 'ELECTION_STATE_CHANGE', 'CANVASS'],
        ['events.log:3', Date.UTC(2023, 5, 14, 8, 42, 39, 500), 0, 'CANVASS_POSITION', undefined],
      ],
    );
    assert.equal(explain([{ lines }]).leadership, 'There is no leader; member 0 looks for one.');
  });

  it('understands the event logs of Java members', () => {
    const lines = ['member-0.log', 'member-1.log', 'member-2.log'].flatMap((name) =>
      parseEventLog(name, readFileSync(new URL(name, JAVA_LOGS), 'utf8')),
    );
    const { findings, leadership } = explain([{ lines }]);
    assert.equal(leadership, 'There is no leader; members 0 and 1 look for one.');
    assert.deepEqual(
      findings.map(({ evidence, sentence }) => [sentence, ...evidence.map(({ source }) => source)]),
      [
        [
          'Members 0 and 1 started an election after term 0, which member 2 led: there was no heartbeat of the leader for leaderHeartbeatTimeoutNs.',
          'member-0.log:22',
          'member-1.log:22',
        ],
      ],
    );
  });

  it('finds the leader by its own log', () => {
    const lines = [
      '[7.1] CLUSTER: ELECTION_STATE_CHANGE memberId=1 oldState=LEADER_READY newState=CLOSED leaderId=1 reason=""',
      '[7.2] CLUSTER: APPEND_POSITION memberId=1 leadershipTermId=0 logPosition=96 followerMemberId=0 flags=0',
      '[7.3] CLUSTER: APPEND_POSITION memberId=1 leadershipTermId=0 logPosition=96 followerMemberId=2 flags=0',
    ];
    assert.equal(explain([{ lines: parseEventLog('a', lines.join('\n')) }]).leadership, 'Member 1 leads.');
  });

  it('reports which logs are missing when there are none', () => {
    const { findings, leadership, unknown } = explain([]);
    assert.deepEqual(findings, []);
    assert.equal(leadership, 'It is not known whether there is a leader.');
    assert.match(unknown.join(), /AERON_EVENT_CLUSTER_LOG=all/);
  });
});
