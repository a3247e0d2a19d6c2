export const ACCOUNTS = 1000;
const HOT_ACCOUNTS = 10;
/** Every system checks for an overdraft, but none occurs, so the final balances do not depend on the order of transfers. */
export const OPENING_BALANCE = 1_000_000_000;
export const ALL_ACCOUNTS = Array.from({ length: ACCOUNTS }, (_, account) => account);

export interface Transfer {
  readonly from: number;
  readonly to: number;
  readonly amount: number;
}

/** The same sequence of transfers for every system, and the balances that must result. */
export class Workload {
  readonly #expected = ALL_ACCOUNTS.map(() => OPENING_BALANCE);
  #seed = 1;

  /** One time in four, the account is chosen among the hot ones. */
  account(): number {
    return this.#below(this.#below(4) === 0 ? HOT_ACCOUNTS : ACCOUNTS);
  }

  transfer(): Transfer {
    const from = this.account();
    let to = from;
    while (to === from) {
      to = this.account();
    }
    const amount = 1 + this.#below(100);
    this.#expected[from]! -= amount;
    this.#expected[to]! += amount;
    return { from, to, amount };
  }

  /** @throws Error when a transfer was lost, repeated or partly applied */
  check(balances: readonly number[]): void {
    const wrong = this.#expected.findIndex((expected, account) => balances[account] !== expected);
    if (wrong >= 0) {
      throw new Error(`account ${wrong} has a balance of ${balances[wrong]} instead of ${this.#expected[wrong]}`);
    }
  }

  #below(limit: number): number {
    this.#seed = (Math.imul(this.#seed, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((this.#seed / 2 ** 32) * limit);
  }
}

/** @throws Error when money was created or lost */
export function checkTotal(balances: readonly number[]): void {
  const total = balances.reduce((sum, balance) => sum + balance, 0);
  if (total !== ACCOUNTS * OPENING_BALANCE) {
    throw new Error(`the balances add up to ${total} instead of ${ACCOUNTS * OPENING_BALANCE}`);
  }
}
