import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { EntryType, RecordingLog } from '../../../src/cluster/files/mod.ts';
import { ClusterComponentType } from '../../../src/cluster/mark-codecs/mod.ts';
import { runClusterTool } from '../../../src/cluster/tool/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';
import { StoredMembers } from './stored-members.ts';
import { restoreInPlace, WAYS_OUT } from './ways-out.ts';

/** In a mark file, after the SBE header and the version. */
const COMPONENT_TYPE_OFFSET = 12;

type Way = keyof typeof WAYS_OUT;

interface Stop {
  readonly damage: (platform: Platform) => void;
  readonly error: RegExp;
  /** The ways out for the only member of a cluster, and for one member of three. */
  readonly alone: readonly Way[];
  readonly ofThree: readonly Way[];
}

/** Overwrites the beginning of files. */
const garble =
  (...paths: string[]) =>
  ({ files }: Platform): void => {
    for (const path of paths) {
      files.writeWhole(path, files.readWhole(path).slice().fill(0x55, 0, 48));
    }
  };

const sumOf = (state: string): number => Number(/sum=(\d+)/.exec(state)?.[1]);

const STOPS: Readonly<Record<string, Stop>> = {
  'a damaged log': {
    damage: ({ files }) =>
      files.writeWhole('/archive/0-0.rec', files.readWhole('/archive/0-0.rec').slice().fill(0x55, 100_000, 102_000)),
    error: /the log after logPosition=\d+ .* cannot be read/,
    alone: ['a restore', 'a new log'],
    ofThree: ['an empty directory'],
  },
  'a lost end of the log': {
    damage: ({ files }) => files.remove('/archive/0-131072.rec'),
    error: /0-131072.rec is missing/,
    alone: ['a restore', 'a shorter log'],
    ofThree: [],
  },
  'a damaged snapshot': {
    damage: garble('/archive/4-0.rec'),
    error: /snapshot .* cannot be loaded/,
    alone: ['an earlier snapshot'],
    ofThree: ['an earlier snapshot'],
  },
  'a damaged node-state.dat': {
    damage: ({ files }) =>
      files.writeWhole(
        '/cluster/node-state.dat',
        files.readWhole('/cluster/node-state.dat').map(() => 0),
      ),
    error: /node-state.dat is damaged/,
    alone: ['deleting the file', 'a restore'],
    ofThree: ['an empty directory', 'a restore'],
  },
  'a damaged version in node-state.dat': {
    damage: garble('/cluster/node-state.dat'),
    error: /node state major version/,
    alone: ['deleting the file'],
    ofThree: [],
  },
  'a damaged mark file of the cluster': {
    damage: garble('/cluster/cluster-mark.dat'),
    error: /mark file/,
    alone: ['deleting the file'],
    ofThree: [],
  },
  'a damaged mark file of the archive': {
    damage: garble('/archive/archive-mark.dat'),
    error: /mark file/,
    alone: ['deleting the file'],
    ofThree: [],
  },
  'a damaged recording.log': {
    damage: garble('/cluster/recording.log'),
    error: /recording.log is damaged/,
    alone: ['deleting the file'],
    ofThree: ['deleting the file'],
  },
  'a recording.log with terms of two recordings': {
    damage(platform) {
      const log = new RecordingLog(platform, '/cluster', false);
      const term = log.entries.find(({ type }) => type === EntryType.TERM)!;
      log.close();
      RecordingLog.rewrite(platform, '/cluster', [term, { ...term, recordingId: 9, leadershipTermId: 9 }]);
    },
    error: /invalid TERM recordingId=9/,
    alone: ['a restore'],
    ofThree: ['an empty directory'],
  },
  'a recording.log with a term without a recording and without a checksum': {
    damage: ({ files }) =>
      files.writeWhole(
        '/cluster/recording.log',
        files.readWhole('/cluster/recording.log').slice().fill(0xff, 0, 8).fill(0, 56, 64),
      ),
    error: /invalid recordingId=-1/,
    alone: ['a restore'],
    ofThree: ['an empty directory'],
  },
  'a mark file of another type': {
    damage({ files }) {
      const bytes = Buffer.from(files.readWhole('/cluster/cluster-mark.dat'));
      bytes.writeInt32LE(ClusterComponentType.CONTAINER, COMPONENT_TYPE_OFFSET);
      files.writeWhole('/cluster/cluster-mark.dat', bytes);
    },
    error: /existing Mark file type CONTAINER/,
    alone: ['deleting the file'],
    ofThree: [],
  },
  'a damaged identity and a damaged copy': {
    damage: garble('/cluster/identity.json', '/cluster/identity.copy'),
    error: /identity.json is damaged/,
    alone: ['deleting the file', 'a restore'],
    ofThree: ['an empty directory'],
  },
  'a damaged catalog': {
    damage: garble('/archive/archive.catalog'),
    error: /incompatible catalog file version/,
    alone: [],
    ofThree: ['deleting the file'],
  },
  'a lost catalog': {
    damage: ({ files }) => files.remove('/archive/archive.catalog'),
    error: /the archive has lost the log/,
    alone: ['a restore'],
    ofThree: [],
  },
  'a recording.log that cannot be rebuilt': {
    damage(platform) {
      platform.files.remove('/cluster/recording.log');
      garble('/archive/0-0.rec')(platform);
    },
    error: /cannot be restored from the archive/,
    alone: ['a restore'],
    ofThree: [],
  },
  'a restored log without its snapshot': {
    damage(platform) {
      restoreInPlace(platform);
      while (runClusterTool(platform, ['/cluster', 'invalidate-latest-snapshot'], { out() {} }) === 0) {}
    },
    error: /there is no valid snapshot/,
    alone: ['a restore'],
    ofThree: [],
  },
};

for (const memberCount of [1, 3]) {
  describe(`A member of ${memberCount} that cannot start serves again when its advice is followed:`, () => {
    let stored: StoredMembers | undefined;

    for (const [name, { damage, error, alone, ofThree }] of Object.entries(STOPS)) {
      for (const way of memberCount === 1 ? alone : ofThree) {
        it(`${name}, by ${way}`, async () => {
          if (stored === undefined) {
            stored = new StoredMembers(memberCount);
            await stored.fill();
          }
          stored.restore();
          damage(stored.platforms[0]!);
          const message = await stored.errorOfStart(0, error);
          const { pattern, follow } = WAYS_OUT[way];
          assert.match(message, error);
          assert.match(message, pattern);
          // Both would give one member another past than the others have.
          assert.doesNotMatch(message, /(?<!standalone archive, )restore (it|the)/);
          assert(memberCount === 1 || !WAYS_OUT['a new log'].pattern.test(message), message);

          stored.kill();
          for (const id of way === 'a restore' ? stored.platforms.keys() : [0]) {
            follow(stored, id, pattern.exec(message)![1]!);
          }
          const state = await stored.stateAfterStart();
          if (way === 'a shorter log') {
            assert(sumOf(stored.ofSnapshot) < sumOf(state) && sumOf(state) < sumOf(stored.whole), state);
          } else {
            assert.equal(state, way === 'a new log' ? stored.ofSnapshot : stored.whole);
          }
        });
      }
    }
  });
}
