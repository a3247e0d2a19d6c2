import assert from 'node:assert/strict';
import { join } from 'node:path';
import { readMemberCount } from '../../../../src/cluster/protocol/mod.ts';
import type { AnyService } from '../../../../src/kit/definition/mod.ts';
import { NEWEST_FORMAT } from '../../../../src/kit/encoding/mod.ts';
import { nativePlatform } from '../../../../src/platform/native/mod.ts';
import { eventually } from '../../deployment/https.ts';
import { dataOf } from '../project-cluster.ts';
import { kitIn } from '../templates.ts';
import { type Program, type RulesRun, serverSource } from './rules-run.ts';

/** Just too many for one array. */
const ROWS = 850;

/** @param options more properties of the definition */
export function shopSource(options = ''): string {
  return `import { defineService, table } from 'aeron-ts/kit';
const documents = table((row) => row, { key: 'id' });
const prices = table((row) => Object.assign(row, { cents: row.cents * 100 }), { key: 'id' });
export const shop = defineService({
  name: 'shop',
  state: () => ({ documents, prices, total: 0, report: null }),
  commands: {
    fill(state) {
      while (state.documents.size < ${ROWS}) state.documents.insert({ id: state.documents.size, text: 'x'.repeat(20_000) });
    },
    readRange: (state) => (state.total += state.documents.range({}).length),
    readDeclaration: (state) => (state.total += documents.size + 7),
    insertPrice(state) {
      state.total += state.prices.insert({ id: 0, cents: 2 }).cents;
      state.prices.delete(0); // A deploy refuses a stored row that its schema would change.
      return state.total;
    },
    schedule(state, _, ctx) {
      state.report = null;
      ctx.after(1, 'report', 0);
      return ++state.total;
    },
  },
  timers: {
    report(state) {
      try {
        state.report = state.total += state.documents.range({}).length;
      } catch (error) {
        state.report = error.code;
      }
    },
  },
  queries: { lastReport: (state) => state.report },
  ${options}
});`;
}

export const KIT_PROGRAM: Program = {
  name: 'a service of the kit',
  files: {
    'shop.js': shopSource(),
    'build/server.js': serverSource(`import { serve } from 'aeron-ts/kit';`, `serve('build/shop.release', options)`),
  },
  module: 'build/shop.release',
  build: (project) => project.run('aeron build shop.js --out build/shop.release'),
  async connect(folder, options, expected) {
    const shop = await (await kitIn(folder)).connect<AnyService>({ ...options, giveUpAfter: '2m' });
    const call = (name: string): Promise<unknown> => (Reflect.get(shop, name) as () => Promise<unknown>)();
    const check = async (result: Promise<unknown>, amount: number, refusal: string): Promise<void> => {
      expected.total += expected.isStrict ? 0 : amount;
      assert.equal(await result.catch(({ code }) => code), expected.isStrict ? refusal : expected.total);
    };
    await call('fill');
    return {
      async callAll() {
        await check(call('readRange'), ROWS, 'INVALID_RANGE');
        await check(call('readDeclaration'), 7, 'STALE_STATE');
        await check(call('insertPrice'), 200, 'INVALID_ROW');
        assert.equal(await call('schedule'), ++expected.total);
        const report = eventually(async () => (await call('lastReport')) ?? assert.fail('the timer has not fired'));
        await check(report, ROWS, 'INVALID_RANGE');
      },
      close: () => shop.close(),
    };
  },
};

/** Lets the hour pass, and checks that this is what changes the log format. */
export async function adoptNewestFormat(run: RulesRun, earlierFormat: number): Promise<void> {
  const assertFormat = async (format: number): Promise<void> => {
    for (const member of run.cluster.members) {
      assert.equal(readMemberCount(join(member.folder, dataOf(member)), nativePlatform())?.format, format);
    }
  };
  await run.underLoad(`the log still has format ${earlierFormat}`, () => assertFormat(earlierFormat));
  await run.passHour(() => eventually(() => assertFormat(NEWEST_FORMAT)));
}
