import { writeSync } from 'node:fs';
import { defineService, table } from 'aeron-ts/kit';
import { unguarded } from '../../../src/platform/guard/mod.ts';
import { heap } from '../../../src/threads/heap.ts';
import { addOrder, KEYS, type Order, orderOf, scrambled } from './orders.ts';

const ROWS_IN_AUDIT = 2000;
const orders = table((row: Order) => row, KEYS);

/** Holds the orders with the numbers from `oldest` up to `next`. */
export const orderService = defineService({
  name: 'orders',
  state: () => ({ orders, oldest: 0, next: 0, auditSum: 0 }),
  commands: {
    insert(state, { count, rows }: { count: number; rows: number }): void {
      const { orders, next } = state;
      for (let i = 0; i < count; i++) {
        orders.insert(orderOf(next + i, rows));
      }
      state.next += count;
    },
    /** Replaces the oldest orders by new ones. */
    replace(state, count: number): void {
      const { orders, oldest, next } = state;
      for (let i = 0; i < count; i++) {
        orders.delete(scrambled(oldest + i));
        orders.insert(orderOf(next + i, next - oldest));
      }
      state.oldest += count;
      state.next += count;
    },
    /** Adds the next rows to `auditSum`. It is a command so that every member reads its own pages. */
    audit(state, after: string | null): string | null {
      const { rows, next } = state.orders.page({ after, limit: ROWS_IN_AUDIT });
      state.auditSum = rows.reduce(addOrder, after === null ? 0 : state.auditSum);
      return next;
    },
    /** Prints the bytes of the heap and of the array buffers in the service's thread. */
    printMemory(_state, { id, collects }: { id: number; collects: boolean }): void {
      unguarded(() => {
        if (collects) {
          heap.collect();
          heap.collect(); // It waits until the first one has freed its array buffers.
        }
        const { heapUsed, arrayBuffers } = process.memoryUsage();
        writeSync(1, `MEMORY-${id} ${heapUsed} ${arrayBuffers}\n`);
      });
    },
  },
  queries: {
    summary: ({ orders, auditSum }) => ({
      counts: [orders.size, orders.byOwner.count(), orders.byPrice.count()],
      auditSum,
    }),
  },
});
