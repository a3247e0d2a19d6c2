import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AgentTerminationError, MILLISECOND_NS, SECOND_NS } from '../../../src/agrona/internal.ts';
import {
  ArchiveClientState,
  ArchiveError,
  ArchiveErrorCode,
  RecordingSignal,
} from '../../../src/archive/client/mod.ts';
import { MemberRounds } from '../../../src/cluster/consensus/member-rounds.ts';
import type { ConsensusModuleOptions } from '../../../src/cluster/consensus/options.ts';
import { ConsensusModuleState } from '../../../src/cluster/protocol/mod.ts';
import { PlatformError } from '../../../src/platform/mod.ts';
import { doing, drain, fakeBase, ONE_MEMBER, THREE_MEMBERS, throwing } from './fake-parts.ts';

const { ACTIVE, CLOSED, SUSPENDED, TERMINATING } = ConsensusModuleState;

/** The duty cycle of a leader. `work` has what each of its parts returns or throws; 0 by default. */
function setUp(options: ConsensusModuleOptions = {}) {
  const base = fakeBase(options);
  const { calls, clock } = base;
  const work: Record<string, number | Error> = {};
  const polled: string[] = [];
  const poll = (name: string) => () => {
    polled.push(name);
    const result = work[name] ?? 0;
    return typeof result === 'number' ? result : throwing(result)();
  };
  const ticks: object[] = [];
  const step = (event: { type: string }) => (event.type === 'tick' ? ticks.push({ ...event }) : calls.step(event));
  const recording = {
    recordingId: 4,
    position: 900,
    startPosition: 100,
    stopPosition: 0,
    ...calls.part('recording', { onUnavailableCounter: true }),
  };
  const parts = {
    ...base,
    core: Object.assign(base.view, {
      step,
      isAwaitingRoom: false,
      isHandingOver: false,
      followedMemberId: 2,
      nextDeadlineNs: clock.nowNs + 500,
    }),
    changes: { poll: poll('changes'), isDue: false },
    liveness: { update: poll('liveness'), invokeAeron: poll('aeron') },
    disk: { look: () => false, earlySnapshotLength: 64 },
    purger: { poll: poll('purger') },
    archive: {
      state: ArchiveClientState.CONNECTED as unknown,
      controlResponsePoller: { subscription: { isConnected: true } },
      pollForRecordingSignals: poll('archive'),
      ...calls.part('archive', { close: undefined, tryStopRecordingByIdentity: { block: poll('stop') } }),
    },
    clients: {
      sessions: { areWaiting: false, haveNews: (): boolean => false },
      slowTick: poll('sessions'),
      poll: poll('ingress'),
      close: calls.method('clients.close'),
    },
    logSide: {
      failures: base.failures,
      recording,
      pollServices: poll('services'),
      work: poll('log'),
      lead: poll('timers'),
      replicated: { nsToNextTimer: () => 300 },
      services: { serviceOfClient: (id: number) => (id === 70 ? 0 : undefined) },
      log: {
        recording,
        appliedPosition: 700,
        publishedPosition: 950,
        isReplaying: false,
        adapter: { isEndOfStreamAt: (position: number) => position === 900 },
        ...calls.part('log', { onSignal: undefined, stopAwaiting: undefined }),
      },
      ...calls.part('logSide', { close: undefined, closeServices: undefined, onStartFailed: undefined }),
    },
    peers: {
      consensus: { poll: poll('consensus') },
      slowTick: poll('peers'),
      links: { isListening: (id: number) => id !== 2 },
      catchups: { onError: (error: ArchiveError) => error.correlationId === 2 },
      close: calls.method('peers.close'),
    },
    copier: { isKnown: (error: ArchiveError) => error.correlationId === 1 },
    signalListeners: new Set([calls.method('listener')]),
    toggles: { checkCluster: poll('clusterToggle'), checkNode: poll('nodeToggle') },
    terminateIfDamaged: () => doing(calls.method('terminateIfDamaged')),
  };
  const rounds = new MemberRounds(parts as never);
  /** Runs a duty cycle after some time. Returns the parts that it has polled. */
  const cycle = (afterNs = 0) => {
    clock.nowNs += afterNs;
    rounds.work(clock.nowNs);
    return polled.splice(0);
  };
  return { ...parts, rounds, work, ticks, cycle };
}

type Setup = ReturnType<typeof setUp>;

describe('the duty cycle of a member', () => {
  const always = ['liveness', 'purger', 'archive', 'peers', 'sessions', 'consensus', 'services', 'changes', 'log'];
  for (const [who, view, moduleState, more] of [
    ['a leader', {}, ACTIVE, ['clusterToggle', 'nodeToggle', 'timers', 'ingress']],
    ['a suspended leader', {}, SUSPENDED, ['clusterToggle']],
    ['a leader in an election', { isInElection: true }, ACTIVE, []],
    ['a follower', { isLeader: false }, ACTIVE, ['nodeToggle', 'ingress']],
    ['a follower in an election', { isLeader: false, isInElection: true }, ACTIVE, []],
  ] as const) {
    it(`polls what ${who} has to, and returns the sum of the work`, () => {
      const { clock, core, cycle, rounds, state, work } = setUp();
      Object.assign(core, view);
      state.set(moduleState, '');
      assert.deepEqual(cycle().sort(), [...always, ...more].sort());
      assert.equal(rounds.work(clock.nowNs), 0);
      const counted = [...always, ...more].filter((name) => name !== 'purger');
      Object.assign(work, Object.fromEntries(counted.map((name) => [name, 3])));
      assert.equal(rounds.work(clock.nowNs + SECOND_NS), 3 * counted.length);
    });
  }

  it('tells the core the positions of the log, the space on the disk and whether the leader listens', () => {
    const { cycle, ticks } = setUp();
    cycle();
    assert.deepEqual(ticks, [
      {
        type: 'tick',
        moduleState: ACTIVE,
        appendPosition: 900,
        logPosition: 700,
        publicationPosition: 950,
        isLeaderListening: false,
        hasRoom: false,
        logStartPosition: 100,
        earlySnapshotLength: 64,
      },
    ]);
  });

  for (const [when, intervalNs, arrange] of [
    ['after 10 ms', 10 * MILLISECOND_NS, () => {}],
    [
      'after 1 ms while clients wait',
      MILLISECOND_NS,
      ({ clients }) => {
        clients.sessions.areWaiting = true;
      },
    ],
    [
      'after 1 ms in an election',
      MILLISECOND_NS,
      ({ core }) => {
        core.isInElection = true;
      },
    ],
    [
      'at once when there was work',
      1,
      ({ work }) => {
        work['sessions'] = 1;
      },
    ],
  ] satisfies [string, number, (member: Setup) => void][]) {
    it(`checks the sessions again ${when}`, () => {
      const member = setUp();
      arrange(member);
      assert.deepEqual(
        [0, intervalNs - 1, 1].map((ns) => member.cycle(ns).includes('sessions')),
        [true, false, true],
      );
    });
  }

  it('steps both queues of procedures, and only reports an error in the background', () => {
    const { background, calls, clock, core, cycle, procedures, rounds } = setUp();
    core.isInElection = true;
    procedures.add(doing(() => {}));
    background.add(doing(throwing(new Error('no copy'))));
    assert.equal(rounds.work(clock.nowNs), 2);
    calls.expect('no copy');
    assert(cycle().includes('aeron'));
    background.add(doing(throwing(new AgentTerminationError('the end'))));
    assert.throws(cycle, /the end/);
    calls.expect();
  });

  for (const [part, workCount] of [
    ['ingress', 1],
    ['sessions', 0],
  ] as const) {
    it(`still reaches the core after an error of the ${part}`, () => {
      const { calls, clock, rounds, ticks, work } = setUp();
      work[part] = new Error('bad client');
      assert.deepEqual([rounds.work(clock.nowNs), ticks.length], [workCount, 1]);
      calls.expect('bad client');
    });
  }

  it('begins an election again after an error, and checks the files when the replay of a single member fails', () => {
    for (const [clusterMembers, isReplaying, after] of [
      [THREE_MEMBERS, true, []],
      [ONE_MEMBER, false, []],
      [ONE_MEMBER, true, [['terminateIfDamaged']]],
    ] as const) {
      const { calls, core, cycle, logSide, procedures, work } = setUp({ clusterMembers });
      core.isInElection = true;
      logSide.log.isReplaying = isReplaying;
      procedures.add(doing(() => assert.fail('it was cancelled')));
      work['log'] = new Error('no log');
      cycle();
      drain(procedures);
      calls.expect('no log', ['log.stopAwaiting'], { type: 'failed', reason: 'no log' }, ...after);
    }
  });

  it('ends the member when its disk fails', () => {
    const { cycle, work } = setUp();
    work['log'] = new PlatformError('EIO', 'write', 'broken');
    assert.throws(cycle, /clusterDir=.cluster cannot be used: broken/);
  });

  it('ends the member when its archive has gone', () => {
    const { archive, calls, cycle, work } = setUp();
    archive.controlResponsePoller.subscription.isConnected = false;
    assert.throws(cycle, /local archive is not connected/);
    calls.expect('WARN - local archive is not connected');
    archive.state = ArchiveClientState.CLOSED;
    work['log'] = new Error('no answer');
    assert.throws(cycle, /local archive is not connected/);
  });

  it('ends the member when the Aeron client of a service has gone, unless it is terminating', () => {
    const { calls, cycle, rounds, state } = setUp();
    state.set(TERMINATING, '');
    rounds.onUnavailableCounter(70);
    state.set(ACTIVE, '');
    rounds.onUnavailableCounter(71);
    rounds.onUnavailableCounter(70);
    calls.expect(['recording.onUnavailableCounter', 71], /service closed unexpectedly: serviceId=0/);
    assert.throws(cycle, /service closed unexpectedly/);
  });

  it('throws only those errors of the archive that concern neither a failed copy nor a catch-up', () => {
    const { calls, rounds, work } = setUp();
    const poll = (id: number) => {
      work['archive'] = new ArchiveError(`request ${id}`, ArchiveErrorCode.GENERIC, id);
      return rounds.pollArchive();
    };
    assert.deepEqual([poll(1), poll(2)], [1, 1]);
    assert.throws(() => poll(3), /request 3/);
    calls.expect(/request 1/);
  });

  it('passes all signals on, and tells the core when the recording of the log stops', () => {
    const { calls, logSide, rounds } = setUp();
    const stopped = { type: 'logRecordingStopped', position: 900, isEndOfStream: true };
    for (const [signal, recordingId, events] of [
      [RecordingSignal.EXTEND, 4, []],
      [RecordingSignal.STOP, 5, []],
      [RecordingSignal.STOP, 4, [stopped]],
    ] as const) {
      const event = { signal, recordingId, position: 900 };
      rounds.onSignal(event as never);
      calls.expect(['log.onSignal', event], ['listener', event], ...events);
    }
    assert.equal(logSide.recording.stopPosition, 900);
  });
});

describe('the sleep of a member', () => {
  for (const [what, sleepNs, arrange] of [
    ['lasts until the next timer on the leader', 300, () => {}],
    ['lasts until the deadline of the core on a follower', 500, ({ core }) => Object.assign(core, { isLeader: false })],
    ['lasts 10 ms on a full disk', 10 * MILLISECOND_NS, ({ core }) => Object.assign(core, { isAwaitingRoom: true })],
    ['is left out in an election', 0, ({ core }) => Object.assign(core, { isInElection: true })],
    ['is left out while it hands over', 0, ({ core }) => Object.assign(core, { isHandingOver: true })],
    ['is left out when a change is due', 0, ({ changes }) => Object.assign(changes, { isDue: true })],
    ['is left out while it terminates', 0, ({ state }) => state.set(TERMINATING, '')],
    ['is left out while a procedure runs', 0, ({ procedures }) => procedures.add(doing(() => {}))],
    ['is left out during work in the background', 0, ({ background }) => background.add(doing(() => {}))],
    [
      'is left out when there is news for clients',
      0,
      ({ clients }) => Object.assign(clients.sessions, { haveNews: () => true }),
    ],
  ] satisfies [string, number, (member: Setup) => void][]) {
    it(what, () => {
      const member = setUp();
      arrange(member);
      assert.equal(member.rounds.nextDeadlineNs() - member.clock.nowNs, sleepNs);
    });
  }

  it('is left out for a second after an election', () => {
    const { clock, core, cycle, rounds } = setUp();
    core.isInElection = true;
    cycle();
    Object.assign(core, { isInElection: false, nextDeadlineNs: Number.POSITIVE_INFINITY });
    cycle(SECOND_NS - 1);
    assert.equal(rounds.nextDeadlineNs(), clock.nowNs);
    cycle(1);
    assert.equal(rounds.nextDeadlineNs(), clock.nowNs + 300);
  });
});

describe('a member that is closed', () => {
  it('cancels its procedures and releases its streams, even when the recording cannot be stopped', () => {
    const { background, calls, procedures, rounds, state, work } = setUp();
    procedures.add(doing(() => {}));
    background.add(doing(() => {}));
    work['stop'] = new Error('no answer');
    rounds.close(false);
    calls.expect(
      ['logSide.close'],
      ['archive.tryStopRecordingByIdentity', 4],
      'no answer',
      ['archive.close'],
      ['peers.close'],
      ['clients.close'],
      ['logSide.closeServices'],
    );
    assert.deepEqual([procedures.isEmpty, background.isEmpty, state.value], [true, true, CLOSED]);
  });

  it('leaves its streams to an Aeron client that is closed next, and does not wait for an archive that has gone', () => {
    const { archive, calls, rounds } = setUp();
    archive.state = ArchiveClientState.CLOSED;
    rounds.close(true);
    calls.expect(['logSide.close'], ['archive.close']);
  });
});
