/** As in docs/aeron/migrating-from-java.md. */
import { serveMember } from 'aeron-ts';

const [id, dir = '', clusterMembers = ''] = process.argv.slice(2);
const member = await serveMember({
  member: Number(id),
  members: clusterMembers.split('|').map((entry) => entry.split(',')[1]!),
  dir,
  service: new URL('./stock-port.js', import.meta.url),
  node: { consensusModule: { clusterMembers } },
});
console.log('started');
await member.closed;
