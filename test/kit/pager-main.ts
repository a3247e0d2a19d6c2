/** A member of `pager`: `node pager-main.js <member> <members> <dir>`. HOSTING is `module`, `definition` or the path of a release. */
import { serve } from './bundled-serve.ts';
import { pager } from './pager.ts';

const [member, members, dir] = process.argv.slice(2);
const hosting = process.env['HOSTING']!;
const served = await serve(hosting.endsWith('.release') ? hosting : pager, {
  member: Number(member),
  members: members!.split(','),
  dir: dir!,
  fileSyncLevel: 0,
  ...(hosting === 'module' && { module: new URL('./pager.js', import.meta.url) }),
});
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
