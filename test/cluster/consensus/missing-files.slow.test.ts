import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { FileSystem } from '../../../src/platform/mod.ts';
import { StoredMembers } from './stored-members.ts';
import { WAYS_OUT, type WayOut } from './ways-out.ts';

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

/** The advice that keeps all data when every member has the same damage. */
const ADVICE: readonly WayOut[] = [
  WAYS_OUT['a restore'],
  WAYS_OUT['an earlier snapshot'],
  WAYS_OUT['deleting the file'],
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
          const advice = ADVICE.filter(({ pattern }) => pattern.test(refusal));
          assert(advice.length > 0, `${path} ${what}, and the member gives no advice: ${refusal}`);
          for (const { pattern, follow } of advice) {
            await startWith(harm, path);
            stored.kill();
            for (const id of stored.platforms.keys()) {
              follow(stored, id, pattern.exec(refusal)![1]!);
            }
            assert.equal(await stored.stateAfterStart(), stored.whole, `${path} ${what}, after ${pattern}`);
          }
        }
      });
    }
  });
}
