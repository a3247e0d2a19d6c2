import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseEventLog } from '../../../src/observe/explain/event-log.ts';
import {
  type DriverView,
  type Explanation,
  explain,
  type MemberView,
  type Observation,
} from '../../../src/observe/mod.ts';
import { AeronCounters as Type } from '../../../src/protocol/mod.ts';
import { archive, member, NOW_MS, observation } from '../../console/observations.ts';
import { counter, driver, logged, service, stream } from '../views.ts';

const MIB = 1024 * 1024;
const HEARTBEAT = 'last heartbeat 2023-11-14 22:13:20.000+0000';

const event = (seconds: number, id: number, name: string, fields = '') =>
  `[${seconds.toFixed(3)}] CLUSTER: ${name} memberId=${id} ${fields}`;
const enters = (seconds: number, id: number, state: string, fields = '') =>
  event(seconds, id, 'ELECTION_STATE_CHANGE', `newState=${state} ${fields}`);
const elects = (seconds: number, id: number, reason: string, term = 3) =>
  event(seconds, id, 'NEW_ELECTION', `leadershipTermId=${term} reason="${reason}"`);
const hears = (seconds: number, id: number, from: number) =>
  event(seconds, id, 'CANVASS_POSITION', `followerMemberId=${from}`);
const learns = (seconds: number, id: number, leader: number, term = 3) =>
  event(seconds, id, 'NEW_LEADERSHIP_TERM', `leadershipTermId=${term} leaderId=${leader}`);
const ends = (seconds: number, id: number) => event(seconds, id, 'STATE_CHANGE', 'newState=CLOSED reason="closed"');
const leader = (id: number, given: Partial<MemberView> = {}) => member(id, { role: 'LEADER', ...given });
const looking = (id: number, given: Partial<MemberView> = {}) => member(id, { electionState: 'CANVASS', ...given });
const dead = (id: number, given: Partial<MemberView> = {}) =>
  member(id, { isAlive: false, electionState: undefined, ...given });
const channelOf = (id: number) => `aeron:udp?endpoint=h${id}:9`;

/** The driver of a member that has sent 5,000 bytes to some members, and has received from some. */
function linked(id: number, to: readonly number[], from: readonly number[], position = 5_000): DriverView {
  return driver(id, {
    counters: [channelOf(id), `aeron:udp?endpoint=h${id}:8`].map((label) =>
      counter(Type.DRIVER_RECEIVE_CHANNEL_STATUS_TYPE_ID, 1, label),
    ),
    publications: [
      stream(),
      ...to.map((other) =>
        stream({ streamId: 108, sessionId: 10 * id + other, channel: channelOf(other), sentPosition: 5_000 }),
      ),
    ],
    images: [
      stream(),
      ...from.map((other) => stream({ streamId: 108, sessionId: 10 * other + id, channel: channelOf(id), position })),
    ],
  });
}

function explained(log: readonly string[], seen: Partial<Observation> = {}): Explanation {
  return explain([{ lines: parseEventLog('log', log.join('\n')), observation: observation(seen) }]);
}

/** Returns each finding of a cause as its sentence and its evidence, in which lines of the log are their numbers. */
function found(cause: string, log: readonly string[], seen: Partial<Observation> = {}) {
  return explained(log, seen)
    .findings.filter((finding) => finding.cause === cause)
    .map(({ sentence, advice, evidence }) => {
      assert.match(advice, cause === 'election' ? /^$/ : /\.$/);
      return [
        sentence,
        ...evidence.map(({ source, text }) =>
          source.startsWith('log:') ? Number(source.slice(4)) : `${source}: ${text}`,
        ),
      ];
    });
}

describe('The sentence about the leader', () => {
  const UNKNOWN = 'It is not known whether there is a leader.';
  const follows = (id: number, leaderId: number) => enters(1, id, 'CLOSED', `leaderId=${leaderId}`);

  for (const [what, log, seen, sentence] of [
    ['two leaders', [], { members: [leader(0, { leadershipTermId: 5 }), leader(1)] }, 'Member 0 leads.'],
    [
      'a leader without a term',
      [],
      { members: [leader(0, { leadershipTermId: undefined }), leader(1, { leadershipTermId: 0 })] },
      'Member 1 leads.',
    ],
    [
      'a standby',
      [],
      { members: [dead(0), dead(1), member(-1, { standby: { isFollowing: false } })] },
      'There is no leader, because members 0 and 1 do not run.',
    ],
    [
      'a dead leader',
      [],
      { members: [leader(0, { isAlive: false }), member(1), member(2)] },
      'There is no leader; members 1 and 2 will soon look for one.',
    ],
    [
      'one follower of three',
      [],
      { members: [member(0)], drivers: [linked(0, [1, 2], [])] },
      'There is a leader, which member 0 follows.',
    ],
    [
      'a leader in an election',
      [],
      { members: [looking(0, { role: 'LEADER' }), looking(1), looking(2)] },
      'There is no leader; members 0, 1 and 2 look for one.',
    ],
    ['one dead member', [], { members: [dead(0)] }, UNKNOWN],
    ['the logs of a quorum', [follows(0, 1), follows(1, 1), ends(2, 2)], {}, 'Member 1 leads.'],
    ['logs that disagree', [follows(0, 2), follows(1, 1), ends(2, 2)], {}, UNKNOWN],
    ['a leader that has ended', [follows(0, 1), follows(1, 1), follows(2, 1), ends(2, 1)], {}, UNKNOWN],
    ['a follower that has ended', [follows(0, 1), follows(1, 1), ends(2, 0), hears(2, 1, 2)], {}, UNKNOWN],
    [
      'logs of older releases',
      [
        enters(1, 0, 'CLOSED'),
        learns(1, 0, 1),
        enters(1, 1, 'CLOSED'),
        event(1, 1, 'ROLE_CHANGE', 'CANDIDATE -> LEADER'),
      ],
      {},
      'Member 1 leads.',
    ],
  ] as const) {
    it(`follows from ${what}`, () => assert.equal(explained(log, seen).leadership, sentence));
  }
});

describe('What aeron explain does not know', () => {
  const gaps = (...given: Parameters<typeof explained>) =>
    explained(...given).unknown.map((text) => text.split(/[:.]/)[0]);

  it('is nothing with the files and the logs of all members', () => {
    assert.deepEqual(gaps([hears(1, 0, 1), enters(1, 1, 'CLOSED')], { members: [looking(0), member(1)] }), []);
  });

  it('is listed by members, logs, messages and files', () => {
    assert.deepEqual(gaps([]), ['There is no event log of the members']);
    assert.deepEqual(gaps([], { members: [looking(0)], drivers: [linked(0, [1, 2], [])] }), [
      'There are 3 members, and nothing was found of 2 of them',
      'There is no event log of member 0',
    ]);
    assert.deepEqual(gaps([hears(1, 0, 0)], { members: [looking(0)] }), [
      'Member 0 has logged no message of another member',
    ]);
  });

  it('counts a member once while its replaced link lingers', () => {
    assert.match(gaps([], { members: [looking(0)], drivers: [linked(0, [1, 2, 2], [])] })[0]!, /^There are 3 members/);
  });

  it('includes each member that has sent a message', () => {
    for (const [name, field] of Object.entries({
      CANVASS_POSITION: 'followerMemberId',
      APPEND_POSITION: 'followerMemberId',
      CATCHUP_POSITION: 'followerMemberId',
      REQUEST_VOTE: 'candidateId',
      VOTE: 'voterId',
      NEW_LEADERSHIP_TERM: 'leaderId',
      COMMIT_POSITION: 'leaderId',
      TERMINATION_ACK: 'senderMemberId',
    })) {
      const log = [event(1, 1, name, `${field}=0`), event(1, 1, name, `${field}=-1`)];
      assert.deepEqual(
        gaps(log, { members: [member(1)] }),
        ['There is no event log of member 0', 'There are no files of member 0'],
        name,
      );
    }
  });
});

describe('A lost quorum', () => {
  const sentence = 'No leader can be elected: 2 of 3 members have to agree, but only member 0 can be reached.';
  const state = '/node0/aeron/cnc.dat: member 0: election state CANVASS';

  it('is shown by the mark files of the members that are gone', () => {
    assert.deepEqual(
      found('quorum lost', [], { members: [dead(2, { heartbeatMs: undefined }), looking(0), dead(1)] }),
      [
        [
          sentence,
          state,
          `/node1/cluster/cluster-mark.dat: member 1: process 101, ${HEARTBEAT}`,
          '/node2/cluster/cluster-mark.dat: member 2: process 102, has ended',
        ],
      ],
    );
    assert.deepEqual(found('quorum lost', [], { members: [looking(0), looking(1), dead(2)] }), []);
  });

  it('is shown by logs in which the others are silent since the election began', () => {
    const log = [
      hears(1, 1, 0),
      hears(1, 2, 0),
      hears(2, 0, 1),
      hears(5, 0, 2),
      elects(5, 0, 'timeout'),
      enters(5, 0, 'CANVASS'),
    ];
    assert.deepEqual(found('quorum lost', log), [[sentence, 6, 3, 4]]);
    assert.deepEqual(found('quorum lost', [...log, hears(6, 0, 1)]), []);
    assert.deepEqual(found('quorum lost', [...log, hears(6, 1, 0)]), []);
    assert.deepEqual(found('quorum lost', log.toSpliced(2, 2)), [], 'messages may not be logged');
  });

  it('may be a partition, if the only member in sight receives nothing', () => {
    const receiving = (...from: number[]) =>
      found('quorum lost', [], { members: [looking(0)], drivers: [linked(0, [1, 2], from)] });
    assert.deepEqual(receiving(), [
      [
        'Member 0 receives nothing from the others, and 2 of 3 members have to agree on a leader.',
        state,
        ...[1, 2].map((id) => `/node0/aeron/cnc.dat: session ${id} to ${channelOf(id)}, sent up to 5000`),
      ],
    ]);
    assert.deepEqual(receiving(1), []);
  });
});

describe('An election', () => {
  it('has split votes if the latest term with two candidates has found no leader', () => {
    const ballot = (term: number) => [
      enters(term, 0, 'CANDIDATE_BALLOT', `candidateTermId=${term}`),
      event(term, 0, 'REQUEST_VOTE', `candidateId=1 candidateTermId=${term}`),
      enters(term, 1, 'CANDIDATE_BALLOT', `candidateTermId=${term}`),
      enters(term, 2, 'FOLLOWER_BALLOT', `candidateTermId=${term}`),
    ];
    const log = [...ballot(1), ...ballot(2), ballot(3)[0]!];
    assert.deepEqual(found('split vote', [...log, learns(4, 0, 1, 1)]), [
      [
        'The votes were split: members 0 and 1 were candidates for term 2 at the same time, and none got the votes of 2 members.',
        5,
        6,
      ],
    ]);
    assert.deepEqual(found('split vote', [...log, learns(4, 0, 1, 2), learns(5, 0, 1, 1)]), []);
    assert.deepEqual(found('split vote', log, { members: [leader(0)] }), []);
  });

  it('waits for the last member only if a quorum has just started', () => {
    const starts = (id: number, reason = 'node started') => [
      elects(1, id, reason),
      enters(2, id, 'CANVASS'),
      hears(3, id, 2),
    ];
    assert.deepEqual(found('unfinished election', [...starts(0), ...starts(1)]), [
      ['Members 0 and 1 have just started, and are waiting for all 3 members.', 2, 5],
    ]);
    for (const others of [[], starts(1, 'timeout'), [...starts(1), ...starts(2)]]) {
      assert.deepEqual(found('unfinished election', [...starts(0), ...others]), []);
    }
  });

  it('is described while a running member transfers data', () => {
    for (const [state, words] of Object.entries({
      LEADER_LOG_REPLICATION: /quorum has copied its log/,
      LEADER_REPLAY: /before it becomes the leader/,
      FOLLOWER_LOG_REPLICATION: /copying missing terms/,
      FOLLOWER_REPLAY: /before it follows/,
      FOLLOWER_CATCHUP: /catching up/,
    })) {
      assert.match(found('unfinished election', [enters(1, 0, state)]).join(), words);
      assert.deepEqual(found('unfinished election', [enters(1, 0, state), ends(2, 0)]), []);
    }
  });

  it('has one finding for each reason after the newest term, the earliest first', () => {
    const log = [
      learns(1, 1, 0),
      learns(2, 1, -1),
      learns(2, 1, 4, 2),
      elects(5, 1, 'log disconnected'),
      elects(4, 2, 'log disconnected'),
      elects(3, 3, 'a whim'),
      elects(3, 4, 'old', 2),
      elects(3, 5, 'node started'),
    ];
    assert.deepEqual(found('election', log), [
      ['Member 3 started an election after term 3, which member 0 led: a whim.', 6],
      [
        'Members 1 and 2 started an election after term 3, which member 0 led: the log of the leader no longer arrived.',
        5,
        4,
      ],
    ]);
  });
});

describe('A fault of the network', () => {
  const between = (a: DriverView, b: DriverView, other = looking(1)) =>
    found('one-way link', [], { members: [looking(0), other], drivers: [a, b] });

  it('is found where a driver lacks more than can be in flight', () => {
    const a = linked(0, [1], [1]);
    assert.deepEqual(between(a, linked(1, [0], [0], 5_000 - 4_096)), []);
    assert.deepEqual(between(a, linked(1, [0], [0], 903)), [
      [
        'Messages from member 0 do not reach member 1, but those in the other direction arrive.',
        `/node0/aeron/cnc.dat: session 1 to ${channelOf(1)}, sent up to 5000`,
        '/node1/aeron/cnc.dat: member 1: session 1, received up to 903',
        `/node1/aeron/cnc.dat: session 10 to ${channelOf(0)}, sent up to 5000`,
        '/node0/aeron/cnc.dat: member 0: session 10, received up to 5000',
      ],
    ]);
    assert.equal(between(a, linked(1, [], [2]))[0]?.[0], 'Messages from member 0 do not reach member 1.');
  });

  it('in both directions is found between running members, of which one looks for a leader', () => {
    const drivers = [linked(0, [1], []), linked(1, [0], [])] as const;
    assert.equal(
      between(...drivers, leader(1))[0]?.[0],
      'Messages between members 0 and 1 are lost in both directions.',
    );
    assert.equal(found('one-way link', [], { members: [leader(0), looking(1)], drivers }).length, 1);
    assert.deepEqual(between(...drivers, dead(1)), []);
    assert.deepEqual(found('one-way link', [], { members: [leader(0), member(1)], drivers }), []);
  });

  it('is found in logs when a member is heard but hears nothing, beyond a second for different clocks', () => {
    const log = (heard: number, answered: number) => [
      enters(10, 0, 'CANVASS'),
      hears(heard, 0, 1),
      hears(answered, 1, 0),
    ];
    for (const other of [leader(1), looking(1)]) {
      assert.deepEqual(found('one-way link', log(10, 11.001), { members: [other] }), [
        [
          'Member 0 is looking for a leader and receives nothing from member 1, which does receive its messages.',
          1,
          2,
          3,
        ],
      ]);
      assert.deepEqual(found('one-way link', log(10, 11), { members: [other] }), []);
      assert.deepEqual(found('one-way link', log(10.5, 12), { members: [other] }), []);
    }
    assert.deepEqual(
      found('one-way link', log(10, 12), { members: [member(1)] }),
      [],
      'followers send only to the leader',
    );
  });

  it('is found in logs when a member hears another, which logs only the messages of a third', () => {
    const log = [enters(10, 0, 'CANVASS'), hears(10.5, 0, 1), hears(11, 1, 0), hears(12, 1, 2)];
    assert.deepEqual(found('one-way link', log), [
      ['Member 0 receives messages from member 1, but its own messages do not arrive there.', 1, 2, 3],
    ]);
    for (const other of [
      log.slice(0, 3),
      log.toSpliced(1, 1),
      [...log, ends(13, 1)],
      [...log, ends(13, 0)],
      [...log.slice(0, 2), enters(12, 1, 'INIT')],
    ]) {
      assert.deepEqual(found('one-way link', other), []);
    }
  });

  it('is a wrong list of members if one sends where nobody listens, and leaves out another', () => {
    const sendingTo = (...to: number[]) =>
      found('wrong members string', [], {
        members: [member(0), member(1)],
        drivers: [linked(0, to, [1]), linked(1, [0], [2])],
      });
    assert.deepEqual(sendingTo(7), [
      [
        'Member 0 sends to h7:9, where no member listens, and nothing to member 1.',
        `/node0/aeron/cnc.dat: session 7 to ${channelOf(7)}, sent up to 5000`,
        `/node1/aeron/cnc.dat: ${channelOf(1)}`,
      ],
    ]);
    assert.deepEqual([sendingTo(1, 7), sendingTo()], [[], []]);
  });
});

describe('A member', () => {
  const mark = `/node0/cluster/cluster-mark.dat: member 0: process 100, ${HEARTBEAT}`;

  it('without heartbeats is suspended, unless it waits for its first service', () => {
    const seen = (state: number, isAlive: boolean) => ({
      members: [dead(0, { standsStill: true, services: [service({ isAlive, pid: 100 })] })],
      drivers: [driver(0, { counters: [counter(Type.CLUSTER_CONSENSUS_MODULE_STATE_TYPE_ID, state)] })],
    });
    assert.deepEqual(
      [seen(0, false), seen(1, false), seen(0, true)].map((each) =>
        explained([], each).findings.map(({ cause }) => cause),
      ),
      [['late service'], ['paused process'], ['paused process']],
    );
    assert.deepEqual(found('paused process', [], seen(1, true)), [
      [
        'Member 0 is suspended or blocked: process 100 exists, but has sent no heartbeat since 2023-11-14 22:13:20.000+0000.',
        mark,
      ],
    ]);
  });

  it('was suspended if it led, and has learned about the next term from the others', () => {
    const after = (leaderId: number, reason: string) =>
      found('paused process', [learns(1, 2, leaderId), elects(2, 0, reason)]);
    assert.deepEqual(after(0, 'unexpected vote'), [
      ['Member 0 was suspended or blocked while it was the leader of term 3, so the others elected a new one.', 2],
    ]);
    assert.deepEqual([after(1, 'unexpected vote'), after(0, 'inactive follower quorum')], [[], []]);
  });

  it('that does not run was shut down, killed, or ended by its service', () => {
    assert.deepEqual(found('ended member', [ends(1, 0)]), [['Member 0 is not running: it was shut down.', 1]]);
    assert.deepEqual(found('ended member', [event(1, 0, 'STATE_CHANGE', 'newState=ACTIVE')], { members: [dead(0)] }), [
      ['Member 0 is not running: it was killed, or its machine has stopped.', mark],
    ]);
    const services = [service({ errors: [logged('[AGENT_TERMINATION]: too old'), logged('other')] })];
    assert.deepEqual(explained([], { members: [dead(0, { services })] }).findings[0]?.evidence[0], {
      source: 'error log in /service',
      text: 'too old',
      timeMs: NOW_MS,
    });
  });

  it('has a slow disk if its longest write took 200 ms', () => {
    const after = (ns: number) =>
      found('slow disk', [], {
        members: [member(0)],
        drivers: [
          driver(0, {
            counters: [5, ns, 7].map((value) => counter(Type.ARCHIVE_RECORDER_MAX_WRITE_TIME_TYPE_ID, value, 'write')),
          }),
        ],
      });
    assert.deepEqual(after(200e6), [
      [
        'The disk of member 0 is slow: a single write of its archive took 200ms.',
        '/node0/aeron/cnc.dat: write: 200000000',
      ],
    ]);
    assert.deepEqual(after(200e6 - 1), []);
  });

  it('lags if it, or its service, lacks more than 1 MiB', () => {
    const whole = { commitPosition: MIB + 10, appendPosition: MIB + 10 };
    const at = (position: number) =>
      found('lagging member', [], {
        members: [
          leader(0, { ...whole, services: [service({ position }), service()] }),
          member(1, { appendPosition: position }),
          dead(2, { appendPosition: 0 }),
        ],
      });
    assert.deepEqual(at(10), []);
    assert.deepEqual(at(9), [
      [
        'Service 0 of member 0 has 1048577 bytes of the log left to read.',
        '/node0/aeron/cnc.dat: service 0: log up to 9 of 1048586',
      ],
      [
        'Member 1 has 1048577 bytes of the log left to receive.',
        '/node1/aeron/cnc.dat: member 1: CLOSED, log up to 9 of 1048586',
      ],
    ]);
  });
});

describe('What components report', () => {
  it('is quoted by its line, from the error logs of all but the service, which may quote its users', () => {
    const errors = [logged('Error\nENOSPC and EIO\n  at write')];
    const seen = {
      members: [member(0, { errors, services: [service({ errors })] })],
      archives: [archive({ errors })],
      drivers: [driver(0, { errors })],
    };
    assert.deepEqual(
      explained([], seen)
        .findings.filter(({ cause }) => cause !== 'recent errors')
        .map(({ cause, evidence }) => [cause, evidence]),
      [
        [
          'full disk',
          ['/node0/cluster', '/node0/archive', '/node0/aeron'].map((directory) => ({
            source: `error log in ${directory}`,
            text: 'ENOSPC and EIO',
            timeMs: NOW_MS,
          })),
        ],
      ],
    );
  });

  it('has a time only if the log says when it began', () => {
    const text = event(8, 0, 'REPLAY', 'errorMessage=ENOSPC');
    assert.deepEqual(explained([text]).findings[0]?.evidence, [{ source: 'log:1', text }]);
    assert.deepEqual(
      explained(['[7.0] log started 2023-11-14 22:13:20.000+0000', text, 'ENOSPC memberId=5']).findings[0]?.evidence,
      [
        { source: 'log:2', text, timeMs: NOW_MS + 1_000 },
        { source: 'log:3', text: 'ENOSPC memberId=5', timeMs: NOW_MS + 1_000 },
      ],
    );
  });

  // The numbers of findings are for a member that takes part, one in an election, and one that has ended.
  for (const [cause, text, counts] of [
    ['version mismatch', 'incompatible version: 1.0.0 log=2.0.0', [1, 1, 1]],
    ['purged log', 'replay start position=1 is less than recording start position=2', [1, 1, 1]],
    ['wrong members string', 'not found in clusterMembers', [1, 1, 1]],
    ['client with wrong egress', 'cannot be answered on responseChannel=x', [1, 1, 1]],
    [
      'fallen behind',
      'has fallen behind the log: its own ends at position 1, and that of the leader is purged up to 2',
      [0, 1, 1],
    ],
    ['directory in use', 'active mark file detected', [0, 1, 1]],
    ['late service', 'service=0 has not started', [0, 1, 1]],
    ['damaged snapshot', 'snapshot at logPosition=5 cannot be loaded', [0, 1, 1]],
    ['slow service', 'onTimer of service 0 took 3.1 s, and all waited for it', [0, 0, 1]],
  ] as const) {
    it(`counts for as long as it matters: ${cause}`, () => {
      const errors = [logged(text)];
      const members = [member(0, { errors }), looking(0, { errors }), member(0, { errors, isAlive: false })];
      assert.deepEqual(
        members.map((each) => found(cause, [], { members: [each] }).length),
        counts,
      );
    });
  }
});

describe('A client', () => {
  it('cannot be reached if its session ends unconnected after a second', () => {
    const publications = [
      stream({ channel: 'a|rejoin=false', sendLimit: 0 }),
      stream({ channel: 'b|rejoin=false', sendLimit: 9 }),
      stream(),
    ];
    const after = (seconds: number, states: readonly string[], session = 'action=CLIENT sessionId=0') => {
      const log = ['CONNECTING', ...states].map((state, i) =>
        event(5 + i * seconds, 1, 'CLUSTER_SESSION_STATE_CHANGE', `${session} newState=${state}`),
      );
      return found('client with wrong egress', log, {
        members: [member(0), member(1)],
        drivers: [driver(1, { publications })],
      });
    };
    assert.deepEqual(after(1, ['CLOSED']), [
      [
        'Session 0 was never opened: member 1 could not connect to the response channel of its client.',
        1,
        2,
        '/node1/aeron/cnc.dat: not connected: a|rejoin=false',
      ],
    ]);
    assert.deepEqual(after(0.999, ['CLOSED']), []);
    assert.deepEqual(after(1, ['CONNECTED', 'CLOSED']), []);
    assert.deepEqual(after(1, ['CLOSED'], 'action=BACKUP sessionId=0'), []);
    assert.deepEqual(after(1, ['CLOSED'], 'action=CLIENT sessionId=-1'), []);
  });

  it('that was silent is named with the number of earlier ones', () => {
    const log = [1, 2, 3, 4, 5].map((id) =>
      event(id, 0, 'APPEND_SESSION_CLOSE', `sessionId=${id} closeReason=${id < 5 ? 'TIMEOUT' : 'CLIENT_ACTION'}`),
    );
    assert.deepEqual(found('silent client', log), [
      [
        'Session 4 was closed, because its client sent nothing for sessionTimeoutNs; so were 3 others before it.',
        2,
        3,
        4,
      ],
    ]);
  });
});
