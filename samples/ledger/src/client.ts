/** Transfers money for some seconds, and counts it: `node src/client.ts 20`. */
import { connect } from 'aeron-ts/kit';
import type { ledger } from './ledger.ts';
import { keyOf, members } from './members.ts';

const seconds = Number(process.argv[2] ?? 20);
await using bank = await connect<typeof ledger>({ members, service: 'ledger', credentials: keyOf('client') });
bank.on('connected', ({ leaderMemberId }) => console.log(`member ${leaderMemberId} leads`));
bank.on('disconnected', ({ leaderMemberId }) => console.log(`member ${leaderMemberId} is lost`));

const before = await bank.balance({ account: 'bob' });
let transfers = 0;
const progress = setInterval(() => console.log(`${transfers} transfers`), 1000);
for (const end = Date.now() + 1000 * seconds; Date.now() < end;) {
  await bank.deposit({ account: 'ada', amount: 100n });
  await Promise.all(Array.from({ length: 100 }, () => bank.transfer({ from: 'ada', to: 'bob', amount: 1n })));
  transfers += 100;
}
clearInterval(progress);
const received = (await bank.balance({ account: 'bob' })) - before;
console.log(`${transfers} transfers of 1, and bob has ${received} more`);
