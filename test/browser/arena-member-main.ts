/** A member of the arena: `node arena-member-main.js <member> <members> <dir>`. Prints `started`, and ends by a signal. */
import { serve } from '../kit/bundled-serve.ts';
import { arena } from './arena.ts';

const [member, members, dir] = process.argv.slice(2);
const served = await serve(arena, {
  member: Number(member),
  members: members!.split(','),
  dir: dir!,
  module: new URL('./arena.js', import.meta.url),
  fileSyncLevel: 0,
  timeouts: 'upstream',
  handlerBudgetMs: 0,
});
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
