/** Prints trades and best prices for some seconds: `node samples/order-book/market-main.ts 20`. */
import { connect } from 'aeron-ts/kit';
import { members } from './members.ts';
import type { orderBook, Quote } from './order-book.ts';

const seconds = Number(process.argv[2] ?? 20);
await using market = await connect<typeof orderBook>({ members, service: 'order-book' });
setTimeout(() => market.close(), 1000 * seconds);
await Promise.all([printTrades(), printQuotes()]);

/** Every trade from now on, also those that take place while another member becomes the leader. */
async function printTrades(): Promise<void> {
  for await (const { price, quantity, buyer, seller } of market.follow('trades')) {
    console.log(`${buyer} buys ${quantity} at ${price} from ${seller}`);
  }
}

/** The newest quote, and then each change. What was missed does not matter any more. */
async function printQuotes(): Promise<void> {
  for await (const { bid, ask } of market.follow('quotes', { after: 0, onGap() {} })) {
    console.log(`bid ${shown(bid)}, ask ${shown(ask)}`);
  }
}

function shown(best: Quote['bid']): string {
  return best === undefined ? 'none' : `${best.quantity} at ${best.price}`;
}
