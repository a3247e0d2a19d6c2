import { didYouMean, findOption, withReadOnlyMappings, withSlashes } from '../../agrona/internal.ts';
import { AERON_OPTIONS } from '../../client/internal.ts';
import { withProperties } from '../../launch/internal.ts';
import { Observer } from '../../observe/mod.ts';
import { AeronError, type Platform } from '../../platform/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import { CncFile, findAeronDirectory } from '../../protocol/internal.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { readProperties } from '../read-properties.ts';

/** The directory of the media driver that a command line selects. */
export interface DriverDirectory {
  readonly platform: Platform;
  readonly path: string;
}

/**
 * @param command the name of the command, for warnings
 * @param line must have no other arguments; a command that takes some removes them first
 * @throws UsageError
 */
export async function driverDirectory(
  command: string,
  { properties, words }: Pick<CommandLine, 'properties' | 'words'>,
): Promise<DriverDirectory> {
  if (words.length > 0) {
    throw unknownArgument(words[0]!);
  }
  const platform = withProperties(
    nativePlatform(),
    await readProperties(command, { properties, words: [] }, [AERON_OPTIONS]),
  );
  const named = findOption(AERON_OPTIONS, 'aeronDirectoryName', {}, platform);
  return { platform, path: named ?? findAeronDirectory(platform) };
}

/** Creates the error for an unknown argument. A path was probably meant as the directory of a driver. */
export function unknownArgument(word: string, known: readonly string[] = []): UsageError {
  return new UsageError(
    withSlashes(word).includes('/')
      ? `unknown argument '${word}'; name the directory of the driver with -Daeron.dir=${word.replace(/^aeron\.dir=/, '')}`
      : `unknown argument '${word}'${didYouMean(word.replace(/=.*$/, ''), known)}`,
  );
}

/**
 * Opens the CnC file of the driver for a function that only reads it.
 * @throws AeronError CNC_NOT_READY, CNC_VERSION, INVALID_CNC
 */
export function withCnc<T>({ platform, path }: DriverDirectory, read: (cnc: CncFile) => T): T {
  const cnc = CncFile.tryMap(withReadOnlyMappings(platform), path);
  if (typeof cnc === 'string') {
    const running = new Observer(platform).observe().drivers.filter(({ isAlive }) => isAlive);
    const advice =
      running.length === 0
        ? 'start a driver there, or name its directory with -Daeron.dir='
        : `name the directory of one that runs: ${running.map(({ directory }) => `-Daeron.dir=${directory}`).join(', ')}`;
    throw new AeronError('CNC_NOT_READY', `${CncFile.pathIn(path)}: ${cnc}; ${advice}`);
  }
  try {
    return read(cnc);
  } finally {
    cnc.close();
  }
}
