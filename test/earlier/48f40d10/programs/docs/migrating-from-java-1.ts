import { serveMember } from 'aeron-ts';

const member = await serveMember({
  member: 0,
  members: ['a:9002', 'b:9002', 'c:9002'], // The ingress endpoints
  dir: 'node0',
  service: new URL('./service.js', import.meta.url),
  node: {
    consensusModule: {
      // The value of aeron.cluster.members
      clusterMembers:
        '0,a:9002,a:9003,a:9004,a:9005,a:9001|1,b:9002,b:9003,b:9004,b:9005,b:9001|2,c:9002,c:9003,c:9004,c:9005,c:9001',
    },
  },
});
await member.closed;
