import { ClusterClient } from '../../../src/cluster/mod.ts';
import { MediaDriver } from '../../../src/launch/mod.ts';
import { Members } from '../members.ts';
import { type Peer, VALUE } from './peer.ts';

/** This project, with its client for programs with an event loop. A write is committed when the service has answered it. */
function aeron(syncLevel: 0 | 1): Peer {
  return {
    name: `aeron-ts, sync level ${syncLevel}`,
    syncs: syncLevel === 0 ? 'no' : 'yes',
    timeout: '1 s',
    start: async (stage) => {
      const properties = { 'aeron.cluster.leader.heartbeat.timeout': '1s' };
      const cluster = new Members(stage, 'typescript', { count: 3, syncLevel, properties });
      await cluster.start();
      const driver = await MediaDriver.launch({ aeronDirectoryName: stage.directory(), dirDeleteOnShutdown: true });
      const unanswered = new Map<number, () => void>();
      const client = await ClusterClient.connect({
        aeronDirectoryName: driver.aeronDirectoryName,
        ingressChannel: 'aeron:udp',
        ingressEndpoints: cluster.ingressEndpoints,
        egressChannel: 'aeron:udp?endpoint=localhost:0',
        onMessage: (_sessionId, _timestamp, buffer, offset) => {
          const number = buffer.getInt32(offset);
          unanswered.get(number)?.();
          unanswered.delete(number);
        },
      });
      let sent = 0;
      const write = async () => {
        const number = sent++;
        const answer = new Promise<void>((resolve) => unanswered.set(number, resolve));
        const value = Buffer.from(VALUE);
        value.writeInt32LE(number);
        await client.send(value);
        await answer;
      };
      return {
        members: cluster.nodes,
        write,
        leader: async () => cluster.nodes[client.leaderMemberId]!,
        close: async () => {
          await client.close();
          await driver.close();
        },
      };
    },
  };
}

export const aeronTs = [aeron(1), aeron(0)];
