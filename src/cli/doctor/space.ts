import { lstatSync, readdirSync, statfsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { absolutePath } from '../../agrona/internal.ts';
import { type DriverView, Observer } from '../../observe/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import { CncFile, CommonContext, placeDriver } from '../../protocol/internal.ts';

/** The types of in-memory file systems in Linux: tmpfs, ramfs and hugetlbfs. */
const IN_MEMORY: readonly number[] = [0x0102_1994, 0x8584_58f6, 0x9584_58f6];
const BLOCK_LENGTH = 512;

/** The disk space that drivers use and need. Lengths are in bytes. */
export interface SpaceFacts {
  /** Why the driver of a new member or client would use the temporary directory instead of shared memory. */
  readonly fallbackReason?: string;
  /** The file system for the directory of a new driver; undefined if one is already running there. */
  readonly forLaunch: FileSystemFacts | undefined;
  /** The logs of running drivers. */
  readonly logs: readonly LogsFacts[];
  /** The leftover files of drivers that have stopped. */
  readonly remains: readonly Remains[];
}

interface FileSystemFacts {
  readonly directory: string;
  readonly totalLength: number;
  /** The space available to a driver, including that of leftover files in its directory. */
  readonly freeLength: number;
  /** Whether the file system is in memory; undefined if the system does not provide this. */
  readonly isInMemory: boolean | undefined;
}

interface LogsFacts {
  readonly directory: string;
  /** The space that the logs need when they are completely written. */
  readonly length: number;
  /** The space that they already use, plus the free space. */
  readonly availableLength: number;
}

interface Remains {
  readonly directory: string;
  readonly length: number;
  /** The size of the file system. */
  readonly totalLength: number;
}

/**
 * @param named the directory that the options set for a driver
 * @param drivers the running drivers
 */
export function readSpace(platform: Platform, named: string | undefined, drivers: readonly DriverView[]): SpaceFacts {
  const { files } = platform;
  const directory = absolutePath(platform, named ?? placeDriver(platform).directory);
  const forLaunch = isDriverAlive(platform, directory) ? undefined : readFileSystem(platform, directory);
  const { reason, isStuck } = placeDriver(platform, 'member');
  const needsSharedMemory = named === undefined || forLaunch?.isInMemory === false;
  return {
    ...(reason !== undefined && needsSharedMemory && !isStuck && { fallbackReason: reason }),
    forLaunch,
    logs: drivers.map((driver) => {
      const { length, usedLength } = measure(driver.directory, (name) =>
        name.endsWith(CommonContext.LOG_BUFFER_SUFFIX),
      );
      return { directory: driver.directory, length, availableLength: usedLength + files.usableSpace(driver.directory) };
    }),
    remains: findRemains(platform)
      .filter((dead) => dead !== directory)
      .map((dead) => ({
        directory: dead,
        length: measure(dead).usedLength,
        totalLength: files.totalSpace(dead),
      })),
  };
}

function isDriverAlive(platform: Platform, directory: string): boolean {
  return new Observer(platform, { directories: [directory] }).observe().drivers.some(({ isAlive }) => isAlive);
}

function readFileSystem({ files, name }: Platform, directory: string): FileSystemFacts {
  let place = directory;
  while (!files.exists(place) && place !== dirname(place)) {
    place = dirname(place);
  }
  return {
    directory,
    totalLength: files.totalSpace(place),
    freeLength: files.usableSpace(place) + (place === directory ? measure(directory).usedLength : 0),
    isInMemory: name.startsWith('linux') ? IN_MEMORY.includes(statfsSync(place).type) : undefined,
  };
}

/** Finds the directories of stopped drivers in the default locations. */
function findRemains(platform: Platform): string[] {
  const { environment, files, processes } = platform;
  const places = new Set([
    environment.sharedMemoryDirectory ?? environment.temporaryDirectory,
    environment.temporaryDirectory,
  ]);
  const directories = [...places].flatMap((place) =>
    files
      .list(place)
      .map((name) => join(place, name))
      .filter((path) => files.exists(CncFile.pathIn(path))),
  );
  if (directories.length === 0) {
    return [];
  }
  return new Observer(platform, { directories })
    .observe()
    .drivers.filter(({ isAlive, pid }) => !isAlive && !processes.isAlive(pid))
    .map(({ directory }) => directory);
}

/**
 * Adds up the lengths of the files below a directory. Ignores files that vanish in the meantime, or that belong to another user.
 */
function measure(directory: string, counts: (name: string) => boolean = () => true) {
  const total = { length: 0, usedLength: 0 };
  try {
    for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter(counts)) {
      const { blocks, size } = lstatSync(join(directory, name));
      total.length += size;
      total.usedLength += blocks * BLOCK_LENGTH;
    }
  } catch {
    // The rest cannot be read.
  }
  return total;
}
