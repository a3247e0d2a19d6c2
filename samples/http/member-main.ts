/** A member of the cluster: `node samples/http/member-main.ts 0` is the first one of members.ts. */
import { serve } from 'aeron-ts/kit';
import { bank } from './bank.ts';
import { members } from './members.ts';

const number = Number(process.argv[2] ?? 0);
const module = new URL('./bank.ts', import.meta.url);
const member = await serve(bank, { member: number, members, dir: 'bank-data', module });
console.log(`member ${number} has started`);
await member.closed;
