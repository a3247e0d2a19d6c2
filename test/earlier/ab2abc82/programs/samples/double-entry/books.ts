import { type Context, defineService, Rejection, topic } from 'aeron-ts/kit';
import { z } from 'zod';

const MAX_ACCOUNTS = 1_000_000;
const MAX_HOLDS = 500_000;
const HOLD_TIME = '7d';

const name = z.string().regex(/^[\w:.-]{1,64}$/);
/** Amounts are whole numbers of the smallest unit, such as cents. */
const amount = z
  .bigint()
  .min(1n)
  .max(10n ** 18n);
const transfer = z
  .object({ from: name, to: name, amount, reference: z.string().max(100) })
  .refine(({ from, to }) => from !== to, 'from and to must be different accounts');

export type Transfer = z.infer<typeof transfer>;

/** A line of the journal. Its number is also the number of its message in the topic. */
export interface Entry extends Transfer {
  number: number;
  at: Date;
}

interface Account {
  currency: string;
  /** An external account stands for the world outside, such as a bank, and may go below zero. */
  isExternal: boolean;
  balance: bigint;
  /** The part of the balance that holds have reserved. */
  held: bigint;
}

interface State {
  accounts: Map<string, Account>;
  holds: Map<number, Transfer>;
  lastHold: number;
  lastEntry: number;
}

/** A double-entry ledger: money only moves between accounts, so the balances of a currency add up to zero. */
export const books = defineService({
  name: 'books',
  state: (): State => ({ accounts: new Map(), holds: new Map(), lastHold: 0, lastEntry: 0 }),
  timers: {
    expire: (state, hold: number) => void takeHold(state, hold),
  },
  commands: {
    /** Opens an account. Opening it again on the same terms changes nothing. */
    open: {
      access: 'client',
      input: z.object({
        account: name,
        currency: z.string().regex(/^[A-Z]{3}$/),
        isExternal: z.boolean().default(false),
      }),
      handle(state, { account, currency, isExternal }) {
        const known = state.accounts.get(account);
        if (known === undefined) {
          if (state.accounts.size >= MAX_ACCOUNTS) throw new Rejection('TOO_MANY_ACCOUNTS', { max: MAX_ACCOUNTS });
          state.accounts.set(account, { currency, isExternal, balance: 0n, held: 0n });
        } else if (known.currency !== currency || known.isExternal !== isExternal) {
          throw new Rejection('ACCOUNT_EXISTS', { account });
        }
      },
    },
    /** Books all transfers, or none: a rejection undoes the earlier ones. Returns the numbers of their entries. */
    post: {
      access: 'client',
      input: z.array(transfer).min(1).max(100),
      handle: (state, transfers, ctx) => transfers.map((each) => book(state, each, ctx)),
    },
    /** Reserves money for a transfer, until it is captured or released, or expires. */
    hold: {
      access: 'client',
      input: transfer,
      handle(state, transfer, ctx) {
        if (state.holds.size >= MAX_HOLDS) throw new Rejection('TOO_MANY_HOLDS', { max: MAX_HOLDS });
        accountsFor(state, transfer).payer.held += transfer.amount;
        const hold = ++state.lastHold;
        state.holds.set(hold, transfer);
        ctx.after(HOLD_TIME, 'expire', hold, { key: `hold ${hold}` });
        return { hold };
      },
    },
    /** Books a hold, or a part of it, and frees the rest. Returns the number of the entry. */
    capture: {
      access: 'client',
      input: z.object({ hold: z.int(), amount }),
      handle(state, { hold, amount }, ctx) {
        const held = takeHold(state, hold);
        if (amount > held.amount) throw new Rejection('MORE_THAN_HELD', { held: held.amount });
        ctx.cancel(`hold ${hold}`);
        return book(state, { ...held, amount }, ctx);
      },
    },
    release: {
      access: 'client',
      input: z.object({ hold: z.int() }),
      handle(state, { hold }, ctx) {
        takeHold(state, hold);
        ctx.cancel(`hold ${hold}`);
      },
    },
  },
  queries: {
    account: { access: 'client', input: name, handle: (state, account) => accountOf(state, account) },
  },
  topics: { journal: topic<Entry>({ access: 'client', history: 100_000 }) },
});

function book(state: State, transfer: Transfer, ctx: Context<unknown, { journal: Entry }>): number {
  const { payer, payee } = accountsFor(state, transfer);
  payer.balance -= transfer.amount;
  payee.balance += transfer.amount;
  ctx.publish('journal', { ...transfer, number: ++state.lastEntry, at: new Date(ctx.now) });
  return state.lastEntry;
}

/** Returns the accounts of a transfer, if the rules allow it. */
function accountsFor(state: State, { from, to, amount }: Transfer): { payer: Account; payee: Account } {
  const [payer, payee] = [accountOf(state, from), accountOf(state, to)];
  if (payer.currency !== payee.currency) throw new Rejection('DIFFERENT_CURRENCIES', { from, to });
  const available = payer.balance - payer.held;
  if (!payer.isExternal && available < amount) throw new Rejection('INSUFFICIENT_FUNDS', { account: from, available });
  return { payer, payee };
}

/** Removes a hold, and frees its money. */
function takeHold(state: State, hold: number): Transfer {
  const transfer = state.holds.get(hold);
  if (transfer === undefined) throw new Rejection('UNKNOWN_HOLD', { hold });
  accountOf(state, transfer.from).held -= transfer.amount;
  state.holds.delete(hold);
  return transfer;
}

function accountOf(state: State, name: string): Account {
  const account = state.accounts.get(name);
  if (account === undefined) throw new Rejection('UNKNOWN_ACCOUNT', { account: name });
  return account;
}
