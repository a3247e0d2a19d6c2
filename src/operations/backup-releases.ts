import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isReleaseFile, keepRelease, keepRestored, readRelease, setRestoreMark } from '../kit/code/release/mod.ts';
import { StoredReleases } from '../kit/history/mod.ts';
import { readServiceNote } from '../kit/host/mod.ts';
import { AeronError } from '../platform/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { MemberFiles } from '../replay/mod.ts';

export interface MissingReleases {
  /** The hashes of releases that the data needs and does not contain. An unsecured cluster sends no code over the network. */
  readonly missingReleases?: readonly string[];
}

/** Returns the files of a release, a folder of releases, or a member's directory. @throws AeronError CONFIGURATION */
export function releaseFilesAt(path: string): string[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `option releases = ${path} does not exist; name a release file, their folder, or the directory of a member`,
    );
  }
  const folder = existsSync(join(path, 'releases')) ? join(path, 'releases') : path;
  return stats.isFile()
    ? [path]
    : readdirSync(folder)
        .filter(isReleaseFile)
        .map((name) => join(folder, name));
}

/** Leaves out damaged files, so that the data is still saved. One that is needed is then reported as missing. */
export function copyReleases(paths: readonly string[], directory: string): void {
  const { files } = nativePlatform();
  for (const path of paths) {
    try {
      keepRelease(readRelease(path, files), directory, files);
    } catch (error) {
      if (!AeronError.hasCode(error, 'INVALID_RELEASE')) {
        throw error;
      }
    }
  }
}

/** Finds the code that a start from the latest snapshot would lack. */
export function missingIn(directory: string, { used, files } = storedIn(directory)): MissingReleases {
  const missingReleases = [...used].filter((hash) => !files.has(hash) && !existsSync(pathOf(directory, hash)));
  return missingReleases.length > 0 ? { missingReleases } : {};
}

/** Puts the code on the disk of a restored member, so that it needs neither the source nor credentials. */
export function extractReleases(from: string, to: string): MissingReleases & { readonly release?: string } {
  const platform = nativePlatform();
  copyReleases(releaseFilesAt(from), to);
  const stored = storedIn(to);
  for (const release of readServiceNote(from, platform)?.isUnsecured ? [] : stored.files.values()) {
    keepRelease(release, to, platform.files);
  }
  if (stored.active !== undefined) {
    setRestoreMark(to, platform.files);
  }
  const active = stored.active && pathOf(to, stored.active);
  const release = active && existsSync(active) && keepRestored(readRelease(active, platform.files), to, platform.files);
  return { ...missingIn(to, stored), ...(release && { release }) };
}

function storedIn(directory: string): StoredReleases {
  using member = new MemberFiles(nativePlatform(), directory);
  return new StoredReleases(member);
}

function pathOf(directory: string, hash: string): string {
  return join(directory, 'releases', `${hash}.release`);
}
