import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { ArchiveMarkFile, Catalog } from '../../../src/archive/server/mod.ts';
import { ArchiveWorld, messagesOf } from '../archive-world.ts';
import { runTool } from './run-tool.ts';

const TERM = 64 * 1024;
const SEGMENT = 2 * TERM;
const COUNT = 300;
const LENGTH = 1000;
const ENTRY_LENGTH = 1024;

const segmentsOf = ({ platform }: ArchiveWorld) =>
  platform.files.list('/archive').filter((name) => name.endsWith('.rec'));

/**
 * Leaves the files of an archive as a major version before 3 wrote them: recording 0 begins at position 0, recording 1 in its
 * second term, and recording 2 is invalid.
 */
function oldArchive(major: number): { world: ArchiveWorld; segments: string[] } {
  const world = new ArchiveWorld();
  const { platform } = world;
  const { files } = platform;
  const first = world.record(COUNT, 0, LENGTH);
  world.record(COUNT, COUNT, LENGTH, world.continuing({ ...first, position: TERM + 64 }));
  world.record(1);
  world.client.close();
  world.archive.close();
  runTool(platform, 'mark-invalid 2');
  const segments = segmentsOf(world);

  const content = AtomicBuffer.allocate(4 * ENTRY_LENGTH);
  content.putInt32(0, major << 16);
  const catalog = Catalog.openForTool({ platform, archiveDir: '/archive' });
  catalog.forEach(({ buffer, frameLength, offset, recordingId }) => {
    const place = (recordingId + 1) * ENTRY_LENGTH;
    content.putBytes(place, buffer, offset, frameLength);
    content.putInt32(place, ENTRY_LENGTH - 32);
  });
  catalog.close();
  files.writeWhole('/archive/archive.catalog', content.u8);
  const markFile = ArchiveMarkFile.openExisting(platform, '/archive', 0);
  markFile.putVersion(Math.max(major << 16, 1));
  markFile.close();

  for (const name of major < 2 ? segments.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true })) : []) {
    const [recordingId, position] = name.match(/\d+/g)!.map(Number);
    const number = Math.floor(position! / SEGMENT);
    const old = `${recordingId}-${major === 0 ? number : number * SEGMENT}.rec`;
    if (old !== name) {
      files.rename(`/archive/${name}`, `/archive/${old}`);
    }
  }
  return { world, segments };
}

describe('the command migrate of the archive tool', () => {
  for (const major of [0, 1, 2]) {
    it(`makes an archive of version ${major} one that starts, replays all recordings, and continues their ids`, () => {
      const { world, segments } = oldArchive(major);
      const { platform } = world;
      assert.match(runTool(platform, 'count-entries').err, /incompatible catalog file version .* migrate/);

      const { exitCode, out, err } = runTool(platform, 'migrate');
      assert.deepEqual([exitCode, err], [0, '']);
      assert.match(out, new RegExp(`MarkFile version=\\d+\\(Major ${major} .*\nCatalog version=.*\nLatest version=`));
      assert.deepEqual(
        [...out.matchAll(/^Migration step to \d+\(Major (\d) Minor 0 Patch 0\)$/gm)].map(([, to]) => Number(to)),
        [1, 2, 3].slice(major),
      );
      assert.deepEqual(segmentsOf(world), segments);
      assert.equal(runTool(platform, 'verify 1 -a').out, '(recordingId=1) OK\n');
      assert(platform.files.stat('/archive/archive.catalog')!.length < ENTRY_LENGTH);
      assert.doesNotMatch(runTool(platform, 'migrate').out, /Migration step/);

      world.restartArchive();
      assert.deepEqual(world.replay(0, COUNT), messagesOf(COUNT, 0, LENGTH));
      assert.deepEqual(world.replay(1, COUNT), messagesOf(COUNT, COUNT, LENGTH));
      assert.equal(world.client.listRecordings(0, 10, () => {}).block(), 2);
      assert.equal(world.record(1).recordingId, 3);
      world.close();
    });
  }

  it('says what it does with each valid recording', () => {
    const { out } = runTool(oldArchive(0).world.platform, 'migrate');
    const renaming = (id: number, from: number, to: number) =>
      `(recordingId=${id}) renaming /archive/${id}-${from}.rec -> /archive/${id}-${to}.rec`;
    assert.deepEqual(out.match(/^\(recordingId=.*/gm), [
      ...[0, 1].flatMap((id) => [
        `(recordingId=${id}) segmentBasePosition=0 segmentLength=131072(17)`,
        ...[2, 1, 0].map((number) => renaming(id, number, number * SEGMENT)),
        `(recordingId=${id}) OK`,
      ]),
      '(recordingId=0) OK - skipped.',
      '(recordingId=1) startTermBasePosition=65536)',
      ...[2, 1, 0].map((number) => renaming(1, number * SEGMENT, number * SEGMENT + TERM)),
      '(recordingId=1) OK',
    ]);
  });

  it('renames nothing without consent, or a second time after it was interrupted', () => {
    const { world } = oldArchive(1);
    const { platform } = world;
    const before = segmentsOf(world);
    assert.equal(runTool(platform, 'migrate', 'n').exitCode, 0);
    platform.files.writeWhole('/archive/migration-65536-to-131072.dat', new Uint8Array(0));
    const { exitCode, err } = runTool(platform, 'migrate');
    assert.equal(exitCode, 1);
    assert.match(err, /migration-65536-to-131072\.dat/);
    assert.deepEqual(segmentsOf(world), before);
  });
});
