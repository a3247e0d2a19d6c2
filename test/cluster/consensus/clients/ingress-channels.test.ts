import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Aeron, Image, Subscription } from '../../../../src/client/mod.ts';
import type { IngressAdapter } from '../../../../src/cluster/consensus/clients/ingress-adapter.ts';
import { IngressChannels } from '../../../../src/cluster/consensus/clients/ingress-channels.ts';
import type { ConsensusModuleContext } from '../../../../src/cluster/consensus/context.ts';

const SECOND_NS = 1_000_000_000;

/** The ingress of a member whose driver answers as the test tells it to. */
class IngressUnderTest {
  /** The channels of the subscriptions that exist, by registration id. */
  readonly subscribed = new Map<number, string>();
  readonly connected: (Subscription | undefined)[][] = [];
  readonly freed: unknown[] = [];
  answer: 'pending' | 'ready' | 'refused' = 'ready';
  readonly ingress: IngressChannels;
  #onUnavailable: ((image: Image) => void) | undefined;
  #lastId = 0;

  constructor(ingressChannel = 'aeron:udp', isIpcIngressAllowed = false) {
    const aeron = {
      countersReader: { findAllocated: () => -1 },
      asyncAddSubscription: (channel: string, _streamId: number, _on: undefined, off: (image: Image) => void) => {
        this.#onUnavailable = off;
        this.subscribed.set(++this.#lastId, channel);
        return this.#lastId;
      },
      asyncRemoveSubscription: (id: number) => this.subscribed.delete(id),
      getSubscription: (id: number) => {
        if (this.answer === 'refused') {
          throw new Error('address in use');
        }
        return this.answer === 'ready' ? { channel: this.subscribed.get(id) } : undefined;
      },
    };
    const thisMember = { endpoints: { ingress: '10.0.0.1:9002' } };
    const adapter = {
      connect: (...subscriptions: (Subscription | undefined)[]) => this.connected.push(subscriptions),
      close: () => {},
      freeSessionBuffer: (...buffer: unknown[]) => this.freed.push(buffer),
    };
    this.ingress = new IngressChannels(
      aeron as unknown as Aeron,
      { ingressChannel, isIpcIngressAllowed, ingressStreamId: 101, thisMember } as unknown as ConsensusModuleContext,
      adapter as unknown as IngressAdapter,
      () => {},
    );
  }

  get channels(): string[] {
    return [...this.subscribed.values()];
  }

  endImage(channel: string): void {
    this.#onUnavailable!({ sessionId: 7, subscription: { channel } } as unknown as Image);
  }
}

describe('the ingress of a member', () => {
  it('is its endpoint, and IPC for clients on the machine of the leader', () => {
    const udp = 'aeron:udp?endpoint=10.0.0.1:9002|rejoin=false|reliable=true';
    for (const [isLeader, expected] of [
      [true, [udp, 'aeron:ipc']],
      [false, [udp]],
    ] as const) {
      const under = new IngressUnderTest('aeron:udp', true);
      under.ingress.open(isLeader);
      assert.deepEqual(under.channels, expected);
      assert.equal(under.ingress.poll(0), 1);
      assert.equal(under.ingress.poll(0), 0);
      assert.deepEqual(
        under.connected.map((subscriptions) => subscriptions.map((subscription) => subscription?.channel)),
        [[udp, isLeader ? 'aeron:ipc' : undefined]],
      );
    }
  });

  it('is open only at the leader when it is multicast', () => {
    const under = new IngressUnderTest('aeron:udp?endpoint=224.20.30.39:9002');
    under.ingress.open(false);
    assert.equal(under.ingress.poll(0), 0);
    assert.deepEqual(under.channels, []);
    under.ingress.open(true);
    assert.equal(under.ingress.poll(0), 1);
  });

  it('is tried again every second while its address is in use, which is reported once each time that it is lost', () => {
    const under = new IngressUnderTest();
    for (const startNs of [0, 100 * SECOND_NS]) {
      under.answer = 'refused';
      under.ingress.open(true);
      assert.throws(() => under.ingress.poll(startNs), { code: 'INGRESS_UNAVAILABLE', message: /10\.0\.0\.1:9002/ });
      assert.deepEqual(under.channels, []);
      under.ingress.poll(startNs + SECOND_NS);
      under.answer = 'ready';
      assert.equal(under.ingress.poll(startNs + 2 * SECOND_NS - 1), 0);
      assert.equal(under.ingress.poll(startNs + 2 * SECOND_NS), 1);
      assert.equal(under.channels.length, 1);
      under.subscribed.clear();
    }
  });

  it('is not opened after it was closed', () => {
    const under = new IngressUnderTest();
    under.answer = 'pending';
    under.ingress.open(true);
    assert.equal(under.ingress.poll(0), 0);
    under.ingress.close();
    under.answer = 'ready';
    assert.equal(under.ingress.poll(9 * SECOND_NS), 0);
    assert.deepEqual([under.channels, under.connected], [[], []]);
  });

  it('drops the incomplete messages of a client that has gone', () => {
    const under = new IngressUnderTest();
    under.ingress.open(true);
    under.endImage('aeron:ipc');
    under.endImage('aeron:udp?endpoint=10.0.0.1:9002');
    assert.deepEqual(under.freed, [
      [7, true],
      [7, false],
    ]);
  });
});
