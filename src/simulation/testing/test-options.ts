import { AeronError } from '../../agrona/internal.ts';
import type { ClusteredService } from '../../cluster/service/mod.ts';
import type { MessageSchema } from './show-bytes.ts';

/** The class of a service, or a function that returns a new instance each time. */
export type ServiceSource<Service> = (new () => Service) | (() => Service);

/** The options that `testCluster` and `simulate` share. */
export interface CheckOptions<Service> {
  /** The number of members, from 1 to 9; 3 by default. */
  readonly members?: number;
  /** Checks the service of each member after each entry of the log. It throws or returns false if the state is wrong. */
  readonly invariant?: (service: Service) => unknown;
  /**
   * Whether to take and load a snapshot in memory after each entry of the log; true by default. Switch it off if the state is
   * large, or if `onStart` or `onTakeSnapshot` has side effects. Members are then compared only by what they send.
   */
  readonly checkSnapshots?: boolean;
  /** Whether clocks, random numbers, files and the like fail the test in replicated callbacks; true by default. */
  readonly determinismGuard?: boolean;
  /** The generated `messages.js` of an SBE schema, as from `import * as schema`. Failures then show fields instead of bytes. */
  readonly schema?: MessageSchema;
}

/** @throws AeronError CONFIGURATION */
export function checkInteger(name: string, value: number, min: number, max = Infinity): void {
  if (!Number.isSafeInteger(value) || value < min || value > max) {
    const range = max === Infinity ? `of at least ${min}` : `from ${min} to ${max}`;
    throw wrongValue(name, `an integer ${range}`, value);
  }
}

/** The types that each option may have; none if it has a check of its own. */
export type OptionTypes = Readonly<Record<string, readonly string[]>>;

export const CHECK_OPTIONS: OptionTypes = {
  checkSnapshots: ['boolean'],
  determinismGuard: ['boolean'],
  schema: ['object'],
};

/** @throws AeronError CONFIGURATION for an option of the wrong type, or one that is not `members`, `invariant` or in `others` */
export function checkOptions(options: object, others: OptionTypes): void {
  const known: OptionTypes = { ...others, members: [], invariant: ['function'] };
  for (const [name, value] of Object.entries(options)) {
    checkOneOf('option', name, Object.keys(known));
    const types = known[name]!;
    if (value !== undefined && types.length > 0 && !types.includes(typeOf(value))) {
      throw wrongValue(name, `of type ${types.join(' or ')}`, value);
    }
  }
}

export function wrongValue(name: string, expected: string, value: unknown): AeronError {
  const shown = typeof value === 'object' ? `of type ${typeOf(value)}` : `the ${typeof value} ${String(value) || "''"}`;
  return new AeronError('CONFIGURATION', `${name} must be ${expected}, not ${shown}`);
}

function typeOf(value: unknown): string {
  return value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value;
}

/** @throws AeronError CONFIGURATION */
export function checkOneOf(kind: string, name: string, known: readonly string[]): void {
  if (!known.includes(name)) {
    throw new AeronError('CONFIGURATION', `unknown ${kind} '${name}'; use one of: ${known.join(', ')}`);
  }
}

/** Returns a function that creates a service, and throws an AeronError CONFIGURATION unless it is a new one. */
export function factoryOf<Service extends ClusteredService>(source: ServiceSource<Service>): () => Service {
  const created = new WeakSet<Service>();
  return () => {
    // `new` also returns the result of a factory that is declared with `function`.
    const service: Service | undefined =
      typeof source !== 'function'
        ? undefined
        : source.prototype === undefined
          ? (source as () => Service)()
          : Reflect.construct(source, []);
    if (typeof service?.onSessionMessage !== 'function' || created.has(service)) {
      throw new AeronError(
        'CONFIGURATION',
        'each member needs a new object with onSessionMessage: pass the class of the service, or a function such as () => new MyService()',
      );
    }
    created.add(service);
    return service;
  };
}
