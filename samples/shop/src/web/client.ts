import { CallError, Rejection, socketClient } from 'aeron-ts/kit/browser';
import type { shop } from '../shop.ts';

/** One connection for all calls and live queries. It reconnects automatically, and sends the cookie of the login. */
export const client = socketClient<typeof shop>('/api');

const MESSAGES: Record<string, string> = {
  SEAT_TAKEN: 'That seat has just been taken.',
  TOO_MANY_HOLDS: 'You cannot hold more seats at once.',
  NOT_HELD: 'Your hold has expired. Please choose again.',
  UNAUTHENTICATED: 'The login changed before the last action was confirmed.',
};

export const messageOf = (error: Error) =>
  ((Rejection.is(error) || error instanceof CallError) && MESSAGES[error.code]) || error.message;

export const money = (cents: number) => (cents / 100).toLocaleString('en', { style: 'currency', currency: 'EUR' });
