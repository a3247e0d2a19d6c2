/** A day in the life of the service: `node day-main.ts [directory] [address]`. It leaves the log in data/coins-0. */
import { connect, serve } from 'aeron-ts/kit';
import { coins } from './coins.ts';

const [dir = 'data', address = 'localhost:9000'] = process.argv.slice(2);
const members = [address];
const member = await serve(coins, { member: 0, members, dir, module: new URL('./coins.ts', import.meta.url) });
const office = await connect<typeof coins>({ members, name: 'office' });
const shop = await connect<typeof coins>({ members, name: 'shop' });

await office.grant({ to: 'ada', amount: 30 });
await office.grant({ to: 'bob', amount: 30 });
await shop.pay({ from: 'ada', to: 'bob', amount: 5 });
await shop.pay({ from: 'ada', to: 'ada', amount: 20 });
await shop.pay({ from: 'ada', to: 'bob', amount: 8 });

await Promise.all([office.close(), shop.close()]);
await member.close();
console.log(`The log is in ${dir}/coins-0.`);
