import { request } from '../calls/requests.ts';
import { DISK } from '../start-program.ts';
import { buildShop, type LoadedCluster } from './loaded-cluster.ts';

/** Prepares an operation, and returns the part that is timed. All members are ready when that starts. */
export type Operation = (cluster: LoadedCluster, signal: AbortSignal) => Promise<(leader: number) => Promise<unknown>>;

/**
 * In the order in which they run on one cluster; the last leaves a member down. Those that start members take a snapshot
 * first, so that the log to replay does not depend on how long the earlier operations took.
 */
export const OPERATIONS: Readonly<Record<string, Operation>> = {
  connect: async (cluster) => {
    const client = await cluster.startClients(0);
    return () => request(client, { kind: 'open', count: 1 });
  },
  snapshot: async (cluster, signal) => () => cluster.admin(signal).snapshot(),
  backup: async (cluster, signal) => () => cluster.admin(signal).backup({ to: cluster.stage.directory(DISK) }),
  deploy: async (cluster, signal) => {
    const release = await buildShop(cluster.stage, 2);
    return () => cluster.admin(signal).deploy(release);
  },
  'rolling restart': async (cluster, signal) => {
    await cluster.admin(signal).snapshot();
    const replace = async ({ id }: { readonly id: number }): Promise<void> => {
      await cluster.served.members[id]!.kill('SIGTERM');
      signal.throwIfAborted();
      cluster.startMember(id, 'kept');
    };
    return async () => {
      await cluster.admin(signal).rollout({ replace });
      await cluster.served.untilReady(signal);
    };
  },
  'replace a follower': async (cluster, signal) => {
    await cluster.admin(signal).snapshot();
    return async (leader) => {
      const follower = (leader + 1) % cluster.served.members.length;
      await cluster.served.members[follower]!.kill();
      cluster.startMember(follower, 'empty');
      await cluster.served.untilReady(signal);
    };
  },
  failover: async (cluster) => {
    const clients = cluster.idleClients.length > 0 ? cluster.idleClients : [await cluster.startClients(1)];
    return async (leader) => {
      await cluster.served.members[leader]!.kill();
      await Promise.all(clients.map((client) => request(client, { kind: 'call' })));
    };
  },
};
