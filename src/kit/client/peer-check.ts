import { AeronError } from '../../agrona/internal.ts';
import { CallError } from '../definition/mod.ts';
import type { ServiceFacts } from '../encoding/mod.ts';

/** Checks that every leader belongs to the service and the cluster that the client first connected to. Addresses get reused. */
export class PeerCheck {
  #service: string | undefined;
  #identity: ServiceFacts['identity'];

  /**
   * Accepts the description of a leader. If it is on another timeline than the last one, returns the error for calls in flight.
   * @throws AeronError WRONG_SERVICE, WRONG_CLUSTER
   */
  accept({ service, identity }: ServiceFacts): CallError | undefined {
    this.#service ??= service;
    if (service !== this.#service) {
      throw new AeronError(
        'WRONG_SERVICE',
        `the addresses of service '${this.#service}' now belong to service '${service}'; start '${this.#service}' there again, or ` +
          'connect with its current members',
      );
    }
    const known = this.#identity;
    if (known === undefined || identity === undefined) {
      // During a rolling upgrade, leaders with and without an identity alternate.
      this.#identity ??= identity;
      return undefined;
    }
    if (identity.clusterId !== known.clusterId) {
      throw new AeronError(
        'WRONG_CLUSTER',
        `this client belongs to cluster ${known.clusterId} of service '${service}', but cluster ${identity.clusterId} now answers at its ` +
          'addresses; start the members with their original data, or connect again if the cluster was replaced on purpose',
      );
    }
    this.#identity = identity;
    return identity.timeline === known.timeline
      ? undefined
      : new CallError(
          'TIMELINE_CHANGED',
          `the cluster was restored or recovered (timeline ${known.timeline}, now ${identity.timeline}) before it answered the call; ` +
            'query the state, or repeat the call with its idempotency key',
          { outcome: 'unknown' },
        );
  }
}
