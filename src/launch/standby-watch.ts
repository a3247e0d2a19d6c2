import { AeronError, messageOf, rethrowingErrorHandler, SECOND_NS } from '../agrona/internal.ts';
import { Aeron, type Wait } from '../client/internal.ts';
import { findClusterCounter } from '../cluster/protocol/mod.ts';
import { CommitBound, createStandbyContext, type StandbyContext, type StandbyOptions } from '../cluster/standby/mod.ts';
import { AeronCounters } from '../protocol/internal.ts';
import { complete } from './complete.ts';

/** How long to wait for a position before the members are asked again: an election may have shortened their log. */
const ASK_AGAIN_NS = SECOND_NS;

/** Tells a program how far its standby has got, and waits until it has caught up with the members. */
export class StandbyWatch {
  readonly #context: StandbyContext;
  #client: { readonly aeron: Aeron; readonly bound: CommitBound; readonly counterId: number } | undefined;
  /** The standby has all entries that were committed before this time. */
  #completeNs = Number.NEGATIVE_INFINITY;

  /** @param options those of the standby, with the directory of its driver */
  constructor(options: StandbyOptions) {
    this.#context = createStandbyContext(options);
  }

  /** The position up to which the standby has the log; undefined while this is not connected to its driver. */
  get position(): number | undefined {
    const client = this.#client;
    return client?.aeron.isClosed === false ? client.aeron.countersReader.getCounterValue(client.counterId) : undefined;
  }

  /** Connects to the driver of the standby, unless it is connected. A long pause of this thread ends the connection. */
  async connect(): Promise<CommitBound> {
    if (this.#client?.aeron.isClosed !== false) {
      const context = this.#context;
      const { aeronDirectoryName, clusterId, platform } = context;
      const handlers = { errorHandler: () => {}, subscriberErrorHandler: rethrowingErrorHandler };
      const aeron = await Aeron.connect({ aeronDirectoryName, platform, ...handlers });
      const typeId = AeronCounters.CLUSTER_BACKUP_LIVE_LOG_POSITION_TYPE_ID;
      const counterId = findClusterCounter(aeron.countersReader, typeId, clusterId)!;
      this.#client = { aeron, counterId, bound: new CommitBound({ aeron, context }) };
    }
    return this.#client.bound;
  }

  /**
   * Waits until the standby has all entries that were committed before a time. Returns its position. One call at a time.
   * @param sinceNs that time, by the monotonic clock of the platform, as is `deadlineNs`
   * @throws AeronError STANDBY_LATE after the deadline; the reason of the signal
   */
  async catchUp(sinceNs: number, deadlineNs: number, wait: Wait): Promise<number> {
    const { clock } = this.#context.platform;
    let reason = 'earlier queries have taken the time';
    /** The lowest of the bounds so far. */
    let wanted = { position: Number.POSITIVE_INFINITY, askedNs: 0 };
    for (;;) {
      const bound = await this.connect();
      if (this.#completeNs >= sinceNs) {
        return this.position!;
      }
      const askedNs = clock.nanoTime();
      if (askedNs >= deadlineNs) {
        throw new AeronError('STANDBY_LATE', reason);
      }
      try {
        const position = await complete(bound.read(), wait);
        wanted = position <= wanted.position ? { position, askedNs } : wanted;
        reason = `the members have the log up to position ${wanted.position}, and the standby had it up to ${this.position}`;
      } catch (error) {
        reason = messageOf(error);
      }
      const hasArrived = () => (this.position ?? 0) >= wanted.position;
      while (!hasArrived() && clock.nanoTime() < Math.min(askedNs + ASK_AGAIN_NS, deadlineNs)) {
        await wait.next();
      }
      wait.signal?.throwIfAborted();
      if (!bound.isCurrent) {
        wanted = { position: Number.POSITIVE_INFINITY, askedNs: 0 };
      } else if (hasArrived()) {
        this.#completeNs = wanted.askedNs;
      }
    }
  }

  close(): void {
    if (this.#client?.aeron.isClosed === false) {
      this.#client.bound.close();
      this.#client.aeron.close();
    }
  }
}
