import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { Publication } from '../../../src/client/mod.ts';
import { IngressLimit } from '../../../src/cluster/client/ingress-limit.ts';
import type { Cluster } from '../../../src/cluster/mod.ts';
import { ThreeMembers } from './three-members.ts';

const MS = 1e6;
const ROOMY = { ingressChannel: 'aeron:udp?term-length=1m' };

/** A cluster that takes 5 ms for a message, and a client that offers five times as many. */
async function busyCluster() {
  const applied: number[][] = [[], [], []];
  const site: ThreeMembers = new ThreeMembers({
    consensusModule: { authorisationServiceName: 'ALLOW_ALL', sessionTimeoutNs: 2000 * MS },
    newService: (id) => ({
      onSessionMessage(_session, _time, buffer, offset) {
        site.world.compute(5 * MS);
        applied[id]!.push(buffer.getInt32(offset));
      },
    }),
  });
  await site.until(() => site.cluster.leader !== undefined);
  await site.connect('', undefined, ROOMY);
  const { session } = site.client;
  const message = AtomicBuffer.allocate(4);
  const sent: number[] = [];
  const offer = (count: number) => {
    let result = 0;
    for (let i = 0; i < count && result >= 0; i++) {
      message.putInt32(0, sent.length);
      result = session.offer(message, 0, 4);
      if (result > 0) {
        sent.push(sent.length);
      }
    }
    return result;
  };
  return { site, applied, sent, offer };
}

describe('a plain client of a busy leader', () => {
  it('sees back pressure before it has queued half a second of work, until the overload ends', async () => {
    const { site, applied, sent, offer } = await busyCluster();
    let result = 0;
    for (let ms = 0; ms < 3000; ms += 10) {
      result = Math.min(result, offer(10));
      await site.settle(10 * MS);
    }
    assert.equal(result, Publication.BACK_PRESSURED);
    assert(applied[0]!.length > 550, `${applied[0]!.length} of 600 applied`);
    assert(sent.length - applied[0]!.length < 100, `${sent.length} sent`);
    await site.settle(2000 * MS);
    assert.deepEqual(applied, [sent, sent, sent]);
    assert(offer(1000) > 0);
  });

  it('keeps its session while its messages wait, and loses none of them in a transfer', async () => {
    const { site, applied, sent, offer } = await busyCluster();
    const { id } = await site.leader();
    assert(offer(700) > 0);
    await site.connect();
    await site.until(() => applied[0]!.length > 500);
    const transfer = site.client.transferLeadership();
    await site.until(() => site.client.leaderMemberId !== id && applied.every(({ length }) => length === 700));
    assert.notEqual(await transfer, id);
    assert.deepEqual(applied, [sent, sent, sent]);
  });

  it('does not fill its buffer under the next leader', async () => {
    const { site, applied, sent, offer } = await busyCluster();
    const { id } = await site.leader();
    await site.connect();
    const keepOffering = async (count: number) => {
      for (let ms = 0; ms < 1500; ms += 10) {
        offer(count);
        await site.settle(10 * MS);
      }
    };
    await keepOffering(10);
    const transfer = site.client.transferLeadership();
    await keepOffering(Infinity);
    assert.notEqual(await transfer, id);
    assert(applied[0]!.length > 450, `${applied[0]!.length} of 600 applied`);
    assert(sent.length - applied[0]!.length < 100, `${sent.length} sent`);
  });

  it('can send everything while the service waits for it', async () => {
    let isReleased = false;
    const newService = () => {
      let cluster: Cluster;
      let count = 0;
      return {
        onStart: (given: Cluster) => void (cluster = given),
        onSessionMessage() {
          site.world.compute(++count < 10 ? 5 * MS : 0);
          const endNs = cluster.aeron.context.platform.clock.nanoTime() + 2500 * MS;
          while (
            count === 10 &&
            site.cluster.leader?.id === cluster.memberId &&
            cluster.aeron.context.platform.clock.nanoTime() < endNs
          ) {
            cluster.idleStrategy.idle(0);
            isReleased ||= site.cluster.leader!.commitPosition! > 300 * 96;
          }
        },
      };
    };
    const site: ThreeMembers = new ThreeMembers({ newService });
    await site.until(() => site.cluster.leader !== undefined);
    await site.connect('', undefined, ROOMY);
    for (let i = 0; i < 300; i++) {
      site.send('x');
    }
    await site.until(() => isReleased);
  });

  it('is limited only once if it retries without polling', () => {
    let nowNs = 0;
    const limit = new IngressLimit({ nanoTime: () => nowNs, epochTimeMs: () => 0, epochTimeNs: () => 0n });
    const waitedMs = (isPolling: boolean) => {
      const startNs = nowNs;
      limit.onAnnounced({ publicationSessionId: 1, position: 0, durationMs: 1000 });
      for (; limit.refuses({ isConnected: true, sessionId: 1, position: 96 }); nowNs += MS) {
        if (isPolling) {
          limit.onPoll();
        }
      }
      return (nowNs - startNs) / MS;
    };
    assert.deepEqual([true, true, false, false].map(waitedMs), [1000, 1000, 1000, 0]);
  });
});
