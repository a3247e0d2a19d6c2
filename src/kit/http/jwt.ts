import type { JWTPayload, JWTVerifyOptions } from 'jose';
import { AeronError } from '../../platform/mod.ts';
import { type AnyUser, checkNames } from '../definition/mod.ts';
import { notApplied } from '../wire/mod.ts';
import { IssuerKeys } from './issuer-keys.ts';
import { check, type FindKeys, readKeys, readSecret } from './jwt-keys.ts';

export interface JwtOptions {
  /**
   * The issuer's public keys: the HTTPS URL of a JSON Web Key Set, such a set itself, the contents of a JSON or PEM file, or one or
   * several `CryptoKey` or `KeyObject`.
   */
  readonly keys?: string | URL | object | undefined;
  /** Instead of `keys`: the shared secret for HMAC signatures, of at least 32 bytes. */
  readonly secret?: string | undefined;
  /** The required `iss` claim. Mandatory with `keys`. */
  readonly issuer?: string | undefined;
  /**
   * The application that tokens must name in `aud`, or else in `client_id` or `azp`. Mandatory with `keys`, because an issuer signs
   * tokens for other applications too. With `secret` and no audience, the first token that names an application causes a warning.
   */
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
/** Allows for an issuer whose clock is ahead. The gateway still ends a login exactly at `exp`. */
const CLOCK_TOLERANCE_S = 30;
/** Quotes no claim: the token may be for the very application that should be refused, and its text is untrusted. */
const NO_AUDIENCE: string =
  'jwt() has no audience, so it accepts tokens for every application that shares its secret. Set audience (--jwt-audience) ' +
  'to the name that tokens for this application have in "aud", or else in "client_id" or "azp"';

type Claims = JWTPayload & { readonly sub: string; readonly exp: number };

/**
 * Creates an `authenticate` function that verifies the JSON Web Token in `Authorization: Bearer`. Tokens need `sub` and `exp`.
 * @throws AeronError CONFIGURATION
 */
export function jwt(options: JwtOptions): (request: Request) => Promise<(AnyUser & { expiresAt: number }) | undefined> {
  const keys = keysOf(options);
  const { issuer, audience, claims = [], allowAnonymous } = options;
  const checks = { issuer, requiredClaims: ['sub', 'exp'], clockTolerance: CLOCK_TOLERANCE_S };
  let shouldWarn = audience === undefined;
  return async (request) => {
    const header = request.headers.get('authorization');
    if (header === null && allowAnonymous) {
      return undefined;
    }
    const token = /^Bearer +(\S+)$/i.exec(header ?? '')?.[1];
    if (token === undefined) {
      throw notApplied('UNAUTHENTICATED', 'the request has no token; send Authorization: Bearer <token>');
    }
    const payload = await verify(token, keys, checks, audience).catch(refuse);
    // Not at startup: where tokens name no application, an audience would refuse them all.
    if (shouldWarn && applicationsOf(payload).some(Boolean)) {
      shouldWarn = false;
      process.emitWarning(NO_AUDIENCE, 'AeronWarning');
    }
    const fields = Object.entries(payload).filter(([name]) => claims.includes(name));
    return { ...Object.fromEntries(fields), id: payload.sub, expiresAt: payload.exp * 1000 };
  };
}

function keysOf(options: JwtOptions): FindKeys | IssuerKeys {
  checkNames('jwt()', options, OPTIONS);
  const { keys, secret, issuer, audience } = options;
  check((keys === undefined) !== (secret === undefined), 'needs either keys or a secret');
  if (keys === undefined) {
    return readSecret(String(secret));
  }
  check(
    Boolean(issuer && audience),
    'with keys needs an issuer and an audience, or it would accept tokens for other applications',
  );
  const read = readKeys(keys);
  return read instanceof URL ? new IssuerKeys(read) : read;
}

async function verify(
  token: string,
  keys: FindKeys | IssuerKeys,
  checks: JWTVerifyOptions,
  audience: string | undefined,
): Promise<Claims> {
  const { decodeJwt, decodeProtectedHeader } = await import('jose');
  const header = decodeProtectedHeader(token);
  // These claims can only refuse the token, so they need no signature yet.
  const unverified = decodeJwt(token);
  checkPurpose(unverified, checks.issuer, audience);
  const find = () => (keys instanceof IssuerKeys ? keys.find(header) : keys(header));
  let claims = await verifyWith(await find(), token, checks);
  if (claims === undefined && keys instanceof IssuerKeys) {
    const isReloaded = await keys.reload();
    const candidates = await find();
    claims = await verifyWith(candidates, token, checks);
    if (claims === undefined && (candidates.length === 0 || header.kid === undefined)) {
      keys.confirmUnknown(unverified.iat, isReloaded);
    }
  }
  if (claims === undefined) {
    throw new Error('signature verification failed');
  }
  return claims;
}

/** Returns undefined if none of the keys has signed the token. */
async function verifyWith(
  keys: readonly object[],
  token: string,
  checks: JWTVerifyOptions,
): Promise<Claims | undefined> {
  const { errors, jwtVerify } = await import('jose');
  for (const key of keys) {
    try {
      return (await jwtVerify<Claims>(token, key, checks)).payload;
    } catch (error) {
      const isAboutClaims = error instanceof errors.JWTExpired || error instanceof errors.JWTClaimValidationFailed;
      // One of several keys may be of another type. For the only key, the error explains why it is unusable.
      if (isAboutClaims || (keys.length === 1 && !(error instanceof errors.JWSSignatureVerificationFailed))) {
        throw error;
      }
    }
  }
  return undefined;
}

function checkPurpose(claims: JWTPayload, issuer: JWTVerifyOptions['issuer'], audience: string | undefined): void {
  if (issuer !== undefined && ![issuer].flat().includes(claims.iss!)) {
    throw new Error(`its "iss" claim is not '${issuer}' (issuer)`);
  }
  if (audience !== undefined && ![audience].flat().some((each) => applicationsOf(claims).includes(each))) {
    throw new Error(`its "aud" claim, or else "client_id" or "azp", does not name '${audience}' (audience)`);
  }
  // Clerk issues tokens before the user has completed all required steps of the login.
  if (claims['sts'] === 'pending') {
    throw new Error('its session is pending; complete the login');
  }
}

/**
 * The applications that a token is for. The client that requested it counts only if the token is not addressed to another API:
 * Cognito and Clerk set no `aud` by default, and Keycloak sets its own 'account' service.
 */
function applicationsOf({ aud = [], azp, client_id: clientId, typ }: JWTPayload): unknown[] {
  const named = [aud].flat();
  if (named.length === 0) {
    return [clientId ?? azp];
  }
  return typ === 'Bearer' && named.includes('account') ? [...named, azp] : named;
}

/** `expiresAt` tells clients that a renewed token will pass. */
function refuse(error: Error & { code?: string; payload?: Claims }): never {
  const { code, message, payload } = error;
  if (AeronError.is(error)) {
    throw error;
  }
  const refusal = notApplied('UNAUTHENTICATED', `the token is invalid: ${message}`);
  throw code === 'ERR_JWT_EXPIRED' ? Object.assign(refusal, { expiresAt: payload!.exp * 1000 }) : refusal;
}
