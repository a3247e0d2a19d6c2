import { guard, notePromise, refuse } from './guarded.ts';
import { builtin, hookPromises, syncNamedImports } from './node-hooks.ts';
import { ENVIRONMENT_INSTEAD, REFUSED_CALLS, type RefusedCalls } from './refused-calls.ts';
import { isAvailable, isGranted, SUBSTITUTES, type Substitute } from './substitutes.ts';
import { RELEASE_ZONE } from './time-zone.ts';
import { dateArgumentIn, ZONED_CALLS, type ZonedCall } from './zoned-dates.ts';

type AnyFunction = (...given: unknown[]) => unknown;
type Properties = Record<string, unknown>;

/** The parts of Node.js that the guard uses; all of them are undefined in browsers. */
interface NodeProcess {
  env?: Properties;
}

/** The replacements of functions and of the environment, by their originals. */
const replacements = new WeakMap<object, object>();
/** The originals of the replacements. */
const originals = new WeakMap<object, object>();

/** Variables that libraries read frequently, and that do not differ between members. */
const HARMLESS_VARIABLES: ReadonlySet<unknown> = new Set(['NODE_ENV']);

/**
 * Replaces the refused functions in this thread, unless another service has already done so. Outside of `guarded`
 * callbacks, they behave as before. Returns a function that restores the originals when the last service has ended.
 */
export function installGuard(): () => void {
  if (guard.users++ === 0) {
    guard.restore = replaceAll();
  }
  let isInstalled = true;
  return () => {
    if (isInstalled) {
      isInstalled = false;
      if (--guard.users === 0) {
        guard.restore!();
        guard.hasDates = false;
      }
    }
  };
}

/** Makes `guard.timeZone` effective in a thread that has no guard. */
export function replaceDates(): void {
  if (guard.users === 0 && !guard.hasDates) {
    guard.hasDates = true;
    replaceCalls('Date');
  }
}

/** Replaces the refused functions whose names have this beginning, and those that depend on the zone. */
function replaceCalls(beginning: string): ReplacedProperties {
  const replaced = new ReplacedProperties();
  for (const refused of REFUSED_CALLS) {
    for (const call of refused.calls.split(' ').filter((each) => each.startsWith(beginning))) {
      const [, module, path] = /^(?:node:([^.]+)\.)?(.+)$/.exec(call)!;
      const names = path!.split('.');
      const owner = names.slice(0, -1).reduce<unknown>(propertyOf, module === undefined ? globalThis : builtin(module));
      if (owner !== undefined) {
        const prefix = call.replace('node:', '').slice(0, -names.at(-1)!.length);
        replaced.add(owner as Properties, names.at(-1)!, prefix, refused);
      }
    }
  }
  for (const [path, call] of Object.entries(ZONED_CALLS)) {
    const names = path.split('.');
    const name = names.pop()!;
    const owner = names.reduce<unknown>(propertyOf, Date) as Properties;
    const value = replacementOf(owner[name] as AnyFunction, (original) => zonedFunction(original, call));
    replaced.set(owner, name, { value });
  }
  return replaced;
}

function replaceAll(): () => void {
  const { process } = globalThis as { process?: NodeProcess };
  const replaced = replaceCalls('');
  if (process?.env !== undefined) {
    replaced.set(process as Properties, 'env', { value: replacementOf(process.env, guardedEnvironment) });
  }
  syncNamedImports();
  const endHook = hookPromises(notePromise);
  return () => {
    endHook?.();
    replaced.undo();
    syncNamedImports();
  };
}

function propertyOf(owner: unknown, name: string): unknown {
  return (owner as Properties | undefined)?.[name];
}

/** Returns the replacement of a function or object while the guard is installed. It is always the same one. */
function replacementOf<Value extends object>(value: Value, guardedForm: (original: Value) => Value): Value {
  if (originals.has(value)) {
    return value;
  }
  let replacement = replacements.get(value);
  if (replacement === undefined) {
    replacement = guardedForm(value);
    replacements.set(value, replacement);
    originals.set(replacement, value);
  }
  return replacement as Value;
}

/** Properties that the guard has replaced. */
class ReplacedProperties {
  readonly #undo: Array<() => void> = [];

  /** @param name the name of a function, or the beginning of names with '*' after it */
  add(owner: Properties, name: string, prefix: string, refused: RefusedCalls): void {
    const names = name.endsWith('*')
      ? Object.getOwnPropertyNames(owner).filter((each) => each.startsWith(name.slice(0, -1)))
      : [name];
    for (const each of names) {
      const descriptor = Object.getOwnPropertyDescriptor(owner, each);
      const replace = (value: unknown) =>
        typeof value === 'function'
          ? replacementOf(value as AnyFunction, (original) =>
              guardedFunction(original, `${prefix}${each}`.replace('.prototype', ''), refused),
            )
          : value;
      if (descriptor?.get !== undefined) {
        // Reading some of these properties loads a module of Node.js.
        this.set(owner, each, { get: () => replace(descriptor.get!.call(owner)) });
      } else if (typeof owner[each] === 'function') {
        this.set(owner, each, { value: replace(owner[each]) });
      }
    }
  }

  /** Changes a property, unless it is frozen. */
  set(owner: Properties, name: string, change: PropertyDescriptor): void {
    const before = Object.getOwnPropertyDescriptor(owner, name);
    if (before === undefined ? !Object.isExtensible(owner) : !before.configurable) {
      return;
    }
    if (originals.has(before?.value)) {
      // Fake timers restore the functions they have found, perhaps after the guard that replaced them was removed.
      before!.value = originals.get(before!.value);
    }
    const after = { configurable: true, ...(before ?? { writable: true }), ...change };
    Object.defineProperty(owner, name, after);
    this.#undo.push(() => {
      const now = Object.getOwnPropertyDescriptor(owner, name);
      if (!now?.configurable || now.value !== after.value || now.get !== after.get) {
        return; // The property was replaced again, for example by fake timers, or frozen.
      }
      if (before === undefined) {
        delete owner[name];
      } else {
        Object.defineProperty(owner, name, before);
      }
    });
  }

  undo(): void {
    for (const undo of this.#undo.reverse()) {
      undo();
    }
  }
}

/** A proxy keeps the prototype and the properties of the function, such as `setTimeout[promisify.custom]`. */
function guardedFunction(original: AnyFunction, name: string, refused: RefusedCalls): AnyFunction {
  const { instead, isAllowed, isRefusedToNode } = refused;
  const isDate = name === 'Date' || name === 'Date.constructor';
  const choose = SUBSTITUTES.get(name);
  /** Returns undefined if the original may run. */
  const check = (given: unknown[], isConstruction: boolean, above: unknown): Substitute | undefined => {
    if ((guard.running === undefined && guard.timeZone !== RELEASE_ZONE) || isAllowed?.(given, isConstruction)) {
      return undefined;
    }
    const chosen = choose?.(given, isConstruction);
    const substitute = chosen && isAvailable(chosen) ? chosen : undefined;
    if (guard.running !== undefined && !(substitute && isGranted(substitute, above))) {
      refuse(`${isConstruction ? 'new ' : ''}${name}()`, instead, above, isRefusedToNode, given);
    }
    return substitute;
  };
  const handler: ProxyHandler<AnyFunction> = {
    apply(target, self, given) {
      const substitute = check(given, false, handler.apply);
      return substitute === undefined
        ? Reflect.apply(target, self, given)
        : substitute.call(Reflect.apply.bind(undefined, target, self), self, given);
    },
    construct(target, given, newTarget) {
      const substitute = check(given, true, handler.construct);
      if (substitute !== undefined) {
        return substitute.call((other) => Reflect.construct(target, other, newTarget), Date.prototype, given) as object;
      }
      const zone = guard.timeZone;
      if (isDate && zone !== undefined && given.length === 1) {
        given[0] = dateArgumentIn(zone, given[0]);
      }
      return Reflect.construct(target, given, newTarget) as object;
    },
  };
  return new Proxy(original, handler);
}

function zonedFunction(original: AnyFunction, call: ZonedCall): AnyFunction {
  return new Proxy(original, {
    apply(target, self, given) {
      const zone = guard.timeZone;
      return zone === undefined ? Reflect.apply(target, self, given) : call(zone, self, given);
    },
  });
}

function guardedEnvironment(environment: Properties): Properties {
  const visible = (real: Properties): Properties => (guard.timeZone === RELEASE_ZONE && guard.loading?.env) || real;
  const handler: ProxyHandler<Properties> = {
    get(target, name) {
      if (guard.running !== undefined && !HARMLESS_VARIABLES.has(name)) {
        refuse(`process.env.${String(name)}`, ENVIRONMENT_INSTEAD, handler.get);
      }
      return Reflect.get(visible(target), name);
    },
    set(target, name, value, receiver) {
      if (guard.running !== undefined) {
        refuse(`process.env.${String(name)}`, ENVIRONMENT_INSTEAD, handler.set);
      }
      if (visible(target) !== target) {
        return Reflect.set(visible(target), name, value);
      }
      // `process.env` accepts only itself as the receiver.
      return Reflect.set(target, name, value, originals.get(receiver) ?? receiver);
    },
    has(target, name) {
      if (guard.running !== undefined && !HARMLESS_VARIABLES.has(name)) {
        refuse(`process.env.${String(name)}`, ENVIRONMENT_INSTEAD, handler.has);
      }
      return Reflect.has(visible(target), name);
    },
    ownKeys(target) {
      if (guard.running !== undefined) {
        refuse('process.env', ENVIRONMENT_INSTEAD, handler.ownKeys);
      }
      return Reflect.ownKeys(visible(target));
    },
    getOwnPropertyDescriptor: (target, name) => Reflect.getOwnPropertyDescriptor(visible(target), name),
    deleteProperty: (target, name) => Reflect.deleteProperty(visible(target), name),
  };
  return new Proxy(environment, handler);
}
