/*
 * What slow handlers of a service cost the others: three members of aeron-ts/kit on this machine, and how often another one leads.
 *
 *     npm run bundle && node build/test/bench/busy-main.js
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type ServiceClient } from '../../src/kit/mod.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import type { reports } from '../kit/reports.ts';
import { Place } from '../robustness/place.ts';

const LONG_MS = 3000;
const CLIENTS = 50;
const ROWS = 10_000;
const SCAN_MS = 25_000;

type Reports = ServiceClient<typeof reports>;

const place = new Place();
const cluster = new MemberProcesses(place, 3);
try {
  await Promise.all([0, 1, 2].map((member) => cluster.start(member, 'reports-main')));
  const open = () => connect<typeof reports>({ members: cluster.members, service: 'reports' });
  const [slow, other] = [await open(), await open()];
  await sleep(10_000); // Members compare what they have done for some seconds after their start.

  await longestCallOf(other, 'without a slow call', sleep(LONG_MS));
  await longestCallOf(other, 'the first query that takes 3 s', slow.report(LONG_MS));
  await longestCallOf(other, 'a query that takes 3 s', slow.report(LONG_MS));
  await longestCallOf(other, 'a command that takes 3 s', slow.rebuild(LONG_MS));

  for (let row = 0; row < ROWS; row += 100) {
    await Promise.all(Array.from({ length: 100 }, () => other.store(1)));
  }
  const clients = await Promise.all(Array.from({ length: CLIENTS }, open));
  const endMs = performance.now() + SCAN_MS;
  const scan = async (client: Reports) => {
    for (; performance.now() < endMs;) {
      await client.scan();
    }
  };
  await longestCallOf(
    other,
    `${CLIENTS} clients whose command looks through ${ROWS} objects`,
    Promise.all(clients.map(scan)),
  );
} finally {
  await place.clear();
}
process.exit();

/** Calls a short command all the time, until `work` ends, and prints how long the longest call has taken. */
async function longestCallOf(client: Reports, what: string, work: Promise<unknown>): Promise<void> {
  const before = elections();
  const startMs = performance.now();
  let isDone = false;
  const done = work.finally(() => {
    isDone = true;
  });
  let longestMs = 0;
  while (!isDone) {
    const callMs = performance.now();
    await client.add();
    longestMs = Math.max(longestMs, performance.now() - callMs);
    await sleep(1);
  }
  await done;
  const took = Math.round(performance.now() - startMs);
  console.log(
    `${what}: ${took} ms; longest other call ${Math.round(longestMs)} ms; leaders lost ${elections() - before}`,
  );
}

/** How often a member has become the leader. */
function elections(): number {
  return cluster.processes.reduce((sum, { output }) => sum + (output.match(/newState=LEADER/g)?.length ?? 0), 0);
}
