/** A member of `library`: `node library-main.js <member> <members> <dir>`. */
import { serve } from '../bundled-serve.ts';
import { library } from './library.ts';

const [member, members, dir] = process.argv.slice(2);
const served = await serve(library, {
  member: Number(member),
  members: members!.split(','),
  dir: dir!,
  fileSyncLevel: 0,
  module: new URL('./library.js', import.meta.url),
});
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
