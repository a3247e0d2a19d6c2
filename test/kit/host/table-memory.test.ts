import assert from 'node:assert/strict';
import { it } from 'node:test';
import { HeapWatch } from '../../../src/kit/host/leader/heap-watch.ts';
import { table } from '../../../src/kit/mod.ts';
import { tablesIn } from '../../../src/kit/table/mod.ts';
import { heap } from '../../../src/threads/mod.ts';

const MIB = 1024 ** 2;

it('The memory watch leaves room for the pages that change during a snapshot, and notices when they are freed', (test) => {
  let arrayBuffers = 0;
  const usage = test.mock.method(process, 'memoryUsage', () => ({ arrayBuffers, heapUsed: 0 }));
  Object.assign(usage, { rss: () => arrayBuffers });
  test.mock.method(process, 'constrainedMemory', () => 1024 * MIB);
  const tables = tablesIn({ rows: table((row: { id: number }) => row, { key: 'id' }).from([{ id: 1 }]) });
  const watch = new HeapWatch({
    get share() {
      return heap.share;
    },
    collect() {},
  });
  const isFull = (seconds: number, pagesMib: number): boolean => {
    arrayBuffers = pagesMib * MIB;
    watch.poll(seconds * 1e9, { dataLength: 200 * MIB, state: { tables } });
    return watch.isFull;
  };
  assert.deepEqual([isFull(0, 450), isFull(5, 450), isFull(10, 230), isFull(15, 230)], [true, true, true, false]);
});
