import type { AeronError } from '../../agrona/internal.ts';
import type { ContainerState } from '../../cluster/service/mod.ts';
import type { SharedPages } from '../table/mod.ts';
import type { Heap } from './leader/heap-watch.ts';
import type { StartedEntry } from './machine/service-core.ts';
import type { SnapshotHeader } from './machine/snapshot.ts';

/** A copy of the service in another thread: see `ServiceCopy` of 'aeron-ts/launch'. */
export interface Copy {
  /** The log position up to which the copy may read. */
  position: number;
  ask(question: { readonly position: number; readonly question: unknown }): void;
  take(): CopyMessage | undefined;
  close(): void;
}

export type CopyMessage =
  | { readonly kind: 'begins' }
  | {
      readonly kind: 'answer';
      readonly answer: unknown;
      readonly elapsedMs: number;
      readonly errors: readonly AeronError[];
    }
  | { readonly kind: 'failed'; readonly errors: readonly AeronError[] };

/** Functions that the thread of a member provides to its service. */
export interface ServiceThread {
  /** Runs a task. Returns false if it was interrupted after `limitMs`. */
  runWithin(limitMs: number, task: () => void): boolean;
  /**
   * Creates a copy of the service in another thread, with a lower priority if no caller waits for it.
   * @param start given only with `sharesPages`. Without it, the copy loads the latest snapshot.
   */
  openCopy(isBackground?: boolean, start?: CopyStart): Copy;
  readonly sharesPages?: boolean;
  /**
   * Returns undefined if the machine has the memory for a copy, and otherwise the numbers.
   * @param maxLength the bytes that a copy of shared pages needs
   */
  lackOfMemory(maxLength?: number): string | undefined;
  /** Whether its copies cannot stay at the position of a query, so that clients must not let commands overtake one. */
  readonly answersFromLaterState?: boolean;
  readonly heap: Heap;
}

/** The state from which a copy starts instead of a snapshot. */
export interface SharedState {
  readonly header: SnapshotHeader;
  readonly bytes: Uint8Array;
  readonly pages: SharedPages;
  /** Set if the state includes the first calls of the next entry. */
  readonly started: StartedEntry | undefined;
}

/** What the thread of a copy gets for that. */
export interface CopyStart {
  readonly container: ContainerState;
  readonly state: SharedState;
}
