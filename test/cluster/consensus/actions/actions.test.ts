import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AeronError, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { ClusterTimeUnit } from '../../../../src/cluster/codecs/mod.ts';
import { ActionPerformer } from '../../../../src/cluster/consensus/actions/action-performer.ts';
import { LogActions } from '../../../../src/cluster/consensus/actions/log-actions.ts';
import {
  ClusterControlToggle,
  ClusterRole,
  ConsensusModuleState,
  ElectionState,
  NodeControlToggle,
  readNotedMembers,
} from '../../../../src/cluster/protocol/mod.ts';
import { memberListAt } from '../fake-node.ts';
import { doing, drain, fakeBase, newCounter, ONE_MEMBER, THREE_MEMBERS, throwing } from '../fake-parts.ts';
import { answered } from '../fake-requests.ts';

const { ACTIVE, CLOSED, SUSPENDED, TERMINATING } = ConsensusModuleState;

function setUp() {
  const base = fakeBase({ fileSyncLevel: 2, appVersion: 33, clusterMembers: `${THREE_MEMBERS},c:6` });
  const { calls } = base;
  const done = (result?: unknown) => () => doing(() => result);
  const parts = {
    ...base,
    counters: {
      leadershipTermId: newCounter(),
      role: newCounter(),
      commitPosition: newCounter(),
      electionCount: newCounter(),
      electionState: newCounter(),
    },
    controlToggle: newCounter(ClusterControlToggle.SNAPSHOT),
    nodeControlToggle: newCounter(),
    recordingLog: calls.part('recordingLog', {
      appendTerm: undefined,
      commitLogPosition: undefined,
      invalidateTerm: undefined,
      force: undefined,
    }),
    nodeState: calls.part('nodeState', { proposeMaxCandidateTermId: undefined }),
    replicated: calls.part('replicated', {
      onCommitted: undefined,
      onOwnMemberList: undefined,
      restoreUncommitted: ACTIVE,
    }),
    services: calls.part('services', { terminate: undefined }),
    links: calls.part('links', { send: true }),
    clocks: calls.part('clocks', { tell: undefined }),
    catchups: calls.part('catchups', { start: undefined, stop: undefined, stopAll: undefined }),
    pause: calls.part('pause', { begin: undefined, end: undefined }),
    changes: calls.part('changes', { onEnded: undefined }),
    planner: calls.part('planner', { refresh: done() }),
    sessions: calls.part('sessions', { clearAfter: undefined, prepareForNewTerm: undefined }),
    ingress: calls.part('ingress', { open: undefined, close: undefined }),
    snapshots: calls.part('snapshots', { onLeadershipEnd: undefined }),
    log: {
      recording: { recordingId: 4, requestId: -1 },
      adapter: { position: 300 },
      lists: calls.part('lists', { searchTo: done() }),
      publisher: {
        sessionId: 7,
        refusalOf: (members: string) => (members === THREE_MEMBERS ? 'too long' : undefined),
        ...calls.part('publisher', { appendNewLeadershipTermEvent: true, appendMemberList: memberListAt(500) }),
      },
      ...calls.part('log', {
        leave: done(900),
        addDestination: done(),
        removeDestination: undefined,
        addPublication: done(7),
        joinAsLeader: done(),
        joinAsFollower: done(),
        addSubscription: (_id: number, destination: string) => answered(destination === 'catchup' ? 'a:4' : undefined),
        closeSubscription: done(),
        startReplay: done(),
        leaveReplay: undefined,
        startReplication: done(),
        stopReplication: done(),
        truncate: done(),
      }),
    },
  };
  const performer = new ActionPerformer({ ...parts, logActions: new LogActions(parts as never) } as never);
  /** Performs actions, none of which has to be repeated, and runs their procedures. */
  const perform = (...actions: object[]) => {
    for (const action of actions) {
      assert.equal(performer.execute(action as never), true);
    }
    drain(base.procedures);
  };
  return { ...parts, perform };
}

describe('the actions of the core', () => {
  const term = { recordingId: 4, leadershipTermId: 6, termBaseLogPosition: 200 };
  for (const [what, action, ...expected] of [
    [
      'send the clock before a vote',
      { type: 'send', to: 1, message: { type: 'vote' } },
      ['clocks.tell', 1],
      ['links.send', 1, { type: 'vote' }],
    ],
    [
      'send the clock before a canvass',
      { type: 'send', to: 1, message: { type: 'canvassPosition' } },
      ['clocks.tell', 1],
      ['links.send', 1, { type: 'canvassPosition' }],
    ],
    [
      'send other messages alone',
      { type: 'send', to: 1, message: { type: 'hello' } },
      ['links.send', 1, { type: 'hello' }],
    ],
    [
      'begin a term in the log',
      { type: 'appendNewLeadershipTermEvent', ...term },
      [
        'publisher.appendNewLeadershipTermEvent',
        {
          leadershipTermId: 6,
          timestamp: 777n,
          termBaseLogPosition: 200,
          leaderMemberId: 0,
          timeUnit: ClusterTimeUnit.MILLIS,
          appVersion: 33,
        },
      ],
    ],
    ['warn', { type: 'report', reason: 'late' }, 'WARN - late'],
    [
      'start a catch-up',
      { type: 'startCatchupReplay', memberId: 1, position: 200, endpoint: 'b:4' },
      ['catchups.start', 1, { recordingId: 4, position: 200, endpoint: 'b:4', logSessionId: 7 }],
    ],
    ['stop a catch-up', { type: 'stopCatchupReplay', memberId: 1 }, ['catchups.stop', 1]],
    ['pause clients', { type: 'pauseClients' }, ['pause.begin']],
    ['resume clients', { type: 'resumeClients' }, ['pause.end']],
    ['end a change', { type: 'changeEnded' }, ['changes.onEnded', { type: 'changeEnded' }]],
    [
      'store a vote',
      { type: 'persistCandidateTerm', candidateTermId: 6, logPosition: 200 },
      ['nodeState.proposeMaxCandidateTermId', 6, 200, 100_000],
    ],
    [
      'store a term with the cluster time',
      { type: 'appendTerm', ...term },
      ['recordingLog.appendTerm', 4, 6, 200, 777n],
    ],
    [
      'store the end of a term',
      { type: 'commitTerm', leadershipTermId: 6, logPosition: 300 },
      ['recordingLog.commitLogPosition', 6, 300],
    ],
    ['remove a term', { type: 'removeTerm', leadershipTermId: 6 }, ['recordingLog.invalidateTerm', 6]],
    ['sync the terms', { type: 'forceRecordingLog' }, ['recordingLog.force', 2]],
    [
      'abandon a list that is too long',
      { type: 'appendMemberList', members: THREE_MEMBERS },
      { type: 'changeAbandoned', reason: 'too long' },
    ],
    [
      'add a destination',
      { type: 'addLogDestination', destination: 'live' },
      ['log.addDestination', 'live'],
      { type: 'logDestinationAdded' },
    ],
    [
      'remove a destination',
      { type: 'removeLogDestination', destination: 'catchup' },
      ['log.removeDestination', 'catchup'],
    ],
    [
      'publish the log',
      { type: 'addLogPublication', position: 200 },
      ['log.addPublication', 200],
      { type: 'logPublicationAdded', sessionId: 7 },
    ],
    [
      'join as the leader',
      { type: 'joinLogAsLeader', logSessionId: 7, logPosition: 200, isStartup: true },
      ['log.joinAsLeader', 7, 200, true],
      { type: 'joinedLogAsLeader', recordingId: 4 },
    ],
    [
      'join as a follower',
      { type: 'joinLogAsFollower', joinPosition: 200, isStartup: false },
      ['log.joinAsFollower', 200, false],
      { type: 'joinedLogAsFollower', recordingId: 4 },
    ],
    [
      'subscribe for a catch-up',
      { type: 'addLogSubscription', logSessionId: 7, destination: 'catchup' },
      ['log.addSubscription', 7, 'catchup'],
      { type: 'catchupEndpointResolved', endpoint: 'a:4' },
    ],
    ['start a replay', { type: 'startReplay', position: 200, stopPosition: 900 }, ['log.startReplay', 200, 900]],
    ['stop a replay', { type: 'stopReplay' }, ['log.leaveReplay']],
    [
      'replicate from the archive of the leader',
      { type: 'startReplication', leaderMemberId: 2, leaderRecordingId: 8, stopPosition: 900 },
      [
        'log.startReplication',
        { archiveEndpoint: 'c:5', archiveResponseEndpoint: 'c:6', recordingId: 8 },
        900,
        100 * SECOND_NS,
      ],
    ],
    ['truncate the log', { type: 'truncateLog', newPosition: 200 }, ['log.truncate', 200]],
  ] satisfies [string, object, ...unknown[]][]) {
    it(what, () => {
      const { calls, perform } = setUp();
      perform(action);
      calls.expect(...expected);
    });
  }

  it('show term, role, commit position and elections in the counters, and warn only of unexpected elections', () => {
    const { calls, counters, perform, platform, view } = setUp();
    perform(
      { type: 'setLeadershipTermId', leadershipTermId: 6 },
      { type: 'setRole', to: 2 },
      { type: 'setCommitPosition', position: 200 },
    );
    view.isLeader = false;
    perform({ type: 'setCommitPosition', position: 300 }, { type: 'electionStateChanged', to: ElectionState.CANVASS });
    perform({ type: 'electionStarted', isNodeStartup: true }, { type: 'electionStarted', isPlanned: true });
    Object.assign(platform, { standIn: calls.part('standIn', { hush: undefined }) });
    perform({ type: 'electionStarted', reason: 'no leader' });
    calls.expect(['replicated.onCommitted', 200], ['standIn.hush'], 'WARN - no leader');
    assert.deepEqual(
      Object.values(counters).map((counter) => counter.get()),
      [6, 2, 300, 3, ElectionState.CANVASS],
    );
  });

  it('are cancelled when the election begins again, except those that clean up, whose errors are only reported', () => {
    const { calls, log, perform } = setUp();
    log.closeSubscription = () => doing(throwing(new Error('not closed')));
    log.stopReplication = () => doing(throwing(new Error('not stopped')));
    perform(
      { type: 'addLogPublication' },
      { type: 'closeLogSubscription' },
      { type: 'stopReplication' },
      { type: 'electionStateChanged', to: ElectionState.INIT },
    );
    calls.expect('not closed', 'not stopped');
  });

  it('note a list of members, and count it as soon as it is in the log', () => {
    const { calls, files, perform } = setUp();
    const list = memberListAt(500);
    perform({ type: 'appendMemberList', origin: 6, members: ONE_MEMBER });
    calls.expect(
      ['publisher.appendMemberList', { leadershipTermId: 5, origin: 6, members: ONE_MEMBER }, 777n],
      ['replicated.onOwnMemberList', list],
      { type: 'memberList', list },
    );
    assert.equal(readNotedMembers(files, '/cluster'), ONE_MEMBER);
  });

  for (const [type, reports] of [
    ['terminate', []],
    ['leaveCluster', [/was removed from the cluster/]],
  ] as const) {
    it(`end the services, and then the member as expected: ${type}`, () => {
      const { calls, perform, state } = setUp();
      perform({ type: 'terminateServices', logPosition: 900 });
      assert.equal(state.value, TERMINATING);
      assert.throws(() => perform({ type }), { isExpected: true });
      assert.equal(state.value, CLOSED);
      calls.expect(['services.terminate', 900], ...reports);
    });
  }

  it('leave a term at the position that was applied, and revert what came after it', () => {
    const { calls, controlToggle, perform, state } = setUp();
    state.set(SUSPENDED, '');
    perform({ type: 'prepareForNewLeadership', logPosition: 200 });
    calls.expect(
      ['ingress.close'],
      ['snapshots.onLeadershipEnd'],
      ['catchups.stopAll'],
      ['log.leave'],
      ['sessions.clearAfter', 300, 5],
      ['replicated.restoreUncommitted', 300],
      ['lists.searchTo', 4, 300, 900],
      { type: 'prepared', logPosition: 300, appendPosition: 900, isUnread: false },
    );
    assert.deepEqual([controlToggle.get(), state.value], [ClusterControlToggle.INACTIVE, ACTIVE]);
  });

  it('leave a term although the log cannot be read, and do not revive a member that is closed', () => {
    const { calls, log, perform, state } = setUp();
    state.set(CLOSED, '');
    log.lists.searchTo = throwing(new Error('damaged'));
    perform({ type: 'prepareForNewLeadership', logPosition: 400 });
    assert.deepEqual(calls.take().slice(-2), [
      'WARN - this member could not read its log, and lets others lead: damaged',
      { type: 'prepared', logPosition: 400, appendPosition: 900, isUnread: true },
    ]);
    assert.equal(state.value, CLOSED);
  });

  it('end the member only when there is no space for its first log', () => {
    for (const [requestId, code, thrown] of [
      [-1, 'STORAGE_SPACE', 'AGENT_TERMINATION'],
      [9, 'STORAGE_SPACE', 'STORAGE_SPACE'],
      [-1, 'UNEXPECTED', 'UNEXPECTED'],
    ] as const) {
      const { log, perform } = setUp();
      log.recording.requestId = requestId;
      log.addPublication = throwing(new AeronError(code, 'refused'));
      assert.throws(() => perform({ type: 'addLogPublication' }), { code: thrown });
    }
  });

  it('open toggles and ingress after an election, and keep a suspended cluster suspended', () => {
    const { calls, controlToggle, nodeControlToggle, perform, state } = setUp();
    perform({ type: 'electionComplete', role: ClusterRole.FOLLOWER });
    calls.expect(['ingress.open', false], ['planner.refresh']);
    assert.equal(nodeControlToggle.get(), NodeControlToggle.NEUTRAL);
    state.set(SUSPENDED, '');
    perform({ type: 'electionComplete', role: ClusterRole.LEADER, isStartup: true });
    calls.expect(['sessions.prepareForNewTerm', true], ['ingress.open', true], ['planner.refresh']);
    assert.equal(controlToggle.get(), ClusterControlToggle.SUSPEND);
  });
});
