/** The only member of the tally, with default limits. */
import { serve } from 'aeron-ts/kit';
import { tally } from './tally.ts';

const [, address, dir] = process.argv.slice(2) as [string, string, string];
const module = new URL('./tally.js', import.meta.url);
const member = await serve(tally, {
  member: 0,
  members: [address],
  dir,
  module,
  fileSyncLevel: 0,
  timeouts: 'upstream',
});
console.log(`started with ${member.aeronDirectoryName}`);
await member.closed;
