import type { SimulatedWorld } from '../platform/simulated/mod.ts';
import type { SimulatedCluster } from './simulated-cluster.ts';
import type { SimulatedMember } from './simulated-member.ts';

/** A fault of one member: it is killed, paused, disconnected from everything, or disconnected only from the other members. */
export type Disturbance = 'kill' | 'pause' | 'cut off' | 'separate';

const MARK_FILES = [
  '/cluster/cluster-mark.dat',
  '/cluster/cluster-mark-service-0.dat',
  '/archive/archive-mark.dat',
] as const;

/** Causes a fault. Returns a function that ends it; call it when the others have a leader, or after a while. */
export function disturb(
  world: SimulatedWorld,
  cluster: SimulatedCluster,
  member: SimulatedMember,
  disturbance: Disturbance,
): () => void {
  const { name } = member.host;
  switch (disturbance) {
    case 'kill':
      member.kill();
      return () => restart(cluster, member);
    case 'pause':
      member.pause();
      return () => member.resume();
    default: {
      const others =
        disturbance === 'separate' ? cluster.members.map(({ host }) => host.name) : [...world.hosts.keys()];
      world.partition(
        [name],
        others.filter((other) => other !== name),
      );
      return () => world.heal();
    }
  }
}

/** Restarts a killed member. Its mark files are deleted, as by `serve`; otherwise they would look active for ten seconds. */
export function restart(cluster: SimulatedCluster, member: SimulatedMember): void {
  const operator = member.host.process('operator');
  for (const file of MARK_FILES) {
    operator.platform.files.remove(file);
  }
  operator.kill();
  cluster.start(member.id);
}
