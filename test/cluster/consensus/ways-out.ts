import assert from 'node:assert/strict';
import { Catalog } from '../../../src/archive/server/mod.ts';
import { runArchiveTool } from '../../../src/archive/tool/mod.ts';
import { runClusterTool } from '../../../src/cluster/tool/mod.ts';
import { readState, writeMember } from '../../../src/operations/backup/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';
import { ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY } from '../../../src/simulation/member-components.ts';
import type { StoredMembers } from './stored-members.ts';

const DIRECTORIES = [ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY];

/** A piece of advice in an error, and how an operator follows it on the machine of a stopped member. */
export interface WayOut {
  readonly pattern: RegExp;
  /** @param printed the first group of the pattern */
  follow(stored: StoredMembers, id: number, printed: string): void;
}

const clusterTool = (command: string): WayOut => ({
  pattern: new RegExp(`\`aeron cluster-tool (\\S+ ${command})\``),
  follow: ({ platforms }, id, printed) =>
    assert.equal(runClusterTool(platforms[id]!, printed.split(' '), { out() {} }), 0),
});

export const WAYS_OUT = {
  'an earlier snapshot': clusterTool('invalidate-latest-snapshot'),
  'a new log': clusterTool('seed-recording-log-from-snapshot'),
  'a shorter log': {
    pattern: /`aeron archive-tool (\S+ verify \d+)`/,
    follow: ({ platforms }, id, printed) =>
      void runArchiveTool(platforms[id]!, printed.split(' '), { print() {}, err() {}, readLine: () => 'y' }),
  },
  'deleting the file': {
    pattern: /(\/(?:cluster|archive)\/[\w.-]*\w).*delete the file/,
    follow: ({ platforms }, id, path) => platforms[id]!.files.remove(path),
  },
  'an empty directory': {
    pattern: /run `aeron repair` for this one/,
    follow: (stored, id) => stored.wipe(id),
  },
  'a restore': {
    pattern: /stop all members, move their data aside, and run `aeron restore <backup> --to <directory>` for each/,
    follow(stored, id) {
      stored.wipe(id);
      const platform = stored.platforms[id]!;
      for (const directory of DIRECTORIES) {
        platform.files.makeDirectories(directory);
      }
      for (const path of stored.names) {
        platform.files.writeWhole(path, stored.original(0, path));
      }
      restoreInPlace(platform);
    },
  },
} satisfies Record<string, WayOut>;

/** Takes the data of a killed member as a backup, and replaces it with what `aeron restore` makes of that. */
export function restoreInPlace(platform: Platform): void {
  Catalog.open({
    platform,
    archiveDir: ARCHIVE_DIRECTORY,
    catalogFileSyncLevel: 0,
    errorHandler: assert.ifError,
  }).close();
  const state = readState(platform, '/');
  writeMember(platform, state, '/restored');
  state.files.close();
  for (const directory of DIRECTORIES) {
    platform.files.removeTree(directory);
    platform.files.rename(`/restored${directory}`, directory);
  }
}
