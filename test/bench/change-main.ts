/**
 * `node build/test/bench/change-main.js [transfers]`: changes the leader of a bank again and again while a client calls, checks
 * that no call is lost, applied twice or failed, and prints the longest call of each kind of change.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { ChangingBank } from '../kit/changing-bank.ts';
import { Place } from '../robustness/place.ts';
import { median } from './table.ts';

/** The time that a member gets to start and to catch up, in milliseconds. Logs of earlier terms are freed meanwhile. */
const SETTLE_MS = 2000;
const [transfers = 20] = process.argv.slice(2).map(Number);

/** Every tenth leader is told to end instead, and every tenth time a follower is killed first. */
async function handOver(bank: ChangingBank): Promise<void> {
  const { cluster } = bank;
  await Promise.all(cluster.members.map((_, member) => cluster.start(member)));
  await bank.call(cluster.members);
  await sleep(SETTLE_MS);
  for (let round = 1; round <= transfers; round++) {
    const leader = await bank.leader();
    const [next, third] = [(leader + 1) % 3, (leader + 2) % 3];
    if (round % 10 === 3) {
      await bank.measure('the leader is told to end', () => cluster.processes[leader]!.kill('SIGTERM'));
      await cluster.start(leader);
      await sleep(SETTLE_MS);
    } else if (round % 10 === 8) {
      await cluster.processes[third]!.kill('SIGKILL');
      await bank.measure('transfer, with a member killed', () => bank.transfer(next));
      await cluster.start(third);
      await sleep(SETTLE_MS);
    } else {
      await bank.measure('transfer', () => bank.transfer(next));
    }
  }
}

async function run(size: number, changes: (bank: ChangingBank) => Promise<void>): Promise<void> {
  const place = new Place();
  try {
    const bank = new ChangingBank(place, size);
    await changes(bank);
    await bank.end();
    for (const [kind, times] of bank.longestMs) {
      const sorted = Float64Array.from(times).sort();
      console.log(`| ${kind} | ${times.length} | ${median(sorted).toFixed(0)} ms | ${sorted.at(-1)!.toFixed(0)} ms |`);
    }
    console.error(`${bank.calls} calls were answered, each applied once`);
  } finally {
    await place.clear();
  }
}

console.log('| change | times | longest call, median | longest call of all |\n|---|---|---|---|');
if (transfers > 0) {
  await run(3, handOver);
}
