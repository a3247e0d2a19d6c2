import { createPublicKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { messageOf } from '../../agrona/internal.ts';
import { type Authenticate, jwt } from '../../kit/http/mod.ts';
import { startsWithDrive } from '../../platform/traits/mod.ts';
import { asciiOf } from '../../protocol/internal.ts';
import { UsageError } from '../arguments.ts';

export type LoginFlags = {
  authenticate: string;
  'jwt-keys': string;
  'jwt-issuer': string;
  'jwt-audience': string;
  'jwt-claims': string[];
  'allow-anonymous': boolean;
};

/** Returns how `aeron gateway` identifies users; undefined if it does not. @throws UsageError; AeronError CONFIGURATION */
export async function authenticateOf(flags: Partial<LoginFlags>): Promise<Authenticate | undefined> {
  const options = {
    keys: flags['jwt-keys'] && keysAt(flags['jwt-keys']),
    secret: process.env['AERON_JWT_SECRET'],
    issuer: flags['jwt-issuer'],
    audience: flags['jwt-audience'],
    claims: flags['jwt-claims'],
    allowAnonymous: flags['allow-anonymous'],
  };
  if (Object.values(options).every((value) => value === undefined)) {
    return flags.authenticate === undefined ? undefined : exportedBy(flags.authenticate);
  }
  if ((options.keys === undefined) === (options.secret === undefined) || flags.authenticate !== undefined) {
    throw new UsageError(
      'JWT verification needs either --jwt-keys or AERON_JWT_SECRET, and cannot be combined with --authenticate',
    );
  }
  return jwt(options);
}

async function exportedBy(module: string): Promise<Authenticate> {
  const { authenticate } = await import(pathToFileURL(module).href).catch((error) => {
    throw new UsageError(`--authenticate ${module} cannot be loaded: ${messageOf(error)}`);
  });
  if (typeof authenticate !== 'function') {
    throw new UsageError(`--authenticate ${module} must export a function authenticate(request)`);
  }
  return authenticate;
}

function keysAt(place: string): string | object {
  if (URL.canParse(place) && !startsWithDrive(place)) {
    return place;
  }
  try {
    const text = asciiOf(readFileSync(place));
    const blocks = text
      .replace(/\\[rn]/g, '\n')
      .match(/-----BEGIN (?!EC PARAMETERS)[^-]+-----[^-]*(?:-----END [^-]+-----)?/g);
    if (blocks !== null) {
      return blocks.map((block) => createPublicKey(block));
    }
    const parsed = JSON.parse(text);
    return 'kty' in parsed ? parsed : { keys: [...parsed.keys] };
  } catch (error) {
    // The message of a parser may quote the file, which may be a secret.
    const { code = 'it has another format' } = error as NodeJS.ErrnoException;
    throw new UsageError(
      `--jwt-keys ${place} must be a URL, or a file with a JSON Web Key Set or a PEM public key: ${code}`,
    );
  }
}
