import type { JWK, JWSHeaderParameters } from 'jose';
import { AeronError } from '../../platform/mod.ts';

/** Returns the keys that may have signed a token with this header. */
export type FindKeys = (header: JWSHeaderParameters) => Promise<readonly object[]>;

const MIN_SECRET_LENGTH = 32;
const PEM_START = '-----BEGIN';
const PEM_BLOCK = /-----BEGIN (PUBLIC KEY|CERTIFICATE)-----[\s\dA-Za-z+/=]+-----END \1-----/g;

/** Reads the option `secret`. The issuer may or may not have kept the line break of its file. */
export function readSecret(secret: string): FindKeys {
  check(
    !isEncodedKey(secret),
    'cannot use a public key as a secret, because anyone could sign with it; pass it as keys, in PEM',
  );
  const forms = [...new Set([secret.trim(), secret])].map((text) => new TextEncoder().encode(text));
  const keys = forms.filter(({ length }) => length >= MIN_SECRET_LENGTH);
  check(
    keys.length > 0,
    `needs a secret of at least ${MIN_SECRET_LENGTH} bytes, not ${forms[0]!.length}; create one with: openssl rand -hex 32`,
  );
  return async () => keys;
}

/** Reads the option `keys`. @throws AeronError CONFIGURATION */
export function readKeys(keys: string | object): FindKeys | URL {
  const text = keys instanceof Uint8Array || typeof keys === 'string' ? textOf(keys) : '';
  if (/^\{\s*"/.test(text)) {
    return readKeys(parseKeySet(text));
  }
  if (text.includes(PEM_START)) {
    return readPem(text);
  }
  if (typeof keys === 'string' || keys instanceof URL) {
    return checkedUrl(String(keys));
  }
  if (Array.isArray(keys)) {
    const finders = keys.map(readKeys).filter((each): each is FindKeys => typeof each === 'function');
    check(finders.length === keys.length, 'cannot combine the URL of a key set with other keys; pass it alone');
    return async (header) => (await Promise.all(finders.map((find) => find(header)))).flat();
  }
  // Other bytes are an HMAC secret.
  check(
    !(keys instanceof Uint8Array && (isEncodedKey(text) || isDer(keys))),
    'cannot read keys in this encoding; pass PEM, or convert them with createPublicKey of node:crypto',
  );
  if (!('keys' in keys && Array.isArray(keys.keys))) {
    return async () => [keys];
  }
  const set = { keys: keys.keys };
  let find: Promise<FindKeys> | undefined;
  return async (header) => {
    find ??= import('jose').then(({ createLocalJWKSet }) => searchIn(createLocalJWKSet(set)));
    return (await find)(header);
  };
}

/** Adapts a key set of jose, which throws unless exactly one key matches. */
export function searchIn(set: (header: JWSHeaderParameters) => Promise<object>): FindKeys {
  return async (header) => {
    const keys: object[] = [];
    try {
      keys.push(await set(header));
    } catch (error) {
      const { errors } = await import('jose');
      if (error instanceof errors.JWKSMultipleMatchingKeys) {
        for await (const key of error) {
          keys.push(key);
        }
      } else if (!(error instanceof errors.JWKSNoMatchingKey)) {
        throw error;
      }
    }
    return keys;
  };
}

/** Keys are ASCII, so this also reads UTF-16, and drops byte-order marks. */
function textOf(saved: Uint8Array | string): string {
  const text = typeof saved === 'string' ? saved : new TextDecoder().decode(saved);
  return text.replaceAll('\0', '').replaceAll('\ufffd', '').trim();
}

/** Whether a text is a key in PEM, JWK or OpenSSH form, or one of these or DER in base64. */
function isEncodedKey(text: string): boolean {
  if (/-----BEGIN|"kty"|^\s*(ssh|ecdsa)-\S+ AAAA/.test(text)) {
    return true;
  }
  try {
    const inner = atob(text);
    return inner !== '' && (isDer(Uint8Array.from(inner, (each) => each.charCodeAt(0))) || isEncodedKey(inner));
  } catch {
    return false;
  }
}

/** Whether the bytes are exactly one ASN.1 sequence that starts with a sequence or an integer, as keys and certificates do. */
function isDer(bytes: Uint8Array): boolean {
  const [tag, first = 0] = bytes;
  const start = first < 0x80 ? 2 : 2 + first - 0x80;
  const length = first < 0x80 ? first : bytes.subarray(2, start).reduce((sum, byte) => sum * 256 + byte, 0);
  // Hexadecimal text can have this shape, but no byte below 9.
  return (
    tag === 0x30 &&
    start + length === bytes.length &&
    [0x30, 0x02].includes(bytes[start]!) &&
    bytes.some((byte) => byte < 9)
  );
}

function parseKeySet(text: string): { keys: JWK[] } | JWK {
  let parsed: JWK & { keys?: JWK[] } = {};
  try {
    parsed = JSON.parse(text);
  } catch {
    // The message of the parser would quote the text, which may be a secret.
  }
  check(Array.isArray(parsed.keys) || 'kty' in parsed, 'cannot read the keys; pass a complete JSON Web Key Set');
  return parsed;
}

function readPem(text: string): FindKeys {
  // Environment files often have escaped line breaks.
  const blocks: string[] = text.replace(/\\[rn]/g, '\n').match(PEM_BLOCK) ?? [];
  check(
    blocks.length === text.split(PEM_START).length - 1,
    'needs complete PUBLIC KEY or CERTIFICATE blocks in PEM; convert other keys with createPublicKey of node:crypto',
  );
  const byAlgorithm = new Map<string, readonly object[]>();
  return async ({ alg = '' }) => {
    if (!byAlgorithm.has(alg)) {
      const { importSPKI, importX509 } = await import('jose');
      const imports = blocks.map((block) => (block.includes('PUBLIC KEY') ? importSPKI : importX509)(block, alg));
      const keys = (await Promise.allSettled(imports)).flatMap((each) => ('value' in each ? [each.value] : []));
      // Tokens can name any algorithm, so only those with a key are cached.
      if (keys.length > 0) {
        byAlgorithm.set(alg, keys);
      }
    }
    return byAlgorithm.get(alg) ?? [];
  };
}

function checkedUrl(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isLocal = url?.protocol === 'http:' && ['localhost', '127.0.0.1', '[::1]'].includes(url.hostname);
  check(
    url?.protocol === 'https:' || isLocal,
    'needs an https:// URL for the keys, so that nobody can replace them in transit; for a file, pass its contents',
  );
  return url!;
}

export function check(isValid: boolean, problem: string): void {
  if (!isValid) {
    throw new AeronError('CONFIGURATION', `JWT verification ${problem}`);
  }
}
