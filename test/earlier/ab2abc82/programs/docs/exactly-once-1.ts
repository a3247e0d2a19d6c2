import { CallError, Rejection } from 'aeron-ts/kit';

export async function fateOf(call: Promise<unknown>): Promise<string> {
  try {
    await call;
    return 'applied once';
  } catch (error) {
    if (Rejection.is(error)) return `refused: ${error.code}`;
    if (error instanceof CallError && error.outcome === 'unknown') return 'applied once, or not at all';
    return 'not applied';
  }
}
