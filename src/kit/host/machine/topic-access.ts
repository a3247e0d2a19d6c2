import { useClock } from '../../../platform/guard/mod.ts';
import type { AeronError } from '../../../platform/mod.ts';
import { type AnyService, type Caller, isPublic, Rejection, type Topic, type User } from '../../definition/mod.ts';
import { decode, EFFECTS, encodeList, parseSubscription, type TopicRefusal } from '../../encoding/mod.ts';
import { refuseDeclarations } from '../../table/mod.ts';
import { AccessDenied, admit, isGranted, mayActAs, ruleOf } from './access.ts';
import type { Question } from './answers.ts';
import { HandlerContext, type LogEntry } from './handler-context.ts';
import { outcomeOfError, partOf } from './handlers.ts';
import type { ServiceCore } from './service-core.ts';
import type { TopicPage } from './topics.ts';

export type GuardedPage = TopicPage & { readonly refusal?: TopicRefusal };

/** Runs an access rule, possibly twice, and throws if it takes too long. */
export type RuleLimit = (asked: Pick<Question, 'name' | 'input' | 'caller'>, rule: () => void) => void;

/** Replaces a message that a subscriber may not see. */
export const WITHHELD = encodeList([]);

/** All subscribers are checked against the same page in turn, which is decoded only once. */
const decodedPages = new WeakMap<TopicPage, readonly unknown[]>();

function declared({ topics }: AnyService, name: string): Topic | undefined {
  return Object.hasOwn(topics, name) ? topics[name] : undefined;
}

/**
 * Whether a topic can only be followed under a `subscriptionName`. Effect workers keep the plain name of their wake-up topic,
 * because a leader of an earlier release would refuse the other.
 * @param principal of a new subscriber
 */
export function isRestricted(service: AnyService, name: string, principal?: Uint8Array): boolean {
  return name === EFFECTS
    ? principal !== undefined && !mayActAs('worker', principal)
    : !isPublic(service, declared(service, name));
}

export function refusedPage(topic: string, refusal: TopicRefusal): GuardedPage {
  return { topic, firstNumber: 1, oldest: 1, newest: 0, messages: [], refusal };
}

/** A topic as one caller may see it. */
export class TopicView {
  readonly topic: string;
  readonly #name: string;
  readonly #caller: Caller;
  readonly #limit: RuleLimit;
  /** The version of the service that has admitted the caller. */
  #admittedBy: AnyService | undefined;
  #user: User | undefined;

  private constructor(name: string, topic: string, caller: Caller, limit: RuleLimit) {
    this.#limit = limit;
    this.topic = topic;
    this.#name = name;
    this.#caller = caller;
  }

  /** Returns undefined unless the name is a `subscriptionName`. */
  static of(name: string, principal: Uint8Array, limit: RuleLimit = (_asked, rule) => rule()): TopicView | undefined {
    const parsed = parseSubscription(name);
    return parsed && new TopicView(name, parsed.topic, { clientId: 0, principal, user: parsed.user }, limit);
  }

  /** Applies the access rule to a page. If the rule throws, the error is reported and the subscription is refused. */
  filter(page: TopicPage, core: ServiceCore, entry: LogEntry, report: (error: AeronError) => void): GuardedPage {
    try {
      const visible = this.#visible(page, core, entry);
      const messages = page.messages.map((message, i) => (visible?.[i] === false ? WITHHELD : encodeList([message])));
      return { ...page, topic: this.#name, messages };
    } catch (thrown) {
      const error = Rejection.is(thrown) ? new AccessDenied('FORBIDDEN_CALL', thrown.code) : thrown;
      const outcome = outcomeOfError(`topic '${this.topic}' of service '${core.service.name}'`, error, report);
      return refusedPage(this.#name, (decode(outcome) as [number, TopicRefusal])[1]);
    }
  }

  /** Returns undefined if all messages are visible. */
  #visible(page: TopicPage, core: ServiceCore, entry: LogEntry): readonly boolean[] | undefined {
    if (this.topic === EFFECTS) {
      throw new AccessDenied(
        'FORBIDDEN_CALL',
        'it is only for effect workers; use a key from `aeron credentials create <name> --role worker`',
      );
    }
    const { service, state } = core;
    const topic = declared(service, this.topic);
    if (this.#admittedBy !== service) {
      this.#user = this.#limited(service, () => admit(service, ruleOf(service, topic), this.#caller));
      this.#admittedBy = service;
    }
    const when = topic?.when;
    if (when === undefined) {
      return undefined;
    }
    const messages = decodedPages.get(page) ?? page.messages.map((message) => decode(message));
    decodedPages.set(page, messages);
    const context = new HandlerContext(core, entry, 0, this.#caller, true);
    context.user = this.#user;
    core.callLog.begin(`topic '${this.topic}'`, entry, true);
    refuseDeclarations(service.state, state.rules);
    try {
      return this.#limited(service, () => {
        useClock(context);
        state.rollback(); // An interrupted attempt may precede this one.
        return state.query((readable) => messages.map((message) => isGranted(when(readable, message, context))));
      });
    } finally {
      refuseDeclarations(undefined);
      state.rollback();
    }
  }

  #limited<Result>(service: AnyService, rule: () => Result): Result {
    let result!: Result;
    this.#limit({ name: `topic ${this.topic}`, input: undefined, caller: this.#caller }, () => {
      result = partOf(service, `topic ${this.topic}`, rule)();
    });
    return result;
  }
}

/** Returns a page for a subscriber of a standby. */
export function guardedPage(
  core: ServiceCore,
  { topic, number, principal = new Uint8Array() }: { topic: string; number: number; principal?: Uint8Array },
  entry: LogEntry,
  maxLength: number,
  limit?: RuleLimit,
): GuardedPage {
  const view = TopicView.of(topic, principal, limit);
  const page = core.topics.page(view?.topic ?? topic, number, maxLength);
  if (view !== undefined) {
    return view.filter(page, core, entry, () => {});
  }
  return isRestricted(core.service, topic, principal) ? refusedPage(topic, 'restricted') : page;
}
