/**
 * Three services of one member, each in a thread of its own. One of them is slow, and the others do not wait for it:
 * `node samples/own-pace/main.ts <directory>`.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterClient, ClusterNode } from 'aeron-ts';

const MESSAGES = 200;
const WORK_MS = [0, 20, 0];

const directory = process.argv[2] ?? 'own-pace-data';
const portBase = Number(process.env.OWN_PACE_PORT_BASE ?? 9400);
const endpoints = [2, 3, 4, 5, 1].map((offset) => `localhost:${portBase + offset}`);
const counts = new Int32Array(new SharedArrayBuffer(4 * WORK_MS.length));

await using node = await ClusterNode.launch(
  {
    driver: { aeronDirectoryName: join(directory, 'aeron'), dirDeleteOnStart: true },
    archive: {
      archiveDir: join(directory, 'archive'),
      deleteArchiveOnStart: true,
      controlChannel: `aeron:udp?endpoint=${endpoints[4]}`,
      replicationChannel: 'aeron:udp?endpoint=localhost:0',
    },
    consensusModule: {
      clusterDir: join(directory, 'cluster'),
      deleteDirOnStart: true,
      clusterMembers: `0,${endpoints.join(',')}`,
      ingressChannel: 'aeron:udp',
      replicationChannel: 'aeron:udp?endpoint=localhost:0',
      serviceCount: WORK_MS.length,
    },
    services: WORK_MS.map((workMs, serviceId) => ({
      serviceModule: new URL('./paced-service.ts', import.meta.url),
      serviceArguments: [counts, serviceId, workMs],
      serviceId,
    })),
  },
  { threads: ['services'] },
);

await using cluster = await ClusterClient.connect({
  aeronDirectoryName: node.aeronDirectoryName,
  ingressChannel: 'aeron:udp',
  ingressEndpoints: `0=${endpoints[0]}`,
  egressChannel: 'aeron:udp?endpoint=localhost:0',
  messageTimeoutNs: '60s',
});
for (let i = 0; i < MESSAGES; i++) {
  await cluster.send(`message ${i}`);
}

/** Waits until these services have all messages, and prints how far each of them is. */
async function awaitAll(services: readonly number[]): Promise<void> {
  while (services.some((id) => Atomics.load(counts, id) < MESSAGES)) {
    await sleep(1);
  }
  console.log(WORK_MS.map((workMs, id) => `service ${id} (${workMs} ms each): ${Atomics.load(counts, id)}`).join(', '));
}
await awaitAll([0, 2]);
await awaitAll([1]);
