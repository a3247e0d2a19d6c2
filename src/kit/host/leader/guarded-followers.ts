import type { ClientSession } from '../../../cluster/service/mod.ts';
import { unitsPerMs } from '../cluster-timers.ts';
import type { LogEntry } from '../machine/handler-context.ts';
import { isRestricted, type RuleLimit, refusedPage, TopicView, WITHHELD } from '../machine/topic-access.ts';
import type { TopicPage } from '../machine/topics.ts';
import type { HostParts } from '../parts.ts';
import { type Egress, MAX_BATCH_LENGTH } from './egress.ts';

/** The memory for subscriptions, in bytes. Beyond it, messages are only sent when the client polls, every few seconds. */
const MAX_LENGTH = 64 * 1024 ** 2;
const OVERHEAD = 500;
/** The maximum number of withheld messages that a subscriber has not been told about. */
const MAX_UNTOLD = 256;

interface Subscription {
  readonly session: ClientSession;
  readonly view: TopicView;
  /** The number of the last message in the pages that were sent. */
  told: number;
  /** The number of the last message that the rule was applied to. */
  checked: number;
}

/** The subscriptions to topics with access rules: one for each session, topic and user. See `Followers`. */
export class GuardedFollowers {
  readonly #p: HostParts;
  readonly #egress: Egress;
  readonly #limit: RuleLimit;
  /** By session id and subscription name. */
  readonly #bySession = new Map<number, Map<string, Subscription>>();
  readonly #byTopic = new Map<string, Set<Subscription>>();
  #length = 0;

  constructor(parts: HostParts, egress: Egress, limit: RuleLimit) {
    this.#limit = limit;
    this.#p = parts;
    this.#egress = egress;
  }

  /** Answers a `Follow`. Returns false instead if it has the plain name of a public topic. */
  follow(session: ClientSession, name: string, number: number): boolean {
    const view = TopicView.of(name, session.encodedPrincipal, this.#limit);
    if (view === undefined) {
      return this.turnsAway(name, [session], session.encodedPrincipal);
    }
    const { core } = this.#p.upgrade;
    const page = view.filter(
      core.topics.page(view.topic, number, MAX_BATCH_LENGTH),
      core,
      this.#entry(),
      this.#p.report,
    );
    this.#egress.sendTopicMessages(number > page.newest ? { ...page, unknownNumber: number } : page, [session]);
    const isAtEnd = page.firstNumber + page.messages.length > page.newest;
    if (page.refusal === undefined && isAtEnd && this.#length < MAX_LENGTH) {
      const subscription = { session, view, told: page.newest, checked: page.newest };
      this.#bySession.set(session.id, (this.#bySession.get(session.id) ?? new Map()).set(name, subscription));
      this.#byTopic.set(view.topic, (this.#byTopic.get(view.topic) ?? new Set()).add(subscription));
      this.#length += lengthOf(name);
    }
    return true;
  }

  /** If a topic is restricted, tells the sessions that use its plain name, and returns true. */
  turnsAway(topic: string, sessions: Iterable<ClientSession>, principal?: Uint8Array): boolean {
    if (!isRestricted(this.#p.upgrade.core.service, topic, principal)) {
      return false;
    }
    this.#egress.sendTopicMessages(refusedPage(topic, 'restricted'), sessions);
    return true;
  }

  unfollow(session: ClientSession, name: string): void {
    const ofSession = this.#bySession.get(session.id);
    const subscription = ofSession?.get(name);
    if (subscription === undefined) {
      return;
    }
    const { topic } = subscription.view;
    ofSession?.delete(name);
    this.#byTopic.get(topic)?.delete(subscription);
    if (this.countOf(topic) === 0) {
      this.#byTopic.delete(topic);
    }
    this.#length -= lengthOf(name);
  }

  /** Sends a page of new messages. A subscriber who may see none of them is skipped until it lags far behind. */
  publish(page: TopicPage): void {
    const { core } = this.#p.upgrade;
    const entry = this.#entry();
    const last = page.firstNumber + page.messages.length - 1;
    // The subscriber's place must stay in the history, or it would get a gap after a failover.
    const maxUntold = Math.min(MAX_UNTOLD, (page.newest - page.oldest) / 2);
    for (const subscription of this.#byTopic.get(page.topic) ?? []) {
      const { session, view, told } = subscription;
      const own = view.filter(page, core, entry, this.#p.report);
      // Messages that left the history before they were checked are a gap.
      const isContinuous = subscription.checked === page.firstNumber - 1;
      subscription.checked = last;
      if (own.refusal !== undefined) {
        this.#egress.sendTopicMessages(own, [session]);
        this.unfollow(session, own.topic);
      } else if (!isContinuous || last - told > maxUntold || own.messages.some((message) => message !== WITHHELD)) {
        this.#egress.sendTopicMessages(isContinuous ? withheldSince(told, own) : own, [session]);
        subscription.told = last;
      }
    }
  }

  countOf(topic: string): number {
    return this.#byTopic.get(topic)?.size ?? 0;
  }

  leave(session: ClientSession): void {
    for (const name of this.#bySession.get(session.id)?.keys() ?? []) {
      this.unfollow(session, name);
    }
    this.#bySession.delete(session.id);
  }

  clear(): void {
    this.#bySession.clear();
    this.#byTopic.clear();
    this.#length = 0;
  }

  #entry(): LogEntry {
    const { cluster } = this.#p;
    return { position: cluster.logPosition, nowMs: Number(cluster.time / unitsPerMs(cluster)), isLeader: true };
  }
}

/** Extends a page backwards by the withheld messages after `number`. */
function withheldSince(number: number, page: TopicPage): TopicPage {
  const firstNumber = number + 1;
  const messages = new Array<Uint8Array>(page.firstNumber - firstNumber).fill(WITHHELD).concat(page.messages);
  return { ...page, firstNumber, oldest: Math.min(page.oldest, firstNumber), messages };
}

/** The user is kept three times: in the name, decoded and validated. */
function lengthOf(name: string): number {
  return OVERHEAD + 3 * name.length;
}
