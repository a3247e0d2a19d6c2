import type { JWTVerifyGetKey } from 'jose';
import { AeronError } from '../../platform/mod.ts';
import { type AnyUser, checkNames } from '../definition/mod.ts';
import { notApplied } from '../wire/mod.ts';

export interface JwtOptions {
  /** The issuer's public keys: the HTTPS URL of a JSON Web Key Set, such a set itself, or one `CryptoKey` or `KeyObject`. */
  readonly keys?: string | URL | object | undefined;
  /** Instead of `keys`: the shared secret for HMAC signatures, of at least 32 bytes. */
  readonly secret?: string | undefined;
  /** The required `iss` claim. Mandatory with `keys`. */
  readonly issuer?: string | undefined;
  /** The required `aud` claim. Mandatory with `keys`, because an issuer signs tokens for other applications too. */
  readonly audience?: string | undefined;
  /** The claims that become fields of the user, whose `id` is `sub`. None by default, because each call logs its user. */
  readonly claims?: readonly string[] | undefined;
  /** Whether requests without a token pass as anonymous visitors. By default they are refused. */
  readonly allowAnonymous?: boolean | undefined;
}

const OPTIONS: Readonly<Record<keyof JwtOptions, true>> = {
  keys: true,
  secret: true,
  issuer: true,
  audience: true,
  claims: true,
  allowAnonymous: true,
};
const MIN_SECRET_LENGTH = 32;
/** Allows for an issuer whose clock is ahead. The gateway still ends a login exactly at `exp`. */
const CLOCK_TOLERANCE_S = 30;
/** The errors of a key set for which the token is to blame. */
const TOKEN_ERRORS = ['ERR_JWKS_NO_MATCHING_KEY', 'ERR_JWKS_MULTIPLE_MATCHING_KEYS', 'ERR_JOSE_NOT_SUPPORTED'];

/**
 * Creates an `authenticate` function that verifies the JSON Web Token in `Authorization: Bearer`. Tokens need `sub` and `exp`.
 * @throws AeronError CONFIGURATION
 */
export function jwt(options: JwtOptions): (request: Request) => Promise<(AnyUser & { expiresAt: number }) | undefined> {
  const key = keyOf(options);
  const { claims = [], allowAnonymous } = options;
  let verifier: ReturnType<typeof verifierOf> | undefined;
  return async (request) => {
    const header = request.headers.get('authorization');
    if (header === null && allowAnonymous) {
      return undefined;
    }
    const token = /^Bearer +(\S+)$/i.exec(header ?? '')?.[1];
    if (token === undefined) {
      throw notApplied('UNAUTHENTICATED', 'the request has no token; send Authorization: Bearer <token>');
    }
    verifier ??= verifierOf(key, options);
    const { payload } = await (await verifier)(token).catch((error: Error) => {
      throw AeronError.is(error) ? error : notApplied('UNAUTHENTICATED', `the token is invalid: ${error.message}`);
    });
    const fields = Object.entries(payload).filter(([name]) => claims.includes(name));
    return { ...Object.fromEntries(fields), id: payload.sub, expiresAt: payload.exp * 1000 };
  };
}

function keyOf(options: JwtOptions): object {
  checkNames('jwt()', options, OPTIONS);
  const { keys, secret, issuer, audience } = options;
  check((keys === undefined) !== (secret === undefined), 'needs either keys or a secret');
  if (keys === undefined) {
    const bytes = new TextEncoder().encode(secret);
    check(
      bytes.length >= MIN_SECRET_LENGTH,
      `needs a secret of at least ${MIN_SECRET_LENGTH} bytes, not ${bytes.length}; create one with: openssl rand -hex 32`,
    );
    return bytes;
  }
  check(
    Boolean(issuer && audience),
    'with keys needs an issuer and an audience, or it would accept tokens for other applications',
  );
  if (typeof keys !== 'string' && !(keys instanceof URL)) {
    return keys;
  }
  const url = URL.canParse(String(keys)) ? new URL(keys) : undefined;
  const isLocal = url?.protocol === 'http:' && ['localhost', '127.0.0.1', '[::1]'].includes(url.hostname);
  check(
    url?.protocol === 'https:' || isLocal,
    'needs an https:// URL for the keys, so that nobody can replace them in transit',
  );
  return new URL(keys);
}

async function verifierOf(key: object, { issuer, audience }: JwtOptions) {
  const { createLocalJWKSet, createRemoteJWKSet, jwtVerify } = await import('jose');
  const find =
    key instanceof URL
      ? createRemoteJWKSet(key)
      : 'keys' in key && Array.isArray(key.keys)
        ? createLocalJWKSet({ keys: key.keys })
        : async () => key;
  const checks = { issuer, audience, requiredClaims: ['sub', 'exp'], clockTolerance: CLOCK_TOLERANCE_S };
  const getKey: JWTVerifyGetKey = (header, parts) => find(header, parts).catch(blameIssuer);
  return (token: string) => jwtVerify<{ sub: string; exp: number }>(token, getKey, checks);
}

/** An outage of the issuer must not log users out, so it is not a 401. */
function blameIssuer(error: Error & { code?: string }): never {
  throw TOKEN_ERRORS.includes(error.code ?? '')
    ? error
    : notApplied(
        'GATEWAY_BUSY',
        `the gateway cannot load the keys of the token issuer (${error.message}); try again later`,
      );
}

function check(isValid: boolean, problem: string): void {
  if (!isValid) {
    throw new AeronError('CONFIGURATION', `JWT verification ${problem}`);
  }
}
