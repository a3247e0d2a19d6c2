import { AeronError, type Environment, PlatformError } from '../../platform/mod.ts';
import { messageOf } from '../errors/format-error.ts';
import { didYouMean, nearestName } from './did-you-mean.ts';
import { type Option, variableOf, WITHOUT_EFFECT, withoutEffect, words } from './option.ts';

/**
 * All options of a component. Their types, validation, environment variables and documentation are derived from this
 * table.
 */
export type OptionTable = Readonly<Record<string, Option>>;

/** The values of all options of a table, which `resolveOptions` returns. */
export type OptionsOf<Table extends OptionTable> = {
  readonly [Name in keyof Table]: Table[Name] extends Option<infer Value, infer _Given> ? Value : never;
};

/** The options object that a component accepts: any options of the table. */
export type GivenOptionsOf<Table extends OptionTable> = {
  readonly [Name in keyof Table]?: Table[Name] extends Option<infer _Value, infer Given> ? Given | undefined : never;
};

/**
 * Selects the defaults of all timeouts and intervals that depend on each other. Components with such options have this
 * one in their tables, as `timeouts`.
 */
export const TIMEOUTS = words(['upstream', 'local-network'], {
  property: 'aeron.timeouts',
  default: 'upstream',
  description:
    'The defaults of timeouts and intervals: those of upstream, or short ones for members and clients in one ' +
    'local network, with which a cluster elects a new leader within a fraction of a second. Set the same for all ' +
    'members and clients.',
});

/** Declares a table, and keeps the type of each option. */
export function defineOptions<const Table extends OptionTable>(table: Table): Table {
  return Object.freeze(table);
}

/**
 * Returns options of upstream that have no effect here, for a table. They accept any value, so that upstream's
 * configurations can be used unchanged.
 * @param why the option to set instead, or the reason why none is needed
 * @param properties the property of each option, by its name
 */
export function optionsWithoutEffect<Name extends string>(
  why: string,
  properties: Readonly<Record<Name, string>>,
): Record<Name, Option<unknown, unknown>> {
  const entries = Object.entries<string>(properties);
  const options = entries.map(([name, property]) => [name, withoutEffect({ property, description: why })]);
  return Object.fromEntries(options) as Record<Name, Option<unknown, unknown>>;
}

/** The sources of options that are not set in code. */
export interface OptionSources {
  /**
   * The environment variables (`platform.environment`), or properties that replace them. An empty one counts as not
   * set.
   */
  readonly environment?: Pick<Environment, 'get'> & Partial<Pick<Environment, 'originOf' | 'warn'>>;
}

/**
 * Returns the validated values of all options. Each comes from the options object, or else from its environment
 * variable, or else it is the default. A warning is printed for each value that has no effect.
 * @throws AeronError CONFIGURATION naming the option, its value, the source of the value, and the valid values; also
 *   for an unknown option
 */
export function resolveOptions<const Table extends OptionTable>(
  table: Table,
  given: GivenOptionsOf<Table> = {},
  sources: OptionSources = {},
): OptionsOf<Table> {
  for (const name of Object.keys(given)) {
    if (!Object.hasOwn(table, name)) {
      throw new AeronError('CONFIGURATION', `there is no option '${name}'${didYouMean(name, Object.keys(table))}`);
    }
  }
  const resolved: Record<string, unknown> = {};
  const { timeouts } = given as { readonly timeouts?: unknown };
  const isLocal = table['timeouts'] && resolveOne('timeouts', table['timeouts'], timeouts, sources) === 'local-network';
  for (const [name, declared] of Object.entries(table)) {
    const { localNetwork } = declared;
    const option = isLocal && localNetwork ? { ...declared, default: localNetwork.value } : declared;
    const value = resolveOne(name, option, (given as Record<string, unknown>)[name], sources);
    resolved[name] = value;
    const why = option.whyWithoutEffect(value);
    if (why !== undefined) {
      sources.environment?.warn?.(`${describeOption(table, name)} = ${option.format(value)} has no effect. ${why}`);
    }
  }
  return Object.freeze(resolved) as OptionsOf<Table>;
}

/**
 * Returns the value of a single option like `resolveOptions`, but without its default: undefined if it is not set.
 * @throws AeronError CONFIGURATION as `resolveOptions`
 */
export function findOption<Table extends OptionTable, Name extends keyof Table & string>(
  table: Table,
  name: Name,
  given: GivenOptionsOf<Pick<Table, Name>>,
  sources: OptionSources,
): OptionsOf<Table>[Name] | undefined {
  const option = { ...table[name]!, default: undefined };
  return resolveOne(name, option, (given as Record<string, unknown>)[name], sources) as
    | OptionsOf<Table>[Name]
    | undefined;
}

/**
 * Returns the name of an option with its property and variable, for messages: 'clusterDir (aeron.cluster.dir,
 * AERON_CLUSTER_DIR)'.
 */
export function describeOption<Table extends OptionTable>(table: Table, name: keyof Table & string): string {
  const knobs = knobsOf(table[name]!);
  return knobs.length === 0 ? name : `${name} (${knobs.join(', ')})`;
}

/** Returns the error for an option that must be set. @param example a possible value */
export function missingOption<Table extends OptionTable>(
  table: Table,
  name: keyof Table & string,
  example: string,
): AeronError {
  return new AeronError('CONFIGURATION', `option ${describeOption(table, name)} must be set, as in '${example}'`);
}

/**
 * Runs an action that uses the value of an option, such as a directory. If the system refuses it, the error message
 * names the option.
 */
export function forOption<Table extends OptionTable, Result>(
  table: Table,
  name: keyof Table & string,
  body: () => Result,
): Result {
  try {
    return body();
  } catch (error) {
    if (!(error instanceof PlatformError)) {
      throw error;
    }
    const message = `${error.message}; this is option ${describeOption(table, name)}`;
    throw new PlatformError(error.code, error.operation, message, { cause: error });
  }
}

function knobsOf({ property, variables }: Option): string[] {
  return [property, ...variables].filter((knob) => knob !== undefined);
}

function resolveOne(name: string, option: Option, given: unknown, sources: OptionSources): unknown {
  if (given !== undefined) {
    return checked(name, option, describe(option, given), undefined, () => option.accept(given));
  }
  for (const variable of option.variables) {
    const text = sources.environment?.get(variable);
    if (text !== undefined && text !== '') {
      const origin = sources.environment?.originOf?.(variable) ?? variable;
      return checked(name, option, `'${text}'`, origin, () => option.parse(text));
    }
  }
  return option.default;
}

function checked(
  name: string,
  option: Option,
  value: string,
  origin: string | undefined,
  read: () => unknown,
): unknown {
  try {
    return read();
  } catch (cause) {
    const from = origin === undefined ? '' : ` (from ${origin})`;
    const knobs = knobsOf(option);
    const known = knobs.length === 0 ? '' : `; also set by ${knobs.join(', ')}`;
    throw new AeronError('CONFIGURATION', `option ${name} = ${value}${from}: ${messageOf(cause)}${known}`, { cause });
  }
}

function describe(option: Option, given: unknown): string {
  if (typeof given === 'object' || typeof given === 'function') {
    return `an ${option.type}`;
  }
  return typeof given === 'string' ? `'${given}'` : String(given);
}

/** A property that does not set any option of the tables, and the most similar one that does. */
export interface UnknownProperty {
  readonly name: string;
  readonly nearest: string | undefined;
}

/**
 * Returns the properties that begin with `aeron.` and match no option of the tables, neither by property nor by
 * variable name. Some of upstream's properties do not exist here, so they are a reason for a warning, not for an error.
 */
export function findUnknownProperties(
  properties: ReadonlyMap<string, unknown>,
  tables: readonly OptionTable[],
): UnknownProperty[] {
  const options = tables.flatMap((table) => Object.values(table));
  const variables = new Set(options.flatMap((option) => option.variables));
  const names = options.map(({ property }) => property).filter((property) => property !== undefined);
  return [...properties.keys()]
    .filter((name) => name.startsWith('aeron.') && !variables.has(variableOf(name)))
    .map((name) => ({ name, nearest: nearestName(name, names) }));
}

/**
 * Returns the rows of `docs/reference/configuration.md` about the defaults for a local network.
 * @param component its name in that page
 */
export function renderLocalNetwork(component: string, table: OptionTable): string[] {
  return Object.entries(table).flatMap(([name, option]) => {
    const { localNetwork } = option;
    if (localNetwork === undefined) {
      return [];
    }
    const usual = option.defaultText ?? `\`${option.format(option.default)}\``;
    return [
      `| ${component} | \`${name}\` | ${usual} | \`${option.format(localNetwork.value)}\` | ${localNetwork.reason} |`,
    ];
  });
}

/** Returns the rows of a table in `docs/reference/configuration.md`, without the options that have no effect. */
export function renderOptionTable(table: OptionTable): string {
  const effective = Object.entries(table).filter(([, { type }]) => type !== WITHOUT_EFFECT);
  const rows = effective.map(([name, option]) => {
    const knobs = knobsOf(option);
    const formatted = option.default === undefined ? '' : option.format(option.default);
    const cells = [
      `\`${name}\``,
      knobs.map((knob) => `\`${knob}\``).join('<br>'),
      [option.type, option.limits].filter((part) => part !== '').join(', '),
      option.defaultText ?? (formatted === '' ? '' : `\`${formatted}\``),
      option.description,
    ];
    return `| ${cells.map((cell) => cell.replaceAll('|', '\\|').replaceAll('\n', ' ')).join(' | ')} |`;
  });
  return ['| option | property, variable | type | default | what it does |', '|---|---|---|---|---|', ...rows, ''].join(
    '\n',
  );
}
