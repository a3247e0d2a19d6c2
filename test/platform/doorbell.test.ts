import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { describe, it } from 'node:test';
import { Worker } from 'node:worker_threads';
import { nativePlatform, placeDoorbell } from '../../src/platform/native/internal.ts';

const NAME = '/test/doorbell';

describe('a doorbell between processes', () => {
  it('is never missed between the last look and the sleep of a listener', async () => {
    const remove = placeDoorbell(NAME);
    const doorbell = nativePlatform().doorbell(NAME)!;
    const words = new Int32Array(new SharedArrayBuffer(8));
    const last = 5000;
    const worker = new Worker(new URL('./doorbell-worker.js', import.meta.url), {
      workerData: { name: NAME, last, words },
    });
    let seen = 0;
    while (seen < last) {
      let listening = { cancel: () => {} };
      const rung = new Promise<void>((resolve) => {
        listening = doorbell.listen(resolve);
      });
      const written = Atomics.load(words, 0);
      if (written === seen) {
        // No timer helps: a ring that is lost here stops both threads.
        await rung;
      } else {
        listening.cancel();
        seen = written;
        // The other thread writes and rings at any moment from here on.
        Atomics.store(words, 1, seen);
        Atomics.notify(words, 1);
        for (let i = 0; i < (seen % 64) * 100; i++) {
          Atomics.load(words, 0);
        }
      }
    }
    await new Promise((resolve) => worker.once('exit', resolve));
    remove();
  });

  it('wakes its listeners when it is removed, and cannot be opened any more', async () => {
    const remove = placeDoorbell(NAME);
    const doorbell = nativePlatform().doorbell(NAME)!;
    const rung = Promise.all([1, 2, 3].map(() => new Promise<void>((resolve) => doorbell.listen(resolve))));
    doorbell.listen(() => assert.fail('was cancelled')).cancel();
    remove();
    await Promise.race([rung, new Promise((_, reject) => setTimeout(reject, 60_000, new Error('silent')).unref())]);
    assert.equal(nativePlatform().doorbell(NAME), undefined);
  });

  it('does not keep a process running that listens', () => {
    const program = `
      import { nativePlatform, placeDoorbell } from '${new URL('../../src/platform/native/internal.js', import.meta.url)}';
      placeDoorbell('a');
      nativePlatform().doorbell('a').listen(() => console.log('rung'));
      console.log('listens');`;
    const { status, stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', program], {
      encoding: 'utf8',
      timeout: 240_000,
    });
    assert.deepEqual({ status, stdout }, { status: 0, stdout: 'listens\n' });
  });
});
