import { defineService, effect, Rejection, topic, topicCursor, user } from 'aeron-ts/kit';
import { z } from 'zod';

const HOLD_MS = 120_000;
const MAX_HOLDS = 6;
/** Keeps the result of `seats` below the limit for one result. */
const MAX_SEATS = 1500;
const PAGE_SIZE = 100;

const seatSchema = z.object({
  id: z.string(),
  row: z.string(),
  number: z.number(),
  /** In cents. */
  price: z.number(),
  status: z.enum(['free', 'held', 'sold']),
});
export type Seat = z.infer<typeof seatSchema>;

const orderSchema = z.object({
  id: z.number(),
  user: z.string(),
  seats: z.array(z.string()),
  /** In cents. */
  amount: z.number(),
  status: z.enum(['paying', 'paid', 'declined']),
  chargeId: z.string().nullable(),
});
export type Order = z.infer<typeof orderSchema>;

export interface Charge {
  order: number;
  amount: number;
  /** A token from the payment provider. Card numbers do not belong in the log. */
  card: string;
}

/** A deploy is refused if the stored data does not match. */
const stateSchema = z.object({
  seats: z.map(z.string(), seatSchema),
  /** The seats that each user holds, and until when. */
  holds: z.map(z.string(), z.map(z.string(), z.number())),
  orders: z.map(z.number(), orderSchema),
  orderIds: z.map(z.string(), z.array(z.number())),
});
type State = z.infer<typeof stateSchema>;

const seatId = z.string().max(10);

export const shop = defineService({
  name: 'shop',
  user: user<{ id: string }>(),
  hidden: ['card'],
  stateSchema,
  state: (): State => ({
    seats: new Map([...'ABCDEFGH'].flatMap((row, index) => seatsOf(row, 12, index < 3 ? 6500 : 4000))),
    holds: new Map(),
    orders: new Map(),
    orderIds: new Map(),
  }),
  topics: { orders: topic<Order>({ access: 'client', history: 10_000 }) },
  effects: {
    charge: effect<Charge, { chargeId: string }>({
      timeout: '3s',
      attempts: 500,
      backoff: '250ms',
      maxBackoff: '4s',
      concurrency: 200,
    }),
  },
  timers: {
    expire: (state, { holder, seat }: { holder: string; seat: string }) => free(state, holder, seat),
  },
  commands: {
    hold: {
      access: 'user',
      input: seatId,
      handle(state, id, ctx) {
        const seat = state.seats.get(id);
        if (seat === undefined) throw new Rejection('NO_SUCH_SEAT');
        if (seat.status !== 'free') throw new Rejection('SEAT_TAKEN');
        if (!state.holds.has(ctx.user.id)) state.holds.set(ctx.user.id, new Map());
        const holds = state.holds.get(ctx.user.id)!;
        if (holds.size >= MAX_HOLDS) throw new Rejection('TOO_MANY_HOLDS', { max: MAX_HOLDS });
        seat.status = 'held';
        holds.set(id, ctx.now + HOLD_MS);
        ctx.after(HOLD_MS, 'expire', { holder: ctx.user.id, seat: id }, { key: id });
      },
    },
    release: {
      access: 'user',
      input: seatId,
      handle(state, id, ctx) {
        if (!state.holds.get(ctx.user.id)?.has(id)) throw new Rejection('NOT_HELD');
        ctx.cancel(id);
        free(state, ctx.user.id, id);
      },
    },
    /** Orders all seats that the user holds. They stay held until the payment has an outcome, however long that takes. */
    buy: {
      access: 'user',
      input: z.object({ card: z.string().min(1).max(100) }),
      handle(state, { card }, ctx): Order {
        const buyer = ctx.user.id;
        const seats = [...(state.holds.get(buyer)?.keys() ?? [])];
        if (seats.length === 0) throw new Rejection('NOT_HELD');
        state.holds.delete(buyer);
        for (const seat of seats) ctx.cancel(seat);
        const amount = seats.reduce((sum, seat) => sum + state.seats.get(seat)!.price, 0);
        const order: Order = {
          id: state.orders.size + 1,
          user: buyer,
          seats,
          amount,
          status: 'paying',
          chargeId: null,
        };
        state.orders.set(order.id, order);
        state.orderIds.set(buyer, [order.id, ...(state.orderIds.get(buyer) ?? [])].slice(0, PAGE_SIZE));
        ctx.effect('charge', { order: order.id, amount, card });
        ctx.publish('orders', order);
        return order;
      },
    },
    addRow: {
      access: 'operator',
      input: z.object({ row: z.string().regex(/^[A-Z]{1,2}$/), seats: z.int().min(1), price: z.int().min(0).max(1e7) }),
      handle(state, { row, seats, price }) {
        if (state.seats.has(`${row}1`)) throw new Rejection('ROW_EXISTS');
        if (state.seats.size + seats > MAX_SEATS) throw new Rejection('TOO_MANY_SEATS', { max: MAX_SEATS });
        for (const [id, seat] of seatsOf(row, seats, price)) state.seats.set(id, seat);
      },
    },
  },
  outcomes: {
    charge(state, outcome, ctx) {
      const order = state.orders.get(outcome.input.order)!;
      order.status = outcome.ok ? 'paid' : 'declined';
      order.chargeId = outcome.ok ? outcome.result.chargeId : null;
      for (const seat of order.seats) state.seats.get(seat)!.status = outcome.ok ? 'sold' : 'free';
      ctx.publish('orders', order);
    },
  },
  queries: {
    seats: { access: 'anyone', handle: (state) => [...state.seats.values()] },
    myHolds: {
      access: 'user',
      handle: (state, _input: undefined, ctx) =>
        [...(state.holds.get(ctx.user.id) ?? [])].map(([seat, until]) => ({ seat, until })),
    },
    /** The latest orders of the user, newest first. */
    myOrders: {
      access: 'user',
      handle: (state, _input: undefined, ctx) =>
        (state.orderIds.get(ctx.user.id) ?? []).map((id) => state.orders.get(id)!),
    },
    /** The orders after an id, for the projection. */
    orderPage: {
      access: 'client',
      input: z.int().min(0).default(0),
      handle(state, after, ctx) {
        const last = Math.min(after + PAGE_SIZE, state.orders.size);
        const rows = Array.from({ length: last - after }, (_, index) => state.orders.get(after + index + 1)!);
        return { rows, next: last < state.orders.size ? last : undefined, cursor: topicCursor(ctx, 'orders') };
      },
    },
  },
});

function seatsOf(row: string, count: number, price: number): [string, Seat][] {
  return Array.from({ length: count }, (_, index) => {
    const id = `${row}${index + 1}`;
    return [id, { id, row, number: index + 1, price, status: 'free' }];
  });
}

function free(state: State, holder: string, seat: string): void {
  const holds = state.holds.get(holder)!;
  holds.delete(seat);
  if (holds.size === 0) state.holds.delete(holder);
  state.seats.get(seat)!.status = 'free';
}
