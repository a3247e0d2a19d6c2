import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { hashOf } from '../../../src/kit/encoding/mod.ts';
import { ServiceCore } from '../../../src/kit/host/machine/service-core.ts';
import { decodeSnapshot, encodeSnapshot } from '../../../src/kit/host/machine/snapshot.ts';
import { defineService } from '../../../src/kit/mod.ts';
import { heap } from '../../../src/threads/mod.ts';

function heapLength(): number {
  heap.collect();
  return process.memoryUsage().heapUsed;
}

/** Returns arrays of numbers in the smallest layout that V8 has. */
const series = (each: (index: number) => number) =>
  Array.from({ length: 10 }, () =>
    JSON.parse(JSON.stringify(Array.from({ length: 100_000 }, (_, index) => each(index)))),
  );

describe('a state that nearly fills the memory', () => {
  const service = defineService({ name: 'series', state: () => ({ rows: [] as unknown[] }), commands: {} });
  const header = { format: 2, service: 'series', serviceVersion: service.version };

  for (const [kind, each] of [
    ['fractions', (index: number) => index + 0.5],
    ['whole numbers and fractions', (index: number) => index / 4],
    ['times', (index: number) => 1_700_000_000_000 + index],
  ] as const) {
    it(`with ${kind} needs no more of it after a snapshot, nor when that is loaded`, () => {
      const empty = heapLength();
      const core = new ServiceCore(service, { rows: [] }, assert.fail);
      Object.assign(core.state.raw as object, { others: [['a'], [1], [{}]], rows: series(each) });
      const length = heapLength() - empty;

      const bytes = encodeSnapshot(core);
      const hash = hashOf(core.state.raw, 0);
      const afterSnapshot = heapLength() - empty;
      assert.ok(afterSnapshot < 1.3 * length, `${afterSnapshot} bytes instead of ${length}`);

      const loaded = decodeSnapshot(service, header, bytes, assert.fail);
      const ofLoaded = heapLength() - empty - afterSnapshot;
      assert.ok(ofLoaded < 1.3 * length, `${ofLoaded} bytes instead of ${length}`);
      assert.deepEqual([hashOf(core.state.raw, 0), hashOf(loaded.state.raw, 0)], [hash, hash]);
    });
  }
});
