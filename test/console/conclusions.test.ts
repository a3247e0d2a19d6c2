import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { findingsOf } from '../../src/console/findings.ts';
import {
  ageText,
  bytesText,
  type ConsoleView,
  clustersOf,
  durationText,
  eventsOf,
  History,
  headlineOf,
  nameOf,
  patched,
  purgeableIn,
  rateText,
  servicesOf,
  storedBytes,
} from '../../src/console/view/mod.ts';
import type { MemberView, Observation } from '../../src/observe/mod.ts';
import { counter, driver, entry, logged, recording, service } from '../observe/views.ts';
import { archive, member, NOW_MS, observation, report, reporting } from './observations.ts';

const viewOf = (seen: Partial<Observation>, timeMs = NOW_MS): ConsoleView => ({
  timeMs,
  machines: [{ observation: observation(seen) }],
});
const leader = (id: number, given: Partial<MemberView> = {}) => member(id, { role: 'LEADER', ...given });
const standby = (given: Partial<MemberView> = {}) =>
  member(-1, { directory: '/standby', standby: { isFollowing: false }, ...given });

describe('The headline of the console', () => {
  for (const [headline, seen] of [
    ['Nothing found', {}],
    ['No cluster member here', { drivers: [driver(0)] }],
    ['A standby, and no member here', { members: [standby()] }],
    ['No leader', { members: [member(0, { isAlive: false }), leader(1, { electionState: 'LEADER_REPLAY' })] }],
    ['Member 1 leads', { members: [leader(0), leader(1, { leadershipTermId: 4 })] }],
    [
      'Cluster 1: member 2 leads. Cluster 10: no leader',
      { members: [member(0, { clusterId: 10, role: 'CANDIDATE' }), leader(2, { clusterId: 1 })] },
    ],
  ] as const) {
    it(`can be '${headline}'`, () => {
      assert.equal(headlineOf({ timeMs: NOW_MS, machines: [...viewOf(seen).machines, { problem: 'gone' }] }), headline);
    });
  }
});

describe('The findings of the console', () => {
  const findings = (view: ConsoleView, earlier?: ConsoleView) =>
    findingsOf(view.machines, earlier?.machines).map(({ severity, page, text }) => `${severity}, ${page}: ${text}`);
  const slow = (ageMs: number) => ({ handler: 'onTimer', slowRuns: 1, longestMs: 90_000, lastMs: NOW_MS - ageMs });

  for (const [what, seen, ...expected] of [
    [
      'disks with less than 10 % and 3 %',
      {
        archives: [
          ...[100, 99, 30, 29, undefined].map((diskFree) =>
            archive({ directory: '/d', diskFree: diskFree && diskFree * 2 ** 20, diskSize: 1_000 * 2 ** 20 }),
          ),
          archive({ diskFree: 0, diskSize: 0 }),
        ],
      },
      'alarm, archive: The disk of /d on a has only 29 MiB left.',
      'warning, archive: The disk of /d on a has only 99 MiB left.',
      'warning, archive: The disk of /d on a has only 30 MiB left.',
    ],
    [
      'alarms first',
      { archives: [archive({ diskFree: 5, diskSize: 100 })], members: [member(0, { isAlive: false })] },
      'alarm, cluster: Member 0 is not running: it was killed, or its machine has stopped.',
      'warning, archive: The disk of /node0/archive on a has only 0 MiB left.',
    ],
    [
      'the members of two clusters with the same id apart',
      {
        members: [
          leader(0, { state: 'SUSPENDED' }),
          leader(0, { directory: '/b', commitPosition: 9e6, appendPosition: 9e6 }),
          member(1),
        ],
      },
      'alarm, cluster: /node0/cluster: The cluster is suspended: all commands wait until it is resumed.',
    ],
    [
      'a suspension that only a follower shows',
      { members: [member(1, { state: 'SUSPENDED' })] },
      'alarm, cluster: The cluster is suspended: all commands wait until it is resumed.',
    ],
    [
      'a member that cannot follow, until it does',
      {
        members: [
          leader(0, { errors: [logged('WARN - member 2 cannot follow: its log is of term 7')] }),
          member(2),
          leader(1, { clusterId: 1, errors: [logged('WARN - member 2 cannot follow: its log is of term 7')] }),
        ],
      },
      'alarm, cluster: /node1/cluster: Member 2 has a log with entries that the leader does not have.',
    ],
    [
      'clocks that differ by a second',
      { members: [member(0, { clockDifferenceMs: 999 }), member(1, { clockDifferenceMs: -1_000 })] },
      'warning, cluster: The clock of member 1 is 1 seconds slow, compared with most other members.',
    ],
    [
      'standbys that do not follow',
      {
        members: [
          standby(),
          standby({ standby: { isFollowing: true } }),
          standby({ isAlive: false, heartbeatMs: undefined }),
        ],
      },
      'warning, cluster: The standby in /standby follows no member.',
      'warning, cluster: The standby in /standby was shut down.',
    ],
    [
      'errors of the last ten minutes',
      {
        drivers: [
          driver(0, { errors: [logged('a', NOW_MS - 599_999), logged('b', NOW_MS - 600_000), logged('WARN')] }),
        ],
        members: [member(0, { services: [service({ errors: [logged('c')] })] })],
      },
      'warning, errors: 2 kinds of errors were logged on a in the last 10 minutes.',
    ],
    [
      'slow handlers of the last ten minutes',
      {
        members: [599_999, 600_000].map((ageMs, id) =>
          member(id, { services: [service({ slowHandlers: [slow(ageMs)] })] }),
        ),
      },
      'warning, cluster: Service 0 has taken up to 90 s for onTimer on member 0: everything else in its thread waited.',
    ],
  ] as const) {
    it(`have ${what}`, () => assert.deepEqual(findings(viewOf(seen)), expected));
  }

  it('name a machine that has never answered by its URL', () => {
    assert.deepEqual(findings({ timeMs: NOW_MS, machines: [{ problem: 'x' }, { url: 'http://b', problem: 'y' }] }), [
      'alarm, cluster: this machine cannot be observed: x',
      'alarm, cluster: http://b cannot be observed: y',
    ]);
  });

  it('have small lags that last, except those of a busy service', () => {
    const busy = service({ position: 0, busyWith: { handler: 'a', forMs: 1 } });
    const view = viewOf({
      members: [
        leader(0, { services: [service({ position: 700 })] }),
        member(1, { appendPosition: 900 }),
        member(2, { services: [busy] }),
      ],
    });
    assert.deepEqual(
      [undefined, view].map((earlier) => findings(view, earlier).slice(1)),
      [
        [],
        [
          'warning, cluster: Service 0 of member 0 has 300 bytes of the log left to read.',
          'warning, cluster: Member 1 has 100 bytes of the log left to receive.',
        ],
      ],
    );
  });

  it('say so if a joined console sends a malformed observation', () => {
    const members = [member(0, { services: [service({ errors: undefined })] })];
    assert.match(findings(viewOf({ members })).join(), /^alarm, cluster: The observations cannot be diagnosed: /);
  });
});

describe('The history of the console', () => {
  const sending = (bytes: number) => ({ drivers: [driver(0, { counters: [counter(0, bytes, '', 0)] })] });
  const SENT = 'sent/a:/node0/aeron';

  it('has a series for each known value of running components', () => {
    const counters = [counter(1000, 9, '', 0), counter(0, 11, '', 0), counter(0, 22, '', 1)];
    const { machines } = viewOf({
      drivers: [driver(0, { counters }), driver(1, { counters, isAlive: false })],
      archives: [
        archive({
          recordings: [
            recording(0, { startPosition: 64, position: 164 }),
            recording(1, { startPosition: 32 }),
            recording(2),
          ],
        }),
      ],
      members: [
        leader(0, { commitPosition: 900, services: [service({ position: 800, report: report() })] }),
        member(1, { isAlive: false, appendPosition: 2_000 }),
      ],
    });
    const history = new History();
    history.add({
      timeMs: 1,
      machines: [...machines, { observation: observation({ host: 'b', ...sending(1) }), problem: 'gone' }],
    });
    history.add(viewOf({}, 1));
    assert.deepEqual(history.toJSON(), {
      timesMs: [1],
      leaders: { '0/3': 0 },
      series: {
        'calls/0': [30],
        'rejections/0': [2],
        'log/0': [1_000],
        'append/a:/node0/cluster': [1_000],
        'commit/a:/node0/cluster': [900],
        'service/a:/node0/cluster/0': [800],
        [SENT]: [11],
        'received/a:/node0/aeron': [22],
        'archive/a:/node0/archive': [100],
      },
    });
  });

  it('has no rate around a gap, or when a counter starts again', () => {
    const history = new History();
    for (const [index, bytes] of [undefined, 100, 300, 300, 0, undefined, 50].entries()) {
      history.add(viewOf(bytes === undefined ? {} : sending(bytes), NOW_MS + 2_000 * index));
    }
    assert.deepEqual(history.rates(SENT), [null, null, 100, 0, null, null, null]);
  });

  it('forgets a series with its last value', () => {
    const timesMs = Array.from({ length: 900 }, (_, i) => i);
    const until = (end: number) => timesMs.map((ms) => (ms < end ? 5 : null));
    const history = new History({ timesMs, leaders: {}, series: { old: until(1), newer: until(2) } });
    history.add(viewOf({}));
    assert.deepEqual(history.toJSON().series, { newer: until(1) });
  });

  it('holds 400 series, and the leaders of 1,000 terms', () => {
    const leaders = Object.fromEntries(Array.from({ length: 1_000 }, (_, term) => [`0/${term}`, 2]));
    const history = new History({ timesMs: [], series: {}, leaders });
    const archives = Array.from({ length: 400 }, (_, i) => archive({ directory: `/${i}` }));
    history.add(viewOf({ archives, members: [leader(1, { leadershipTermId: 1_000 })] }));
    assert.equal(Object.keys(history.toJSON().series).length, 400);
    assert.deepEqual(
      [0, 1, 1_000].map((term) => history.leaderOf(0, term)),
      [undefined, 2, 1],
    );
  });
});

describe('The events of a cluster', () => {
  const events = (...members: MemberView[]) => eventsOf(clustersOf(viewOf({ members }))[0]!, new History());
  const log = [entry('term')];
  const AROUND = [-120_000, -119_999, 1_000, 1_001].map((ms) => NOW_MS + ms);

  it('have each term and each complete snapshot once, the newest first', () => {
    const entries = [
      entry('term', { timeMs: 1 }),
      entry('snapshot', { timeMs: 2, logPosition: 64 }),
      entry('snapshot', { timeMs: 3, logPosition: 96, serviceId: 0 }),
      entry('term', { timeMs: 4, leadershipTermId: 1, termBaseLogPosition: 128 }),
      entry('term', { timeMs: 4, leadershipTermId: 2, termBaseLogPosition: 128 }),
    ];
    assert.deepEqual(events(member(0, { log: entries }), member(1, { log: entries })), [
      { type: 'term', timeMs: 4, leadershipTermId: 2, position: 128 },
      { type: 'term', timeMs: 4, leadershipTermId: 1, position: 128 },
      { type: 'snapshot', timeMs: 2, leadershipTermId: 0, position: 64 },
      { type: 'term', timeMs: 1, leadershipTermId: 0, position: 0 },
    ]);
  });

  it('explain a term by the last warning from two minutes before it to a second after it', () => {
    const errors = AROUND.map((ms, i) => logged(`WARN - leader ${i}\n  at x`, ms));
    assert.deepEqual(
      errors.map((error) => events(member(0, { log, errors: [error] }))[0]?.reason),
      [undefined, 'leader 1', 'leader 2', undefined],
    );
    assert.equal(events(member(0, { log, errors }))[0]?.reason, 'leader 2');
  });

  it('explain it otherwise by the members that were started in that time', () => {
    const members = AROUND.map((startMs, id) => member(id, { log, startMs }));
    assert.equal(events(...members)[0]?.reason, 'members 1, 2 were started');
    assert.equal(events(members[1]!)[0]?.reason, 'member 1 was started');
  });
});

describe('The page of the console', () => {
  it('offers for a purge only what precedes the latest valid and complete snapshot', () => {
    const log = [
      entry('term', { logPosition: 100 }),
      ...[1, 2].map((recordingId) => entry('snapshot', { recordingId, logPosition: 100 })),
      entry('snapshot', { recordingId: 3, logPosition: 3_000 }),
      entry('snapshot', { logPosition: 5_000, isValid: false }),
      entry('snapshot', { logPosition: 6_000, serviceId: 0 }),
      entry('term', { logPosition: 7_000 }),
    ];
    const purgeable = (startPosition: number, given: Partial<MemberView> = {}) =>
      purgeableIn(
        archive({ recordings: [recording(0, { startPosition }), recording(1, { position: 1 }), recording(3)] }),
        observation({ members: [member(0, { logRecordingId: 0, log, ...given })] }),
      );
    const older = { recordingId: 1, bytes: 1, reason: 'an older snapshot, of position 100' };
    assert.deepEqual(purgeable(2_999), [
      { recordingId: 0, bytes: 1_000, reason: '1 segments of the log before the latest snapshot, at position 3000' },
      older,
    ]);
    assert.deepEqual(
      [purgeable(3_000), purgeable(0, { logRecordingId: 9 }), purgeable(0, { log: [] })],
      [[older], [older], []],
    );
    assert.equal(storedBytes(recording(0, { startPosition: 64, position: 64 })), 0);
  });

  it('shows the report of the leader, else that of a running member, else the last one without its rates', () => {
    const shown = (...members: MemberView[]) =>
      servicesOf(viewOf({ members })).map((each) => [
        each.report.version,
        each.isOfLeader,
        each.versions,
        each.callsPerSecond,
        each.slowest?.name,
      ]);
    const ended = member(0, { isAlive: false, services: reporting({ handlers: report().handlers.toReversed() }) });
    const follower = member(1, { services: reporting({ version: 2 }) });
    assert.deepEqual(shown(ended, follower, leader(2, { services: reporting({ version: 10 }) })), [
      [10, true, [2, 10], 30, 'hold'],
    ]);
    assert.deepEqual(shown(ended, follower), [[2, false, [2], 30, 'hold']]);
    assert.deepEqual(shown(ended), [[1, false, [1], 0, 'hold']]);
  });

  it('names a driver after its member, or after its directory', () => {
    const seen = observation({ members: [member(0), standby({ driverDirectory: '/s' })] });
    assert.deepEqual(
      ['/node0/aeron', '/s', '/data/a/aeron', '/dev/shm/b'].map((directory) => nameOf(seen, directory)),
      ['member 0', 'standby', 'a/aeron', 'b'],
    );
  });

  it('drops all elements and fields that a patch removes', () => {
    assert.deepEqual(patched({ a: [1], b: 2 }, { a: { 0: [] }, b: [] }), { a: [] });
  });

  it('changes units and digits at their limits', () => {
    assert.deepEqual([0, 999, 1_000, 99_900, 100_000, -1_500, 2e18].map(bytesText), [
      '0 B',
      '999 B',
      '1.0 kB',
      '99.9 kB',
      '100 kB',
      '-1.5 kB',
      '2000 PB',
    ]);
    assert.deepEqual([-5, 1_000, 59_999, 60_000, 3_600_000, 86_400_000].map(ageText), [
      '0 s',
      '1 s',
      '59 s',
      '1 min',
      '1 h',
      '1 d',
    ]);
    assert.deepEqual([0.44, 9.94, 10.4, 1_250].map(rateText), ['0.4', '9.9', '10', '1,250']);
    assert.deepEqual([undefined, 999_499, 999_500, 999_499_999, 999_500_000].map(durationText), [
      '–',
      '999 µs',
      '1.0 ms',
      '999 ms',
      '1.0 s',
    ]);
  });
});
