import type { ConsensusModuleProxy } from '../consensus-module/consensus-module-proxy.ts';

/** In characters. Its UTF-8 fits into a message of the shortest term. */
const MAX_REASON_LENGTH = 2000;

export type ServiceProblem = 'stuck' | 'disputed';

/** The reasons why a service cannot serve, and whether the consensus module knows them. */
export class ServiceHealth {
  readonly #reasons: { [Problem in ServiceProblem]?: string | undefined } = {};
  #sent = '';

  set(problem: ServiceProblem, reason: string | undefined): void {
    this.#reasons[problem] = reason?.slice(0, MAX_REASON_LENGTH);
  }

  /** Sends the current reason if it has changed. Call this regularly. */
  send(proxy: ConsensusModuleProxy, serviceId: number): void {
    const reason = this.#reasons.stuck ?? this.#reasons.disputed ?? '';
    if (reason !== this.#sent && proxy.serviceHealth(serviceId, reason)) {
      this.#sent = reason;
    }
  }
}
