/** A member that takes orders: `node member-main.js <member> <members> <dir>`. It has no determinism guard. */
import { serve } from '../bundled-serve.ts';
import { orders } from './orders.ts';

const [member, members, dir] = process.argv.slice(2);
const served = await serve(orders, {
  member: Number(member),
  members: members!.split(','),
  dir: dir!,
  module: new URL('./orders.js', import.meta.url),
  determinismGuard: false,
});
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
