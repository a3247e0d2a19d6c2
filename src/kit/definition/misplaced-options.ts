import { AeronError } from '../../platform/mod.ts';

/*
 * A handler that needs `ctx` but no input is written `claim(state, _, ctx)`, so its input can be anything. In
 * `claim({ idempotencyKey })`, the options would then travel as the input, and have no effect. The compiler and the clients
 * recognize that by the same rule: the only argument has nothing but options, with values that fit them.
 */

/** A `deadline` that is a number is more likely a time in a real input. */
interface LikelyOptions {
  readonly user?: { readonly id: unknown } | null | undefined;
  readonly signal?: { readonly aborted: boolean } | undefined;
  readonly deadline?: `${number}${'ms' | 's' | 'm' | 'h'}` | undefined;
  readonly idempotencyKey?: string | undefined;
}

const FITS: ReadonlyMap<string, (value: unknown) => boolean> = new Map<
  keyof LikelyOptions,
  (value: unknown) => boolean
>([
  ['user', (value) => value === null || 'id' in Object(value)],
  ['signal', (value) => 'aborted' in Object(value)],
  ['deadline', (value) => typeof value === 'string' && /^[\d.]+(ms|s|m|h)$/.test(value)],
  ['idempotencyKey', (value) => typeof value === 'string'],
]);

/** The rest of `LightCallOptions`, which a gateway passes to any kind of client, also through a program's wrapper. */
const HINTS: readonly string[] = ['isUnordered', 'isIndependent', 'timeLeftMs', 'isPatient', 'acceptsJson'];
const KNOWN: ReadonlySet<string> = new Set([...FITS.keys(), ...HINTS]);

/** A command or a query as a method. Its input is optional if it may be undefined. */
export type Method<Input, Options, Result> = unknown extends Input
  ? <const Given>(input?: AnyInput<Given, Input>, ...options: OptionsAfter<Given, Options>) => Result
  : undefined extends Input
    ? (input?: Input, options?: Options) => Result
    : (input: Input, options?: Options) => Result;

/** Accepts every value. The mapped type infers `Given` as the fields of the argument, even if its type is generic. */
type AnyInput<Given, Input> =
  { readonly [Name in keyof Given]: Given[Name] } | (unknown extends Given ? Input : NonNullable<unknown> | null);

/** The compiler's error names the missing parameter. */
type OptionsAfter<Given, Options> = [keyof Given] extends [never]
  ? [options?: Options]
  : [keyof Given] extends [keyof LikelyOptions]
    ? [Given] extends [LikelyOptions]
      ? [optionsMustFollowAnInputOrUndefined: Options]
      : [options?: Options]
    : [options?: Options];

/**
 * Refuses a call whose options would have no effect. Options that are no object are ignored, so that `inputs.map(client.add)` works.
 * So are inherited names, because an `AbortController` serves as options.
 * @param own further options that this kind of client has
 * @throws AeronError CONFIGURATION
 */
export function checkCallOptions(name: string, input: unknown, options: unknown, own?: ReadonlySet<string>): void {
  if (options === undefined) {
    checkInput(name, input);
  } else if (typeof options === 'object') {
    for (const key in options) {
      if (!KNOWN.has(key) && own?.has(key) !== true && Object.hasOwn(options!, key)) {
        throw new AeronError(
          'CONFIGURATION',
          `'${name}' was called with the unknown option '${key}'; the options of a call are ${[...FITS.keys()].join(', ')}`,
        );
      }
    }
  }
}

function checkInput(name: string, input: unknown): void {
  if (typeof input !== 'object' || input === null || ArrayBuffer.isView(input) || Array.isArray(input)) {
    return;
  }
  let names = '';
  for (const key in input) {
    if (FITS.get(key)?.(Reflect.get(input, key)) !== true) {
      return;
    }
    names += names === '' ? key : `, ${key}`;
  }
  if (names !== '') {
    throw new AeronError(
      'CONFIGURATION',
      `'${name}' was called with { ${names} } as its input, where options have no effect. ` +
        `Write ${name}(undefined, { ${names} }). If it is the input, write ${name}({ ${names} }, {})`,
    );
  }
}
