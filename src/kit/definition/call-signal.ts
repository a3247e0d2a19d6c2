import type { CallOptions } from './service-client.ts';

/** The part of an `AbortSignal` that a call needs. */
export interface CallSignal {
  readonly aborted: boolean;
  readonly reason: unknown;
  throwIfAborted(): void;
  addEventListener(type: 'abort', listener: () => void, options?: { once: true }): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}

export type LightCallOptions = Omit<CallOptions, 'signal'> & {
  readonly signal?: CallSignal;
  /**
   * For a client that is shared by independent callers: this command waits for no earlier query, and this query may see later
   * commands instead of delaying them or failing. Among themselves, such calls are sent in the order in which they were made.
   * Those of one turn of the event loop share messages, but a query never shares one with a command.
   */
  readonly isUnordered?: boolean;
  /** Whether this unordered command may also be sent before earlier unordered queries, because none is from its caller. */
  readonly isIndependent?: boolean;
  /** Like `deadline`, for a caller that has a signal and its own timer. */
  readonly timeLeftMs?: number | undefined;
  /** Whether the signal hides no deadline, so that the call is not shed when others time out. */
  readonly isPatient?: boolean;
  /** Whether the caller only writes the result as JSON, so that it may get a `JsonText` instead. */
  readonly acceptsJson?: boolean;
};
type LightMethod = (input: unknown, options?: LightCallOptions) => Promise<unknown>;

const lightMethods = new WeakSet<object>();

/** Marks a method of a client as accepting any `CallSignal`. A program's wrapper around it still gets an `AbortSignal`. */
export function lightMethod(method: LightMethod): LightMethod {
  lightMethods.add(method);
  return method;
}

export function isLightMethod(method: object): method is LightMethod {
  return lightMethods.has(method);
}
