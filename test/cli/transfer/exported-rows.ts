import { z } from 'zod';

const Typed = z.object({
  id: z.string(),
  name: z.string(),
  note: z.string().nullish(),
  days: z.number().nullable().default(30),
  cents: z.bigint().optional(),
  at: z.date().optional(),
  any: z.unknown().optional(),
  pictures: z.array(z.instanceof(Uint8Array)).optional(),
});

/** Text that later versions can also read as something else. */
const TEXTS = [
  ...[
    '',
    ' ',
    '007',
    '42',
    '1,5',
    '1,234.5',
    't',
    'null',
    'NULL',
    'NaN',
    "'42",
    '=A1',
    'a;-b',
    '1.23457E+15',
    '\\x00',
    '{a,b}',
    '{}',
  ],
  ...[
    '[1e300]',
    '{"$ref":1}',
    '{"a":1,"a":2}',
    '31/01/2026',
    '2026-01-31 18:00:00+00',
    '2026-01-31T18:00:00.123456Z',
    'a\r\n"b"',
  ],
];
const VALUES = [
  null,
  1.234,
  -0,
  Number.NaN,
  1e300,
  5n,
  true,
  new Date(0),
  new Map([['k', new Set([1])]]),
  { $a: [[null], undefined] },
];

const ROWS = [
  ...TEXTS.map((text) => ({ name: text, note: text, days: 1.5 })),
  ...[...TEXTS, ...VALUES].map((any) => ({ name: 'a', days: 0, any })),
  { name: '', days: 1 },
  {
    name: 'a',
    note: null,
    days: null,
    cents: -5n,
    at: new Date('2026-01-31T18:00:00.123Z'),
    pictures: [Uint8Array.of(0, 255)],
  },
].map((row, i) => ({ id: `${100 + i}`, ...row }));

/** The tables whose exports are in `test/earlier/ab2abc82/exports`, by the name of their files. */
export const EXPORTED = {
  typed: { schema: Typed, rows: ROWS },
  untyped: { schema: (row: object): object => row, rows: ROWS },
};
