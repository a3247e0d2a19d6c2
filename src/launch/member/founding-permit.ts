import { makeDurableDirectories } from '../../agrona/internal.ts';
import type { MemberDirectory } from '../../cluster/files/mod.ts';
import type { Platform } from '../../platform/mod.ts';

/**
 * Returns whether a member without data must wait for a running cluster; undefined if its deployment leaves that to the options.
 * `up` gives each member one permit to found the cluster. The permit moves in with the member's data, and is lost with it.
 */
export function lacksFoundingPermit(
  directory: MemberDirectory,
  member: number,
  { environment, files }: Platform,
): boolean | undefined {
  const prefix = environment.get('AERON_FOUNDING_PERMIT');
  if (!prefix || environment.get('AERON_CLUSTER_JOIN')) {
    return undefined;
  }
  const permit = `${prefix}-${member}`;
  if (files.exists(permit)) {
    makeDurableDirectories(files, directory.clusterDir);
    directory.replace('founder', '');
    files.remove(permit);
  }
  return !directory.has('founder');
}
