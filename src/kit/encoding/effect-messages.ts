import type { ServiceFacts } from './service-facts.ts';

/** The name of the built-in call of workers and operators, and of the topic whose empty messages wake workers. */
export const EFFECTS = 'aeron:effects';
/** The maximum encoded length of the input, and of the outcome, of an effect. */
export const MAX_EFFECT_LENGTH = 64 * 1024;
export const MAX_EFFECT_ERROR_LENGTH = 300;

/**
 * The identity of the log, as the leader has described it to the caller. The state machine cannot read it, because it is not in
 * the log. Clients get a new id after a restore, so `clientId` shows whether the description is current.
 */
export interface SeenLog {
  readonly clientId: number | undefined;
  readonly identity: ServiceFacts['identity'];
}

/** The end of an attempt. `outcome` is an encoded `[true, result]` or `[false, code, details]`. */
export type AttemptEnd =
  | { readonly outcome: Uint8Array }
  | {
      readonly error: string;
      readonly next: 'retry' | 'give up' | 'hand over';
      /** The provider's `Retry-After`, as a delay or a time. */
      readonly retryAfterMs?: number;
      readonly retryAtMs?: number;
    };

export type OperatorRequest =
  | { readonly action: 'status' | 'pause' | 'resume' }
  /** Without a key, it retries all effects that gave up or have a kept outcome. */
  | { readonly action: 'retry'; readonly key: string | undefined }
  | { readonly action: 'abandon'; readonly key: string };

export type EffectRequest =
  | { readonly action: 'claim'; readonly seen: SeenLog; readonly names: readonly string[] }
  | { readonly action: 'report'; readonly key: string; readonly lease: number; readonly end: AttemptEnd }
  | (OperatorRequest & { readonly seen: SeenLog });

export interface ClaimedEffect {
  readonly name: string;
  readonly key: string;
  readonly input: Uint8Array;
  readonly attempt: number;
  readonly lease: number;
  readonly timeoutMs: number;
}

export type PausedBy = 'restore' | 'operator';

/** The answer to a claim. */
export interface Claims {
  readonly claimed: readonly ClaimedEffect[];
  /** When to claim again even without a message in the topic. */
  readonly waitMs: number | undefined;
  readonly pausedBy: PausedBy | undefined;
  /** The names in the claim that the service does not declare. */
  readonly undeclared: readonly string[];
}
