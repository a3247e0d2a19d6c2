import { SECOND_NS } from '../../agrona/internal.ts';

/** How long the first attempt on each route waits for a member that has its request. Later ones wait as long as usual. */
const PROBE_NS = SECOND_NS;
const LOOPBACK = /^(127\.|\[::1\]$)/;

/**
 * Chooses how the members answer the clients of a process. Sending directly to the client's address works with all members, and
 * lets a session survive a failover. Behind NAT, only a response channel gets through.
 */
export class EgressRoute {
  #usesResponses = false;
  readonly #probed = new Set<boolean>();
  /** The own address at which members have reached this machine. */
  #reachable: string | undefined;

  usesResponses(address: string): boolean {
    return this.#usesResponses && !this.#isReachable(address);
  }

  /** The hint `egressTimeoutNs` for the next attempt. */
  probeNs(address: string): number | undefined {
    return this.#probed.has(this.#usesResponses) || this.#isReachable(address) ? undefined : PROBE_NS;
  }

  onReached(address: string): void {
    this.#reachable = address;
  }

  /** Called when a member has taken a request, but no answer has arrived. */
  onUnanswered(usedResponses: boolean): void {
    this.#probed.add(usedResponses);
    this.#usesResponses = !usedResponses;
  }

  #isReachable(address: string): boolean {
    return address === this.#reachable || LOOPBACK.test(address);
  }
}
