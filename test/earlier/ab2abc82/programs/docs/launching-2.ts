import { ClusterNode, ShutdownSignalBarrier } from 'aeron-ts';

await using node = await ClusterNode.launch({
  driver: { aeronDirectoryName: '/dev/shm/aeron-member-0' },
  archive: {
    archiveDir: '/data/member-0/archive',
    controlChannel: 'aeron:udp?endpoint=host0:9001',
    replicationChannel: 'aeron:udp?endpoint=host0:0',
  },
  consensusModule: {
    clusterMemberId: 0,
    clusterMembers:
      '0,host0:9002,host0:9003,host0:9004,host0:9005,host0:9001|' +
      '1,host1:9002,host1:9003,host1:9004,host1:9005,host1:9001|' +
      '2,host2:9002,host2:9003,host2:9004,host2:9005,host2:9001',
    clusterDir: '/data/member-0/cluster',
    ingressChannel: 'aeron:udp',
    replicationChannel: 'aeron:udp?endpoint=host0:0',
  },
  services: [{ serviceModule: new URL('./my-service.js', import.meta.url) }],
});
await new ShutdownSignalBarrier().await(node);
