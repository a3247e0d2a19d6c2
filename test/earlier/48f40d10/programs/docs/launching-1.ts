import { serveMember } from 'aeron-ts';

const member = await serveMember({
  member: Number(process.argv[2]),
  members: ['host0:9000', 'host1:9000', 'host2:9000'],
  dir: 'data',
  service: new URL('./my-service.js', import.meta.url),
  compareResults: 'enforce',
});
await member.closed;
