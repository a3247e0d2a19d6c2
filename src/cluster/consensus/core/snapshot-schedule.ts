import { NULL_VALUE, SECOND_NS } from '../../../agrona/internal.ts';
import type { ConsensusConfig } from './core-state.ts';
import { LONG_AGO_NS } from './long-ago.ts';

/** The delay before the next attempt after a failed snapshot. It doubles with each further failure. */
const RETRY_NS = 60 * SECOND_NS;
const MAX_RETRY_NS = 3600 * SECOND_NS;
/** An entry is gone with the third snapshot after it at the latest. The fourth interval is a reserve. */
const SNAPSHOTS_PER_RETENTION = 4;

interface ScheduleState {
  readonly config: Pick<ConsensusConfig, 'snapshotLogLength' | 'snapshotIntervalNs' | 'retentionSeconds'>;
  readonly nowNs: number;
  readonly publicationPosition: number;
  readonly earlySnapshotLength: number;
  readonly deferredSnapshotLength: number;
}

/**
 * Determines when the leader takes a snapshot by itself: when the log since the last one has become too long or too old.
 * Every member keeps this up to date, so that a new leader continues where the last one stopped. Only the monotonic clock
 * counts, whatever happens to the time of day.
 */
export class SnapshotSchedule {
  readonly #state: ScheduleState;
  /** The position of the latest snapshot; 0 before the first. */
  #position: number;
  #timeOfSnapshotNs = 0;
  #notBeforeNs = LONG_AGO_NS;
  #retryNs = RETRY_NS;

  /** @param position the position of the snapshot with which this member starts; 0 without one */
  constructor(state: ScheduleState, position: number) {
    this.#state = state;
    this.#position = position;
  }

  /** @param ageNs the age of the snapshot with which this member starts, or of its log */
  onStarted(ageNs: number): void {
    this.#timeOfSnapshotNs = this.#state.nowNs - Math.max(0, ageNs);
  }

  /** @param logPosition the position of the snapshot; -1 when it has failed */
  onSnapshotEnded(logPosition: number): void {
    const { nowNs } = this.#state;
    if (logPosition === NULL_VALUE) {
      this.#notBeforeNs = nowNs + this.#retryNs;
      this.#retryNs = Math.min(2 * this.#retryNs, MAX_RETRY_NS);
      return;
    }
    this.#position = logPosition;
    this.#timeOfSnapshotNs = nowNs;
    this.#notBeforeNs = LONG_AGO_NS;
    this.#retryNs = RETRY_NS;
  }

  get #isDueForRetention(): boolean {
    const { config, nowNs } = this.#state;
    const intervalNs = ((config.retentionSeconds ?? 0) * SECOND_NS) / SNAPSHOTS_PER_RETENTION;
    return intervalNs > 0 && nowNs >= Math.max(this.#notBeforeNs, this.#timeOfSnapshotNs + intervalNs);
  }

  /** Whether the leader has to take a snapshot now. Only retention needs one when nothing was logged since the last. */
  get isDue(): boolean {
    const { config, deferredSnapshotLength, earlySnapshotLength, nowNs, publicationPosition } = this.#state;
    const { snapshotIntervalNs, snapshotLogLength } = config;
    if (this.#isDueForRetention) {
      return true;
    }
    const length = publicationPosition - this.#position;
    const isLong = snapshotLogLength > 0 && length >= Math.max(snapshotLogLength, deferredSnapshotLength);
    const isEarly = earlySnapshotLength > 0 && length >= earlySnapshotLength;
    const isOld = snapshotIntervalNs > 0 && nowNs - this.#timeOfSnapshotNs >= snapshotIntervalNs;
    return length > 0 && nowNs >= this.#notBeforeNs && (isLong || isEarly || isOld);
  }
}
