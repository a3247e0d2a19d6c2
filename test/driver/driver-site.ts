import assert from 'node:assert/strict';
import { AtomicBuffer, MILLISECOND_NS, SECOND_NS } from '../../src/agrona/internal.ts';
import { Aeron, type ExclusivePublication, type Subscription } from '../../src/client/mod.ts';
import type { GivenDriverOptions } from '../../src/driver/mod.ts';
import { SimulatedMediaDriver, SimulatedWorld } from '../../src/simulation/mod.ts';
import { cryptography } from '../security/keys.ts';

/** Simulated machines with the addresses 10.0.0.1, 10.0.0.2 and so on, each with a driver and a client. */
export class DriverSite {
  readonly world: SimulatedWorld;
  readonly warnings: string[] = [];

  constructor(loss = 0) {
    this.world = new SimulatedWorld({
      seed: 1,
      cryptography,
      links: { latencyNs: 200_000, loss },
      onTrace: ({ kind, detail }) => kind === 'warn' && this.warnings.push(detail),
    });
  }

  host() {
    const number = this.world.hosts.size + 1;
    return this.world.host(`h${number}`, { addresses: [`10.0.0.${number}`, `fd00::${number}`] });
  }

  launch(options: GivenDriverOptions = {}, host = this.host()) {
    const driver = SimulatedMediaDriver.launch(host, options);
    const { platform } = host.process('client');
    const aeron = Aeron.connectBlocking({ platform, errorHandler: () => {} });
    return {
      driver,
      errors: () =>
        driver
          .errors()
          .map((text) => text.split('\n')[0])
          .join('\n'),
      counter: (prefix: string) => {
        const { counters } = driver;
        return counters.getCounterValue(
          counters.findAllocated((id) => counters.getCounterLabel(id).startsWith(prefix)),
        );
      },
      publish: (parameters: string) => {
        const id = aeron.asyncAddExclusivePublication(`aeron:udp?${parameters}`, 1);
        return this.until(() => aeron.getExclusivePublication(id));
      },
      subscribe: (parameters: string) => {
        const id = aeron.asyncAddSubscription(`aeron:udp?${parameters}`, 1);
        return this.until(() => aeron.getSubscription(id));
      },
    };
  }

  until<T>(get: () => T | undefined | false): T {
    let value = get();
    this.world.runUntil(() => {
      value ||= get();
      return Boolean(value);
    }, 30 * SECOND_NS);
    assert(value, `timed out: ${get}`);
    return value;
  }

  /** Sends frames of 1 KiB, and returns how many have arrived within three seconds. */
  transfer(publication: ExclusivePublication, subscription: Subscription, count: number): number {
    const message = AtomicBuffer.allocate(992);
    this.until(() => publication.isConnected && subscription.isConnected);
    let sent = 0;
    let received = 0;
    for (let step = 0; step < 600 && received < count; step++) {
      while (sent < count && publication.offer(message) > 0) {
        sent++;
      }
      this.world.run(5 * MILLISECOND_NS);
      received += subscription.poll(() => {}, count - received);
    }
    return received;
  }
}
