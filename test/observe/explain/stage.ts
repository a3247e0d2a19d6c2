import assert from 'node:assert/strict';
import type { ConsensusModuleOptions } from '../../../src/cluster/consensus/mod.ts';
import { ClusterClient, type ClusteredService } from '../../../src/cluster/mod.ts';
import {
  SimulatedMediaDriver,
  SimulatedMember,
  SimulatedWorld,
  type WorldOptions,
} from '../../../src/simulation/mod.ts';
import { TextService } from '../../cluster/text-service.ts';
import { IDLE_NS } from '../../idle-time.ts';

const SECOND_NS = 1_000_000_000;
export const ADDRESSES = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
/** This file system is another one than that of archive and consensus module, which some situations fill. */
export const EVENT_LOG = '/dev/shm/events.log';

interface StageOptions extends Pick<WorldOptions, 'links'> {
  readonly fileSyncLevel?: number;
  readonly isOneLoop?: boolean;
  readonly variables?: Readonly<Record<string, string>>;
  /** What the list of members says about the addresses, for each member; by default the truth. */
  readonly addressesOf?: (memberId: number) => readonly string[];
  readonly newService?: (memberId: number) => ClusteredService;
  readonly consensusModuleOf?: (memberId: number) => ConsensusModuleOptions;
}

/** Three members with event logs, which may be set up differently, under virtual time. */
export class Stage {
  readonly world: SimulatedWorld;
  readonly members: readonly SimulatedMember[];
  readonly messages: string[] = [];
  /** Addresses and options of the consensus module can be changed for the next start. */
  options: StageOptions;
  /** The time that the service of each member needs for a message. */
  readonly costsNs: number[] = [0, 0, 0];
  #clients = 0;

  constructor(options: StageOptions = {}) {
    const { fileSyncLevel = 0, isOneLoop = true, links } = options;
    const current = () => this.options;
    this.options = options;
    this.world = new SimulatedWorld({ seed: 5, idleNs: IDLE_NS, ...(links === undefined ? {} : { links }) });
    this.members = ADDRESSES.map((address, id) => {
      const host = this.world.host(`member-${id}`, { addresses: [address] });
      return new SimulatedMember(host, {
        id,
        isOneLoop,
        get variables() {
          return { AERON_EVENT_CLUSTER_LOG: 'all', AERON_EVENT_LOG_FILENAME: EVENT_LOG, ...current().variables };
        },
        get settings() {
          const { addressesOf, consensusModuleOf } = current();
          return {
            addresses: addressesOf?.(id) ?? ADDRESSES,
            fileSyncLevel,
            serviceCount: 1,
            consensusModule: {
              leaderHeartbeatTimeoutNs: 2 * SECOND_NS,
              electionTimeoutNs: SECOND_NS,
              startupCanvassTimeoutNs: 4 * SECOND_NS,
              ...consensusModuleOf?.(id),
            },
          };
        },
      });
    });
    for (const { id } of this.members) {
      this.start(id);
    }
  }

  start(memberId: number): void {
    const service: ClusteredService = this.options.newService?.(memberId) ?? new TextService();
    const onMessage = service.onSessionMessage.bind(service);
    service.onSessionMessage = (...message) => {
      if (this.costsNs[memberId]! > 0) {
        this.world.compute(this.costsNs[memberId]!);
      }
      onMessage(...message);
    };
    this.members[memberId]!.start([service]);
  }

  async until(condition: () => boolean, what: string): Promise<void> {
    const happens = await this.world.settleUntil(condition, 60 * SECOND_NS);
    assert(happens, `${what}; ${this.members.map((member) => member.describe()).join('; ')}`);
  }

  async pass(seconds: number): Promise<void> {
    await this.world.settleUntil(() => false, seconds * SECOND_NS);
  }

  async leader(): Promise<SimulatedMember> {
    await this.until(() => this.members.some(({ isLeader }) => isLeader), 'there is a leader');
    await this.pass(1);
    return this.members.find(({ isLeader }) => isLeader)!;
  }

  /** Begins to connect a client. @param egressHost where the members are told to answer; by default the host of the client */
  connect(egressHost?: string): { client: ClusterClient | undefined } {
    const address = `10.0.0.${101 + this.#clients++}`;
    const driver = SimulatedMediaDriver.launch(this.world.host(`client ${address}`, { addresses: [address] }));
    const connection: { client: ClusterClient | undefined } = { client: undefined };
    const converse = async () => {
      connection.client = await ClusterClient.connect({
        platform: driver.host.process('client').platform,
        ingressChannel: 'aeron:udp',
        ingressEndpoints: ADDRESSES.map((host, id) => `${id}=${host}:9002`).join(','),
        egressChannel: `aeron:udp?endpoint=${egressHost ?? address}:9100`,
      });
      for await (const { data } of connection.client.messages()) {
        this.messages.push(new TextDecoder().decode(data));
      }
    };
    converse().catch(() => {});
    return connection;
  }

  async client(): Promise<ClusterClient> {
    const connection = this.connect();
    await this.until(() => connection.client !== undefined, 'a client connects');
    return connection.client!;
  }

  /** Has a client send messages that make the log about `length` bytes longer. */
  async fillLog(client: ClusterClient, length: number): Promise<void> {
    const text = 'x'.repeat(1000);
    for (let i = 0; i < length / 1100; i++) {
      client.send(text).catch(() => {});
      await this.world.settleUntil(() => false, SECOND_NS / 1000);
    }
  }
}
