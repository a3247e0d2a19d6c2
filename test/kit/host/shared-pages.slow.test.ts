import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicCounter } from '../../../src/agrona/mod.ts';
import { ClusterControlToggle } from '../../../src/cluster/consensus/mod.ts';
import { findClusterCounter } from '../../../src/cluster/protocol/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { type CopyStart, KitService } from '../../../src/kit/host/mod.ts';
import { type CallError, defineService, table } from '../../../src/kit/mod.ts';
import { SimulatedThread } from '../../../src/kit/testing/simulated-thread.ts';
import { AeronCounters } from '../../../src/protocol/mod.ts';
import { disturb } from '../../../src/simulation/disturb.ts';
import { Draw } from '../../../src/simulation/internal.ts';
import { SimulatedService } from '../simulated-service.ts';

const SEED = Number(process.env['PROPERTY_SEED'] ?? 1);
const ROWS = 600;
const accounts = table((row: { id: number; cash: number; note: string }) => row, {
  key: 'id',
  indexes: { byCash: 'cash' },
});
const bank = defineService({
  name: 'bank',
  state: () => ({ accounts, count: 0, names: new Map<number, string>() }),
  commands: {
    open({ accounts }, _input: undefined) {
      for (let id = 0; id < ROWS; id++) {
        accounts.insert({ id, cash: 0, note: 'x'.repeat(1500) });
      }
    },
    /** Its row and the length of that depend on how many handlers have run in its entry. */
    add(state, _input: undefined, ctx) {
      const { id, cash } = state.accounts.get(Math.floor(ctx.random() * ROWS))!;
      state.accounts.update(id, { cash: cash + 1, note: 'y'.repeat(ctx.random() * 3000) });
      return ++state.count;
    },
    remind(_state, count: number, ctx) {
      for (let i = 0; i < count; i++) {
        ctx.after('1h', 'expire', i);
      }
    },
    name({ names }, length: number) {
      names.set(names.size, 'z'.repeat(length));
    },
  },
  timers: { expire(_state, _number: number) {} },
  queries: { total: ({ accounts }) => accounts.byCash.range({ gt: 0 }).reduce((sum, { cash }) => sum + cash, 0) },
});

class Bank {
  /** Where each copy has started. */
  readonly starts: Array<'snapshot' | 'between entries' | 'within an entry'> = [];
  readonly errors: string[] = [];
  readonly services: KitService[] = [];
  readonly site: SimulatedService;

  constructor() {
    const { starts } = this;
    class Thread extends SimulatedThread {
      override runWithin(_limitMs: number, task: () => void): boolean {
        task();
        return false;
      }

      override openCopy(isBackground?: boolean, start?: CopyStart) {
        starts.push(start === undefined ? 'snapshot' : start.state.started ? 'within an entry' : 'between entries');
        return super.openCopy(isBackground, start);
      }
    }
    const program = bank as AnyService;
    this.site = new SimulatedService(bank, {
      seed: SEED,
      consensusModule: { snapshotsInBackground: true, purgeLog: true },
      onError: (_, error) => this.errors.push(String(error)),
      newService: (id, endpoints) => {
        const nowNs = () => this.site.world.now;
        const thread = new Thread(
          Draw.seeded(SEED, 'copies'),
          nowNs,
          () => this.services[id]!,
          () => program,
        );
        this.services[id] = new KitService(program, endpoints, thread, { verifies: true });
        return this.services[id];
      },
    });
  }

  pass(ms: number): Promise<unknown> {
    return this.site.world.settleUntil(() => false, ms * 1e6);
  }

  async snapshot(): Promise<void> {
    const { countersReader } = this.services[this.site.cluster.leader!.id]!.cluster.aeron;
    const counter = (typeId: number) =>
      new AtomicCounter(countersReader.valuesBuffer, findClusterCounter(countersReader, typeId, 0)!);
    const [count, toggle] = [
      AeronCounters.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID,
      AeronCounters.CLUSTER_CONTROL_TOGGLE_TYPE_ID,
    ].map(counter);
    const before = count!.get();
    await this.site.until('it is requested', () =>
      toggle!.compareAndSet(ClusterControlToggle.NEUTRAL, ClusterControlToggle.SNAPSHOT),
    );
    await this.site.until('it is taken', () => count!.get() > before);
  }

  async failOver(): Promise<void> {
    const { world, cluster } = this.site;
    const restart = disturb(world, cluster, cluster.leader!, 'kill');
    await this.site.until('another member leads', () => cluster.leader !== undefined);
    restart();
    await this.site.until('all are active', () => cluster.members.every(({ isActive }) => isActive));
  }

  assertHealthy(): void {
    assert.doesNotMatch(this.errors.join('\n'), /DIFFER|TypeError|SNAPSHOT|QUERY_FAILED|ANSWERS_CHANGED/);
  }
}

describe('The copies of a service with tables', () => {
  it('start from its present state, and show each query exactly the earlier commands, through snapshots and failovers', async () => {
    const members = new Bank();
    const { site } = members;
    const client = await site.connect<typeof bank>();
    await site.settled(client.open());
    const draw = Draw.seeded(SEED, 'calls');
    let [added, answered, isOver] = [0, 0, false];
    const call = async (share: number) => {
      const before = added;
      if (draw.chance(share)) {
        added++;
        assert.equal(await client.add(), before + 1);
        return;
      }
      await client.total().then(
        (total) => {
          answered++;
          assert.equal(total, before);
        },
        // A failover has lost its reply.
        ({ message }: CallError) => assert.match(message, /later command/),
      );
    };
    const { scheduler } = site.world.host('clock').process('clock').platform;
    const calling = (async () => {
      while (!isOver) {
        const share = draw.chance(0.3) ? 0 : 0.8;
        await Promise.all(Array.from({ length: 20 }, () => call(share)));
        await new Promise<void>((resolve) => scheduler.after(draw.between(0, 40), resolve));
      }
    })();
    calling.catch(() => {}); // It is awaited below.
    for (let round = 0; round < 8; round++) {
      await members.pass(draw.between(200, 600));
      await (round % 4 === 3 ? members.failOver() : members.snapshot());
    }
    isOver = true;
    await site.settled(calling);
    assert.equal(await site.settled(client.total()), added);
    await members.pass(1000);
    members.assertHealthy();
    assert(answered > 200, `${answered} answers`);
    assert.deepEqual(new Set(members.starts), new Set(['between entries', 'within an entry']));
  });

  it('are not needed for a snapshot of many timers, which a restart loads', async () => {
    const members = new Bank();
    const client = await members.site.connect<typeof bank>();
    await members.site.settled(client.open());
    for (let i = 0; i < 10; i++) {
      await members.site.settled(client.remind(1000));
    }
    await members.snapshot();
    await members.failOver();
    await members.pass(1000);
    assert.deepEqual(members.starts, []);
    assert.deepEqual(
      members.services.map(({ core }) => core.timers.size),
      [10_000, 10_000, 10_000],
    );
    assert.equal(new Set(members.services.map(({ replicated }) => replicated.join())).size, 1);
    members.assertHealthy();
  });

  it('load a snapshot if the rest of the state is too large to encode between two calls', async () => {
    const members = new Bank();
    const client = await members.site.connect<typeof bank>();
    await members.site.settled(Promise.all([client.open(), client.add(), client.name(600_000)]));
    assert.equal(await members.site.settled(client.total()), 1);
    assert.deepEqual(members.starts, ['snapshot']);
    members.assertHealthy();
  });
});
