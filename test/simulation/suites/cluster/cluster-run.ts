import { MILLISECOND_NS, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { SimulatedWorld } from '../../../../src/platform/simulated/mod.ts';
import { Draw } from '../../../../src/simulation/draw.ts';
import { InvariantError } from '../../../../src/simulation/invariant-error.ts';
import { type ClusterSettings, ingressEndpointsOf } from '../../../../src/simulation/member-components.ts';
import { Story } from '../../../../src/simulation/story.ts';
import type { SuiteOptions } from '../suite.ts';
import { ClusterClientProgram } from './cluster-client-program.ts';
import { ClusterFaultScript } from './cluster-fault-script.ts';
import type { ClusterStage } from './cluster-stage.ts';
import { describeLastWork, describeLeftOut } from './describe-cluster-scenario.ts';
import { DiskComparison } from './disk-comparison.ts';
import { GrayFailures } from './gray-failures.ts';
import { LogJournal } from './log-journal.ts';
import { onMemberEvent } from './member-events.ts';
import { OperatedMember, USUAL_CAPACITY } from './operated-member.ts';
import { Overload } from './overload.ts';
import { checkRegisterHistory } from './register-model.ts';
import type { ClusterScenario, Edge } from './scenario.ts';
import { SlowClient } from './slow-client.ts';
import { slowDown } from './slowness.ts';

const CHECK_INTERVAL_NS = 20 * MILLISECOND_NS;
/** The mark file of a killed member delays its successor by 10 s. The successor may then have to catch up. */
const RECOVERY_NS = 90 * SECOND_NS;
/** The time limit for messages that were delayed by busy services. */
const AFTER_WORK_NS = 5 * SECOND_NS;
/** The number of answers that each client must get before the cluster counts as recovered. */
const PROGRESS_ANSWERS = 3;
/** The time after which the last snapshot is requested again: a member that was catching up has passed it without taking one. */
const SNAPSHOT_AGAIN_NS = 30 * SECOND_NS;
/** Like the default log, it has room for many seconds of work. Killed clients keep their sessions for a while. */
const OVERLOAD_OPTIONS = { logChannel: 'aeron:udp?term-length=1m', maxConcurrentSessions: 100 };
const PURGING = { purgeLog: true, purgeUnlistedRecordings: true };
const PURGE_OPTIONS = {
  never: {},
  always: PURGING,
  'with little space': { ...PURGING, purgeStorageSpaceThreshold: 4 * USUAL_CAPACITY },
};

/**
 * Runs one scenario:
 *
 *     a leader is elected | questions and faults | a quorum has no more faults: the cluster answers | no member has: all reach
 *     the same position, and take a snapshot | their disks are compared
 */
export class ClusterRun implements ClusterStage {
  readonly world: SimulatedWorld;
  readonly story: Story;
  readonly journals: readonly LogJournal[];
  readonly scenario: ClusterScenario;
  readonly ingressEndpoints: string;
  readonly keys: readonly string[];
  readonly members: readonly OperatedMember[];
  readonly clients: readonly ClusterClientProgram[];
  isEnding = false;
  readonly #script: ClusterFaultScript;
  readonly #overload: Overload | undefined;
  #nextSnapshotNs: number;
  #snapshots = 0;
  #isSlow = false;
  #nextCheckNs = 0;
  #failure: InvariantError | undefined;

  constructor(scenario: ClusterScenario, options: SuiteOptions) {
    const { seed, cycleNs, idleNs } = scenario;
    const addresses = scenario.members.map(({ address }) => address);
    this.scenario = scenario;
    this.keys = scenario.keys;
    const onPrint = (host: string, text: string) => this.#onPrint(host, text);
    this.world = new SimulatedWorld({ seed, cycleNs, idleNs, onPrint, ...options });
    this.story = new Story(() => this.world.now);
    this.journals = Array.from(
      { length: scenario.serviceCount },
      (_, id) => new LogJournal((message) => this.fail(`service ${id}: ${message}`)),
    );
    this.ingressEndpoints = ingressEndpointsOf(addresses);
    const { fileSyncLevel, ownSnapshots, serviceCount, timeouts } = scenario;
    const consensusModule = {
      ...timeouts,
      ...ownSnapshots,
      ...PURGE_OPTIONS[scenario.purge],
      ...(scenario.overload && OVERLOAD_OPTIONS),
      authorisationServiceName: 'ALLOW_ALL',
    } as const;
    const settings: ClusterSettings = { addresses, fileSyncLevel, serviceCount, consensusModule };
    this.members = scenario.members.map((member, id) => new OperatedMember(this, id, member, settings));
    this.clients = scenario.clients.map(
      (client) => new ClusterClientProgram(this, client, Draw.seeded(seed, `client ${client.name}`)),
    );
    this.#script = new ClusterFaultScript(this, this.members, this.clients);
    const { members, clients } = this;
    const parts = { stage: this, members, clients, script: this.#script, runUntil: this.#runUntil.bind(this) };
    this.#overload = scenario.overload && new Overload(parts, scenario.overload);
    this.#nextSnapshotNs = scenario.snapshotIntervalNs;
    this.world.setLinks(scenario.links);
  }

  /** Number of different messages that services received. */
  get deliveredMessages(): number {
    return this.journals.reduce((sum, { length }) => sum + length, 0);
  }

  get #endPosition(): number {
    return Math.max(...this.journals.map(({ endPosition }) => endPosition));
  }

  get #answers(): number {
    return this.clients.reduce((sum, { acknowledged }) => sum + acknowledged.length, 0);
  }

  onEdge(edge: Edge, memberId: number): void {
    this.#script.onEdge(edge, memberId);
  }

  onApplied(memberId: number, logPosition: number, what: string): void {
    this.#overload?.onApplied(memberId, logPosition, what);
  }

  fail(message: string): never {
    if (this.#failure === undefined) {
      this.#failure = new InvariantError(message);
      this.story.tell(`BROKEN: ${message}`);
      this.#tellStates();
    }
    throw this.#failure;
  }

  /** @throws InvariantError; any other error of the components */
  play(): void {
    try {
      this.#play();
    } catch (error) {
      throw this.#failure ?? error;
    }
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
  }

  #onPrint(host: string, text: string): void {
    const state = onMemberEvent(this.story, host, text);
    if (state !== undefined) {
      const memberId = this.members.findIndex(({ scenario }) => scenario.name === host);
      this.members[memberId]?.onElectionState(state);
      this.onEdge(state, memberId);
    }
  }

  #play(): void {
    for (const member of this.members) {
      member.start();
    }
    for (const client of this.clients) {
      client.start();
    }
    const slowClients = this.scenario.feed?.slowClients.map((each, i) => new SlowClient(this, i, each)) ?? [];
    this.#script.begin();
    if (this.scenario.faults.length > 0) {
      this.#overload?.setBulkJobs(true);
    }
    const areFaultsOver = () => this.world.now >= this.scenario.faultsNs && this.#script.isOver;
    if (!this.#runUntil(areFaultsOver, this.scenario.faultsNs + RECOVERY_NS)) {
      this.fail(
        'the faults do not end: a suspended cluster has no leader that could resume it, or a member is not replaced',
      );
    }
    this.#becomeCalm();
    this.#awaitProgress();
    this.#upgrade();
    for (const client of slowClients) {
      client.end();
    }
    this.#failOverSlowly();
    this.#sufferGrayFailures();
    this.#overload?.play();
    this.#awaitOneEnd();
    this.#awaitLastSnapshot();
    this.#stayIdle();
    this.#stayBusy();
    this.#checkHistories();
    for (const client of this.clients) {
      client.end();
    }
    for (const member of this.members) {
      member.kill();
    }
    this.#compareDisks();
  }

  #becomeCalm(): void {
    this.story.tell('faults stop');
    this.#script.end();
    for (const member of this.members) {
      member.spare();
    }
    this.world.setLinks({ loss: 0, duplicate: 0, reorder: 0, refuse: 0, isDown: false });
  }

  /** Checks that a quorum without faults elects a leader and answers all clients, whatever the other members do. */
  #awaitProgress(): void {
    const { leftOut } = this.scenario;
    if (leftOut !== undefined) {
      // A member without data cannot be part of the remaining quorum.
      if (!this.#runUntil(() => this.members.every(({ hasData }) => hasData), RECOVERY_NS)) {
        this.fail('a member without data does not catch up after the faults have stopped');
      }
      this.story.tell(describeLeftOut(leftOut));
      this.#script.leaveOut(leftOut);
    }
    this.#awaitAnswers('after the faults have stopped');
    if (leftOut !== undefined) {
      this.#script.bringBack(leftOut);
    }
  }

  #awaitAnswers(when: string): void {
    const wanted = this.clients.map(({ acknowledged }) => acknowledged.length + PROGRESS_ANSWERS);
    const unanswered = () => this.clients.find(({ acknowledged }, i) => acknowledged.length < wanted[i]!);
    if (!this.#runUntil(() => unanswered() === undefined, RECOVERY_NS)) {
      this.fail(`the cluster does not answer ${unanswered()!.scenario.name} ${when}`);
    }
    this.story.tell('the cluster answers again');
  }

  /** Restarts one member after the other with changed code, which must reproduce the recorded results. */
  #upgrade(): void {
    if (this.scenario.feed?.hasUpgrade !== true) {
      return;
    }
    this.story.visit('fault: upgrade');
    for (const member of this.members) {
      this.#awaitLeaderOf(this.members, 'during a rolling upgrade');
      this.#awaitAnswers('during a rolling upgrade');
      const { endPosition } = this.journals[0]!;
      this.#runUntil(() => member.logPosition > endPosition, RECOVERY_NS);
      this.story.tell(`${member.scenario.name} is upgraded`);
      member.version++;
      member.stopSoon(0);
      this.#runUntil(() => false, 2 * CHECK_INTERVAL_NS);
    }
    this.#awaitLeaderOf(this.members, 'after a rolling upgrade');
    this.#awaitAnswers('after a rolling upgrade');
  }

  /** Checks that distant members, and those with slow disks, replace a dead leader. */
  #failOverSlowly(): void {
    const { grayFailures, slowness } = this.scenario;
    if (slowness === undefined || grayFailures !== undefined) {
      return;
    }
    this.#awaitLeaderOf(this.members, 'after the faults have stopped');
    const leader = this.#leader!;
    const dead = { members: [this.members.indexOf(leader)], how: 'dead' } as const;
    const end = slowDown(this, this.members, slowness);
    this.story.tell(describeLeftOut(dead));
    this.#script.leaveOut(dead);
    this.#isSlow = true;
    const others = this.members.filter((member) => member !== leader);
    if (slowness.syncLatencyNs === 0 || this.scenario.ownSnapshots === undefined) {
      this.#awaitLeaderOf(others, 'with slow links or disks');
      this.#awaitAnswers('with slow links or disks');
    } else if (this.#runUntil(() => others.some(({ hasWon }) => hasWon), RECOVERY_NS)) {
      // On a slow disk, snapshots that are only seconds apart may take all the time of the winner and its followers.
      this.#runUntil(() => others.every(this.#isInTerm), RECOVERY_NS);
    } else {
      this.fail('no member wins a ballot with slow disks');
    }
    this.#isSlow = false;
    end();
    this.#script.bringBack(dead);
  }

  readonly #isInTerm = ({ hasData, isFollower, isLeader, leadershipTermId }: OperatedMember): boolean =>
    hasData && (isFollower || isLeader) && leadershipTermId === this.#leader?.leadershipTermId;

  #awaitLeaderOf(members: readonly OperatedMember[], when: string): void {
    if (!this.#runUntil(() => members.every(this.#isInTerm), RECOVERY_NS)) {
      this.fail(`the members do not follow one leader ${when}`);
    }
    this.story.tell('the members follow one leader');
  }

  #sufferGrayFailures(): void {
    const { grayFailures } = this.scenario;
    if (grayFailures === undefined) {
      return;
    }
    this.#runUntil(() => this.members.every(({ hasData }) => hasData), RECOVERY_NS);
    const gray = new GrayFailures(this, this.members, this.clients);
    gray.begin(grayFailures);
    this.#runUntil(() => gray.isOver, Number.POSITIVE_INFINITY);
    if (gray.violation !== undefined) {
      this.fail(gray.violation);
    }
  }

  #awaitOneEnd(): void {
    this.isEnding = true;
    const missing = () => this.#missing();
    if (!this.#runUntil(() => missing() === undefined, RECOVERY_NS)) {
      this.fail(`the members do not reach the same position: ${missing()}`);
    }
    this.story.tell(`all members are at ${this.#endPosition} after ${this.journals[0]!.termCount} terms`);
  }

  /** Makes all members take a snapshot at the same position, which is compared later. */
  #awaitLastSnapshot(): void {
    const endPosition = this.#endPosition;
    let againNs = this.world.now + SNAPSHOT_AGAIN_NS;
    const isTaken = () => {
      const leader = this.#leader;
      const isOverdue = this.world.now >= againNs;
      if (isOverdue) {
        againNs += SNAPSHOT_AGAIN_NS;
      }
      if (leader !== undefined && (isOverdue || leader.snapshotPosition < endPosition)) {
        // Refused while another snapshot is being taken.
        leader.request('SNAPSHOT');
      }
      return this.members.every(({ isActive, snapshotPosition }) => isActive && snapshotPosition >= endPosition);
    };
    if (!this.#runUntil(isTaken, RECOVERY_NS)) {
      const late = this.members.filter(({ snapshotPosition }) => snapshotPosition < endPosition);
      this.fail(`no snapshot after ${endPosition} of ${late.map(({ scenario }) => scenario.name).join(', ')}`);
    }
  }

  /** Sends no requests for a while. Clients that send keep-alives must keep their sessions. */
  #stayIdle(): void {
    const { silenceNs } = this.scenario;
    const before = this.#lostSessions;
    if (silenceNs > 0 && this.#runUntil(() => this.#lostSessions > before, silenceNs)) {
      this.fail('a client has lost its session, although it sends keep-alives');
    }
  }

  /** Lets services compute for a while. No member may be considered dead. */
  #stayBusy(): void {
    const { lastWork: drawn, timeouts } = this.scenario;
    const leader = this.#leader;
    if (drawn === undefined || leader === undefined) {
      return;
    }
    // Only members with one loop block. If the others are a quorum, they rightly replace a leader that blocks for long.
    const unblocked = this.members.filter(({ scenario }) => !scenario.isOneLoop);
    const isAlone = leader.scenario.isOneLoop && unblocked.length > this.members.length / 2;
    const limitNs = isAlone ? 2 * (timeouts?.leaderHeartbeatTimeoutNs ?? SECOND_NS) : Number.POSITIVE_INFINITY;
    const lastWork = { ...drawn, forNs: Math.min(drawn.forNs, limitNs) };
    this.story.tell(describeLastWork(lastWork));
    const { leadershipTermId } = leader;
    const before = this.#lostSessions;
    for (const member of lastWork.isOfAll ? this.members : [leader]) {
      // On a busy machine, some services finish later than others.
      member.beBusy(lastWork.forNs * (member === leader ? 1 : 0.8));
    }
    const isReplaced = () => this.members.some((member) => member.leadershipTermId !== leadershipTermId);
    const isWrong = () => isReplaced() || this.#lostSessions > before;
    if (this.#runUntil(isWrong, lastWork.forNs + AFTER_WORK_NS)) {
      this.fail(
        `${isReplaced() ? 'the leader was replaced' : 'a client has lost its session'}, although services only computed`,
      );
    }
  }

  get #lostSessions(): number {
    return this.clients.reduce((sum, { lostSessions }) => sum + lostSessions, 0);
  }

  #compareDisks(): void {
    const comparison = new DiskComparison((message) => this.fail(message));
    for (const { host } of this.members) {
      comparison.add(host, this.#endPosition);
    }
  }

  /** Describes what prevents the run from ending; undefined when all members are at the same position. */
  #missing(): string | undefined {
    const endPosition = this.#endPosition;
    for (const member of this.members) {
      if (!member.isRunning) {
        return `${member.scenario.name} is not running`;
      }
      if (member.logPosition < endPosition) {
        return `${member.scenario.name} is at ${member.logPosition} of ${endPosition}`;
      }
      const [pending] = member.pending;
      if (pending !== undefined) {
        return `${member.scenario.name} is waiting for ${pending}`;
      }
    }
    // A leader that has just started closes all sessions. Clients that are not notified still have the previous term.
    const leadershipTermId = this.#leader?.leadershipTermId;
    const waiting = this.clients.find((client) => client.isAsking || !client.hasSessionIn(leadershipTermId));
    return waiting && `${waiting.scenario.name} is waiting for ${waiting.isAsking ? 'an answer' : 'a session'}`;
  }

  #checkHistories(): void {
    for (const client of this.clients) {
      const lost = client.acknowledged.find((id) => this.journals.some((journal) => !journal.hasApplied(id)));
      if (lost !== undefined) {
        this.fail(`${lost} was answered, but is missing from the log`);
      }
    }
    try {
      checkRegisterHistory(this.clients.flatMap(({ history }) => history));
    } catch (error) {
      this.fail((error as Error).message);
    }
    this.story.tell(`${this.#answers} answers are linearizable`);
  }

  #check(): void {
    for (const member of this.members) {
      member.check();
    }
    this.#checkQuorum();
    if (this.world.now >= this.#nextSnapshotNs && !this.isEnding && !this.#isSlow) {
      this.#askForSnapshot();
    }
  }

  /**
   * Checks that everything a service has applied is committed, which means that a quorum has recorded it. Members that
   * are not recording may also have it.
   */
  #checkQuorum(): void {
    const endPosition = this.#endPosition;
    const lacking = this.members.filter(({ recordedPosition = endPosition }) => recordedPosition < endPosition);
    if (2 * lacking.length > this.members.length) {
      const recorded = lacking.map(
        ({ scenario, recordedPosition }) => `${scenario.name} only up to ${recordedPosition}`,
      );
      this.fail(`a service has applied the log up to ${endPosition}, but it is recorded by ${recorded.join(', by ')}`);
    }
  }

  /** Requests a snapshot, alternately through a client and through the leader. */
  #askForSnapshot(): void {
    if (this.#snapshots % 2 === 1) {
      this.clients[0]!.wantsSnapshot = true;
    } else if (this.#leader?.request('SNAPSHOT') !== true) {
      return;
    }
    this.#snapshots++;
    this.#nextSnapshotNs = this.world.now + this.scenario.snapshotIntervalNs;
  }

  get #leader(): OperatedMember | undefined {
    return this.members.find(({ isLeader }) => isLeader);
  }

  #runUntil(condition: () => boolean, withinNs: number): boolean {
    const deadlineNs = this.world.now + withinNs;
    while (this.world.now < deadlineNs) {
      if (this.world.now >= this.#nextCheckNs) {
        this.#nextCheckNs = this.world.now + CHECK_INTERVAL_NS;
        this.#check();
        if (condition()) {
          return true;
        }
      }
      this.#step();
    }
    return condition();
  }

  #step(): void {
    try {
      this.world.step();
    } catch (error) {
      if (this.#failure !== undefined) {
        throw this.#failure;
      }
      throw error;
    }
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
  }

  #tellStates(): void {
    for (const member of this.members) {
      this.story.tell(member.describe());
    }
  }
}
