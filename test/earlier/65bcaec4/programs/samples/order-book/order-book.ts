import { type Context, defineService, Rejection, topic } from 'aeron-ts/kit';

export type Side = 'buy' | 'sell';

/** Buys or sells pieces at `price` or a better one. Prices are whole numbers of the smallest step, such as cents. */
export interface NewOrder {
  trader: string;
  side: Side;
  price: number;
  quantity: number;
}

export interface Trade {
  price: number;
  quantity: number;
  buyer: string;
  seller: string;
}

/** The best prices, and how many pieces there are for them. */
export interface Quote {
  bid: { price: number; quantity: number } | undefined;
  ask: { price: number; quantity: number } | undefined;
}

/** What rests in the book for one price. */
interface Level {
  price: number;
  quantity: number;
  /** Numbers of orders, the oldest first. */
  orders: number[];
}

interface Book {
  lastOrder: number;
  orders: Map<number, NewOrder>;
  /** Levels with the best price first: the highest to buy, the lowest to sell. */
  buy: Level[];
  sell: Level[];
  /** Pieces that a trader has bought, less those that were sold. */
  positions: Map<string, number>;
  /** The number of orders that a trader has in the book. */
  resting: Map<string, number>;
}

type BookContext = Context<unknown, { trades: Trade; quotes: Quote }>;

/** The highest price, and the largest quantity. */
const MAX = 1_000_000;
const MAX_ORDERS = 10_000;
const MAX_ORDERS_OF_TRADER = 1000;
/** All other calls wait while an order trades. */
const MAX_TRADES_OF_ORDER = 100;

/** A limit order book: the best price trades first, and at the same price the oldest order. */
export const orderBook = defineService({
  name: 'order-book',
  state: (): Book => ({ lastOrder: 0, orders: new Map(), buy: [], sell: [], positions: new Map(), resting: new Map() }),
  commands: {
    /** Trades what it can at once. The rest stays in the book, until others trade with it, or it is cancelled. */
    place: {
      access: 'client',
      handle(book, input: NewOrder, ctx) {
        const { trader, side, price, quantity } = { ...input };
        if (!isName(trader) || !isWhole(price) || !isWhole(quantity) || (side !== 'buy' && side !== 'sell')) {
          throw new Rejection('INVALID_ORDER', { max: MAX });
        }
        const before = quoteOf(book);
        const order = ++book.lastOrder;
        const left = match(book, { trader, side, price, quantity }, ctx);
        if (left > 0) rest(book, order, { trader, side, price, quantity: left });
        publishQuote(before, book, ctx);
        return { order, traded: quantity - left };
      },
    },
    cancel: {
      access: 'client',
      handle(book, input: { trader: string; order: number }, ctx) {
        const { trader, order } = { ...input };
        const found = book.orders.get(order);
        if (found === undefined || found.trader !== trader) throw new Rejection('UNKNOWN_ORDER');
        const { quantity } = found;
        const before = quoteOf(book);
        take(book, order, quantity);
        publishQuote(before, book, ctx);
        return { quantity };
      },
    },
  },
  queries: {
    quote: { access: 'anyone', handle: (book) => quoteOf(book) },
    position: { access: 'client', handle: (book, trader: string) => book.positions.get(trader) ?? 0 },
  },
  topics: {
    trades: topic<Trade>({ access: 'client', history: 10_000 }),
    // Only the newest quote counts: followers that are too slow miss the others.
    quotes: topic<Quote>({ access: 'anyone', history: 1 }),
  },
});

/** Trades with the other side of the book as far as prices allow. Returns how many pieces are left. */
function match(book: Book, { trader, side, price, quantity }: NewOrder, ctx: BookContext): number {
  const levels = book[side === 'buy' ? 'sell' : 'buy'];
  let left = quantity;
  for (let trades = 0; left > 0 && levels[0] !== undefined && isWithin(price, side, levels[0].price); trades++) {
    if (trades === MAX_TRADES_OF_ORDER) throw new Rejection('TOO_MANY_TRADES', { maxQuantity: quantity - left });
    const [level] = levels;
    const order = level.orders[0]!;
    const resting = book.orders.get(order)!;
    // Nobody trades with themselves. The Rejection also undoes the trades that came before.
    if (resting.trader === trader) throw new Rejection('SELF_TRADE', { order });
    const traded = Math.min(left, resting.quantity);
    const [buyer, seller] = side === 'buy' ? [trader, resting.trader] : [resting.trader, trader];
    add(book.positions, buyer, traded);
    add(book.positions, seller, -traded);
    ctx.publish('trades', { price: level.price, quantity: traded, buyer, seller });
    take(book, order, traded);
    left -= traded;
  }
  return left;
}

/** Puts an order into the book, after those with the same or a better price. */
function rest(book: Book, number: number, order: NewOrder): void {
  if (book.orders.size >= MAX_ORDERS) throw new Rejection('BOOK_FULL', { max: MAX_ORDERS });
  if (add(book.resting, order.trader, 1) > MAX_ORDERS_OF_TRADER) {
    throw new Rejection('TOO_MANY_ORDERS', { max: MAX_ORDERS_OF_TRADER });
  }
  const levels = book[order.side];
  const found = levels.findIndex(({ price }) => isWithin(order.price, order.side, price));
  const index = found < 0 ? levels.length : found;
  if (levels[index]?.price !== order.price) {
    levels.splice(index, 0, { price: order.price, quantity: 0, orders: [] });
  }
  const level = levels[index]!;
  level.quantity += order.quantity;
  level.orders.push(number);
  book.orders.set(number, order);
}

/** Takes pieces out of an order, and the order out of the book when it has none left. */
function take(book: Book, number: number, quantity: number): void {
  const order = book.orders.get(number)!;
  const levels = book[order.side];
  const index = levels.findIndex(({ price }) => price === order.price);
  const level = levels[index]!;
  order.quantity -= quantity;
  level.quantity -= quantity;
  if (order.quantity === 0) {
    add(book.resting, order.trader, -1);
    book.orders.delete(number);
    level.orders.splice(level.orders.indexOf(number), 1);
    if (level.orders.length === 0) levels.splice(index, 1);
  }
}

/** Whether somebody with the limit `limit` would trade at `price`. */
function isWithin(limit: number, side: Side, price: number): boolean {
  return side === 'buy' ? price <= limit : price >= limit;
}

/** Changes the number of a trader, and returns it. A zero takes no room. */
function add(numbers: Map<string, number>, trader: string, change: number): number {
  const number = (numbers.get(trader) ?? 0) + change;
  if (number === 0) numbers.delete(trader);
  else numbers.set(trader, number);
  return number;
}

function isName(value: string): boolean {
  return typeof value === 'string' && value.length > 0 && value.length <= 50;
}

function isWhole(value: number): boolean {
  return Number.isInteger(value) && value > 0 && value <= MAX;
}

function quoteOf({ buy, sell }: Book): Quote {
  const best = (level: Level | undefined) => level && { price: level.price, quantity: level.quantity };
  return { bid: best(buy[0]), ask: best(sell[0]) };
}

/** Tells followers the best prices, if they are not the same as before. */
function publishQuote(before: Quote, book: Book, ctx: BookContext): void {
  const quote = quoteOf(book);
  const isSame = (side: 'bid' | 'ask') =>
    before[side]?.price === quote[side]?.price && before[side]?.quantity === quote[side]?.quantity;
  if (!isSame('bid') || !isSame('ask')) ctx.publish('quotes', quote);
}
