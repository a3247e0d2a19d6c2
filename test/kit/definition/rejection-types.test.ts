import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { z } from 'zod';
import { rejectionsOutOfStep } from '../../../scripts/check/error-codes.ts';
import { REJECTION_CODES } from '../../../scripts/generate/rejections.ts';
import { CallError, definePart, defineService, mergeParts, Rejection, table } from '../../../src/kit/mod.ts';
import type { useCommand } from '../../../src/kit/react/mod.ts';
import type { HttpClient, RejectionOf } from '../../../src/kit/remote/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';

const Seat = z.object({ id: z.string(), price: z.number() });
const base = { name: 'shop', state: () => ({ seats: table(Seat, { key: 'id' }) }) };
const NO_SUCH_SEAT = z.string();

const shop = defineService({
  ...base,
  ...mergeParts(
    definePart(base, {
      commands: {
        add: { input: Seat, handle: (state, seat) => state.seats.insert(seat) },
        reprice: (state, id: string) => state.seats.update(id, { price: 1 }),
        buy: {
          input: z.object({ id: z.string(), offer: z.number() }),
          rejections: { TOO_LOW: z.object({ price: z.number() }), NO_SUCH_SEAT },
          handle(state, { id, offer }, ctx) {
            const price = state.seats.get(id)?.price ?? 0;
            throw offer < price ? new Rejection('TOO_LOW', { price }) : new Rejection('UNDECLARED', ctx.now);
          },
        },
      },
    }),
    definePart(base, {
      queries: {
        list: {
          input: z.string(),
          rejections: { CLOSED: z.undefined() },
          handle: (state, after) => state.seats.page({ after, limit: 1 }),
        },
      },
    }),
  ),
});

const guarded = defineService({
  name: 'guarded',
  state: () => ({}),
  commands: {
    leave: {
      access: 'user',
      rejections: { IN_DEBT: z.bigint() },
      handle: (_state, _input: undefined, ctx) => ctx.user.id,
    },
  },
});

type Same<A, B> = [A, B] extends [B, A] ? true : false;
type BuiltIn = 'DUPLICATE_KEY' | 'INVALID_CURSOR' | 'INVALID_INPUT' | 'ROW_NOT_FOUND';

true satisfies Same<RejectionOf<typeof shop>['code'], BuiltIn | 'TOO_LOW' | 'NO_SUCH_SEAT' | 'CLOSED'>;
true satisfies Same<RejectionOf<typeof shop, 'list' | 'add'>['code'], BuiltIn | 'CLOSED'>;
true satisfies Same<RejectionOf<typeof shop, 'reprice'>['code'], BuiltIn>;
true satisfies Same<Extract<RejectionOf<typeof guarded>, { code: 'IN_DEBT' }>['details'], bigint>;

/** Checked by the compiler only. */
void (({ error }: ReturnType<typeof useCommand<HttpClient<typeof shop>, 'buy'>>) => {
  if (Rejection.isOf<typeof shop, 'buy'>(error)) {
    // @ts-expect-error the code is misspelled
    void (error.code === 'TO_LOW');
    // @ts-expect-error it is that of another call
    void (error.code === 'CLOSED');
    // @ts-expect-error the details are those of another code
    void (error.code === 'NO_SUCH_SEAT' && error.details.price);
    // @ts-expect-error a path is text
    void (error.code === 'INVALID_INPUT' && error.details[0]?.path.join());
  } else {
    error?.message satisfies string | undefined;
  }
  // @ts-expect-error the service has no such call
  Rejection.isOf<typeof shop, 'by'>(error);
  Rejection.is<number>(error, 'ANY_CODE');
});

describe('typed rejections', () => {
  const mock = mockCluster(shop);
  mock.add({ id: 'A1', price: 5 });

  function explained(call: () => unknown): string {
    try {
      call();
    } catch (error) {
      assert(Rejection.isOf<typeof shop>(error));
      switch (error.code) {
        case 'TOO_LOW':
          return `costs ${error.details.price.toFixed(2)}`;
        case 'INVALID_INPUT':
          return error.details.map(({ path, message }) => `${path.toUpperCase()}: ${message.slice(0, 7)}`).join();
        case 'DUPLICATE_KEY':
        case 'INVALID_CURSOR':
        case 'ROW_NOT_FOUND':
          return `${error.code} ${error.details.table}.${error.details.fields.join()}`;
        default:
          return `other ${error.code}`;
      }
    }
    return assert.fail('the call was not rejected');
  }

  it('have the details that their types say', () => {
    const calls = [
      () => mock.buy({ id: 'A1', offer: 4 }),
      () => mock.call('add', { id: 'A2' }),
      () => mock.add({ id: 'A1', price: 6 }),
      () => mock.list('no cursor'),
      () => mock.reprice('B1'),
    ];
    assert.deepEqual(calls.map(explained), [
      'costs 5.00',
      'PRICE: Invalid',
      'DUPLICATE_KEY seats.id',
      'INVALID_CURSOR seats.id',
      'ROW_NOT_FOUND seats.id',
    ]);
  });

  it('include undeclared codes at run time, and no other errors', () => {
    assert.equal(
      explained(() => mock.buy({ id: 'A1', offer: 5 })),
      'other UNDECLARED',
    );
    assert(!Rejection.isOf<typeof shop>(new CallError('TOO_LOW', '', { outcome: 'unknown' })));
  });
});

it('the check of built-in rejections finds those that the page of errors lacks, or has in excess', () => {
  const [first, ...rest] = REJECTION_CODES;
  const files = [
    { path: 'a.ts', text: rest.map((code) => `throw new Rejection('${code}');`).join('\n') },
    { path: 'b.ts', text: "throw store.rejection(\n  'TOO_OLD', index); throw new Rejection<number>('TOO_NEW', 1);" },
  ];
  assert.deepEqual(rejectionsOutOfStep(files), [
    'b.ts: add TOO_OLD to scripts/generate/rejections.ts',
    'b.ts: add TOO_NEW to scripts/generate/rejections.ts',
    `nothing throws ${first}: remove it from scripts/generate/rejections.ts`,
  ]);
});
