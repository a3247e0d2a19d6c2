import { accessSync, constants, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../agrona/internal.ts';
import type { Platform } from '../../platform/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import { type Target, UsageError } from '../arguments.ts';
import { lookUp } from '../doctor/look-up.ts';
import { membersOf, type TargetMember } from './target.ts';

/** This machine has no files of a member that this user can read. */
export class NoLocalFiles extends UsageError {}

/**
 * Returns the members whose address belongs to this machine.
 * @param otherwise what else the user can do if there is none
 * @throws UsageError if there is none
 */
export async function localMembers(
  target: Target,
  otherwise = 'name a directory with --to',
  platform: Platform = nativePlatform(),
): Promise<TargetMember[]> {
  const members = membersOf(target);
  const own = platform.network.interfaces().map(({ address }) => address.host);
  const resolved = await Promise.all(
    members.map(async ({ address }) => (await lookUp(platform, address.replace(/^\[|\]?:\d+$/g, ''))).address),
  );
  const local = members.filter((_, i) => resolved[i]?.isLoopback || own.includes(resolved[i]?.host ?? ''));
  if (local.length === 0) {
    const places = members.map(({ address }, i) => {
      const host = resolved[i]?.host ?? 'unknown host';
      return address.includes(host) ? address : `${address} (${host})`;
    });
    throw new NoLocalFiles(
      `no member of target '${target.name}' is on this machine (${own.join(', ')}); they are at ${places.join(', ')}. ` +
        `This command works on a member's files: run it on a member's machine, or ${otherwise}`,
    );
  }
  return local;
}

/** Where `serve` keeps the data of a member. @param service undefined for `serveMember` */
export function memberDirectory({ data }: Target, service: string | undefined, id: number): string {
  return join(data, `${service ?? 'member'}-${id}`);
}

/** Returns the existing directories of this machine's members. @throws UsageError unless they are of one service */
export async function localDirectories(target: Target, otherwise: string): Promise<string[]> {
  const { name, data } = target;
  const ids = (await localMembers(target, otherwise)).map(({ id }) => id);
  const found = (isDirectory(data) ? readdirSync(data).sort() : []).filter(
    (each) => ids.some((id) => each.endsWith(`-${id}`)) && isDirectory(join(data, each)),
  );
  if (found.length === 0) {
    throw new NoLocalFiles(
      `${data} has no directory of member ${ids.join(' or ')}; name the directory instead of the target, or record ` +
        `its parent: aeron target add ${name} --data <directory>`,
    );
  }
  if (new Set(found.map((each) => each.replace(/-\d+$/, ''))).size > 1) {
    throw new UsageError(`${data} has several services (${found.join(', ')}); name a directory instead of the target`);
  }
  return found.map((each) => join(data, each));
}

/** Returns the directory of a member that is running, because that of a stopped one may be out of date; otherwise the first. */
export async function currentDirectory(directories: readonly string[]): Promise<string> {
  if (directories.length === 1) {
    return directories[0]!;
  }
  const { Observer } = await import('../../observe/mod.ts');
  const isRunning = (directory: string): boolean =>
    new Observer(nativePlatform(), { directories: [join(directory, 'cluster')] })
      .observe()
      .members.some(({ isAlive }) => isAlive);
  return directories.find(isRunning) ?? directories[0]!;
}

/** @throws UsageError if that cannot be told, as for the private data of another user */
function isDirectory(path: string): boolean {
  try {
    const found = statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;
    if (found) {
      accessSync(path, constants.R_OK);
    }
    return found;
  } catch (error) {
    throw new NoLocalFiles(`${messageOf(error)}; check the path, and run this command as the user of the members`);
  }
}
