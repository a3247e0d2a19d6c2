import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { HeapWatch } from '../../../src/kit/host/leader/heap-watch.ts';

/** A heap of length 100. */
class SmallHeap {
  data = 0;
  garbage = 0;
  collections = 0;
  endConversion: (() => void) | undefined;
  readonly watch: HeapWatch = new HeapWatch(this);
  #nowNs = 0;

  get share(): number {
    return (this.data + this.garbage) / 100;
  }

  collect(): void {
    this.collections++;
    this.garbage = 0;
  }

  holds(data: number, garbage = 0): boolean {
    Object.assign(this, { data, garbage });
    this.#nowNs += 1e9;
    this.watch.poll(this.#nowNs, { dataLength: data });
    return this.watch.isFull;
  }
}

describe('A heap', () => {
  it('is full when its data is, and no longer when enough of it is removed', () => {
    const heap = new SmallHeap();
    assert(!heap.holds(70));
    assert(heap.holds(91));
    assert(heap.holds(85));
    assert(!heap.holds(60));
    assert(heap.holds(91));
  });

  it('gives up the conversion of a table before it refuses data', () => {
    const heap = new SmallHeap();
    heap.endConversion = () => {
      heap.data = 70;
      heap.endConversion = undefined;
    };
    assert(!heap.holds(75, 20) && heap.endConversion !== undefined);
    assert(!heap.holds(91) && heap.endConversion === undefined);
    assert(heap.holds(105));
  });

  it('is no longer full a few seconds after a small cleanup that suffices', () => {
    const heap = new SmallHeap();
    assert(heap.holds(84, 10));
    const answers = Array.from({ length: 6 }, () => heap.holds(79));
    assert.deepEqual([answers.at(-1), heap.collections], [false, 2]);
  });

  it('is full earlier if a snapshot needs room', () => {
    const watch = new HeapWatch({ share: 0.6, limit: 100, collect() {} });
    watch.poll(0, { dataLength: 60, snapshotReserve: 35 });
    assert(watch.isFull);
  });

  it('is not full of garbage, which is collected once for the same data', () => {
    const heap = new SmallHeap();
    for (let i = 0; i < 100; i++) {
      assert(!heap.holds(50, 45));
    }
    assert.equal(heap.collections, 1);
    assert(!heap.holds(60, 35));
    assert.equal(heap.collections, 2);
  });

  it('is collected once, however often an estimate of its data that is 0 or less changes', () => {
    const heap = new SmallHeap();
    for (let i = 0; i < 100; i++) {
      assert(!heap.holds(-i % 3, 95));
    }
    assert.equal(heap.collections, 1);
  });
});

describe('the watch over the heap', () => {
  it('looks at a roomy heap once per second, unless the data grows', () => {
    for (const [nowNs, dataLength, isFull] of [
      [0.5e9, 200, false],
      [1e9, 200, true],
      [0.05e9, 100_000, true],
    ] as const) {
      const heap = { share: 0.1, collect() {} };
      const watch = new HeapWatch(heap);
      watch.poll(0, { dataLength: 100 });
      heap.share = 0.95;
      watch.poll(nowNs, { dataLength });
      assert.equal(watch.isFull, isFull, `at ${nowNs} ns`);
    }
  });

  it('looks every 50 ms, collects above 90 % or a change by a tenth, and finds it full above 80 %', () => {
    let dataShare = 0;
    const heap = { share: 0, collect: () => (heap.share = dataShare) };
    const watch = new HeapWatch(heap);
    const steps = [
      [1e9, 100, 0.9, 0.9, false],
      [1.05e9 - 1, 100, 0.91, 0.81, false],
      [1.05e9, 100, 0.91, 0.81, true],
      [2e9, 90, 0.81, 0.8, true],
      [3e9, 89, 0.81, 0.8, false],
    ] as const;
    for (const [nowNs, length, share, afterCollection, isFull] of steps) {
      heap.share = share;
      dataShare = afterCollection;
      watch.poll(nowNs, { dataLength: length });
      assert.equal(watch.isFull, isFull, `at ${nowNs} ns`);
    }
  });
});
