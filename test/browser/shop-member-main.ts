/** A member of the shop: `node shop-member-main.js <member> <members> <dir>`. Prints `started`, and ends by a signal. */
import { serve } from '../../src/kit/mod.ts';
import { shop } from '../kit/shop.ts';

const [member, members, dir] = process.argv.slice(2);
const served = await serve(shop, {
  member: Number(member),
  members: members!.split(','),
  dir: dir!,
  module: new URL('../kit/shop.js', import.meta.url),
  fileSyncLevel: 0,
  // A busy machine must neither cause an election nor make a handler look slow.
  timeouts: 'upstream',
  handlerBudgetMs: 0,
});
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
