import assert from 'node:assert/strict';
import { AtomicBuffer } from '../../../../src/agrona/mod.ts';
import type { ConsensusAction } from '../../../../src/cluster/consensus/core/actions.ts';
import { ClusterRole, ElectionState, electionStateName } from '../../../../src/cluster/protocol/mod.ts';
import { Draw } from '../../../../src/simulation/mod.ts';
import { Story } from '../../../../src/simulation/story.ts';
import { type Node, ROUND_NS } from './core-node.ts';
import { CoreWorld } from './core-world.ts';
import { missingEffects, openSessions } from './log-effects.ts';
import { ENTRY_LENGTH } from './log-entry.ts';

const SECOND_NS = 1_000_000_000;
/** Enough time for a canvass at the start, a few ballots, and catching up. */
const CALM_LIMIT_NS = 300 * SECOND_NS;
/** How many rounds to wait for a state of an election that may never come. */
const PATIENCE_ROUNDS = 1000;
/** How many rounds to wait for another leader. */
const SUCCESSION_ROUNDS = 1500;
/** How long a member that comes back may hear nothing: more than the interval of a leader, and less than a ballot. */
const DEAF_ROUNDS = 50;
/** How probable it is that clients send something in a round. */
const OFFERS_A_ROUND = 0.03;
const LONGEST_TIMER_NS = 5 * SECOND_NS;

/** A member by id, whichever leads at that moment, or the one that has come to the state that was awaited last. */
type Whom = number | 'leader' | 'awaited';

/** What happens next. */
export type Step =
  /**
   * `restart` starts a member at once, whether it was running or not. `isolate` cuts it off from all others. `stall` keeps its
   * archive from recording, until `continue`.
   */
  | {
      readonly what: 'crash' | 'close' | 'restart' | 'pause' | 'stall' | 'continue' | 'snapshot' | 'fail' | 'isolate';
      readonly member: Whom;
    }
  /** Splits the members into two groups: those whose bit is set, and the others. */
  | { readonly what: 'part'; readonly group: number }
  /** Two members do not hear each other any more, and others may hear both. */
  | { readonly what: 'cut'; readonly one: number; readonly other: number }
  | { readonly what: 'heal' }
  | Deposition
  /** The leader is asked to hand over to a member; -1 for any. */
  | { readonly what: 'transfer'; readonly successor: number }
  /** The leader is asked to add a member, which starts without data or with that from before its removal; or to remove one. */
  | { readonly what: 'add' | 'add again' | 'remove'; readonly id: number }
  | { readonly what: 'offer'; readonly count: number }
  | { readonly what: 'run'; readonly rounds: number }
  /** Runs until a member is in this state of an election, so that the next step comes at that moment. */
  | { readonly what: 'await'; readonly state: string };

/**
 * The member that leads or is about to is cut off at the wrong moment, and the one that was cut off before comes back. So a leader
 * meets voters of a newer term, and a candidate meets members that have followed an older leader meanwhile.
 */
export interface Deposition {
  readonly what: 'depose';
  /** The state of an election that the member has come to, or 'commit' when it has committed something. */
  readonly once: string;
  readonly afterRounds: number;
  /**
   * What becomes of the member until it comes back: it stands still, and takes itself for what it was; or its archive stalls, and
   * loses what it has published; or nothing.
   */
  readonly meanwhile: 'pause' | 'stall' | 'continue';
  /** How many messages the member that comes back gets, before it hears nothing for a while. */
  readonly heard: number;
}

/** Everything about one run, drawn from its seed. */
export interface ElectionScenario {
  readonly seed: number;
  readonly size: number;
  /** How many of the machines are members at first; all by default. */
  readonly founders?: number;
  /** Whether messages between two members may change places. */
  readonly isReordering: boolean;
  /** The fraction of messages that are lost. */
  readonly loss: number;
  readonly leaderHeartbeatTimeoutNs: number;
  readonly steps: readonly Step[];
}

/** Members that start, crash, stand still, lose their connections and get them back, while clients send. */
export class ElectionRun {
  readonly story = new Story(() => this.world.nowNs);
  readonly world: CoreWorld;
  readonly #scenario: ElectionScenario;
  /** Draws what clients ask for. */
  readonly #requests: Draw;
  /** The sessions that were open when the cluster has started again: it ends those. */
  readonly #endedSessions = new Set<number>();
  #isCalm = false;
  #offered = 0;
  #awaited = 0;
  /** The member that was deposed last. */
  #deposed: number | undefined = undefined;
  /** What members have come to on their way to lead, since the last one was deposed. */
  readonly #moments = new Map<string, number>();
  /** The end of the longest log when the last member was deposed: what comes after it is new to all. */
  #knownPosition = 0;
  /** The member that gets this many messages, and then none for a while. */
  #deaf = { member: -1, heard: 0, untilNs: 0 };

  constructor(scenario: ElectionScenario) {
    const { isReordering, leaderHeartbeatTimeoutNs, loss, seed, size } = scenario;
    const draw = Draw.seeded(seed, 'election run');
    this.#scenario = scenario;
    this.#requests = Draw.seeded(seed, 'requests');
    this.world = new CoreWorld({
      size,
      founders: scenario.founders ?? size,
      isReordering,
      times: { leaderHeartbeatTimeoutNs, startupCanvassTimeoutNs: 2 * leaderHeartbeatTimeoutNs },
      random: () => draw.real(1),
      delay: (_message, to) =>
        !this.#isCalm && (draw.chance(loss) || this.#isDeaf(to)) ? undefined : 1 + Math.floor(draw.real(1) ** 4 * 20),
      onAction: (node, action) => this.#onAction(node, action),
    });
  }

  #onAction(node: Node, action: ConsensusAction): void {
    const { core, id, state } = node;
    if (action.type === 'electionComplete') {
      this.#checkState(node);
      if (action.role === ClusterRole.LEADER && action.isStartup) {
        for (const sessionId of state.sessionIds) {
          this.#endedSessions.add(sessionId);
        }
      }
    } else if (action.type === 'changeEnded') {
      this.story.tell(`m${id} ${action.status}: ${action.text}`);
      this.story.visit(`change: ${/added|removed$/.exec(action.text)?.[0] ?? action.status}`);
    } else if (action.type === 'send' && action.message.type === 'takeOver') {
      const { length } = node.publication?.log ?? [];
      assert.equal(node.applied.length, length, `leader ${id} hands over before its log is committed`);
    } else if (action.type === 'electionStateChanged') {
      const { candidateTermId, leadershipTermId, logPosition } = action;
      const state = electionStateName(action.to);
      this.story.visit(`election: ${state}`);
      this.story.tell(`m${id} ${state}, term ${leadershipTermId}, vote ${candidateTermId}, log ${logPosition}`);
      if (action.to === ElectionState.NOMINATE || core.role !== ClusterRole.FOLLOWER) {
        this.#noteMoment(state, id);
      }
    } else if (action.type === 'setCommitPosition' && node.isElectedLeader && action.position > this.#knownPosition) {
      this.#noteMoment('commit', id);
    }
  }

  /** What a member does that is cut off does not count. */
  #noteMoment(moment: string, member: number): void {
    if (!this.#isCutOff(member)) {
      this.#moments.set(moment, member);
    }
  }

  #isCutOff(member: number): boolean {
    const { nodes } = this.world;
    return nodes.length > 1 && !nodes.some(({ id }) => id !== member && this.world.areLinked(id, member));
  }

  #isDeaf(member: number): boolean {
    const deaf = this.#deaf;
    return member === deaf.member && this.world.nowNs < deaf.untilNs && deaf.heard-- <= 0;
  }

  /** What a member knows follows from the log that it has applied: all members know the same at the same position. */
  #checkState({ applied, id, state }: Node): void {
    assert.deepEqual(state.sessionIds, openSessions(applied), `sessions of member ${id}`);
    const missing = missingEffects(applied, this.#endedSessions);
    assert.deepEqual(state.awaited.sort(), missing.sort(), `timers and messages of member ${id}`);
  }

  /** @throws AssertionError when a term has two leaders, logs or states differ, or something committed is lost */
  play(): void {
    const { size, steps } = this.#scenario;
    for (let id = 0; id < size; id++) {
      this.world.start(id);
    }
    for (const step of steps) {
      this.story.tell(Object.values(step).join(' '));
      this.#perform(step);
    }
    this.#calmDown();
  }

  #perform(step: Step): void {
    const { world } = this;
    switch (step.what) {
      case 'part':
        world.heal();
        world.part((id) => (step.group & (1 << id)) !== 0);
        break;
      case 'cut':
        world.cut(step.one, step.other);
        break;
      case 'heal':
        world.heal();
        break;
      case 'add':
      case 'add again':
        world.add(step.id, step.what === 'add');
        break;
      case 'remove':
        world.leader?.step({ type: 'changeAbandoned', reason: 'the next one comes' });
        world.leader?.step({ type: 'removeMember', memberId: step.id });
        break;
      case 'transfer':
        world.leader?.step({ type: 'handOver', memberId: step.successor });
        break;
      case 'depose':
        this.#depose(step);
        break;
      case 'offer':
        this.#offer(step.count);
        break;
      case 'run':
        this.#run(step.rounds, () => false);
        break;
      case 'await':
        this.#run(PATIENCE_ROUNDS, () => {
          const there = world.nodes.find(
            ({ core, id }) => world.isRunning(id) && electionStateName(core.electionState) === step.state,
          );
          this.#awaited = there?.id ?? this.#awaited;
          return there !== undefined;
        });
        break;
      default: {
        const member =
          step.member === 'awaited' ? this.#awaited : step.member === 'leader' ? world.leader?.id : step.member;
        if (member !== undefined) {
          this.#disturb(step.what, member);
        }
      }
    }
  }

  #depose({ once, afterRounds, meanwhile, heard }: Deposition): void {
    const { world } = this;
    this.#moments.clear();
    this.#knownPosition = Math.max(...world.disks.map(({ log }) => log.length)) * ENTRY_LENGTH;
    this.#run(SUCCESSION_ROUNDS, () => {
      this.#offerSometimes();
      // With a leader that works, nothing else will come.
      return this.#moments.has(once) || this.#moments.has('commit');
    });
    const member = this.#moments.get(once) ?? this.#moments.get('commit');
    if (member === undefined) {
      return;
    }
    this.#run(afterRounds, () => {
      this.#offerSometimes();
      return false;
    });
    world.heal();
    world.part((id) => id === member);
    const returning = this.#deposed;
    this.#deposed = member;
    if (returning !== undefined) {
      this.#deaf = { member: returning, heard, untilNs: world.nowNs + DEAF_ROUNDS * ROUND_NS };
      this.#disturb('continue', returning);
    }
    this.#disturb(meanwhile, member);
  }

  /** Clients send something to the leader now and then, unless it is cut off. */
  #offerSometimes(): void {
    const { leader } = this.world;
    if (leader !== undefined && !this.#isCutOff(leader.id) && this.#requests.chance(OFFERS_A_ROUND)) {
      this.#offer(this.#requests.between(1, 3));
    }
  }

  #disturb(what: Extract<Step, { member: Whom }>['what'], member: number): void {
    const { world } = this;
    const node = world.nodes[member]!;
    if (what === 'isolate') {
      world.part((id) => id === member);
    } else if (what === 'restart') {
      if (world.isRunning(member)) {
        world.crash(member);
      }
      world.start(member);
    } else if (world.isRunning(member) && !world.isJoining(member)) {
      node.isRecordingStalled = what === 'stall' || (what !== 'continue' && node.isRecordingStalled);
      if (what === 'fail') {
        node.step({ type: 'failed', reason: 'something' });
      } else if (what !== 'snapshot' && what !== 'stall') {
        world[what](member);
      } else if (what === 'snapshot' && !node.core.isInElection) {
        node.takeSnapshot();
      }
    }
  }

  #run(rounds: number, isDone: () => boolean): void {
    for (let i = 0; i < rounds && !isDone(); i++) {
      this.world.round();
    }
  }

  #offer(count: number): void {
    for (let i = 0; i < count; i++) {
      const { leader } = this.world;
      if (leader !== undefined && (leader.isTaking || !leader.isLeading)) {
        this.#ask(leader, this.#offered++);
      }
    }
  }

  /** A client asks for a session, a timer, a message of the service to all, or nothing that has to follow. */
  #ask(leader: Node, number: number): void {
    switch (this.#requests.pick(['connect', 'later', 'tell', 'tell', 'put'])) {
      case 'connect':
        leader.state.connect(number);
        break;
      case 'later': {
        const deadline = BigInt(this.world.nowNs + this.#requests.magnitude(1, LONGEST_TIMER_NS));
        leader.offer(`later ${number}`, (state) => state.timers.schedule(BigInt(number), deadline));
        break;
      }
      case 'tell': {
        const text = AtomicBuffer.ofString(String(number));
        leader.offer(`tell ${number}`, (state) => state.enqueueMessage(0, text, 0, text.capacity));
        break;
      }
      case 'put':
        leader.offer(`put ${number}`);
    }
  }

  /**
   * Starts and connects all members. Then there must be a leader, and equal logs with everything that was committed, and that
   * had to follow from it. All members must know the same sessions.
   */
  #calmDown(): void {
    const { world } = this;
    this.#isCalm = true;
    this.story.tell('faults stop');
    for (const node of world.nodes.filter(({ id }) => world.isRunning(id) && !world.isJoining(id))) {
      node.step({ type: 'changeAbandoned', reason: 'faults stop' });
    }
    world.heal();
    for (const { id } of world.nodes) {
      if (!world.isRunning(id)) {
        world.start(id);
      }
      this.#disturb('continue', id);
    }
    this.#settle();
    this.#offer(3);
    this.#settle();
    const ids = world.leader!.disk.log.map(({ id }) => id);
    for (const node of world.votersOf(world.committed).map((id) => world.nodes[id]!)) {
      assert.deepEqual(
        node.disk.log.map(({ id }) => id),
        ids,
      );
      this.#checkState(node);
    }
    assert.deepEqual(
      ids.slice(0, world.committed.length),
      world.committed.map(({ id }) => id),
    );
  }

  #settle(): void {
    const { world } = this;
    let missing: readonly string[] = [];
    const isSettled = world.runUntil(() => {
      missing = world.isSettled ? missingEffects(world.leader!.applied, this.#endedSessions) : [];
      return world.isSettled && missing.length === 0;
    }, CALM_LIMIT_NS);
    assert.ok(isSettled, `no progress: ${missing.map((what) => `'${what}'`)} missing\n${world.describe()}`);
  }
}
