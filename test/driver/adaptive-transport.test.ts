import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Aeron } from '../../src/client/mod.ts';
import { DriverEngine, type GivenDriverOptions } from '../../src/driver/mod.ts';
import { derivedPlatform } from '../../src/platform/mod.ts';
import { LongLink, MB, MS, type Reception } from './long-link.ts';

const STATIC: GivenDriverOptions = {};
const ADAPTIVE: GivenDriverOptions = { adaptiveCongestionControl: true };
/** A static window carries 1.3 MB/s here. A long round trip needs a large window with few datagrams to simulate. */
const FAR = { latencyNs: 50 * MS, bandwidth: 4 * MB };

function above(actual: number, limit: number, what: string): void {
  assert(actual > limit, `${what}: ${actual} is not above ${limit}`);
}

function below(actual: number, limit: number, what: string): void {
  assert(actual < limit, `${what}: ${actual} is not below ${limit}`);
}

/** Starts a stream that always has data, and lets it settle. */
function saturate(link: LongLink, params: string = ''): Reception {
  const [reception] = link.stream({ params });
  link.run(1.3);
  return reception!;
}

describe('adaptive congestion control', () => {
  it('fills a long link without loss', () => {
    const link = new LongLink(FAR);
    const bulk = saturate(link);
    assert.equal(link.run(1).cost, 1);
    above(bulk.rate, 3.3, 'MB/s');
  });

  for (const [loss, rate] of [
    [0.01, 3],
    [0.05, 1],
  ] as const) {
    it(`repairs ${loss * 100} % of loss with one NAK and one retransmission for each gap`, () => {
      const link = new LongLink({ ...FAR, loss });
      const bulk = saturate(link);
      const { cost, naksPerRepair } = link.run(1.5);
      above(bulk.rate, rate, 'MB/s');
      below(cost, 1 + 2 * loss, 'bytes per byte');
      below(naksPerRepair, 1.2, 'NAKs per repair');
    });
  }

  it('does not take reordering for loss', () => {
    const link = new LongLink({ ...FAR, jitterNs: MS, reorder: 0.1, reorderDelayNs: 10 * MS });
    const bulk = saturate(link);
    below(link.run(1).cost, 1.01, 'bytes per byte');
    above(bulk.rate, 3, 'MB/s');
  });

  it('paces a burst through a buffer that is shorter than it', () => {
    const link = new LongLink({ queueLength: 30_000 });
    link.burstCount = 80;
    const [bursts] = link.stream({ intervalNs: 200 * MS });
    assert.equal(link.run(0.45).cost, 1);
    below(bursts!.percentileMs(1), 100, 'delay in ms while the window opens');
    assert.equal(link.run(0.4).cost, 1);
    assert.equal(bursts!.delaysMs.length, 160);
    below(bursts!.percentileMs(1), 40, 'delay in ms');
  });

  it('backs off at a buffer that is too short to show a delay', () => {
    const link = new LongLink({ bandwidth: 2 * MB, queueLength: 20_000 });
    const bulk = saturate(link);
    below(link.run(1).cost, 1.15, 'bytes per byte');
    above(bulk.rate, 1.5, 'MB/s');
  });

  for (const [latencyMs, streams, cost] of [
    [15, 1, 1.5],
    [15, 3, 2],
    [0.1, 1, 3],
  ] as const) {
    it(`slows ${streams} stream(s) to the rate of a policer, ${latencyMs} ms away`, () => {
      const link = new LongLink({ latencyNs: latencyMs * MS, bandwidth: MB / 4, queueLength: 16_000, isPoliced: true });
      const all = Array.from({ length: streams }, () => link.stream({ term: '1m' })[0]!);
      link.run(3);
      below(link.run(3).cost, cost, 'bytes per byte');
      above(
        all.reduce((sum, { rate }) => sum + rate, 0),
        0.2,
        'MB/s',
      );
    });
  }

  it('leaves most of a bottleneck to the stream that a copy joins', () => {
    const link = new LongLink({ bandwidth: 2 * MB, queueLength: 60_000 });
    const [live] = link.stream({ term: '1m' });
    link.run(2);
    const [copy] = link.stream({ params: '|alias=copy', term: '1m' });
    link.run(2);
    link.run(3);
    above(live!.rate, 2 * copy!.rate, 'MB/s');
    above(copy!.rate, 0.1, 'MB/s of the copy');
  });

  it('shares a deep buffer between copies, and keeps its queue short for a live stream', () => {
    const link = new LongLink({ bandwidth: 2 * MB, queueLength: 8 * MB });
    const copies = [...link.stream(), ...link.stream(), ...link.stream()];
    const [live] = link.stream({ intervalNs: 20 * MS });
    link.run(6);
    link.run(3);
    below(live!.percentileMs(0.9), 60, 'delay in ms');
    above(Math.min(...copies.map(({ rate }) => rate)), 0.2, 'MB/s of the slowest copy');
  });

  for (const apartMs of [0, 100]) {
    it(`lets heartbeats through a link of 2 Mbit/s when three copies start ${apartMs} ms apart`, () => {
      const link = new LongLink({ bandwidth: MB / 4, queueLength: 8 * MB });
      link.startDelayNs = 0;
      const [live] = link.stream({ intervalNs: 100 * MS, term: '64k' });
      const copies = [1, 2, 3].flatMap(() => {
        link.run(apartMs / 1000);
        return link.stream({ term: '256k' });
      });
      link.run(4);
      below(live!.percentileMs(1), 750, 'delay in ms');
      above(Math.min(...copies.map(({ rate }) => rate)), 0.03, 'MB/s of the slowest copy');
    });
  }

  it('fills the link again after the route has become longer', () => {
    const link = new LongLink({ bandwidth: 2 * MB });
    const bulk = saturate(link);
    link.setPath({ latencyNs: 50 * MS });
    link.run(4);
    link.run(1);
    above(bulk.rate, 1.6, 'MB/s');
  });

  it('recovers after the socket of a stalled receiver has overflowed', () => {
    const link = new LongLink(FAR);
    const bulk = saturate(link);
    link.receivers[0]!.pause();
    link.run(0.4);
    link.receivers[0]!.resume();
    above(link.world.networkCounts.overflowed, 50, 'dropped datagrams');
    below(link.run(1.5).cost, 1.2, 'bytes per byte');
    above(bulk.rate, 2.5, 'MB/s');
  });

  it('does not take the pauses of busy machines for congestion', () => {
    const [adaptive, fixed] = [ADAPTIVE, STATIC].map((options) => {
      const link = new LongLink({ bandwidth: 3 * MB, loss: 0.01 }, { sender: options, receivers: [options] });
      const [bulk] = link.stream();
      link.run(0.3);
      link.keepBusy(link.sender);
      link.keepBusy(link.receivers[0]!);
      link.run(2);
      link.run(2);
      return bulk!.rate;
    });
    above(adaptive!, fixed!, 'MB/s');
  });

  it('does not slow a sender with long duty cycles', () => {
    const [adaptive, fixed] = [ADAPTIVE, STATIC].map((options) => {
      const link = new LongLink({}, { sender: options, receivers: [options] });
      const [bulk] = link.stream();
      link.run(0.3);
      link.keepBusy(link.sender, MS / 2);
      link.run(1.5);
      return bulk!.rate;
    });
    above(adaptive!, 0.9 * fixed!, 'MB/s');
  });

  it('repairs a lost last message without waiting for the periodic heartbeat', () => {
    const link = new LongLink();
    const [live] = link.stream({ intervalNs: 300 * MS });
    link.run(0.297);
    const delaysMs = [1, 2].map(() => {
      link.setPath({ isDown: true });
      link.run(0.006);
      link.setPath({ isDown: false });
      link.run(0.294);
      return live!.percentileMs(1);
    });
    above(delaysMs[0]!, 100, 'ms before the path is known to be lossy');
    above(delaysMs[1]!, 45, 'ms');
    below(delaysMs[1]!, 65, 'ms');
  });

  it('leaves no distant receiver behind, and stops waiting for a dead one', () => {
    const link = new LongLink({ ...FAR, loss: 0.01 }, { receivers: [ADAPTIVE, ADAPTIVE] });
    link.setPath({ latencyNs: 70 * MS, bandwidth: 2 * MB }, 1);
    const [near, far] = link.stream();
    link.run(2);
    link.run(1);
    above(far!.rate, 1.4, 'MB/s');
    link.receivers[1]!.kill();
    link.run(1);
    link.run(1);
    above(near!.rate, 2.5, 'MB/s');
  });

  for (const [what, sender, params] of [
    ['is static', STATIC, ''],
    ['has fc=max', ADAPTIVE, '|fc=max'],
  ] as const) {
    it(`does not outrun a slower receiver if their sender ${what}`, () => {
      const link = new LongLink({ ...FAR, queueLength: 200_000 }, { sender, receivers: [ADAPTIVE, ADAPTIVE] });
      link.setPath({ bandwidth: 1.5 * MB }, 1);
      const [near, far] = link.stream({ params, term: '1m' });
      link.run(2);
      link.run(1);
      above(far!.rate, 0.9 * near!.rate, 'MB/s');
    });
  }

  it('does not request data that a stalled subscriber has no room for', () => {
    const link = new LongLink({ latencyNs: MS / 10 }, { receivers: [ADAPTIVE, ADAPTIVE] });
    link.burstCount = 500;
    const [, stalled] = link.stream({ intervalNs: 60_000 * MS, term: '1m' });
    stalled!.isStalled = true;
    below(link.run(1).cost, 1.1, 'bytes per byte');
    stalled!.isStalled = false;
    link.run(0.5);
    assert.equal(stalled!.delaysMs.length, 500);
  });

  it('wakes a thread for the rest of a paced message of its own client', () => {
    const { world, receivers } = new LongLink();
    const channel = 'aeron:udp?endpoint=10.0.0.2:20000|term-length=1m';
    const process = world.host('member', { addresses: ['10.0.0.9'] }).process('node');
    const platform = derivedPlatform(process.platform, { workHints: new Map() });
    const { sharedAgentInvoker: driver } = DriverEngine.launch({ ...ADAPTIVE, platform });
    process.run(() => driver.invoke());
    const [own, remote] = [platform, receivers[0]!.host.process('client').platform].map((each) =>
      Aeron.connectBlocking({ platform: each, useConductorAgentInvoker: true }),
    );
    remote!.asyncAddSubscription(channel, 1);
    const id = own!.asyncAddExclusivePublication(channel, 1);
    process.run(() => own!.conductorAgentInvoker!.invoke());
    world.run(230 * MS);
    // The first message opens the window, which sets the pace.
    assert(own!.getExclusivePublication(id)!.offer(new Uint8Array(100_000)) > 0);
    world.run(300 * MS);
    assert(own!.getExclusivePublication(id)!.offer(new Uint8Array(20_000)) > 0);
    while (driver.invoke() > 0) {}
    below(driver.agent.nextDeadlineNs!() - platform.clock.nanoTime(), 2 * MS, 'sleep in ns');
  });

  it('repeats no retransmission for the frequent NAKs of a static receiver', () => {
    const link = new LongLink({ ...FAR, loss: 0.02 }, { receivers: [STATIC] });
    const bulk = saturate(link);
    below(link.run(1).cost, 1.05, 'bytes per byte');
    above(bulk.rate, 0.2, 'MB/s');
  });

  it('speeds up a sender that does not have it', () => {
    const link = new LongLink({ ...FAR, loss: 0.01 }, { sender: STATIC });
    const bulk = saturate(link);
    link.run(1);
    above(bulk.rate, 2.5, 'MB/s');
  });

  for (const param of ['cc=static', 'rcv-wnd=128k', 'nak-delay=1ms']) {
    it(`leaves a channel with ${param} alone`, () => {
      const link = new LongLink(FAR);
      const bulk = saturate(link, `|${param}`);
      link.run(0.5);
      below(bulk.rate, 1.4, 'MB/s');
    });
  }

  it('adds no datagram to an idle stream', () => {
    const [adaptive, fixed] = [ADAPTIVE, STATIC].map((options) => {
      const link = new LongLink({}, { sender: options, receivers: [options] });
      link.stream({ intervalNs: 60_000 * MS });
      link.run(1.05);
      const { sent } = link.world.networkCounts;
      link.run(2);
      return link.world.networkCounts.sent - sent;
    });
    assert.equal(adaptive, fixed);
  });
});
