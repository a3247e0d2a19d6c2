/** A member of the cluster: `node src/server.ts 0` is the first one of members.ts. */
import { serve } from 'aeron-ts/kit';
import { keyOf, members } from './members.ts';

const number = Number(process.argv[2] ?? 0);
const release = new URL('../build/shop.release', import.meta.url); // written by `npm run build`
const member = await serve(release, { member: number, members, dir: 'data', credentials: keyOf('member') });
console.log(`member ${number} has started: process ${process.pid}`);
await member.closed;
