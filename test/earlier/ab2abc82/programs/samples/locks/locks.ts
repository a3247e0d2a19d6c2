import { type Context, defineService, Rejection, topic } from 'aeron-ts/kit';

/** Shows that a program holds a lock. Later leases have greater tokens, also those of other locks. */
export interface Lease {
  lock: string;
  token: number;
}

/** A lock that is held. */
export interface Holder {
  owner: string;
  token: number;
  /** When the lease ends, in milliseconds since 1970, unless it is renewed. */
  until: number;
}

export interface Entry {
  /** null: the key was removed. */
  value: string | null;
  /** Counts what was written to the key. */
  version: number;
}

/** What the topic `changes` announces: a lock that was taken, renewed or freed (null), or a key that was written. */
export type Change = { lock: string; holder: Holder | null } | { key: string; entry: Entry };

interface State {
  /** The number of the last message in `changes`, so that a program can read the state and watch what comes after it. */
  revision: number;
  lastToken: number;
  locks: Map<string, Holder>;
  entries: Map<string, Entry>;
}

const MAX_LEASE_MS = 3_600_000;

/** Locks that free themselves when their owner is gone, and a configuration that is written under them. */
export const locks = defineService({
  name: 'locks',
  state: (): State => ({ revision: 0, lastToken: 0, locks: new Map(), entries: new Map() }),
  commands: {
    acquire: {
      access: 'client',
      handle(state, { lock, owner, leaseMs }: { lock: string; owner: string; leaseMs: number }, ctx): Lease {
        const holder = state.locks.get(lock);
        if (holder !== undefined) throw new Rejection('LOCKED', { owner: holder.owner, revision: state.revision });
        const token = ++state.lastToken;
        lend(state, lock, { owner, token }, leaseMs, ctx);
        return { lock, token };
      },
    },
    renew: {
      access: 'client',
      handle(state, { lease, leaseMs }: { lease: Lease; leaseMs: number }, ctx) {
        lend(state, lease.lock, holderOf(state, lease), leaseMs, ctx);
      },
    },
    release: {
      access: 'client',
      handle(state, lease: Lease, ctx) {
        holderOf(state, lease);
        ctx.cancel(lease.lock);
        free(state, lease.lock, ctx);
      },
    },
    /** Writes a key: only if it still has `version` (0: if it is new), and only while `lease` holds, if these are given. */
    set: {
      access: 'client',
      handle(state, { key, value, version, lease }: SetInput, ctx) {
        const current = state.entries.get(key)?.version ?? 0;
        if (version !== undefined && version !== current) throw new Rejection('CHANGED', { version: current });
        if (lease !== undefined) holderOf(state, lease);
        const entry = { value, version: current + 1 };
        state.entries.set(key, entry);
        announce(state, { key, entry }, ctx);
        return { version: entry.version };
      },
    },
  },
  queries: {
    get: {
      access: 'client',
      handle: (state, key: string): Entry => state.entries.get(key) ?? { value: null, version: 0 },
    },
    all: {
      access: 'client',
      handle: ({ revision, locks, entries }) => ({ revision, locks: [...locks], entries: [...entries] }),
    },
  },
  timers: {
    expire: (state, lock: string, ctx) => free(state, lock, ctx),
  },
  topics: { changes: topic<Change>({ access: 'client' }) },
});

export interface SetInput {
  key: string;
  value: string | null;
  version?: number;
  lease?: Lease;
}

/** Gives a lock to its holder until the lease ends. The timer has the name of the lock, so it replaces the one before. */
function lend(state: State, lock: string, who: Omit<Holder, 'until'>, leaseMs: number, ctx: Context): void {
  if (!Number.isInteger(leaseMs) || leaseMs < 1 || leaseMs > MAX_LEASE_MS) {
    throw new Rejection('INVALID_LEASE', { leaseMs, max: MAX_LEASE_MS });
  }
  const holder = { owner: who.owner, token: who.token, until: ctx.now + leaseMs };
  state.locks.set(lock, holder);
  ctx.at(holder.until, 'expire', lock, { key: lock });
  announce(state, { lock, holder }, ctx);
}

function free(state: State, lock: string, ctx: Context): void {
  state.locks.delete(lock);
  announce(state, { lock, holder: null }, ctx);
}

/** The holder whom a lease names. It is refused when the lock was freed since, and perhaps taken by somebody else. */
function holderOf(state: State, { lock, token }: Lease): Holder {
  const holder = state.locks.get(lock);
  if (holder?.token !== token) throw new Rejection('LEASE_LOST', { lock });
  return holder;
}

function announce(state: State, change: Change, ctx: Context): void {
  state.revision++;
  ctx.publish('changes', change);
}
