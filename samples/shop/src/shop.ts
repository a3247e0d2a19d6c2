import { defineService, effect, Rejection, table, tableTopic, user } from 'aeron-ts/kit';
import { z } from 'zod';

const HOLD_MS = 120_000;
const MAX_HOLDS = 6;
/** Keeps the result of `seats` below the limit for one result. */
const MAX_SEATS = 1500;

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

const holdSchema = z.object({ seat: z.string(), user: z.string(), until: z.number() });

const initialState = () => ({
  // The seats are few, and every visitor reads all of them, so a Map suits them better than a table.
  seats: new Map([...'ABCDEFGH'].flatMap((row, index) => seatsOf(row, 12, index < 3 ? 6500 : 4000))),
  holds: table(holdSchema, { key: 'seat', indexes: { byUser: ['user', 'until'] } }),
  orders: table(orderSchema, { key: 'id', indexes: { byUser: 'user' } }),
  lastOrder: 0,
});
type State = ReturnType<typeof initialState>;

const seatInput = z.object({ seat: z.string().max(10) });
const pageInput = z.object({ after: z.string().nullish() }).default({});

export const shop = defineService({
  name: 'shop',
  user: user<{ id: string }>(),
  hidden: ['card'],
  // A deploy is refused if the stored data does not match this, or the schemas of the tables.
  stateSchema: z.object({ seats: z.map(z.string(), seatSchema), lastOrder: z.number() }),
  state: initialState,
  // Every write to the table of that name, for the projection.
  topics: { orders: tableTopic<Order>({ access: 'client' }) },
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
    expire: (state, seat: string) => free(state, seat),
  },
  commands: {
    hold: {
      access: 'user',
      input: seatInput,
      output: z.void(),
      handle(state, { seat: id }, ctx) {
        const seat = state.seats.get(id);
        if (seat === undefined) throw new Rejection('NO_SUCH_SEAT');
        if (seat.status !== 'free') throw new Rejection('SEAT_TAKEN');
        const held = state.holds.byUser.count({ prefix: [ctx.user.id] });
        if (held >= MAX_HOLDS) throw new Rejection('TOO_MANY_HOLDS', { max: MAX_HOLDS });
        seat.status = 'held';
        state.holds.insert({ seat: id, user: ctx.user.id, until: ctx.now + HOLD_MS });
        ctx.after(HOLD_MS, 'expire', id, { key: id });
      },
    },
    release: {
      access: 'user',
      input: seatInput,
      output: z.void(),
      handle(state, { seat: id }, ctx) {
        if (state.holds.get(id)?.user !== ctx.user.id) throw new Rejection('NOT_HELD');
        ctx.cancel(id);
        free(state, id);
      },
    },
    /** Orders all seats that the user holds. They stay held until the payment has an outcome, however long that takes. */
    buy: {
      access: 'user',
      input: z.object({ card: z.string().min(1).max(100) }),
      output: orderSchema,
      handle(state, { card }, ctx): Order {
        const seats = state.holds.byUser.range({ prefix: [ctx.user.id] }).map(({ seat }) => seat);
        if (seats.length === 0) throw new Rejection('NOT_HELD');
        for (const seat of seats) {
          state.holds.delete(seat);
          ctx.cancel(seat);
        }
        const amount = seats.reduce((sum, seat) => sum + state.seats.get(seat)!.price, 0);
        // After a restore, a counter would repeat the ids of lost orders, which the provider may have charged.
        const id = Math.max(state.lastOrder + 1, ctx.now);
        state.lastOrder = id;
        const order = state.orders.insert({ id, user: ctx.user.id, seats, amount, status: 'paying', chargeId: null });
        ctx.effect('charge', { order: id, amount, card });
        return order;
      },
    },
    addRow: {
      access: 'operator',
      input: z.object({ row: z.string().regex(/^[A-Z]{1,2}$/), seats: z.int().min(1), price: z.int().min(0).max(1e7) }),
      output: z.void(),
      handle(state, { row, seats, price }) {
        if (state.seats.has(`${row}1`)) throw new Rejection('ROW_EXISTS');
        if (state.seats.size + seats > MAX_SEATS) throw new Rejection('TOO_MANY_SEATS', { max: MAX_SEATS });
        for (const [id, seat] of seatsOf(row, seats, price)) state.seats.set(id, seat);
      },
    },
  },
  outcomes: {
    charge(state, outcome) {
      const order = state.orders.update(outcome.input.order, {
        status: outcome.ok ? 'paid' : 'declined',
        chargeId: outcome.ok ? outcome.result.chargeId : null,
      });
      for (const seat of order.seats) state.seats.get(seat)!.status = outcome.ok ? 'sold' : 'free';
    },
  },
  queries: {
    seats: {
      access: 'anyone',
      input: z.void(),
      output: z.array(seatSchema),
      handle: (state) => [...state.seats.values()],
    },
    myHolds: {
      access: 'user',
      input: z.void(),
      output: z.array(holdSchema),
      handle: (state, _input, ctx) => state.holds.byUser.range({ prefix: [ctx.user.id] }),
    },
    /** The orders of the user, newest first. */
    myOrders: {
      access: 'user',
      input: pageInput,
      output: z.object({ rows: z.array(orderSchema), next: z.string().nullable() }),
      handle: (state, { after }, ctx) =>
        state.orders.byUser.page({ prefix: [ctx.user.id], reverse: true, after, limit: 5 }),
    },
  },
});

function seatsOf(row: string, count: number, price: number): [string, Seat][] {
  return Array.from({ length: count }, (_, index) => {
    const id = `${row}${index + 1}`;
    return [id, { id, row, number: index + 1, price, status: 'free' }];
  });
}

function free(state: State, seat: string): void {
  state.holds.delete(seat);
  state.seats.get(seat)!.status = 'free';
}
