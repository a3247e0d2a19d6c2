import { CallError, type FollowOptions, type TopicGap } from '../definition/mod.ts';
import { EFFECTS, parseSubscription, subscriptionName, type TopicRefusal } from '../encoding/mod.ts';

/** A reader of a topic. */
export interface Follower {
  readonly user?: FollowOptions['user'];
  /** The number of the last message received; undefined until the service has said which one was the newest. */
  number: number | undefined;
  /** The timeline of `number`; undefined until the service has named one. */
  timeline: string | undefined;
  /** Returns false if the queue is full. The message is then requested again when there is space. */
  push(number: number, message: unknown): boolean;
  hasRoom(): boolean;
  miss(gap: TopicGap): void;
  /** Called in place of `push` for a message that the access rule withholds. */
  pass?(number: number): void;
  /** Called when a follower that wants only new messages has got its `number`. */
  start?(after: number): void;
  /** Called when the follower's place did not belong to the topic, and it continues after another number. */
  reset(topic: string, after: number): void;
  /** Called when the service has refused the subscription. */
  finish?(reason: unknown): void;
}

/** The content of a `Follow` message. `number` is the last message that the client has, or -1 to receive only new ones. */
export interface FollowRequest {
  readonly topic: string;
  readonly number: number;
}

/**
 * A page of consecutive messages, starting with number `firstNumber`. The history of the service contains `oldest` to `newest`.
 */
export interface TopicMessages {
  readonly topic: string;
  readonly firstNumber: number;
  readonly oldest: number;
  readonly newest: number;
  readonly messages: readonly unknown[];
  /** The timeline of the numbers; undefined if the cluster has no identity. */
  readonly timeline?: string | undefined;
  /** The number in the request that this page answers, if the leader has never published that message. */
  readonly unknownNumber?: number | undefined;
  readonly refusal?: TopicRefusal | undefined;
}

/** Replaces a message that this client cannot decode; its followers are notified of a gap. */
export const UNREADABLE = Symbol('unreadable');

interface Topic {
  readonly name: string;
  /** The name in requests and pages: that of the topic, or a `subscriptionName` if it has an access rule. */
  readonly key: string;
  readonly followers: Set<Follower>;
  /** The number in the pending `Follow` request; undefined if there is none. */
  asked: number | undefined;
  /** The number of the next message that the service will push; undefined if the client is not known to be subscribed. */
  next: number | undefined;
  /** Whether nothing has been received since the last `askQuiet`. */
  isQuiet: boolean;
}

const ONLY_NEW = -1;

/**
 * The topics that the client follows. The service sends each message once, and keeps the most recent ones. A follower
 * that was too slow, or that has lost its session, therefore requests the messages after its last one.
 */
export class FollowedTopics {
  readonly #topics = new Map<string, Topic>();
  readonly #topicOf = new Map<Follower, Topic>();
  /** The topics that may need a request. A gateway has one topic for each user, too many to check before each message. */
  readonly #unsettled = new Set<Topic>();
  readonly #unstarted = new Set<Follower>();
  /** Topics without followers for which the service has not received an `Unfollow` yet. */
  readonly #left = new Set<string>();
  /**
   * Followers that were ahead of the last page, with the request that asks the leader about their number, or undefined once it
   * is sent. The page alone proves nothing: it may have been in transit while the number came from another client.
   */
  readonly #ahead = new Map<Follower, FollowRequest | undefined>();

  /**
   * Whether a follower does not know its start position yet. Calls must wait until then, because they may publish
   * messages that it has to receive.
   */
  get isSettling(): boolean {
    return this.#unstarted.size > 0;
  }

  /** Followers begin under the plain name, which all users share. The leader says if the topic has an access rule. */
  follow(name: string, follower: Follower): void {
    // The name may come from a visitor, who must not be able to spell out the subscription of a user or a worker.
    const isGuarded = parseSubscription(name) !== undefined || (name === EFFECTS && follower.user !== undefined);
    this.#add(name, follower, isGuarded ? subscriptionName(name, follower.user) : name);
  }

  #add(name: string, follower: Follower, key: string): void {
    const topic = this.#topics.get(key) ?? {
      name,
      key,
      followers: new Set(),
      asked: undefined,
      next: undefined,
      isQuiet: false,
    };
    topic.followers.add(follower);
    // Only a page shows whether the place of the new follower belongs to this topic.
    topic.next = undefined;
    this.#topics.set(key, topic);
    this.#topicOf.set(follower, topic);
    this.#unsettled.add(topic);
    this.#left.delete(key);
    if (follower.number === undefined) {
      this.#unstarted.add(follower);
    }
  }

  unfollow(name: string, follower: Follower): void {
    const topic = this.#topicOf.get(follower) ?? this.#topics.get(name);
    this.#topicOf.delete(follower);
    this.#unstarted.delete(follower);
    this.#ahead.delete(follower);
    if (topic?.followers.delete(follower) && topic.followers.size === 0) {
      this.#topics.delete(topic.key);
      this.#unsettled.delete(topic);
      this.#left.add(topic.key);
    }
  }

  /** Returns the next `Follow` request to send; undefined if there is none. */
  takeFollow(): FollowRequest | undefined {
    for (const topic of this.#unsettled) {
      const number = topic.asked === undefined ? missing(topic) : undefined;
      if (number !== undefined) {
        topic.asked = number;
        return { topic: topic.key, number };
      }
      if (topic.asked !== undefined || isUpToDate(topic)) {
        this.#unsettled.delete(topic);
      }
    }
    for (const [follower, request] of this.#ahead) {
      if (request !== undefined) {
        this.#ahead.set(follower, undefined);
        return request;
      }
    }
    return undefined;
  }

  /** Returns the next topic to unfollow; undefined if there is none. */
  takeUnfollow(): string | undefined {
    const [name] = this.#left;
    if (name !== undefined) {
      this.#left.delete(name);
    }
    return name;
  }

  /** Requests all topics again: after a change of leader, in a new session, or after a timeout. */
  rewind(): void {
    this.#ahead.clear();
    for (const topic of this.#topics.values()) {
      topic.asked = undefined;
      topic.next = undefined;
      this.#unsettled.add(topic);
    }
  }

  /** Requests again the topics from which nothing has been received since the last call. */
  askQuiet(): void {
    this.#ahead.clear();
    for (const topic of this.#topics.values()) {
      if (topic.isQuiet) {
        topic.asked = undefined;
        topic.next = undefined;
        this.#unsettled.add(topic);
      }
      topic.isQuiet = true;
    }
  }

  receive(page: TopicMessages): void {
    const { firstNumber, oldest, newest, messages, timeline, refusal } = page;
    const topic = this.#topics.get(page.topic);
    if (topic === undefined) {
      return;
    }
    if (refusal !== undefined) {
      this.#onRefusal(topic, refusal);
      return;
    }
    const { name, key } = topic;
    this.#unsettled.add(topic);
    // Messages that were already on their way when the request was sent are not its answer.
    const isAnswer = topic.asked === undefined || firstNumber <= topic.asked + 1 || oldest > topic.asked + 1;
    topic.asked = isAnswer || topic.asked === ONLY_NEW ? undefined : topic.asked;
    topic.next = newest + 1;
    topic.isQuiet = false;
    for (const follower of topic.followers) {
      const isOtherTimeline = timeline !== undefined && timeline !== (follower.timeline ?? timeline);
      follower.timeline = timeline ?? follower.timeline;
      if (follower.number === undefined) {
        // This follower wants only new messages. These may be a page of the history that another one has asked for.
        follower.number = newest;
        this.#unstarted.delete(follower);
        follower.start?.(follower.number);
      } else if (isOtherTimeline || follower.number === page.unknownNumber) {
        follower.number = newest;
        follower.reset(name, newest);
      } else if (follower.number > newest && !this.#ahead.has(follower)) {
        this.#ahead.set(follower, { topic: key, number: follower.number });
      }
      if (oldest > follower.number + 1) {
        const gap = { topic: name, from: follower.number + 1, to: oldest - 1 };
        follower.number = oldest - 1;
        follower.miss(gap);
      }
      deliver(follower, topic, firstNumber, messages);
    }
  }

  #onRefusal({ name, key, followers }: Topic, refusal: TopicRefusal): void {
    for (const follower of [...followers]) {
      this.unfollow(name, follower);
      if (refusal === 'restricted' && key === name) {
        this.#add(name, follower, subscriptionName(name, follower.user));
      } else {
        const [code, message] =
          refusal === 'restricted' ? ['FORBIDDEN_CALL', `topic '${name}' has no access rule`] : refusal;
        follower.finish?.(new CallError(code, message, { outcome: 'not applied' }));
      }
    }
    // The leader has not kept the subscription.
    this.#left.delete(key);
  }
}

function isUpToDate({ followers, next = Infinity }: Topic): boolean {
  return [...followers].every(({ number = -1 }) => number + 1 >= next);
}

/** Returns the number after which messages have to be resent; undefined if all followers are up to date. */
function missing({ followers, next }: Topic): number | undefined {
  const numbers = [...followers].filter((follower) => follower.hasRoom()).map(({ number }) => number);
  if (numbers.includes(undefined)) {
    return ONLY_NEW;
  }
  const lowest = Math.min(...(numbers as number[]));
  return lowest === Infinity || (next !== undefined && lowest + 1 >= next) ? undefined : lowest;
}

function deliver(
  follower: Follower,
  { name: topic, key }: Topic,
  firstNumber: number,
  messages: readonly unknown[],
): void {
  for (let i = Math.max(0, follower.number! + 1 - firstNumber); i < messages.length; i++) {
    const number = firstNumber + i;
    if (number !== follower.number! + 1) {
      return;
    }
    if (messages[i] === UNREADABLE) {
      follower.miss({ topic, from: number, to: number });
    } else if (key === topic ? !follower.push(number, messages[i]) : !pushVisible(follower, number, messages[i])) {
      return;
    }
    follower.number = number;
  }
}

/** @param wrapped `[message]`, or `[]` if the access rule withholds it */
function pushVisible(follower: Follower, number: number, wrapped: unknown): boolean {
  const visible = wrapped as unknown[];
  if (visible.length === 0) {
    follower.pass?.(number);
  }
  return visible.every((message) => follower.push(number, message));
}
