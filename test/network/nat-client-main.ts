/** Adds to the total until its input ends, and checks that each result and each topic message comes once and in order. */
import assert from 'node:assert/strict';
import { connect } from '../../src/kit/mod.ts';
import type { notes } from '../kit/http/notes.ts';

const members = process.argv[2]!.split(',');
await using client = await connect<typeof notes>({ members });
let leader = -1;
client.on('connected', ({ leaderMemberId }) => {
  leader = leaderMemberId;
});
await assert.rejects(connect({ members, nat: false, giveUpAfter: '1s' }), { code: 'CLUSTER_CONNECT_TIMEOUT' });

const said = client.follow('said')[Symbol.asyncIterator]();
process.stdin.resume();
for (let total = 1n; !process.stdin.readableEnded; total++) {
  const [result, , { value }] = await Promise.all([client.add(1n), client.say([`${total}`]), said.next()]);
  assert.deepEqual([result, value], [total, `${total}`]);
  if (total % 20n === 0n) {
    console.log(`served by ${leader}`);
  }
}
