import type { Order } from './orders.ts';

export const RANGE_LENGTH = 50;

/** Orders with two indexes. Each method is one transaction; those that read rows return their `addOrder` checksum. */
export interface Store {
  get(id: number): number;
  insert(order: Order): void;
  setQuantity(id: number, quantity: number): void;
  setPrice(id: number, price: number): void;
  /** Reads the owner's first orders. */
  range(owner: string): number;
  count(owner: string): number;
  scan(): number;
  /** Indexes the status and the price, and returns the number of open orders. */
  buildIndex(): number;
  /** Takes a snapshot in memory. The result loads it, and returns the number of rows. */
  save(): () => number;
}
