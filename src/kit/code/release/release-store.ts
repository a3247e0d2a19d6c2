import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { AeronError, type FileSystem } from '../../../platform/mod.ts';
import { runWithin } from '../../../threads/mod.ts';
import type { AnyService } from '../../definition/mod.ts';
import { loadRelease } from './load-release.ts';
import { parseRelease, type Release } from './release-file.ts';
import { variantsOf } from './release-rules.ts';

const ADOPTED = 'before-first-switch';
const RESTORED = 'restored';

export interface ReleaseStoreOptions {
  /** The release with which a member was started. */
  readonly own?: Release | undefined;
  /** The path or URL of the program's module or release. Other releases may lie next to it. */
  readonly program?: string | undefined;
  /** Whether code from the log in a directory may run. */
  readonly trustsLog: (directory: string) => boolean;
  /** Set for a standby, which keeps the files that it runs, as a member does. */
  readonly isStandby?: boolean | undefined;
  /** Set if the user has named the code to run, so that no code of the directory runs. */
  readonly isProgramOnly?: boolean;
  readonly onLoad?: (service: AnyService) => void;
}

/** Finds releases by their hash: in the log, in the `releases` folder of a member's directory, or next to the program. */
export class ReleaseStore {
  readonly trustsLog: (directory: string) => boolean;
  readonly runWithin = runWithin;
  readonly #files: FileSystem;
  readonly #options: ReleaseStoreOptions;

  constructor(files: FileSystem, options: ReleaseStoreOptions) {
    this.trustsLog = options.trustsLog;
    this.#files = files;
    this.#options = options;
  }

  /** @throws AeronError MISSING_RELEASE, INVALID_RELEASE, RELEASE_LOAD_FAILED */
  load(hash: string, fromLog: Uint8Array | undefined, directory: string, timeoutMs?: number): AnyService {
    const isTrusted = fromLog !== undefined && !this.#options.isProgramOnly && this.trustsLog(directory);
    const release = isTrusted ? parseRelease(fromLog) : this.#fromDisk(hash, directory);
    if (release.hash !== hash) {
      throw new AeronError(
        'INVALID_RELEASE',
        `the file of release ${hash} contains ${release.hash}; copy or build it again`,
      );
    }
    const service = loadRelease(release, { timeoutMs });
    this.#options.onLoad?.(service);
    return service;
  }

  /** The member's own release has applied the log so far. A start with the next image may have to replay that part. */
  keepProgram(directory: string): void {
    const { own } = this.#options;
    if (own !== undefined && adoptedIn(directory, this.#files) === undefined) {
      keepRelease({ ...own, hash: ADOPTED }, directory, this.#files);
    }
  }

  /** Returns a file without running it; undefined if it is missing or damaged. */
  find(hash: string, fromLog: Uint8Array | undefined, directory: string): Release | undefined {
    try {
      const release = fromLog === undefined ? this.#fromDisk(hash, directory) : parseRelease(fromLog);
      return release.hash === hash ? release : undefined;
    } catch (error) {
      if (error instanceof AeronError) {
        return undefined;
      }
      throw error;
    }
  }

  #fromDisk(hash: string, directory: string): Release {
    const { own, program, isProgramOnly, isStandby } = this.#options;
    const given =
      own ?? (program !== undefined && isReleaseFile(program) ? readRelease(program, this.#files) : undefined);
    if (given?.hash === hash) {
      if (isStandby) {
        keepRelease(given, directory, this.#files);
      }
      return given;
    }
    const kept = keptPath(directory, hash);
    const nearby = program === undefined ? [] : [`${dirname(pathOf(program))}/${hash}.release`];
    const path = (isProgramOnly ? nearby : [kept, ...nearby]).find((each) => this.#files.exists(each));
    // The members may have stored the given file with other rules.
    const release =
      path === undefined
        ? given && variantsOf(given).find((each) => each.hash === hash)
        : readRelease(path, this.#files);
    if (release === undefined) {
      throw new AeronError(
        'MISSING_RELEASE',
        isProgramOnly
          ? `${nearby[0]} is missing, and with --service no code of the directory runs. Omit it if you trust that code`
          : `${kept} is missing, and code is taken from the log only in a cluster that enforces credentials. Copy the file from ` +
              'another member, or from the build',
      );
    }
    if (own !== undefined || isStandby) {
      keepRelease(release, directory, this.#files); // The next image may not have it.
    }
    return release;
  }
}

/** Returns the path of the code for the log before the first release, if the member has kept it. */
export function adoptedIn(directory: string, files: FileSystem): string | undefined {
  const path = keptPath(directory, ADOPTED);
  return files.exists(path) ? path : undefined;
}

/** Stores the active release of a backup under a name that scripts can rely on, and returns its path. */
export function keepRestored(release: Release, directory: string, files: FileSystem): string {
  return keepRelease({ ...release, hash: RESTORED }, directory, files);
}

/** Returns the path of the active release of the backup, if the directory was restored from one. */
export function restoredIn(directory: string, files: FileSystem): string | undefined {
  const path = keptPath(directory, RESTORED);
  return files.exists(path) ? path : undefined;
}

export function isReleaseFile(pathOrUrl: string): boolean {
  return pathOrUrl.endsWith('.release');
}

/** @throws AeronError MISSING_RELEASE, INVALID_RELEASE */
export function readRelease(pathOrUrl: string, files: FileSystem): Release {
  const path = pathOf(pathOrUrl);
  if (files.stat(path)?.kind !== 'file') {
    throw new AeronError('MISSING_RELEASE', `there is no release file ${path}; create one with \`aeron build\``);
  }
  return parseRelease(new Uint8Array(files.readWhole(path)), path);
}

/** Stores a release durably in the directory of a member, and returns its path. */
export function keepRelease({ hash, bytes }: Release, directory: string, files: FileSystem): string {
  const path = keptPath(directory, hash);
  if (files.exists(path) && Buffer.compare(files.readWhole(path), bytes) === 0) {
    return path;
  }
  files.makeDirectories(dirname(path));
  files.writeWhole(`${path}.new`, bytes);
  const written = files.open(`${path}.new`, 'r+');
  try {
    written.sync(true);
  } finally {
    written.close();
  }
  files.rename(`${path}.new`, path);
  files.syncDirectory(dirname(path));
  files.syncDirectory(directory);
  return path;
}

function keptPath(directory: string, hash: string): string {
  return `${directory}/releases/${hash}.release`;
}

function pathOf(pathOrUrl: string): string {
  return pathOrUrl.startsWith('file:') ? fileURLToPath(pathOrUrl) : pathOrUrl;
}
