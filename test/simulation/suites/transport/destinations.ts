import type { TimedChannel } from './scenario.ts';
import type { Stage } from './stage.ts';

/** The driver's error for an address that is still bound. */
export const ADDRESS_IN_USE = /Address already in use/;
/** An address may still be bound by an earlier image or by a client that died, and is then free after a while. */
const RETRY_NS = 100_000_000;

/** A publication or subscription with several destinations. */
interface MultiDestination {
  readonly isClosed: boolean;
  asyncAddDestination(channel: string): number;
  asyncRemoveDestination(channel: string): number;
}

/** Adds the destinations of a publication or subscription at their times, and retries when the driver refuses them. */
export class Destinations {
  readonly #stage: Stage;
  readonly #owner: string;
  readonly #target: MultiDestination;
  readonly #added = new Map<number, string>();
  readonly #all: readonly TimedChannel[];
  #waiting: TimedChannel[];

  constructor(stage: Stage, owner: string, destinations: readonly TimedChannel[], target: MultiDestination) {
    this.#stage = stage;
    this.#owner = owner;
    this.#target = target;
    this.#all = destinations;
    this.#waiting = [...destinations];
  }

  addDue(nowNs: number): void {
    const due = this.#waiting.filter(({ atNs }) => atNs <= nowNs);
    if (due.length === 0 || this.#target.isClosed) {
      return;
    }
    this.#waiting = this.#waiting.filter(({ atNs }) => atNs > nowNs);
    for (const { channel } of due) {
      this.#stage.story.tell(`${this.#owner} adds destination ${channel}`);
      this.#added.set(this.#target.asyncAddDestination(channel), channel);
    }
  }

  /** Removes the destination with this index for a while, if it was added. */
  drop(index: number, forNs: number): void {
    const { channel } = this.#all[index]!;
    const isThere = this.#waiting.every((waiting) => waiting.channel !== channel);
    if (!isThere || this.#target.isClosed) {
      return;
    }
    this.#stage.story.tell(`${this.#owner} drops destination ${channel}`);
    this.#target.asyncRemoveDestination(channel);
    this.#waiting.push({ channel, atNs: this.#stage.trafficNs + forNs });
  }

  /** Whether the refused command added one of these destinations. It is then repeated later. */
  onRefusal(correlationId: number): boolean {
    const channel = this.#added.get(correlationId);
    if (channel === undefined) {
      return false;
    }
    this.#waiting.push({ channel, atNs: this.#stage.trafficNs + RETRY_NS });
    return true;
  }
}
