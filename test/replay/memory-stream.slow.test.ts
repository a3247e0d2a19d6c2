import assert from 'node:assert/strict';
import { it } from 'node:test';
import { MemoryStream } from '../../src/replay/memory-stream.ts';
import { heap } from '../../src/threads/mod.ts';

const MIB = 2 ** 20;

it('Empty streams in memory are not resident, even after others were freed', {
  skip: process.platform !== 'linux' && 'depends on malloc',
}, () => {
  const open = () =>
    new MemoryStream({ termLength: 4 * MIB, initialTermId: 0, streamId: 1, position: 0 }, assert.ifError);
  const before = process.memoryUsage.rss();
  let peak = 0;
  for (let round = 0; round < 6; round++) {
    assert(Array.from({ length: 4 }, open).every(({ hasRoom }) => hasRoom));
    peak = Math.max(peak, process.memoryUsage.rss());
    heap.collect();
  }
  assert(peak - before < 20 * MIB, `the process grew by ${(peak - before) / MIB} MiB`);
});
