import { AeronError, type AgentInvoker, AgentLoop, livedTime } from '../agrona/internal.ts';
import {
  type Change,
  type ChangeAnswer,
  ClusterControlToggle,
  ConsensusModuleAgent,
  ConsensusModuleState,
} from '../cluster/consensus/mod.ts';
import type { ClusteredService } from '../cluster/service/mod.ts';
import { derivedPlatform, type Platform, StandInNotes } from '../platform/mod.ts';
import type { SimulatedDisk, SimulatedHost, SimulatedProcess } from '../platform/simulated/mod.ts';
import { AeronCounters, CncFile } from '../protocol/internal.ts';
import {
  AERON_DIRECTORY,
  ARCHIVE_DIRECTORY,
  CLUSTER_DIRECTORY,
  type ClusterSettings,
  type ComponentWorld,
  launchArchive,
  launchConsensusModule,
  launchDriver,
  launchService,
} from './member-components.ts';
import { MemberCounters } from './member-counters.ts';
import { runStandIn } from './run-stand-in.ts';
import { sleepUntilDue } from './sleep-until-due.ts';

const ROLE_LEADER = 2;
const ELECTION_CLOSED = 17;
/** Matches the label of the counter with the recording position of the log, whose stream id is 100. */
const RECORDING_LABEL_OF_LOG = /^rec-pos: \d+ -?\d+ 100 /;

/**
 * The number of starts, and of components with a process of their own, that are on the call stack. One that waits there, for its disk
 * for example, cannot continue before all code that was called meanwhile has returned.
 */
let componentsInTurn = 0;

export interface SimulatedMemberOptions {
  readonly id: number;
  readonly settings: ClusterSettings;
  /** Environment variables of its processes. */
  readonly variables?: Readonly<Record<string, string>>;
  /** Whether all components run in one loop, which is the default, or each in a process of its own. */
  readonly isOneLoop?: boolean;
  /** @internal Returns the `appVersion` for a start. */
  readonly appVersionOf?: ((memberId: number) => number | undefined) | undefined;
  /** Called with errors of the components. */
  readonly onError?: (component: string, error: unknown) => void;
}

/**
 * A member of a cluster on a simulated host: media driver, archive, consensus module and services. Its files survive
 * when it is killed.
 */
export class SimulatedMember {
  readonly id: number;
  readonly host: SimulatedHost;
  /** Whether it waits until it is added to the cluster when it starts without files. */
  joinsCluster = false;
  readonly #options: SimulatedMemberOptions;
  #processes: SimulatedProcess[] = [];
  #invokers: AgentInvoker[] = [];
  /** Functions that close the components in each process, in the order in which these were started. */
  #endings: { readonly of: SimulatedProcess; readonly close: () => void }[] = [];
  #observer: SimulatedProcess | undefined;
  #counters: MemberCounters | undefined;
  #isStarting = false;
  #isPaused = false;
  /** The duration of the current or next computation of its thread. */
  #workNs = 0;
  /** The number of starts and kills, to detect that the member was killed during its start. */
  #generation = 0;

  constructor(host: SimulatedHost, options: SimulatedMemberOptions) {
    this.host = host;
    this.id = options.id;
    this.#options = options;
  }

  /** The disk with the files of archive and consensus module. */
  get disk(): SimulatedDisk {
    return this.host.disk('/');
  }

  /** Whether all components have started and none has ended. */
  get isRunning(): boolean {
    return (
      !this.#isStarting &&
      !this.#isPaused &&
      this.#invokers.length > 0 &&
      this.#invokers.every((invoker) => invoker.isRunning) &&
      this.#processes.every(({ isAlive }) => isAlive)
    );
  }

  /** Whether the member is starting or paused, or its service is computing. */
  get isBusy(): boolean {
    return this.#isStarting || this.#isPaused || (this.#workNs > 0 && this.isRunning);
  }

  /** @internal Those of its components. */
  get processes(): readonly SimulatedProcess[] {
    return this.#processes;
  }

  /** Whether the member has any processes, dead or alive. */
  get isThere(): boolean {
    return this.#processes.length > 0;
  }

  /** Whether the member is the leader, and its election has ended. */
  get isLeader(): boolean {
    return this.hasWon && !this.isInElection;
  }

  /** @internal Also true while the member is dead. */
  get isInElection(): boolean {
    return this.electionState !== ELECTION_CLOSED;
  }

  /** @internal Whether it leads, or has won the ballot and prepares to. */
  get hasWon(): boolean {
    return this.isRunning && this.#counters?.find(AeronCounters.CLUSTER_NODE_ROLE_TYPE_ID)?.get() === ROLE_LEADER;
  }

  /** The step of its election, 17 (CLOSED) when that is over; undefined while the member is dead. */
  get electionState(): number | undefined {
    return this.#counters?.find(AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID)?.get();
  }

  /** The position up to which it knows that the log is committed; undefined while the member is dead. */
  get commitPosition(): number | undefined {
    return this.#counters?.find(AeronCounters.CLUSTER_COMMIT_POSITION_TYPE_ID)?.get();
  }

  get leadershipTermId(): number | undefined {
    return this.#counters?.find(AeronCounters.CLUSTER_LEADERSHIP_TERM_ID_TYPE_ID)?.get();
  }

  /** @internal The number of snapshots since its start; undefined while the member is dead. */
  get snapshotCount(): number | undefined {
    return this.#counters?.find(AeronCounters.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID)?.get();
  }

  /**
   * Whether its consensus module is in normal operation: it has started, and is neither suspended, taking a
   * snapshot, nor shutting down.
   */
  get isActive(): boolean {
    return (
      this.#counters?.find(AeronCounters.CLUSTER_CONSENSUS_MODULE_STATE_TYPE_ID)?.get() === ConsensusModuleState.ACTIVE
    );
  }

  /** The position up to which its archive has recorded the log; undefined while it is not recording the log. */
  get recordedLogPosition(): number | undefined {
    const counter = this.#counters?.find(AeronCounters.ARCHIVE_RECORDING_POSITION_TYPE_ID, RECORDING_LABEL_OF_LOG);
    // A new counter is 0 until the next duty cycle of the archive, even if it extends a recording.
    return counter?.get() || undefined;
  }

  /**
   * Starts all components, with one service for each service id. Returns false when the member was killed while
   * starting.
   * @throws any error of the components
   */
  start(services: readonly ClusteredService[]): boolean {
    this.#isStarting = true;
    this.#generation++;
    const generation = this.#generation;
    componentsInTurn++;
    try {
      if (this.#options.isOneLoop === false) {
        this.#startProcesses(services);
      } else {
        this.#startOneLoop(services);
      }
      if (generation === this.#generation) {
        this.#observe();
      }
    } catch (error) {
      const wasKilled = generation !== this.#generation || this.#processes.some(({ isAlive }) => !isAlive);
      if (generation === this.#generation) {
        this.kill();
      }
      if (!wasKilled) {
        throw error;
      }
      return false;
    } finally {
      componentsInTurn--;
      this.#isStarting = false;
    }
    return generation === this.#generation;
  }

  /**
   * Shuts all components down gracefully, as SIGTERM does. The world continues to run, and the member may be killed in
   * the meantime. Call it from outside the world's events.
   */
  stop(): void {
    this.#isStarting = true;
    const generation = this.#generation;
    try {
      for (const { of, close } of [...this.#endings].reverse()) {
        endOn(of, close);
      }
    } finally {
      this.#isStarting = false;
      if (generation === this.#generation) {
        this.kill();
      }
    }
  }

  /** Removes the mark files of the components, as an operator may do who knows that all processes of the member are dead. */
  removeMarkFiles(): void {
    const operator = this.host.process('operator');
    const { files } = operator.platform;
    try {
      for (const directory of [CLUSTER_DIRECTORY, ARCHIVE_DIRECTORY]) {
        for (const name of files.exists(directory) ? files.list(directory) : []) {
          if (/-mark\b.*\.dat$/.test(name)) {
            files.remove(`${directory}/${name}`);
          }
        }
      }
      files.removeTree(AERON_DIRECTORY);
    } finally {
      operator.kill();
    }
  }

  /** Kills all processes at once, like SIGKILL. */
  kill(): void {
    this.#generation++;
    for (const running of this.#processes) {
      running.kill();
    }
    this.#counters?.close();
    this.#counters = undefined;
    this.#observer?.kill();
    this.#observer = undefined;
    this.#processes = [];
    this.#invokers = [];
    this.#endings = [];
    this.#isPaused = false;
    this.#workNs = 0;
  }

  /**
   * Kills one process ('driver', 'archive', 'consensus-module', 'service-0', ...), or the whole member when it is one
   * loop.
   */
  killComponent(name: string): void {
    if (this.#options.isOneLoop === false) {
      this.#processes.find((running) => running.name === name)?.kill();
    } else {
      this.kill();
    }
  }

  /** Kills the processes in the middle of their code, after this many more file or network operations. */
  killAfter(operations: number): void {
    for (const running of this.#processes) {
      running.killAfter(operations);
    }
  }

  /** Crashes the machine, which loses everything that was not on disk. */
  crash(): void {
    this.kill();
    this.host.crash();
  }

  /** Kills the member and removes all its files. */
  wipe(): void {
    this.kill();
    const operator = this.host.process('operator');
    operator.platform.files.removeTree(CLUSTER_DIRECTORY);
    operator.platform.files.removeTree(ARCHIVE_DIRECTORY);
    operator.platform.files.syncDirectory('/');
    operator.kill();
  }

  /** Pauses all processes, like SIGSTOP. */
  pause(): void {
    this.#isPaused = true;
    for (const running of this.#processes) {
      running.pause();
    }
  }

  resume(): void {
    this.#isPaused = false;
    for (const running of this.#processes) {
      running.resume();
    }
  }

  /**
   * Pauses one process, such as 'archive'. Returns a function that resumes it. Has no effect on a member
   * that runs in a single loop.
   */
  pauseComponent(name: string): () => void {
    const component = this.#processes.find((running) => running.name === name);
    component?.pause();
    return () => component?.resume();
  }

  /** Blocks its thread for this duration, like a service that computes. Has no effect on a member with several processes. */
  beBusy(durationNs: number): void {
    if (this.#options.isOneLoop !== false && this.isRunning) {
      this.#workNs = Math.round(durationNs);
    }
  }

  /** Requests a snapshot through the control toggle of the leader. Returns whether the toggle was free. */
  takeSnapshot(): boolean {
    return this.request('SNAPSHOT');
  }

  /** Sends a request to the cluster through the control toggle of its leader. Returns whether the toggle was free. */
  request(what: 'SNAPSHOT' | 'STANDBY_SNAPSHOT' | 'SUSPEND' | 'SHUTDOWN' | 'ABORT'): boolean {
    const toggle = this.#counters?.find(AeronCounters.CLUSTER_CONTROL_TOGGLE_TYPE_ID);
    return toggle?.compareAndSet(ClusterControlToggle.NEUTRAL, ClusterControlToggle[what]) === true;
  }

  /**
   * Requests that a suspended cluster resumes. Call it on the leader until it returns true, when the
   * cluster is no longer suspended.
   */
  resumeCluster(): boolean {
    const { NEUTRAL, SUSPEND, RESUME } = ClusterControlToggle;
    const toggle = this.#counters?.find(AeronCounters.CLUSTER_CONTROL_TOGGLE_TYPE_ID);
    if (this.isActive) {
      // The leader may not have processed the request to suspend yet.
      return toggle?.get() !== SUSPEND;
    }
    toggle?.compareAndSet(toggle.get() === SUSPEND ? SUSPEND : NEUTRAL, RESUME);
    return false;
  }

  /**
   * @internal Asks the member for a change, as a tool does. Repeat that with the same id while it is under way. Returns
   * undefined when the member does not run, or its thread is busy.
   */
  askForChange(id: bigint, change: Change): ChangeAnswer | undefined {
    const agent = this.#invokers.map((invoker) => invoker.agent).find((each) => each instanceof ConsensusModuleAgent);
    return this.isRunning && this.#workNs === 0 ? agent?.askForChange(id, change) : undefined;
  }

  /** @internal Begins a graceful shutdown, in which a leader hands over. Returns whether the member may stop now. */
  prepareToClose(): boolean {
    return this.#invokers.findLast(({ agent }) => agent.prepareToClose?.() === false) === undefined;
  }

  /** Describes the state of its consensus module. */
  describe(): string {
    const role = this.#counters?.find(AeronCounters.CLUSTER_NODE_ROLE_TYPE_ID)?.get();
    const { electionState: state, commitPosition: commit } = this;
    return `${this.isRunning ? 'running' : 'not running'}, role ${role}, election state ${state}, commit ${commit}`;
  }

  #startOneLoop(services: readonly ClusteredService[]): void {
    const node = this.#newProcess('node');
    const notes = new StandInNotes();
    const platform = derivedPlatform(livedTime(node.platform), { standIn: notes, workHints: new Map() });
    const world = { ...this.#worldOf(node), platform };
    const driver = launchDriver(world);
    const loop = new AgentLoop(driver.newIdleStrategy(), driver.deferSender());
    const { idleStrategy } = loop;
    loop.dispatchBy(driver.loopDriver);
    this.#endings.push({ of: node, close: () => loop.close() });
    const work = () => {
      this.#compute(node.platform);
      const workCount = loop.doWork();
      return workCount > 0 && loop.isDrainedAfter(workCount) && !driver.hasDatagrams ? 0 : workCount;
    };
    node.run(work, sleepUntilDue(loop, platform.clock));
    runStandIn(node, notes, AERON_DIRECTORY);
    for (const launch of [
      () => driver.sharedAgentInvoker!,
      () => launchArchive({ ...world, idleStrategy }),
      () => launchConsensusModule({ ...world, idleStrategy }),
      ...services.map((service, id) => () => launchService({ ...world, idleStrategy }, service, id)),
    ]) {
      const invoker = launch();
      this.#invokers.push(invoker);
      loop.add(invoker);
    }
  }

  #compute({ clock, park }: Platform): void {
    if (componentsInTurn > 0) {
      return; // They would stand still as well.
    }
    const untilNs = clock.nanoTime() + this.#workNs;
    while (this.#workNs > 0 && clock.nanoTime() < untilNs) {
      park(untilNs - clock.nanoTime());
    }
    this.#workNs = 0;
  }

  #startProcesses(services: readonly ClusteredService[]): void {
    const components: readonly (readonly [string, (world: ComponentWorld) => AgentInvoker])[] = [
      ['driver', (world) => launchDriver(world).sharedAgentInvoker!],
      ['archive', launchArchive],
      ['consensus-module', launchConsensusModule],
      ...services.map(
        (service, id) => [`service-${id}`, (world: ComponentWorld) => launchService(world, service, id)] as const,
      ),
    ];
    const inTurn = new Set<string>();
    for (const [name, launch] of components) {
      const component = this.#newProcess(name);
      const invoker = launch(this.#worldOf(component));
      this.#invokers.push(invoker);
      this.#endings.push({ of: component, close: () => invoker.close() });
      invoker.start();
      const takeTurn = () => {
        // A service blocks until the archive has its snapshot. Above the archive's sync on the one call stack, that would never end.
        if (inTurn.has('archive') && name.startsWith('service')) {
          return 0;
        }
        inTurn.add(name);
        componentsInTurn++;
        try {
          return invoker.invoke();
        } finally {
          componentsInTurn--;
          inTurn.delete(name);
        }
      };
      component.run(takeTurn, sleepUntilDue(invoker.agent, component.platform.clock));
    }
  }

  #worldOf({ platform }: SimulatedProcess): ComponentWorld {
    const { id, settings: given, onError = () => {} } = this.#options;
    const settings = this.joinsCluster
      ? { ...given, consensusModule: { ...given.consensusModule, joinsCluster: true } }
      : given;
    return { id, settings, onError, platform, idleStrategy: undefined, appVersion: this.#options.appVersionOf?.(id) };
  }

  #newProcess(name: string): SimulatedProcess {
    const started = this.host.process(name, { variables: this.#options.variables ?? {} });
    this.#processes.push(started);
    return started;
  }

  /** Opens the counters of the driver from a separate process. */
  #observe(): void {
    this.#observer = this.host.process('observer');
    const cnc = CncFile.tryMap(this.#observer.platform, AERON_DIRECTORY);
    if (!(cnc instanceof CncFile)) {
      throw new AeronError('ILLEGAL_STATE', `member ${this.id} has no driver after it has started: ${cnc}`);
    }
    this.#counters = new MemberCounters(cnc);
  }
}

/** Closes the components of a process, unless the process is dead, or dies in the meantime. */
function endOn(running: SimulatedProcess, close: () => void): void {
  try {
    if (running.isAlive) {
      close();
    }
  } catch (error) {
    if (running.isAlive) {
      throw error;
    }
  }
}
