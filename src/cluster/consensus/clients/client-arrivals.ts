import { Redirects } from '../core/health-reports.ts';

// In multiples of `healthUnitNs`.
const REDIRECT_MEMORY = 3;
/** Longer than that of a redirect, which a request to the leader therefore always cancels. */
const REQUEST_MEMORY = 4;
/** A host that asks again within this range has probably not reached the leader. */
const MIN_RETURN = 0.5;
const MAX_RETURN = 10;

const MAX_HOSTS = 64;

/** Remembers the recent requests for a session, which show whether clients reach this member and the leader. */
export class ClientArrivals {
  readonly #unitNs: number;
  /** The first and the latest of each host's redirects, in the order of the latest. */
  readonly #redirects = new Map<string, { readonly firstNs: number; readonly lastNs: number }>();
  #requestNs = Number.NEGATIVE_INFINITY;

  constructor(unitNs: number) {
    this.#unitNs = unitNs;
  }

  onRequest(host: string, isLeader: boolean, nowNs: number): void {
    if (isLeader) {
      this.#requestNs = nowNs;
      return;
    }
    const redirects = this.#redirects;
    const before = redirects.get(host);
    const isReturn = before !== undefined && nowNs - before.lastNs < MAX_RETURN * this.#unitNs;
    redirects.delete(host);
    redirects.set(host, { firstNs: isReturn ? before.firstNs : nowNs, lastNs: nowNs });
    if (redirects.size > MAX_HOSTS) {
      redirects.delete(redirects.keys().next().value!);
    }
  }

  /** Whether a client has recently asked this leader for a session. */
  hasRequest(nowNs: number): boolean {
    return nowNs - this.#requestNs < REQUEST_MEMORY * this.#unitNs;
  }

  /** Returns one of `Redirects`. */
  redirects(nowNs: number): number {
    let recent = 0;
    let returning = 0;
    for (const { firstNs, lastNs } of this.#redirects.values()) {
      if (nowNs - lastNs < REDIRECT_MEMORY * this.#unitNs) {
        recent++;
        returning += lastNs - firstNs >= MIN_RETURN * this.#unitNs ? 1 : 0;
      }
    }
    if (returning > 1) {
      return Redirects.SEVERAL_HOSTS_RETURN;
    }
    return recent > 0 ? Redirects.SOME : Redirects.NONE;
  }
}
