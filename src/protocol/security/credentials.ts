import { AeronError, printable } from '../../agrona/internal.ts';
import type { Platform } from '../../platform/mod.ts';
import { unwrapKey } from './key-text.ts';

/** Identifies one issued credential: 'role:name:serial'. */
export const CREDENTIAL_ID = /^(?:member|operator|client|gateway|worker):[\w.-]{1,40}:[\da-f]{12}$/;
export const MEMBER_ID = 'member:member:000000000000';
export const CREDENTIALS_FORMAT = 'aeron-credentials-1';
/** The new one and the old one, during a rotation. */
const MAX_SECRETS = 2;

/** The file that all members share. The keys of all other credentials are derived from its secrets. */
export interface MemberCredentials {
  readonly format: typeof CREDENTIALS_FORMAT;
  /** In hexadecimal, the newest first. */
  readonly secrets: readonly string[];
  /** The ids of the valid credentials, the oldest first. Members accept an unlisted one, so a new one works at once. */
  readonly issued: readonly string[];
  readonly revoked: readonly string[];
  /**
   * 'name:prefix' for each name that was revoked or retired. An unlisted key of that name is valid only if its serial has the
   * prefix, as later keys do. This also revokes the keys that were issued from another copy of the file.
   */
  readonly series?: readonly string[];
  /** Set while a running cluster turns security on. */
  readonly allowPlaintext: boolean;
}

/** The file of an operator or a client. */
export interface IssuedCredentials {
  readonly format: typeof CREDENTIALS_FORMAT;
  readonly id: string;
  /** For each secret: the members' public key and this credential's pre-shared key, in hexadecimal. */
  readonly keys: ReadonlyArray<{ readonly members: string; readonly psk: string }>;
}

export type Credentials = MemberCredentials | IssuedCredentials;

/** Returns the 'role:name' of a credential's id. */
export function peerOf(id: string): string {
  return id.slice(0, id.lastIndexOf(':'));
}

/** Describes the value of the option `credentials` without revealing keys, even if a shell has mangled or encoded them. */
export function describeCredentials(source: string): string {
  return /[{"]|[\da-z]{48}/i.test(source) ? '(hidden)' : printable(source);
}

/**
 * Returns the JSON of credentials; empty if the file has none.
 * @param source the path of a file, or its contents
 * @throws AeronError INVALID_CREDENTIALS
 */
export function readCredentials(source: string, { files }: Pick<Platform, 'files'>): string {
  if (typeof source !== 'string') {
    throw invalidCredentials(`of type ${typeof source}`, 'are not a string');
  }
  try {
    return unwrapKey(source.trimStart().startsWith('{') ? source : files.readWhole(source)) ?? '';
  } catch (error) {
    throw invalidCredentials(source, `cannot be read (${(error as AeronError).code})`);
  }
}

/** @throws AeronError INVALID_CREDENTIALS, which never quotes the text */
export function parseCredentials(text: string, source = text): Credentials {
  let parsed: Partial<MemberCredentials & IssuedCredentials> | null;
  try {
    parsed = JSON.parse(text);
  } catch {
    parsed = null;
  }
  const { format, secrets, issued, revoked, series, allowPlaintext, id, keys } = parsed ?? {};
  if (format === CREDENTIALS_FORMAT && (series === undefined || areSeries(series))) {
    if (areKeys(secrets, isKey) && areIds(issued) && areIds(revoked) && typeof allowPlaintext === 'boolean') {
      return { format, secrets, issued, revoked, allowPlaintext, ...(series && { series }) };
    }
    if (isId(id) && areKeys(keys, (key) => isKey(key?.members) && isKey(key.psk))) {
      return { format, id, keys };
    }
  }
  throw invalidCredentials(source, 'are incomplete or have an unknown format');
}

export function invalidCredentials(source: string, why: string): AeronError {
  return new AeronError(
    'INVALID_CREDENTIALS',
    `the credentials ${describeCredentials(source)} ${why}. Set the option credentials or AERON_CREDENTIALS to the path ` +
      'or the contents of a file from `aeron credentials`',
  );
}

function isKey(value: unknown): boolean {
  return typeof value === 'string' && /^[\da-f]{64}$/.test(value);
}

function areKeys<T>(list: readonly T[] | undefined, isValid: (item: T) => boolean): list is readonly T[] {
  return Array.isArray(list) && list.length > 0 && list.length <= MAX_SECRETS && list.every(isValid);
}

function isId(value: unknown): value is string {
  return typeof value === 'string' && CREDENTIAL_ID.test(value);
}

function areSeries(list: unknown): boolean {
  return (
    Array.isArray(list) && list.every((each) => typeof each === 'string' && /^[\w.-]{1,40}:[\da-f]{7}$/.test(each))
  );
}

function areIds(list: unknown): list is readonly string[] {
  return Array.isArray(list) && list.every(isId);
}
