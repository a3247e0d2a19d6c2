import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { findingsOf } from '../../src/console/findings.ts';
import { Watcher } from '../../src/console/mod.ts';
import {
  type ConsoleView,
  clustersOf,
  difference,
  eventsOf,
  History,
  headlineOf,
  patched,
  purgeableIn,
  storedBytes,
  storedIn,
} from '../../src/console/view/mod.ts';
import type { MemberView, Observation, RecordingView } from '../../src/observe/mod.ts';
import { archive, member, NOW_MS, observation, report } from './observations.ts';

const viewOf = (...observations: readonly Observation[]): ConsoleView => ({
  timeMs: NOW_MS,
  machines: observations.map((each) => ({ observation: each })),
});
const ofMembers = (...members: readonly MemberView[]) => viewOf(observation({ members }));
const textsOf = (view: ConsoleView) => findingsOf(view.machines).map(({ text }) => text);

describe('A patch between two observations', () => {
  const json = fc.letrec((tie) => ({
    value: fc.oneof({ maxDepth: 4 }, fc.constantFrom(null, 0, 1, 'a', true), tie('list'), tie('object')),
    list: fc.array(tie('value'), { maxLength: 4 }),
    object: fc.dictionary(fc.constantFrom('a', 'b', '0', 'constructor'), tie('value'), {
      maxKeys: 3,
      noNullPrototype: true,
    }),
  })).value;

  it('turns any value into any other, also after it was sent as JSON', async () => {
    await fc.assert(
      fc.property(json, json, (before, after) => {
        const patch = difference(before, after);
        const received = patch === undefined ? undefined : JSON.parse(JSON.stringify(patch));
        assert.deepEqual({ ...{ it: patched(before, received) } }, { it: after });
      }),
    );
  });

  it('contains only what has changed', () => {
    assert.deepEqual(difference({ a: 1, b: [1, { c: 2 }] }, { a: 1, b: [1, { c: 3 }] }), { b: { 1: { c: 3 } } });
    assert.equal(difference({ a: [1] }, { a: [1] }), undefined);
  });
});

describe('The summary of the console', () => {
  const leader = member(1, { role: 'LEADER' });

  it('names the leader when there is no problem', () => {
    const view = ofMembers(member(0), leader, member(2));
    assert.equal(headlineOf(view), 'Member 1 leads');
    assert.deepEqual(textsOf(view), []);
  });

  it('names the leader of the latest term when two members claim to lead', () => {
    const view = ofMembers(member(0, { role: 'LEADER', leadershipTermId: 4 }), leader);
    assert.equal(headlineOf(view), 'Member 0 leads');
  });

  it('reports that there is no leader, and what the members are doing', () => {
    const view = ofMembers(member(0, { electionState: 'CANVASS' }), member(1, { isAlive: false, role: 'LEADER' }));
    assert.equal(headlineOf(view), 'No leader');
    assert.deepEqual(textsOf(view), [
      'Member 1 is not running: it was killed, or its machine has stopped.',
      'No leader can be elected: 2 of 2 members have to agree, but only member 0 can be reached.',
    ]);
  });

  it('reports that a cluster is suspended, but not that it takes a snapshot', () => {
    const texts = (state: string) => textsOf(ofMembers(member(0), { ...leader, state }));
    assert.deepEqual(texts('SNAPSHOT'), []);
    assert.deepEqual(texts('SUSPENDED'), ['The cluster is suspended: all commands wait until it is resumed.']);
  });

  it('does not report a missing leader when that may be on a machine that the console does not see', () => {
    const view = ofMembers(member(0));
    assert.equal(headlineOf(view), 'The leader is on another machine');
    assert.deepEqual(textsOf(view), []);
  });

  it('reports a follower that has lacked the same message for seconds, but not one with a message on its way', () => {
    let position = 900;
    const watcher = new Watcher(() => {
      position += 100;
      const own = { ...leader, appendPosition: position, commitPosition: position };
      return observation({ members: [own, member(0, { appendPosition: position - 100 }), member(2)] });
    });
    assert.deepEqual(
      Array.from({ length: 7 }, () =>
        watcher
          .look()
          .findings!.map(({ text }) => text)
          .join(),
      ),
      ['', '', '', '', '', '', 'Member 2 has 600 bytes of the log left to receive.'],
    );
  });

  it('names members with wrong clocks', () => {
    const view = ofMembers(
      { ...leader, clockDifferenceMs: 2 * 86_400_000 },
      member(0, { clockDifferenceMs: 20 }),
      member(2, { clockDifferenceMs: -7_200_000 }),
    );
    assert.deepEqual(textsOf(view), [
      'The clock of member 1 is 2 days fast, compared with most other members.',
      'The clock of member 2 is 2 hours slow, compared with most other members.',
    ]);
  });

  it('reports effects that are paused, gave up or have no worker', () => {
    const service = { directory: '/', pid: 1, startMs: 0, isAlive: true, serviceId: 0, position: 0, errors: [] };
    const kinds = [
      { name: 'mail', waiting: 1, running: 0, gaveUp: 2, kept: 1, maxPending: 9, oldestMs: 1, lacksWorker: true },
    ];
    const services = [{ ...service, report: { ...report(), effects: { pausedBy: 'restore', kinds, listed: [] } } }];
    assert.deepEqual(textsOf(ofMembers({ ...leader, services })), [
      'The effects of shop are paused: the cluster was restored, so they may have run already.',
      "2 'mail' effects of shop gave up.",
      "The outcome of 1 'mail' effect of shop cannot be applied.",
      "No worker runs the 'mail' effects of shop.",
    ]);
  });

  it('names handlers that block members, and those that have blocked them', () => {
    const service = { directory: '/', pid: 1, startMs: 0, isAlive: true, serviceId: 0, position: 0, errors: [] };
    const slow = { handler: "timer 'expire'", slowRuns: 1, longestMs: 250, lastMs: NOW_MS - 1_000 };
    const services = [
      {
        ...service,
        busyWith: { handler: "command 'rebuild'", forMs: 3_100 },
        slowHandlers: [slow, { ...slow, handler: "timer 'old'", lastMs: 0 }],
      },
    ];
    assert.deepEqual(textsOf(ofMembers({ ...leader, services }, member(0, { services }))), [
      "Service 0 has been busy with command 'rebuild' for 3.1 s on members 0 and 1: everything else in its thread waits.",
      "Service 0 has taken up to 0.25 s for timer 'expire' on members 0 and 1: everything else in its thread waited.",
    ]);
  });

  it('reports services that have ended, errors of the last minutes, and disks that are nearly full', () => {
    const service = { directory: '/', pid: 1, startMs: 0, heartbeatMs: 1, isAlive: false, serviceId: 0, errors: [] };
    const error = { count: 1, firstMs: 0, lastMs: NOW_MS - 1_000, text: 'Error: x', isWarning: false };
    const view = viewOf(
      observation({
        members: [{ ...leader, services: [service], errors: [error, { ...error, lastMs: 0 }] }],
        archives: [archive({ diskFree: 2e9, diskSize: 100e9 })],
      }),
    );
    assert.deepEqual(textsOf(view), [
      'The disk of /node0/archive on a has only 1907 MiB left.',
      'The process of service 0 of member 1 in / was killed or has crashed.',
      'An error was logged on a in the last 10 minutes.',
    ]);
  });

  it('does not report members as alive when their machine does not answer', () => {
    const view: ConsoleView = {
      timeMs: NOW_MS,
      machines: [
        { observation: observation({ members: [member(0)] }) },
        { url: 'http://b:7420', problem: 'it is gone', observation: observation({ host: 'b', members: [leader] }) },
      ],
    };
    assert.equal(headlineOf(view), 'The leader is on another machine');
    assert.deepEqual(textsOf(view), ['b cannot be observed: it is gone']);
  });
});

describe('The chart history of the console', () => {
  it('covers 15 minutes, and is the same after it was sent as JSON', () => {
    const history = new History();
    for (let second = 0; second < 1_000; second++) {
      history.add({ ...ofMembers(member(0, { appendPosition: second * 10 })), timeMs: NOW_MS + second * 1_000 });
    }
    const copy = new History(JSON.parse(JSON.stringify(history)));
    assert.equal(copy.timesMs.length, 900);
    assert.deepEqual(copy.rates('log/0').slice(-2), [10, 10]);
  });

  it('drops members that no longer exist, so that it never grows', () => {
    const history = new History();
    for (let second = 0; second < 1_500; second++) {
      const directory = `/node${second}`;
      history.add({ ...ofMembers(member(0, { directory })), timeMs: NOW_MS + second * 1_000 });
    }
    assert.ok(JSON.stringify(history).length < 4_000_000);
  });
});

describe('The list of cluster events in the console', () => {
  const term = (leadershipTermId: number, timeMs: number) => ({
    ...{ type: 'term' as const, leadershipTermId, timeMs, termBaseLogPosition: leadershipTermId * 100 },
    ...{ serviceId: -1, recordingId: 0, isValid: true },
  });

  it('has the reason that a member has logged, and the leader that the console has seen', () => {
    const warning = 'ClusterEvent [CLUSTER_EVENT]: WARN - leader heartbeat timeout';
    const errors = [{ count: 1, firstMs: NOW_MS - 900, lastMs: NOW_MS - 900, text: warning, isWarning: true }];
    const log = [term(2, NOW_MS - 1_000_000), term(3, NOW_MS)];
    const view = ofMembers(member(0, { log, errors }), member(1, { log, role: 'LEADER' }));
    const history = new History();
    history.add(view);
    assert.deepEqual(eventsOf(clustersOf(view)[0]!, history), [
      {
        ...{ type: 'term', timeMs: NOW_MS, leadershipTermId: 3, position: 300, leaderMemberId: 1 },
        reason: 'leader heartbeat timeout',
      },
      { type: 'term', timeMs: NOW_MS - 1_000_000, leadershipTermId: 2, position: 200 },
    ]);
  });
});

it('The console shows the disk space that a recording takes, and not the length of its sparse files', () => {
  const recording = { recordingId: 0, startPosition: 64, position: 1_024, bytes: 134_217_728 } as RecordingView;
  assert.equal(storedBytes(recording), 960);
  assert.equal(storedIn(archive({ bytes: 134_218_728, recordings: [recording] })), 1_960);
  assert.equal(storedBytes({ ...recording, bytes: 500 }), 500);
});

describe("The console's estimate of what can be purged", () => {
  it('contains whole segments of the log before the latest snapshot, and older snapshots', () => {
    const recording = (recordingId: number): RecordingView => ({
      ...{
        recordingId,
        state: 'stopped',
        startPosition: 64,
        startMs: 0,
        sessionId: 1,
        streamId: 1,
        channel: 'aeron:ipc',
      },
      ...{ source: 'aeron:ipc', segmentFileLength: 1_000, segments: 1, bytes: 1_000 },
    });
    const snapshot = (recordingId: number, logPosition: number) => ({
      ...{ type: 'snapshot' as const, leadershipTermId: 0, termBaseLogPosition: 0, logPosition, timeMs: 0 },
      ...{ serviceId: -1, recordingId, isValid: true },
    });
    const own = archive({ recordings: [recording(0), recording(1), recording(2)] });
    const members = [member(0, { logRecordingId: 0, log: [snapshot(1, 1_500), snapshot(2, 3_500)] })];
    assert.deepEqual(
      purgeableIn(own, observation({ members })).map(({ recordingId, bytes }) => [recordingId, bytes]),
      [
        [0, 3_000],
        [1, 1_000],
      ],
    );
  });
});
