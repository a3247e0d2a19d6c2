import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AeronError, SECOND_NS } from '../../../src/agrona/internal.ts';
import { snapshotPositions } from '../../../src/cluster/service/mod.ts';
import { versionsOf } from '../../../src/kit/definition/mod.ts';
import { KitService, StopPhase } from '../../../src/kit/host/mod.ts';
import { defineService, Rejection, table } from '../../../src/kit/mod.ts';
import { SimulatedThread } from '../../../src/kit/testing/simulated-thread.ts';
import { Draw } from '../../../src/simulation/internal.ts';
import { SimulatedService } from '../simulated-service.ts';

/** All shops have the same text, as after a change of a helper or a data file. */
function shopOf(max: number, settings: object = { currency: 'EUR' }) {
  return defineService({
    name: 'shop',
    state: () => ({ orders: [] as number[], ...settings }),
    commands: {
      buy(state, count: number) {
        if (count > max) {
          throw new Rejection('TOO_MANY');
        }
        return state.orders.push(count);
      },
    },
    queries: { orders: (state) => state.orders },
  });
}
type Shop = ReturnType<typeof shopOf>;

class Members {
  onDisk = shopOf(6);
  override: string | undefined;
  errors: string[] = [];
  readonly services: KitService[] = [];
  readonly signals: Int32Array[] = [];
  readonly simulated: SimulatedService;

  constructor(memberCount: number) {
    const load = () => versionsOf(this.onDisk)[0]!;
    this.simulated = new SimulatedService(undefined, {
      seed: 4,
      memberCount,
      consensusModule: { snapshotsInBackground: true },
      onError: (id, error) => this.errors.push(`${id} ${AeronError.is(error) && error.code}: ${error}`),
      newService: (id, endpoints) => {
        const thread = new SimulatedThread(
          Draw.seeded(1, 'copies'),
          () => this.simulated.world.now,
          () => this.services[id]!,
          load,
        );
        const stopSignal = new Int32Array(1);
        this.signals[id] = stopSignal;
        this.services[id] = new KitService(load(), endpoints, thread, {
          verifies: true,
          acceptChangedReplay: this.override,
          stopSignal,
        });
        return this.services[id];
      },
    });
  }

  static async withOrders(memberCount: number): Promise<Members> {
    const members = new Members(memberCount);
    const client = await members.simulated.connect<Shop>();
    for (const count of [2, 6, 5]) {
      await members.simulated.settled(client.buy(count));
    }
    await members.simulated.settled(client.close());
    return members;
  }

  async orders(): Promise<readonly number[]> {
    const client = await this.simulated.connect<Shop>();
    const orders = await this.simulated.settled(client.orders());
    await this.simulated.settled(client.close());
    return orders;
  }

  restart(shop: Shop, losesDigests = false): void {
    const { cluster, world } = this.simulated;
    for (const member of cluster.members) {
      member.kill();
      if (losesDigests) {
        member.host
          .process('operator')
          .platform.files.removeTree(`${this.services[member.id]!.cluster.context.clusterDir}/digests`);
      }
    }
    world.run(11 * SECOND_NS);
    this.onDisk = shop;
    this.errors = [];
    for (const { id } of cluster.members) {
      cluster.start(id);
    }
  }

  /** Waits until a member has terminated because its replay differs, and returns its message. */
  async refusal(): Promise<string> {
    const find = () => this.errors.find((error) => /AGENT_TERMINATION.*ANSWERS_CHANGED/.test(error));
    await this.simulated.until('a member refuses', () => find() !== undefined);
    return find()!;
  }

  async snapshot(): Promise<void> {
    await this.simulated.until('a snapshot is requested', () => this.simulated.cluster.leader?.takeSnapshot() === true);
    this.expectSnapshots();
  }

  expectSnapshots(): void {
    this.simulated.world.run(3 * SECOND_NS);
    assert.equal(
      this.services.filter(({ cluster }) => snapshotPositions(cluster).length === 0).length,
      0,
      this.errors.join('\n'),
    );
  }

  async stop(...ids: number[]): Promise<void> {
    const { members } = this.simulated.cluster;
    for (const id of ids) {
      this.signals[id]![0] = StopPhase.REQUESTED;
    }
    await this.simulated.until('they may stop', () =>
      ids.every((id) => this.signals[id]![0] === StopPhase.READY || !members[id]!.isRunning),
    );
    for (const id of ids) {
      members[id]!.kill();
    }
  }
}

describe('A replay that differs only in the rows of a table', () => {
  const shopAt = (price: number): Shop => {
    const sales = table((row: { count: number; price: number }) => row, { key: 'count' });
    const buy = (state: object, count: number): number => Reflect.get(state, 'sales').insert({ count, price }).count;
    return { ...shopOf(6, { sales }), commands: { buy } };
  };

  it('is refused', async () => {
    const members = new Members(1);
    members.restart(shopAt(1));
    const client = await members.simulated.connect<Shop>();
    await members.simulated.settled(client.buy(2));
    await members.simulated.settled(client.close());
    members.restart(shopAt(1));
    assert.deepEqual(await members.orders(), []);
    members.restart(shopAt(2));
    assert.match(await members.refusal(), /ANSWERS_CHANGED/);
  });
});

describe('A member that cannot write its digests', () => {
  it('stops, and serves all calls after the advised repair and restart', async (t) => {
    const members = new Members(1);
    const { simulated } = members;
    const client = await simulated.connect<Shop>();
    const { aeron, context } = members.services[0]!.cluster;
    const { files } = aeron.context.platform;
    const createMapped = files.createMapped.bind(files);
    const fault = t.mock.method(files, 'createMapped', (...args: Parameters<typeof createMapped>) =>
      args[0].startsWith(context.clusterDir) ? assert.fail('permission denied') : createMapped(...args),
    );
    const bought = client.buy(2);
    await simulated.until('it stops', () => !simulated.cluster.members[0]!.isRunning);
    const advice = /its digests: permission denied\. Make (\S+) readable and writable.* restart this member/;
    assert.equal(advice.exec(members.errors.join())?.[1], context.clusterDir);
    fault.mock.restore();
    members.restart(members.onDisk);
    assert.equal(await simulated.settled(bought), 1);
    assert.deepEqual(await members.orders(), [2]);
  });
});

describe('A replay', () => {
  it('that differs is refused at the call, as often as it is tried, and the old code still serves', async () => {
    const members = await Members.withOrders(1);
    for (let attempt = 0; attempt < 2; attempt++) {
      members.restart(shopOf(4));
      assert.match(await members.refusal(), /the entry at log position \d+ \(command 'buy', .*Start the previous code/);
    }
    members.restart(shopOf(6));
    assert.deepEqual(await members.orders(), [2, 6, 5]);
  });

  it('accepts other code with the same results and a new field, but not another initial value', async () => {
    const members = await Members.withOrders(1);
    members.restart(shopOf(9, { currency: 'EUR', isOpen: true }));
    assert.deepEqual(await members.orders(), [2, 6, 5]);
    members.restart(shopOf(6, { currency: 'USD' }));
    assert.match(await members.refusal(), /gives state\.currency another value/);
  });

  it('is rewritten with an override, which is needed once and accepts no later change', async () => {
    const members = await Members.withOrders(3);
    members.simulated.world.run(SECOND_NS);
    members.restart(shopOf(5));
    members.override = /AERON_ACCEPT_CHANGED_REPLAY=(\S+)/.exec(await members.refusal())![1];
    members.restart(shopOf(5));
    assert.deepEqual(await members.orders(), [2, 5]);
    members.expectSnapshots();
    const client = await members.simulated.connect<Shop>();
    await members.simulated.settled(client.buy(5));
    members.simulated.world.run(SECOND_NS);
    members.restart(shopOf(4));
    await members.refusal();
    members.override = undefined;
    members.restart(shopOf(5));
    assert.deepEqual(await members.orders(), [2, 5, 5]);
  });

  it('that differs on a member that missed a change of code is replaced by an empty directory', async () => {
    const members = await Members.withOrders(3);
    const { cluster, world } = members.simulated;
    world.run(SECOND_NS);
    const late = cluster.members.find((member) => member !== cluster.leader)!;
    late.kill();
    assert(cluster.leader!.takeSnapshot());
    world.run(3 * SECOND_NS);
    members.restart(shopOf(4));
    assert.match(await members.refusal(), /already serve with this code, run `aeron repair` for this one/);
    late.kill();
    late.wipe();
    members.errors = [];
    cluster.start(late.id);
    world.run(10 * SECOND_NS);
    cluster.leader!.kill();
    assert.deepEqual(await members.orders(), [2, 6, 5]);
    assert.deepEqual(members.services[late.id]!.core.state.raw, { orders: [2, 6, 5], currency: 'EUR' });
    assert.doesNotMatch(members.errors.join(), /ANSWERS_CHANGED/);
  });

  for (const memberCount of [1, 3]) {
    it(`is checked against the digests in the log if ${memberCount} members have none of their own, as after a restore`, async () => {
      const members = await Members.withOrders(memberCount);
      members.simulated.world.run(SECOND_NS);
      members.restart(shopOf(4), true);
      if (memberCount === 1) {
        await members.refusal();
      }
      const advisers = () => new Set(members.errors.filter((error) => /REPLAY=/.test(error)).map(([id]) => id));
      await members.simulated.until('all members give advice', () => advisers().size === memberCount);
      assert.match(members.errors.join(), /refuses to serve: a call between log positions \d+ and \d+/);
      members.restart(shopOf(6));
      assert.deepEqual(await members.orders(), [2, 6, 5]);
    });
  }
});

describe('The snapshot of a copy', () => {
  for (const [change, shop, reason] of [
    ['the same code', shopOf(6), /^$/],
    ['another handler', shopOf(4), /is not used, because the entry at log position \d+ has other results/],
    ['another initial state', shopOf(6, { currency: 'USD' }), /is not used, because .* state\.currency/],
  ] as const) {
    it(`with ${change} leaves the state of the member`, async () => {
      const members = await Members.withOrders(1);
      members.onDisk = shop;
      await members.snapshot();
      assert.match(members.errors.join(), reason);
      members.restart(shopOf(1));
      assert.deepEqual(await members.orders(), [2, 6, 5]);
      assert.deepEqual(members.services[0]!.core.state.raw, { orders: [2, 6, 5], currency: 'EUR' });
    });
  }
});

describe('After a graceful stop, all members start with other handlers', () => {
  for (const isTogether of [true, false]) {
    it(isTogether ? 'if they were stopped together' : 'if they were stopped in turn, the followers first', async () => {
      const members = await Members.withOrders(3);
      const ids = [1, 2, 3].map((offset) => (members.simulated.cluster.leader!.id + offset) % 3);
      for (const some of isTogether ? [ids] : ids.map((id) => [id])) {
        await members.stop(...some);
      }
      members.restart(shopOf(4));
      assert.deepEqual(await members.orders(), [2, 6, 5]);
      assert.doesNotMatch(members.errors.join(), /ANSWERS_CHANGED/);
    });
  }
});
