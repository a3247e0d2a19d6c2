/*
 * What live queries that a command does not affect add to it, with one member and its client in this process:
 *
 *     node build/test/bench/watch-main.js [watches = 10000] [commands in each round = 100000]
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, defineService, serve, watch } from '../../src/kit/mod.ts';
import { ownPorts } from '../ports.ts';
import { median } from './table.ts';

const [watchCount = 10_000, commandCount = 100_000] = process.argv.slice(2).map(Number);
const ROUNDS = 7;
const IN_FLIGHT = 250;

// Commands change the same property in the same Map that the watches read, but of other accounts.
const bank = defineService({
  name: 'bank',
  state: () => ({ accounts: new Map(Array.from({ length: watchCount + IN_FLIGHT }, (_, id) => [id, { balance: 0 }])) }),
  commands: { deposit: (state, id: number) => ++state.accounts.get(id)!.balance },
  queries: { balance: (state, id: number) => state.accounts.get(id)!.balance },
});

const dir = mkdtempSync(join(tmpdir(), 'aeron-watch-'));
const members = [`localhost:${ownPorts()}`];
const member = await serve(bank, { member: 0, members, dir });
const client = await connect<typeof bank>({ members });

/** Returns the CPU time of a command, in microseconds. */
async function measure(): Promise<number> {
  const start = process.cpuUsage();
  let left = commandCount;
  await Promise.all(
    Array.from({ length: IN_FLIGHT }, async (_, index) => {
      while (left-- > 0) {
        await client.deposit(watchCount + index);
      }
    }),
  );
  const { user, system } = process.cpuUsage(start);
  return (user + system) / commandCount;
}

const times = { without: [] as number[], watched: [] as number[], opening: [] as number[] };
await measure();
for (let round = 0; round < ROUNDS; round++) {
  times.without.push(await measure());
  const startMs = performance.now();
  const watches = Array.from({ length: watchCount }, (_, id) => watch(client).balance(id));
  await Promise.all(watches.map((each) => each.next()));
  times.opening.push(performance.now() - startMs);
  const waiting = watches.map((each) => each.next());
  times.watched.push(await measure());
  await Promise.all([...watches.map((each) => each.return?.()), ...waiting, client.balance(0)]);
}
const [without, watched] = [median(times.without), median(times.watched)];
console.log(
  `CPU time of a command: ${without.toFixed(2)} µs without watches, ${watched.toFixed(2)} µs with ${watchCount}`,
);
console.log(`added: ${(100 * (watched / without - 1)).toFixed(1)} % (target: at most 10 %)`);
console.log(`first values of all watches: ${median(times.opening).toFixed(0)} ms`);
await client.close();
await member.close();
rmSync(dir, { recursive: true, force: true });
