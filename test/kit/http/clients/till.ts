import { defineService, Rejection } from 'aeron-ts/kit';
import { z } from 'zod';

const category = z.object({
  name: z.string(),
  get children() {
    return z.array(category);
  },
});

/** Has the kinds of schemas that the templates lack. */
export const till = defineService({
  name: 'till',
  state: () => ({}),
  commands: {
    pay: {
      input: z.object({ cents: z.number(), note: z.string().optional() }).readonly(),
      output: z.object({ cents: z.number(), atMs: z.int(), note: z.string().optional(), change: z.number() }),
      rejections: { TOO_LOW: z.object({ min: z.number() }), TOO_HIGH: z.object({ max: z.number() }) },
      handle(_state, { cents, note }) {
        if (cents < 0) throw new Rejection('UNDECLARED');
        return { cents, atMs: 1_800_000_000_001, note, change: Math.round(-0.3), addedLater: true };
      },
    },
  },
  queries: {
    greet: {
      input: z.string().max(20),
      output: z.object({ text: z.string() }),
      handle: (_state, name) => ({ text: `hello ${name}` }),
    },
    stock: {
      input: z.void(),
      output: z.object({
        prices: z.map(z.string(), z.number()),
        sizes: z.set(z.int()),
        since: z.date(),
        shelf: z.tuple([z.string(), z.int()]),
        weight: z.number().nullable(),
        categories: z.array(category),
      }),
      handle: () => ({
        prices: new Map([['tea', 123_456_789]]),
        sizes: new Set([2 ** 40]),
        since: new Date(1_800_000_000_001),
        shelf: ['top', 2],
        weight: 16_777_217,
        categories: [{ name: 'drinks', children: [{ name: 'hot', children: [] }] }],
      }),
    },
  },
});
