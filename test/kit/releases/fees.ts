import assert from 'node:assert/strict';
import { packRelease, type Release } from '../../../src/kit/code/release/mod.ts';
import type { Service, ServiceClient } from '../../../src/kit/mod.ts';

export interface Receipt {
  readonly number: number;
  readonly fee: number;
}

export type Fees = Service<unknown, { pay(): Receipt; remind(): void }, { totals(): { count: number; total: number } }>;

interface Edit {
  readonly version?: number;
  /** Top-level code. */
  readonly before?: string;
  /** Properties that replace those of the definition. */
  readonly parts?: string;
  readonly portableParseInt?: true;
}

/** A release whose helper charges this fee. It is long enough for several chunks. */
export function feesRelease(fee: number, { version = 1, before = '', parts = '', ...rules }: Edit = {}): Release {
  const code = `${before}
    const fee = () => ${fee};
    exports.fees = require('aeron-ts/kit').defineService({
      name: 'fees',
      version: ${version},
      state: () => ({ count: 0, total: 0 }),
      commands: {
        pay(state) {
          state.total += fee();
          return { number: ++state.count, fee: fee() };
        },
        remind(state, input, ctx) { ctx.after('1d', 'reminder'); },
      },
      queries: { totals: ({ count, total }) => ({ count, total }) },
      timers: { reminder() {} },
      ${parts}
    }); // ${'padding '.repeat(2000)}`;
  return packRelease({ name: 'fees', version, code, ...rules });
}

/** Checks that each payment was applied once, with the fee that its caller was told. Returns the fees in the order of their use. */
export async function checkReceipts(client: ServiceClient<Fees>, receipts: readonly Receipt[]): Promise<number[]> {
  const sorted = receipts.toSorted((a, b) => a.number - b.number);
  assert.equal(
    sorted.findIndex(({ number }, index) => number !== index + 1),
    -1,
  );
  const total = sorted.reduce((sum, { fee }) => sum + fee, 0);
  assert.deepEqual(await client.totals(), { count: sorted.length, total });
  return sorted.map(({ fee }) => fee).filter((fee, index, fees) => fee !== fees[index - 1]);
}
