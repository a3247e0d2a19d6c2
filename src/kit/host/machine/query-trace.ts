import { useClock } from '../../../platform/guard/mod.ts';
import { type AnyHandler, type Context, TOPIC_CURSOR } from '../../definition/mod.ts';
import { bytesKey, decode, encode } from '../../encoding/mod.ts';
import { Reads, type TrackedState } from '../../state/mod.ts';
import { withUnreadRows } from './returned-range.ts';

type Handle = (state: unknown, input: unknown, context: Context) => unknown;
type Packed = [outcome: Uint8Array, fields: string[] | undefined, readsTime: boolean, sharedInput: string | undefined];

let current: QueryTrace | undefined;

/**
 * Records what one run of a live query depends on. The access rule is recorded apart from the handler, so that users can
 * share the result of the handler while each is checked by the rule.
 */
export class QueryTrace {
  readonly ruleReads = new Reads();
  readonly reads = new Reads();
  readsTime = false;
  /** The input as the handler got it, if other callers may use the result. A rule or validator may have changed it. */
  sharedInput: string | undefined;
  /** Whether the handler was left out, because its result is known. */
  isSkipped = false;
  #state: TrackedState<unknown> | undefined;
  readonly #knownInput: string | undefined;

  /** @param knownInput the `sharedInput` of an earlier run whose result is still valid */
  constructor(knownInput?: string) {
    this.#knownInput = knownInput;
  }

  /** Wraps queries so that they report to the trace during which they run. Their results must go straight to the encoder. */
  static wrap(queries: Readonly<Record<string, AnyHandler>>): Record<string, AnyHandler> {
    const handler =
      (handle: Handle): Handle =>
      (state, input, context) =>
        current === undefined ? handle(state, input, context) : current.#handle(handle, state, input, context);
    const rule =
      <Result>(when: (state: unknown, input: unknown, context: Context) => Result) =>
      (state: unknown, input: unknown, context: Context) =>
        when(state, input, current === undefined ? context : current.#observed(context, current.ruleReads));
    const wrapped = (query: AnyHandler): AnyHandler =>
      typeof query === 'function'
        ? handler(withUnreadRows(query))
        : Object.assign(inheriting(query), {
            handle: handler(withUnreadRows(query.handle).bind(query)),
            ...(query.access !== undefined && query.when !== undefined && { when: rule(query.when.bind(query)) }),
          });
    return Object.fromEntries(Object.entries(queries).map(([name, query]) => [name, wrapped(query)]));
  }

  during<Result>(state: TrackedState<unknown>, run: () => Result): Result {
    this.#state = state;
    current = this;
    this.#state.recordReads(this.ruleReads);
    try {
      return run();
    } finally {
      current = undefined;
      this.#state.recordReads(undefined);
    }
  }

  /** Encodes the trace of a copy with its outcome. Objects have no identity across threads, so only fields remain. */
  pack(outcome: Uint8Array): Uint8Array {
    const [ofRule, own] = [this.ruleReads.fields.names, this.reads.fields.names];
    return encode([outcome, ofRule && own && [...ofRule, ...own], this.readsTime, this.sharedInput] satisfies Packed);
  }

  /** Takes over the trace of a copy, and returns its outcome. */
  unpack(packed: Uint8Array): Uint8Array {
    const [outcome, fields, readsTime, sharedInput] = decode(packed) as Packed;
    this.reads.places = undefined;
    this.reads.fields.names = fields && new Set(fields);
    this.readsTime = readsTime;
    this.sharedInput = sharedInput;
    return outcome;
  }

  #handle(handle: Handle, state: unknown, input: unknown, context: Context): unknown {
    this.sharedInput = keyOfInput(input);
    this.isSkipped = this.sharedInput !== undefined && this.sharedInput === this.#knownInput;
    this.#state?.recordReads(this.reads);
    return this.isSkipped ? undefined : handle(state, input, this.#observed(context, this.reads));
  }

  #observed(context: Context, reads: Reads): Context {
    const observed = new Proxy(context, {
      get: (target, name) => {
        if (name === 'now') {
          this.readsTime = true;
        } else if (name !== 'log') {
          this.sharedInput = undefined;
        }
        const value = Reflect.get(target, name);
        if (name === TOPIC_CURSOR) {
          return (topic: string) => {
            reads.addExternal(topicField(topic));
            return value.call(target, topic);
          };
        }
        return typeof value === 'function' ? value.bind(target) : value;
      },
    });
    useClock(observed);
    return observed;
  }
}

/** Copies a handler, which may be an instance of a class. */
function inheriting<Handler extends object>(handler: Handler): Handler {
  return Object.assign(Object.create(Object.getPrototypeOf(handler)), handler);
}

/** The name of a topic among the fields that a query can read. */
export function topicField(topic: string): string {
  return `topic ${topic}`;
}

/** Returns undefined if the input is not plain data, which a validator may return. */
export function keyOfInput(input: unknown): string | undefined {
  try {
    return bytesKey(encode(input));
  } catch {
    return undefined;
  }
}
