import { INTERVAL_MS } from './layout.ts';

/** How long a standby leaves an upload that is due to the other process. It is part of the 15 s that may be lost. */
const TAKEOVER_MS = 2000;

/** Knows how long the entries that were read from one leader have waited, and when to upload them. Times are monotonic. */
export class UploadSchedule {
  /** The latest time at which the log ended within the stored log. */
  completeMs: number | undefined;
  /** Where the log has ended since then. */
  #ends: { readonly position: number; readonly timeMs: number }[] = [];
  #uploadedMs = -Infinity;
  #fullMs = Infinity;

  /** @param position includes every call that was acknowledged before `timeMs` */
  onRead(position: number, timeMs: number, storedPosition: number): void {
    this.#ends.push({ position, timeMs });
    this.#advance(storedPosition);
  }

  /** A chunk is full, so the rest of the log waits on the leader. */
  onFull(timeMs: number): void {
    this.#fullMs = Math.min(this.#fullMs, timeMs);
  }

  /** @param uploadedMs when any process began the upload; -Infinity if the next one must not wait */
  onStored(storedPosition: number, uploadedMs: number): void {
    this.#uploadedMs = uploadedMs;
    this.#fullMs = Infinity;
    this.#advance(storedPosition);
  }

  /**
   * After a quiet interval, the next entry is due at once; `findSettledPoint` relies on that. So are entries of unknown
   * age, also for a standby.
   */
  dueMs(isStandby: boolean): number {
    if (this.completeMs === undefined) {
      return -Infinity;
    }
    // Nothing is read during an upload, so counting from `completeMs` would take over early after every overlap.
    const sinceMs = Math.min(this.#ends[0]?.timeMs ?? Infinity, this.#uploadedMs);
    const regularMs = Math.max(this.completeMs, sinceMs + INTERVAL_MS);
    return Math.min(regularMs, this.#fullMs) + (isStandby ? TAKEOVER_MS : 0);
  }

  #advance(storedPosition: number): void {
    this.completeMs = this.#ends.findLast(({ position }) => position <= storedPosition)?.timeMs ?? this.completeMs;
    this.#ends = this.#ends.filter(({ position }) => position > storedPosition);
  }
}
