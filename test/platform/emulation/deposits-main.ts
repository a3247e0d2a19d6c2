import { connect } from 'aeron-ts/kit';
import type { ledger } from '../../kit/ledger.ts';

/* `node deposits-main.js <members> <key>` deposits until the leader has changed, then prints the count and the balance. */

const [members, credentials] = process.argv.slice(2) as [string, string];
await using bank = await connect<typeof ledger>({ members: members.split(','), credentials });
const leaders = new Set<number>();
bank.on('connected', ({ leaderMemberId }) => void leaders.add(leaderMemberId));
let count = 0;
for (; leaders.size < 2 && count < 1_000_000; count++) {
  await bank.deposit({ account: 'ada', amount: 1n });
  if (count === 20) {
    console.log('calling');
  }
}
console.log(`${leaders.size} leaders, ${count} deposits, balance ${await bank.balance('ada')}`);
