/**
 * `node build/test/bench/change-main.js [transfers] [growths]`: changes the leader of a bank again and again while a client
 * calls, and lets a bank grow from 1 to 3 to 5 members and shrink to 3. Members are killed meanwhile. It checks
 * that no call is lost, applied twice or failed, and prints the longest call of each kind of change.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { ChangingBank } from '../kit/changing-bank.ts';
import { Place } from '../robustness/place.ts';
import { median } from './table.ts';

/** The time that a member gets to start and to catch up, in milliseconds. Logs of earlier terms are freed meanwhile. */
const SETTLE_MS = 2000;
const [transfers = 20, growths = 2] = process.argv.slice(2).map(Number);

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

/** The client knows only the first member, which is among those that are removed. */
async function grow(bank: ChangingBank, round: number): Promise<void> {
  const { cluster } = bank;
  cluster.listed = 1;
  await cluster.start(0);
  await bank.call(cluster.members.slice(0, 1));
  for (const member of [1, 2, 3]) {
    await bank.measure('a member is added', () => bank.add(member));
  }
  // The kill comes at another moment of the change in each round.
  const victim = round % 2 === 0 ? await bank.leader() : 2;
  await bank.measure(`a member is added, and ${round % 2 === 0 ? 'the leader' : 'a follower'} is killed`, () =>
    Promise.all([
      bank.add(4),
      sleep(500 + ((round * 370) % 2000)).then(() => cluster.processes[victim]!.kill('SIGKILL')),
    ]),
  );
  await cluster.start(victim);
  await sleep(SETTLE_MS);
  await bank.transfer(0);
  await bank.measure('the leader is removed', () => bank.remove(0));
  const follower = 1 + ((await bank.leader()) % 4);
  if (round % 2 === 0) {
    await bank.measure('a follower is removed', () => bank.remove(follower));
  } else {
    await cluster.processes[follower]!.kill('SIGKILL');
    await bank.measure('a killed member is removed', () => bank.remove(follower));
  }
}

const longestMs = new Map<string, number[]>();
let calls = 0;

async function run(size: number, changes: (bank: ChangingBank) => Promise<void>): Promise<void> {
  const place = new Place();
  try {
    await using bank = new ChangingBank(place, size);
    await changes(bank);
    await bank.end();
    for (const [kind, times] of bank.longestMs) {
      longestMs.set(kind, [...(longestMs.get(kind) ?? []), ...times]);
    }
    calls += bank.calls;
  } finally {
    await place.clear();
  }
}

if (transfers > 0) {
  await run(3, handOver);
}
for (let round = 0; round < growths; round++) {
  await run(5, (bank) => grow(bank, round));
}
console.log(`${calls} calls were answered, each applied once.\n`);
console.log('| change | times | longest call, median | longest call of all |\n|---|---|---|---|');
for (const [kind, times] of longestMs) {
  const sorted = Float64Array.from(times).sort();
  console.log(`| ${kind} | ${times.length} | ${median(sorted).toFixed(0)} ms | ${sorted.at(-1)!.toFixed(0)} ms |`);
}
