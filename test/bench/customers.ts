import { defineService } from 'aeron-ts/kit';

interface Customer {
  readonly id: number;
  readonly name: string;
  readonly balance: number;
  readonly isOpen: boolean;
}

/** A service with a table of rows, whose restart is measured. */
export const customers = defineService({
  name: 'customers',
  state: () => ({ rows: new Map<number, Customer>() }),
  commands: {
    add({ rows }, count: number) {
      for (let id = rows.size, end = id + count; id < end; id++) {
        rows.set(id, { id, name: `customer ${id}`, balance: id + 0.5, isOpen: true });
      }
      return rows.size;
    },
  },
});
