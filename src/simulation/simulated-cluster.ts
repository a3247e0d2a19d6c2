import type { ConsensusModuleOptions } from '../cluster/consensus/mod.ts';
import type { ClusteredService } from '../cluster/mod.ts';
import type { ServiceLogSink } from '../platform/mod.ts';
import type { SimulatedWorld } from '../platform/simulated/mod.ts';
import { type ClusterSettings, ingressEndpointsOf } from './member-components.ts';
import { SimulatedMember } from './simulated-member.ts';

export interface SimulatedClusterOptions {
  /** Creates the service of a member each time the member starts. Omit it if `consensusModule` has an extension. */
  readonly newService?: (memberId: number) => ClusteredService;
  /** Number of members; 3 by default. */
  readonly memberCount?: number;
  /**
   * Whether members and clients address the members by host name, which `world.setName` can hide or change; false by
   * default.
   */
  readonly useHostNames?: boolean;
  /** The sync level of files, 0 by default. Use 1 or 2 if machines crash and acknowledged data must survive. */
  readonly fileSyncLevel?: number;
  /** Options of each consensus module, such as timeouts. */
  readonly consensusModule?: ConsensusModuleOptions;
  /** Environment variables of the members, such as AERON_EVENT_CLUSTER_LOG, which prints their events. */
  readonly variables?: Readonly<Record<string, string>>;
  /** @internal Returns the `appVersion` of a member each time it starts. */
  readonly appVersionOf?: (memberId: number) => number | undefined;
  /** @internal False gives each component a process, which can be paused alone. */
  readonly isOneLoop?: boolean;
  /** @internal Receives the lines that the services log. */
  readonly serviceLog?: ServiceLogSink;
  /** Called with errors of the components. */
  readonly onError?: (memberId: number, component: string, error: unknown) => void;
}

/**
 * A cluster that runs your service. Each member is a whole node on a simulated host of its own: 'member-0' at 10.0.0.1,
 * 'member-1' at 10.0.0.2, ...
 *
 *     const world = new SimulatedWorld({ seed: 42 });
 *     const cluster = SimulatedCluster.launch(world, { newService: () => new CounterService() });
 *     world.runUntil(() => cluster.leader !== undefined, 60e9);
 *     cluster.leader.kill();
 *
 * Clients are ordinary programs: give them a media driver (`SimulatedMediaDriver`) on a host of their own, its
 * `platform`, and `ingressEndpoints`.
 */
export class SimulatedCluster {
  readonly members: readonly SimulatedMember[];
  /** Ingress endpoints for clients, which use the ingress channel 'aeron:udp'. */
  readonly ingressEndpoints: string;
  readonly #newService: SimulatedClusterOptions['newService'];

  private constructor(world: SimulatedWorld, options: SimulatedClusterOptions) {
    const { memberCount = 3, fileSyncLevel = 0, consensusModule = {}, variables = {}, onError } = options;
    const ids = Array.from({ length: memberCount }, (_, id) => id);
    const addresses = ids.map((id) => (options.useHostNames === true ? `member-${id}` : `10.0.0.${id + 1}`));
    const serviceCount = options.newService === undefined ? 0 : 1;
    const settings: ClusterSettings = {
      addresses,
      fileSyncLevel,
      serviceCount,
      consensusModule,
      serviceLog: options.serviceLog,
    };
    this.ingressEndpoints = ingressEndpointsOf(addresses);
    this.#newService = options.newService;
    this.members = ids.map((id) => {
      const host = world.host(`member-${id}`, { addresses: [`10.0.0.${id + 1}`] });
      return new SimulatedMember(host, {
        id,
        settings,
        variables,
        appVersionOf: options.appVersionOf,
        isOneLoop: options.isOneLoop,
        onError: (component, error) => onError?.(id, component, error),
      });
    });
  }

  /**
   * Starts all members.
   * @throws any error of the components
   */
  static launch(world: SimulatedWorld, options: SimulatedClusterOptions): SimulatedCluster {
    const cluster = new SimulatedCluster(world, options);
    for (const { id } of cluster.members) {
      cluster.start(id);
    }
    return cluster;
  }

  /** The member that leads; undefined when there is none, or when it cannot be determined yet. */
  get leader(): SimulatedMember | undefined {
    return this.members.find(({ isLeader }) => isLeader);
  }

  /**
   * Restarts a member that has died.
   * @throws any error of the components
   */
  start(memberId: number): void {
    this.members[memberId]!.start(this.#newService === undefined ? [] : [this.#newService(memberId)]);
  }
}
