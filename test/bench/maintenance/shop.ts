/** What differs between the releases of the shop. */
export interface Variant {
  readonly fee: number;
  /** Each version after the first rewrites all orders in its migration. */
  readonly version?: number;
  readonly hasThirdIndex?: boolean;
  /** The number of `CHANGES` that the orders have had. It decides the version. */
  readonly changeCount?: number;
  /** Whether those changes are written for aeron-ts 0.6.0, which has no row steps. */
  readonly usesFrom?: boolean;
}

interface Change {
  readonly title: string;
  /** The last fields of the schema afterwards. */
  readonly fields: string;
  readonly convert?: string;
  readonly drops?: string;
  readonly hasThirdIndex?: true;
  readonly addsDefault?: true;
}

const FIRST: Change = { title: '', fields: 'quantity: int, status: z.string()' };
const LAST_FIELDS = 'quantity: z.bigint(), stage: z.string()';

/** Each applies to the result of the one before. */
export const CHANGES: readonly Change[] = [
  { title: 'Add an index', fields: FIRST.fields, hasThirdIndex: true },
  { title: 'Drop an index', fields: FIRST.fields },
  { title: 'Add a field', fields: `${FIRST.fields}, currency: z.string().default('EUR')`, addsDefault: true },
  {
    title: 'Rename a field',
    fields: "quantity: int, stage: z.string(), currency: z.string().default('EUR')",
    convert: '({ status, ...row }) => ({ ...row, stage: status })',
  },
  {
    title: 'Retype a field',
    fields: `${LAST_FIELDS}, currency: z.string().default('EUR')`,
    convert: '(row) => ({ ...row, quantity: BigInt(row.quantity) })',
  },
  { title: 'Remove a field', fields: LAST_FIELDS, convert: '({ currency, ...row }) => row', drops: 'orders.currency' },
];

/** Returns the version, `migrate` and `drops`, with only the last step. */
function migrationOf({ version, changeCount = 0, usesFrom = false }: Variant): string {
  const wholeStep = (convert: string): string => `(old) => ({ ...old, orders: orders.from(old.orders, ${convert}) })`;
  if (version !== undefined && version > 1) {
    return `version: ${version}, migrate: { ${version - 1}: ${wholeStep(`(row) => ({ ...row, status: 'v${version}' })`)} }, drops: { ${version - 1}: ['orders.status'] }`;
  }
  const steps = CHANGES.slice(0, changeCount).filter(
    ({ convert, addsDefault }) => convert || (usesFrom && addsDefault),
  );
  const { convert = '(row) => row', drops } = steps.at(-1) ?? {};
  const step = usesFrom ? wholeStep(convert) : `{ orders: ${convert} }`;
  const from = steps.length;
  return from === 0
    ? 'version: 1'
    : `version: ${from + 1}, migrate: { ${from}: ${step} }, drops: { ${from}: [${drops ? `'${drops}'` : ''}] }`;
}

/** Returns the source of a service with short rows in random order, long rows, timers and a slow query. */
export function shopSource(variant: Variant): string {
  const change = CHANGES[(variant.changeCount ?? 0) - 1] ?? FIRST;
  const { fee, hasThirdIndex = change.hasThirdIndex } = variant;
  return `import { defineService, table } from 'aeron-ts/kit';
    import * as z from 'zod';
    const int = z.number().int();
    const orders = table(z.object({ id: int, owner: z.string(), at: int, price: int, ${change.fields} }), {
      key: 'id',
      indexes: { byOwner: ['owner', 'at'], byPrice: 'price', ${hasThirdIndex ? "byTime: 'at'" : ''} },
    });
    const notes = table(z.object({ id: int, text: z.string() }), { key: 'id' });
    const idOf = (number) => Math.imul(number, 0x9e3779b1) >>> 0;
    export const shop = defineService({
      name: 'shop',
      ${migrationOf(variant)},
      limits: { maxStateLength: 2 ** 33 },
      state: () => ({ orders, notes, sold: 0 }),
      commands: {
        fill({ orders }, count) {
          for (let number = orders.size; count-- > 0; number++) {
            const id = idOf(number);
            orders.insert({ id, owner: 'user-' + (id % 50000), at: 1.8e12 + number, price: id % 49999, quantity: 1, status: 'open' });
          }
        },
        note: ({ notes }, text) => void notes.insert({ id: notes.size, text }),
        remind(_state, count, ctx) {
          while (count-- > 0) ctx.after('30d', 'expire', count);
        },
        sell(state, _input, ctx) {
          const id = idOf(Math.floor(ctx.random() * state.orders.size));
          let { quantity } = state.orders.get(id);
          state.orders.update(id, { quantity: ++quantity });
          return ++state.sold + ${fee};
        },
      },
      timers: { expire() {} },
      queries: {
        /** The quantities exceed the number of orders by what was sold. */
        audit({ orders, sold }) {
          let quantity = 0;
          for (const order of orders) quantity += Number(order.quantity);
          return quantity - orders.size - sold;
        },
        sizes: ({ orders, notes, sold }) => ({ orders: orders.size, notes: notes.size, sold }),
      },
    });`;
}
