import assert from 'node:assert/strict';
import { CallError } from '../../../src/kit/mod.ts';
import type { Draw } from '../../../src/simulation/internal.ts';
import type { Site } from './site.ts';
import { Acknowledged, type Receipt } from './till.ts';

type Client = Awaited<ReturnType<Site['connect']>>;

/** Clients that stay connected through every mistake, and check all that they are told. */
export class Customers {
  acknowledged = new Acknowledged();
  /** The number of sales that each client has completed. */
  readonly sales = [0, 0];
  /** The subscriber's last message since it was reset. */
  heard: Receipt | undefined;
  readonly #site: Site;
  #orders = 0;
  #restores = 0;

  constructor(site: Site, draw: Draw) {
    this.#site = site;
    for (const index of this.sales.keys()) {
      site.beside(this.#shop(index, draw));
    }
  }

  onRestore(kept: Acknowledged): void {
    this.acknowledged = kept;
    this.#restores++;
  }

  async #shop(index: number, draw: Draw): Promise<void> {
    const client = await this.#site.connect();
    if (index === 0) {
      this.#site.beside(this.#subscribe(client));
    }
    for (;;) {
      const before = this.acknowledged;
      try {
        await (draw.chance(0.2) ? this.#audit(client) : this.#buy(client, index));
      } catch (error) {
        if (!(error instanceof CallError) || error.code !== 'TIMELINE_CHANGED' || before === this.acknowledged) {
          throw error;
        }
        this.#site.story.visit('client: timeline changed');
      }
      await this.#site.sleep(draw.magnitude(20, 400));
    }
  }

  async #buy(client: Client, index: number): Promise<void> {
    const order = ++this.#orders;
    const receipt = await client.sell(order);
    assert.equal(receipt.order, order, "a client got another call's result");
    this.acknowledged.note(receipt.number - 1, receipt.previous);
    this.acknowledged.note(receipt.number, receipt.seal);
    this.sales[index]!++;
  }

  async #audit(client: Client): Promise<void> {
    const before = this.acknowledged;
    const { last } = before;
    const { seals, orders } = await client.audit();
    assert(before !== this.acknowledged || seals.length > last, `the acknowledged sale ${last} is missing`);
    assert.equal(orders, seals.length - 1, 'an order was applied twice');
    seals.forEach((seal, number) => void this.acknowledged.note(number, seal));
  }

  async #subscribe(client: Client): Promise<void> {
    let resets = 0;
    const onReset = () => {
      this.#site.story.visit('client: topic reset');
      this.heard = undefined;
      resets++;
    };
    for await (const receipt of client.follow('sales', { onReset })) {
      assert(resets <= this.#restores, 'the subscriber was reset without a restore');
      assert.equal(receipt.previous, this.heard?.seal ?? receipt.previous, 'the subscriber silently skipped messages');
      this.heard = receipt;
    }
  }
}
