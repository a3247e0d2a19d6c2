import assert from 'node:assert/strict';
import { identityOf, type Procedure, rethrowingErrorHandler, SECOND_NS } from '../../src/agrona/internal.ts';
import { Aeron } from '../../src/client/mod.ts';
import { createAdminContext } from '../../src/cluster/admin/mod.ts';
import { AeronCluster, type AeronClusterOptions } from '../../src/cluster/client/mod.ts';
import type { ConsensusModuleOptions } from '../../src/cluster/consensus/mod.ts';
import { ElectionState } from '../../src/cluster/protocol/mod.ts';
import type { AnyService } from '../../src/kit/definition/mod.ts';
import { KitService } from '../../src/kit/host/mod.ts';
import { type ConnectOptions, connect, defineService, type Service } from '../../src/kit/mod.ts';
import '../../src/kit/connection/open-client.ts';
import type { Credentials } from '../../src/protocol/security/credentials.ts';
import { SimulatedCluster, SimulatedMediaDriver, SimulatedWorld } from '../../src/simulation/mod.ts';
import { IDLE_NS } from '../idle-time.ts';
import { Capture } from './capture.ts';

const FILE = '/own.key';

const notes = defineService({
  name: 'notes',
  state: () => ({ count: 0 }),
  commands: {
    note: (state, text: string) => `${++state.count} ${text}`,
    who(_state, _input: undefined, { caller }) {
      const identity = identityOf(caller!.principal);
      return identity && [identity.role, identity.name, ...identity.custom];
    },
  },
});

/** A simulated kit cluster whose hosts read their credentials from files. */
export class SecuredCluster {
  readonly capture = new Capture();
  readonly warnings: string[] = [];
  readonly errors: string[] = [];
  readonly world: SimulatedWorld;
  readonly cluster: SimulatedCluster;
  allowsUnsecured = false;
  readonly #members: string[];
  readonly #sources = new Map<string, string>();
  #hostCount = 0;

  constructor(
    credentials: Credentials | undefined,
    memberCount = 3,
    consensusModule: ConsensusModuleOptions = {},
    service: Service = notes,
  ) {
    this.#members = Array.from({ length: memberCount }, (_, id) => `10.0.0.${id + 1}:9002`);
    this.world = new SimulatedWorld({
      seed: 1,
      cycleNs: 500_000,
      idleNs: IDLE_NS,
      links: { latencyNs: 200_000, loss: 0.01 },
      cryptography: this.capture,
      onTrace: (event) =>
        event.kind === 'warn'
          ? this.warnings.push(`${event.host} ${event.detail}`)
          : this.capture.worldOptions.onTrace(event),
      variablesOf: (host) => ({
        AERON_TIMEOUTS: 'local-network',
        AERON_ALLOW_UNSECURED: String(this.allowsUnsecured),
        AERON_CREDENTIALS:
          this.#sources.get(host) ?? (credentials && host.startsWith('member') ? JSON.stringify(credentials) : ''),
      }),
    });
    this.cluster = SimulatedCluster.launch(this.world, {
      memberCount,
      consensusModule,
      newService: () => new KitService(service as AnyService, this.#members),
      onError: (_id, _component, error) => this.errors.push(String(error)),
    });
    this.awaitActive();
  }

  awaitActive(): void {
    const isActive = () =>
      this.cluster.leader !== undefined &&
      this.cluster.members.every((each) => !each.isRunning || each.electionState === ElectionState.CLOSED);
    assert(this.world.runUntil(isActive, 30 * SECOND_NS), this.cluster.members.map((each) => each.describe()).join());
  }

  /** Replaces the file of a host. With undefined, its next processes have no credentials. */
  deploy(host: string, credentials: Credentials | undefined): void {
    this.#sources.set(host, credentials === undefined ? '' : FILE);
    this.world.hosts
      .get(host)!
      .process('deploy')
      .platform.files.writeWhole(FILE, new TextEncoder().encode(JSON.stringify(credentials)));
  }

  /** Adds a host with a driver. */
  host(credentials: Credentials | undefined) {
    const address = `10.0.1.${++this.#hostCount}`;
    const host = this.world.host(address, { addresses: [address] });
    this.deploy(address, credentials);
    const { aeronDirectoryName } = SimulatedMediaDriver.launch(host);
    const { platform } = host.process('program');
    const aeron = Aeron.connectBlocking({
      platform,
      useConductorAgentInvoker: true,
      subscriberErrorHandler: rethrowingErrorHandler,
      errorHandler: () => {},
    });
    const context = createAdminContext(
      platform,
      this.#members.map((member) => member.replace('9002', '9003')),
    );
    const until = <T>(poll: () => T | undefined): T => {
      for (let ms = 0; ms < 30_000; ms++) {
        aeron.conductorAgentInvoker!.invoke();
        const result = poll();
        if (result !== undefined) {
          return result;
        }
        platform.park(SECOND_NS / 1000);
      }
      assert.fail('no result in 30 s');
    };
    return {
      address,
      aeron,
      platform,
      until,
      asking: { aeron, context },
      run: <T>(procedure: Procedure<T>): T =>
        until(() => {
          const step = procedure.next();
          return step.done ? step : undefined;
        }).value,
      connect: <Defined = typeof notes>(options: Partial<ConnectOptions> = {}) =>
        this.settled(
          connect<Defined>({
            platform,
            aeronDirectoryName,
            members: this.#members,
            maxMessageLength: 8192,
            ...options,
          }),
        ),
      openSession: (options: AeronClusterOptions = {}) => {
        const connecting = AeronCluster.asyncConnect({
          aeron,
          ingressChannel: 'aeron:udp',
          ingressEndpoints: this.cluster.ingressEndpoints,
          egressChannel: `aeron:udp?endpoint=${address}:0`,
          egressListener: { onMessage() {} },
          ...options,
        });
        return until(() => connecting.poll());
      },
    };
  }

  async pass(seconds: number): Promise<void> {
    await this.world.settleUntil(() => false, seconds * SECOND_NS);
  }

  async settled<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    void Promise.allSettled([promise]).then(() => {
      isSettled = true;
    });
    assert(await this.world.settleUntil(() => isSettled, 30 * SECOND_NS), this.warnings.join('\n'));
    return promise;
  }

  /** Makes 20 calls a second until the result is called, which checks that each was applied once, in order. */
  load(client: { note(text: string): Promise<string> }, text: string): () => Promise<void> {
    const calls: Promise<string>[] = [];
    const call = () => {
      calls.push(client.note(text));
      timer = this.world.after(SECOND_NS / 20, call);
    };
    let timer = this.world.after(0, call);
    return async () => {
      timer.cancel();
      const results = await this.settled(Promise.all(calls));
      assert.deepEqual(
        results,
        results.map((_, i) => `${Number.parseInt(results[0]!, 10) + i} ${text}`),
      );
    };
  }
}
