/** Rolls out a feature on a cluster of one member: `node main.ts [directory] [address]`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, serve } from 'aeron-ts/kit';
import { flagStore } from './flags.ts';
import { readFlags } from './reader.ts';

const [dir = 'data', address = 'localhost:9000'] = process.argv.slice(2);
const members = [address];
const module = new URL('./flags.ts', import.meta.url);
await using _member = await serve(flagStore, { member: 0, members, dir, module });
await using store = await connect<typeof flagStore>({ members });

const isOn = await readFlags(store);

const version = (await store.all()).get('new-checkout')?.version ?? 0;
await store.set({ name: 'new-checkout', version, rule: { percent: 25, users: ['ada'] }, by: 'eve' });

// The copy of a reader changes a moment after the flag.
while (!isOn('new-checkout', 'ada')) await sleep(10);
const others = Array.from({ length: 1000 }, (_, number) => `user-${number}`);
console.log(
  `ada and ${others.filter((user) => isOn('new-checkout', user)).length} of 1000 others have the new checkout`,
);
