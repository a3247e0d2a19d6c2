import { type ErrorHandler, NULL_VALUE, type Procedure } from '../../../agrona/internal.ts';
import type { Clock } from '../../../platform/mod.ts';
import { ClusterError, ClusterEvent } from '../../protocol/mod.ts';
import { type ServiceAck, ServiceAcks } from './service-acks.ts';
import type { JoinLog, ServiceProxy } from './service-proxy.ts';

/** The time to wait, after a log has gone, for acks that were sent before. */
const LAST_ACKS_NS = 200_000_000;

export interface ServicesParameters {
  readonly serviceCount: number;
  readonly proxy: Pick<ServiceProxy, 'joinLog' | 'terminationPosition'>;
  readonly clock: Clock;
  readonly report: ErrorHandler;
  /** The time after which services that have not started, or not joined a log, count as late. */
  readonly lateAfterNs: number;
  /** Changes while the services with these clients apply a replay or a backlog. They are not late for the next log as long as it does. */
  readonly replayProgress?: (clientIds: readonly number[]) => number;
  /** Called once, when services have not started in time. */
  readonly onLateStart: (serviceIds: readonly number[]) => void;
  /**
   * Called once for each log, when services have not joined it in time. If it throws, `join` throws the error, and
   * `settle` waits for the services.
   */
  readonly onLateJoin: (serviceIds: readonly number[], logPosition: number) => void;
}

interface Joining {
  readonly log: JoinLog;
  readonly logPosition: number;
  readonly hasGone: () => boolean;
  /** The time at which the services count as late; Infinity after that was reported. */
  lateNs: number;
  progress: number | undefined;
}

/**
 * The services of this node, treated as one: a request is complete when all of them have acked it. Any ack that does
 * not belong to the current request is an error.
 */
export class Services {
  /** The position that `terminate` was called with. */
  terminationPosition: number | undefined;
  /** The last log that all services have joined. */
  joinedLog: JoinLog | undefined;
  readonly #p: ServicesParameters;
  readonly #acks: ServiceAcks;
  readonly #clientIds: number[];
  /** Why each service cannot serve; '' if it can. */
  readonly #reasons: string[];
  /** The log that not all services have joined yet. */
  #joining: Joining | undefined;

  constructor(parameters: ServicesParameters) {
    const { serviceCount } = parameters;
    this.#p = parameters;
    this.#acks = new ServiceAcks(serviceCount);
    this.#clientIds = new Array<number>(serviceCount).fill(NULL_VALUE);
    this.#reasons = new Array<string>(serviceCount).fill('');
  }

  /** The reason of the first service that cannot serve; undefined if all can. */
  get unavailableReason(): string | undefined {
    return this.#reasons.find(Boolean);
  }

  /** @param reason '' when the service can serve again */
  onHealth(serviceId: number, reason: string): void {
    if (serviceId in this.#reasons) {
      this.#reasons[serviceId] = reason;
    }
  }

  /**
   * Called when a service has sent an ack. Returns false if it is ignored.
   * @throws ClusterError DUPLICATE_SERVICE, UNKNOWN_SERVICE
   */
  onAck(serviceId: number, ack: ServiceAck): boolean {
    if (ack.ackId === 0 && (this.#clientIds[serviceId] ?? NULL_VALUE) !== NULL_VALUE) {
      throw new ClusterError(
        'DUPLICATE_SERVICE',
        `initial ack already received from service: possible duplicate serviceId=${serviceId}; give each service its own`,
      );
    }
    return this.#acks.add(serviceId, ack);
  }

  /** The ids of the services that have not acked the current request. */
  get missing(): readonly number[] {
    return this.#acks.missing;
  }

  /** See `ServiceAcks.ignore`. */
  ignoreAcks(logPosition: number, onAck: (ack: ServiceAck) => void): void {
    this.#acks.ignore(logPosition, onAck);
  }

  /**
   * Removes and returns the acks of all services for a position; undefined until all have arrived.
   * @throws ClusterError ACK_OUT_OF_SEQUENCE
   */
  takeAcks(logPosition: number): readonly ServiceAck[] | undefined {
    return this.#acks.hasReached(logPosition) ? this.#acks.take() : undefined;
  }

  /**
   * Waits until the services have recovered, and stores the ids of their Aeron clients.
   * @throws ClusterError START_FAILED
   */
  *awaitStart(logPosition: number): Procedure<void> {
    let lateNs = this.#lateNs();
    let acks = this.takeAcks(logPosition);
    for (; acks === undefined; acks = this.takeAcks(logPosition)) {
      if (this.#isPast(lateNs)) {
        lateNs = Number.POSITIVE_INFINITY;
        this.#p.onLateStart(this.#acks.missing);
      }
      yield;
    }
    acks.forEach(({ relevantId }, serviceId) => {
      if (relevantId === NULL_VALUE) {
        throw new ClusterError(
          'START_FAILED',
          `service=${serviceId} failed to start clustered service: its error log has the reason`,
        );
      }
      this.#clientIds[serviceId] = relevantId;
    });
  }

  /**
   * Tells the services to join a log, and waits until they have. When this is cancelled, `settle` continues to wait.
   * @param hasGone returns whether the log has ended, so that services can no longer join it
   * @param lateAfterNs replaces that of the parameters
   * @throws ClusterError SERVICE_UNREACHABLE; ClusterEvent when the log has gone before all had joined
   */
  *join(join: JoinLog, hasGone: () => boolean, lateAfterNs?: number): Procedure<void> {
    if (this.#p.serviceCount === 0) {
      return;
    }
    yield* this.settle();
    if (this.#joining !== undefined) {
      this.#acks.supersede(this.#joining.logPosition);
      this.#joining = undefined;
    }
    this.#p.proxy.joinLog(join);
    const progress = this.#p.replayProgress?.(this.#clientIds);
    this.#joining = { log: join, logPosition: join.logPosition, hasGone, lateNs: this.#lateNs(lateAfterNs), progress };
    yield* this.settle();
    if (this.#joining !== undefined) {
      throw new ClusterEvent(`the log has ended before all services joined it: logPosition=${join.logPosition}`);
    }
  }

  /**
   * Waits until the services have joined the last log that was announced to them. That log must not be closed before,
   * because a service would wait for it forever. When the log has ended by itself, this only waits for acks that are
   * already on their way.
   */
  *settle(): Procedure<void> {
    let goneDeadlineNs: number | undefined;
    while (this.#joining !== undefined) {
      const { logPosition, hasGone } = this.#joining;
      if (this.takeAcks(logPosition) !== undefined) {
        this.joinedLog = this.#joining.log;
        this.#joining = undefined;
        return;
      }
      if (hasGone()) {
        const nowNs = this.#p.clock.nanoTime();
        goneDeadlineNs ??= nowNs + LAST_ACKS_NS;
        if (nowNs - goneDeadlineNs >= 0) {
          return;
        }
      }
      this.#checkLate(this.#joining);
      yield;
    }
  }

  /** Waits until the services can be told to join a log. They are late for it as soon as `progressOf` stands still. */
  *awaitProgress(logPosition: number, isDone: () => boolean, progressOf: () => number): Procedure<void> {
    const wait = { logPosition, lateNs: this.#lateNs(), progress: progressOf() };
    while (!isDone()) {
      this.#checkLate(wait, progressOf);
      yield;
    }
  }

  #checkLate(joining: Omit<Joining, 'log' | 'hasGone'>, progressOf?: () => number): void {
    if (!this.#isPast(joining.lateNs)) {
      return;
    }
    const progress = progressOf?.() ?? this.#p.replayProgress?.(this.#clientIds);
    if (progress !== joining.progress) {
      joining.progress = progress;
      joining.lateNs = this.#lateNs();
    } else {
      joining.lateNs = Number.POSITIVE_INFINITY;
      this.#p.onLateJoin(this.#acks.missing, joining.logPosition);
    }
  }

  #lateNs(afterNs: number = this.#p.lateAfterNs): number {
    return this.#p.clock.nanoTime() + afterNs;
  }

  #isPast(deadlineNs: number): boolean {
    return this.#p.clock.nanoTime() - deadlineNs >= 0;
  }

  /** Returns the service with this Aeron client; undefined when it belongs to another component. */
  serviceOfClient(clientId: number): number | undefined {
    const serviceId = this.#clientIds.indexOf(clientId);
    return serviceId >= 0 ? serviceId : undefined;
  }

  /**
   * Tells the services to terminate at a position of the log, which they ack. Reports an error when they cannot be
   * reached.
   */
  terminate(logPosition: number): void {
    this.terminationPosition = logPosition;
    if (this.#p.serviceCount > 0 && !this.#p.proxy.terminationPosition(logPosition, true)) {
      this.#p.report(new ClusterEvent('failed to send service termination position'));
    }
  }
}
