import { AeronError } from '../../platform/mod.ts';
import { isIdempotencyKey } from './call-batch.ts';
import { decode } from './decode.ts';
import { encode, encodeCall } from './encode.ts';

/*
 * On whose behalf a call is made:
 *
 *     [name or KeyedName, input]          the program itself
 *     [name or KeyedName, input, null]    an anonymous visitor
 *     [[name, key, user], input]          a user; malformed before the rule `users`, so that the user is never ignored
 */

type Identified = { readonly id: string };
type UserName = readonly [name: string, idempotencyKey: string | undefined, user: Identified];

const MAX_ID_LENGTH = 255;
/** In bytes. Each call writes its user to the log. */
const MAX_USER_LENGTH = 2048;
const NULL = 0xf6;
const ARRAY_OF_THREE = 0x83;
const SUBSCRIPTION = '\0aeron:';
const MAX_SUBSCRIPTION_LENGTH = 2 * MAX_USER_LENGTH;

function isUser(value: unknown): value is Identified {
  const id = (value as Partial<Identified> | null | undefined)?.id;
  return typeof id === 'string' && id !== '' && id.length <= MAX_ID_LENGTH;
}

export function isUserName(value: unknown): value is UserName {
  return (
    Array.isArray(value) &&
    value.length === 3 &&
    typeof value[0] === 'string' &&
    (value[1] === undefined || isIdempotencyKey(value[1])) &&
    isUser(value[2])
  );
}

/** Checks the option `user`. @throws AeronError INVALID_USER, NOT_PLAIN_DATA */
export function checkUser(user: unknown): void {
  if (user === undefined || user === null) {
    return;
  }
  if (!isUser(user)) {
    throw new AeronError(
      'INVALID_USER',
      `the user has no valid id; use an object whose id is a string of 1 to ${MAX_ID_LENGTH} characters`,
    );
  }
  const { length } = encode(user, 'user');
  if (length > MAX_USER_LENGTH) {
    throw new AeronError(
      'INVALID_USER',
      `the user has ${length} bytes, and the limit is ${MAX_USER_LENGTH}; pass only the fields that the service needs`,
    );
  }
}

/** @throws AeronError INVALID_USER, NOT_PLAIN_DATA */
export function encodeCallFor(
  user: Identified | null | undefined,
  name: string,
  input: unknown,
  key: string | undefined,
): Uint8Array {
  if (user !== undefined && user !== null) {
    checkUser(user);
    return encodeCall([name, key, user], input);
  }
  const pair = encodeCall(key === undefined ? name : [name, key], input);
  if (user === undefined) {
    return pair;
  }
  const triple = new Uint8Array(pair.length + 1);
  triple.set(pair);
  triple[0] = ARRAY_OF_THREE;
  triple[pair.length] = NULL;
  return triple;
}

/**
 * The name under which a client follows a topic that has an access rule. It includes the user, so each user of a gateway has a
 * separate subscription. In its pages, each message is `[message]`, or `[]` if the rule withholds it.
 */
export function subscriptionName(topic: string, user: Identified | null | undefined): string {
  return encode([topic, user]).reduce((name, byte) => name + String.fromCharCode(byte), SUBSCRIPTION);
}

/** Returns undefined for the plain name of a topic. */
export function parseSubscription(name: string): { topic: string; user: Identified | null | undefined } | undefined {
  if (!name.startsWith(SUBSCRIPTION) || name.length > MAX_SUBSCRIPTION_LENGTH) {
    return undefined;
  }
  try {
    const bytes = Uint8Array.from(name.slice(SUBSCRIPTION.length), (character) => character.charCodeAt(0));
    const [topic, user] = decode(bytes, true) as unknown[];
    return typeof topic === 'string' && (user === undefined || user === null || isUser(user))
      ? { topic, user }
      : undefined;
  } catch {
    return undefined;
  }
}

/** Why a page of a topic is empty: the client has to follow it under a `subscriptionName`, or is refused. */
export type TopicRefusal = 'restricted' | readonly [code: string, message: string];
