import { basename, resolve } from 'node:path';
import { printable } from '../../agrona/internal.ts';
import type { RestoreResult } from '../../operations/internal.ts';

/** Prints what was verified, or restored into the directory `to`, as one of `restoredCount` members. */
export function printRestored(result: RestoreResult, to: string | undefined, restoredCount: number = 1): void {
  const { source, service, position, timeMs, memberCount, memberIds } = result;
  console.log(
    `${source} has ${service === undefined ? 'the state' : `the state of the service '${service}'`} up to position ` +
      `${position} of the log, an entry of ${new Date(timeMs).toISOString()}`,
  );
  if (result.isStandby) {
    console.log(
      'It is a standby: the cluster may have acknowledged calls after that entry, and those are missing. If a member has survived, ' +
        'compare with `aeron restore <its directory> --check`',
    );
  }
  for (const directory of result.setAside) {
    console.log(`The log entries that were left out are kept in ${directory}. Delete it when you no longer need them.`);
  }
  if (memberIds?.some((id, index) => id !== index)) {
    console.log(`The member ids are ${memberIds.join(', ')}. The option members may still list removed members.`);
  }
  warnOfMissingReleases(result);
  if (result.release !== undefined) {
    console.log(
      `${result.release} is the service's code from the backup. A member will run it, so start one only if you trust the backup.`,
    );
  }
  if (to !== undefined) {
    if (service === undefined && !/-\d+$/.test(resolve(to))) {
      console.log(`Give serveMember() ${to} itself as its option dir, or rename it to <dir>/member-<id>.`);
    }
    console.log(adviceFor(to, memberCount!, service, restoredCount));
  }
}

export function warnOfMissingReleases({ missingReleases = [] }: Pick<RestoreResult, 'missingReleases'>): void {
  for (const hash of missingReleases) {
    console.error(
      `WARNING: no member can start from this backup without releases/${printable(hash)}.release. An unsecured cluster sends no ` +
        'code: copy that file from a member or from the build, or back up with --releases',
    );
  }
}

function adviceFor(to: string, members: number, service: string | undefined, restoredCount: number): string {
  const others =
    members === 1
      ? 'It is the only one of its cluster'
      : restoredCount >= members
        ? `All ${members} are restored`
        : `It is one of ${members}: restore the others from the same backup before you start any of them`;
  const name = basename(resolve(to));
  const isFound = service === undefined || new RegExp(`^${service}-\\d+$`).test(name);
  return (
    `${to} is now the directory of a member. ${others}.` +
    (isFound ? '' : `\nWARNING: serve() looks for the data of member 0 in ${service}-0, not in ${name}`)
  );
}
