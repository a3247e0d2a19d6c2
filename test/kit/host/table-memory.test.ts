import assert from 'node:assert/strict';
import { it } from 'node:test';
import { HeapWatch } from '../../../src/kit/host/leader/heap-watch.ts';
import { table } from '../../../src/kit/mod.ts';
import { tablesIn } from '../../../src/kit/table/mod.ts';
import { heap } from '../../../src/threads/mod.ts';

const MIB = 1024 ** 2;

it('The memory watch counts tables once, and other byte arrays twice', (test) => {
  let arrayBuffers = 0;
  const usage = test.mock.method(process, 'memoryUsage', () => ({ arrayBuffers, heapUsed: 0 }));
  Object.assign(usage, { rss: () => arrayBuffers });
  test.mock.method(process, 'constrainedMemory', () => 1024 * MIB);
  const isFull = (inTablesMib: number, otherMib: number): boolean => {
    const tables = tablesIn({ rows: table((row: { id: number }) => row, { key: 'id' }) });
    tables.get('rows')!.primary.tree.length = inTablesMib * MIB;
    arrayBuffers = (inTablesMib + otherMib) * MIB;
    const watch = new HeapWatch(heap);
    watch.poll(0, { dataLength: arrayBuffers, state: { tables } });
    return watch.isFull;
  };
  assert.deepEqual([isFull(600, 0), isFull(0, 600), isFull(850, 0)], [false, true, true]);
});
