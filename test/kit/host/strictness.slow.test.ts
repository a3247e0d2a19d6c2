import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { z } from 'zod';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { type LogFormat, NEWEST_FORMAT } from '../../../src/kit/encoding/mod.ts';
import { KitService } from '../../../src/kit/host/mod.ts';
import { defineService, Rejection, table } from '../../../src/kit/mod.ts';
import { SimulatedService } from '../simulated-service.ts';
import { ScriptedService } from './core-script.ts';
import { EarlierService } from './earlier-service.ts';

const documents = table((row: { id: number; text: string }) => row, { key: 'id' });
const prices = table((row: { id: number; cents: number }) => Object.assign(row, { cents: row.cents * 100 }), {
  key: 'id',
});

function fill(rows: typeof documents, count: number) {
  for (let id = 0; id < count; id++) {
    rows.insert({ id, text: 'x'.repeat(20_000) });
  }
}

const shop = (options: object = {}) =>
  defineService({
    name: 'shop',
    state: () => ({ documents, prices }),
    commands: {
      ping: () => 0,
      declared: () => documents.size,
      price: (state) => state.prices.insert({ id: state.prices.size, cents: 2 }).cents,
      closeDay(state) {
        fill(state.documents, 850);
        return state.documents.range().length;
      },
      stage(state) {
        fill(state.documents, 20);
        return state.documents.range().filter(({ id }) => state.documents.delete(id)).length;
      },
      reject() {
        throw new Rejection('NO', 'x'.repeat(200_000));
      },
      check: { input: z.array(z.string()), handle: () => 0 },
    },
    ...options,
  });

/** Each call works in the given format, and has another outcome in the next one. */
const CASES: Record<string, { format: LogFormat; call: unknown[]; options?: object; isFull?: true }> = {
  'reads a declaration': { format: 6, call: ['declared'] },
  'has a schema that changes its argument': { format: 6, call: ['price'] },
  'reads a long range': { format: 6, call: ['closeDay'] },
  'exceeds the size of the state for a moment': {
    format: 6,
    call: ['stage'],
    options: { limits: { maxStateLength: 200_000 } },
  },
  'has a long rejection': { format: 4, call: ['reject'] },
  'has many issues': { format: 4, call: ['check', Array(30).fill(1)] },
  'has a key while the memory is full': { format: 4, call: [['ping', 'key']], isFull: true },
};

describe('the strictness of a log', () => {
  for (const [name, { format, call, options, isFull }] of Object.entries(CASES)) {
    it(`allows a call that ${name} until the code asks for the rule`, () => {
      const run = (first: number, isUpgraded: boolean, strictness?: number) => {
        const service = new ScriptedService(shop({ ...options, strictness }) as AnyService);
        service.core.useFormat(first as LogFormat);
        if (isUpgraded) {
          service.core.useFormat(NEWEST_FORMAT, undefined, true);
        }
        service.restart();
        service.core.isGrowthLimited = isFull === true;
        const [outcome] = service.call(service.open(), 1, [call]);
        return { outcome, warnings: service.errors.filter((text) => text.startsWith('WARN')) };
      };
      const [before, strict, upgraded] = [run(format, false), run(format + 1, false), run(format, true)];
      assert.notDeepEqual(strict.outcome, before.outcome);
      assert.deepEqual(upgraded.outcome, before.outcome);
      assert.equal(upgraded.warnings.length, 1);
      const [enforcing, allowing] = upgraded.warnings[0]!.match(/(?<=strictness: )\d+/g)!.map(Number);
      assert.deepEqual(run(format, true, enforcing), strict);
      assert.deepEqual(run(format + 1, true), strict);
      assert.deepEqual(run(NEWEST_FORMAT, false, allowing), { outcome: before.outcome, warnings: [] });
    });
  }

  it('stays through the hour after an upgrade and a failover, and changes with a version that asks', async () => {
    let program: AnyService | undefined;
    const hosts: KitService[] = [];
    const warnings: string[] = [];
    const site = new SimulatedService(undefined, {
      seed: 1,
      newService: (id, endpoints) =>
        (hosts[id] = program ? new KitService(program, endpoints) : new EarlierService(plain(), endpoints)),
      onError: (id, error) => /works as before/.test(`${error}`) && warnings.push(`${id}`),
    });
    function plain(options = {}) {
      return shop({ state: () => ({}), ...options }) as AnyService;
    }
    const roll = async (next: AnyService) => {
      program = next;
      for (const id of [0, 1, 2]) {
        site.cluster.members[id]!.kill();
        await site.world.settleUntil(() => false, 11e9);
        site.cluster.start(id);
        await site.world.settleUntil(() => false, 2e9);
      }
    };
    const client = await site.connect<ReturnType<typeof shop>>();
    const callForSeconds = async () => {
      for (let i = 0; i < 5; i++) {
        assert.equal(await site.settled(client.declared()), 0);
        await site.world.settleUntil(() => false, 1e9);
      }
    };
    await callForSeconds();
    assert.deepEqual(warnings.sort(), ['0', '1', '2']);
    await roll(plain());
    await callForSeconds();
    for (const { host } of site.cluster.members) {
      host.setClockOffset(3_660_000);
    }
    await callForSeconds();
    assert.deepEqual(new Set(hosts.map(({ format }) => format)), new Set([NEWEST_FORMAT]));
    await roll(plain({ version: 2, previous: plain(), strictness: 7 }));
    await site.until('the members have switched', () => hosts.every(({ version }) => version === 2));
    await assert.rejects(site.settled(client.declared()), { code: 'STALE_STATE' });
    assert.deepEqual(site.differences, []);
  });

  it('is the highest in a new cluster', async () => {
    const site = new SimulatedService(shop(), { seed: 1, memberCount: 1 });
    const client = await site.connect<ReturnType<typeof shop>>();
    await assert.rejects(site.settled(client.declared()), { code: 'STALE_STATE' });
  });

  it('must be one that exists', () => {
    for (const strictness of [3, 9, 6.5, '7', true]) {
      assert.throws(() => shop({ strictness }), /strictness of service 'shop' is .*; use a number from 4 to 8/);
    }
  });
});
