import { AeronError, SECOND_NS } from '../../agrona/internal.ts';
import { type Cluster, type ClusteredService, reportUnhealthy } from '../../cluster/service/mod.ts';
import { AeronCounters } from '../../protocol/internal.ts';

/** `aeron skip` sends ten datagrams in a second. */
const MIN_DATAGRAMS_PER_SECOND = 3;

/**
 * Takes the place of a service that cannot get past a call. It applies nothing and takes no snapshot, so its member replicates,
 * votes and serves backups, and the real service later replays the same log.
 */
export class HeldService implements ClusteredService {
  readonly #reason: string;
  readonly #onSecond: (isAsked: boolean) => void;
  #cluster!: Cluster;
  #checkNs = -Infinity;
  #datagrams = 0;

  /**
   * @param onSecond told each second whether `aeron skip` is running. The driver owns the port, and only counts its
   *   requests: `listenForSkip` checks and answers them.
   */
  constructor(reason: string, onSecond: (isAsked: boolean) => void) {
    this.#reason = reason;
    this.#onSecond = onSecond;
  }

  onStart(cluster: Cluster): void {
    this.#cluster = cluster;
    reportUnhealthy(cluster, 'stuck', this.#reason);
  }

  onSessionMessage(): void {
    // The message stays in the log for the real service.
  }

  onTakeSnapshot(): void {
    throw new AeronError('SNAPSHOT_FAILED', `this member takes no snapshot, because ${this.#reason}`);
  }

  doBackgroundWork(nowNs: number): number {
    if (nowNs >= this.#checkNs) {
      const counters = this.#cluster.aeron.countersReader;
      const counterId = counters.findAllocated(
        (id) => counters.getCounterTypeId(id) === AeronCounters.SKIP_REQUESTS_TYPE_ID,
      );
      const datagrams = counterId < 0 ? 0 : counters.getCounterValue(counterId);
      this.#onSecond(datagrams - this.#datagrams >= MIN_DATAGRAMS_PER_SECOND);
      this.#datagrams = datagrams;
      this.#checkNs = nowNs + SECOND_NS;
    }
    return 0;
  }
}
