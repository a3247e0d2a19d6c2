/** A member of the cluster: `node build/samples/locks/member-main.js 0` is the first one of members.ts. */
import { serve } from 'aeron-ts/kit';
import { locks } from './locks.js';
import { members } from './members.js';

const number = Number(process.argv[2] ?? 0);
const module = new URL('./locks.js', import.meta.url);
const member = await serve(locks, { member: number, members, dir: 'locks-data', module });
console.log(`member ${number} has started`);
await member.closed;
