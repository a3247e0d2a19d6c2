import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../agrona/internal.ts';
import { failure, runProgram } from '../program.ts';
import type { Locked, LockFile } from './lock-file.ts';
import type { ArtifactOptions } from './options.ts';
import type { PackageJson } from './package-json.ts';

const ELF_MACHINE_OFFSET = 18;
const ELF_MACHINES: Readonly<Record<string, number>> = { x64: 62, arm64: 183 };

export function runsOnLinux({ os, cpu }: PackageJson, architecture: string): boolean {
  return allows(os, 'linux') && allows(cpu, architecture);
}

export function isLinuxBinary(bytes: Buffer, architecture: string): boolean {
  return bytes.toString('latin1', 0, 4) === '\x7fELF' && bytes[ELF_MACHINE_OFFSET] === ELF_MACHINES[architecture];
}

/** Whether an optional package has a prebuilt binary for one of the servers. */
export function isPrebuiltFor(architectures: readonly string[], name: string, locked: Locked): boolean {
  // Older versions of npm do not record `libc`.
  const isForGlibc = allows(locked.libc, 'glibc') && !/musl\b/.test(name);
  const isPrebuilt = (locked.os ?? locked.cpu) !== undefined && !locked.hasInstallScript;
  return isPrebuilt && isForGlibc && architectures.some((each) => runsOnLinux(locked, each));
}

/** For a package that package-lock.json lacks. By convention, the name has the platform, and the dependent pins the version. */
export function inferFromName(name: string, version: string, lock: LockFile): Locked {
  const cpu = /\blinux-([a-z\d]+)/.exec(name)?.[1];
  return cpu === undefined ? {} : { version, os: 'linux', cpu, integrity: lock.pnpmIntegrityOf(name, version) };
}

/** Downloads a package with the project's npm configuration, and returns its folder. No script of it runs. */
export async function fetchPackage(name: string, locked: Locked, options: ArtifactOptions): Promise<string> {
  const { root, directory, report, signal } = options;
  const wanted = `${locked.name ?? name}@${locked.version}`;
  report(`Fetching ${wanted} for the servers${locked.integrity ? '' : '; no lock file has its checksum'}`);
  const download = mkdtempSync(join(directory, 'download-'));
  try {
    const flags = ['--ignore-scripts', '--prefer-offline', '--loglevel=error', '--pack-destination', download];
    await runProgram(['npm', 'pack', ...flags, '--', wanted], { cwd: root, signal });
  } catch (cause) {
    signal?.throwIfAborted();
    throw failure(`the servers need ${wanted}; check that \`npm pack ${wanted}\` works here. ${messageOf(cause)}`, {
      cause,
    });
  }
  const [file] = readdirSync(download);
  if (file === undefined) {
    throw failure(`the servers need ${wanted}, but \`npm pack ${wanted}\` wrote no file; check npm's configuration`);
  }
  const input = readFileSync(join(download, file));
  const checksums = ['sha512', 'sha384', 'sha256', 'sha1'].map(
    (each) => `${each}-${createHash(each).update(input).digest('base64')}`,
  );
  if (locked.integrity && !locked.integrity.split(/\s+/).some((each) => checksums.includes(each))) {
    throw failure(
      `the download of ${wanted} has the checksum ${checksums[0]}, but the lock file has ${locked.integrity}; check which registry npm uses`,
    );
  }
  const folder = join(download, 'package');
  mkdirSync(folder);
  await runProgram(['tar', '-xzf', '-', '--strip-components=1'], { input, cwd: folder, signal });
  return folder;
}

function allows(field: string | string[] | undefined, value: string): boolean {
  const list = [field ?? []].flat();
  const isListed = list.includes(value) || list.includes('any');
  return !list.includes(`!${value}`) && (isListed || list.every((each) => each.startsWith('!')));
}
