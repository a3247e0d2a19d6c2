import { packRelease, type Release } from '../../../src/kit/code/release/mod.ts';

export interface OrdersEdit {
  readonly version?: number;
  /** The options of the table. */
  readonly options?: string;
  /** The condition under which the schema refuses `row.qty`. */
  readonly refuses?: string;
  /** The fields of the state. */
  readonly fields?: string;
  /** Further properties of the definition. */
  readonly parts?: string;
}

export const BY_OWNER = "key: 'id', indexes: { byOwner: 'owner' }";

/** A release with a table. Its command `run` calls a method in the state, as in `run(['orders.byOwner.count'])`. */
export function ordersRelease({
  version = 1,
  options = "key: 'id'",
  refuses = 'false',
  fields = 'orders',
  parts = '',
}: OrdersEdit = {}): Release {
  const code = `const { defineService, table } = require('aeron-ts/kit');
    const validate = (row) => ${refuses} ? { issues: [{ path: ['qty'], message: 'is ' + row.qty }] } : { value: row };
    const Order = { '~standard': { version: 1, validate } };
    const orders = table(Order, { ${options} });
    exports.fees = defineService({
      name: 'fees',
      version: ${version},
      state: () => ({ count: 0, total: 0, ${fields} }),
      commands: {
        fill(state, [from, to]) {
          for (let id = from; id < to; id++) state.orders.insert({ id, owner: 'user' + id % 2, qty: 1, note: 'n'.repeat(100) });
        },
        lengthen: (state, [id, length]) => void state.orders.update(id, { note: 'n'.repeat(length) }),
        run(state, [path, ...given]) {
          const steps = path.split('.');
          const method = steps.pop();
          return steps.reduce((value, step) => value[step], state)[method](...given);
        },
      },
      ${parts}
    });`;
  return packRelease({ name: 'fees', version, code });
}
