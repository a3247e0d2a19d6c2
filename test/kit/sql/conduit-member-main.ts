/** A member of conduit.ts: `node conduit-member-main.js <member> <members> <dir>`. Prints `started`, and ends by a signal. */
import { serve } from '../bundled-serve.ts';
import { conduit } from './conduit.ts';

const [member, members, dir] = process.argv.slice(2);
const served = await serve(conduit, {
  member: Number(member),
  members: members!.split(','),
  dir: dir!,
  module: new URL('./conduit.js', import.meta.url),
  fileSyncLevel: 0,
  timeouts: 'upstream',
  handlerBudgetMs: 0,
  node: { consensusModule: { purgeLog: false } },
});
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
