import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { PlatformError } from '../../../src/platform/mod.ts';
import { DIR, WatchedDisk } from './watched-disk.ts';

const PAGE = 4096;
/** With their headers, they take 128 bytes each, and more than one segment. */
const LENGTHS = Array(1200).fill(96);

function contentsOf(disk: WatchedDisk) {
  return disk.segments.map((name) => disk.files.readWhole(`${DIR}/${name}`));
}

describe('a recording that syncs one short message at a time', () => {
  const unsynced = new WatchedDisk();
  unsynced.record(LENGTHS, { fileSyncLevel: 0 });

  it('allocates pages in few of its syncs, and stores the same bytes', () => {
    const disk = new WatchedDisk();
    const pages = new Set<string>();
    const allocating = new Set<number>();
    let syncs = 0;
    for (const operation of disk.during(() => disk.record(LENGTHS, { fileSyncLevel: 1 }), /^(write|begin)/)) {
      const [verb, name, range] = operation.split(' ');
      const page = `${name} ${Math.floor(Number.parseInt(range!, 10) / PAGE)}`;
      if (verb === 'begin') {
        syncs++;
      } else if (!pages.has(page)) {
        pages.add(page);
        allocating.add(syncs);
      }
    }
    assert.ok(syncs >= LENGTHS.length && allocating.size <= 6, `${allocating.size} of ${syncs} syncs`);
    assert.deepEqual(contentsOf(disk), contentsOf(unsynced));
  });

  it('continues when only the pages ahead do not fit on the disk', (t) => {
    const disk = new WatchedDisk();
    const { open } = disk.files;
    let refusals = 0;
    t.mock.method(disk.files, 'open', (...given: Parameters<typeof open>) => {
      const file = open(...given);
      const { write } = file;
      file.write = (source, offset, length, position) => {
        if (length === PAGE) {
          refusals++;
          throw new PlatformError('ENOSPC', 'write', 'the disk is full');
        }
        write(source, offset, length, position);
      };
      return file;
    });
    disk.record(LENGTHS, { fileSyncLevel: 1 });
    assert.ok(refusals > 0);
    assert.deepEqual(contentsOf(disk), contentsOf(unsynced));
  });
});
