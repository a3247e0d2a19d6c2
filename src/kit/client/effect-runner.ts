import { AeronError, formatError, messageOf, printable, SECOND_NS } from '../../agrona/internal.ts';
import type { Platform, ScheduledCall } from '../../platform/mod.ts';
import type { AnyEffects } from '../definition/mod.ts';
import {
  type AttemptEnd,
  type CallRemark,
  type ClaimedEffect,
  type Claims,
  EFFECTS,
  type EffectRequest,
  type OperatorRequest,
} from '../encoding/mod.ts';
import { type AttemptDetails, attemptEffect, effectNames, isInstance } from './effect-attempt.ts';
import type { ServiceCaller } from './service-caller.ts';

const CLAIM_AGAIN_MS = 1000;
const MAX_WAIT_MS = 3_600_000;
/** How long `stop` waits for attempts to end, and then for their reports to be answered. */
const DRAIN_MS = 3000;
const LAST_REPORT_MS = 1000;
const WARNING_INTERVAL_NS = 60 * SECOND_NS;

/** Makes a request that depends on the timeline. @throws CallError */
export async function requestEffects(
  caller: ServiceCaller,
  request: OperatorRequest | { readonly action: 'claim'; readonly names: readonly string[] },
  signal?: AbortSignal,
  onRemark?: (remark: CallRemark) => void,
): Promise<unknown> {
  const seen = { clientId: caller.clientId, identity: caller.latestFacts?.identity };
  return await caller.call(EFFECTS, { ...request, seen } satisfies EffectRequest, { signal, onRemark });
}

/** Claims effects, runs their functions and reports how they end. Attempts, backoff and concurrency are up to the service. */
export class EffectRunner {
  /** Resolves when the runner has stopped claiming. Rejects if the service refuses it, or the client has failed. */
  readonly ended: Promise<void>;
  readonly #caller: ServiceCaller;
  readonly #effects: AnyEffects;
  readonly #platform: Platform;
  readonly #warn: (text: string, stack?: string) => void;
  /** The attempts whose report has not been answered, each with a function that hands it over to another worker. */
  readonly #attempts = new Map<Promise<void>, () => void>();
  readonly #warnedNs = new Map<string, number>();
  #isStopping = false;
  #wake = () => {};

  constructor(
    caller: ServiceCaller,
    effects: AnyEffects,
    platform: Platform,
    warn: (text: string, stack?: string) => void,
  ) {
    this.#caller = caller;
    this.#effects = effects;
    this.#platform = platform;
    this.#warn = warn;
    caller.on('connected', () => this.#wake());
    this.ended = Promise.race([this.#listen(), this.#claimAll()]);
  }

  /** Gives running attempts a moment to end, and hands the rest over to other workers. The client stays open. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#wake();
    await this.#within(LAST_REPORT_MS, [this.ended]);
    await this.#within(DRAIN_MS, this.#attempts.keys());
    for (const handOver of this.#attempts.values()) {
      handOver();
    }
    await this.#within(LAST_REPORT_MS, this.#attempts.keys());
  }

  async #listen(): Promise<void> {
    const wake = () => this.#wake();
    try {
      for await (const _ of this.#caller.follow(EFFECTS, { onGap: wake, onReset: wake })) {
        wake();
      }
    } finally {
      this.#isStopping = true;
      wake();
    }
  }

  async #claimAll(): Promise<void> {
    const names = effectNames(this.#effects);
    await this.#caller.facts;
    while (!this.#isStopping) {
      const woken = new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
      const waitMs = await this.#claim(names);
      // Earlier names are served first, so each takes its turn.
      names.push(...names.splice(0, 1));
      await (waitMs === undefined ? woken : this.#within(Math.min(waitMs, MAX_WAIT_MS), [woken]));
    }
  }

  /** Returns the time until the next claim. */
  async #claim(names: readonly string[]): Promise<number | undefined> {
    try {
      let traces: CallRemark['effects'];
      const onRemark = ({ effects }: CallRemark): void => {
        traces = effects;
      };
      const claims = (await requestEffects(this.#caller, { action: 'claim', names }, undefined, onRemark)) as Claims;
      for (const effect of claims.claimed) {
        this.#start(effect, { trace: traces?.[effect.key] });
      }
      if (claims.pausedBy !== undefined) {
        const why = claims.pausedBy === 'restore' ? 'because the cluster was restored' : 'by an operator';
        this.#note('paused', `effects are paused ${why}; \`aeron effects <members> resume\` continues them`);
      }
      const areHelpers = isInstance(this.#effects) && claims.undeclared.length < names.length;
      if (claims.undeclared.length > 0 && !areHelpers) {
        this.#note(
          'undeclared',
          `the active version of the service declares no effect ${claims.undeclared.join(', ')}`,
        );
      }
      return claims.waitMs;
    } catch (error) {
      if (AeronError.hasCode(error, 'FORBIDDEN_CALL')) {
        throw error;
      }
      if (!['CLOSED', 'TIMELINE_CHANGED'].includes((error as AeronError).code)) {
        this.#note('claim', `effects cannot be claimed: ${messageOf(error)}`);
      }
      this.#caller.askForFacts();
      return CLAIM_AGAIN_MS;
    }
  }

  #start(effect: ClaimedEffect, details: AttemptDetails): void {
    const controller = new AbortController();
    let finish: (end: AttemptEnd) => void;
    let isFinished = false;
    const interrupt = (code: 'EFFECT_TIMEOUT' | 'CLOSED', error: string, next: 'retry' | 'hand over') => {
      if (!isFinished) {
        finish({ error, next });
        controller.abort(new AeronError(code, `effect '${effect.name}': ${error}`));
      }
    };
    const timeout = this.#platform.scheduler.after(effect.timeoutMs, () =>
      interrupt(
        'EFFECT_TIMEOUT',
        `no answer within the timeout of ${effect.timeoutMs} ms; the outcome is unknown`,
        'retry',
      ),
    );
    const reported: Promise<void> = new Promise<void>((resolve) => {
      finish = (end) => {
        timeout.cancel();
        // A result that arrives after the timeout is still true.
        if (!isFinished || 'outcome' in end) {
          isFinished = true;
          resolve(this.#report(effect, end, details));
        }
      };
    }).finally(() => this.#attempts.delete(reported));
    const handOver = () => interrupt('CLOSED', 'the worker is closing', 'hand over');
    this.#attempts.set(reported, handOver);
    if (this.#isStopping) {
      handOver();
    } else {
      void attemptEffect(this.#effects, effect, controller.signal, details).then((end) => finish(end));
    }
  }

  async #report(
    { name, key, lease, attempt }: ClaimedEffect,
    end: AttemptEnd,
    { span, thrown }: AttemptDetails,
  ): Promise<void> {
    const what = `effect '${name}' (${key})`;
    const traceAs = span && 'outcome' in end ? { name: `outcome ${name}`, parent: span } : undefined;
    try {
      const reason = await this.#caller.call(EFFECTS, { action: 'report', key, lease, end } satisfies EffectRequest, {
        traceAs,
      });
      if (reason !== undefined) {
        this.#note(`gave up ${name}`, `${what} gave up: ${reason}. See \`aeron effects\``, thrown);
      } else if ('error' in end && end.next === 'retry') {
        this.#note(`failed ${name}`, `attempt ${attempt} of ${what} failed, and will be retried: ${end.error}`, thrown);
      }
    } catch (error) {
      this.#note('report', `${what} could not be reported, and may run again: ${messageOf(error)}`);
    }
  }

  /** Warns at most once a minute for each kind. */
  #note(kind: string, text: string, thrown?: unknown): void {
    const nowNs = this.#platform.clock.nanoTime();
    if (nowNs - (this.#warnedNs.get(kind) ?? -Infinity) >= WARNING_INTERVAL_NS) {
      this.#warnedNs.set(kind, nowNs);
      this.#warn(printable(text), thrown instanceof Error ? formatError(thrown) : undefined);
    }
  }

  async #within(ms: number, promises: Iterable<Promise<unknown>>): Promise<void> {
    let timer: ScheduledCall | undefined;
    const timeout = new Promise<void>((resolve) => {
      timer = this.#platform.scheduler.after(ms, resolve, { keepAlive: true });
    });
    await Promise.race([timeout, Promise.allSettled(promises)]);
    timer?.cancel();
  }
}
