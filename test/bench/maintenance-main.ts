/**
 * Measures maintenance beside a large table: `node maintenance-main.js [chores | changes] [rows] [dist]`. `dist` is the build of
 * aeron-ts 0.6.0, for a comparison. Needs Linux.
 *
 *     chores    one member with 20,000 timers, while a client updates a random row every 5 ms
 *     changes   three members whose table changes, while a client updates it at a third of their capacity
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { Place } from '../robustness/place.ts';
import { Site } from './maintenance/site.ts';
import { measureTableChanges } from './maintenance/table-changes.ts';
import { headingOf, rowOf } from './table.ts';
import { parseRows } from './tables/orders.ts';

const ROWS_IN_CALL = 500;
const TIMERS = 20_000;
const PAUSE_MS = 5;
/** The duration is their median. */
const DEPLOYS = 3;

const words = process.argv.slice(2);
const parts = /^(chores|changes)$/.test(words[0] ?? '') ? [words.shift()] : ['chores', 'changes'];
const rows = parseRows(words[0] ?? '500000');
const dist = words[1];
for (const part of parts) {
  const place = new Place();
  try {
    const site = await new Site(place, part === 'chores' ? 1 : 3, dist).open();
    await site.repeat(rows / ROWS_IN_CALL, () => site.client['fill']!(ROWS_IN_CALL));
    await (part === 'chores' ? measureChores(site) : measureTableChanges(site, rows, dist !== undefined));
  } finally {
    await place.clear();
  }
}

async function measureChores(site: Site): Promise<void> {
  const { admin, client } = site;
  await site.repeat(TIMERS / ROWS_IN_CALL, () => client['remind']!(ROWS_IN_CALL));
  const releases = await Promise.all(Array.from({ length: 2 * DEPLOYS }, (_, i) => site.build({ fee: i + 1 })));
  console.log(`After the load: ${Math.round(site.memoryOf(0))} MiB`);
  // Garbage of the load would count as resting memory.
  await admin.snapshot();
  await site.processes[0]!.kill('SIGTERM');
  await site.start(0);
  await site.sellDuring(sleep(3000), PAUSE_MS);
  const restingMib = site.memoryOf(0);
  console.log(
    headingOf([
      `${rows} rows`,
      'Duration, s',
      'Longest command, ms',
      'Peak, MiB',
      'Of the resting memory',
      'With repetitions',
    ]),
  );
  const step = async (title: string, work: () => Promise<unknown>, count = 1): Promise<void> => {
    let [peakMib, firstPeakMib] = [0, 0];
    const durations: number[] = [];
    const timer = setInterval(() => (peakMib = Math.max(peakMib, site.memoryOf(0))), 10);
    const timed = async (): Promise<void> => {
      await sleep(1000); // The seller connects meanwhile.
      while (durations.length < count) {
        const startMs = performance.now();
        await work();
        durations.push((performance.now() - startMs) / 1000);
        await sleep(1000);
        firstPeakMib ||= peakMib;
      }
    };
    const { longestMs } = await site.sellDuring(timed(), PAUSE_MS);
    clearInterval(timer);
    const seconds = durations.sort((a, b) => a - b)[count >> 1]!;
    const shares = [firstPeakMib, peakMib].map((mib) => (mib / restingMib).toFixed(2));
    const cells = [seconds.toFixed(1), longestMs.toFixed(0), firstPeakMib.toFixed(0), ...shares];
    console.log(rowOf([title, ...cells]));
  };
  await step('Rest', () => sleep(1000));
  await step('Snapshot', () => admin.snapshot());
  await step('Query of all rows', async () => assert.equal(await client['audit']!(), 0));
  await step('Deploy of a constant', () => admin.deploy(releases.pop()!), DEPLOYS);
  await step('The same with `--no-compare`', () => admin.deploy(releases.pop()!, { compare: false }), DEPLOYS);
}
