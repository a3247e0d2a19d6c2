import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { BUSY_SERVICE_TYPE_ID, SLOW_HANDLER_TYPE_ID } from '../../src/cluster/protocol/mod.ts';
import { type Cluster, type ClusteredService, ServiceContainerEngine } from '../../src/cluster/service/mod.ts';
import { type CounterView, Observer } from '../../src/observe/mod.ts';
import { type Clock, derivedPlatform } from '../../src/platform/mod.ts';
import { CLUSTER_DIR, ServiceWorld } from './service-world.ts';

/** A service that takes as many milliseconds as its messages say. 'pause 60' lets others run in between. */
class SlowService implements ClusteredService {
  readonly world = new ServiceWorld();
  readonly warnings: string[] = [];
  /** What the counters showed while the last message was handled. */
  seen: CounterView | undefined;
  handled = 0;
  #cluster!: Cluster;
  #workedMs = 0;

  constructor(handlerBudgetNs?: number) {
    const { driver, host, module, world } = this.world;
    const process = host.process('slow service');
    const { clock } = process.platform;
    const ownClock: Clock = {
      nanoTime: () => clock.nanoTime() + this.#workedMs * 1e6,
      epochTimeMs: () => clock.epochTimeMs() + this.#workedMs,
      epochTimeNs: () => clock.epochTimeNs(),
    };
    const container = ServiceContainerEngine.launch({
      clusteredService: this,
      clusterDir: CLUSTER_DIR,
      aeronDirectoryName: driver.aeronDirectoryName,
      platform: derivedPlatform(process.platform, { clock: ownClock }),
      errorHandler: (error) => this.warnings.push((error as Error).message),
      ...(handlerBudgetNs !== undefined && { handlerBudgetNs }),
    });
    container.invoker.start();
    process.run(() => container.invoker.invoke());
    module.start();
    module.joinLog();
    module.appendTerm();
    module.commit();
    world.run(1e9);
  }

  onStart(cluster: Cluster): void {
    this.#cluster = cluster;
  }

  onSessionMessage(...[, , buffer, offset, length]: Parameters<ClusteredService['onSessionMessage']>): void {
    const words = buffer.getStringWithoutLength(offset, length).split(' ');
    this.#workedMs += Number(words.at(-1));
    if (words[0] === 'pause') {
      this.#cluster.idleStrategy.idle(0);
      this.#workedMs += Number(words.at(-1));
    }
    this.seen = this.counter(BUSY_SERVICE_TYPE_ID);
    this.handled++;
  }

  counter(type: number): CounterView | undefined {
    const { driver, host } = this.world;
    const observer = new Observer(host.process('observer').platform, { directories: [driver.aeronDirectoryName] });
    return observer.observe().drivers[0]!.counters.find(({ typeId }) => typeId === type);
  }

  /** Has the service handle messages one after the other, or all of them together. */
  handle(texts: readonly string[], areTogether = false): void {
    const { module } = this.world;
    const until = this.handled + texts.length;
    for (const text of texts) {
      module.appendMessage(1, text);
      if (!areTogether) {
        module.commit();
        this.world.pass(1e8);
      }
    }
    module.commit();
    this.world.until(() => this.handled === until);
    this.world.pass(1e8);
  }
}

describe('Callbacks of a service', () => {
  it('are reported with time and input when they exceed their budget, and counted', () => {
    const service = new SlowService();
    service.handle(['90', '3100']);
    assert.equal(service.warnings.length, 1);
    assert.match(
      service.warnings[0]!,
      /^WARN - onSessionMessage of service 0 took 3\.1 s for an input of 4 bytes, and all others waited for it\. .*by timers\. Runs over 100ms \(handlerBudgetNs\) since 20\S+ \S+: 1$/,
    );
    service.handle(['150']);
    const { label, value } = service.counter(SLOW_HANDLER_TYPE_ID)!;
    assert.equal(value, 2);
    assert.match(label, / - clusterId=\d+ serviceId=0 handler=onSessionMessage longestMs=310\d lastMs=\d+$/);
  });

  it('are reported again when they took twice as long, or after a minute, two minutes and so on', () => {
    const service = new SlowService();
    // A measurement can be up to 1 ms too long.
    service.handle(['150', '200', '290', '303']);
    assert.deepEqual(
      service.warnings.map((text) => /took (\S+) s/.exec(text)![1]),
      ['0.15', '0.30'],
    );
    for (let minute = 0; minute < 10; minute++) {
      service.world.pass(60e9);
      service.handle(['150']);
    }
    assert.deepEqual(
      service.warnings.slice(2).map((text) => /: (\d+)$/.exec(text)![1]),
      ['6', '10'],
    );
  });

  it('are named by a counter while they run', () => {
    const service = new SlowService();
    service.handle(['1500']);
    const { label, value } = service.seen!;
    const nowMs = service.world.host.process('observer').platform.clock.epochTimeMs();
    assert.match(label, / handler=onSessionMessage$/);
    assert(value > nowMs - 1000 && value <= nowMs);
    assert.equal(service.counter(BUSY_SERVICE_TYPE_ID)!.value, 0);
  });

  it('are not reported when they call the idle strategy, nor for many short ones in a row', () => {
    const service = new SlowService();
    service.handle(['pause 60']);
    service.handle(new Array(40).fill('5'), true);
    assert.deepEqual(service.warnings, []);
    // From now on, each of them is measured.
    service.handle(['5', '5', '120', '5'], true);
    assert.match(service.warnings.join(), /^WARN - onSessionMessage of service 0 took 0\.12 s for an input of 3 bytes/);
  });

  it('are not measured when the budget is 0', () => {
    const service = new SlowService(0);
    service.handle(['3000']);
    assert.deepEqual(service.warnings, []);
    assert.equal(service.counter(BUSY_SERVICE_TYPE_ID), undefined);
  });
});
