/*
 * Takes a large table on three members with default options through a snapshot, a failover, a replaced disk, and continuous
 * inserts and deletes. It needs Linux, and for ten million rows about 10 GB each of memory and disk:
 *
 *     npm run bundle && node build/test/soak/tables-main.js [rows] [rows replaced in each of eight rounds]
 */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterAdmin } from 'aeron-ts/admin';
import { headingOf, rowOf } from '../bench/table.ts';
import { callDuring, inBatches, MEMBER, startOrders } from '../bench/tables/order-cluster.ts';
import { addOrder, orderOf, parseRows } from '../bench/tables/orders.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import { Place } from '../robustness/place.ts';
import type { Footprint } from './footprint.ts';
import { request } from './requests.ts';
import { PATIENCE_MS } from './site.ts';

const MIB = 1024 ** 2;
const ROUNDS = 8;
/** The allowed growth from the first half of the rounds to the second. Peaks depend on when garbage is collected. */
const MAX_GROWTH = { live: { share: 0.05, mib: 8 }, peak: { share: 0.15, mib: 128 } };

/** The memory of the largest member in MiB. */
interface Memory {
  /** The heap and the array buffers. */
  readonly used: number;
  readonly anonymous: number;
}

const rows = parseRows(process.argv[2] ?? '10000000');
const rowsInRound = parseRows(process.argv[3] ?? '250000');
const place = new Place();
const cluster = new MemberProcesses(place, 3);
const admin = new ClusterAdmin({ members: cluster.members });
const client = await startOrders(cluster);
let replaced = 0;
let steps = 0;

try {
  console.log(
    headingOf([
      `${rows} rows`,
      'Time, s',
      'Longest call, ms',
      'Heap, MiB',
      'Array buffers, MiB',
      'RSS, MiB',
      'Anonymous RSS, MiB',
    ]),
  );
  for (let tenths = 1; tenths <= 10; tenths++) {
    await step(`Fill to ${10 * tenths}%`, () => inBatches(rows / 10, (count) => client.insert({ count, rows })));
  }
  await untilHealthy();
  await step('Snapshot', () => underLoad(admin.snapshot()));
  await step('Kill the leader, and restart it', () => underLoad(restart(cluster.leader, false)));
  await step('Replace a disk', () => underLoad(restart((cluster.leader + 1) % 3, true)));
  await step('Check all rows on each member', audit);
  const [early, late] = [await churn(), await churn()];
  await step('Check all rows on each member', audit);
  for (const kind of ['live', 'peak'] as const) {
    const { share, mib } = MAX_GROWTH[kind];
    assert(
      late[kind] <= early[kind] * (1 + share) + mib,
      `${kind} memory grew from ${early[kind]} to ${late[kind]} MiB`,
    );
  }
  console.log(`\nAll members have the expected rows after ${replaced} replacements, and their memory is flat.`);
} catch (error) {
  console.error(cluster.processes.map(({ lastOutput }) => lastOutput).join('\n\n'));
  throw error;
} finally {
  await client.close();
  await place.clear();
}
process.exit();

/** Prints a row. The work may return the time of its longest call. */
async function step(title: string, work: () => Promise<unknown>, collects: boolean = false): Promise<Memory> {
  const startMs = performance.now();
  const longestMs = await work();
  const seconds = (performance.now() - startMs) / 1000;
  await client.printMemory({ id: ++steps, collects });
  const lines = await Promise.all(
    cluster.processes.map((member) => member.line(new RegExp(`^MEMORY-${steps} `), PATIENCE_MS)),
  );
  const column = (index: number): number[] => lines.map((line) => Number(line.split(' ')[index]) / MIB);
  const [heaps, buffers] = [column(1), column(2)];
  const footprints = await Promise.all(cluster.processes.map((member) => request<Footprint>(member, 'footprint')));
  const anonymous = footprints.map((each) => each.anonymous);
  const sizes = [heaps, buffers, footprints.map(({ rss }) => rss), anonymous];
  console.log(
    rowOf([title, seconds.toFixed(1), `${longestMs ?? ''}`, ...sizes.map((each) => each.map(Math.round).join(', '))]),
  );
  return { used: Math.max(...heaps.map((heap, i) => heap + buffers[i]!)), anonymous: Math.max(...anonymous) };
}

async function underLoad(work: Promise<unknown>): Promise<number> {
  const times = await callDuring(client, work);
  replaced += times.length;
  return Math.round(times.at(-1)!);
}

async function restart(member: number, losesDisk: boolean): Promise<void> {
  await cluster.processes[member]!.kill();
  if (losesDisk) {
    rmSync(join(cluster.dir, `orders-${member}`), { recursive: true });
  }
  await cluster.start(member, MEMBER);
  await untilHealthy();
}

async function untilHealthy(): Promise<void> {
  for (const deadlineMs = Date.now() + PATIENCE_MS; ; await sleep(500)) {
    const { problem } = await admin.health();
    if (problem === undefined) {
      return;
    }
    assert(Date.now() < deadlineMs, problem);
  }
}

async function audit(): Promise<void> {
  for (let after = await client.audit(null); after !== null;) {
    after = await client.audit(after);
  }
  let auditSum = 0;
  for (let number = replaced; number < replaced + rows; number++) {
    auditSum = addOrder(auditSum, orderOf(number, rows));
    if (number % 100_000 === 0) {
      await sleep(0); // The client has to keep its session alive.
    }
  }
  for (const member of cluster.members.keys()) {
    await untilHealthy();
    if (cluster.leader !== member) {
      await admin.transferLeadership(member);
    }
    assert.deepEqual(await client.summary(), { counts: [rows, rows, rows], auditSum });
    assert.equal(cluster.leader, member);
    assert.doesNotMatch(cluster.processes[member]!.output, /MEMBERS_DIFFER/);
  }
}

async function churn(): Promise<{ live: number; peak: number }> {
  const rounds: Memory[] = [];
  for (let round = 0; round < ROUNDS / 2; round++) {
    const hasSnapshot = round % 2 === 0;
    const work = async (): Promise<void> => {
      await Promise.all([inBatches(rowsInRound, (count) => client.replace(count)), hasSnapshot && admin.snapshot()]);
      replaced += rowsInRound;
    };
    rounds.push(await step(`Replace ${rowsInRound} rows${hasSnapshot ? ', with a snapshot' : ''}`, work));
  }
  const { used } = await step('Collect garbage', untilHealthy, true);
  return { live: used, peak: Math.max(...rounds.map(({ anonymous }) => anonymous)) };
}
