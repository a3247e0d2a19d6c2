import { serveMember } from 'aeron-ts';
import { members } from './members.ts';

const id = Number(process.argv[2]);
const service = new URL('./service.ts', import.meta.url);
const member = await serveMember({ member: id, members, dir: 'data', service });
console.log(`member ${id} started`);
await member.closed;
