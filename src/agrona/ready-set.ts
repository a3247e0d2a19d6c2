import type { Platform } from '../platform/mod.ts';
import { MILLISECOND_NS } from './numbers.ts';

/** Tells the agents of one thread that a stream may have work for them. They find the work itself in shared memory. */
export class WorkHint {
  /** For a publication: the number of its publishers that are known to give this hint. */
  publisherCount: number = 0;
  /** For an image: the position beyond which there is nothing to read. */
  position: number = 0;
  /** The places of the stream in ready sets. */
  entries: ReadyEntry<unknown>[] = [];
  /** Whether any of them may be resting. */
  isAwaited: boolean = false;
  /** The same for those that read the data. */
  private isDataAwaited: boolean = false;

  /** Returns the hint for a log; undefined unless its driver shares hints with this thread. */
  static of(platform: Platform, logFileName: string): WorkHint | undefined {
    return platform.workHints?.get(logFileName) as WorkHint | undefined;
  }

  /** Makes the next hint wake the entries. */
  expect(): void {
    this.isAwaited = true;
    this.isDataAwaited = true;
  }

  /** Announces data that concerns only its readers: no window or limit has to move yet. */
  giveData(): void {
    if (this.isDataAwaited) {
      this.isDataAwaited = false;
      const { entries } = this;
      for (let i = 0; i < entries.length; i++) {
        const entry = entries[i]!;
        if (entry.set.readsData) {
          entry.set.wake(entry);
        }
      }
    }
  }

  give(): void {
    if (this.isAwaited) {
      this.isAwaited = false;
      for (const entry of this.entries) {
        entry.set.wake(entry);
      }
    }
  }
}

export interface ReadyEntry<T> {
  readonly set: ReadySet<unknown>;
  readonly item: T;
  readonly hint: WorkHint | undefined;
  isResting: boolean;
  /** Whether it is in the list of ready entries, which a resting one leaves in the next duty cycle. */
  isListed: boolean;
  untilNs: number;
}

/**
 * The streams that an agent has to visit. A stream is ready until the agent lets it rest, and again after its hint or its
 * deadline. One without a hint never rests.
 */
export class ReadySet<T> {
  /** Whether `WorkHint.giveData` wakes its entries. */
  readonly readsData: boolean;
  /** Set whenever an entry wakes. */
  hasWoken: boolean = true;
  private readonly entries: Map<T, ReadyEntry<T>> = new Map();
  private readonly listed: ReadyEntry<T>[] = [];
  private hasListedResting: boolean = false;
  private sweepDeadlineNs: number = Number.POSITIVE_INFINITY;

  constructor({ readsData }: { readonly readsData: boolean } = { readsData: false }) {
    this.readsData = readsData;
  }

  add(item: T, hint: WorkHint | undefined): void {
    const entry = { set: this, item, hint, isResting: false, isListed: false, untilNs: Number.POSITIVE_INFINITY };
    this.entries.set(item, entry);
    hint?.entries.push(entry);
    this.wake(entry);
  }

  remove(item: T): void {
    const entry = this.entries.get(item);
    if (entry === undefined) {
      return;
    }
    this.entries.delete(item);
    entry.isResting = true;
    this.hasListedResting = true;
    if (entry.hint !== undefined) {
      entry.hint.entries = entry.hint.entries.filter((other) => other !== entry);
    }
  }

  /** Returns the ready entries. The array only grows until the next call. */
  ready(): readonly ReadyEntry<T>[] {
    if (this.hasListedResting) {
      this.dropResting();
    }
    return this.listed;
  }

  /** Like `ready`, after waking those whose deadline has come, unless that is deferred. */
  readyAt(nowNs: number, defersPeriodicWork: boolean = false): readonly ReadyEntry<T>[] {
    if (!defersPeriodicWork && nowNs >= this.sweepDeadlineNs) {
      this.sweep(nowNs);
    }
    return this.ready();
  }

  /** Lets an entry rest until its hint, or at most until `untilNs`. It stays ready if that time has come. */
  rest(entry: ReadyEntry<T>, nowNs: number = 0, untilNs: number = Number.POSITIVE_INFINITY): void {
    // Rounded down, so that there is at most one sweep in a millisecond.
    entry.untilNs = Math.floor(untilNs / MILLISECOND_NS) * MILLISECOND_NS;
    if (entry.untilNs > nowNs && entry.hint !== undefined) {
      entry.isResting = true;
      entry.hint.expect();
      this.hasListedResting = true;
      this.sweepDeadlineNs = Math.min(this.sweepDeadlineNs, entry.untilNs);
    }
  }

  wake(entry: ReadyEntry<T>): void {
    this.hasWoken = true;
    entry.isResting = false;
    if (!entry.isListed) {
      entry.isListed = true;
      this.listed.push(entry);
    }
  }

  wakeAll(): void {
    this.sweep(Number.POSITIVE_INFINITY);
  }

  private sweep(nowNs: number): void {
    let nextNs = Number.POSITIVE_INFINITY;
    for (const entry of this.entries.values()) {
      if (entry.untilNs <= nowNs) {
        this.wake(entry);
      } else if (entry.untilNs < nextNs) {
        nextNs = entry.untilNs;
      }
    }
    this.sweepDeadlineNs = nextNs;
  }

  private dropResting(): void {
    const { listed } = this;
    let count = 0;
    for (const entry of listed) {
      entry.isListed = !entry.isResting;
      if (entry.isListed) {
        listed[count++] = entry;
      }
    }
    // Setting the length to 0 would free the storage of the array.
    while (listed.length > count) {
      listed.pop();
    }
    this.hasListedResting = false;
  }
}
