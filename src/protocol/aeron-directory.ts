import { absolutePath, MIB, parentOf, unlessRefused, withReadOnlyMappings } from '../agrona/internal.ts';
import type { Environment, FileSystem, Platform } from '../platform/mod.ts';
import { CncFile } from './cnc-file.ts';

/** Room for a driver's own files, which take up to 49 MB, and for its first streams. */
const MIN_LENGTH = 128 * MIB;

/** The directory for a new driver. */
interface Placement {
  readonly directory: string;
  /** Why shared memory does not suit it, on a system where it should. */
  readonly reason?: string;
  /** Whether it stays there all the same, because the temporary directory is no better. */
  readonly isStuck?: boolean;
}

const warned = new WeakSet<FileSystem>();

/**
 * The default Aeron directory: '/dev/shm/aeron-<user>' on systems with `/dev/shm`, otherwise 'aeron-<user>' in the
 * directory for temporary files.
 */
export function defaultAeronDirectoryName(environment: Environment): string {
  return possibleAeronDirectories(environment)[0];
}

/** The two results that `chooseAeronDirectory` can have. They are equal on a system without shared memory. */
export function possibleAeronDirectories(environment: Environment, name?: string): [usual: string, fallback: string] {
  const temporary = environment.temporaryDirectory.replace(/\/+$/, '');
  const last = `aeron-${environment.userName}${name === undefined ? '' : `-${name}`}`;
  return [`${environment.sharedMemoryDirectory ?? temporary}/${last}`, `${temporary}/${last}`];
}

/**
 * Chooses the directory for a new driver: '/dev/shm/aeron-<user>-<name>', or the same in the temporary directory if `/dev/shm` is
 * missing, is read-only or has less than 128 MiB free. The first driver that falls back warns about it.
 * @param name without one, the result is the default directory, 'aeron-<user>'. Java and C clients look for that in `/dev/shm`, so
 *   lack of space does not move it.
 */
export function chooseAeronDirectory(platform: Platform, name?: string): string {
  const { environment, files } = platform;
  const { directory, reason, isStuck } = placeDriver(platform, name);
  if (reason !== undefined && !warned.has(files)) {
    warned.add(files);
    if (!isFallbackInUse(platform)) {
      const temporary = environment.temporaryDirectory;
      const outcome = isStuck
        ? `and ${temporary} is read-only or has no more room. Set TMPDIR to a writable directory with free space`
        : `so media drivers keep their files in ${temporary}, which can be slower`;
      environment.warn(
        `${reason}, ${outcome}. In production, provide a writable /dev/shm of 1 GB, such as with docker run --shm-size=1g.`,
      );
    }
  }
  return directory;
}

/** The decision of `chooseAeronDirectory`, without its warning. */
export function placeDriver(platform: Platform, name?: string): Placement {
  const { environment, files } = platform;
  const { sharedMemoryDirectory: memory, temporaryDirectory: temporary } = environment;
  const [usual, fallback] = possibleAeronDirectories(environment, name);
  const isWritable = (path: string): boolean => files.isWritable?.(path) ?? files.exists(path);
  if (memory === undefined) {
    return { directory: fallback, ...(platform.name.startsWith('linux') && { reason: '/dev/shm is missing' }) };
  }
  const free = files.usableSpace(memory);
  // A driver that restarts after a crash gets back the space of its old files.
  const room = !isWritable(memory) ? -1 : files.exists(usual) ? files.totalSpace(memory) : free;
  if (room >= (name === undefined ? 0 : MIN_LENGTH)) {
    return { directory: usual };
  }
  const reason =
    room < 0
      ? `${memory} is read-only`
      : `${memory} has ${Math.floor(free / MIB)} MiB free, less than ${MIN_LENGTH / MIB} MiB`;
  // The driver creates the temporary directory if necessary.
  const existing = nearestExisting(files, absolutePath(platform, temporary));
  const isBetter = isWritable(existing) && files.usableSpace(existing) > room;
  return { directory: isBetter ? fallback : usual, reason, isStuck: !isBetter };
}

function nearestExisting(files: FileSystem, path: string): string {
  const parent = parentOf(path);
  return files.exists(path) || parent === path ? path : nearestExisting(files, parent);
}

/** The directory for a client or tool that was given none: where the default driver is, or else where it would start. */
export function findAeronDirectory(platform: Platform): string {
  const [usual, fallback] = possibleAeronDirectories(platform.environment);
  // Java's driver takes no lock, so only a file that is known to be abandoned is passed over.
  if (isRunning(platform, usual) !== false) {
    return usual;
  }
  if (isRunning(platform, fallback) === true) {
    return fallback;
  }
  return platform.files.exists(usual) ? usual : placeDriver(platform).directory;
}

function isFallbackInUse(platform: Platform): boolean {
  const { temporaryDirectory, userName } = platform.environment;
  const names = unlessRefused(() => platform.files.list(temporaryDirectory)) ?? [];
  return names.some(
    (name) => name.startsWith(`aeron-${userName}`) && isRunning(platform, `${temporaryDirectory}/${name}`) === true,
  );
}

/** Whether a driver runs in the directory, judging by its lock; undefined if that is unknown. */
function isRunning(platform: Platform, directory: string): boolean | undefined {
  return unlessRefused(() => {
    const cnc = CncFile.tryMap(withReadOnlyMappings(platform), directory);
    if (!(cnc instanceof CncFile)) {
      return false;
    }
    try {
      return cnc.isOwnerAlive(platform);
    } finally {
      cnc.close();
    }
  });
}
