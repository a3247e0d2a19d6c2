import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runClusterTool } from '../../../src/cluster/tool/mod.ts';
import type { FileSystem, Platform } from '../../../src/platform/mod.ts';
import { CLUSTER_DIRECTORY } from '../../../src/simulation/member-components.ts';
import { StoredMembers } from './stored-members.ts';

type Harm = (files: FileSystem, path: string) => void;

const HARMS: Readonly<Record<string, Harm>> = {
  'is empty': (files, path) => files.writeWhole(path, new Uint8Array(0)),
  'is missing': (files, path) => files.remove(path),
  'was cut in half': (files, path) => {
    const content = files.readWhole(path);
    files.writeWhole(path, content.slice(0, content.length >>> 1));
  },
};

/** The files that no member can do without, or that it has to make again. */
const NEEDED = [
  '/archive/0-131072.rec',
  '/archive/archive.catalog',
  '/cluster/node-state.dat',
  '/cluster/recording.log',
];

const toolOf = (platform: Platform, command: string): void => {
  assert.equal(runClusterTool(platform, [CLUSTER_DIRECTORY, command], { out: () => {} }), 0, command);
};

/** The advice that a refusal may give, and how to follow it. */
const ADVICE: readonly (readonly [RegExp, (platform: Platform, original: Uint8Array, path: string) => void])[] = [
  [/restore .*from a backup|restore the file/, ({ files }, original, path) => files.writeWhole(path, original)],
  [
    /run `aeron cluster-tool <cluster-dir> invalidate-latest-snapshot`/,
    (at) => toolOf(at, 'invalidate-latest-snapshot'),
  ],
  [
    /empty the cluster directory, which the member then restores from its archive/,
    ({ files }) => files.removeTree(CLUSTER_DIRECTORY),
  ],
];

for (const memberCount of [1, 3]) {
  describe(`Members that start with missing or damaged files have all data, or give advice that helps (members: ${memberCount}):`, () => {
    const stored = new StoredMembers(memberCount);

    /** Starts all members, each without this file. Returns their state, or what they say. */
    async function startWith(harm: Harm, path: string): Promise<string> {
      stored.restore();
      for (const { files } of stored.platforms) {
        harm(files, path);
      }
      return stored.stateAfterStart();
    }

    it('setup: there are files of all kinds', async () => {
      await stored.fill();
      assert.deepEqual(
        NEEDED.filter((path) => !stored.names.includes(path)),
        [],
      );
    });

    // A member reads its files alone, so one kind of harm is enough for what several members do after that.
    for (const [what, harm] of Object.entries(HARMS).filter(([what]) => memberCount === 1 || what === 'is missing')) {
      it(`when a file ${what}`, async () => {
        for (const path of memberCount === 1 ? stored.names : NEEDED) {
          const refusal = await startWith(harm, path);
          if (refusal === stored.whole) {
            continue;
          }
          const advice = ADVICE.filter(([pattern]) => pattern.test(refusal));
          assert(advice.length > 0, `${path} ${what}, and the member gives no advice: ${refusal}`);
          for (const [pattern, follow] of advice) {
            await startWith(harm, path);
            stored.kill();
            for (const [id, platform] of stored.platforms.entries()) {
              follow(platform, stored.original(id, path), path);
            }
            assert.equal(await stored.stateAfterStart(), stored.whole, `${path} ${what}, after ${pattern}`);
          }
        }
      });
    }
  });
}
