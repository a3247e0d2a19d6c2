import { type Context, defineService, type EffectContext, effect, Rejection, table } from 'aeron-ts/kit';
import { z } from 'zod';

const KEEP_MS = 30 * 24 * 3_600_000;
/** A batch of the longest tickets must fit into the 64 KiB of an effect's input. */
const BATCH_SIZE = 25;

const text = z.string().max(500);
const ticketSchema = z.object({ id: z.int(), revision: z.int(), text, closedAt: z.number().nullable() });
export type Ticket = z.infer<typeof ticketSchema>;

const tickets = table(ticketSchema, { key: 'id', indexes: { byClosedAt: 'closedAt' } });

const initialState = () => ({ tickets, lastTicket: 0, isArchiving: false });
type State = ReturnType<typeof initialState>;

/** Support tickets, which move to another database 30 days after they were closed. */
export const helpDesk = defineService({
  name: 'help-desk',
  state: initialState,
  effects: { archive: effect<Ticket[], void>() },
  timers: { archive: (state, _input: undefined, ctx) => archiveBatch(state, ctx) },
  commands: {
    open: {
      access: 'client',
      input: text,
      handle: (state, text) => state.tickets.insert({ id: ++state.lastTicket, revision: 1, text, closedAt: null }),
    },
    edit: {
      access: 'client',
      input: z.object({ id: z.int(), text, isClosed: z.boolean() }),
      handle(state, { id, text, isClosed }, ctx) {
        const ticket = state.tickets.get(id);
        if (ticket === undefined) throw new Rejection('UNKNOWN_TICKET');
        return state.tickets.update(id, { revision: ticket.revision + 1, text, closedAt: isClosed ? ctx.now : null });
      },
    },
    startArchiving: {
      access: 'operator',
      handle: (_state, _input: undefined, ctx) => void ctx.every('1h', 'archive', undefined, { key: 'archive' }),
    },
  },
  outcomes: {
    archive(state, outcome, ctx) {
      state.isArchiving = false;
      if (!outcome.ok) return;
      for (const { id, revision } of outcome.input) {
        if (state.tickets.get(id)?.revision === revision) state.tickets.delete(id);
      }
      archiveBatch(state, ctx);
    },
  },
  queries: {
    ticket: { access: 'client', input: z.int(), handle: (state, id) => state.tickets.get(id) },
  },
});

function archiveBatch(state: State, ctx: Context & EffectContext): void {
  if (state.isArchiving) return;
  const batch = state.tickets.byClosedAt.range({ lt: ctx.now - KEEP_MS, limit: BATCH_SIZE });
  if (batch.length === 0) return;
  ctx.effect('archive', batch);
  state.isArchiving = true;
}
