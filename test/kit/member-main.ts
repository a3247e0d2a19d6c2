/** A member of the bank: `node member-main.js <member> <members> <dir>`. With JOIN in its environment, it is a new member. Prints `started`, and ends by a signal. */
import { serve } from './bundled-serve.ts';
import { ledger } from './ledger.ts';

const [member, members, dir] = process.argv.slice(2);
const served = await serve(ledger, {
  member: Number(member),
  members: members!.split(','),
  dir: dir!,
  join: process.env['JOIN'] !== undefined,
  module: new URL('./ledger.js', import.meta.url),
});
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
console.log('closed');
