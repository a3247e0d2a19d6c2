/*
 * Takes three members with a memory limit through a random series of deploys, snapshots, slow queries and catch-ups under load,
 * at sizes from a tenth of the limit up to MEMORY_FULL. The limit is stated, not enforced: a member fails the run if its resident
 * memory exceeds it, or if it exits. Needs Linux, and three times the limit:
 *
 *     npm run bundle && node build/test/soak/memory-main.js [seed] [limit in MiB] [operations at each size]
 */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../src/agrona/internal.ts';
import { Draw } from '../../src/simulation/internal.ts';
import { Site } from '../bench/maintenance/site.ts';
import { headingOf, rowOf } from '../bench/table.ts';
import { Place } from '../robustness/place.ts';

const TEXT = 'x'.repeat(2000);
/** An order takes about this many bytes, with its index entries. */
const ORDER_LENGTH = 120;
const PATIENCE_MS = 300_000;

const [seed = 1, limitMib = 1000, operationCount = 7] = process.argv.slice(2).map(Number);
const draw = Draw.seeded(seed, 'maintenance');
const place = new Place();
const site = new Site(place, 3, undefined, { AERON_MEMORY_LIMIT: `${limitMib}m` });
let deployed = { fee: 0, version: 1, hasThirdIndex: false };
let peaks = [0, 0, 0];
let sold = 0;
let filledMib = 0;

const OPERATIONS: Readonly<Record<string, () => Promise<unknown>>> = {
  snapshot: () => site.admin.snapshot(),
  'slow query': async () => assert.equal(await site.client['audit']!(), 0),
  'deploy of a constant': () => deploy({ fee: deployed.fee + 1 }),
  'deploy that adds or drops an index': () => deploy({ hasThirdIndex: !deployed.hasThirdIndex }),
  migration: () => deploy({ version: deployed.version + 1 }),
  'catch-up': () => restart(false),
  'replaced disk': () => restart(true),
};

try {
  await site.open();
  const timer = setInterval(() => (peaks = peaks.map((peak, member) => Math.max(peak, site.memoryOf(member)))), 5);
  console.log(headingOf(['Data, MiB', 'Operation', 'Outcome', 'Time, s', `Peaks, of ${limitMib} MiB`]));
  for (const share of [0.1, 0.2, 1]) {
    await step('fill', () => fill(share * limitMib));
    const left: string[] = [];
    for (let i = 0; i < operationCount; i++) {
      left.push(...(left.length === 0 ? Object.keys(OPERATIONS) : []));
      const [name] = left.splice(draw.between(0, left.length - 1), 1) as [string];
      // Operations overlap in production too.
      const beside = name.includes('query') || !draw.chance(0.5) ? undefined : 'slow query';
      await step(beside ? `${name}, beside a ${beside}` : name, () => underLoad(name, beside));
    }
  }
  clearInterval(timer);
  assert.equal(((await site.client['sizes']!()) as { sold: number }).sold, sold);
  console.log(`\nNo member has exited or exceeded ${limitMib} MiB, and all ${sold} sales are stored.`);
} catch (error) {
  console.error(site.processes.map(({ lastOutput }) => lastOutput).join('\n\n'));
  throw error;
} finally {
  await place.clear();
}
process.exit();

async function step(title: string, work: () => Promise<string>): Promise<void> {
  const startMs = performance.now();
  peaks = [0, 0, 0];
  const outcome = await work();
  await untilHealthy();
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  console.log(rowOf([filledMib.toFixed(0), title, outcome, seconds, peaks.map(Math.round).join(', ')]));
  assert(Math.max(...peaks) <= limitMib, 'a member has exceeded its limit');
}

/** Returns 'done', or the code with which the work was refused for lack of memory. */
function outcomeOf(work: Promise<unknown>): Promise<string> {
  const refused = (error: Error & { code: string }): string => {
    assert(error.code === 'MEMORY_FULL' || /\d+ MiB/.test(messageOf(error)), error);
    return error.code;
  };
  return work.then(() => 'done', refused);
}

/** A quarter of the data is in orders, which are slow to insert. */
function fill(mib: number): Promise<string> {
  const { client } = site;
  const grow = async (): Promise<void> => {
    for (; filledMib < mib; filledMib += 4) {
      await site.repeat(Math.round(2 ** 20 / ORDER_LENGTH / 500), () => client['fill']!(500));
      await Promise.all(
        Array.from({ length: 16 }, () =>
          site.repeat(Math.round((3 * 2 ** 20) / TEXT.length / 16), () => client['note']!(TEXT)),
        ),
      );
    }
  };
  return outcomeOf(grow());
}

async function underLoad(...names: Array<string | undefined>): Promise<string> {
  const work = Promise.all(names.flatMap((name) => (name ? outcomeOf(OPERATIONS[name]!()) : [])));
  const { count } = await site.sellDuring(work, 2);
  sold += count;
  return (await work).join(', ');
}

async function deploy(change: Partial<typeof deployed>): Promise<void> {
  const next = { ...deployed, ...change };
  await site.admin.deploy(await site.build(next), { compare: false, confirmMigration: () => true });
  deployed = next;
}

async function restart(losesDisk: boolean): Promise<void> {
  const member = draw.between(0, 2);
  await site.processes[member]!.kill();
  if (losesDisk) {
    rmSync(join(site.dir, `shop-${member}`), { recursive: true });
  }
  await site.start(member);
  await untilHealthy();
}

async function untilHealthy(): Promise<void> {
  for (const deadlineMs = Date.now() + PATIENCE_MS; ; await sleep(250)) {
    assert.deepEqual(
      site.processes.filter(({ ended }) => ended),
      [],
      'a member has exited',
    );
    const { problem } = await site.admin.health();
    if (problem === undefined) {
      return;
    }
    assert(Date.now() < deadlineMs, problem);
  }
}
