import { AeronError } from '../mod.ts';
import { callersOf, isOfLibrary, isOfNode } from './callers.ts';
import { type Advice, PROMISE_INSTEAD } from './refused-calls.ts';
import type { TimeZone } from './time-zone.ts';

/** A callback that runs on all members of a cluster, and must be deterministic. */
interface ReplicatedCallback {
  readonly name: string;
  /** Whether it belongs to a service of aeron-ts/kit, which gets other advice. */
  readonly isOfKit: boolean;
  /** The calls that are allowed to code in node_modules, which may then create promises too. */
  readonly allowedToLibraries?: RegExp;
  /** See `GuardState.libraryOutput`. Parts of the kit keep that of their callback. */
  readonly libraryOutput?: GuardState['libraryOutput'];
  /** If set, it gets the errors of refused calls, which then run. Promises are allowed. */
  readonly onRefusal?: (error: AeronError) => void;
  /** The promises created by the callback, each with the error that says where; undefined if there are none. */
  promises: Array<{ readonly promise: Promise<unknown>; readonly error: AeronError }> | undefined;
}

const LOADING_CALLS: RegExp = /^(new )?(Date|Intl|Math|Promise|performance|process\.(env|cwd))\b/;

/**
 * What libraries may do although a service may not: schedule work, and write to an open file. These calls return nothing that
 * differs between members. A logger makes them only when it is idle, so refusing them would fail a call on some members only.
 */
const OUTPUT_CALLS: RegExp =
  /^((timers\.)?set(Timeout|Interval|Immediate)|queueMicrotask|process\.nextTick|fs\.(writev?|fsync|fdatasync)(Sync)?)\(/;
const FOR_LIBRARIES: Exclude<Advice, string> = {
  clustered:
    'To log, use `cluster.log`. If the library only records a log line, a metric or a span, call it inside `unguarded`.',
  kit: 'To log, use `ctx.log`. If the library only records a log line, a metric or a span, call it inside `unguarded`.',
};

interface GuardState {
  /** The callback that is running; undefined outside of guarded callbacks. */
  running: ReplicatedCallback | undefined;
  /** The zone of date-times that name none; undefined for that of the machine. */
  timeZone?: TimeZone | undefined;
  /** The time that libraries get in the running handler. */
  clock?: { readonly now: number } | undefined;
  /** What a release that is loading gets in place of the machine's values. */
  loading?: { readonly env: Record<string, unknown>; randomCount: number } | undefined;
  /** Whether libraries may make the `OUTPUT_CALLS`. Entries from earlier versions of aeron-ts keep the refusal. */
  libraryOutput?: boolean | (() => boolean) | undefined;
  /** Whether a service may have started asynchronous work in this thread. */
  needsEventLoop?: boolean;
  /** Whether the functions of `Date` are replaced although there are no `users`. */
  hasDates?: boolean;
  refusal?: AeronError;
  /** The number of services of this thread that have a guard. */
  users: number;
  /** Restores the original functions when the last of these services has ended. */
  restore: (() => void) | undefined;
}

/** The state of this thread, shared with other copies of this package. */
export const guard = ((globalThis as Record<symbol, unknown>)[Symbol.for('aeron-ts.determinism-guard')] ??= {
  running: undefined,
  users: 0,
  restore: undefined,
} satisfies GuardState) as GuardState;

/**
 * Returns a function that calls `callback`, and throws an AeronError NOT_DETERMINISTIC inside it for calls such as
 * `Date.now()`. If the callback creates a promise, the error is thrown when it returns. Has an effect only while the
 * guard is installed (`installGuard`).
 * @param name the name of the callback in messages
 */
export function guarded<Given extends unknown[], Result>(
  name: string,
  callback: (...given: Given) => Result,
  libraryOutput: GuardState['libraryOutput'] = true,
): (...given: Given) => Result {
  return guardedAs({ name, isOfKit: false, promises: undefined, libraryOutput }, callback);
}

/** Guards the top-level code of a module. Libraries such as lodash read the clock or the environment there, to no effect. */
export function guardedLoad<Result>(name: string, load: () => Result): Result {
  return guardedAs({ name, isOfKit: true, promises: undefined, allowedToLibraries: LOADING_CALLS }, load)();
}

/** Runs the constructor or factory of a service, and reports the calls that a callback must not make. It refuses none. */
export function watchedConstruction<Result>(construct: () => Result, onRefusal: (error: AeronError) => void): Result {
  const name = 'the construction of the service';
  return guardedAs(
    { name, isOfKit: false, promises: undefined, allowedToLibraries: LOADING_CALLS, onRefusal },
    construct,
  )();
}

function guardedAs<Given extends unknown[], Result>(
  replicated: ReplicatedCallback,
  callback: (...given: Given) => Result,
): (...given: Given) => Result {
  return (...given) => {
    const { running: outer, timeZone, clock, loading } = guard;
    guard.clock = undefined;
    guard.timeZone = replicated.isOfKit ? timeZone : undefined;
    guard.running = replicated;
    guard.libraryOutput = replicated.libraryOutput ?? guard.libraryOutput;
    try {
      const result = callback(...given);
      if (replicated.promises !== undefined && !(result instanceof Promise)) {
        throw replicated.promises[0]!.error;
      }
      return result;
    } finally {
      if (replicated.promises !== undefined) {
        forgetPromises(replicated);
      }
      guard.running = outer;
      guard.clock = clock;
      guard.loading = loading; // A time limit may have interrupted a load.
      guard.timeZone = timeZone;
    }
  };
}

/**
 * Wraps a function of a service of aeron-ts/kit, which runs as a part of a guarded callback. Its errors have its own name
 * and the advice for the kit, and it throws for its promises when it returns. Has no effect within a callback without a guard.
 */
export function guardedPart<Given extends unknown[], Result>(
  name: string,
  part: (...given: Given) => Result,
): (...given: Given) => Result {
  const inner = guardedAs({ name, isOfKit: true, promises: undefined }, part);
  return (...given) => (guard.running === undefined ? part(...given) : inner(...given));
}

/** Makes the rest of the running callback, and its parts, read date-times without a zone in this one. */
export function useTimeZone(zone: TimeZone | undefined): void {
  if (guard.running !== undefined) {
    guard.timeZone = zone;
  }
}

/** Lets libraries read this clock, and local time, for the rest of the running part. */
export function useClock(clock: { readonly now: number }): void {
  if (guard.running !== undefined) {
    guard.clock = clock;
  }
}

/** Sets `libraryOutput` for the rest of the running callback. */
export function allowLibraryOutput(isAllowed: boolean): void {
  guard.libraryOutput = isAllowed;
}

/** Whether the thread must run its event loop, so that the work which services have started gets done. */
export function needsEventLoop(): boolean {
  return guard.needsEventLoop === true;
}

/** Like `useTimeZone`, for code outside guarded callbacks. Has an effect only while the guard is installed. */
export function inTimeZone<Result>(zone: TimeZone | undefined, action: () => Result): Result {
  const outer = guard.timeZone;
  guard.timeZone = zone;
  try {
    return action();
  } finally {
    guard.timeZone = outer;
  }
}

/**
 * Calls `action` without the guard, and returns its result. Use it for code that never affects the state of a service,
 * such as logs and metrics: `unguarded(() => latencies.record(performance.now() - begin))`. Asynchronous work
 * that it starts runs between two callbacks.
 */
export function unguardedWork<Given extends unknown[], Result>(
  action: (...given: Given) => Result,
  ...given: Given
): Result {
  guard.needsEventLoop = true;
  return unguarded(action, ...given);
}

/** Like `unguardedWork`, for the synchronous code of this package. */
export function unguarded<Given extends unknown[], Result>(
  action: (...given: Given) => Result,
  ...given: Given
): Result {
  const { running: outer, timeZone } = guard;
  guard.running = undefined;
  guard.timeZone = undefined;
  try {
    return action(...given);
  } finally {
    guard.running = outer;
    guard.timeZone = timeZone;
  }
}

/**
 * @param above the function that was called instead of the refused one
 * @throws AeronError NOT_DETERMINISTIC unless Node.js itself made the call, such as for `console.log`
 */
export function refuse(
  call: string,
  instead: Advice,
  above: unknown,
  isRefusedToNode = false,
  given?: unknown[],
): void {
  const callers = unguarded(callersOf, above); // Formatting a stack trace may read source maps, so it runs without the guard.
  if (OUTPUT_CALLS.test(call) && (isOfNode(callers[0]) || (isOfLibrary(callers[0]) && allowsOutput()))) {
    guard.needsEventLoop ||= isOfLibrary(callers.find((each) => !isOfNode(each)));
  } else if ((isRefusedToNode || !isOfNode(callers[0])) && !isAllowedToLibrary(call, callers)) {
    const error = notDeterministic(`${call} was called`, instead, callers, above);
    const { onRefusal } = guard.running!;
    if (onRefusal === undefined) {
      guard.refusal = error;
      emptyPool(given?.[0], callers);
      throw error;
    }
    onRefusal(error);
  }
}

/** Returns the error of the latest refused call, even if its caller has caught it. */
export function lastRefusal(): AeronError | undefined {
  return guard.refusal;
}

/** Records a promise. An error thrown while a promise is created would end the process. */
export function notePromise(promise: Promise<unknown>): void {
  const { running } = guard;
  if (running !== undefined && running.onRefusal === undefined) {
    const callers = unguarded(callersOf, notePromise);
    if (!isAllowedToLibrary('Promise', callers)) {
      const error = notDeterministic('a promise was made', PROMISE_INSTEAD, callers, notePromise);
      (running.promises ??= []).push({ promise, error });
    }
  }
}

function allowsOutput(): boolean {
  const { libraryOutput } = guard;
  return typeof libraryOutput === 'function' ? unguarded(libraryOutput) : libraryOutput === true;
}

/** nanoid fills a pool at its first call. If the pool kept its length, later calls would pass, and return empty ids. */
function emptyPool(pool: unknown, callers: readonly string[]): void {
  const caller = callers.find((each) => !isOfNode(each)) ?? '';
  if (pool instanceof Uint8Array && /node_modules[\\/]nanoid[\\/]/.test(caller) && allowsOutput()) {
    Object.defineProperty(pool, 'length', { value: 0 });
  }
}

function isAllowedToLibrary(call: string, callers: readonly string[]): boolean {
  const caller = callers.find((each) => !isOfNode(each)) ?? '';
  return guard.running?.allowedToLibraries?.test(call) === true && isOfLibrary(caller);
}

function notDeterministic(what: string, instead: Advice, callers: readonly string[], above: unknown): AeronError {
  const own = callers.filter((caller) => !isOfNode(caller));
  const user = own.find((caller) => !isOfLibrary(caller));
  const places = [...new Set([own[0], user])].filter((place) => place !== undefined);
  const { name, isOfKit } = guard.running!;
  const advice = [instead, ...(isOfLibrary(own[0]) ? [FOR_LIBRARIES] : [])]
    .map((each) => (typeof each === 'string' ? each : each[isOfKit ? 'kit' : 'clustered']))
    .join(' ');
  const error = new AeronError(
    'NOT_DETERMINISTIC',
    `${what} in ${name}${places.map((place, i) => `${i === 0 ? ', by' : ', for'} ${place}`).join('')}: ` +
      `the members of the cluster would diverge. ${advice}`,
  );
  Error.captureStackTrace?.(error, above as () => void);
  return error;
}

/**
 * Marks the promises as handled. The callback reports the refused calls, so a rejection must not end the process too.
 */
function forgetPromises(callback: ReplicatedCallback): void {
  guard.running = undefined; // `catch` creates promises as well.
  for (const { promise } of callback.promises!) {
    promise.catch(() => {});
  }
  callback.promises = undefined;
}
