import { AeronError, messageOf, type Procedure } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import { request } from '../copied-state.ts';
import type { Copy } from '../leader/slow-queries.ts';
import type { Deploy, DeployFailure } from '../machine/releases.ts';
import type { HostParts } from '../parts.ts';
import { switchFailure } from './state-check.ts';

/** Half of the time for which the others wait for a member that is busy. */
const ON_COPY_MS = 30_000;
/** Calls wait during a trial in the leader's own thread. */
const IN_THREAD_MS = 8000;

interface TrialResult {
  readonly failure: DeployFailure | undefined;
  /** The time that a copy needed, which predicts the pause. */
  readonly elapsedMs?: number;
}

/** On the leader: loads the next code, migrates a copy of the state and checks it, before any call has to wait. */
export class Trial {
  /** Undefined for the next definition of the program. */
  readonly deploy: Deploy | undefined;
  /** Undefined while a copy is at work, or until `runHere`. */
  result: TrialResult | undefined;
  readonly #p: HostParts;
  #running: { readonly copy: Copy; readonly procedure: Procedure } | undefined;
  #nowNs = 0;

  constructor(parts: HostParts, deploy: Deploy | undefined, position: number) {
    this.#p = parts;
    this.deploy = deploy;
    const { thread } = parts;
    if (thread === undefined || deploy?.onCopy === false) {
      return;
    }
    unguarded(() => {
      if (thread.hasRoomForCopy) {
        const copy = thread.openCopy();
        this.#running = { copy, procedure: this.#runOnCopy(copy, position) };
      } else {
        this.result = this.#overLimit('the leader has no memory for a copy of the state; give it more');
      }
    });
  }

  poll(nowNs: number): void {
    this.#nowNs = nowNs;
    if (this.#running?.procedure.next().done) {
      this.close();
    }
  }

  /** Returns the result, after running the trial in this thread if no copy can. Call it only for a log entry. */
  runHere(): TrialResult | undefined {
    const { upgrade } = this.#p;
    if (this.#running !== undefined || this.result !== undefined) {
      return this.result;
    }
    if (this.deploy === undefined) {
      // Without a copy, a definition has no time limit. The pause checks it, so a trial would only double the wait.
      return { failure: undefined };
    }
    const { id } = this.deploy;
    this.result = this.#tooSlow(IN_THREAD_MS);
    upgrade.code.source?.runWithin(IN_THREAD_MS, () => {
      this.result = { failure: upgrade.try(id) };
    });
    return this.result;
  }

  close(): void {
    unguarded(() => this.#running?.copy.close());
    this.#running = undefined;
  }

  *#runOnCopy(copy: Copy, position: number): Procedure {
    try {
      const question = { trialOf: this.deploy?.id };
      const reply = yield* request(copy, question, position, { ms: ON_COPY_MS, nowNs: () => this.#nowNs });
      this.result = reply ? { failure: reply.answer, elapsedMs: reply.elapsedMs } : this.#tooSlow(ON_COPY_MS);
    } catch (error) {
      if (!AeronError.hasCode(error, 'COPY_DIFFERS')) {
        this.result = { failure: switchFailure(`the copy that tried it has exited: ${messageOf(error)}`) };
      } else if (this.deploy === undefined) {
        // The module has changed on disk, so only this thread has the old code. Before a first deploy, that is normal.
        this.#p.report(error);
      }
    }
  }

  #tooSlow(limitMs: number): TrialResult {
    return this.#overLimit(
      `the migration takes more than ${limitMs / 1000} s, for which all calls would wait; let the handlers convert each entry when they use it`,
    );
  }

  #overLimit(message: string): TrialResult {
    return { failure: switchFailure(this.deploy ? message : `${message}, or upgrade with a stop, without 'previous'`) };
  }
}
