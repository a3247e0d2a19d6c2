import assert from 'node:assert/strict';
import { rethrowingErrorHandler, SECOND_NS } from '../../../src/agrona/internal.ts';
import { Aeron, type Publication } from '../../../src/client/mod.ts';
import { AeronCluster } from '../../../src/cluster/mod.ts';
import { ElectionState } from '../../../src/cluster/protocol/mod.ts';
import type { Credentials } from '../../../src/protocol/security/credentials.ts';
import {
  SimulatedCluster,
  type SimulatedClusterOptions,
  SimulatedMediaDriver,
  type SimulatedMember,
  SimulatedWorld,
} from '../../../src/simulation/mod.ts';
import { IDLE_NS } from '../../idle-time.ts';
import { Capture } from '../../security/capture.ts';

/** A simulated cluster whose clients use their publications directly. They send no keep-alives. */
export class Site {
  readonly world: SimulatedWorld;
  readonly cluster: SimulatedCluster;
  readonly errors: string[] = [];
  readonly clients: SiteClient[] = [];
  readonly #credentials = new Map<string, Credentials | undefined>();

  constructor(options: SimulatedClusterOptions, credentials?: Credentials, seed = 1) {
    this.world = new SimulatedWorld({
      seed,
      cycleNs: 500_000,
      idleNs: IDLE_NS,
      cryptography: new Capture(),
      variablesOf: (host) => ({
        AERON_TIMEOUTS: 'local-network',
        AERON_CLUSTER_SESSION_TIMEOUT: '600s',
        AERON_CREDENTIALS: JSON.stringify(this.#credentials.get(host) ?? credentials) ?? '',
      }),
    });
    this.cluster = SimulatedCluster.launch(this.world, {
      ...options,
      onError: (_id, _component, error) => this.errors.push(String(error)),
    });
    this.settle();
  }

  get leader(): SimulatedMember {
    return this.until(() => this.cluster.leader);
  }

  /** Connects a client on a host of its own. */
  client(credentials?: Credentials): SiteClient {
    const address = `10.0.1.${this.clients.length + 1}`;
    this.#credentials.set(address, credentials);
    return new SiteClient(this, address);
  }

  until<T>(poll: () => T | undefined | false): T {
    for (let step = 0; step < 15_000; step++) {
      for (const client of this.clients) {
        client.poll();
      }
      const result = poll();
      if (result !== undefined && result !== false) {
        return result;
      }
      this.world.run(SECOND_NS / 500);
    }
    assert.fail([poll, ...this.cluster.members.map((each) => each.describe()), ...new Set(this.errors)].join('\n'));
  }

  pass(durationNs: number): void {
    const endNs = this.world.now + durationNs;
    this.until(() => this.world.now >= endNs);
  }

  /** Waits until all running members have caught up with a leader, and clients have had time to hear of it. */
  settle(): void {
    const { cluster } = this;
    const hasCaughtUp = ({ isRunning, electionState, commitPosition }: SimulatedMember) =>
      !isRunning || (electionState === ElectionState.CLOSED && commitPosition === cluster.leader?.commitPosition);
    this.until(() => cluster.leader !== undefined && cluster.members.every(hasCaughtUp));
    this.pass(SECOND_NS / 2);
  }

  restart(member: SimulatedMember): void {
    member.kill();
    member.removeMarkFiles();
    this.cluster.start(member.id);
  }
}

export class SiteClient {
  readonly site: Site;
  readonly aeron: Aeron;
  readonly session: AeronCluster;
  readonly texts: string[] = [];
  readonly #address: string;
  readonly #sessions: AeronCluster[] = [];

  constructor(site: Site, address: string) {
    const { host } = SimulatedMediaDriver.launch(site.world.host(address, { addresses: [address] }));
    this.site = site;
    this.#address = address;
    this.aeron = Aeron.connectBlocking({
      platform: host.process('client').platform,
      useConductorAgentInvoker: true,
      subscriberErrorHandler: rethrowingErrorHandler,
    });
    site.clients.push(this);
    this.session = this.openSession();
  }

  openSession(): AeronCluster {
    const connecting = AeronCluster.asyncConnect({
      aeron: this.aeron,
      ingressChannel: 'aeron:udp?term-length=64k|linger=100ms',
      ingressEndpoints: this.site.cluster.ingressEndpoints,
      egressChannel: `aeron:udp?endpoint=${this.#address}:0`,
      egressListener: {
        onMessage: (_id, _time, buffer, offset, length) => {
          this.texts.push(new TextDecoder().decode(buffer.u8.slice(offset, offset + length)));
        },
      },
    });
    const session = this.site.until(() => connecting.poll());
    this.#sessions.push(session);
    return session;
  }

  /** Adds another publication to the current leader. */
  addPublication(): Publication {
    const { channel, streamId } = this.site.until(() => this.session.ingressPublication);
    const id = this.aeron.asyncAddExclusivePublication(channel, streamId);
    return this.site.until(() => this.aeron.getExclusivePublication(id));
  }

  poll(): void {
    this.aeron.conductorAgentInvoker!.invoke();
    for (const session of this.#sessions.filter(({ isClosed }) => !isClosed)) {
      session.pollEgress();
    }
  }
}
