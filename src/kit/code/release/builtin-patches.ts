import { BUILTINS } from './release-globals.ts';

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
  record(load: () => void): void {
    const host = globalThis as unknown as Record<string, { prototype?: object }>;
    // Node.js itself changes `console` at its first use.
    const owners = [
      ...BUILTINS.filter((name) => name !== 'console').map((name) => host[name]),
      Object.getPrototypeOf(Int8Array),
    ]
      .flatMap((each) => [each, each?.prototype])
      .filter((each): each is object => Object(each) === each);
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
      // `Function('return this')()` reaches the global object of the thread.
      for (const key of Object.getOwnPropertyNames(globalThis).filter((each) => !globals.has(each))) {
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

function descriptorsOf(owner: object): Descriptors {
  return Object.setPrototypeOf(Object.getOwnPropertyDescriptors(owner), null);
}
