import { didYouMean, type OptionTable } from '../agrona/internal.ts';
import type { Platform } from '../platform/mod.ts';
import { MEMORY_LIMIT_VARIABLE, type Properties, parseMemoryLimit } from '../threads/mod.ts';
import type { LaunchSettings } from './launch-settings.ts';
import { type NodeParts, PARTS } from './node-parts.ts';

/* Warnings about settings that have no effect. They are not errors, because programs with such settings must keep running. */

const PREFIX = 'AERON_';
/** The variables that only `serveMember` and `serve` apply, with the alternative for other launchers. */
const MEMBER_VARIABLES = {
  AERON_FOUNDING_PERMIT: 'set aeron.cluster.join once the cluster exists',
  AERON_MONITOR: 'run `aeron metrics` beside it',
  AERON_RETENTION: 'set aeron.cluster.retention.seconds and aeron.cluster.purge.log',
};
/** Variables that are common in production. Checking any others loads the code of all components into this thread. */
const COMMON_VARIABLES = [
  ...Object.keys(MEMBER_VARIABLES),
  'AERON_CREDENTIALS',
  'AERON_LOG_FORMAT',
  MEMORY_LIMIT_VARIABLE,
];

/** Options of the components that a member derives from one of its own. */
const OWN_OPTIONS: Readonly<Record<string, string>> = {
  clusterMemberId: 'member',
  clusterMembers: 'members',
  fileSyncLevel: 'fileSyncLevel',
  handlerBudgetNs: 'handlerBudgetMs',
  retentionSeconds: 'retention',
};

const SETTINGS: Readonly<Record<keyof LaunchSettings, true>> = {
  threads: true,
  inThisThread: true,
  timeouts: true,
  properties: true,
  logger: true,
  errorHandler: true,
  log: true,
  signal: true,
  platform: true,
};

/** Hides the variables that the caller of a launcher has already applied. */
export const APPLIED_BY_MEMBER: Properties = new Map(
  Object.keys(MEMBER_VARIABLES).map((origin) => [origin, { value: '', origin }]),
);

export function findUnknownNames(what: string, given: object, known: readonly string[]): string[] {
  return Object.keys(given)
    .filter((name) => !known.includes(name))
    .map((name) => `'${name}' in ${what} is ignored; the valid names are ${known.join(', ')}`);
}

/** Returns a warning for each argument and variable that a launcher of components does not use. */
export function findIgnoredSettings(parts: NodeParts, settings: LaunchSettings, { environment }: Platform): string[] {
  const variables = Object.entries(MEMBER_VARIABLES).filter(([name]) => parts.consensusModule && environment.get(name));
  const limit = environment.get(MEMORY_LIMIT_VARIABLE);
  return [
    ...(limit && parseMemoryLimit(limit) === undefined
      ? [`${MEMORY_LIMIT_VARIABLE} = ${limit} is ignored: write a size above 96m, such as 1200m or 2g`]
      : []),
    ...findUnknownNames('the launch options', parts, PARTS),
    ...findUnknownNames('the launch settings', settings, Object.keys(SETTINGS)),
    ...variables.map(
      ([name, advice]) => `${name} is ignored by this launcher: start the member with serveMember, or ${advice}`,
    ),
  ];
}

/** Returns a warning for each variable that is misspelled, or that the options of `serveMember` or `serve` override. */
export async function findIgnoredVariables(parts: NodeParts, timeouts: string): Promise<string[]> {
  const variables = Object.keys(process.env).filter(
    (name) => name.startsWith(PREFIX) && process.env[name] && !COMMON_VARIABLES.includes(name),
  );
  if (variables.length === 0) {
    return [];
  }
  const { DRIVER_OPTIONS } = await import('../driver/internal.ts');
  const { ARCHIVE_OPTIONS } = await import('../archive/server/mod.ts');
  const { CONSENSUS_MODULE_OPTIONS } = await import('../cluster/consensus/mod.ts');
  const { SERVICE_OPTIONS } = await import('../cluster/service/mod.ts');
  const components: ReadonlyArray<readonly [prefix: string, OptionTable, given: object | undefined]> = [
    ['', DRIVER_OPTIONS, { timeouts }],
    ['node.driver.', DRIVER_OPTIONS, parts.driver],
    ['node.archive.', ARCHIVE_OPTIONS, parts.archive],
    ['node.consensusModule.', CONSENSUS_MODULE_OPTIONS, parts.consensusModule],
    ['', SERVICE_OPTIONS, parts.services?.[0]],
  ];
  const set = components.flatMap(([prefix, table, given = {}]) =>
    Object.entries(given)
      .filter(([name, value]) => value !== undefined && Object.hasOwn(table, name))
      .map(([name, value]) => ({ path: OWN_OPTIONS[name] ?? prefix + name, option: table[name]!, value })),
  );
  return variables.flatMap((variable) => {
    const text = process.env[variable]!;
    const found = set.find(({ option }) => option.variables.includes(variable));
    if (found === undefined) {
      // The common prefix would make all names look similar.
      const known = COMMON_VARIABLES.map((name) => name.slice(PREFIX.length));
      const hint = didYouMean(variable.slice(PREFIX.length), known).replace("'", `'${PREFIX}`);
      return hint === '' ? [] : `${variable} is ignored${hint}`;
    }
    const used = found.option.format(found.value);
    return [used, String(found.value)].includes(text)
      ? []
      : `${variable} = ${text} is ignored, and the member uses ${used}: unset it, and set the option ${found.path} instead`;
  });
}
