/** A member that starts with the file in RELEASE: `node member-main.js <member> <members> <dir>`. */
import { serve } from '../bundled-serve.ts';

const [member, members, dir] = process.argv.slice(2);
const served = await serve(process.env['RELEASE']!, {
  member: Number(member),
  members: members!.split(','),
  dir: dir!,
  fileSyncLevel: 0,
});
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
