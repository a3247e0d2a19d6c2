/** A member of any service: `node member-main.js <member> <members> <dir> <URL of the module>`. It ends by a signal. */
import { loadDefinition } from '../../../src/kit/host/mod.ts';
import { serve } from '../../../src/kit/mod.ts';

const [member, members, dir, module] = process.argv.slice(2) as [string, string, string, string];
const service = await loadDefinition(module, undefined, 'module');
const served = await serve(service, {
  member: Number(member),
  members: members.split(','),
  dir,
  module,
  fileSyncLevel: 0,
});
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
