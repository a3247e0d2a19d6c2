/** A member for `MemberProcesses`. */
import { serve } from '../bundled-serve.ts';
import { feed } from './feed.ts';

const [member, members, dir] = process.argv.slice(2) as [string, string, string];
const served = await serve(feed, { member: Number(member), members: members.split(','), dir });
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
