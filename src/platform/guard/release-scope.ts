import { guard } from './guarded.ts';
import { installGuard, replaceDates } from './install-guard.ts';
import { RELEASE_ZONE } from './time-zone.ts';

/** What differs in a thread while the code of one release runs. */
export interface ReleaseScope {
  /** Whether local time is UTC, and `Math` the same on every machine. */
  readonly isPortable: boolean;
  /** Makes or reverts the changes of the release to built-in objects. */
  setPatched(isPatched: boolean): void;
}

/** Shared with other copies of this package. */
const scopes = ((guard as { scopes?: object }).scopes ??= { byOwner: new WeakMap() }) as {
  readonly byOwner: WeakMap<object, ReleaseScope>;
  current: ReleaseScope | undefined;
};

/** A definition. Its copies have the same function. */
interface Owner {
  readonly state: object;
}

export function scopeOf({ state }: Owner): ReleaseScope | undefined {
  return scopes.byOwner.get(state);
}

export function assignScope({ state }: Owner, scope: ReleaseScope): void {
  scopes.byOwner.set(state, scope);
}

/** Patches stay until other code is entered, because each change of a prototype discards optimized code. */
export function enterScope(scope: ReleaseScope | undefined): void {
  if (scopes.current !== scope) {
    scopes.current?.setPatched(false);
    scopes.current = scope;
    scope?.setPatched(true);
  }
}

/** Wraps a function that runs code of a definition, so that it has the scope of its release, or none. */
export function scoped<Given extends unknown[], Result>(
  owner: Owner,
  part: (...given: Given) => Result,
): (...given: Given) => Result {
  const scope = scopeOf(owner);
  return (...given) => {
    // Without the guard, an interrupted query leaves its zone behind.
    const outer = guard.timeZone === RELEASE_ZONE ? undefined : guard.timeZone;
    if (scope?.isPortable) {
      replaceDates();
    }
    enterScope(scope);
    guard.timeZone = scope?.isPortable ? RELEASE_ZONE : outer;
    try {
      return part(...given);
    } finally {
      guard.timeZone = outer;
    }
  };
}

/** Runs the top-level code of a release, which keeps the guard's `Date`. A portable one sees nothing of the machine's clock, zone and environment. */
export function whileLoading<Result>(isPortable: boolean, load: () => Result): Result {
  const uninstall = installGuard();
  const { timeZone } = guard;
  if (isPortable) {
    guard.timeZone = RELEASE_ZONE;
    guard.loading = { env: { NODE_ENV: 'production' }, randomCount: 0 };
  }
  try {
    return load();
  } finally {
    guard.loading = undefined;
    guard.timeZone = timeZone;
    uninstall();
  }
}
