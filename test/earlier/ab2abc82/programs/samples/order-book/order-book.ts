import { type Context, defineService, Rejection, table, topic } from 'aeron-ts/kit';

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

interface Order extends NewOrder {
  id: number;
}

/** The total of the orders at one price, so that a quote need not read them all. */
interface Level {
  side: Side;
  price: number;
  quantity: number;
}

const emptyBook = () => ({
  lastOrder: 0,
  orders: table((order: Order) => order, { key: 'id', indexes: { byPrice: ['side', 'price'], byTrader: 'trader' } }),
  levels: table((level: Level) => level, { key: ['side', 'price'] }),
  /** Pieces that a trader has bought, less those that were sold. */
  positions: new Map<string, number>(),
});

type Book = ReturnType<typeof emptyBook>;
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
  state: emptyBook,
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
        if (left > 0) rest(book, { id: order, trader, side, price, quantity: left });
        publishQuote(before, book, ctx);
        return { order, traded: quantity - left };
      },
    },
    cancel: {
      access: 'client',
      handle(book, input: { trader: string; order: number }, ctx) {
        const { trader, order } = { ...input };
        const found = Number.isInteger(order) ? book.orders.get(order) : undefined;
        if (found === undefined || found.trader !== trader) throw new Rejection('UNKNOWN_ORDER');
        const { quantity } = found;
        const before = quoteOf(book);
        take(book, found, quantity);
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
  let left = quantity;
  for (let trades = 0; left > 0; trades++) {
    const level = bestLevel(book, side === 'buy' ? 'sell' : 'buy');
    if (level === undefined || (side === 'buy' ? level.price > price : level.price < price)) break;
    if (trades === MAX_TRADES_OF_ORDER) throw new Rejection('TOO_MANY_TRADES', { maxQuantity: quantity - left });
    // Equal values of an index are sorted by primary key, so this is the oldest order.
    const resting = book.orders.byPrice.get([level.side, level.price])!;
    // Nobody trades with themselves. The Rejection also undoes the trades that came before.
    if (resting.trader === trader) throw new Rejection('SELF_TRADE', { order: resting.id });
    const traded = Math.min(left, resting.quantity);
    const [buyer, seller] = side === 'buy' ? [trader, resting.trader] : [resting.trader, trader];
    addToPosition(book, buyer, traded);
    addToPosition(book, seller, -traded);
    ctx.publish('trades', { price: level.price, quantity: traded, buyer, seller });
    take(book, resting, traded);
    left -= traded;
  }
  return left;
}

/** The highest price to buy, or the lowest to sell. */
function bestLevel(book: Book, side: Side): Level | undefined {
  return book.levels.range({ prefix: [side], reverse: side === 'buy', limit: 1 })[0];
}

/** Puts an order into the book. */
function rest(book: Book, order: Order): void {
  if (book.orders.size >= MAX_ORDERS) throw new Rejection('BOOK_FULL', { max: MAX_ORDERS });
  if (book.orders.byTrader.count({ prefix: [order.trader] }) >= MAX_ORDERS_OF_TRADER) {
    throw new Rejection('TOO_MANY_ORDERS', { max: MAX_ORDERS_OF_TRADER });
  }
  book.orders.insert(order);
  addToLevel(book, order, order.quantity);
}

/** Takes pieces out of an order, and the order out of the book when it has none left. */
function take(book: Book, order: Order, quantity: number): void {
  if (quantity === order.quantity) book.orders.delete(order.id);
  else book.orders.update(order.id, { quantity: order.quantity - quantity });
  addToLevel(book, order, -quantity);
}

function addToLevel({ levels }: Book, { side, price }: Order, change: number): void {
  const level = levels.get([side, price]);
  if (level === undefined) levels.insert({ side, price, quantity: change });
  else if (level.quantity + change === 0) levels.delete([side, price]);
  else levels.update([side, price], { quantity: level.quantity + change });
}

function addToPosition({ positions }: Book, trader: string, change: number): void {
  const position = (positions.get(trader) ?? 0) + change;
  if (position === 0) positions.delete(trader);
  else positions.set(trader, position);
}

function isName(value: string): boolean {
  return typeof value === 'string' && value.length > 0 && value.length <= 50;
}

function isWhole(value: number): boolean {
  return Number.isInteger(value) && value > 0 && value <= MAX;
}

function quoteOf(book: Book): Quote {
  const shown = (level: Level | undefined) => level && { price: level.price, quantity: level.quantity };
  return { bid: shown(bestLevel(book, 'buy')), ask: shown(bestLevel(book, 'sell')) };
}

/** Tells followers the best prices, if they are not the same as before. */
function publishQuote(before: Quote, book: Book, ctx: BookContext): void {
  const quote = quoteOf(book);
  const isSame = (side: 'bid' | 'ask') =>
    before[side]?.price === quote[side]?.price && before[side]?.quantity === quote[side]?.quantity;
  if (!isSame('bid') || !isSame('ask')) ctx.publish('quotes', quote);
}
