import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, livedTime, SECOND_NS } from '../../src/agrona/internal.ts';
import { Aeron } from '../../src/client/mod.ts';
import { DriverEngine } from '../../src/driver/mod.ts';
import { derivedPlatform, StandInNotes } from '../../src/platform/mod.ts';
import { SimulatedMediaDriver, SimulatedWorld } from '../../src/simulation/mod.ts';
import { runStandIn } from '../../src/simulation/run-stand-in.ts';

const STREAM_ID = 10;

/**
 * Two machines that send to each other. The thread of the driver of the first can be busy, and has a stand-in.
 * @param loss the part of all datagrams that the network loses
 */
function start(loss: number, seed = 1) {
  const world = new SimulatedWorld({ seed, links: { latencyNs: 200_000, loss } });
  const hosts = ['a', 'b'].map((name, i) => world.host(name, { addresses: [`10.0.0.${i + 1}`] }));
  const node = hosts[0]!.process('node');
  const notes = new StandInNotes();
  const driver = DriverEngine.launch({
    platform: derivedPlatform(livedTime(node.platform), { standIn: notes }),
    threadingMode: 'INVOKER',
    publicationTermBufferLength: 64 * 1024,
    counterValuesBufferLength: 1024 * 1024,
    termBufferSparseFile: true,
  });
  let busyNs = 0;
  node.run(() => {
    const ns = busyNs;
    busyNs = 0;
    if (ns > 0) {
      node.platform.park(ns);
    }
    return driver.sharedAgentInvoker.invoke();
  });
  runStandIn(node, notes, driver.aeronDirectoryName);
  SimulatedMediaDriver.launch(hosts[1]!);
  // The clients of a driver that counts as dead end.
  const errorHandler = () => {};
  const [a, b] = hosts.map((host) =>
    Aeron.connectBlocking({ platform: host.process('client').platform, errorHandler }),
  );
  const streams = [a!, b!].map((sender, i) => {
    const receiver = [b!, a!][i]!;
    const channel = `aeron:udp?endpoint=10.0.0.${2 - i}:20121`;
    const subscriptionId = receiver.asyncAddSubscription(channel, STREAM_ID);
    const publicationId = sender.asyncAddExclusivePublication(channel, STREAM_ID);
    const isReady = () =>
      receiver.getSubscription(subscriptionId)?.isConnected === true &&
      sender.getExclusivePublication(publicationId)?.isConnected === true;
    assert.ok(world.runUntil(isReady, 10 * SECOND_NS));
    return {
      subscription: receiver.getSubscription(subscriptionId)!,
      publication: sender.getExclusivePublication(publicationId)!,
    };
  });
  /** Makes the thread busy, and calls back all the time meanwhile. */
  const beBusy = (durationNs: number, observe: (elapsedNs: number) => void) => {
    const startNs = world.now;
    const observer = hosts[1]!.process('observer').run(() => {
      observe(world.now - startNs);
      return 0;
    });
    busyNs = durationNs;
    world.run(durationNs + SECOND_NS);
    observer.stop();
  };
  return { world, notes, clients: [a, b], streams: streams as [(typeof streams)[0], (typeof streams)[0]], beBusy };
}

describe('The stand-in thread of a busy driver', () => {
  it('keeps its streams connected in both directions', () => {
    const { world, streams, beBusy } = start(0.1);
    const [fromA, fromB] = streams;
    const images = [fromA.subscription.images[0], fromB.subscription.images[0]];
    beBusy(58 * SECOND_NS, (elapsedNs) => {
      assert.ok(fromA.subscription.isConnected && fromB.publication.isConnected, `lost after ${elapsedNs} ns`);
    });
    assert.deepEqual([fromA.subscription.images[0], fromB.subscription.images[0]], images);
    assert.ok(fromA.publication.offer(AtomicBuffer.ofString('after')) > 0);
    let text = '';
    const read = () =>
      fromA.subscription.poll((buffer, offset, length) => {
        text = buffer.getStringWithoutLength(offset, length);
      }, 1) > 0;
    assert.ok(world.runUntil(read, SECOND_NS));
    assert.equal(text, 'after');
  });

  it('repeats the latest position of a stream that was fast until the moment before', () => {
    const { world, streams, beBusy } = start(0);
    const [{ publication, subscription }] = streams;
    const message = AtomicBuffer.allocate(1024);
    const startNs = world.now;
    while (publication.position < 4 * publication.termBufferLength) {
      publication.offer(message);
      world.run(20_000);
      subscription.poll(() => {}, 100);
    }
    assert.ok(world.now - startNs < SECOND_NS / 10, `${world.now - startNs} ns`);
    beBusy(20 * SECOND_NS, (elapsedNs) => {
      subscription.poll(() => {}, 100);
      assert.ok(subscription.isConnected, `lost after ${elapsedNs} ns`);
    });
  });

  it('keeps an image alive whose first answer the thread has not read', () => {
    const { world, clients, beBusy } = start(0);
    const channel = 'aeron:udp?endpoint=10.0.0.2:20122';
    const subscriptionId = clients[1]!.asyncAddSubscription(channel, STREAM_ID);
    assert.ok(world.runUntil(() => clients[1]!.getSubscription(subscriptionId) !== undefined, SECOND_NS));
    const subscription = clients[1]!.getSubscription(subscriptionId)!;
    world.link('b', 'a').set({ latencyNs: SECOND_NS / 2 });
    clients[0]!.asyncAddExclusivePublication(channel, STREAM_ID);
    assert.ok(world.runUntil(() => subscription.isConnected, SECOND_NS));
    beBusy(20 * SECOND_NS, (elapsedNs) => assert.ok(subscription.isConnected, `lost after ${elapsedNs} ns`));
  });

  it('stops after a minute', () => {
    const { streams, beBusy } = start(0);
    const [{ subscription }] = streams;
    let lostNs = 0;
    beBusy(90 * SECOND_NS, (elapsedNs) => {
      lostNs ||= subscription.isConnected ? 0 : elapsedNs;
    });
    // The driver takes the stream for dead after another ten seconds.
    assert.ok(lostNs > 69 * SECOND_NS && lostNs < 75 * SECOND_NS, `after ${lostNs} ns`);
  });

  it('repeats the last message of a publication with hardly a silent second, although 30 % of the datagrams are lost', () => {
    // Followers elect another leader after a silent second. Chance can always cause one, so this is a rate.
    const seeds = Array.from({ length: 36 }, (_, i) => i + 1);
    const silent = seeds.filter((seed) => longestSilenceNs(seed) >= SECOND_NS);
    assert.ok(silent.length <= 1, `in half an hour of virtual time, with seeds ${silent}`);
  });
});

/** The longest time without a message from the stand-in, while the thread is busy for 50 s. */
function longestSilenceNs(seed: number): number {
  const { world, streams, notes, beBusy } = start(0.3, seed);
  const [{ publication, subscription }] = streams;
  notes.say(publication.sessionId, STREAM_ID, new TextEncoder().encode('the leader is busy'), 18);
  world.run(SECOND_NS);
  let lastNs = 0;
  let longestNs = 0;
  beBusy(50 * SECOND_NS, (elapsedNs) => {
    subscription.poll((buffer, offset, length) => {
      assert.equal(buffer.getStringWithoutLength(offset, length), 'the leader is busy');
      lastNs = elapsedNs;
    }, 100);
    longestNs = Math.max(longestNs, Math.min(elapsedNs, 50 * SECOND_NS) - lastNs);
  });
  return longestNs;
}
