import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, fstatSync, statfsSync } from 'node:fs';
import { release } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { libc } from '../../src/platform/native/libc.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { Place } from '../robustness/place.ts';

const MIB = 1024 * 1024;
const ONLY_ROOT = 'only root can mount file systems, on Linux';

describe('space reserved for a file', () => {
  const { files } = nativePlatform();
  const place = new Place();
  after(() => place.clear());

  it('is allocated before the pages are written, so that a full file system does not end the process', (test) => {
    const mountPoint = place.mountTmpfs(2 * MIB);
    if (mountPoint === undefined) {
      return test.skip(ONLY_ROOT);
    }
    const file = files.createMapped(join(mountPoint, 'file'), 3 * MIB, { sparse: true });
    assert.throws(() => file.populate(0, 3 * MIB), { code: 'ENOSPC' });
    assert.equal(files.usableSpace(mountPoint), 2 * MIB);
    file.populate(MIB, MIB);
    assert.equal(files.usableSpace(mountPoint), MIB);
    file.unmap();
  });

  it('is taken by a hint that pages will be written, which does not fail on a full file system or a deleted file', (test) => {
    const mountPoint = place.mountTmpfs(2 * MIB);
    if (mountPoint === undefined) {
      return test.skip(ONLY_ROOT);
    }
    const file = files.createMapped(join(mountPoint, 'file'), 3 * MIB, { sparse: true });
    files.remove(file.path);
    file.prefault!(MIB + 32, MIB - 32);
    const isIgnored = release().localeCompare('5.14', 'en', { numeric: true }) < 0;
    assert.equal(files.usableSpace(mountPoint), isIgnored ? 2 * MIB : MIB);
    file.prefault!(0, 3 * MIB);
    assert.throws(() => file.prefault!(1, 3 * MIB), { code: 'EINVAL' });
    file.unmap();
  });

  it('is allocated once where the system can only add to the end of a file, as on macOS', (test) => {
    const { fallocate, fcntl } = libc();
    if (fallocate === undefined) {
      return test.skip('this system is one of them, and does not tell how much it adds');
    }
    const added: number[] = [];
    const addAtEnd = (fd: number, _command: number, _type: string, store: number) => {
      const length = Number(new DataView(libc().view(store, 32)).getBigInt64(16, true));
      added.push(length);
      return fallocate(fd, 0, fstatSync(fd).blocks * 512, length);
    };
    const path = join(place.makeDirectory(place.directory()), 'file');
    const file = files.createMapped(path, 3 * MIB, { sparse: true });
    Object.assign(libc(), { fallocate: undefined, fcntl: addAtEnd });
    try {
      file.populate(0, MIB);
      file.populate(0, 3 * MIB);
      file.populate(0, 3 * MIB);
      file.populate(MIB, MIB);
    } finally {
      Object.assign(libc(), { fallocate, fcntl });
      file.unmap();
    }
    assert.deepEqual(added, [MIB, 2 * MIB]);
  });

  it('is counted in the blocks of the file system, and not in its preferred read length', async (test) => {
    if (process.platform !== 'linux' || process.getuid?.() !== 0 || !existsSync('/dev/fuse')) {
      return test.skip(ONLY_ROOT);
    }
    const mountPoint = place.makeDirectory(place.directory());
    place.undoWhateverHappens(() => spawnSync('umount', ['-l', mountPoint], { stdio: 'ignore' }));
    const server = place.node('test/platform/fuse-main.js', [mountPoint]);
    if ((await server.line(/^(READY|REFUSED)$/)) === 'REFUSED') {
      return test.skip('this container may not mount FUSE');
    }
    assert.deepEqual([files.usableSpace(mountPoint), files.totalSpace(mountPoint)], [400 * 4096, 1000 * 4096]);
  });

  it('is allocated by writing where the file system has no other way', (test) => {
    const mountPoint = place.mount('ramfs', 'rw');
    if (mountPoint === undefined) {
      return test.skip(ONLY_ROOT);
    }
    assert.equal(statfsSync(mountPoint).blocks, 0, 'it does not say how much space it has');
    assert.equal(files.usableSpace(mountPoint), Number.MAX_SAFE_INTEGER);
    const mapped = files.createMapped(join(mountPoint, 'mapped'), 3 * MIB);
    mapped.populate(0, 3 * MIB);
    mapped.unmap();
    const file = files.open(join(mountPoint, 'file'), 'wx+');
    file.write(Uint8Array.of(1, 2), 0, 2, 0);
    file.allocate(0, 5);
    const bytes = new Uint8Array(8);
    assert.equal(file.read(bytes, 0, 8, 0), 5);
    assert.deepEqual([...bytes], [1, 2, 0, 0, 0, 0, 0, 0]);
    file.close();
  });
});
