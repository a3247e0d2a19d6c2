/**
 * Measures the maintenance of one member with a large table and 20,000 timers, while a client updates a random row every 5 ms:
 * `node maintenance-main.js [rows] [dist]`. `dist` is the build of another version of aeron-ts. Needs Linux.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { Place } from '../robustness/place.ts';
import { Site } from './maintenance/site.ts';
import { headingOf, rowOf } from './table.ts';
import { parseRows } from './tables/orders.ts';

const ROWS_IN_CALL = 500;
const TIMERS = 20_000;
const PAUSE_MS = 5;

const rows = parseRows(process.argv[2] ?? '500000');
const place = new Place();
try {
  await measure(await new Site(place, 1, process.argv[3]).open());
} finally {
  await place.clear();
}

async function measure(site: Site): Promise<void> {
  const { admin, client } = site;
  await site.repeat(rows / ROWS_IN_CALL, () => client['fill']!(ROWS_IN_CALL));
  await site.repeat(TIMERS / ROWS_IN_CALL, () => client['remind']!(ROWS_IN_CALL));
  const [second, third] = [await site.build({ fee: 1 }), await site.build({ fee: 2 })];
  console.log(`After the load: ${Math.round(site.memoryOf(0))} MiB`);
  // Garbage of the load would count as resting memory.
  await admin.snapshot();
  await site.processes[0]!.kill('SIGTERM');
  await site.start(0);
  await site.sellDuring(sleep(3000), PAUSE_MS);
  const restingMib = site.memoryOf(0);
  console.log(headingOf([`${rows} rows`, 'Duration, s', 'Longest command, ms', 'Peak, MiB', 'Of the resting memory']));
  const step = async (title: string, work: () => Promise<unknown>): Promise<void> => {
    let [peakMib, seconds] = [0, 0];
    const timer = setInterval(() => (peakMib = Math.max(peakMib, site.memoryOf(0))), 10);
    const timed = async (): Promise<void> => {
      await sleep(1000); // The seller connects meanwhile.
      const startMs = performance.now();
      await work();
      seconds = (performance.now() - startMs) / 1000;
      await sleep(1000);
    };
    const { longestMs } = await site.sellDuring(timed(), PAUSE_MS);
    clearInterval(timer);
    const cells = [seconds.toFixed(1), longestMs.toFixed(0), peakMib.toFixed(0), (peakMib / restingMib).toFixed(2)];
    console.log(rowOf([title, ...cells]));
  };
  await step('Rest', () => sleep(1000));
  await step('Snapshot', () => admin.snapshot());
  await step('Deploy of a constant', () => admin.deploy(second));
  await step('The same with `--no-compare`', () => admin.deploy(third, { compare: false }));
  await step('Query of all rows', async () => assert.equal(await client['audit']!(), 0));
}
