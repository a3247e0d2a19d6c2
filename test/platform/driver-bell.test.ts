import assert from 'node:assert/strict';
import { once } from 'node:events';
import { describe, it, type TestContext } from 'node:test';
import { nativePlatform, placeDoorbell, Thread } from '../../src/platform/native/internal.ts';

function place(t: TestContext) {
  const remove = placeDoorbell(t.name);
  t.after(remove);
  return { bell: nativePlatform().doorbell(t.name)!.driver!, remove };
}

describe('the bell of a driver', () => {
  it('wakes another thread for every write, and accepts no clients of that thread', async (t) => {
    const { bell } = place(t);
    const words = new Int32Array(new SharedArrayBuffer(8));
    bell.register(1);
    const worker = new Thread(new URL('./driver-bell-worker.js', import.meta.url), {
      workerData: { name: t.name, words },
    });
    await once(worker, 'online');
    for (let value = 1; value <= 500; value++) {
      Atomics.store(words, 0, value);
      bell.ring();
      while (Atomics.load(words, 1) !== value) {
        assert.notEqual(Atomics.wait(words, 1, value - 1, 100_000), 'timed-out');
      }
    }
    Atomics.store(words, 0, -1);
    bell.ring();
    await once(worker, 'exit');
    assert.deepEqual([bell.isRegistered(1), bell.isRegistered(2)], [true, false]);
  });

  it('prevents one sleep if it rings between a duty cycle and the sleep', (t) => {
    const { bell } = place(t);
    const poller = nativePlatform().network.createPoller();
    bell.attach(poller);
    bell.register(1);
    bell.ring();
    assert.deepEqual([poller.wait(0), poller.wait(1000), poller.wait(1000)], [0, 1, 0]);
    bell.ring();
    bell.clear();
    assert.equal(poller.wait(1000), 0);
  });

  it('accepts no clients after the driver has ended', (t) => {
    const { bell, remove } = place(t);
    remove();
    bell.register(0);
    assert.equal(bell.isRegistered(0), false);
  });
});
