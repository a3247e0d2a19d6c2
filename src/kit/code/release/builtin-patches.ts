import { BUILTINS } from './release-globals.ts';

/** Node.js itself changes `console` at its first use. */
const NAMED = [
  ...BUILTINS.filter((name) => name !== 'console'),
  ...'AbortSignal AsyncDisposableStack DOMException DisposableStack Event EventTarget Intl Iterator SharedArrayBuffer SuppressedError TextDecoder TextEncoder URL URLSearchParams'.split(
    ' ',
  ),
];

type Descriptors = Readonly<Record<PropertyKey, PropertyDescriptor | undefined>>;

interface Patch {
  readonly owner: object;
  readonly key: PropertyKey;
  /** Undefined if the release has deleted the property. */
  readonly own: PropertyDescriptor | undefined;
  shared: PropertyDescriptor | undefined;
}

/** The changes that a release makes to built-in objects while it loads, such as `BigInt.prototype.toJSON`. */
export class BuiltinPatches {
  readonly #patches: Patch[] = [];

  /** Runs the top-level code of the release, and reverts its changes. */
  record(load: () => void, ownGlobals: object): void {
    const owners = sharedObjects();
    const shared = new Set<unknown>(owners);
    // By default, these define properties that can never be removed.
    const { defineProperty, defineProperties } = Object;
    const define = <T>(owner: T, key: PropertyKey, given: PropertyDescriptor): T =>
      defineProperty(
        owner,
        key,
        shared.has(owner) && !Object.hasOwn(owner as object, key) ? { ...given, configurable: true } : given,
      );
    const before = owners.map(descriptorsOf);
    const globals = new Set(Object.getOwnPropertyNames(globalThis));
    try {
      Object.defineProperty = define;
      Object.defineProperties = (owner, all) =>
        shared.has(owner)
          ? Reflect.ownKeys(all).reduce((_, key) => define(owner, key, all[key]!), owner)
          : defineProperties(owner, all);
      load();
    } finally {
      Object.assign(Object, { defineProperty, defineProperties });
      for (const [index, owner] of owners.entries()) {
        this.#compare(owner, before[index]!, descriptorsOf(owner));
      }
      // `this` in a function that is not strict is the global object of the thread.
      for (const key of Object.getOwnPropertyNames(globalThis).filter((each) => !globals.has(each))) {
        Reflect.set(ownGlobals, key, Reflect.get(globalThis, key));
        this.#patches.push({
          owner: globalThis,
          key,
          own: Object.getOwnPropertyDescriptor(globalThis, key),
          shared: undefined,
        });
      }
      this.setPatched(false);
    }
  }

  setPatched(isPatched: boolean): void {
    for (const patch of this.#patches) {
      const { owner, key } = patch;
      if (isPatched) {
        patch.shared = Object.getOwnPropertyDescriptor(owner, key);
      }
      const descriptor = isPatched ? patch.own : patch.shared;
      if (descriptor === undefined) {
        Reflect.deleteProperty(owner, key);
      } else {
        Reflect.defineProperty(owner, key, descriptor);
      }
    }
  }

  #compare(owner: object, before: Descriptors, after: Descriptors): void {
    for (const key of Reflect.ownKeys({ ...before, ...after })) {
      const [shared, own] = [before[key], after[key]];
      if (!Object.is(shared?.value, own?.value) || shared?.get !== own?.get) {
        this.#patches.push({ owner, key, own, shared });
      }
    }
  }
}

/** The built-in classes with their prototypes and ancestors. Those of iterators and generators have no global name. */
function sharedObjects(): object[] {
  const host = globalThis as Record<string, unknown>;
  const generators = [function* () {}, async function* () {}, async () => {}];
  const iterators = [[], '', new Map(), new Set(), ''.matchAll(/./g)].map((each) => each[Symbol.iterator]());
  const found = new Set<unknown>([
    ...NAMED.map((name) => host[name]),
    ...[...generators, ...iterators].map(Object.getPrototypeOf),
  ]);
  const isObject = (each: unknown): each is { prototype?: object } => Object(each) === each;
  for (const each of found) {
    if (isObject(each)) {
      found.add(each.prototype).add(Object.getPrototypeOf(each));
    }
  }
  return [...found].filter(isObject);
}

function descriptorsOf(owner: object): Descriptors {
  return Object.setPrototypeOf(Object.getOwnPropertyDescriptors(owner), null);
}
