import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import type { Range } from '../../../src/operations/continuous/layout.ts';
import { expire } from '../../../src/operations/continuous/retention.ts';
import { idOf, MadeUpStore } from './made-up-store.ts';

const SEED = Number(process.env['PROPERTY_SEED'] ?? 1);
const LENGTH = 700;

type Stored = Range & { readonly names: readonly string[] };

/** A log with an entry at each position, whose time is half of it. Chunks overlap, and some objects are missing. */
async function history(seed: number): Promise<{ made: MadeUpStore; chunks: Stored[]; snapshots: Stored[] }> {
  const made = new MadeUpStore();
  const [chunks, snapshots]: [Stored[], Stored[]] = [[], []];
  await made.timeline(1, 0);
  let from = 0;
  for (const [to, draw] of (await fc.sample(fc.noBias(fc.nat(999)), { seed, numRuns: LENGTH })).entries()) {
    const add = async (all: Stored[], start: number, isLost: boolean): Promise<void> => {
      const range = { from: start, to, timeMs: to >> 1 };
      const names = await made.add(1, all === chunks ? 'log' : 'snapshots', range);
      all.push({ ...range, names });
      if (isLost) {
        made.memory.objects.delete(names[to % 2]!);
      }
    };
    if (to === 0 || draw % 23 === 0) {
      await add(snapshots, to, draw % 3 === 0);
    }
    if (draw < 800) {
      await add(chunks, Math.max(0, from - (draw % 7 === 0 ? 3 : 0)), draw < 5);
      from = to;
    }
  }
  return { made, chunks, snapshots };
}

describe('Retention in an object store', () => {
  it('never deletes what a kept restore point needs, wherever it is interrupted', async () => {
    for (const seed of [SEED, SEED + 1]) {
      const { made, chunks, snapshots } = await history(seed);
      const { objects } = made.memory;
      const all = new Map(objects);
      assert(all.size > 1000);
      const present = (ranges: Stored[]): Stored[] =>
        ranges.filter(({ names }) => names.every((name) => objects.has(name)));
      const restorableFrom = (first: number): number[] => {
        const logged = new Set(
          present(chunks).flatMap(({ from, to }) => Array.from({ length: to - from }, (_, i) => to - i)),
        );
        const points = new Set(present(snapshots).map(({ to }) => to));
        for (const point of points) {
          points.add(logged.has(point + 1) ? point + 1 : point);
        }
        return [...points].filter((point) => point >= first).sort((a, b) => a - b);
      };
      const [before, intact] = [restorableFrom(0), present(snapshots)];
      const listed = snapshots.filter(({ names }) => objects.has(names[0]!));
      const limit = (max: number) => fc.option(fc.noBias(fc.integer({ min: 1, max })), { nil: Infinity, freq: 3 });
      const property = fc.property(limit(40), limit(LENGTH / 2), limit(500), async (count, ageMs, failsAt) => {
        for (const [name, bytes] of all) {
          objects.set(name, bytes);
        }
        const first = Math.max(listed.at(-count)?.to ?? 0, LENGTH - 2 * ageMs + 1);
        const kept = before.filter((point) => point >= first);
        const run = (): Promise<number> => expire(made.store, idOf(1), { count, ageMs }, LENGTH / 2);
        let operations = 0;
        made.memory.fault = () => (++operations >= failsAt ? 'down' : undefined);
        await run().catch(({ code }) => assert.equal(code, 'STORE_UNAVAILABLE'));
        assert.deepEqual(restorableFrom(first), kept);
        made.memory.fault = () => undefined;
        await run();
        assert.deepEqual(restorableFrom(first), kept);
        const base = intact.findLast(({ to }) => to <= first)?.to ?? 0;
        const expired = [...chunks, ...snapshots].filter(({ to }) => to < base).flatMap(({ names }) => names);
        assert.deepEqual(
          expired.filter((name) => objects.has(name)),
          [],
        );
      });
      await fc.assert(property, { seed, numRuns: 20 });
    }
  });

  it('deletes an earlier timeline only by age, once its successor covers that age', async () => {
    const made = new MadeUpStore();
    const left = async (writer: number, count: number, ageMs: number): Promise<number[]> => {
      await expire(made.store, idOf(writer), { count, ageMs }, 1000);
      return [1, 2].filter((number) => [...made.memory.objects.keys()].some((name) => name.includes(idOf(number))));
    };
    await made.timeline(1, 0);
    await made.add(1, 'snapshots', { from: 0, to: 0, timeMs: 0 });
    await made.add(1, 'log', { from: 0, to: 10, timeMs: 100 });
    await made.timeline(2, 500);
    assert.deepEqual(await left(2, Infinity, 1), [1, 2], 'the successor has no snapshot');
    await made.add(2, 'snapshots', { from: 0, to: 0, timeMs: 0 });
    assert.deepEqual(await left(2, 1, Infinity), [1, 2]);
    assert.deepEqual(await left(2, Infinity, 600), [1, 2]);
    assert.deepEqual(await left(1, Infinity, 1), [1, 2]);
    await made.add(1, 'log', { from: 10, to: 20, timeMs: 700 });
    assert.deepEqual(await left(2, Infinity, 400), [1, 2], 'it was still in use');
    assert.deepEqual(await left(2, Infinity, 200), [2]);
  });
});
