/** Books a payment on a cluster of one member, and prints the journal: `node main.ts [directory] [address]`. */
import { connect, serve } from 'aeron-ts/kit';
import { books } from './books.ts';

const [dir = 'data', address = 'localhost:9000'] = process.argv.slice(2);
const members = [address];
await using _member = await serve(books, { member: 0, members, dir, module: new URL('./books.ts', import.meta.url) });
await using ledger = await connect<typeof books>({ members });

await ledger.open({ account: 'bank', currency: 'EUR', isExternal: true });
for (const account of ['ada', 'shop', 'fees']) await ledger.open({ account, currency: 'EUR' });

await ledger.post([{ from: 'bank', to: 'ada', amount: 5000n, reference: 'top-up' }]);
const { hold } = await ledger.hold({ from: 'ada', to: 'shop', amount: 3000n, reference: 'order 17' });
await ledger.capture({ hold, amount: 2500n });
const [, last] = await ledger.post([
  { from: 'shop', to: 'bank', amount: 2450n, reference: 'payout' },
  { from: 'shop', to: 'fees', amount: 50n, reference: 'fee for the payout' },
]);

for await (const { number, from, to, amount, reference } of ledger.follow('journal', { after: 0 })) {
  console.log(`${number}: ${amount} from ${from} to ${to}, ${reference}`);
  if (number === last) break;
}
