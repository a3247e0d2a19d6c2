import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import { differenceLines, jsonLine } from '../../../src/cli/output/history-output.ts';
import { writeMemberCount } from '../../../src/cluster/protocol/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { MemberLog } from '../../../src/kit/history/member-log.ts';
import { Values } from '../../../src/kit/history/values.ts';
import { compareVersions } from '../../../src/kit/history/what-if.ts';
import { defineService, effect, topic } from '../../../src/kit/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';
import { SimulatedService } from '../simulated-service.ts';

const CALL_COUNT = 300;

/** Its answers never differ. */
const shop = ({ kept = 1, paid = 1, told = 1, card = 'secret', isSwapped = false } = {}) =>
  defineService({
    name: 'shop',
    hidden: ['card'],
    state: () => ({ proceeds: 0 }),
    effects: { pay: effect<{ paid: number; card: string }>() },
    topics: { sales: topic<number>() },
    commands: {
      sell(state, _input: undefined, ctx) {
        state.proceeds += kept;
        const steps = [() => ctx.effect('pay', { paid, card }), () => ctx.publish('sales', told)];
        for (const step of isSwapped ? steps.reverse() : steps) {
          step();
        }
      },
    },
  });

describe('The review of a deploy', () => {
  let platform: Platform;
  before(async () => {
    const simulated = new SimulatedService(shop(), { seed: 1, memberCount: 1 });
    const client = await simulated.connect<ReturnType<typeof shop>>();
    for (let i = 0; i < CALL_COUNT; i++) {
      await simulated.settled(client.sell());
    }
    ({ platform } = simulated.cluster.leader!.host.process('tool'));
    writeMemberCount('/', { members: 1, format: 6 }, platform);
  });

  function review(other: object, options: { reviewMs?: number } = { reviewMs: 1000 }) {
    using log = new MemberLog(platform, '/');
    const codeOf = (service: object) => ({
      service: service as AnyService,
      module: '',
      determinismGuard: false,
      values: new Values([shop()]),
      warnings: [],
    });
    return compareVersions(log, [codeOf(shop()), codeOf(other)], { other: '', ...options, limit: 1 }, () => {});
  }

  it('finds nothing in equivalent code', () => {
    const { callCount, differentCallCount, warnings } = review(shop({ isSwapped: true }));
    assert.deepEqual([callCount, differentCallCount, warnings], [CALL_COUNT, 0, []]);
  });

  for (const [change, line] of [
    ['kept', 'proceeds: 0 -> 2'],
    ['paid', 'effect pay: { paid: 2'],
    ['card', '(effect 1).card: (hidden) -> (hidden)'],
    ['told', 'topic sales: 2'],
  ] as const) {
    it(`shows ${line}`, () => {
      const { differentCallCount, calls } = review(shop({ [change]: 2 }));
      const text = differenceLines(calls[0]!).join('\n');
      assert.equal(differentCallCount, CALL_COUNT);
      assert(text.includes(line) && !text.includes('secret'), text);
    });
  }

  it('says that it does not compare a migrated state, and still compares effects', () => {
    const migration = { version: 2, migrate: { 1: () => ({ proceeds: 7 }) } };
    const { differentCallCount, warnings } = review({ ...shop(), ...migration });
    assert.equal(differentCallCount, 0);
    assert.match(warnings.join(), /state are not compared/);
    assert.equal(review({ ...shop({ paid: 2 }), ...migration }).differentCallCount, CALL_COUNT);
  });

  it('leaves the report of a migration to the leader, whereas what-if has it for the state at the end', () => {
    const other = { ...shop(), version: 2, migrate: { 1: () => ({ proceeds: 0 }) } };
    assert.equal(review(other).migration, undefined);
    const { collections, losses } = JSON.parse(jsonLine(review(other, {}))).migration;
    assert.deepEqual(collections[0].examples, ['{ proceeds: 300 } -> { proceeds: 0 }']);
    assert.deepEqual(losses, [{ path: 'proceeds', count: 1, unit: 'values', isDeclared: false }]);
  });

  it('reports what it has found when its time is up', () => {
    const { callCount, differentCallCount, warnings, to } = review(shop({ kept: 2 }), { reviewMs: 0 });
    assert(callCount > 0 && callCount < CALL_COUNT, `${callCount} calls`);
    assert.equal(differentCallCount, callCount);
    assert(to.position < review(shop()).to.position);
    assert.match(warnings.join(), /stopped after 0 s, at \d\d?% of the recent log/);
  });
});
