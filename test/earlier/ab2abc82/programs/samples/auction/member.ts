import { serveMember } from 'aeron-ts';
import { members } from './members.js';

const id = Number(process.argv[2]);
const service = new URL('./service.js', import.meta.url);
const member = await serveMember({ member: id, members, dir: 'data', service });
console.log(`member ${id} started`);
await member.closed;
