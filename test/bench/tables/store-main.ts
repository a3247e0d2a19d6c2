/** Fills one store, and measures it on request: `node --expose-gc store-main.js <store> <rows>`. */
import { answerRequests } from '../../soak/requests.ts';
import { median } from '../table.ts';
import { mapStore, tableStore } from './kit-stores.ts';
import { orderOf, ownerOf, scrambled } from './orders.ts';
import { sqliteStore } from './sqlite-store.ts';
import type { Store } from './store.ts';

/** By the title of a row: its value, and a check value that must be equal for all stores. */
export type Figures = Record<string, readonly [value: number, check: number]>;

const STORES: Readonly<Record<string, (rows: number) => Store>> = {
  table: tableStore,
  Map: mapStore,
  SQLite: sqliteStore,
};
const ROUNDS = 9;
const POINTS = 10_000;
const INDEX_WRITES = 2000;
const RANGES = 500;

const rows = Number(process.argv[3]);
const figures: Figures = {};
let store: Store;
let draws = 0;

fill();
console.log('filled');
await answerRequests({ measure });

function fill(): void {
  gc!();
  const before = process.memoryUsage();
  const [fillMs] = timed(() => {
    store = STORES[process.argv[2]!]!(rows);
    return 0;
  });
  gc!();
  const after = process.memoryUsage();
  const perRow = (part: keyof NodeJS.MemoryUsage): number => Math.max(0, after[part] - before[part]) / rows;
  figures['Bytes per row: growth of the process'] = [perRow('rss'), 0];
  figures['Of those, live in the heap'] = [perRow('heapUsed'), 0];
  figures['Of those, in array buffers'] = [perRow('arrayBuffers'), 0];
  figures['Fill without a transaction per row, µs'] = [(1000 * fillMs) / rows, 0];
}

function measure(): Figures {
  const anyId = (): number => scrambled(scrambled(++draws) % rows);
  let next = rows;
  repeat('Get', POINTS, () => store.get(anyId()));
  repeat('Insert', INDEX_WRITES, () => store.insert(orderOf(next++, rows)));
  repeat('Update', POINTS, () => store.setQuantity(anyId(), 1 + (draws % 19)));
  repeat('Update of an indexed field', INDEX_WRITES, () => store.setPrice(anyId(), scrambled(-draws) % 50_000));
  repeat('Range of 50 by an index', RANGES, () => store.range(ownerOf(anyId(), rows)));
  repeat('Count of about 100', POINTS, () => store.count(ownerOf(anyId(), rows)));
  figures['Scan, ms'] = timed(store.scan);
  figures['Load a snapshot, ms'] = timed(store.save());
  figures['Build an index, ms'] = timed(store.buildIndex);
  return figures;
}

/** The scan checks what the writes have done. */
function repeat(title: string, count: number, operation: () => unknown): void {
  let check = 0;
  const round = (): number => {
    for (let i = 0; i < count; i++) {
      const result = operation();
      check = typeof result === 'number' ? (check + result) | 0 : check;
    }
    return check;
  };
  const times = Array.from({ length: ROUNDS }, () => timed(round)[0]).sort((a, b) => a - b);
  figures[`${title}, µs`] = [(1000 * median(times)) / count, check];
}

function timed(work: () => number): [cpuTimeMs: number, check: number] {
  const before = process.cpuUsage();
  const check = work();
  const { user, system } = process.cpuUsage(before);
  return [(user + system) / 1000, check];
}
