/** A member of `events`: `node events-main.js <member> <members> <dir>`. */
import { serve } from 'aeron-ts/kit';
import { events } from './events.ts';

const [member, members, dir] = process.argv.slice(2) as [string, string, string];
const module = new URL('./events.js', import.meta.url);
const served = await serve(events, {
  member: Number(member),
  members: members.split(','),
  dir,
  module,
  fileSyncLevel: 0,
});
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
