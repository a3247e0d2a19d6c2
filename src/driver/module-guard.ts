import { AeronError, type ErrorHandler, messageOf } from '../agrona/internal.ts';

interface Results {
  number: number;
  boolean: boolean;
}

type Method<Args extends unknown[]> = ((...args: Args) => unknown) | undefined;

/**
 * Calls a supplier from the options. Returns undefined if it declines.
 * @param methods the result must have at least one of them
 * @throws AeronError MODULE_FAILED
 */
export function supply<T>(subject: string, methods: (keyof T)[], supplier: () => T | undefined): T | undefined {
  try {
    const supplied = synchronous(supplier());
    if (supplied !== undefined && !methods.some((name) => typeof supplied?.[name] === 'function')) {
      throw new Error(`its supplier must return an object with the method ${methods.join(' or ')}`);
    }
    return supplied;
  } catch (cause) {
    throw new AeronError('MODULE_FAILED', `${subject} could not be created: ${messageOf(cause)}`, { cause });
  }
}

/** @throws Error for a promise, whose rejection would otherwise end the process */
export function synchronous<T>(result: T): T {
  if (result instanceof Promise) {
    result.catch(() => {});
    throw new Error('it returned a promise, but must be synchronous');
  }
  return result;
}

/** Splits the value of `fc` or `cc`. */
export function splitStrategy(value: string | undefined): { name: string | undefined; args: string[] } {
  const [name, ...args] = value?.split(',') ?? [];
  return { name, args };
}

/** Calls the methods of a user's object. A call that fails has no effect, and is reported once for each method. */
export class ModuleGuard {
  readonly #subject: string;
  readonly #target: object;
  readonly #onError: ErrorHandler;
  readonly #reported = new Set<unknown>();

  constructor(subject: string, target: object, onError: ErrorHandler) {
    this.#subject = subject;
    this.#target = target;
    this.#onError = onError;
  }

  /** Returns undefined if the method is missing, throws, or returns another type. */
  ask<Type extends keyof Results, Args extends unknown[]>(
    type: Type | undefined,
    method: Method<Args>,
    ...args: Args
  ): Results[Type] | undefined {
    if (!method) {
      return undefined;
    }
    try {
      const result = synchronous(method.apply(this.#target, args));
      if (type !== undefined && (typeof result !== type || Number.isNaN(result))) {
        throw new Error(`it returned ${String(result)} (${typeof result}), but must return a valid ${type}`);
      }
      return result as Results[Type];
    } catch (cause) {
      if (!this.#reported.has(method)) {
        this.#reported.add(method);
        const problem =
          typeof method === 'function'
            ? `failed in ${method.name}: ${messageOf(cause)}`
            : `has the value ${String(method)} in place of a method`;
        this.#onError(new AeronError('MODULE_FAILED', `${this.#subject} ${problem}`, { cause }));
      }
      return undefined;
    }
  }

  tell<Args extends unknown[]>(method: Method<Args>, ...args: Args): void {
    this.ask(undefined, method, ...args);
  }
}
