import { AeronError, formatError, SECOND_NS } from '../../../../src/agrona/internal.ts';
import type { Change, ChangeAnswer } from '../../../../src/cluster/consensus/mod.ts';
import { ElectionState } from '../../../../src/cluster/protocol/mod.ts';
import { type ClusteredService, verifiedService } from '../../../../src/cluster/service/mod.ts';
import type { DiskFaults, SimulatedHost } from '../../../../src/platform/simulated/mod.ts';
import type { ClusterSettings } from '../../../../src/simulation/member-components.ts';
import { SimulatedMember } from '../../../../src/simulation/simulated-member.ts';
import type { ClusterStage } from './cluster-stage.ts';
import { copyMember } from './copy-member.ts';
import { Durability } from './durability.ts';
import { Feed } from './feed.ts';
import type { LogJournal } from './log-journal.ts';
import { MEMBER_EVENTS } from './member-events.ts';
import { RegisterService, type ServiceObserver } from './register-service.ts';
import type { Edge, MemberScenario } from './scenario.ts';

export const COPIED_SNAPSHOT = 'purge: a member has copied a snapshot';
export const USUAL_CAPACITY = 64 * 1024 ** 3;
/** How long to wait before trying again to start a member that could not start. */
const RETRY_NS = SECOND_NS;
/** Errors that keep a successor from starting until its predecessor has timed out. */
const NOT_YET = ['ACTIVE_MARK_FILE', 'ACTIVE_DRIVER', 'ACTIVE_MODULE', 'ACTIVE_ARCHIVE'];
const FALSE_ALARM: RegExp =
  /this member differs from|has stopped answering|ANSWERS_CHANGED|with unchanged code|refuses to serve|have committed different logs|gets no vote|has damaged files; it copies/;

/** A member of a simulated cluster, and the operator who restarts it. */
export class OperatedMember {
  readonly scenario: MemberScenario;
  /** Whether it has caught up with the cluster since it last had empty or foreign directories. */
  hasData = false;
  /** The version of the code with which it starts. All give the same results. */
  version: number = 1;
  readonly #stage: ClusterStage;
  readonly #member: SimulatedMember;
  #services: readonly RegisterService[] = [];
  /** The member is not restarted before this time. */
  #startAtNs = 0;
  /** The operator does not notice the death of a component before this time. */
  #noticedAtNs = 0;
  /** Number of faults that keep the member paused. */
  #pauses = 0;
  #isToldToEnd = false;
  /** Whether the machine crashes when the member dies. */
  #isCrashing = false;
  #isDiskBroken = false;
  /** Number of faults that keep its disk nearly full. */
  #fills = 0;
  /** The position up to which it had recorded the log when it lost its files. */
  #lostPosition = 0;
  /** undefined without syncs. */
  readonly #durability: Durability | undefined;
  #snapshotCount: number = 0;

  constructor(stage: ClusterStage, id: number, scenario: MemberScenario, settings: ClusterSettings) {
    const { name, address, clockDriftPpm, clockOffsetMs, isOneLoop, syncLatencyNs } = scenario;
    this.#stage = stage;
    this.scenario = scenario;
    const host = stage.world.host(name, { addresses: [address], clockDriftPpm, clockOffsetMs });
    const onError = (component: string, error: unknown) => {
      const line = inALine(error);
      stage.story.tell(`${name} ${component}: ${line}`);
      if (FALSE_ALARM.test(line)) {
        this.#failIf(`raises a false alarm: ${line}`);
      }
      if (line.includes('has copied the latest snapshot')) {
        stage.story.visit(COPIED_SNAPSHOT);
      }
    };
    const variables = {
      AERON_TIMEOUTS: stage.scenario.timeouts === undefined ? 'local-network' : 'upstream',
      AERON_EVENT_CLUSTER_LOG: MEMBER_EVENTS,
    };
    this.#member = new SimulatedMember(host, { id, settings, variables, isOneLoop, onError });
    this.#member.disk.set({ syncLatencyNs });
    this.#durability = settings.fileSyncLevel > 0 ? new Durability(this.#member.disk) : undefined;
  }

  get host(): SimulatedHost {
    return this.#member.host;
  }

  get isRunning(): boolean {
    return this.#member.isRunning;
  }

  get isLeader(): boolean {
    return this.#member.isLeader;
  }

  get hasWon(): boolean {
    return this.#member.hasWon;
  }

  /** Whether it runs, and records the log of another member. */
  get isFollower(): boolean {
    return this.isRunning && !this.isLeader && this.#member.recordedLogPosition !== undefined;
  }

  get hasDiskTrouble(): boolean {
    return this.#isDiskBroken || this.#fills > 0;
  }

  get leadershipTermId(): number | undefined {
    return this.#member.leadershipTermId;
  }

  /** The log position of its slowest service. */
  get logPosition(): number {
    return this.#services.length === 0 ? -1 : Math.min(...this.#services.map(({ logPosition }) => logPosition));
  }

  /**
   * The position up to which its archive has recorded the log; undefined while it is not recording, or is recovering lost data.
   */
  get recordedPosition(): number | undefined {
    const position = this.#member.recordedLogPosition;
    return position === undefined || position < this.#lostPosition ? undefined : position;
  }

  /** The log position of its last snapshot; -1 if it has taken none since it started. */
  get snapshotPosition(): number {
    return this.#services.length === 0
      ? -1
      : Math.min(...this.#services.map(({ snapshotPosition }) => snapshotPosition));
  }

  /** Whether it participates in the cluster, and is neither suspended nor taking a snapshot. */
  get isActive(): boolean {
    return this.#member.isActive;
  }

  /** The timers and messages that its services are still waiting for. */
  get pending(): readonly string[] {
    return this.#services.flatMap(({ pending }) => pending);
  }

  /** Whether it has finished the election of this leader, and so has the live log. */
  isInTermOf(leader: OperatedMember | undefined): boolean {
    return this.isRunning && !this.#member.isInElection && this.leadershipTermId === leader?.leadershipTermId;
  }

  /** Called when its election enters a state. */
  onElectionState(state: Edge): void {
    if (state === 'CANDIDATE_BALLOT' || state === 'FOLLOWER_BALLOT') {
      this.#failIf(this.#durability?.checkVote());
    } else if (state === 'FOLLOWER_CATCHUP' || state === 'CLOSED') {
      this.#failIf(this.#durability?.checkTerm());
    }
  }

  /** Checks whether the member is running, and restarts it when it is time. */
  check(): void {
    const member = this.#member;
    if (member.isBusy) {
      return;
    }
    if (this.#isToldToEnd) {
      this.#isToldToEnd = false;
      this.#end(() => member.stop(), 0);
    }
    if (member.isRunning) {
      const { leadershipTermId } = this;
      const { snapshotCount = 0 } = member;
      if (snapshotCount > this.#snapshotCount) {
        this.#failIf(this.#durability?.checkSnapshot());
      }
      this.#snapshotCount = snapshotCount;
      this.hasData ||= member.electionState === ElectionState.CLOSED && (member.commitPosition ?? 0) > 0;
      if (leadershipTermId !== undefined && member.isLeader) {
        this.#stage.journals[0]!.onLeader(leadershipTermId, member.id, 'its counters');
      }
      return;
    }
    if (this.#isCrashing) {
      this.crash(0);
    }
    if (this.#stage.world.now < this.#noticedAtNs) {
      return;
    }
    if (member.isThere) {
      this.#stage.story.tell(`${this.scenario.name} has ended`);
      this.#end(() => member.stop(), 0);
    }
    if (this.#stage.world.now >= this.#startAtNs) {
      this.start();
    }
  }

  start(): void {
    const { journals, scenario, story } = this.#stage;
    const services = journals.map(
      (journal) => new RegisterService(this.#observerOf(journal), journals.length, scenario.stateLength),
    );
    try {
      if (this.#stage.scenario.removesMarkFiles) {
        this.#member.removeMarkFiles();
      }
      if (this.#member.start(services.map((service, id) => (id === 0 ? this.#withFeed(service) : service)))) {
        this.#services = services;
        story.tell(`${this.scenario.name} runs`);
      }
    } catch (error) {
      this.#onStartFailed(error);
    }
  }

  kill(restartAfterNs = 0): void {
    this.#end(() => this.#member.kill(), restartAfterNs);
  }

  /** Kills the member, or crashes its machine, after this many more operations. `check` restarts it. */
  killAfter(operations: number, restartAfterNs: number, isCrash: boolean): void {
    this.#startAtNs = this.#stage.world.now + restartAfterNs;
    this.#isCrashing = isCrash;
    this.#member.killAfter(operations);
  }

  /** Cancels `killAfter`. */
  spare(): void {
    this.#member.killAfter(Number.POSITIVE_INFINITY);
  }

  /** Makes `check` shut the member down gracefully. */
  stopSoon(restartAfterNs: number): void {
    this.#startAtNs = this.#stage.world.now + restartAfterNs;
    this.#isToldToEnd = true;
  }

  /** Makes `check` start a member that was killed permanently. */
  startNow(): void {
    this.#startAtNs = 0;
  }

  /** Kills one component. `check` notices it only after a while. */
  killComponent(component: string, noticedAfterNs: number): void {
    this.#noticedAtNs = this.#stage.world.now + noticedAfterNs;
    this.#member.killComponent(component);
  }

  crash(restartAfterNs: number): void {
    this.#end(() => this.#member.crash(), restartAfterNs);
  }

  wipe(restartAfterNs: number): void {
    this.hasData = false;
    this.#lostPosition = this.recordedPosition ?? this.#stage.journals[0]!.endPosition;
    this.#end(() => this.#member.wipe(), restartAfterNs);
  }

  /** Replaces a member that was removed by a new one, which waits until it is added. */
  renew(restartAfterNs: number): void {
    this.#member.joinsCluster = true;
    this.wipe(restartAfterNs);
  }

  /** Replaces its files by copies of those of a member that is not running. */
  restoreFrom(source: OperatedMember, restartAfterNs: number): void {
    this.#end(() => this.#member.wipe(), restartAfterNs);
    copyMember(source.host, this.host);
    this.hasData = false;
    this.#stage.story.tell(`${this.scenario.name} is restored from ${source.scenario.name}`);
  }

  /** Leaves only so much free space on its disk. Returns a function that makes room again. */
  fillDisk(restLength: number): () => void {
    const { disk } = this.#member;
    this.#fills++;
    disk.setCapacity(Math.min(disk.totalLength, disk.totalLength - disk.usableLength + restLength));
    return () => {
      this.#fills--;
      if (!this.hasDiskTrouble) {
        disk.setCapacity(USUAL_CAPACITY);
      }
    };
  }

  pause(): void {
    this.#pauses++;
    this.#member.pause();
  }

  /** Continues the member unless another fault still pauses it. */
  resume(): void {
    this.#pauses--;
    if (this.#pauses === 0) {
      this.#member.resume();
    }
  }

  beBusy(durationNs: number): void {
    this.#member.beBusy(durationNs);
  }

  /** Pauses one component, or the member if it is a single loop. Returns a function that resumes it. */
  pauseComponent(component: string): () => void {
    if (this.scenario.isOneLoop) {
      this.pause();
      return () => this.resume();
    }
    return this.#member.pauseComponent(component);
  }

  breakDisk(faults: Partial<DiskFaults>, isFull: boolean): void {
    this.#isDiskBroken = true;
    this.#member.disk.set(faults);
    if (isFull) {
      this.#member.disk.setCapacity(0);
    }
  }

  repairDisk(): void {
    const { syncLatencyNs } = this.scenario;
    this.#isDiskBroken = false;
    this.#member.disk.set({ readError: 0, writeError: 0, syncError: 0, syncLatencyNs });
    this.#member.disk.setCapacity(USUAL_CAPACITY);
  }

  /** Sets the clocks of the machine, relative to their normal state. */
  setClock(offsetMs: number, driftPpm: number): void {
    this.host.setClockOffset(this.scenario.clockOffsetMs + offsetMs);
    this.host.setClockDrift(this.scenario.clockDriftPpm + driftPpm);
  }

  /** Sends an operator request to the member, which must be the leader. Returns whether it accepted the request. */
  request(what: 'SNAPSHOT' | 'SUSPEND' | 'SHUTDOWN' | 'ABORT'): boolean {
    return this.#member.request(what);
  }

  askForChange(id: bigint, change: Change): ChangeAnswer | undefined {
    return this.#member.askForChange(id, change);
  }

  /** Asks the member, which must be the leader, to resume a suspended cluster. Returns whether the cluster is active. */
  resumeCluster(): boolean {
    return this.#member.resumeCluster();
  }

  describe(): string {
    return `${this.scenario.name}: ${this.#member.describe()}, service at ${this.logPosition}`;
  }

  #withFeed(service: RegisterService): ClusteredService {
    const { scenario, story } = this.#stage;
    if (scenario.feed === undefined) {
      return service;
    }
    service.feed = new Feed(scenario.feed, (what) => story.visit(what));
    return verifiedService(service, { code: `v${this.version}`, program: this.version, compareResults: 'enforce' });
  }

  #failIf(problem: string | undefined): void {
    if (problem !== undefined) {
      this.#stage.fail(`${this.scenario.name} ${problem}`);
    }
  }

  #observerOf(journal: LogJournal): ServiceObserver {
    const observer = journal.observerOf(this.scenario.name);
    return {
      ...observer,
      onApplied: (logPosition, what, digest) => {
        observer.onApplied(logPosition, what, digest);
        this.#stage.onApplied(this.#member.id, logPosition, what);
      },
    };
  }

  #end(how: () => void, restartAfterNs: number): void {
    this.#startAtNs = Math.max(this.#startAtNs, this.#stage.world.now + restartAfterNs);
    this.#isCrashing = false;
    how();
    this.#services = [];
  }

  #onStartFailed(error: unknown): void {
    const isNotYet = AeronError.is(error) && NOT_YET.includes(error.code);
    if (!isNotYet && !this.hasDiskTrouble) {
      throw error;
    }
    if (!isNotYet) {
      this.#stage.story.tell(`${this.scenario.name} does not start: ${inALine(error)}`);
    }
    this.#startAtNs = this.#stage.world.now + RETRY_NS;
  }
}

function inALine(error: unknown): string {
  return formatError(error).split('\n')[0]!;
}
