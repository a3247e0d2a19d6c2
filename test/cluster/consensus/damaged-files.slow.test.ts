import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterControlToggle } from '../../../src/cluster/consensus/mod.ts';
import type { FileSystem } from '../../../src/platform/mod.ts';
import { AERON_DIRECTORY, ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY } from '../../../src/simulation/member-components.ts';
import type { SimulatedMember } from '../../../src/simulation/mod.ts';
import { ThreeMembers } from './three-members.ts';

const { NEUTRAL, SNAPSHOT } = ClusterControlToggle;
const SECOND_NS = 1_000_000_000;
const DIRECTORIES = [ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY];
const PAGE = 4096;
const SEGMENT = 128 * 1024;
/** These messages are so long that the log after the last snapshot has two segments. */
const MESSAGE = 'add 1'.padEnd(900);
const MESSAGE_COUNT = 220;
/** What comes before a message in the log: the headers of its frame, of SBE and of its session. */
const HEADERS_LENGTH = 64;

/** Offsets in the catalog: of the first entry, which is that of the log, and in an entry. */
const [FIRST_ENTRY, RECORDING_ID, START_POSITION, STOP_POSITION, INITIAL_TERM_ID] = [32, 48, 72, 80, 88];
/** The entries of the recording log, and offsets in an entry. */
const [ENTRY, TERM_BASE, LOG_POSITION, ENTRY_TYPE] = [64, 16, 24, 44];

type Damage = (files: FileSystem) => void;

function change(path: string, how: (bytes: Uint8Array) => Uint8Array): Damage {
  return (files) => files.writeWhole(path, how(files.readWhole(path).slice()));
}

/** Flips a bit in an entry of the recording log that has no checksum, as Java and earlier versions write them. */
function flipUnchecked(offset: number, bit: number): Damage {
  const end = offset - (offset % ENTRY) + ENTRY;
  return change(RECORDING_LOG, (bytes) => bytes.with(offset, bytes[offset]! ^ (1 << bit)).fill(0, end - 8, end));
}

function flip(path: string, offset: number, bit = 0): Damage {
  return change(path, (bytes) => bytes.with(offset, bytes[offset]! ^ (1 << bit)));
}

function cut(path: string, length: number): Damage {
  return change(path, (bytes) => bytes.slice(0, length));
}

function zero(path: string, from: number, to?: number): Damage {
  return change(path, (bytes) => bytes.fill(0, from, to));
}

function remove(path: string): Damage {
  return (files) => files.remove(path);
}

function swapPages(path: string, first: number): Damage {
  return change(path, (bytes) => {
    const page = bytes.slice(first, first + PAGE);
    bytes.copyWithin(first, first + PAGE, first + 2 * PAGE).set(page, first + PAGE);
    return bytes;
  });
}

/** Flips a bit in the header of a message in the middle of the log. */
function flipInHeader(offset: number, bit = 0): Damage {
  return change(LOG, (bytes) => {
    const frame = Buffer.from(bytes.buffer).indexOf(MESSAGE, 16 * PAGE) - HEADERS_LENGTH;
    return bytes.with(frame + offset, bytes[frame + offset]! ^ (1 << bit));
  });
}

/** Flips a bit in the length of the first padding frame of the log. */
function flipInPadding(): Damage {
  return change(LOG, (bytes) => {
    const view = new DataView(bytes.buffer);
    let frame = 0;
    while (view.getUint16(frame + 6, true) !== 0) {
      frame += (view.getInt32(frame, true) + 31) & -32;
    }
    return bytes.with(frame, bytes[frame]! ^ 64);
  });
}

/** The last page of the log has what was there before: zeros. */
function loseLastWrite(): Damage {
  return change(LAST_OF_LOG, (bytes) => {
    const end = bytes.subarray(0, SEGMENT).findLastIndex((byte) => byte !== 0);
    return bytes.fill(0, end - (end % PAGE), SEGMENT);
  });
}

function copy(from: string, to: string): Damage {
  return (files) => files.writeWhole(to, files.readWhole(from).slice());
}

function swap(path: string, other: string): Damage {
  return (files) => {
    const bytes = files.readWhole(path).slice();
    copy(other, path)(files);
    files.writeWhole(other, bytes);
  };
}

function all(...damages: readonly Damage[]): Damage {
  return (files) => {
    for (const damage of damages) {
      damage(files);
    }
  };
}

/** `repaired`: the member says so and continues. `sound`: it continues, as it did not need what was damaged. */
type Outcome = 'repaired' | 'sound' | RegExp;

const [LOG, LAST_OF_LOG] = ['/archive/0-0.rec', '/archive/0-131072.rec'];
/** The latest snapshots of the service and of the consensus module. */
const [OF_SERVICE, OF_MODULE] = ['/archive/3-0.rec', '/archive/4-0.rec'];
const CATALOG = '/archive/archive.catalog';
const RECORDING_LOG = '/cluster/recording.log';
const NODE_STATE = '/cluster/node-state.dat';

const TABLE: readonly (readonly [string, Damage, Outcome])[] = [
  ['a bit in a message of the log', flipInHeader(HEADERS_LENGTH + 4), 'repaired'],
  ['a bit in the length of a frame', flipInHeader(2), 'repaired'],
  ['a bit in the flags of a frame', flipInHeader(5, 7), 'repaired'],
  ['a bit in the type of a frame', flipInHeader(6), 'repaired'],
  ['a page of the log that is zeros', zero(LOG, 16 * PAGE, 17 * PAGE), 'repaired'],
  ['two pages of the log in the wrong order', swapPages(LOG, 16 * PAGE), 'repaired'],
  ['a segment of the log that is cut short', cut(LOG, 100_000), 'repaired'],
  ['a segment of the log that is missing', remove(LOG), 'repaired'],
  ['a bit in the first frame of the last segment', flip(LAST_OF_LOG, 8), 'repaired'],
  ['a bit in the length of padding', flipInPadding(), 'repaired'],
  ['a segment of another recording', copy(OF_SERVICE, LOG), 'repaired'],
  ['two segments of the log in the wrong order', swap(LOG, LAST_OF_LOG), 'repaired'],
  [
    'two segments in the wrong order, with their hashes',
    all(swap(LOG, LAST_OF_LOG), swap(`${LOG}.sums`, `${LAST_OF_LOG}.sums`)),
    'repaired',
  ],
  ['a last write that the disk has lost', loseLastWrite(), 'repaired'],
  ['a bit in the note after the last segment', flip(LAST_OF_LOG, SEGMENT + 16), 'sound'],
  ['a bit in the hashes of the log', flip(`${LOG}.sums`, 0), 'sound'],
  ['hashes that are missing', remove(`${LOG}.sums`), 'sound'],
  ['a bit in the snapshot of the service', flip(OF_SERVICE, 128), 'repaired'],
  ['a bit in the snapshot of the consensus module', flip(OF_MODULE, 137), 'repaired'],
  ['a snapshot of the service that is cut short', cut(OF_SERVICE, 150), 'repaired'],
  ['a snapshot of the consensus module that is cut short', cut(OF_MODULE, 150), 'repaired'],
  ['a snapshot that is missing', remove(OF_SERVICE), 'repaired'],
  ['a bit in the geometry of the log in the catalog', flip(CATALOG, FIRST_ENTRY + INITIAL_TERM_ID), 'repaired'],
  ['a bit in the start of the log in the catalog', flip(CATALOG, FIRST_ENTRY + START_POSITION + 2, 1), 'repaired'],
  ['a bit in the end of the log in the catalog', flip(CATALOG, FIRST_ENTRY + STOP_POSITION), 'repaired'],
  [
    'a bit in an id in the catalog',
    flip(CATALOG, FIRST_ENTRY + RECORDING_ID, 3),
    /does not follow.*you can delete the file/,
  ],
  ['a catalog of zeros', zero(CATALOG, 0), /incompatible catalog file version.*you can delete the file/],
  ['a catalog that is missing', remove(CATALOG), 'repaired'],
  ['a damaged journal of the catalog', flip('/archive/archive.catalog.journal', 9), 'sound'],
  ['a bit in the mark file of the archive', flip('/archive/archive-mark.dat', 200), 'sound'],
  ['a bit in the mark file of the consensus module', flip('/cluster/cluster-mark.dat', 200), 'sound'],
  ['a bit in the position of a snapshot in the recording log', flipUnchecked(4 * ENTRY + LOG_POSITION, 5), 'repaired'],
  ['a bit in the recording of a snapshot in the recording log', flipUnchecked(4 * ENTRY, 4), 'repaired'],
  [
    'a bit in the type of an entry of the recording log',
    flipUnchecked(ENTRY + ENTRY_TYPE, 4),
    /is damaged.*delete the file/,
  ],
  ['a bit in the beginning of a term in the recording log', flipUnchecked(TERM_BASE, 5), 'sound'],
  ['a bit that the checksum of the recording log corrects', flip(RECORDING_LOG, 4 * ENTRY + LOG_POSITION, 5), 'sound'],
  ['an old copy of the recording log', cut(RECORDING_LOG, 3 * ENTRY), 'sound'],
  ['a recording log that is missing', remove(RECORDING_LOG), 'sound'],
  ['a file of votes that is zeros', zero(NODE_STATE, 0), /is damaged.*run `aeron repair` for this one/],
];

describe('a cluster member with damaged files', () => {
  const errors: string[] = [];
  const three = new ThreeMembers({ onError: (id, { message }) => errors.push(`${id}: ${message}`) });
  const sound = new Map<string, Uint8Array>();
  let member: SimulatedMember;
  let files: FileSystem;

  /** Has all members that run take a snapshot. Returns the state of the leader. */
  async function snapshot(): Promise<string> {
    const leader = await three.leader();
    const states = () => three.logs[leader.id]!.filter((line) => line.startsWith('SNAPSHOT'));
    const { length } = states();
    three.toggle(leader, NEUTRAL, SNAPSHOT);
    await three.until(() => states().length > length);
    return states().at(-1)!;
  }

  it('setup: has a log, snapshots and a catalog', async () => {
    await three.connect();
    three.send('add 5');
    await three.until(() => three.messages.includes('sum 5'));
    for (const count of [1, 2]) {
      await snapshot();
      await three.until(() =>
        three.logs.every((log) => log.filter((line) => line.startsWith('SNAPSHOT')).length === count),
      );
      await three.settle();
    }
    for (let i = 1; i <= MESSAGE_COUNT; i++) {
      three.send(MESSAGE);
      if (i % 20 === 0) {
        await three.until(() => three.messages.includes(`sum ${5 + i}`));
      }
    }
    const leader = await three.leader();
    member = three.cluster.members.find((each) => each !== leader)!;
    await three.settle();
    member.kill();
    // Until then, its mark files look as if it was alive.
    await three.settle(11 * SECOND_NS);
    files = member.host.process('vandal').platform.files;
    for (const directory of DIRECTORIES) {
      for (const name of files.list(directory)) {
        sound.set(`${directory}/${name}`, files.readWhole(`${directory}/${name}`).slice());
      }
    }
    assert(sound.has(LAST_OF_LOG) && sound.has(OF_MODULE), [...sound.keys()].join(' '));
  });

  for (const [name, damage, outcome] of TABLE) {
    it(`${outcome instanceof RegExp ? 'refuses to start with' : 'continues after'} ${name}`, async () => {
      member.kill();
      files.removeTree(AERON_DIRECTORY);
      for (const directory of DIRECTORIES) {
        files.removeTree(directory);
        files.makeDirectories(directory);
      }
      for (const [path, bytes] of sound) {
        files.writeWhole(path, bytes);
      }
      damage(files);
      errors.length = 0;
      three.logs[member.id]!.length = 0;
      const complaints = () => errors.filter((error) => error.startsWith(`${member.id}:`)).join('\n');
      if (outcome instanceof RegExp) {
        assert.throws(() => three.cluster.start(member.id), { message: outcome });
        return;
      }
      three.cluster.start(member.id);
      await three.until(() => /election state 17/.test(member.describe()), 'it is back');
      const state = await snapshot();
      const log = three.logs[member.id]!;
      await three.until(() => log.some((line) => line.startsWith('SNAPSHOT')), 'it takes a snapshot');
      assert.equal(
        log.findLast((line) => line.startsWith('SNAPSHOT')),
        state,
      );
      assert.equal(
        /has copied log and snapshots from the leader/.test(complaints()),
        outcome === 'repaired',
        complaints(),
      );
    });
  }
});
