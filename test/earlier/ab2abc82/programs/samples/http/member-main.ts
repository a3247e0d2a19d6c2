/** A member of the cluster: `node build/samples/http/member-main.js 0` is the first one of members.ts. */
import { serve } from 'aeron-ts/kit';
import { bank } from './bank.js';
import { members } from './members.js';

const number = Number(process.argv[2] ?? 0);
const module = new URL('./bank.js', import.meta.url);
const member = await serve(bank, { member: number, members, dir: 'bank-data', module });
console.log(`member ${number} has started`);
await member.closed;
