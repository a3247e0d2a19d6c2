/** A member of `serveMember`: `node member-main.js <member> <members> <dir>`. */
import { serveMember } from 'aeron-ts';

const [member, members, dir] = process.argv.slice(2);
const service = new URL('../../../samples/tickets/service.ts', import.meta.url);
const served = await serveMember({ member: Number(member), members: members!.split(','), dir: dir!, service });
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
