export interface Order {
  id: number;
  owner: string;
  at: number;
  price: number;
  quantity: number;
  status: string;
}

export const KEYS = { key: 'id', indexes: { byOwner: ['owner', 'at'], byPrice: 'price' } } as const;

const ORDERS_PER_OWNER = 100;
const STATUSES: readonly string[] = ['open', 'paid', 'shipped'];

/** A permutation of the 32-bit integers that looks random. */
export function scrambled(number: number): number {
  const first = Math.imul(number ^ (number >>> 16), 0x85eb_ca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2_ae35);
  return (second ^ (second >>> 16)) >>> 0;
}

export function ownerOf(id: number, rows: number): string {
  return `user-${id % Math.ceil(rows / ORDERS_PER_OWNER)}`;
}

/** Returns the nth order for a table of about `rows` rows. It has a random place in the key and in both indexes. */
export function orderOf(number: number, rows: number): Order {
  const id = scrambled(number);
  return {
    id,
    owner: ownerOf(id, rows),
    at: 1_800_000_000_000 + number,
    price: scrambled(id) % 50_000,
    quantity: 1 + (number % 20),
    status: STATUSES[number % STATUSES.length]!,
  };
}

/** Adds all fields of an order to a checksum that does not depend on the order of the rows. */
export function addOrder(sum: number, { id, owner, at, price, quantity, status }: Order): number {
  return (sum + scrambled(id + at + price * quantity + owner.charCodeAt(owner.length - 1) + status.charCodeAt(0))) | 0;
}

export function parseRows(text: string): number {
  const rows = Number(text);
  if (!Number.isInteger(rows / 10_000) || rows <= 0) {
    throw new Error(`the number of rows is '${text}'; use a multiple of 10000`);
  }
  return rows;
}
