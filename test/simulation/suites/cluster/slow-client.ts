import { AtomicBuffer, MILLISECOND_NS } from '../../../../src/agrona/internal.ts';
import { AeronCluster } from '../../../../src/cluster/mod.ts';
import type { SimulatedProcess } from '../../../../src/platform/simulated/mod.ts';
import { SimulatedMediaDriver } from '../../../../src/simulation/simulated-media-driver.ts';
import type { ClusterStage } from './cluster-stage.ts';
import { FEED_STREAM_ID } from './feed.ts';
import type { SlowClientScenario } from './scenario.ts';

const CYCLE_NS: number = 20 * MILLISECOND_NS;

/** A client of the feed, which causes back pressure. It connects again whenever it loses its session. */
export class SlowClient {
  readonly #stage: ClusterStage;
  readonly #scenario: SlowClientScenario;
  readonly #driver: SimulatedMediaDriver;
  readonly #client: SimulatedProcess;
  readonly #address: string;
  readonly #timeouts: 'upstream' | 'local-network';
  #connecting: ReturnType<typeof AeronCluster.asyncConnect> | undefined;
  #cluster: AeronCluster | undefined;
  #nextAtNs: number = 0;
  #sent: number = 0;

  constructor(stage: ClusterStage, index: number, scenario: SlowClientScenario) {
    this.#stage = stage;
    this.#scenario = scenario;
    this.#address = `10.0.3.${index + 1}`;
    this.#timeouts = stage.scenario.timeouts === undefined ? 'local-network' : 'upstream';
    const host = stage.world.host(`s${index}`, { addresses: [this.#address] });
    this.#driver = SimulatedMediaDriver.launch(host, { timeouts: this.#timeouts });
    this.#client = host.process(host.name);
    this.#client.run(
      () => this.#dutyCycle(),
      () => CYCLE_NS,
    );
  }

  end(): void {
    this.#client.kill();
    this.#driver.close();
  }

  #dutyCycle(): number {
    const { now } = this.#stage.world;
    const { intervalNs, readsNs, stallsNs } = this.#scenario;
    const cluster = this.#cluster;
    if (cluster === undefined || cluster.isClosed) {
      this.#connect();
      return 0;
    }
    const count = now % (readsNs + stallsNs) < readsNs ? cluster.pollEgress() : 0;
    if (now >= this.#nextAtNs && !cluster.isClosed) {
      this.#nextAtNs = now + intervalNs;
      cluster.offer(AtomicBuffer.ofString(`${this.#client.name}#${++this.#sent} get feed`));
    }
    return count;
  }

  #connect(): void {
    try {
      this.#connecting ??= AeronCluster.asyncConnect({
        platform: this.#client.platform,
        timeouts: this.#timeouts,
        aeronDirectoryName: this.#driver.aeronDirectoryName,
        ingressChannel: 'aeron:udp?term-length=64k',
        ingressEndpoints: this.#stage.ingressEndpoints,
        egressChannel: `aeron:udp?endpoint=${this.#address}:0|term-length=64k`,
        egressStreamId: FEED_STREAM_ID,
        egressListener: { onMessage() {} },
        errorHandler: (error) => this.#stage.story.tell(`${this.#client.name}: ${error}`),
      });
      this.#cluster = this.#connecting.poll();
    } catch {
      this.#connecting?.close();
      this.#connecting = undefined;
    }
    if (this.#cluster !== undefined) {
      this.#connecting = undefined;
    }
  }
}
