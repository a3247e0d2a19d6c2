import assert from 'node:assert/strict';
import { AtomicCounter, CountersReader } from '../../../src/agrona/mod.ts';
import type { ClusterClientOptions } from '../../../src/cluster/client/mod.ts';
import type { ConsensusModuleOptions } from '../../../src/cluster/consensus/mod.ts';
import { ClusterClient, type ClusteredService } from '../../../src/cluster/mod.ts';
import { AeronCounters, CncFile } from '../../../src/protocol/internal.ts';
import {
  SimulatedCluster,
  SimulatedMediaDriver,
  type SimulatedMember,
  SimulatedWorld,
  type WorldOptions,
} from '../../../src/simulation/mod.ts';
import { IDLE_NS } from '../../idle-time.ts';
import { TextService } from '../text-service.ts';
import { AERON_DIRECTORY } from './node-world.ts';

const SECOND_NS = 1_000_000_000;
export const HEARTBEAT_TIMEOUT_NS = 2 * SECOND_NS;
export const ELECTION_TIMEOUT_NS = SECOND_NS;

interface ThreeMembersOptions extends Pick<WorldOptions, 'onTrace' | 'idleNs'> {
  /** 3 by default. */
  readonly memberCount?: number;
  readonly useHostNames?: boolean;
  readonly isOneLoop?: boolean;
  readonly fileSyncLevel?: 0 | 1 | 2;
  readonly variables?: Readonly<Record<string, string>>;
  readonly consensusModule?: ConsensusModuleOptions;
  readonly newService?: (memberId: number, log: (line: string) => void) => ClusteredService;
  /** Called with the errors that the consensus modules report. */
  readonly onError?: (memberId: number, error: Error) => void;
}

/** A cluster of three members under virtual time, with a client. */
export class ThreeMembers {
  readonly world: SimulatedWorld;
  readonly cluster: SimulatedCluster;
  /** The lines that the services of each member have printed. */
  readonly logs: readonly string[][] = [[], [], []];
  readonly messages: string[] = [];
  /** What the components of all members have reported. */
  readonly componentErrors: string[] = [];
  client!: ClusterClient;
  #clients = 0;

  /** @param options `variables` are the environment of the members */
  constructor(options: ThreeMembersOptions = {}) {
    const { onTrace, variables = {}, consensusModule, onError, useHostNames = false, fileSyncLevel = 0 } = options;
    const { memberCount = 3, idleNs = IDLE_NS } = options;
    const { newService = (_, log) => new TextService(log) } = options;
    this.world = new SimulatedWorld({ seed: 3, idleNs, ...(onTrace === undefined ? {} : { onTrace }) });
    this.cluster = SimulatedCluster.launch(this.world, {
      newService: (id) => newService(id, (line) => this.logs[id]!.push(line)),
      memberCount,
      useHostNames,
      isOneLoop: options.isOneLoop,
      fileSyncLevel,
      variables,
      onError: (id, component, error) => {
        this.componentErrors.push(String(error));
        if (component === 'consensus module') {
          onError?.(id, error as Error);
        }
      },
      consensusModule: {
        leaderHeartbeatTimeoutNs: HEARTBEAT_TIMEOUT_NS,
        electionTimeoutNs: ELECTION_TIMEOUT_NS,
        startupCanvassTimeoutNs: 4 * SECOND_NS,
        ...consensusModule,
      },
    });
  }

  async until(condition: () => boolean, what: string = String(condition)): Promise<void> {
    const happens = await this.world.settleUntil(condition, 60 * SECOND_NS);
    const members = this.cluster.members.map((member) => member.describe()).join('; ');
    assert(happens, `within a minute: ${what}; ${members}; ${JSON.stringify([this.logs, this.messages])}`);
  }

  /** Runs the cluster for a while. */
  async settle(durationNs = SECOND_NS): Promise<void> {
    await this.world.settleUntil(() => false, durationNs);
  }

  /** @param ingressEndpoints the members that the client tries first; all by default */
  async connect(
    egressParameters = '',
    ingressEndpoints = this.cluster.ingressEndpoints,
    options: ClusterClientOptions = {},
    driverOptions = {},
  ): Promise<void> {
    const address = `10.0.0.${100 + this.#clients++}`;
    const host = this.world.host(`client ${address}`, { addresses: [address] });
    const driver = SimulatedMediaDriver.launch(host, driverOptions);
    let isConnected = false;
    const converse = async () => {
      this.client = await ClusterClient.connect({
        platform: driver.host.process('client').platform,
        ingressChannel: 'aeron:udp',
        ingressEndpoints,
        egressChannel: `aeron:udp?endpoint=${address}:0${egressParameters}`,
        ...options,
      });
      isConnected = true;
      for await (const { data } of this.client.messages()) {
        this.messages.push(new TextDecoder().decode(data));
      }
    };
    converse().catch(() => {});
    await this.until(() => isConnected);
  }

  /** Waits until the client knows the leader. */
  async leader(): Promise<SimulatedMember> {
    await this.until(() => {
      const { leader } = this.cluster;
      return leader !== undefined && this.client.session.leaderMemberId === leader.id;
    });
    return this.cluster.leader!;
  }

  send(text: string): void {
    this.client.send(text).catch(() => {});
  }

  toggle({ host }: SimulatedMember, from: number, to: number): void {
    const cnc = CncFile.tryMap(host.process('operator').platform, AERON_DIRECTORY);
    assert(cnc instanceof CncFile);
    const counters = new CountersReader(cnc.countersMetaDataBuffer, cnc.countersValuesBuffer);
    const toggle = counters.findAllocated(
      (id) => counters.getCounterTypeId(id) === AeronCounters.CLUSTER_CONTROL_TOGGLE_TYPE_ID,
    );
    assert.equal(new AtomicCounter(cnc.countersValuesBuffer, toggle).compareAndSet(from, to), true);
    cnc.close();
  }
}
