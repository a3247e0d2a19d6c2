import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { mockCluster, simulate } from 'aeron-ts/kit/testing';
import { orderBook, type Side, type Trade } from './order-book.ts';

describe('The order book', () => {
  it('trades at the best price first, and at the same price with the oldest order', () => {
    const book = mockCluster(orderBook);
    book.place({ trader: 'ada', side: 'sell', price: 102, quantity: 5 });
    book.place({ trader: 'bob', side: 'sell', price: 101, quantity: 5 });
    book.place({ trader: 'eve', side: 'sell', price: 101, quantity: 5 });
    assert.deepEqual(book.place({ trader: 'dan', side: 'buy', price: 102, quantity: 12 }), { order: 4, traded: 12 });
    assert.deepEqual(book.published('trades'), [
      { price: 101, quantity: 5, buyer: 'dan', seller: 'bob' },
      { price: 101, quantity: 5, buyer: 'dan', seller: 'eve' },
      { price: 102, quantity: 2, buyer: 'dan', seller: 'ada' },
    ]);
    assert.deepEqual(book.quote(), { bid: undefined, ask: { price: 102, quantity: 3 } });
  });

  it('sells to the highest bid first, and at the same price to the oldest', () => {
    const book = mockCluster(orderBook);
    book.place({ trader: 'ada', side: 'buy', price: 99, quantity: 1 });
    book.place({ trader: 'eve', side: 'buy', price: 100, quantity: 1 });
    book.place({ trader: 'bob', side: 'buy', price: 100, quantity: 1 });
    assert.deepEqual(book.quote().bid, { price: 100, quantity: 2 });
    book.place({ trader: 'dan', side: 'sell', price: 99, quantity: 3 });
    const buyers = book.published('trades').map((trade) => (trade as Trade).buyer);
    assert.deepEqual(buyers, ['eve', 'bob', 'ada']);
  });

  it('keeps what did not trade, until it is cancelled', () => {
    const book = mockCluster(orderBook);
    book.place({ trader: 'ada', side: 'sell', price: 100, quantity: 3 });
    assert.deepEqual(book.place({ trader: 'bob', side: 'buy', price: 101, quantity: 5 }), { order: 2, traded: 3 });
    assert.deepEqual(book.published('quotes'), [{ bid: { price: 101, quantity: 2 }, ask: undefined }]);
    assert.throws(() => book.cancel({ trader: 'ada', order: 2 }), { code: 'UNKNOWN_ORDER' });
    assert.deepEqual(book.cancel({ trader: 'bob', order: 2 }), { quantity: 2 });
    assert.deepEqual(book.published('quotes'), [{ bid: undefined, ask: undefined }]);
    assert.deepEqual([book.position('ada'), book.position('bob')], [-3, 3]);
  });

  it('rejects an order that would trade with one of the same trader, and undoes its other trades', () => {
    const book = mockCluster(orderBook);
    book.place({ trader: 'ada', side: 'sell', price: 100, quantity: 1 });
    book.place({ trader: 'bob', side: 'sell', price: 101, quantity: 1 });
    const order = { trader: 'bob', side: 'buy', price: 101, quantity: 2 } as const;
    assert.throws(() => book.place(order), { code: 'SELF_TRADE', details: { order: 2 } });
    assert.deepEqual(book.published('trades'), []);
    assert.deepEqual(book.quote().ask, { price: 100, quantity: 1 });
  });

  it('rejects orders without a trader, a price or a quantity', () => {
    const book = mockCluster(orderBook);
    for (const wrong of [
      { trader: '' },
      { price: 0 },
      { price: 1.5 },
      { quantity: -1 },
      { quantity: 1e9 },
      { side: 'orders' as Side },
    ]) {
      const order = { trader: 'ada', side: 'buy', price: 1, quantity: 1, ...wrong } as const;
      assert.throws(() => book.place(order), { code: 'INVALID_ORDER' });
    }
    assert.throws(() => book.call('place', null), { code: 'INVALID_ORDER' });
    assert.throws(() => book.call('cancel', null), { code: 'UNKNOWN_ORDER' });
  });

  it('limits the orders of a trader, and the trades of an order', () => {
    const book = mockCluster(orderBook);
    const sell = () => book.place({ trader: 'ada', side: 'sell', price: 100, quantity: 1 });
    const buy = (quantity: number) => book.place({ trader: 'bob', side: 'buy', price: 100, quantity });
    for (let orders = 0; orders < 1000; orders++) sell();
    assert.throws(sell, { code: 'TOO_MANY_ORDERS' });
    assert.throws(() => buy(101), { code: 'TOO_MANY_TRADES', details: { maxQuantity: 100 } });
    assert.equal(buy(100).traded, 100);
    assert.equal(sell().traded, 0);
  });

  it('is never crossed, and what was bought was sold, whichever members fail', () =>
    simulate(orderBook, {
      // More seeds find more, and take longer.
      seeds: 1,
      workload: async (book, draw) => {
        const trader = draw.pick(['ada', 'bob', 'eve']);
        const side = draw.pick<Side>(['buy', 'sell']);
        const { order, traded } = await book.place({
          trader,
          side,
          price: draw.between(95, 105),
          quantity: draw.between(1, 10),
        });
        if (traded === 0 && draw.chance(0.3)) await book.cancel({ trader, order });
      },
      invariant: ({ orders, levels, positions }) => {
        const [ask] = levels.range({ prefix: ['sell'], limit: 1 });
        assert.equal(levels.count({ prefix: ['buy'], gte: ask?.price ?? Infinity }), 0, 'the book is crossed');
        assert.equal(sum(positions.values()), 0, 'more was bought than sold');
        assert.equal(
          sum([...levels].map(({ quantity }) => quantity)),
          sum([...orders].map(({ quantity }) => quantity)),
        );
      },
    }));
});

function sum(numbers: Iterable<number>): number {
  return [...numbers].reduce((total, number) => total + number, 0);
}
