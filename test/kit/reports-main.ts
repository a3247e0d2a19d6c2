/** A member of the service with slow handlers: `node reports-main.js <member> <members> <dir>`. Prints `started`, and ends by a signal. */
import { serve } from './bundled-serve.ts';
import { reports } from './reports.ts';

const [member, members, dir] = process.argv.slice(2);
const served = await serve(reports, {
  member: Number(member),
  members: members!.split(','),
  dir: dir!,
  fileSyncLevel: 0,
  module: new URL('./reports.js', import.meta.url),
});
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
