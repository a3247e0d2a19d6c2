import { absolutePath, unlessRefused } from '../agrona/internal.ts';
import { ArchiveMarkFile } from '../archive/server/mod.ts';
import { ClusterMarkFile, MemberDirectory } from '../cluster/files/mod.ts';
import { AeronError, type Platform } from '../platform/mod.ts';
import { CncFileDescriptor } from '../protocol/internal.ts';
import type { Problem } from './observation.ts';

/** The files that identify the directory of a component. */
const FILES = {
  drivers: [CncFileDescriptor.CNC_FILE],
  archives: [ArchiveMarkFile.FILENAME, ArchiveMarkFile.LINK_FILENAME],
  members: [ClusterMarkFile.FILENAME, ClusterMarkFile.LINK_FILENAME],
} as const;

const ADVICE =
  'name the directory of a media driver (aeron.dir), an archive (aeron.archive.dir) or a member (aeron.cluster.dir), or one ' +
  'above it';

/** Matches a line of /proc/<pid>/maps with a file that a process has mapped. */
const MAPPED_FILE = / (\/.*)\/([^/\n]+\.dat)$/gm;

/** The directories of components, by kind. */
export type Directories = Readonly<Record<keyof typeof FILES, Set<string>>>;

export function noDirectories(): Directories {
  return { drivers: new Set(), archives: new Set(), members: new Set() };
}

/**
 * Finds components in the given directories, and in their subdirectories up to two levels deep.
 * @returns a problem for each directory without a component
 */
export function findIn(platform: Platform, given: readonly string[], found: Directories): Problem[] {
  return given.flatMap((directory) => {
    let complaint = 'no component has its files here';
    try {
      if (search(platform, directory, 2, found)) {
        return [];
      }
    } catch (error) {
      if (!AeronError.is(error)) {
        throw error;
      }
      complaint = error.message;
    }
    return [{ directory, reason: `${complaint}; ${ADVICE}` }];
  });
}

/**
 * Finds drivers in the default locations, and on Linux all components whose files are mapped by a process that this one
 * is allowed to inspect. Without /proc, it finds the members that these drivers name. Others must be given explicitly.
 * @param known directories of components found earlier. Components that have ended no longer map their files.
 */
export function findRunning(platform: Platform, known: Iterable<string>, found: Directories): void {
  const { files, environment } = platform;
  for (const directory of known) {
    unlessRefused(() => search(platform, directory, 0, found));
  }
  for (const place of new Set([environment.sharedMemoryDirectory, environment.temporaryDirectory])) {
    if (place !== undefined) {
      unlessRefused(() => search(platform, absolutePath(platform, place), 1, found));
    }
  }
  const pids = unlessRefused(() => files.list('/proc')) ?? [];
  for (const driver of pids.length === 0 ? [...found.drivers] : []) {
    const list = unlessRefused(() => files.readWhole(`${driver}/${MemberDirectory.LIST_IN_DRIVER}`));
    for (const directory of new TextDecoder().decode(list).match(/.+/g) ?? []) {
      unlessRefused(() => search(platform, directory, 0, found));
    }
  }
  for (const pid of pids) {
    const maps = /^\d+$/.test(pid) ? unlessRefused(() => files.readWhole(`/proc/${pid}/maps`)) : undefined;
    for (const [, directory, name] of new TextDecoder().decode(maps).matchAll(MAPPED_FILE)) {
      add(directory!, [name!], found);
    }
  }
}

/**
 * Searches a directory and its subdirectories. Returns whether there is a component.
 * @throws PlatformError
 */
function search(platform: Platform, directory: string, depth: number, found: Directories): boolean {
  const { files } = platform;
  const names = files.list(directory);
  if (add(directory, names, found)) {
    return true;
  }
  return (depth === 0 ? [] : names)
    .map((name) => `${directory}/${name}`)
    .filter((path) => unlessRefused(() => files.stat(path)?.kind) === 'directory')
    .map((path) => unlessRefused(() => search(platform, path, depth - 1, found)))
    .includes(true);
}

/** Adds the directory to those of each component whose files it contains. */
function add(directory: string, names: readonly string[], found: Directories): boolean {
  let isAdded = false;
  for (const [kind, files] of Object.entries(FILES)) {
    if (files.some((name) => names.includes(name))) {
      found[kind as keyof Directories].add(directory);
      isAdded = true;
    }
  }
  return isAdded;
}
