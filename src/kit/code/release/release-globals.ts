import { createRequire } from 'node:module';
import { compileFunction } from 'node:vm';
import { unguarded } from '../../../platform/guard/mod.ts';

/*
 * The global object of a release. A `vm` context would have its own `Object`, `Map` and `Date` too, so that inputs and state
 * failed `instanceof` and every comparison of prototypes. The built-in classes are therefore shared: see `builtin-patches.ts`.
 *
 * Libraries test for features on this object, so the names are the same on every version of Node.js, and must never change.
 */

/** Passed as parameters too, which are as fast as local variables. */
export const BUILTINS: readonly string[] =
  `AggregateError Array ArrayBuffer Atomics BigInt BigInt64Array BigUint64Array Boolean
  Buffer DataView Date Error EvalError Float32Array Float64Array Function Infinity Int8Array Int16Array Int32Array JSON Map Math NaN
  Number Object Promise Proxy RangeError ReferenceError Reflect RegExp Set String Symbol SyntaxError TypeError URIError Uint8Array
  Uint8ClampedArray Uint16Array Uint32Array WeakMap WeakSet console isFinite isNaN parseFloat parseInt`.split(/\s+/);

/** Read from the thread at each use, because Node.js loads many of them on demand. */
const FORWARDED: readonly string[] =
  `AbortController AbortSignal Blob DOMException Event EventTarget File FormData Headers Intl
  ReadableStream Request Response SharedArrayBuffer TextDecoder TextEncoder TransformStream URL URLSearchParams WebAssembly
  WritableStream atob btoa clearImmediate clearInterval clearTimeout crypto decodeURI decodeURIComponent encodeURI
  encodeURIComponent escape eval fetch performance process queueMicrotask setImmediate setInterval setTimeout structuredClone
  unescape`.split(/\s+/);

/** The function to which a build compiles `**`. The name is as long as 'Math.pow', which it overwrites. */
export const POWER = '$$power$';
/** What a build calls in place of `Function`. */
export const COMPILE = '$$Function';

type Globals = Record<string, unknown>;

export function newGlobals(isPortable: boolean): Globals {
  const host = globalThis as Globals;
  const globals: Globals = Object.fromEntries(BUILTINS.map((name) => [name, host[name]]));
  for (const name of FORWARDED) {
    Object.defineProperty(globals, name, {
      configurable: true,
      get: () => unguarded(() => host[name]),
      set: (value) => Object.defineProperty(globals, name, { value, writable: true }),
    });
  }
  const math: Math = Object.defineProperties({} as Math, Object.getOwnPropertyDescriptors(Math));
  const { pow } = Object.assign(math, isPortable ? unguarded(loadMath) : {});
  const power = (base: number, exponent: number): number =>
    typeof base === 'bigint' ? base ** exponent : pow(base, exponent);
  function compile(...given: string[]): unknown {
    return /^\s*return this;?\s*$/.test(given.join())
      ? () => globals
      : compileIn(globals, String(Function(...given)), 'generated');
  }
  // The text of a function, which libraries compile again, refers to these helpers of esbuild.
  const helpers = {
    __pow: power,
    __name: (target: object, value: string) => Object.defineProperty(target, 'name', { value }),
  };
  const own = { globalThis: globals, global: globals, Math: math, [POWER]: power, [COMPILE]: compile };
  return Object.assign(globals, own, helpers, strongReferences());
}

/** Returns the function of this text, with these globals. By default, its second line counts as the first. */
export function compileIn(globals: Globals, text: string, filename: string, lineOffset: number = -1): unknown {
  const names = [...BUILTINS, 'globalThis'];
  const outer = compileFunction(`return (${text});`, names, { filename, lineOffset, contextExtensions: [globals] });
  return outer(...names.map((name) => globals[name]));
}

/** Only threads that run a release load this file of the bundle. */
function loadMath(): Partial<Math> {
  return createRequire(import.meta.url)('#portable-math').PORTABLE_MATH;
}

/** The language allows an engine that never collects these objects. That is the one behaviour that all members can share. */
function strongReferences(): Globals {
  return {
    WeakRef: class {
      readonly #target: object;
      constructor(target: object) {
        this.#target = target;
      }
      deref(): object {
        return this.#target;
      }
    },
    FinalizationRegistry: class {
      readonly #tokens = new WeakSet<object>();
      register(_target: object, _held: unknown, token: object = {}): void {
        this.#tokens.add(token);
      }
      unregister(token: object): boolean {
        return this.#tokens.delete(token);
      }
    },
  };
}
