import assert from 'node:assert/strict';
import { AeronError } from '../../src/agrona/mod.ts';
import type { ConsensusModuleOptions } from '../../src/cluster/consensus/mod.ts';
import type { AnyService } from '../../src/kit/definition/mod.ts';
import { KitService } from '../../src/kit/host/mod.ts';
import { type ConnectOptions, connect, type ServiceClient } from '../../src/kit/mod.ts';
import type { ServiceLogSink } from '../../src/platform/mod.ts';
import { SimulatedCluster, SimulatedMediaDriver, SimulatedWorld } from '../../src/simulation/mod.ts';
import { IDLE_NS } from '../idle-time.ts';

// `connect` loads it when it is called. In a simulated world no real time passes for that.
await import('../../src/kit/connection/open-client.ts');

const SECOND_NS = 1_000_000_000;
const PATIENCE_NS = 60 * SECOND_NS;
const INGRESS_PORT = 9002;

interface SimulatedServiceOptions {
  readonly seed: number;
  readonly idleNs?: number;
  readonly memberCount?: number;
  readonly consensusModule?: ConsensusModuleOptions;
  /** Runs the service on each member. */
  readonly Host?: typeof KitService;
  /** Creates the service of a member, in place of `Host`. */
  readonly newService?: (member: number, endpoints: readonly string[]) => KitService;
  readonly onError?: (member: number, error: unknown) => void;
  readonly serviceLog?: ServiceLogSink;
}

/** A service on a simulated cluster, and clients on hosts of their own. */
export class SimulatedService {
  readonly world: SimulatedWorld;
  readonly cluster: SimulatedCluster;
  #clients = 0;

  /** What members have reported about each other, after the id of the one that did. */
  differences: string[] = [];

  /** @param service the same for all members, or a function that says what each of them runs */
  constructor(
    service: unknown,
    {
      seed,
      idleNs = IDLE_NS,
      memberCount = 3,
      consensusModule = {},
      Host = KitService,
      newService,
      onError,
      serviceLog,
    }: SimulatedServiceOptions,
  ) {
    const serviceOf = typeof service === 'function' ? service : () => service;
    const endpoints = Array.from({ length: memberCount }, (_, id) => `10.0.0.${id + 1}:${INGRESS_PORT}`);
    this.world = new SimulatedWorld({ seed, idleNs, links: { latencyNs: 200_000, loss: 0.01 } });
    this.cluster = SimulatedCluster.launch(this.world, {
      memberCount,
      newService: (id) => newService?.(id, endpoints) ?? new Host(serviceOf(id) as AnyService, endpoints),
      onError: (id, _component, error) => {
        onError?.(id, error);
        if (AeronError.is(error) && error.code === 'MEMBERS_DIFFER') {
          this.differences.push(`${id}: ${error}`);
        }
      },
      consensusModule,
      ...(serviceLog && { serviceLog }),
      variables: { AERON_TIMEOUTS: 'local-network' },
    });
  }

  /** @param driverOptions of the media driver of the client */
  connect<Defined>(
    options: Partial<ConnectOptions> = {},
    driverOptions: Parameters<typeof SimulatedMediaDriver.launch>[1] = {},
  ): Promise<ServiceClient<Defined>> {
    const id = ++this.#clients;
    const driver = SimulatedMediaDriver.launch(
      this.world.host(`client-${id}`, { addresses: [`10.0.1.${id}`] }),
      driverOptions,
    );
    return this.settled(
      connect<Defined>({
        platform: driver.host.process('client').platform,
        aeronDirectoryName: driver.aeronDirectoryName,
        members: this.cluster.members.map((_, member) => `10.0.0.${member + 1}:${INGRESS_PORT}`),
        // The terms of the simulated members are as short.
        maxMessageLength: 8192,
        ...options,
      }),
    );
  }

  async until(what: string, condition: () => boolean): Promise<void> {
    const isMet = await this.world.settleUntil(condition, PATIENCE_NS);
    assert(isMet, `${what}: ${this.cluster.members.map((member) => member.describe()).join('; ')}`);
  }

  /** Lets the world run until the promise is settled, and returns or throws what it does. */
  async settled<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const settle = () => {
      isSettled = true;
    };
    promise.then(settle, settle);
    await this.until('a promise is settled', () => isSettled);
    return promise;
  }
}
