/*
 * How long calls wait while three members of aeron-ts/kit take a snapshot, and how fast a state is encoded and decoded,
 * beside the serializer that V8 has in C++:
 *
 *     npm run bundle && node build/test/bench/snapshot-main.js [number of rows ...]
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { deserialize, serialize } from 'node:v8';
import { decode, encode } from '../../src/kit/encoding/mod.ts';
import { connect } from '../../src/kit/mod.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import type { reports } from '../kit/reports.ts';
import { Place } from '../robustness/place.ts';

const ROWS_IN_CALL = 10_000;
const CALM_MS = 5000;

printRates('1,000,000 rows of one number', new Map(Array.from({ length: 1e6 }, (_, id) => [id, [id]])));
printRates(
  '200,000 objects with five fields',
  Array.from({ length: 2e5 }, (_, id) => ({
    id,
    name: `customer ${id}`,
    balance: id + 0.5,
    isOpen: true,
    tags: ['a'],
  })),
);
printRates(
  '20,000 texts of 1 KB',
  Array.from({ length: 2e4 }, (_, id) => JSON.stringify(String(id).repeat(200))),
);

const place = new Place();
const cluster = new MemberProcesses(place, 3);
try {
  await Promise.all([0, 1, 2].map((member) => cluster.start(member, 'reports-main')));
  const client = await connect<typeof reports>({ members: cluster.members, service: 'reports' });
  let rows = 0;
  for (const count of process.argv.length > 2 ? process.argv.slice(2).map(Number) : [200_000, 1_000_000]) {
    for (; rows < count; rows += ROWS_IN_CALL) {
      await client.fill(ROWS_IN_CALL);
    }
    await sleep(CALM_MS);
    console.log(`${count} rows, without a snapshot: ${await longestCall(sleep(CALM_MS))}`);
    // The first snapshot reads the log from its beginning.
    for (const which of ['first', 'second']) {
      console.log(`${count} rows, ${which} snapshot: ${await longestCall(cluster.takeSnapshot())}`);
      await sleep(CALM_MS);
    }
  }

  async function longestCall(work: Promise<unknown>): Promise<string> {
    const startMs = performance.now();
    let isDone = false;
    const done = work.finally(() => {
      isDone = true;
    });
    const times: number[] = [];
    while (!isDone) {
      const callMs = performance.now();
      await client.add();
      times.push(performance.now() - callMs);
      await sleep(1);
    }
    await done;
    const took = Math.round(performance.now() - startMs);
    times.sort((a, b) => a - b);
    const at = (share: number) => times[Math.floor(share * (times.length - 1))]!.toFixed(1);
    return `${took} ms; longest call ${at(1)} ms, p99 ${at(0.99)} ms, p50 ${at(0.5)} ms`;
  }
} finally {
  await place.clear();
}
process.exit();

/** Both rates count the bytes of our encoding. Each is the best of three. */
function printRates(what: string, state: unknown): void {
  const [ours, ofV8] = [encode(state, 'state').slice(), serialize(state)];
  const rate = (work: () => unknown) => {
    const times = [1, 2, 3].map(() => {
      const startMs = performance.now();
      work();
      return performance.now() - startMs;
    });
    return `${Math.round(ours.length / 1000 / Math.min(...times))} MB/s`;
  };
  console.log(
    `${what}, ${Math.round(ours.length / 1e6)} MB: encoded at ${rate(() => encode(state, 'state'))}, ` +
      `decoded at ${rate(() => decode(ours))}; by V8 at ${rate(() => serialize(state))} and ${rate(() => deserialize(ofV8))}`,
  );
}
