import { serve } from '../../../src/kit/mod.ts';
import { notes } from './notes.ts';

const [number, members, dir] = process.argv.slice(2) as [string, string, string];
const module = new URL('./notes.js', import.meta.url);
// The long timeouts let tests suspend this process.
const member = await serve(notes, {
  member: Number(number),
  members: members.split(','),
  dir,
  module,
  fileSyncLevel: 0,
  timeouts: 'upstream',
});
console.log(`started with ${member.aeronDirectoryName}`);
await member.closed;
