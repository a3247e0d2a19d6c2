/** Trades for some seconds: `node samples/order-book/trader-main.ts ada 20`. Start several with different names. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, Rejection } from 'aeron-ts/kit';
import { members } from './members.ts';
import type { orderBook } from './order-book.ts';

const [trader = 'ada', seconds = '20'] = process.argv.slice(2);
await using book = await connect<typeof orderBook>({ members, service: 'order-book' });

for (const end = Date.now() + 1000 * Number(seconds); Date.now() < end; await sleep(50)) {
  const { bid, ask } = await book.quote();
  const price = (bid ?? ask ?? { price: 100 }).price + Math.round(4 * Math.random() - 2);
  const side = Math.random() < 0.5 ? 'buy' : 'sell';
  try {
    await book.place({ trader, side, price: Math.max(1, price), quantity: Math.ceil(10 * Math.random()) });
  } catch (error) {
    if (!Rejection.is(error) || error.code !== 'SELF_TRADE') throw error;
    // An older order of this trader is in the way.
    await book.cancel({ trader, order: (error as Rejection<{ order: number }>).details.order });
  }
}
console.log(`${trader} has ${await book.position(trader)} pieces`);
