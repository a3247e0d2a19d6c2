/** The calls of one client that share a message. Their results have the same sequence numbers. */
export interface CallBatch<Call = unknown> {
  readonly clientId: number;
  /** The sequence number of the first call. */
  readonly firstSequence: number;
  /** The sequence number up to which the client has received all results. */
  readonly acknowledged: number;
  /** Set if the batch has only queries and changes nothing, not even the sequence number of its client. It need not be logged. */
  readonly isRead?: boolean;
  /** The last earlier call that is not in such a batch; by default the one before `firstSequence`. */
  readonly after?: number | undefined;
  readonly calls: readonly Call[];
  /** The encoded calls, in a batch that was read from the log. Valid only while its entry is applied. */
  readonly payload?: Uint8Array | undefined;
}

/** The first element of an encoded outcome: see `Results` in schemas/aeron-kit-codecs.xml. */
export const OutcomeCode = { RESULT: 0, REJECTION: 1, FAILURE: 2, UNKNOWN: 3 } as const;

/**
 * The first element of a call with an idempotency key, in place of the name. Before the rule `idempotencyKeys`, such a
 * call is malformed.
 */
type KeyedName = readonly [name: string, idempotencyKey: string];

export const MAX_KEY_LENGTH = 255;

/** Whether a value is text of 1 to `MAX_KEY_LENGTH` characters. */
export function isIdempotencyKey(value: unknown): value is string {
  return typeof value === 'string' && value !== '' && value.length <= MAX_KEY_LENGTH;
}

export function isKeyedName(value: unknown): value is KeyedName {
  return Array.isArray(value) && value.length === 2 && typeof value[0] === 'string' && isIdempotencyKey(value[1]);
}
