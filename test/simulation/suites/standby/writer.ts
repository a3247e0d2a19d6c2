import { AtomicBuffer, MILLISECOND_NS, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { AeronCluster } from '../../../../src/cluster/mod.ts';
import type { SimulatedProcess, SimulatedWorld } from '../../../../src/platform/simulated/mod.ts';
import type { Draw } from '../../../../src/simulation/draw.ts';
import { SimulatedMediaDriver } from '../../../../src/simulation/simulated-media-driver.ts';

const ADDRESS = '10.0.1.1';
const INTERVAL_NS = 50 * MILLISECOND_NS;

/** A client that keeps the log of a cluster of `RegisterService` growing, and waits for no answer. */
export class Writer {
  /** The number of messages that it has sent. */
  sent = 0;
  isWriting = true;
  readonly #world: SimulatedWorld;
  readonly #draw: Draw;
  #connecting: ReturnType<typeof AeronCluster.asyncConnect> | undefined;
  #cluster: AeronCluster | undefined;
  #nextNs = 0;

  constructor(world: SimulatedWorld, ingressEndpoints: string, draw: Draw) {
    this.#world = world;
    this.#draw = draw;
    const { host } = SimulatedMediaDriver.launch(world.host('writer', { addresses: [ADDRESS] }));
    const client = host.process('writer');
    client.run(
      () => this.#doWork(client, ingressEndpoints),
      () => 10 * MILLISECOND_NS,
    );
  }

  #doWork({ platform }: SimulatedProcess, ingressEndpoints: string): number {
    try {
      if (this.#cluster === undefined) {
        this.#connecting ??= AeronCluster.asyncConnect({
          platform,
          ingressEndpoints,
          ingressChannel: 'aeron:udp',
          egressChannel: `aeron:udp?endpoint=${ADDRESS}:0`,
          messageTimeoutNs: 2 * SECOND_NS,
          errorHandler: () => {},
        });
        this.#cluster = this.#connecting.poll();
        return 0;
      }
      const workCount = this.#cluster.pollEgress();
      if (this.#cluster.isClosed) {
        this.#reconnect();
      } else if (this.#world.now >= this.#nextNs) {
        this.#nextNs = this.#world.now + INTERVAL_NS;
        this.isWriting ? this.#write(this.#cluster) : this.#cluster.sendKeepAlive();
      }
      return workCount;
    } catch {
      // The cluster has no leader.
      this.#reconnect();
      return 0;
    }
  }

  #write(cluster: AeronCluster): void {
    const draw = this.#draw;
    const padding = 'x'.repeat(draw.between(1, 7000));
    const request = draw.pick([`put a ${this.sent} ${padding}`, `later ${draw.between(0, 2000)}`, `tell ${padding}`]);
    if (cluster.offer(AtomicBuffer.ofString(`writer#${this.sent} ${request}`)) > 0) {
      this.sent++;
    }
  }

  #reconnect(): void {
    (this.#cluster ?? this.#connecting)?.close();
    this.#cluster = undefined;
    this.#connecting = undefined;
  }
}
