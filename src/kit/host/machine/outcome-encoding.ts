import { type BytesTarget, decode, encode, encodePair, encodePairInto, OutcomeCode } from '../../encoding/mod.ts';

/** @throws AeronError NOT_PLAIN_DATA */
export function resultOf(value: unknown): Uint8Array {
  return encodePair(OutcomeCode.RESULT, value, 'result');
}

/**
 * Appends the outcome of a successful call.
 * @throws AeronError NOT_PLAIN_DATA
 */
export function addResult(outcomes: BytesTarget, value: unknown): void {
  encodePairInto(outcomes, OutcomeCode.RESULT, value, 'result');
}

/** @throws AeronError NOT_PLAIN_DATA */
export function rejectionOf(code: string, details: unknown): Uint8Array {
  return encode([OutcomeCode.REJECTION, [code, details]], 'details', '[1][1]');
}

/**
 * Creates the outcome of a call that was not applied. The text must be the same on all members, so it must not contain
 * messages of the JavaScript engine.
 */
export function failureOf(code: string, text: string): Uint8Array {
  return encode([OutcomeCode.FAILURE, [code, text]]);
}

export function isResult(outcome: Uint8Array): boolean {
  return outcome[1] === OutcomeCode.RESULT;
}

export function isFailure(outcome: Uint8Array): boolean {
  // A small number is encoded as itself, after the one byte that begins a short array.
  return outcome[1] === OutcomeCode.FAILURE;
}

/** Returns the code of a failure; undefined for any other outcome. */
export function failureCodeOf(outcome: Uint8Array): string | undefined {
  return isFailure(outcome) ? (decode(outcome) as [number, [string]])[1][0] : undefined;
}

/** The outcome of a call that may have been applied, but whose result is no longer stored. */
export const UNKNOWN_OUTCOME = encode([OutcomeCode.UNKNOWN]);

/** The maximum numbers of characters in a shortened outcome. */
const SHORT_CODE = 100;
const SHORT_TEXT = 300;

/** Shortens an outcome that is too long for the client, preserving whether the call was applied. */
export function shortened(outcome: Uint8Array): Uint8Array {
  const [kind, value] = decode(outcome) as [number, unknown];
  if (kind !== OutcomeCode.REJECTION && kind !== OutcomeCode.FAILURE) {
    return encode([OutcomeCode.UNKNOWN, outcome.length]);
  }
  const [code, text] = value as [string, unknown];
  return failureOf(
    code.slice(0, SHORT_CODE),
    kind === OutcomeCode.FAILURE
      ? `${String(text).slice(0, SHORT_TEXT)}... (${outcome.length} bytes, more than this client takes)`
      : `the service has rejected the call, and the ${outcome.length} bytes of its reason are more than this client takes; ` +
          'throw a Rejection with shorter details, or connect with a greater maxMessageLength',
  );
}

/** Replaces a rejection or a failure that is too long to store by a short failure with the same code. */
export function bounded(outcome: Uint8Array, maxLength: number): Uint8Array {
  if (outcome.length <= maxLength) {
    return outcome;
  }
  const [kind, [code, text]] = decode(outcome) as [number, [string, unknown]];
  return failureOf(
    code.slice(0, SHORT_CODE),
    kind === OutcomeCode.FAILURE
      ? `${String(text).slice(0, SHORT_TEXT)}...`
      : `the service has rejected the call, but the rejection has ${outcome.length} bytes and the limit is ${maxLength}; throw a ` +
          'Rejection with shorter details, or raise limits.maxResultLength',
  );
}
