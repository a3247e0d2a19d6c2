import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { CounterService } from '../../samples/counter/counter-service.ts';
import { MILLISECOND_NS, SECOND_NS } from '../../src/agrona/internal.ts';
import { Image } from '../../src/client/image.ts';
import { ClusterClient } from '../../src/cluster/mod.ts';
import { PublicationImage } from '../../src/driver/streams/image/publication-image.ts';
import { NetworkPublication } from '../../src/driver/streams/network/network-publication.ts';
import { StreamSender } from '../../src/driver/streams/network/stream-sender.ts';
import { SimulatedCluster, SimulatedMediaDriver, SimulatedWorld } from '../../src/simulation/mod.ts';

const CALLS = 21;
const INGRESS_STREAM_ID = 101;
const EGRESS_STREAM_ID = 102;

/** Counts how often the agents of the member visit a stream of a client. */
function countVisits(test: TestContext): { count: number } {
  const visits = { count: 0 };
  const watch = <T extends object>(prototype: T, name: keyof T, isCounted: (stream: T) => boolean): void => {
    const original = prototype[name] as (...given: unknown[]) => unknown;
    Reflect.set(prototype, name, function (this: T, ...given: unknown[]): unknown {
      visits.count += isCounted(this) ? 1 : 0;
      return original.apply(this, given);
    });
    test.after(() => Reflect.set(prototype, name, original));
  };
  watch(StreamSender.prototype, 'send', ({ streamId }) => streamId === EGRESS_STREAM_ID);
  watch(NetworkPublication.prototype, 'updatePublisherLimit', ({ streamId }) => streamId === EGRESS_STREAM_ID);
  watch(PublicationImage.prototype, 'sendFeedback', ({ streamId }) => streamId === INGRESS_STREAM_ID);
  watch(PublicationImage.prototype, 'trackRebuild', ({ streamId }) => streamId === INGRESS_STREAM_ID);
  watch(Image.prototype, 'controlledPoll', ({ subscription }) => subscription.streamId === INGRESS_STREAM_ID);
  return visits;
}

it('idle clients add no visits to a call, and their own calls take no longer', async (test) => {
  const visits = countVisits(test);
  const world = new SimulatedWorld({ seed: 1 });
  const cluster = SimulatedCluster.launch(world, {
    memberCount: 1,
    newService: () => new CounterService(),
    consensusModule: { maxConcurrentSessions: 200 },
  });
  assert(world.runUntil(() => cluster.leader !== undefined, 60 * SECOND_NS));
  const clients: ClusterClient[] = [];
  const connectTen = async (): Promise<void> => {
    const count = clients.length + 10;
    const address = `10.0.1.${count}`;
    const { host } = SimulatedMediaDriver.launch(world.host(address, { addresses: [address] }));
    for (let i = 0; i < 10; i++) {
      void ClusterClient.connect({
        platform: host.process(`client-${i}`).platform,
        ingressChannel: 'aeron:udp',
        ingressEndpoints: cluster.ingressEndpoints,
        egressChannel: `aeron:udp?endpoint=${address}:${9100 + i}`,
      }).then((client) => clients.push(client));
    }
    assert(await world.settleUntil(() => clients.length === count, 10 * SECOND_NS));
  };
  const call = ({ session }: ClusterClient): { visits: number; ns: number } => {
    const { clock } = session.egressSubscription.platform;
    const startNs = clock.nanoTime();
    visits.count = 0;
    assert(session.offer(new TextEncoder().encode('be')) > 0);
    const image = session.egressSubscription.images[0]!;
    assert(world.runUntil(() => image.poll(() => {}, 1) > 0, SECOND_NS));
    return { visits: visits.count, ns: clock.nanoTime() - startNs };
  };
  /** The median leaves out the calls that coincide with heartbeats. */
  const measure = (callers: readonly ClusterClient[]): { visits: number; longestNs: number } => {
    world.run(300 * MILLISECOND_NS);
    const calls = callers.map(call).sort((a, b) => a.visits - b.visits);
    return { visits: calls[CALLS >> 1]!.visits, longestNs: Math.max(...calls.map(({ ns }) => ns)) };
  };

  await connectTen();
  const few = measure(Array(CALLS).fill(clients[0]));
  while (clients.length < 200) {
    await connectTen();
  }
  const many = measure(clients.slice(1, 1 + CALLS));
  const seen = JSON.stringify({ few, many });
  test.diagnostic(seen);
  assert(few.visits > 0 && many.visits <= 1.25 * few.visits, seen);
  assert(few.longestNs < MILLISECOND_NS && many.longestNs <= 1.25 * few.longestNs, seen);
});
