import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Image } from '../../../src/client/mod.ts';
import type { Cluster } from '../../../src/cluster/mod.ts';
import { decode, NEWEST_FORMAT } from '../../../src/kit/encoding/mod.ts';
import { KitService } from '../../../src/kit/host/mod.ts';
import { Switch } from '../../../src/kit/host/switch/switch.ts';
import { defineService, Rejection } from '../../../src/kit/mod.ts';
import { SimulatedCluster, SimulatedWorld } from '../../../src/simulation/mod.ts';
import { IDLE_NS } from '../../idle-time.ts';
import { SimulatedService } from '../simulated-service.ts';
import { ScriptedService } from './core-script.ts';
import { EarlierService, loseFormatOffers } from './earlier-service.ts';
import { RawClient } from './raw-client.ts';

const anything = defineService({
  name: 'anything',
  state: () => ({
    levels: { '101.5': 1, '7': 2, '100.25': 3 } as Record<string, unknown>,
    session: { id: 1 } as { id: number } | undefined,
    orders: new Map([[1, { id: 1, lines: ['a'] }]]),
    list: [1, 2, 3],
  }),
  commands: {
    logout(state) {
      state.session = undefined;
    },
    order(state, id: number) {
      throw new Rejection('EXISTS', state.orders.get(id));
    },
    take(state) {
      return Array.prototype.pop.call(state.list);
    },
    fail(state) {
      delete state.levels['101.5'];
      throw new Rejection('NO');
    },
    clone: (state) => structuredClone(state.orders),
    put(state, [a, b, value]: [string, string, unknown]) {
      (state.levels[a] as Record<string, unknown>)[b] = value;
    },
  },
  queries: {
    keys: (state) => Object.keys(state.levels).join(),
    session: (state) => state.session?.id ?? 'none',
  },
});

/** The answer to a call, in a log of this format. */
function answers(format: 1 | 2, ...calls: Array<[name: string, input?: unknown]>): unknown[] {
  const service = new ScriptedService(anything);
  service.core.useFormat(format);
  return service.call(service.open(), 1, calls).map((answer) => (answer as unknown[]).slice(1).flat());
}

/** Adds a number below two keys that the client chooses, in an object that is not part of the state. */
function add([a, b, isRejected]: [string, string, boolean]) {
  const totals: Record<string, Record<string, number>> = {};
  totals[a] ??= {};
  totals[a][b] = 1;
  if (isRejected) {
    throw new Rejection('NO');
  }
}

const careless = defineService({
  name: 'careless',
  state: () => ({}),
  commands: { count: (_state, input: Parameters<typeof add>[0]) => add(input) },
  queries: { total: (_state, input: Parameters<typeof add>[0]) => add(input) },
});

const SECOND_NS = 1_000_000_000;

interface Replicated {
  readonly state: unknown;
}

/** A member whose service is made again when it starts. */
function launch(newService: () => KitService) {
  const world = new SimulatedWorld({ seed: 3, idleNs: IDLE_NS });
  const errors: string[] = [];
  const cluster = SimulatedCluster.launch(world, {
    memberCount: 1,
    newService,
    onError: (_member, _component, error) => errors.push(String(error)),
  });
  return { world, cluster, errors };
}

describe('the log format of the kit', () => {
  it('is the newest one before the first call of the first client', async () => {
    const { world, cluster } = launch(() => new KitService(anything));
    const client = new RawClient(world, cluster);
    await client.open();
    assert.equal(await client.call(1, [['logout'], ['session']]), 'results 1: [[0,null],[0,"none"]]');
  });

  it('is the newest one before the first call also when its first offers are lost', async () => {
    let offers = 0;
    class Unlucky extends KitService {
      override onStart(cluster: Cluster, snapshotImage: Image | undefined): void {
        loseFormatOffers(cluster, () => ++offers <= 2);
        super.onStart(cluster, snapshotImage);
      }
    }
    const service = new SimulatedService(anything, { seed: 2, memberCount: 1, Host: Unlucky });
    const client = await service.connect<typeof anything>();
    await service.settled(client.logout());
    assert.equal(await service.settled(client.session()), 'none');
  });

  it('stops a member that does not support it, until the member is updated', async (t) => {
    const { world, cluster, errors } = launch(() => new KitService(anything));
    const client = new RawClient(world, cluster);
    await client.open();
    await client.call(1, [['take']]);
    const restart = () => {
      cluster.members[0]!.kill();
      world.run(11 * SECOND_NS);
      cluster.start(0);
    };
    // To an earlier release, the format of this log is beyond the newest one.
    const { useFormat } = Switch.prototype;
    const earlier = t.mock.method(
      Switch.prototype,
      'useFormat',
      function (this: Switch, format: number, position: number) {
        useFormat.call(this, format + 1, position);
      },
    );
    restart();
    assert(await world.settleUntil(() => !cluster.members[0]!.isRunning, 10 * SECOND_NS));
    assert.match(errors.join(), /the log has format \d+ .*; update aeron-ts on this member/);
    earlier.mock.restore();
    restart();
    const other = new RawClient(world, cluster, '10.0.1.2');
    await other.open();
    assert.equal(await other.call(1, [['take']]), 'results 1: [[0,2]]');
  });

  it('changes to the newest one before the first answer after an update, and old entries keep their results', async () => {
    const services: KitService[] = [];
    const { world, cluster } = launch(() => {
      services.push(services.length === 0 ? new EarlierService(anything) : new KitService(anything, ['10.0.0.1:9002']));
      return services.at(-1)!;
    });
    const client = new RawClient(world, cluster);
    await client.open();
    assert.equal(await client.call(1, [['logout'], ['session']]), 'results 1: [[0,null],[0,1]]');
    const restart = () => {
      cluster.members[0]!.kill();
      world.run(11 * SECOND_NS);
      cluster.start(0);
    };
    restart();
    const other = new RawClient(world, cluster, '10.0.1.2');
    await other.open();
    assert.equal(services.at(-1)!.format, NEWEST_FORMAT);
    assert.equal(await other.call(1, [['session'], ['logout'], ['session']]), 'results 1: [[0,1],[0,null],[0,"none"]]');
    const { replicated } = services.at(-1)!;
    restart();
    const third = new RawClient(world, cluster, '10.0.1.3');
    await third.open();
    assert.equal(await third.call(1, [['session']]), 'results 1: [[0,"none"]]');
    assert.equal(services.length, 3);
    assert.deepEqual(
      (decode(services.at(-1)!.replicated) as Replicated).state,
      (decode(replicated) as Replicated).state,
    );
  });

  it('refuses a key before 3 and a user before 5, instead of ignoring them', () => {
    const codes = ([2, 3, 4, 5] as const).map((format) => {
      const service = new ScriptedService(anything);
      service.core.useFormat(format);
      const calls = [[['logout', 'key']], [['logout', 'other', { id: 'ada' }]]];
      return service.call(service.open(), 1, calls).map((answer) => /MALFORMED_MESSAGE/.test(String(answer)));
    });
    assert.deepEqual(codes, [
      [true, true],
      [false, true],
      [false, true],
      [false, false],
    ]);
  });

  it('2 stores what handlers write, whatever they have read', () => {
    assert.deepEqual(answers(2, ['logout'], ['session']), [
      [0, undefined],
      [0, 'none'],
    ]);
    assert.deepEqual(answers(2, ['order', 1]), [[1, 'EXISTS', { id: 1, lines: ['a'] }]]);
    assert.deepEqual(answers(2, ['take'], ['take']), [
      [0, 3],
      [0, 2],
    ]);
    assert.deepEqual(answers(2, ['fail'], ['keys'])[1], [0, '7,101.5,100.25']);
    const script = new ScriptedService(anything);
    script.call(script.open(), 1, [['clone']]);
    assert.match(script.errors[0]!, /a Map or Set of the state, which new Map\(map\) or new Set\(set\) copies/);
  });

  it('1 is still applied as clients were told at the time', () => {
    assert.deepEqual(answers(1, ['logout'], ['session']), [
      [0, undefined],
      [0, 1],
    ]);
    assert.equal(answers(1, ['order', 1]).flat()[1], 'STALE_STATE');
    assert.equal(answers(1, ['take']).flat()[1], 'NOT_PLAIN_DATA');
    assert.deepEqual(answers(1, ['fail'], ['keys'])[1], [0, '7,100.25,101.5']);
    assert.deepEqual(answers(1, ['clone']), [[0, {}]]);
  });

  it('2 does not let the keys __proto__ and constructor reach Object.prototype', () => {
    for (const keys of [
      ['__proto__', 'admin'],
      ['constructor', 'prototype'],
    ] as const) {
      const [answer] = answers(2, ['put', [...keys, true]]);
      assert.equal((answer as unknown[])[0], 2, keys.join());
      assert.equal(({} as Record<string, unknown>)['admin'], undefined);
    }
    const service = defineService({
      name: 'table',
      state: () => ({ rows: {} as Record<string, Record<string, Record<string, unknown>>> }),
      commands: {
        put(state, [a, b, c]: [string, string, string]) {
          state.rows[a]![b]![c] = 1;
        },
      },
    });
    const script = new ScriptedService(service);
    const [answer] = script.call(script.open(), 1, [['put', ['constructor', 'prototype', 'admin']]]);
    assert.match(String(answer), /NOT_DETERMINISTIC,.* has added admin to all objects/);
    assert.equal('admin' in {}, false);
  });

  it('2 removes what a command has added to Object.prototype before it fails', () => {
    const script = new ScriptedService(careless);
    const [answer] = script.call(script.open(), 1, [['count', ['__proto__', 'admin', true]]]);
    assert.match(String(answer), /^1,1,NO/);
    assert.equal('admin' in {}, false);
  });

  it('does not matter to queries: none can change Object.prototype', () => {
    for (const format of [1, 2] as const) {
      for (const isRejected of [false, true]) {
        const script = new ScriptedService(careless);
        script.core.useFormat(format);
        const [answer] = script.call(script.open(), 1, [['total', ['__proto__', 'admin', isRejected]]]);
        assert.match(String(answer), isRejected ? /NO/ : /NOT_DETERMINISTIC,.* has added admin to all objects/);
        assert.equal('admin' in {}, false);
      }
    }
  });

  it('does not matter to queries that are interrupted: what they have added to Object.prototype is removed', () => {
    const script = new ScriptedService(careless);
    const calls = [['total', ['__proto__', 'admin', false]]];
    const batch = { clientId: script.open(), firstSequence: 1, acknowledged: 0, calls };
    const entry = { position: 128, nowMs: 0, isLeader: true };
    script.core.call(batch, { id: 1, encodedPrincipal: script.principal }, entry, {
      sendResults: () => assert.fail('the answer follows later'),
      sendResumeFrom() {},
      sendClientUnknown() {},
      query(_question, _entry, _to, run) {
        run();
        return false;
      },
    });
    assert.equal('admin' in {}, false);
  });
});
