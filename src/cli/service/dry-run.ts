import { encodePrincipal } from '../../agrona/internal.ts';
import type { User } from '../../kit/definition/mod.ts';
import { encodeCallFor, isIdempotencyKey, MAX_KEY_LENGTH } from '../../kit/encoding/mod.ts';
import { dryRun } from '../../kit/history/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import { findCredentials, MEMBER_ID, parseCredentials, peerOf, readCredentials } from '../../protocol/internal.ts';
import { adminOptionsOf } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';
import { exactTime } from '../moments.ts';
import { dryRunLines } from '../output/dry-run-output.ts';
import { DEFAULT_LIMIT, jsonLine, note, printLines } from '../output/history-output.ts';
import { ProgressBar } from '../output/progress-bar.ts';
import { type ReadingLine, withLog } from '../targets/read-cluster.ts';

const EXIT_CODES = { result: 0, failure: 1, rejection: 2 } as const;

export interface TriedCall {
  readonly name: string;
  readonly input: unknown;
  readonly user: User | null | undefined;
  readonly key: string | undefined;
  readonly timeoutMs: number;
}

/** `aeron call --dry-run`: makes the call on a copy of the state, and prints what it would do. */
export async function tryCall(line: ReadingLine, { name, input, user, key, timeoutMs }: TriedCall): Promise<number> {
  if (key !== undefined && !isIdempotencyKey(key)) {
    throw new UsageError(`--key must have 1 to ${MAX_KEY_LENGTH} characters; use a UUID`);
  }
  const call = encodeCallFor(user, name, input, key);
  const { credentials, credentialsSupplier, signal } = await adminOptionsOf(line);
  const options = {
    name,
    call,
    principal: principalOf(credentials),
    limit: line.flags.limit ?? DEFAULT_LIMIT,
    timeoutMs,
  };
  const { warnings, ...run } = await withLog(line, { maxWords: 3, from: undefined }, async ({ source }) => {
    using bar = new ProgressBar();
    return await dryRun(source, options, { signal, onProgress: (progress) => bar.show(progress) });
  });
  printLines(line.flags.json ? [jsonLine(run)] : dryRunLines(run));
  warnings.forEach(note);
  if (credentialsSupplier !== undefined) {
    note('A copy has no authenticator, so the call did not have the principal that yours would set.');
  }
  note(`This was a dry run on the state of ${exactTime(run.timeMs)} (position ${run.position}). Nothing was changed.`);
  return EXIT_CODES[run.answer.kind];
}

/** The principal that the members would give a session with this key. */
function principalOf(given: string | undefined): Uint8Array {
  const platform = nativePlatform();
  const source = findCredentials(given, platform);
  if (source === undefined) {
    return new Uint8Array();
  }
  const credentials = parseCredentials(readCredentials(source, platform), source);
  return encodePrincipal(peerOf('id' in credentials ? credentials.id : MEMBER_ID));
}
