import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { headingOf, rowOf } from '../table.ts';
import { CHANGES } from './shop.ts';
import type { Site } from './site.ts';

const IN_FLIGHT = 256;
const CAPACITY_MS = 4000;
/** The best counts, because a slow round would make the load too light. */
const CAPACITY_ROUNDS = 5;
const TICK_MS = 4;
/** Further calls are not sent, and count as not served. */
const MAX_WAITING = 20_000;
/** The snapshot and the cleanup after a switch belong to it. */
const AFTERMATH_MS_PER_ROW = 0.01;

/** Deploys a constant and each change of a table, while a client writes to it at a third of the capacity. */
export async function measureTableChanges(site: Site, rows: number, usesFrom: boolean): Promise<void> {
  const releases = [{ title: 'Deploy of a constant', bytes: await site.build({ fee: 1 }) }];
  for (const [i, { title }] of CHANGES.entries()) {
    releases.push({ title, bytes: await site.build({ fee: 1, changeCount: i + 1, usesFrom }) });
  }
  await site.admin.snapshot();
  let capacity = 0;
  for (let round = 0; round < CAPACITY_ROUNDS; round++) {
    capacity = Math.max(capacity, await capacityOf(site));
  }
  const restingMib = site.memoryOf(0);
  console.log(`Capacity: ${Math.round(capacity)} calls per second. Resting memory: ${Math.round(restingMib)} MiB`);
  const columns = [
    'Duration, s',
    'Longest pause, ms',
    'Slowest call, ms',
    'Served, %',
    'Worst second, %',
    'Peak memory',
  ];
  console.log(headingOf([`${rows} rows`, ...columns]));
  for (const { title, bytes } of releases) {
    let [peakMib, outcome] = [0, ''];
    const timer = setInterval(() => (peakMib = Math.max(peakMib, site.memoryOf(0))), 50);
    const deploy = async (): Promise<void> => {
      await sleep(1000);
      const startMs = performance.now();
      outcome = await site.admin.deploy(bytes, { compare: false }).then(
        () => ((performance.now() - startMs) / 1000).toFixed(1),
        (error) => `refused: ${error.message.split(';')[0]}`,
      );
      await sleep(1000 + AFTERMATH_MS_PER_ROW * rows);
    };
    const seen = await sellAtRate(site, capacity / 3, deploy());
    clearInterval(timer);
    // Rounded down, so that 100 % means all calls.
    const figures = [seen.pauseMs, seen.slowestMs, 100 * seen.share, 100 * seen.worstShare].map(Math.floor);
    console.log(rowOf([title, outcome, ...figures.map(String), (peakMib / restingMib).toFixed(2)]));
    if (outcome.startsWith('refused')) {
      break; // The next change builds on this one.
    }
  }
  assert.equal(await site.client['audit']!(), 0);
}

async function capacityOf({ client }: Site): Promise<number> {
  const endMs = performance.now() + CAPACITY_MS;
  let count = 0;
  const lane = async (): Promise<void> => {
    for (; performance.now() < endMs; count++) {
      await client['sell']!();
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, lane));
  return (1000 * count) / CAPACITY_MS;
}

/** Sends calls on a schedule, however late their answers are. A pause is the time between two answers. */
async function sellAtRate({ client }: Site, perSecond: number, work: Promise<void>) {
  const startMs = performance.now();
  const bySecond: number[] = [];
  const seen = { due: 0, waiting: 0, served: 0, lastMs: startMs, pauseMs: 0, slowestMs: 0, isDone: false };
  const sell = async (dueMs: number): Promise<void> => {
    seen.waiting++;
    await client['sell']!();
    const nowMs = performance.now();
    const second = Math.floor((nowMs - startMs) / 1000);
    bySecond[second] = (bySecond[second] ?? 0) + 1;
    seen.waiting--;
    seen.served++;
    seen.pauseMs = Math.max(seen.pauseMs, nowMs - seen.lastMs);
    seen.slowestMs = Math.max(seen.slowestMs, nowMs - dueMs);
    seen.lastMs = nowMs;
  };
  for (void work.finally(() => (seen.isDone = true)); !seen.isDone; await sleep(TICK_MS)) {
    for (const due = ((performance.now() - startMs) * perSecond) / 1000; seen.due < due; seen.due++) {
      if (seen.waiting < MAX_WAITING) {
        void sell(startMs + (1000 * seen.due) / perSecond);
      }
    }
  }
  const seconds = Array.from({ length: Math.floor((performance.now() - startMs) / 1000) }, (_, i) => bySecond[i] ?? 0);
  while (seen.waiting > 0) {
    await sleep(TICK_MS);
  }
  return { ...seen, share: seen.served / seen.due, worstShare: Math.min(...seconds) / perSecond };
}
