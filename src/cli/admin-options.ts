import { existsSync, readFileSync } from 'node:fs';
import { type CredentialsSupplier, messageOf } from '../agrona/internal.ts';
import { moduleUrl } from '../launch/internal.ts';
import { containsKey, describeCredentials } from '../protocol/internal.ts';
import { type CommandLine, type Target, UsageError } from './arguments.ts';
import { quoted } from './shell-words.ts';

/** The command line of a command whose first argument is the members of a running cluster. */
export type AdminLine<Values = unknown> = CommandLine<Values & { credentials: string }>;

/** Returns the options of `ClusterAdmin`. SIGINT and SIGTERM abort their signal. */
export async function adminOptionsOf({ flags, words, target, trapSignals }: AdminLine) {
  const path = flags.credentials ?? (target && keyOf(target));
  const given = path === undefined ? {} : await readCredentials(path);
  return { members: words[0]!, ...given, signal: (await trapSignals()).abortSignal };
}

/** The arguments with which a suggested command reaches the same cluster, with the same key. */
export function clusterArguments({ flags, words, target }: AdminLine): string {
  return [
    ...(words[0] === target?.members ? [] : [words[0]!]),
    ...(target === undefined ? [] : ['--target', target.name]),
    ...(flags.credentials === undefined ? [] : ['--credentials', flags.credentials]),
  ]
    .map(quoted)
    .join(' ');
}

function keyOf({ name, credentials }: Target): string | undefined {
  if (credentials !== undefined && !existsSync(credentials)) {
    throw new UsageError(
      `the key ${credentials} for target '${name}' is missing; copy it there, or pass one with --credentials or AERON_CREDENTIALS`,
    );
  }
  return credentials;
}

/** Credentials come from a file, because other users can read a command line. A module can also answer challenges. */
async function readCredentials(
  path: string,
): Promise<{ credentials?: string; credentialsSupplier?: CredentialsSupplier }> {
  if (describeCredentials(path) === '(hidden)' && !existsSync(path)) {
    throw new UsageError('--credentials needs the path of a file. To pass its contents, set AERON_CREDENTIALS');
  }
  try {
    if (!/\.[cm]?[jt]s$/.test(path)) {
      const bytes = Buffer.from(readFileSync(path, 'latin1').replace(/\r?\n$/, ''), 'latin1');
      // Even damaged keys must not be sent to an authenticator as plain text.
      return containsKey(bytes)
        ? { credentials: path }
        : { credentialsSupplier: { encodedCredentials: () => bytes, onChallenge: () => bytes } };
    }
    const { default: supplier } = await import(moduleUrl(path));
    if (typeof supplier?.encodedCredentials !== 'function' || typeof supplier.onChallenge !== 'function') {
      throw new Error('its default export must have the methods encodedCredentials and onChallenge');
    }
    return { credentialsSupplier: supplier };
  } catch (error) {
    throw new UsageError(`--credentials ${path} cannot be used: ${messageOf(error)}`);
  }
}
