import type { Aeron, Counter } from '../../../client/internal.ts';
import { AeronCounters } from '../../../protocol/internal.ts';
import type { PersistentSubscriptionOptions } from './options.ts';

/** The values of the state counter. They are upstream's, which has more states in between. */
export const STATE_CODES = {
  AWAIT_ARCHIVE_CONNECTION: 0,
  AWAIT_LIST_RECORDING_RESPONSE: 2,
  AWAIT_REPLAY_RESPONSE: 4,
  REPLAY: 12,
  ATTEMPT_SWITCH: 13,
  AWAIT_LIVE: 15,
  LIVE: 16,
  FAILED: 17,
} as const;
export type PersistentSubscriptionState = keyof typeof STATE_CODES | 'CLOSED';

const MAX_CHANNEL_LENGTH = 150;

/** A counter that can be set before the driver has allocated it. */
class PendingCounter {
  value = 0;
  readonly #aeron: Aeron;
  readonly #id: number;
  #counter: Counter | undefined;

  constructor(options: PersistentSubscriptionOptions, typeId: number, name: string) {
    const replay = `${options.replayStreamId} ${options.replayChannel.slice(0, MAX_CHANNEL_LENGTH)}`;
    const live = `${options.liveStreamId} ${options.liveChannel.slice(0, MAX_CHANNEL_LENGTH)}`;
    this.#aeron = options.aeron;
    this.#id = this.#aeron.asyncAddCounter(typeId, `Persistent Subscription ${name}: ${replay} ${live}`);
  }

  /** @throws RegistrationError when the driver refuses the counter */
  resolve(): void {
    if (this.#counter === undefined) {
      this.#counter = this.#aeron.getCounter(this.#id);
      this.set(this.value);
    }
  }

  set(value: number): void {
    this.value = value;
    if (this.#counter?.isClosed === false) {
      this.#counter.setRelease(value);
    }
  }

  close(): void {
    if (this.#counter !== undefined) {
      this.#counter.close();
    } else if (!this.#aeron.isClosed) {
      this.#aeron.asyncRemoveCounter(this.#id);
    }
  }
}

/** The counters of a persistent subscription, with upstream's types and labels. */
export class PersistentCounters {
  readonly state: PendingCounter;
  readonly joinDifference: PendingCounter;
  readonly liveLeft: PendingCounter;
  readonly liveJoined: PendingCounter;
  readonly all: readonly PendingCounter[];

  constructor(options: PersistentSubscriptionOptions) {
    const add = (typeId: number, name: string) => new PendingCounter(options, typeId, name);
    this.state = add(AeronCounters.PERSISTENT_SUBSCRIPTION_STATE_TYPE_ID, 'State');
    this.joinDifference = add(AeronCounters.PERSISTENT_SUBSCRIPTION_JOIN_DIFFERENCE_TYPE_ID, 'Join Difference');
    this.liveLeft = add(AeronCounters.PERSISTENT_SUBSCRIPTION_LIVE_LEFT_COUNT_TYPE_ID, 'Live Left Count');
    this.liveJoined = add(AeronCounters.PERSISTENT_SUBSCRIPTION_LIVE_JOINED_COUNT_TYPE_ID, 'Live Joined Count');
    this.all = [this.state, this.joinDifference, this.liveLeft, this.liveJoined];
  }
}
