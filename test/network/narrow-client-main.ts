/** For each line of its input, makes a large call and a large query, and prints the leader and the number of stored values. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import { connect } from '../../src/kit/mod.ts';
import type { greedy } from '../kit/greedy.ts';

const LENGTH = 100_000;

await using client = await connect<typeof greedy>({ members: process.argv[2]!.split(',') });
let leader = -1;
client.on('connected', ({ leaderMemberId }) => {
  leader = leaderMemberId;
});
for await (const _ of createInterface({ input: process.stdin })) {
  const count = await client.keep(randomBytes(LENGTH / 2).toString('hex'));
  assert.equal((await client.text(LENGTH)).length, LENGTH);
  console.log(`stored ${count} with leader ${leader}`);
}
