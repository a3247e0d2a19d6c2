import assert from 'node:assert/strict';
import { messageOf, SECOND_NS } from '../../../src/agrona/internal.ts';
import { snapshotPositions } from '../../../src/cluster/service/mod.ts';
import { versionsOf } from '../../../src/kit/definition/mod.ts';
import { KitService } from '../../../src/kit/host/mod.ts';
import { defineService, type ServiceClient } from '../../../src/kit/mod.ts';
import { SimulatedService } from '../simulated-service.ts';

function tillOf(price: () => number) {
  return defineService({
    name: 'till',
    state: () => ({ paid: 0 }),
    commands: {
      buy(state, count: number, ctx) {
        ctx.publish('sales', count);
        return (state.paid += count * price());
      },
    },
    queries: { paid: (state) => state.paid },
  });
}
type Till = ReturnType<typeof tillOf>;

/** Simulated members, each with its own price, as if a library differed between them. */
export class DisputingMembers {
  readonly prices: number[];
  readonly simulated: SimulatedService;
  readonly services: KitService[] = [];
  /** The first leader, and then its followers. */
  ids!: [number, number, number];
  client!: ServiceClient<Till>;
  /** What each member has logged since its start. */
  readonly logs: string[][] = [];
  #override: string | undefined;

  constructor(memberCount: number) {
    this.prices = Array(memberCount).fill(1);
    this.simulated = new SimulatedService(undefined, {
      seed: Number(process.env['PROPERTY_SEED'] ?? 1),
      memberCount,
      consensusModule: { snapshotsInBackground: true },
      onError: (id, error) => this.logs[id]?.push(messageOf(error)),
      newService: (id, endpoints) => {
        const options = { verifies: true, acceptChangedReplay: this.#override } as const;
        this.logs[id] = [];
        this.services[id] = new KitService(
          versionsOf(tillOf(() => this.prices[id]!))[0]!,
          endpoints,
          undefined,
          options,
        );
        return this.services[id];
      },
    });
  }

  /** Makes one acknowledged sale. The first price is that of the leader. */
  static async afterSaleAt(...prices: number[]): Promise<DisputingMembers> {
    const members = new DisputingMembers(prices.length);
    members.client = await members.simulated.connect<Till>();
    members.ids = prices.map(
      (_, i) => (members.simulated.cluster.leader!.id + i) % prices.length,
    ) as typeof members.ids;
    for (const [i, id] of members.ids.entries()) {
      members.prices[id] = prices[i]!;
    }
    assert.equal(await members.simulated.settled(members.client.buy(1)), prices[0]);
    return members;
  }

  async restart(
    ids: readonly number[],
    changes: { price?: number; override?: string; meanwhile?: (id: number) => void } = {},
  ): Promise<void> {
    const { cluster, world } = this.simulated;
    for (const id of ids) {
      cluster.members[id]!.kill();
      cluster.members[id]!.removeMarkFiles();
      changes.meanwhile?.(id);
      this.prices[id] = changes.price ?? this.prices[id]!;
      this.logs[id] = [];
    }
    await world.settleUntil(() => false, SECOND_NS);
    this.#override = changes.override;
    for (const id of ids) {
      cluster.start(id);
    }
  }

  /** Waits until the latest advice of these members is the same, and returns it. All of them must be running. */
  async advice(expected: RegExp, ids: readonly number[] = this.ids): Promise<string> {
    const latest = () => ids.map((id) => this.logs[id]!.findLast((line) => /restart/i.test(line)) ?? '');
    await this.#until(() => new Set(latest()).size === 1 && expected.test(latest()[0]!));
    assert(ids.every((id) => this.simulated.cluster.members[id]!.isRunning));
    return latest()[0]!;
  }

  paid(): Promise<number> {
    return this.simulated.settled(this.client.paid());
  }

  /** Checks that a new client gets no result and no topic message. */
  async expectSilence(): Promise<void> {
    const client = await this.simulated.connect<Till>();
    const answers: unknown[] = [];
    const sales = client.follow('sales')[Symbol.asyncIterator]();
    for (const call of [sales.next(), client.paid(), client.buy(0)]) {
      call.then(
        (answer) => answers.push(answer),
        () => {},
      );
    }
    await this.simulated.world.settleUntil(() => answers.length > 0, 3 * SECOND_NS);
    assert.deepEqual(answers, []);
  }

  /** Checks that all members have this total and take snapshots again, and that it outlasts a restart without an override. */
  async expectSettled(paid: number): Promise<void> {
    const { cluster, world } = this.simulated;
    assert.equal(await this.paid(), paid);
    await world.settleUntil(() => false, 5 * SECOND_NS);
    await this.snapshot();
    await this.restart(this.ids);
    assert.equal(await this.simulated.settled(this.client.buy(0)), paid);
    await world.settleUntil(() => false, 5 * SECOND_NS);
    assert.deepEqual(
      this.services.map(({ core }) => core.state.raw),
      cluster.members.map(() => ({ paid })),
    );
    assert.doesNotMatch(this.logs.join('\n'), /service 'till'/);
  }

  async snapshot(): Promise<void> {
    const from = Math.max(...this.services.map(({ cluster }) => cluster.logPosition));
    await this.#until(() => this.simulated.cluster.leader?.takeSnapshot() === true);
    await this.#until(() => this.services.every(({ cluster }) => snapshotPositions(cluster).some((at) => at > from)));
  }

  async #until(condition: () => boolean): Promise<void> {
    const isMet = await this.simulated.world.settleUntil(condition, 30 * SECOND_NS);
    assert(isMet, this.logs.flatMap((lines, id) => lines.map((line) => `${id}: ${line}`)).join('\n'));
  }
}
