import { type Agent, CompositeAgent, type LoopDriver, MILLISECOND_NS } from '../agrona/internal.ts';
import type { Doorbell, StandInNotes } from '../platform/mod.ts';
import type { DriverConductor } from './conductor/driver-conductor.ts';
import type { DriverRuntime } from './driver-runtime.ts';
import type { Receiver } from './receiver/receiver.ts';
import { RoutineWork } from './routine-work.ts';
import type { Sender } from './sender/sender.ts';

/** Clients read the driver's responses once per millisecond, and may need several steps to act on one. */
const SETTLING_NS = 20 * MILLISECOND_NS;
/**
 * The maximum age of the notes for a stand-in. With thousands of streams, updating them takes up to one percent of the
 * time.
 */
const NOTES_INTERVAL_NS = 100 * MILLISECOND_NS;
const NOTES_INTERVAL_PER_DATAGRAM_NS = 50_000;

export interface DriverCycleParts {
  readonly runtime: DriverRuntime;
  readonly sender: Sender;
  readonly receiver: Receiver;
  readonly resolver: Agent | undefined;
  readonly conductor: DriverConductor;
  readonly doorbell: Doorbell | undefined;
}

/** The duty cycle of a driver. Each part has its own call site, which V8 can inline, unlike that of a `CompositeAgent`. */
export class DriverCycle implements Agent, LoopDriver {
  readonly roleName: string;
  nowNs: number = 0;
  /** The work count of the receiver in its last duty cycle. */
  receivedCount: number = 0;
  /** Whether the caller runs the sender. */
  isSenderDeferred: boolean = false;
  defersPeriodicWork: boolean = false;
  readonly #p: DriverCycleParts;
  readonly #agents: CompositeAgent;
  readonly #routine: RoutineWork;
  /** The number of steps begun in this duty cycle. After one has thrown, the next duty cycle continues behind it. */
  #begunSteps: number = 0;
  #hasConducted: boolean = true;
  #responseCount: number = 0;
  #settledNs: number = 0;
  #notesDeadlineNs: number = 0;

  constructor(parts: DriverCycleParts) {
    const { runtime, sender, receiver, resolver, conductor } = parts;
    const agents = [sender, receiver, resolver, conductor, runtime.context.security];
    this.#p = parts;
    this.#agents = new CompositeAgent(agents.filter((agent) => agent !== undefined));
    this.#routine = new RoutineWork(runtime.context);
    this.roleName = this.#agents.roleName;
  }

  /** Whether the clients have had time to read all responses of the driver. */
  get isSettled(): boolean {
    return this.nowNs >= this.#settledNs;
  }

  get isDrained(): boolean {
    return this.#p.sender.isDrained && this.#p.conductor.isDrained;
  }

  deferPeriodicWork(defers: boolean): void {
    this.defersPeriodicWork = defers;
  }

  hintsAll(localClientCount: number): boolean {
    return !this.#hasConducted && this.isSettled && this.#p.conductor.isAlone(localClientCount);
  }

  onStart(): void {
    this.#agents.onStart();
  }

  doWork(): number {
    const { conductor, doorbell, runtime } = this.#p;
    doorbell?.driver?.clear();
    const workCount = this.#takeSteps();
    if (runtime.clientProxy.sentCount !== this.#responseCount) {
      this.#responseCount = runtime.clientProxy.sentCount;
      this.#settledNs = runtime.context.platform.clock.nanoTime() + SETTLING_NS;
    }
    if (workCount > 0 && doorbell !== undefined) {
      const isRoutine = workCount === this.#routine.take(conductor.silentCheckCount);
      if (isRoutine && conductor.isAlone(conductor.countRinging(doorbell.driver))) {
        return 0;
      }
      // There is new data in images, more space for publications, or a response for clients.
      doorbell.ring();
    }
    return workCount;
  }

  /** Clients in other threads may need the driver sooner, but they wake it, or `DriverEngine.newIdleStrategy` counts them. */
  nextDeadlineNs(): number {
    return this.nowNs + this.#p.conductor.quietParkNs(Number.POSITIVE_INFINITY);
  }

  onClose(): void {
    try {
      this.#agents.onClose();
    } finally {
      this.#p.runtime.close();
    }
  }

  #takeSteps(): number {
    const { runtime, sender, receiver, resolver, conductor } = this.#p;
    const { platform, readableSockets, security } = runtime.context;
    const nowNs = platform.clock.nanoTime();
    let workCount = 0;
    this.nowNs = nowNs;
    this.#hasConducted = true;
    if (this.#begunSteps === 0) {
      this.#begunSteps++;
      workCount += this.isSenderDeferred ? 0 : sender.doWork(nowNs);
    }
    if (this.#begunSteps === 1) {
      this.#begunSteps++;
      // After the sender, so that datagrams that the driver sends to itself arrive in the same duty cycle.
      readableSockets.refresh();
      this.receivedCount = receiver.doWork(nowNs, this.defersPeriodicWork);
      workCount += this.receivedCount;
    }
    if (this.#begunSteps === 2) {
      this.#begunSteps++;
      workCount += resolver?.doWork() ?? 0;
    }
    if (this.#begunSteps === 3) {
      this.#begunSteps++;
      const { silentCheckCount } = conductor;
      const conducted = conductor.doWork(nowNs, this.defersPeriodicWork);
      this.#hasConducted = conducted > conductor.silentCheckCount - silentCheckCount;
      workCount += conducted;
    }
    this.#begunSteps = 0;
    if (platform.standIn !== undefined) {
      this.#tellStandIn(platform.standIn);
    }
    return workCount + (security?.doWork() ?? 0);
  }

  /** Shows that the thread is running, and regularly updates the datagrams that its stand-in would send. */
  #tellStandIn(standIn: StandInNotes): void {
    standIn.beat();
    if (!this.defersPeriodicWork && this.nowNs >= this.#notesDeadlineNs) {
      standIn.note(true, this.#repeatDatagrams);
      this.#notesDeadlineNs = this.nowNs + NOTES_INTERVAL_NS + standIn.datagramCount * NOTES_INTERVAL_PER_DATAGRAM_NS;
    }
  }

  readonly #repeatDatagrams = (): void => {
    this.#p.sender.repeatHeartbeats();
    this.#p.receiver.repeatStatusMessages();
  };
}
