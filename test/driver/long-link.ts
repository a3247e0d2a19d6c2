import assert from 'node:assert/strict';
import { AtomicBuffer, rethrowingErrorHandler } from '../../src/agrona/internal.ts';
import { Aeron } from '../../src/client/mod.ts';
import type { GivenDriverOptions } from '../../src/driver/mod.ts';
import type { LinkFaults } from '../../src/platform/simulated/mod.ts';
import { SystemCounterDescriptor } from '../../src/protocol/internal.ts';
import { SimulatedMediaDriver, SimulatedWorld } from '../../src/simulation/mod.ts';

export const MS = 1_000_000;
export const MB = 1_000_000;
const FRAME_LENGTH = 1408;
const LINUX_RMEM_MAX = 212_992;
const ADAPTIVE: GivenDriverOptions = { adaptiveCongestionControl: true };

/** What one subscriber has received since the start of the last `run`. */
export class Reception {
  delaysMs: number[] = [];
  /** In MB/s. */
  rate: number = 0;
  isStalled: boolean = false;

  percentileMs(fraction: number): number {
    return [...this.delaysMs].sort((a, b) => a - b)[Math.floor((this.delaysMs.length - 1) * fraction)]!;
  }
}

/** Streams from the host 'sender' to 'receiver-0', 'receiver-1', ..., which have the default socket limits of Linux. */
export class LongLink {
  readonly world: SimulatedWorld;
  readonly sender: SimulatedMediaDriver;
  readonly receivers: SimulatedMediaDriver[];
  /** Publishers send this many messages at each interval; as many as they can if they have none. */
  burstCount: number = 1;
  /** Publishers wait this long, so that all receivers have joined. */
  startDelayNs: number = 300 * MS;
  readonly #receptions: Reception[] = [];

  /** By default, the round trip is 30 ms, and the link carries 10 MB/s. */
  constructor(links: Partial<LinkFaults> = {}, { sender = ADAPTIVE, receivers = [ADAPTIVE] } = {}) {
    this.world = new SimulatedWorld({
      seed: 1,
      cycleNs: MS / 10,
      links: { latencyNs: 15 * MS, bandwidth: 10 * MB, ...links },
    });
    this.sender = this.#launch('sender', 1, sender);
    this.receivers = receivers.map((options, i) => this.#launch(`receiver-${i}`, i + 2, options));
  }

  /** Changes both directions of the path to a receiver. */
  setPath(faults: Partial<LinkFaults>, index: number = 0): void {
    this.world.link('sender', `receiver-${index}`).set(faults);
    this.world.link(`receiver-${index}`, 'sender').set(faults);
  }

  /** From now on, a driver runs for up to `runNs`, and then waits for up to 60 ms. */
  keepBusy(driver: SimulatedMediaDriver, runNs: number = 10 * MS): void {
    const random = this.world.random(driver.host.name);
    const pause = (): void => {
      driver.pause();
      this.world.after(random.below(60 * MS), () => {
        driver.resume();
        this.world.after(random.below(runNs), pause);
      });
    };
    pause();
  }

  /** Starts a stream to all receivers, which check that no message is missing. */
  stream({ intervalNs = 0, params = '', term = '4m' } = {}): Reception[] {
    const port = 20_000 + this.#receptions.length;
    const channels = this.receivers.map((_, i) => `aeron:udp?endpoint=10.0.0.${i + 2}:${port}`);
    const receptions = channels.map((channel, i) => this.#subscribe(this.receivers[i]!, channel + params));
    const destinations = channels.length > 1 ? channels : [];
    const channel = channels.length > 1 ? 'aeron:udp?control-mode=manual' : channels[0];
    this.#publish(`${channel}|term-length=${term}${params}`, destinations, intervalNs);
    this.#receptions.push(...receptions);
    return receptions;
  }

  /** Returns the bytes that were sent for each byte of the streams, and the NAKs for each retransmission. */
  run(seconds: number): { readonly cost: number; readonly naksPerRepair: number } {
    const { BYTES_SENT, RETRANSMITTED_BYTES, NAK_MESSAGES_RECEIVED, RETRANSMITS_SENT } = SystemCounterDescriptor;
    const ids = [BYTES_SENT, RETRANSMITTED_BYTES, NAK_MESSAGES_RECEIVED, RETRANSMITS_SENT];
    const read = (): number[] => ids.map((id) => this.sender.counters.getCounterValue(id));
    const before = read();
    for (const reception of this.#receptions) {
      reception.delaysMs = [];
    }
    this.world.run(seconds * 1000 * MS);
    for (const reception of this.#receptions) {
      reception.rate = (reception.delaysMs.length * FRAME_LENGTH) / seconds / MB;
    }
    const [sent, resent, naks, repairs] = read().map((value, i) => value - before[i]!);
    return { cost: 1 + resent! / sent!, naksPerRepair: naks! / repairs! };
  }

  #launch(name: string, number: number, options: GivenDriverOptions): SimulatedMediaDriver {
    const host = this.world.host(name, { addresses: [`10.0.0.${number}`], maxSocketBufferLength: LINUX_RMEM_MAX });
    return SimulatedMediaDriver.launch(host, options);
  }

  #subscribe(driver: SimulatedMediaDriver, channel: string): Reception {
    const reception = new Reception();
    const { aeron, run } = connect(driver);
    const id = aeron.asyncAddSubscription(channel, 1);
    let count = 0;
    const onMessage = (buffer: AtomicBuffer, offset: number): void => {
      assert.equal(buffer.getInt32(offset), count++);
      const sentNs = buffer.getInt64(offset + 8);
      reception.delaysMs.push((this.world.now - sentNs) / MS);
    };
    run(() => (reception.isStalled ? 0 : (aeron.getSubscription(id)?.poll(onMessage, 100) ?? 0)));
    return reception;
  }

  #publish(channel: string, destinations: string[], intervalNs: number): void {
    const { aeron, run } = connect(this.sender);
    const id = aeron.asyncAddExclusivePublication(channel, 1);
    const message = AtomicBuffer.allocate(FRAME_LENGTH - 32);
    let count = 0;
    let dueNs = this.world.now + this.startDelayNs;
    run(() => {
      const publication = aeron.getExclusivePublication(id);
      while (publication && destinations.length > 0) {
        publication.asyncAddDestination(destinations.pop()!);
      }
      const before = count;
      while (publication && this.world.now >= dueNs) {
        message.putInt32(0, count);
        message.putInt64(8, this.world.now);
        if (publication.offer(message) < 0) {
          break;
        }
        dueNs += ++count % this.burstCount === 0 ? intervalNs : 0;
      }
      return count - before;
    });
  }
}

function connect(driver: SimulatedMediaDriver): { readonly aeron: Aeron; run(work: () => number): void } {
  const process = driver.host.process('client');
  const aeron = Aeron.connectBlocking({
    platform: process.platform,
    useConductorAgentInvoker: true,
    subscriberErrorHandler: rethrowingErrorHandler,
  });
  return { aeron, run: (work) => process.run(() => aeron.conductorAgentInvoker!.invoke() + work()) };
}
