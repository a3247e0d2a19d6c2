/*
 * Compares a table with a Map in the kit's state and with SQLite in memory, and times calls during snapshots. It needs
 * Node.js 26, and about 14 GB of memory for ten million rows:
 *
 *     npm run bundle && node build/test/bench/tables-main.js [number of rows ...]
 *
 * With BENCH_BASELINE=<a built clone>, the table of that clone is measured too.
 *
 * The stores are filled at the same time, and then measured one by one in CPU time, which includes the garbage collector's threads.
 * No store validates rows. SQLite computes no digest, and loads without a checksum.
 */
import assert from 'node:assert/strict';
import { join, relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ROOT } from '../../scripts/run.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import { Place } from '../robustness/place.ts';
import { request } from '../soak/requests.ts';
import { headingOf, median, rowOf } from './table.ts';
import { callDuring, inBatches, startOrders } from './tables/order-cluster.ts';
import { parseRows } from './tables/orders.ts';
import type { Figures } from './tables/store-main.ts';

const BASELINE = process.env['BENCH_BASELINE'];
const STORES: readonly string[] = ['table', ...(BASELINE === undefined ? [] : ['baseline']), 'Map', 'SQLite'];
const STORE_MAIN = 'test/bench/tables/store-main.js';
/** Ten million rows in a Map need more than the default heap. */
const NODE_OPTIONS = '--expose-gc --max-old-space-size=12000';
const FILL_TIMEOUT_MS = 1_800_000;
const CALM_MS = 2000;

assert(Number.parseInt(process.versions.node, 10) >= 26, `this is Node.js ${process.version}; use 26 or later`);
for (const rows of process.argv.length > 2 ? process.argv.slice(2).map(parseRows) : [1e6, 1e7]) {
  const place = new Place();
  try {
    await compare(place, rows);
  } finally {
    await place.clear();
  }
}
process.exit();

async function compare(place: Place, rows: number): Promise<void> {
  const cluster = new MemberProcesses(place, 1);
  await using client = await startOrders(cluster, { WITHOUT_FSYNC: 'true' });
  const stores = STORES.map((name) =>
    name === 'baseline'
      ? place.node(relative(join(ROOT, 'build'), join(BASELINE!, 'build', STORE_MAIN)), ['table', `${rows}`], {
          NODE_OPTIONS,
        })
      : place.node(STORE_MAIN, [name, `${rows}`], { NODE_OPTIONS }),
  );
  await Promise.all([
    inBatches(rows, (count) => client.insert({ count, rows })),
    ...stores.map((store) => store.line(/^filled/, FILL_TIMEOUT_MS)),
  ]);
  const results: Figures[] = [];
  for (const store of stores) {
    results.push(await request<Figures>(store, 'measure'));
    await store.kill();
  }
  console.log(`\n${headingOf([`${show(rows)} rows`, ...STORES])}`);
  for (const title of Object.keys(results[0]!)) {
    assert.equal(new Set(results.map((each) => each[title]![1])).size, 1, `the stores disagree: ${title}`);
    console.log(rowOf([title, ...results.map((each) => show(each[title]![0]))]));
  }

  const printCalls = async (title: string, work: Promise<unknown>): Promise<void> => {
    const startMs = performance.now();
    const times = await callDuring(client, work);
    const values = [performance.now() - startMs, median(times), times[Math.floor(0.99 * times.length)]!, times.at(-1)!];
    console.log(rowOf([title, ...values.map(show)]));
  };
  await callDuring(client, sleep(CALM_MS));
  console.log(
    `\n${headingOf(['One member without fsync', 'Duration, ms', 'Median call, ms', 'p99, ms', 'Longest, ms'])}`,
  );
  for (const which of ['First', 'Second']) {
    await printCalls('No snapshot', sleep(CALM_MS));
    await printCalls(`${which} snapshot`, cluster.takeSnapshot());
  }
}

function show(value: number): string {
  return value.toLocaleString('en', { maximumFractionDigits: value < 100 ? 1 : 0 });
}
