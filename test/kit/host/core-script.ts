import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { decode } from '../../../src/kit/encoding/mod.ts';
import type { Answers } from '../../../src/kit/host/machine/answers.ts';
import { ServiceCore } from '../../../src/kit/host/machine/service-core.ts';
import { decodeSnapshot, encodeSnapshot } from '../../../src/kit/host/machine/snapshot.ts';

/** A service without a cluster: what a member does with messages of the log. */
export class ScriptedService {
  core: ServiceCore;
  nowMs = 1_000_000;
  position = 0;
  isLeader = true;
  /** Who opens clients and calls. */
  principal = new Uint8Array(0);
  readonly errors: string[] = [];
  readonly #service: AnyService;

  constructor(service: AnyService) {
    this.#service = service;
    this.core = new ServiceCore(service, service.state(), this.#report);
  }

  open(sessionId = 1): number {
    this.position += 64;
    this.core.clients.open(this.position, sessionId, this.principal, this.nowMs);
    return this.position;
  }

  /** Sends calls and returns the answers: `[sequence, outcome]` for results, text for what else there is. */
  call(clientId: number, firstSequence: number, calls: readonly unknown[], acknowledged = 0, sessionId = 1): unknown[] {
    const answers: unknown[] = [];
    const collect: Answers = {
      sendResults: (_clientId, first, outcomes) =>
        answers.push(...[...outcomes].map((outcome, index) => [first + index, ...(decode(outcome) as unknown[])])),
      sendResumeFrom: (_clientId, sequence) => answers.push(`resume from ${sequence}`),
      sendClientUnknown: (_clientId, first) => answers.push(`unknown client, refused from ${first}`),
    };
    const sender = { id: sessionId, encodedPrincipal: this.principal };
    this.core.call({ clientId, firstSequence, acknowledged, calls }, sender, this.#entry(), collect);
    return answers;
  }

  /** Lets cluster time pass, and timers expire as the cluster would let them. */
  advance(ms: number): void {
    const endMs = this.nowMs + ms;
    for (let next = this.core.timers.nextDeadlineMs; next !== undefined && next <= endMs;) {
      this.nowMs = Math.max(this.nowMs, next);
      this.core.expireTimers(this.#entry());
      next = this.core.timers.nextDeadlineMs;
    }
    this.nowMs = endMs;
  }

  snapshot(): Uint8Array {
    return encodeSnapshot(this.core);
  }

  /** Starts again from a snapshot, perhaps with another version of the service. */
  restart(service = this.#service, bytes = this.snapshot(), header = {}): void {
    const { name, version } = this.#service;
    this.core = decodeSnapshot(
      service,
      { format: this.core.format, service: name, serviceVersion: version, ...header },
      bytes,
      this.#report,
    );
  }

  readonly #report = (error: Error): void => {
    this.errors.push(error.message);
  };

  #entry() {
    this.position += 64;
    return { position: this.position, nowMs: this.nowMs, isLeader: this.isLeader };
  }
}
