import { messageOf, printable } from '../../agrona/internal.ts';
import type { Caller } from '../definition/mod.ts';
import { clientNameIn, decode, OutcomeCode } from '../encoding/mod.ts';
import { mayActAs, placeOf } from '../host/mod.ts';
import { NO_VALUE } from '../state/mod.ts';
import type { Answer, Call, Change, Moment, Output } from './results.ts';
import { LONG, SHORT, showValue } from './show-value.ts';
import { isObject, type Values } from './values.ts';

const MAX_NAME_LENGTH = 200;

/** How much of a call is described: the number of its changes, and the length of the text of each value. */
export interface Detail {
  readonly maxChanges: number;
  readonly maxLength: number;
}

/** The detail of a call in a list, and of one that stands alone. */
export const BRIEF: Detail = { maxChanges: 20, maxLength: SHORT };
export const FULL: Detail = { maxChanges: 10_000, maxLength: LONG };

/** Describes a difference between two values. */
export function changeOf(values: Values, path: string, before: unknown, after: unknown, maxLength: number): Change {
  return {
    path,
    ...(before !== NO_VALUE && { before: showValue(values, before, maxLength) }),
    ...(after !== NO_VALUE && { after: showValue(values, after, maxLength) }),
  };
}

/** What is known about a call when its handler has ended. */
export interface CallFacts extends Moment {
  /** Its index among the calls of its message. */
  readonly index: number;
  /** Any value, if the call is malformed. */
  readonly name: unknown;
  /** Undefined for a timer. */
  readonly caller: Caller | undefined;
  /** Whether it is the outcome handler of an effect, which has no caller either. */
  readonly isOfEffect?: boolean;
  readonly responseChannel: string | undefined;
  readonly input: () => unknown;
  readonly outcome: Uint8Array;
  /** What the handler has thrown, which the outcome does not say. */
  readonly error: unknown;
}

export type EncodedOutput = readonly [kind: Output['kind'], name: string, encoded: Uint8Array];

/** A call that was applied. Most of them are never shown, so their text is made as late as possible. */
export class AppliedCall {
  readonly facts: CallFacts;
  changeCount = 0;
  outputs: readonly EncodedOutput[] | undefined;
  readonly #values: Values;
  readonly #detail: Detail;
  readonly #changes: Array<Change | readonly [path: string, before: unknown, after: unknown]> = [];

  constructor(facts: CallFacts, values: Values, detail: Detail) {
    this.facts = facts;
    this.#values = values;
    this.#detail = detail;
  }

  /** Adds a change. Objects are formatted at once, because later calls may change them. */
  addChange(path: string, before: unknown, after: unknown): void {
    if (this.changeCount++ < this.#detail.maxChanges) {
      const change = [path, before, after] as const;
      this.#changes.push(isObject(before) || isObject(after) ? this.#changeOf(change) : change);
    }
  }

  describe(): Call {
    const { position, timeMs, index, name, caller, input } = this.facts;
    return {
      id: placeOf(position, index),
      position,
      timeMs,
      kind: this.facts.isOfEffect ? 'outcome' : caller === undefined ? 'timer' : 'command',
      name: typeof name === 'string' ? printable(name.slice(0, MAX_NAME_LENGTH)) : '(malformed)',
      ...(caller !== undefined && { caller: this.#describeCaller(caller) }),
      input: showValue(this.#values, input(), this.#detail.maxLength),
      answer: this.#describeAnswer(),
      changes: this.#changes.map((change) => ('path' in change ? change : this.#changeOf(change))),
      moreChanges: this.changeCount - this.#changes.length,
      ...(this.outputs && {
        outputs: this.outputs.slice(0, this.#detail.maxChanges).map(([kind, title, encoded]) => ({
          kind,
          name: printable(String(title).slice(0, MAX_NAME_LENGTH)),
          value: showValue(this.#values, decode(encoded), this.#detail.maxLength),
        })),
      }),
    };
  }

  #changeOf(change: readonly [string, unknown, unknown]): Change {
    return changeOf(this.#values, ...change, this.#detail.maxLength);
  }

  #describeCaller({ clientId, principal, user }: Caller): NonNullable<Call['caller']> {
    const name = clientNameIn(this.facts.responseChannel ?? '');
    return {
      clientId,
      ...(name !== undefined && { name: printable(name) }),
      // A client that may not speak for users must not be able to put their names into the history.
      ...(user && mayActAs('gateway', principal) && { user: printable(user.id) }),
      ...(principal.length > 0 && { principal: printable(new TextDecoder().decode(principal)) }),
    };
  }

  #describeAnswer(): Answer {
    const { outcome, error } = this.facts;
    const { maxLength } = this.#detail;
    const [kind, content] = decode(outcome) as [number, unknown];
    if (kind === OutcomeCode.RESULT) {
      return { kind: 'result', value: showValue(this.#values, content, maxLength) };
    }
    const [given, details] = content as [string, unknown];
    const code = printable(given.slice(0, MAX_NAME_LENGTH));
    if (kind === OutcomeCode.REJECTION) {
      return { kind: 'rejection', code, details: showValue(this.#values, details, maxLength) };
    }
    const message = code === 'HANDLER_FAILED' && error !== undefined ? messageOf(error) : String(details);
    return { kind: 'failure', code, message: printable(message.slice(0, 2 * maxLength)) };
  }
}
