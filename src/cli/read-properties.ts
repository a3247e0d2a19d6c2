import { readFileSync } from 'node:fs';
import { findUnknownProperties, type OptionTable, parsePropertiesFile, printable } from '../agrona/internal.ts';
import { EVENT_OPTIONS } from '../events/mod.ts';
import type { Properties, Property } from '../launch/internal.ts';
import { type CommandLine, UsageError } from './arguments.ts';

/**
 * Returns the properties from the command line and from the files that it lists. The command line takes precedence.
 * Prints a warning for unknown properties: on the command line, those that are in none of the tables; in files,
 * those that no component has.
 * @param component the component that uses the properties, such as 'the media driver'
 * @throws UsageError for a file that cannot be read
 */
export async function readProperties(
  component: string,
  { properties, words: files }: Pick<CommandLine, 'properties' | 'words'>,
  tables: readonly OptionTable[],
): Promise<Properties> {
  const ofFiles = new Map<string, Property>();
  for (const origin of files) {
    const entries = readFile(origin);
    if (entries.size > 0 && ![...entries.keys()].some((name) => /^(aeron|agrona)[._]/i.test(name))) {
      console.error(
        `WARNING: ${printable(origin)} sets no property of Aeron. A file is read as lines like aeron.dir=/dev/shm/aeron`,
      );
    }
    for (const [name, value] of entries) {
      ofFiles.set(name, { value, origin });
    }
  }
  for (const { name, nearest } of findUnknownProperties(properties, [...tables, EVENT_OPTIONS])) {
    console.error(`WARNING: ${component} has no property ${name}; is it ${nearest}?`);
  }
  if (ofFiles.size > 0) {
    for (const { name, nearest } of findUnknownProperties(ofFiles, await memberTables())) {
      console.error(`WARNING: no component has the property ${name} of a properties file; is it ${nearest}?`);
    }
  }
  return new Map([
    ...ofFiles,
    ...[...properties].map(([name, value]) => [name, { value, origin: `-D${name}` }] as const),
  ]);
}

/** Returns the options of all components: a file may configure a whole member, of which each command uses its part. */
export async function memberTables(): Promise<readonly OptionTable[]> {
  const [{ DRIVER_OPTIONS }, { ARCHIVE_OPTIONS }, archiveClient, { CONSENSUS_MODULE_OPTIONS }, { SERVICE_OPTIONS }] =
    await Promise.all([
      import('../driver/internal.ts'),
      import('../archive/server/mod.ts'),
      import('../archive/client/mod.ts'),
      import('../cluster/consensus/mod.ts'),
      import('../cluster/service/mod.ts'),
    ]);
  return [
    DRIVER_OPTIONS,
    ARCHIVE_OPTIONS,
    archiveClient.AERON_ARCHIVE_OPTIONS,
    CONSENSUS_MODULE_OPTIONS,
    SERVICE_OPTIONS,
    EVENT_OPTIONS,
  ];
}

function readFile(path: string): ReadonlyMap<string, string> {
  try {
    return parsePropertiesFile(readFileSync(path));
  } catch (error) {
    throw new UsageError(`cannot read properties file ${path}: ${(error as Error).message}`);
  }
}
