/** A member of any service: `node member-main.js <member> <members> <dir> <URL of the module>`. It ends by a signal. */
import { type Service, serve } from 'aeron-ts/kit';

const [member, members, dir, module] = process.argv.slice(2) as [string, string, string, string];
const [service] = Object.values<Service>(await import(module));
const options = { member: Number(member), members: members.split(','), dir, module };
const served = await serve(service!, { ...options, fileSyncLevel: 0 });
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
