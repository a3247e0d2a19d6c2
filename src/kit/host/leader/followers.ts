import type { ClientSession } from '../../../cluster/service/mod.ts';
import type { Topics } from '../machine/topics.ts';
import { type Egress, MAX_BATCH_LENGTH } from './egress.ts';
import type { GuardedFollowers } from './guarded-followers.ts';

/** The maximum length of a name that is remembered before its topic has any messages. */
const MAX_NAME_LENGTH = 1024;

/**
 * The subscriptions of clients to topics, on the leader. They are not replicated: clients subscribe again after each
 * change of leader, and when they were too slow. A client first receives the history in pages, one per request. After
 * the newest page, it receives new messages as they are published.
 */
export class Followers {
  readonly #egress: Egress;
  /** Sessions that have received the newest message, by topic and session id. */
  readonly #followers = new Map<string, Map<number, ClientSession>>();
  /** A deploy can change it. */
  maxTopics: number;
  readonly #guarded: GuardedFollowers | undefined;

  constructor(egress: Egress, maxTopics: number, guarded?: GuardedFollowers) {
    this.#guarded = guarded;
    this.#egress = egress;
    this.maxTopics = maxTopics;
  }

  follow(session: ClientSession, topic: string, number: number, topics: Topics): void {
    this.#egress.identify();
    this.unfollow(session, topic);
    if (this.#guarded?.follow(session, topic, number)) {
      return;
    }
    const page = topics.page(topic, number, MAX_BATCH_LENGTH);
    this.#egress.sendTopicMessages(number > page.newest ? { ...page, unknownNumber: number } : page, [session]);
    const followers = this.#followers.get(topic) ?? new Map();
    // Subscriptions to unused topics are limited, because a client can send any names. Beyond the limit, messages are
    // only sent when the client polls, every few seconds.
    const hasRoom =
      followers.size > 0 ||
      topics.has(topic) ||
      (this.#followers.size < this.maxTopics && topic.length <= MAX_NAME_LENGTH);
    if (page.firstNumber + page.messages.length > page.newest && hasRoom) {
      this.#followers.set(topic, followers.set(session.id, session));
    }
  }

  unfollow(session: ClientSession, topic: string): void {
    this.#guarded?.unfollow(session, topic);
    const followers = this.#followers.get(topic);
    if (followers?.delete(session.id) && followers.size === 0) {
      this.#followers.delete(topic);
    }
  }

  /** Sends new messages to subscribers. `published` has the number of the last message before them for each topic. */
  publish(published: Iterable<readonly [topic: string, number: number]>, topics: Topics): void {
    for (const [topic, number] of published) {
      let followers = this.#followers.get(topic);
      // A new version of the service may have restricted the topic.
      if (followers !== undefined && this.#guarded?.turnsAway(topic, followers.values())) {
        this.#followers.delete(topic);
        followers = undefined;
      }
      const guarded = this.#guarded?.countOf(topic) ? this.#guarded : undefined;
      if (followers !== undefined || guarded !== undefined) {
        for (let last = number, newest = Infinity; last < newest;) {
          const page = topics.page(topic, last, MAX_BATCH_LENGTH);
          this.#egress.sendTopicMessages(page, followers?.values() ?? []);
          guarded?.publish(page);
          newest = page.newest;
          last = page.firstNumber + page.messages.length - 1;
        }
      }
    }
  }

  countOf(topic: string): number {
    return (this.#followers.get(topic)?.size ?? 0) + (this.#guarded?.countOf(topic) ?? 0);
  }

  /** Removes a closed session from all topics. */
  leave(session: ClientSession): void {
    this.#guarded?.leave(session);
    for (const topic of this.#followers.keys()) {
      this.unfollow(session, topic);
    }
  }

  clear(): void {
    this.#guarded?.clear();
    this.#followers.clear();
  }
}
