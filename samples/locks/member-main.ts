/** A member of the cluster: `node samples/locks/member-main.ts 0` is the first one of members.ts. */
import { serve } from 'aeron-ts/kit';
import { locks } from './locks.ts';
import { members } from './members.ts';

const number = Number(process.argv[2] ?? 0);
const module = new URL('./locks.ts', import.meta.url);
const member = await serve(locks, { member: number, members, dir: 'locks-data', module });
console.log(`member ${number} has started`);
await member.closed;
