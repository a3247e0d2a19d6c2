/*
 * The latency of one client's calls while another reads results of 16 MiB, one after the other. Three members and the two clients
 * are five processes. Exits with 1 if a p99 exceeds a quarter of the median time of such a read.
 *
 *     npm run bundle && node build/test/bench/large-results-main.js [seconds for each kind of result = 10]
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type ServiceClient } from 'aeron-ts/kit';
import { type library, MIB, PAGE_LENGTH } from '../kit/long-results/library.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import { Place } from '../robustness/place.ts';
import { headingOf, median, rowOf } from './table.ts';

type Client = ServiceClient<typeof library>;

const PATIENCE_MS = 120_000;
const PAGE_COUNT = (16 * MIB) / PAGE_LENGTH;
const PAGES_PER_CALL = 256;
const INTERVAL_MS = 2;
const WARM_UP_READS = 5;

const READS: Readonly<Record<string, (client: Client) => Promise<void>>> = {
  'rows of 1 KiB': async (client) => assert.equal((await client.pages()).length, PAGE_COUNT),
  'one text': async (client) => assert.equal((await client.text(16 * MIB)).length, 16 * MIB),
  'one byte array': async (client) => assert.equal((await client.bytes(16 * MIB)).length, 16 * MIB),
};

const [first = '10', ...rest] = process.argv.slice(2);
await (first === 'reader' ? read(rest[0]!.split(','), rest[1]!, Number(rest[2])) : measure(Number(first)));

/** Prints the times of its reads, in milliseconds. */
async function read(members: readonly string[], kind: string, seconds: number): Promise<void> {
  await using client = await connect<typeof library>({ members });
  for (let i = 0; i < WARM_UP_READS; i++) {
    await READS[kind]!(client);
  }
  console.log('BEGIN');
  const times: number[] = [];
  for (const endMs = performance.now() + 1000 * seconds; performance.now() < endMs;) {
    const startMs = performance.now();
    await READS[kind]!(client);
    times.push(performance.now() - startMs);
  }
  console.log(JSON.stringify(times));
}

/** Alternates commands and queries at a fixed rate, so that a pause counts for every call that meets it. Returns sorted milliseconds. */
async function latenciesOf(client: Client, seconds: number): Promise<number[]> {
  const calls: Promise<number>[] = [];
  const startMs = performance.now();
  while (calls.length * INTERVAL_MS < 1000 * seconds) {
    const dueMs = startMs + calls.length * INTERVAL_MS;
    while (performance.now() < dueMs) {
      await sleep(1);
    }
    calls.push((calls.length % 2 === 0 ? client.addPages(0) : client.edition()).then(() => performance.now() - dueMs));
  }
  return (await Promise.all(calls)).sort((a, b) => a - b);
}

async function measure(seconds: number): Promise<void> {
  const place = new Place();
  try {
    const cluster = new MemberProcesses(place, 3);
    await Promise.all([0, 1, 2].map((member) => cluster.start(member, 'long-results/library-main')));
    await using client = await connect<typeof library>({ members: cluster.members });
    for (let count = 0; count < PAGE_COUNT; count += PAGES_PER_CALL) {
      await client.addPages(PAGES_PER_CALL);
    }
    await latenciesOf(client, 2);
    const p99Of = (sorted: readonly number[]): number => sorted[Math.floor(0.99 * sorted.length)]!;
    const cellsOf = (sorted: readonly number[]) => [median(sorted), p99Of(sorted)].map((ms) => ms.toFixed(1));
    console.log(headingOf(['Result of 16 MiB', 'Read, ms', 'Other calls: p50, ms', 'p99, ms', 'p99 / read']));
    console.log(rowOf(['none', '', ...cellsOf(await latenciesOf(client, seconds)), '']));
    for (const kind of Object.keys(READS)) {
      const args = ['reader', cluster.members.join(), kind, String(seconds)];
      const reader = place.node('test/bench/large-results-main.js', args);
      await reader.line(/^BEGIN/, PATIENCE_MS);
      const latencies = await latenciesOf(client, seconds);
      const times: number[] = JSON.parse(await reader.line(/^\[/, PATIENCE_MS));
      const readMs = median(times.sort((a, b) => a - b));
      const ratio = p99Of(latencies) / readMs;
      console.log(rowOf([kind, readMs.toFixed(0), ...cellsOf(latencies), ratio.toFixed(2)]));
      process.exitCode ||= ratio <= 0.25 ? 0 : 1;
      await reader.exit();
    }
  } finally {
    await place.clear();
  }
}
