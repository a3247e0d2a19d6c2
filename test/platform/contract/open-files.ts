import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type MakePlatform, ONE_SECOND_NS, platformFor, throwsCode } from './fixture.ts';

export function openFileContract(makePlatform: MakePlatform): void {
  describe('positioned reading and writing', () => {
    const given = platformFor(makePlatform);
    let files = 0;
    const freshPath = () => `${given.scratchDirectory}/open-${files++}`;

    it('returns the written data from the same position', () => {
      const file = given.platform.files.open(freshPath(), 'wx+');
      file.write(Uint8Array.of(9, 1, 2, 3, 9), 1, 3, 10);
      const target = new Uint8Array(5).fill(7);
      assert.equal(file.read(target, 1, 3, 10), 3);
      assert.deepEqual([...target], [7, 1, 2, 3, 7]);
      assert.equal(file.length(), 13);
      file.close();
    });

    it('fills the gap before a write with zeros', () => {
      const path = freshPath();
      const file = given.platform.files.open(path, 'wx+');
      file.write(Uint8Array.of(1), 0, 1, 3);
      file.close();
      assert.deepEqual([...given.platform.files.readWhole(path)], [0, 0, 0, 1]);
    });

    it('reads fewer bytes only at the end of the file', () => {
      const path = freshPath();
      given.platform.files.writeWhole(path, Uint8Array.of(1, 2, 3, 4));
      const file = given.platform.files.open(path, 'r');
      const target = new Uint8Array(10);
      assert.equal(file.read(target, 0, 10, 1), 3);
      assert.deepEqual([...target.subarray(0, 3)], [2, 3, 4]);
      assert.equal(file.read(target, 0, 10, 4), 0);
      assert.equal(file.read(target, 0, 10, 1000), 0);
      assert.equal(file.read(target, 0, 0, 0), 0);
      file.close();
    });

    it('changes the length of the file', () => {
      const path = freshPath();
      given.platform.files.writeWhole(path, Uint8Array.of(1, 2, 3, 4));
      const file = given.platform.files.open(path, 'r+');
      file.truncate(2);
      file.truncate(3);
      assert.equal(file.length(), 3);
      file.close();
      assert.deepEqual([...given.platform.files.readWhole(path)], [1, 2, 0]);
    });

    it('allocates space without changing the data', () => {
      const path = freshPath();
      given.platform.files.writeWhole(path, Uint8Array.of(1, 2, 3, 4));
      const file = given.platform.files.open(path, 'r+');
      file.allocate(0, 10_000);
      assert.equal(file.length(), 10_000);
      file.allocate(0, 100);
      assert.equal(file.length(), 10_000);
      file.close();
      assert.deepEqual([...given.platform.files.readWhole(path).subarray(0, 5)], [1, 2, 3, 4, 0]);
    });

    it('syncs to the device', () => {
      const file = given.platform.files.open(freshPath(), 'w+');
      file.write(Uint8Array.of(1), 0, 1, 0);
      file.sync(false);
      file.sync(true);
      file.close();
    });

    it('syncs to the device while the caller continues', () => {
      const { clock } = given.platform;
      const file = given.platform.files.open(freshPath(), 'w+');
      assert.equal(file.isSyncing(), false);
      for (const metadata of [false, true]) {
        file.write(Uint8Array.of(1), 0, 1, 0);
        file.beginSync(metadata);
        file.write(Uint8Array.of(2), 0, 1, 1);
        const deadlineNs = clock.nanoTime() + 5 * ONE_SECOND_NS;
        while (file.isSyncing()) {
          assert(clock.nanoTime() < deadlineNs, 'the sync does not end');
          given.platform.park(ONE_SECOND_NS / 1000);
        }
        assert.equal(file.isSyncing(), false);
      }
      assert.equal(file.length(), 2);
      file.close();
    });

    it('can be closed during a sync', () => {
      for (let i = 0; i < 20; i++) {
        const file = given.platform.files.open(freshPath(), 'w+');
        file.write(new Uint8Array(100_000).fill(1), 0, 100_000, 0);
        file.beginSync(false);
        file.close();
        throwsCode('EBADF', () => file.isSyncing());
        throwsCode('EBADF', () => file.beginSync(false));
      }
    });

    it('is locked until it is closed', () => {
      const { files } = given.platform;
      const path = `${given.scratchDirectory}/locked`;
      const [owner, other] = [files.open(path, 'wx+'), files.open(path, 'r+')];
      assert.equal(owner.tryLock(), true);
      assert.equal(owner.tryLock(), true);
      assert.equal(other.tryLock(), false);
      other.write(Uint8Array.of(1), 0, 1, 0);
      owner.close();
      assert.equal(other.tryLock(), true);
      other.close();
    });

    it('reaches positions beyond 4 GiB', () => {
      const path = freshPath();
      const position = 5 * 2 ** 30 + 1;
      const file = given.platform.files.open(path, 'wx+');
      file.write(Uint8Array.of(42), 0, 1, position);
      assert.equal(file.length(), position + 1);
      const target = new Uint8Array(3);
      assert.equal(file.read(target, 0, 3, position - 1), 2);
      assert.deepEqual([...target], [0, 42, 0]);
      file.close();
      given.platform.files.remove(path);
    });

    it('supports the four modes for opening a file', () => {
      const { files: system } = given.platform;
      const path = freshPath();
      throwsCode('ENOENT', () => system.open(path, 'r'));
      throwsCode('ENOENT', () => system.open(path, 'r+'));
      system.open(path, 'wx+').close();
      throwsCode('EEXIST', () => system.open(path, 'wx+'));
      system.writeWhole(path, Uint8Array.of(1, 2));
      const kept = system.open(path, 'r+');
      assert.equal(kept.length(), 2);
      kept.close();
      const emptied = system.open(path, 'w+');
      assert.equal(emptied.length(), 0);
      assert.equal(emptied.path, path);
      emptied.close();
    });

    it('cannot write to a file that was opened for reading', () => {
      const path = freshPath();
      given.platform.files.writeWhole(path, Uint8Array.of(1));
      const file = given.platform.files.open(path, 'r');
      throwsCode('EBADF', () => file.write(Uint8Array.of(2), 0, 1, 0));
      file.close();
      assert.deepEqual([...given.platform.files.readWhole(path)], [1]);
    });

    it('fails after the file is closed', () => {
      const file = given.platform.files.open(freshPath(), 'w+');
      file.close();
      file.close();
      const bytes = new Uint8Array(1);
      throwsCode('EBADF', () => file.read(bytes, 0, 1, 0));
      throwsCode('EBADF', () => file.write(bytes, 0, 1, 0));
      throwsCode('EBADF', () => file.length());
      throwsCode('EBADF', () => file.truncate(0));
      throwsCode('EBADF', () => file.allocate(0, 1));
      throwsCode('EBADF', () => file.sync(true));
    });
  });

  describe('directories', () => {
    const given = platformFor(makePlatform);

    it('are created with their parents, and creating them again is not an error', () => {
      const path = `${given.scratchDirectory}/a/b/c`;
      given.platform.files.makeDirectories(path);
      given.platform.files.makeDirectories(path);
      assert.equal(given.platform.files.stat(path)?.kind, 'directory');
      assert(given.platform.files.exists(`${given.scratchDirectory}/a/b`));
    });

    it('list their entries, sorted', () => {
      const { files } = given.platform;
      const path = `${given.scratchDirectory}/list`;
      files.makeDirectories(`${path}/b`);
      for (const name of ['c', 'D', 'a']) {
        files.writeWhole(`${path}/${name}`, new Uint8Array(1));
      }
      files.writeWhole(`${path}/b/inner`, new Uint8Array(1));
      assert.deepEqual(files.list(path), ['D', 'a', 'b', 'c']);
      throwsCode('ENOENT', () => files.list(`${path}/none`));
      throwsCode('ENOTDIR', () => files.list(`${path}/a`));
      assert.equal(files.exists(`${path}/a/below`), false);
    });

    it('are removed with everything in them', () => {
      const { files } = given.platform;
      const path = `${given.scratchDirectory}/tree`;
      files.makeDirectories(`${path}/x/y`);
      files.writeWhole(`${path}/x/y/z`, new Uint8Array(1));
      files.removeTree(path);
      assert.equal(files.exists(path), false);
      files.removeTree(path);
    });

    it('can be synced', () => {
      given.platform.files.syncDirectory(given.scratchDirectory);
      throwsCode('ENOENT', () => given.platform.files.syncDirectory(`${given.scratchDirectory}/none`));
    });

    it('know the space of their file system', () => {
      const { files } = given.platform;
      const usable = files.usableSpace(given.scratchDirectory);
      const total = files.totalSpace(given.scratchDirectory);
      assert(usable > 0 && usable <= total, `${usable} of ${total} bytes`);
      throwsCode('ENOENT', () => files.usableSpace(`${given.scratchDirectory}/none`));
    });
  });

  describe('files as a whole', () => {
    const given = platformFor(makePlatform);

    it('are written, read and described', () => {
      const { files, clock } = given.platform;
      const path = `${given.scratchDirectory}/whole`;
      assert.equal(files.exists(path), false);
      assert.equal(files.stat(path), undefined);
      files.writeWhole(path, Uint8Array.of(1, 2, 3));
      assert.deepEqual([...files.readWhole(path)], [1, 2, 3]);
      files.writeWhole(path, Uint8Array.of(4));
      assert.deepEqual([...files.readWhole(path)], [4]);
      const stat = files.stat(path);
      assert.equal(stat?.kind, 'file');
      assert.equal(stat?.length, 1);
      assert(Math.abs(clock.epochTimeMs() - stat.modifiedMs) < 60_000);
    });

    it('are copied when they are read', () => {
      const { files } = given.platform;
      const path = `${given.scratchDirectory}/copy`;
      files.writeWhole(path, Uint8Array.of(1));
      files.readWhole(path)[0] = 2;
      assert.deepEqual([...files.readWhole(path)], [1]);
    });

    it('replace another file when they are renamed', () => {
      const { files } = given.platform;
      const from = `${given.scratchDirectory}/from`;
      const to = `${given.scratchDirectory}/to`;
      files.writeWhole(from, Uint8Array.of(1));
      files.writeWhole(to, Uint8Array.of(2));
      files.rename(from, to);
      assert.equal(files.exists(from), false);
      assert.deepEqual([...files.readWhole(to)], [1]);
      throwsCode('ENOENT', () => files.rename(from, to));
    });

    it('stay where they are when their directory is renamed into itself', () => {
      const { files } = given.platform;
      const outer = `${given.scratchDirectory}/outer`;
      files.makeDirectories(`${outer}/inner`);
      for (const name of ['new', 'inner', 'inner/new']) {
        throwsCode('EINVAL', () => files.rename(outer, `${outer}/${name}`));
      }
      files.rename(outer, `${outer}most`);
      assert.deepEqual(files.list(`${outer}most`), ['inner']);
    });

    it('are removed, and removing them again is not an error', () => {
      const { files } = given.platform;
      const path = `${given.scratchDirectory}/removed`;
      files.writeWhole(path, new Uint8Array(1));
      files.remove(path);
      files.remove(path);
      throwsCode('ENOENT', () => files.readWhole(path));
    });

    it('cannot be written to a missing directory', () => {
      throwsCode('ENOENT', () =>
        given.platform.files.writeWhole(`${given.scratchDirectory}/none/file`, new Uint8Array(1)),
      );
    });
  });
}
