/** A member with an extension, and a client that adds to its sum: `node samples/extension/main.ts <directory> [number]`. */
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { ClusterNode } from 'aeron-ts';
import { AeronCluster } from 'aeron-ts/cluster';
import { encode } from './sum-extension.ts';

const [directory = 'sum-data', amount = '1'] = process.argv.slice(2);
const portBase = Number(process.env.SUM_PORT_BASE ?? 9320);
const endpoints = [2, 3, 4, 5, 1].map((offset) => `localhost:${portBase + offset}`);
const ingress = endpoints[0]!;
const archive = endpoints[4]!;

await using node = await ClusterNode.launch({
  driver: { aeronDirectoryName: join(directory, 'aeron'), dirDeleteOnStart: true },
  archive: {
    archiveDir: join(directory, 'archive'),
    controlChannel: `aeron:udp?endpoint=${archive}`,
    replicationChannel: 'aeron:udp?endpoint=localhost:0',
  },
  consensusModule: {
    clusterDir: join(directory, 'cluster'),
    clusterMembers: `0,${endpoints.join(',')}`,
    ingressChannel: 'aeron:udp',
    replicationChannel: 'aeron:udp?endpoint=localhost:0',
    serviceCount: 0,
    extensionModule: new URL('./sum-extension.ts', import.meta.url).href,
  },
  services: [],
});

using cluster = await AeronCluster.connect({
  aeronDirectoryName: node.aeronDirectoryName,
  ingressChannel: 'aeron:udp',
  ingressEndpoints: `0=${ingress}`,
  egressChannel: 'aeron:udp?endpoint=localhost:0',
  egressListener: { onMessage() {} },
  messageTimeoutNs: '60s',
});
let sum: bigint | undefined;
cluster.egressListenerExtension = (_blockLength, _templateId, _schemaId, _version, buffer, offset) => {
  sum = buffer.getBigInt64(offset + 8);
};
const request = encode(cluster.clusterSessionId, BigInt(amount));
let isSent = false;
while (sum === undefined && !cluster.isClosed) {
  isSent = isSent || (cluster.ingressPublication?.offer(request) ?? 0) > 0;
  cluster.pollEgress();
  await setTimeout(1);
}
console.log(`sum ${sum}`);
