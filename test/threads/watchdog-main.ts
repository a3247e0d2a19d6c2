/** Runs tasks under the watchdog, in a process of its own because that changes its signals. The argument names what it lacks. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { isMainThread, Worker } from 'node:worker_threads';
import { runWithin, watchdog } from '../../src/threads/mod.ts';

const missing = process.argv[2];
const isFallback = missing !== undefined;
if (missing === 'SIGURG') {
  process.on('SIGURG', () => {});
} else if (missing === 'process.binding') {
  Reflect.deleteProperty(process, 'binding');
}
const interrupted = isMainThread && once(process, 'SIGINT');
const run = watchdog();
assert(!isMainThread || (run === runWithin) === isFallback);
const others = isMainThread && !isFallback ? [0, 1].map(() => once(new Worker(new URL(import.meta.url)), 'exit')) : [];

function loop(): never {
  for (;;) {
    // It never ends.
  }
}
function* generator(): Generator {
  yield loop();
}
const endless: ReadonlyArray<() => unknown> = [
  loop,
  () => [...generator()],
  () => [1, 2].sort(loop),
  () => /^(a+)+$/.test(`${'a'.repeat(80)}b`),
  () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0),
  () => {
    try {
      loop();
    } finally {
      loop();
    }
  },
];
for (const task of endless) {
  for (let i = 0; i < 50; i++) {
    // These last long enough to receive the signals that are meant for other threads.
    assert(run(60_000, () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1)));
  }
  assert.equal(run(20, task), false);
}
assert.throws(() => run(60_000, () => assert.fail('a bug')), { message: 'a bug' });
await Promise.all(others);

if (isMainThread) {
  if (!isFallback) {
    const fill = (): void => {
      for (const numbers: number[][] = []; ;) {
        numbers.push(new Array<number>(1000).fill(0));
      }
    };
    assert.deepEqual([run(600_000, fill), run(600_000, fill)], [false, false]);
  }
  const alive = setInterval(() => {}, 1000);
  assert(run(60_000, () => process.kill(process.pid, 'SIGINT')));
  await interrupted;
  clearInterval(alive);
  console.log('done');
}
