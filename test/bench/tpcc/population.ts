import { Draws, LAST_NAMES, lastName } from './draws.ts';
import { batchSize, DISTRICTS, deliveredOrders, infosOf, type Row, type Scale, type TableName } from './schema.ts';

type Entry = { [Name in TableName]: readonly [Name, Row<Name>] }[TableName];

const AT = 1.8e12;
const FIRST_PAYMENT = 1000;
const LETTERS_LENGTH = 65_536;

/** Yields the initial rows of clause 4.3, which are the same in every run: about 500,000 for a warehouse at full scale. */
export function* batches(scale: Scale): Generator<readonly [TableName, object[]]> {
  const open = new Map<TableName, object[]>();
  for (const [table, row] of new Population(scale).entries()) {
    const rows = open.get(table) ?? [];
    open.set(table, rows);
    if (rows.push(row) === batchSize(table)) {
      open.delete(table);
      yield [table, rows];
    }
  }
  yield* open;
}

class Population {
  readonly #scale: Scale;
  readonly #draws = new Draws(1);
  readonly #letters = Buffer.from(Array.from({ length: LETTERS_LENGTH }, () => this.#draws.between(97, 122)));
  #historyId = 0;

  constructor(scale: Scale) {
    this.#scale = scale;
  }

  *entries(): Generator<Entry> {
    const { customers, items, warehouses } = this.#scale;
    const draws = this.#draws;
    const ytd = customers * FIRST_PAYMENT;
    for (let id = 1; id <= items; id++) {
      const [image, price] = [draws.between(1, 10_000), draws.between(100, 10_000)];
      yield ['items', { id, image, name: this.#text(14, 24), price, data: this.#description() }];
    }
    for (let w = 1; w <= warehouses; w++) {
      yield ['warehouses', { id: w, ...this.#office(), ytd: DISTRICTS * ytd }];
      for (let item = 1; item <= items; item++) {
        const [quantity, infos] = [draws.between(10, 100), infosOf(() => this.#text(24))];
        yield ['stock', { w, item, quantity, ...infos, ytd: 0, orders: 0, remotes: 0, data: this.#description() }];
      }
      for (let d = 1; d <= DISTRICTS; d++) {
        yield ['districts', { w, id: d, ...this.#office(), ytd, next: customers + 1 }];
        yield* this.#customers(w, d);
        yield* this.#orders(w, d);
      }
    }
  }

  *#customers(w: number, d: number): Generator<Entry> {
    const draws = this.#draws;
    for (let id = 1; id <= this.#scale.customers; id++) {
      yield [
        'customers',
        {
          w,
          d,
          id,
          first: this.#text(8, 16),
          middle: 'OE',
          last: lastName(id <= LAST_NAMES ? id - 1 : draws.skewed(255, 157, 0, LAST_NAMES - 1)),
          ...this.#address(),
          phone: `${draws.between(1e7, 1e8 - 1)}${draws.between(1e7, 1e8 - 1)}`,
          since: AT,
          credit: draws.happens(10) ? 'BC' : 'GC',
          ceiling: 5_000_000,
          discount: draws.between(0, 5000),
          balance: -FIRST_PAYMENT,
          ytd: FIRST_PAYMENT,
          payments: 1,
          deliveries: 0,
          data: this.#text(300, 500),
        },
      ];
      const data = this.#text(12, 24);
      yield ['history', { id: ++this.#historyId, cw: w, cd: d, c: id, w, d, at: AT, amount: FIRST_PAYMENT, data }];
    }
  }

  *#orders(w: number, d: number): Generator<Entry> {
    const draws = this.#draws;
    const owners: number[] = [];
    for (let c = 1; c <= this.#scale.customers; c++) {
      owners.splice(draws.between(0, owners.length), 0, c);
    }
    for (const [index, c] of owners.entries()) {
      const [o, size] = [index + 1, draws.between(5, 15)];
      const isOpen = o > deliveredOrders(this.#scale);
      yield ['orders', { w, d, id: o, c, at: AT, carrier: isOpen ? null : draws.between(1, 10), size, local: true }];
      if (isOpen) {
        yield ['pending', { w, d, o }];
      }
      for (let number = 1; number <= size; number++) {
        yield [
          'lines',
          {
            w,
            d,
            o,
            number,
            item: draws.between(1, this.#scale.items),
            supplier: w,
            delivered: isOpen ? null : AT,
            quantity: 5,
            amount: isOpen ? draws.between(1, 999_999) : 0,
            info: this.#text(24),
          },
        ];
      }
    }
  }

  #office(): Omit<Row<'warehouses'>, 'id' | 'ytd'> {
    return { name: this.#text(6, 10), ...this.#address(), tax: this.#draws.between(0, 2000) };
  }

  #address(): Record<'street1' | 'street2' | 'city' | 'state' | 'zip', string> {
    const zip = `${this.#draws.between(1000, 9999)}11111`;
    return {
      street1: this.#text(10, 20),
      street2: this.#text(10, 20),
      city: this.#text(10, 20),
      state: this.#text(2),
      zip,
    };
  }

  #description(): string {
    return this.#draws.happens(10) ? `${this.#text(9, 21)}ORIGINAL${this.#text(9, 21)}` : this.#text(26, 50);
  }

  #text(minLength: number, maxLength: number = minLength): string {
    const start = this.#draws.between(0, LETTERS_LENGTH - maxLength);
    return this.#letters.toString('latin1', start, start + this.#draws.between(minLength, maxLength));
  }
}
