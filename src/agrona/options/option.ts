import { AeronError } from '../../platform/mod.ts';
import { withSlashes } from '../../platform/paths/mod.ts';
import { formatDuration, formatSize, parseDuration, parseSize } from './units.ts';

/**
 * One configurable value: its names, its parser, its limits and its description. `Value` is the type that the component
 * receives, `Given` the type that its options object accepts.
 */
export interface Option<Value = unknown, Given = unknown> {
  /** The kind of value, as documented: 'size (bytes)', 'duration (ns)', 'one of SHARED, INVOKER', ... */
  readonly type: string;
  /** Upstream's property name, such as 'aeron.term.buffer.length'; undefined if only code can set the option. */
  readonly property: string | undefined;
  /** Environment variables; the one derived from the property name is the first. */
  readonly variables: readonly string[];
  readonly default: Value;
  /** Describes a default that is computed, or too long to print. */
  readonly defaultText: string | undefined;
  /** The default for members and clients in one local network, with the reason; undefined when it is the same. */
  readonly localNetwork: ForLocalNetwork<Value> | undefined;
  /** The effect of the option, the consequences of its value, and when to change it. */
  readonly description: string;
  /** The lowest and the highest value, as documented; empty if there are no limits. */
  readonly limits: string;
  /**
   * Returns the reason why a value has no effect, or undefined if it has one. Setting a value without effect causes a
   * warning.
   */
  whyWithoutEffect(value: Value): string | undefined;
  /**
   * Parses the text of a variable or a properties file.
   * @throws AeronError CONFIGURATION with the reason why the text is invalid
   */
  parse(text: string): Value;
  /**
   * Checks a value of an options object, which may come from untyped code.
   * @throws AeronError CONFIGURATION with the reason why the value is invalid
   */
  accept(given: Given): Value;
  format(value: Value): string;
}

/**
 * The default that applies with `timeouts` = local-network.
 * @public for the declarations of option tables
 */
export interface ForLocalNetwork<Value> {
  readonly value: Value;
  readonly reason: string;
}

interface Common<Value, Default> {
  readonly property?: string;
  /** Variables of the C driver whose names cannot be derived from the property. */
  readonly variables?: readonly string[];
  readonly default?: Default;
  readonly defaultText?: string;
  readonly localNetwork?: ForLocalNetwork<Value>;
  readonly description: string;
  /** Any further condition: returns the reason why a value is invalid, or undefined. */
  readonly check?: (value: Value) => string | undefined;
  /** Returns the reason why a value has no effect, for values that only have a meaning upstream. */
  readonly whyWithoutEffect?: (value: Value) => string | undefined;
}

interface Limited<Value, Default> extends Common<Value, Default> {
  readonly min?: Value;
  readonly max?: Value;
}

/** The value of an option without a default may be undefined. */
type Resolved<Value, Default> = undefined extends Default ? Value | undefined : Value;

export function string<D extends string | undefined = undefined>(
  declared: Common<string, D>,
): Option<Resolved<string, D>, string> {
  return build({
    declared,
    type: 'string',
    parse: (text) => text,
    accept: (given) => (typeof given === 'string' ? given : refuse('a string', given)),
    format: (value) => value,
  });
}

/** Declares an option whose value is the path of a file or directory. */
export function path<D extends string | undefined = undefined>(
  declared: Common<string, D>,
): Option<Resolved<string, D>, string> {
  const option = string({ ...declared, check: (value) => homeComplaint(value) ?? declared.check?.(value) });
  const parse = (text: string) => {
    const complaint = textComplaint(text.trim());
    if (complaint !== undefined) {
      throw new AeronError('CONFIGURATION', complaint);
    }
    return option.parse(text);
  };
  return { ...option, parse };
}

/** Rejects the home directory of a shell, which would become a directory that is called ~ here. */
function homeComplaint(value: string): string | undefined {
  return /^~(?=\/|$)/.test(withSlashes(value))
    ? `only a shell replaces '~': write the whole path; './${value}' is a directory that is called ~`
    : undefined;
}

/**
 * Rejects variables and comments in the text of a variable or a properties file, which would become part of the file
 * name. Code can use such names.
 */
function textComplaint(value: string): string | undefined {
  const [unreplaced] = /\$(?:\{\w+\}|[A-Z_][A-Z0-9_]*)/.exec(value) ?? [];
  if (unreplaced !== undefined) {
    return `only a shell replaces '${unreplaced}': write the whole path`;
  }
  return /\s#/.test(value) ? 'a comment needs a line of its own' : undefined;
}

export function boolean<D extends boolean | undefined = undefined>(
  declared: Common<boolean, D>,
): Option<Resolved<boolean, D>, boolean> {
  return build({
    declared,
    type: 'boolean',
    parse: parseBoolean,
    accept: (given) => (typeof given === 'boolean' ? given : refuse('true or false', given)),
    format: String,
  });
}

/** Declares an option whose value is a signed 32-bit integer. */
export function int<D extends number | undefined = undefined>(
  declared: Limited<number, D>,
): Option<Resolved<number, D>, number> {
  const limited = { ...declared, min: declared.min ?? -(2 ** 31), max: declared.max ?? 2 ** 31 - 1 };
  return build({ declared: limited, type: 'integer', parse: parseInteger, accept: acceptInteger, format: String });
}

/** Declares an option whose value is a safe integer. */
export function long<D extends number | undefined = undefined>(
  declared: Limited<number, D>,
): Option<Resolved<number, D>, number> {
  return build({ declared, type: 'integer', parse: parseInteger, accept: acceptInteger, format: String });
}

/** Declares an option whose value is any signed 64-bit integer, such as a tag. */
export function bigint<D extends bigint | undefined = undefined>(
  declared: Limited<bigint, D>,
): Option<Resolved<bigint, D>, bigint | number> {
  const limited = { ...declared, min: declared.min ?? -(2n ** 63n), max: declared.max ?? 2n ** 63n - 1n };
  return build({
    declared: limited,
    type: '64-bit integer',
    parse: (text) => (/^[+-]?\d+$/.test(text) ? BigInt(text) : refuse('an integer', text)),
    accept: (given) => (typeof given === 'bigint' ? given : BigInt(acceptInteger(given))),
    format: String,
  });
}

export function double<D extends number | undefined = undefined>(
  declared: Limited<number, D>,
): Option<Resolved<number, D>, number> {
  const accept = (given: unknown) =>
    typeof given === 'number' && Number.isFinite(given) ? given : refuse('a number', given);
  return build({
    declared,
    type: 'number',
    parse: (text) => accept(text.trim() === '' ? text : Number.isNaN(Number(text)) ? text : Number(text)),
    accept,
    format: String,
  });
}

/** Declares an option whose value is a number of bytes, which can also be written as '64k', '16m' or '1g'. */
export function size<D extends number | undefined = undefined>(
  declared: Limited<number, D>,
): Option<Resolved<number, D>, number | string> {
  const limited = { ...declared, min: declared.min ?? 0 };
  return build({
    declared: limited,
    type: 'size (bytes)',
    parse: parseSize,
    accept: (given) => (typeof given === 'string' ? parseSize(given) : acceptInteger(given)),
    format: (value) => (value < 0 ? String(value) : formatSize(value)),
  });
}

/**
 * Declares an option whose value is a time in `unit`, by default in nanoseconds. It can also be written as '10s',
 * '100ms', '5us' or '1ns'.
 */
export function duration<D extends number | undefined = undefined>(
  declared: Limited<number, D> & { readonly unit?: 'ns' | 'ms' },
): Option<Resolved<number, D>, number | string> {
  const unit = declared.unit ?? 'ns';
  const nsPerUnit = unit === 'ms' ? 1_000_000 : 1;
  const parse = (text: string) =>
    /^\d+$/.test(text) ? acceptInteger(Number(text)) : Math.ceil(parseDuration(text) / nsPerUnit);
  const limited = { ...declared, min: declared.min ?? 0 };
  return build({
    declared: limited,
    type: `duration (${unit})`,
    parse,
    accept: (given) => (typeof given === 'string' ? parse(given) : acceptInteger(given)),
    format: (value) =>
      value < 0 || value * nsPerUnit > Number.MAX_SAFE_INTEGER ? String(value) : formatDuration(value * nsPerUnit),
  });
}

/** Declares an option whose value is one of several words, in upper or lower case. */
export function words<const W extends string>(
  choices: readonly W[],
  declared: Common<W, W> & { readonly default: NoInfer<W> },
): Option<W, W>;
export function words<const W extends string>(
  choices: readonly W[],
  declared: Common<W, undefined>,
): Option<W | undefined, W>;
export function words<const W extends string>(
  choices: readonly W[],
  declared: Common<W, W | undefined>,
): Option<W | undefined, W> {
  const accept = (given: unknown): W =>
    choices.find((word) => typeof given === 'string' && word.toLowerCase() === given.toLowerCase()) ??
    refuse(`one of ${choices.join(', ')}`, given);
  return build({ declared, type: `one of ${choices.join(', ')}`, parse: accept, accept, format: (value) => value });
}

/** Declares an option that only code can set: a function, a platform, another component. */
export function object<T, D extends T | undefined = undefined>(
  declared: Omit<Common<T, D>, 'property' | 'variables'>,
): Option<Resolved<T, D>, T> {
  return build({
    declared,
    type: 'object',
    parse: (text) => refuse('given in code', text),
    accept: (given) => given as T,
    format: (value) => (typeof value === 'string' ? value : 'an object'),
  });
}

/**
 * An upstream option that has no effect here. It accepts any value, so that upstream's configurations can be used
 * unchanged.
 * @param declared.description says why it has no effect, and what to set instead
 */
export function withoutEffect(declared: {
  readonly property?: string;
  readonly description: string;
}): Option<unknown, unknown> {
  const { description } = declared;
  return build({
    declared: { ...declared, whyWithoutEffect: () => description },
    type: WITHOUT_EFFECT,
    parse: (text) => text,
    accept: (given) => given,
    format: String,
  });
}

/** The `type` of options that have no effect, whatever their value. */
export const WITHOUT_EFFECT = 'without effect';

interface Built<Value, Default> {
  readonly declared: Limited<Value, Default>;
  readonly type: string;
  parse(text: string): Value;
  accept(given: unknown): Value;
  format(value: Value): string;
}

function build<Value, Default, Given>(kind: Built<Value, Default>): Option<Resolved<Value, Default>, Given> {
  const { declared, type } = kind;
  const checked = (value: Value): Value => {
    const complaint = limitComplaint(kind, value) ?? declared.check?.(value);
    if (complaint !== undefined) {
      throw new AeronError('CONFIGURATION', complaint);
    }
    return value;
  };
  const option: Option<Value | undefined, Given> = {
    type,
    property: declared.property,
    variables: [
      ...new Set([
        ...(declared.property === undefined ? [] : [variableOf(declared.property)]),
        ...(declared.variables ?? []),
      ]),
    ],
    default: declared.default as Value | undefined,
    defaultText: declared.defaultText,
    localNetwork: declared.localNetwork,
    description: declared.description,
    limits: describeLimits(kind),
    whyWithoutEffect: (value) => (value === undefined ? undefined : declared.whyWithoutEffect?.(value)),
    parse: (text) => checked(kind.parse(text.trim())),
    accept: (given) => checked(kind.accept(given)),
    format: (value) => (value === undefined ? '' : kind.format(value)),
  };
  return option as Option<Resolved<Value, Default>, Given>;
}

/** Returns the environment variable that sets the same option as a property: 'aeron.dir' -> 'AERON_DIR'. */
export function variableOf(property: string): string {
  return property.replaceAll(/[.-]/g, '_').toUpperCase();
}

function limitComplaint<Value, Default>(kind: Built<Value, Default>, value: Value): string | undefined {
  const { min, max } = kind.declared;
  if (min !== undefined && min !== null && value < min) {
    return `must be at least ${kind.format(min)}`;
  }
  if (max !== undefined && max !== null && value > max) {
    return `must be at most ${kind.format(max)}`;
  }
  return undefined;
}

function describeLimits<Value, Default>(kind: Built<Value, Default>): string {
  const { min, max } = kind.declared;
  const parts: string[] = [];
  if (min !== undefined) {
    parts.push(`from ${kind.format(min)}`);
  }
  if (max !== undefined) {
    parts.push(`to ${kind.format(max)}`);
  }
  return parts.join(' ');
}

function parseBoolean(text: string): boolean {
  const word = text.toLowerCase();
  if (word === 'true' || word === 'on' || word === '1') {
    return true;
  }
  return word === 'false' || word === 'off' || word === '0' ? false : refuse('true or false', text);
}

function parseInteger(text: string): number {
  return /^[+-]?\d+$/.test(text) ? acceptInteger(Number(text)) : refuse('an integer', text);
}

function acceptInteger(given: unknown): number {
  return Number.isSafeInteger(given) ? (given as number) : refuse('an integer within 2^53', given);
}

function refuse(wanted: string, given: unknown): never {
  throw new AeronError(
    'CONFIGURATION',
    `must be ${wanted}, not ${typeof given === 'string' ? `'${given}'` : String(given)}`,
  );
}
