import {
  type AgentInputs,
  AgentTerminationError,
  type DispatchedAgent,
  DutyCycleTracker,
  messageOf,
  NULL_VALUE,
  type Procedure,
} from '../../agrona/internal.ts';
import { ArchiveError, type RecordingSignalEvent } from '../../archive/client/mod.ts';
import { unexpectedClose } from '../../client/internal.ts';
import { ClusterError } from '../protocol/mod.ts';
import type { ConsensusModuleContext } from './context.ts';
import type { Change } from './core/events.ts';
import type { ChangeAnswer } from './member/change-requests.ts';
import { Liveness } from './member/liveness.ts';
import { Member } from './member.ts';
import type { Resources } from './resources.ts';
import { Backlog } from './services/backlog.ts';
import { OverloadMonitor } from './services/overload-monitor.ts';
import { type ConnectionListener, connectMember } from './start/member-connections.ts';

/**
 * The agent of a member: it connects, starts, runs and terminates the member. It never blocks: procedures that have to
 * wait take their next step in the next duty cycle. Upstream: `io.aeron.cluster.ConsensusModuleAgent`.
 */
export class ConsensusModuleAgent implements DispatchedAgent, ConnectionListener {
  readonly roleName: string;
  readonly inputs: AgentInputs;
  readonly #context: ConsensusModuleContext;
  readonly #resources: Resources;
  readonly #liveness: Liveness;
  readonly #dutyCycle: DutyCycleTracker;
  readonly #overload: OverloadMonitor;
  readonly #clusterTimeConsumer: ((clusterTime: bigint) => void) | undefined;
  /** undefined as soon as the member has started. */
  #starting: Procedure<void> | undefined;
  /**
   * undefined until the member is connected, and while it closes, so that it is not notified about the effects of its
   * own closing.
   */
  #member: Member | undefined;
  #counterHandlerId: number | undefined;

  constructor(context: ConsensusModuleContext, resources: Resources) {
    const { maxCycleTime, cycleTimeExceededCount } = resources.counters;
    this.roleName = context.agentRoleName;
    this.inputs = resources.aeron.inputs;
    this.#context = context;
    this.#resources = resources;
    this.#liveness = new Liveness(context, resources);
    this.#dutyCycle = new DutyCycleTracker(maxCycleTime, cycleTimeExceededCount, context.cycleThresholdNs);
    this.#overload = new OverloadMonitor(
      resources.counters,
      new Backlog(resources.aeron.countersReader, context.clusterId),
    );
    this.#clusterTimeConsumer = context.clusterTimeConsumerSupplier?.(context.clock.timeUnit);
  }

  onStart(): void {
    this.#starting = this.#start();
    this.#dutyCycle.update(this.#nowNs);
    this.#counterHandlerId = this.#resources.aeron.addUnavailableCounterHandler((_counters, registrationId) =>
      this.#member?.rounds.onUnavailableCounter(registrationId),
    );
  }

  /** @throws AgentTerminationError when the member terminates */
  doWork(): number {
    const nowNs = this.#nowNs;
    try {
      // Its buffers are released, so any other step would fail with a misleading error.
      if (this.#resources.aeron.isClosed) {
        throw unexpectedClose();
      }
      this.#dutyCycle.measureAndUpdate(nowNs);
      if (this.#starting !== undefined) {
        return this.#startWork();
      }
      const workCount = this.#member!.rounds.work(nowNs, this.inputs.defersPeriodicWork === true);
      if (!this.inputs.defersPeriodicWork) {
        this.#overload.poll(nowNs);
      }
      this.inputs.isFinished = this.#member?.rounds.isFinished === true;
      this.#clusterTimeConsumer?.(this.#context.clock.time());
      return workCount;
    } catch (error) {
      if (error instanceof AgentTerminationError) {
        this.#runTerminationHook();
      }
      throw error;
    }
  }

  hasInput(): boolean {
    return this.#clusterTimeConsumer !== undefined || this.#member?.rounds.hasInput() !== false;
  }

  nextDeadlineNs(): number {
    return this.#starting === undefined && this.#member !== undefined ? this.#member.rounds.nextDeadlineNs() : 0;
  }

  /** A leader hands over first. */
  prepareToClose(): boolean {
    this.inputs.raise();
    return this.#member?.farewell.poll() ?? true;
  }

  /** Asks for a change as `cluster-tool` does; see `ChangeRequests`. Returns undefined while the member starts. */
  askForChange(id: bigint, change: Change): ChangeAnswer | undefined {
    this.inputs.raise();
    return this.#member?.changes.ask(id, change);
  }

  onClose(): void {
    const member = this.#member;
    const { aeron, errorHandler, markFile, ownsAeron } = this.#resources;
    this.#member = undefined;
    try {
      if (!aeron.isClosed) {
        aeron.removeUnavailableCounterHandler(this.#counterHandlerId ?? NULL_VALUE);
        this.#starting?.return();
        member?.rounds.close(ownsAeron);
      }
    } catch (error) {
      errorHandler(error);
    } finally {
      markFile.signalTerminated();
      this.#resources.close();
    }
  }

  onSignal(event: RecordingSignalEvent): void {
    this.#member?.rounds.onSignal(event);
  }

  onUnavailableConsensusImage(sessionId: number): void {
    this.#member?.rounds.onUnavailableConsensusImage(sessionId);
  }

  get #nowNs(): number {
    return this.#context.platform.clock.nanoTime();
  }

  *#start(): Procedure<void> {
    this.#member = yield* connectMember(
      this.#context,
      this.#resources,
      this,
      (connections) => new Member(this.#context, this.#resources, connections, this.#liveness),
    );
    yield* this.#member.starting;
  }

  /** @throws AgentTerminationError when the member cannot start */
  #startWork(): number {
    let workCount = this.#liveness.update();
    this.#liveness.invokeAeron();
    try {
      workCount += this.#member?.rounds.pollServices() ?? 0;
      if (this.#stepStart().done === true) {
        this.#starting = undefined;
        workCount++;
      }
    } catch (cause) {
      if (cause instanceof AgentTerminationError) {
        throw cause;
      }
      const why = messageOf(cause);
      this.#resources.errorHandler(new ClusterError('START_FAILED', `member failed to start: ${why}`, { cause }));
      this.#member?.rounds.onStartFailed();
      throw new AgentTerminationError(`member failed to start: ${why}`, { cause });
    }
    return workCount;
  }

  /**
   * Takes the next step of the start. An error that the archive sends without a request belongs to the current step,
   * such as loading a snapshot, so it is thrown there.
   */
  #stepStart(): IteratorResult<unknown> {
    try {
      this.#member?.rounds.pollArchive();
    } catch (error) {
      if (error instanceof ArchiveError) {
        return this.#starting!.throw(error);
      }
      throw error;
    }
    return this.#starting!.next();
  }

  #runTerminationHook(): void {
    try {
      this.#context.terminationHook?.();
    } catch (error) {
      this.#resources.errorHandler(error);
    }
  }
}
