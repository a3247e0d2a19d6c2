import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type EffectsOf, Rejection } from 'aeron-ts/kit';
import { mockCluster, simulate } from 'aeron-ts/kit/testing';
import { shop } from './shop.ts';

process.env['TZ'] = 'UTC'; // A release runs in UTC.

const ada = { user: { id: 'ada' } };
const bob = { user: { id: 'bob' } };
const effects: EffectsOf<typeof shop> = {
  charge({ card }, { key }) {
    if (card === 'declined') throw new Rejection('CARD_DECLINED');
    return { chargeId: key };
  },
};

describe('The shop', () => {
  it('holds a seat for one user, for two minutes', () => {
    const tickets = mockCluster(shop);
    assert.throws(() => tickets.hold({ seat: 'A1' }, { user: null }), { code: 'UNAUTHENTICATED' });
    tickets.hold({ seat: 'A1' }, ada);
    assert.throws(() => tickets.hold({ seat: 'A1' }, bob), { code: 'SEAT_TAKEN' });
    assert.throws(() => tickets.release({ seat: 'A1' }, bob), { code: 'NOT_HELD' });
    tickets.advance('2m');
    tickets.hold({ seat: 'A1' }, bob);
    assert.deepEqual(tickets.myHolds(undefined, ada), []);
  });

  it('keeps seats until their payment has an outcome', async () => {
    const tickets = mockCluster(shop, { effects });
    const statuses = () => ['A1', 'A2'].map((seat) => tickets.state.seats.get(seat)?.status);
    tickets.hold({ seat: 'A1' }, ada);
    tickets.buy({ card: 'visa' }, ada);
    tickets.hold({ seat: 'A2' }, bob);
    tickets.buy({ card: 'declined' }, bob);
    tickets.advance('1h');
    assert.deepEqual(statuses(), ['held', 'held']);
    await tickets.runEffects();
    assert.deepEqual(statuses(), ['sold', 'free']);
  });

  it('lists the orders of a user in pages, newest first', () => {
    const tickets = mockCluster(shop);
    for (let number = 1; number <= 8; number++) {
      const buyer = number === 4 ? bob : ada;
      tickets.hold({ seat: `A${number}` }, buyer);
      tickets.buy({ card: 'visa' }, buyer);
    }
    const first = tickets.myOrders({}, ada);
    const second = tickets.myOrders({ after: first.next }, ada);
    const seats = [...first.rows, ...second.rows].flatMap((order) => order.seats);
    assert.deepEqual([seats.join(' '), second.next], ['A8 A7 A6 A5 A3 A2 A1', null]);
    assert.throws(() => tickets.myOrders({ after: first.next }, bob), { code: 'INVALID_CURSOR' });
  });

  it('sells no seat twice when the leader fails', () =>
    simulate(shop, {
      // More seeds, steps and kinds of faults find more, and take longer.
      seeds: 1,
      steps: 4,
      faults: ['kill'],
      effects,
      async workload(tickets, draw) {
        const buyer = draw.pick([ada, bob]);
        await tickets.hold({ seat: `A${draw.between(1, 5)}` }, buyer);
        await tickets.buy({ card: draw.pick(['visa', 'declined']) }, buyer);
      },
      invariant({ orders }) {
        const seats = [...orders].flatMap((order) => (order.status === 'declined' ? [] : order.seats));
        return new Set(seats).size === seats.length;
      },
    }));
});
