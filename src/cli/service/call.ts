import { inspect } from 'node:util';
import { didYouMean, printable, printableLines } from '../../agrona/internal.ts';
import { callerOf } from '../../kit/client/mod.ts';
import type { AnyService, User } from '../../kit/definition/mod.ts';
import { toJson } from '../../kit/http/mod.ts';
import { CallError, connect, Rejection } from '../../kit/mod.ts';
import { type AdminLine, adminOptionsOf, clusterArguments } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';
import { parseCallInput } from '../call-input.ts';
import { QUOTED_JSON } from '../shell-words.ts';
import type { ReadingLine } from '../targets/read-cluster.ts';
import { addressesOf } from '../targets/target.ts';

const DEFAULT_TIMEOUT_MS = 15_000;
const REJECTED = 2;
const OUTCOME_UNKNOWN = 3;

type Line = ReadingLine & AdminLine<{ user: string; key: string; timeout: number; 'dry-run': boolean }>;

/** `aeron call <name> [input]`: calls a command or a query, and prints its result. */
export async function call(line: Line): Promise<number> {
  const { flags, words } = line;
  // Only a dry run gets the directory of a member in place of the members.
  const [name, json, ...rest] = flags.members === undefined ? words.slice(1) : words;
  if (name === undefined || rest.length > 0) {
    throw new UsageError(`needs a name and at most one input, as in: aeron call deposit ${QUOTED_JSON}`);
  }
  const input = json === undefined ? undefined : parseCallInput(json);
  const user = flags.user === undefined ? undefined : userOf(flags.user);
  const timeoutMs = flags.timeout ?? DEFAULT_TIMEOUT_MS;
  if (flags['dry-run'] === true) {
    return (await import('./dry-run.ts')).tryCall(line, { name, input, user, key: flags.key, timeoutMs });
  }
  const useless = (['limit', 'service'] as const).find((flag) => flags[flag] !== undefined);
  if (useless !== undefined) {
    throw new UsageError(`--${useless} has no meaning for a real call; add --dry-run, or remove it`);
  }
  const connection = await connectionOf(line);
  await using client = await connect<AnyService>({ ...connection, name: 'aeron call', giveUpAfter: timeoutMs });
  const caller = callerOf(client);
  if (!caller.names.includes(name)) {
    const advice = didYouMean(name, caller.names) || `; it has ${caller.names.join(', ')}`;
    throw new UsageError(printable(`the service has no command or query '${name}'${advice}`));
  }
  const show = flags.json ? toJson : readable;
  let waitsFor = '';
  client.on('waiting', ({ reason }) => {
    waitsFor = `: ${reason}`;
  });
  const deadline = new AbortController();
  setTimeout(() => deadline.abort(), Math.min(timeoutMs, 2 ** 31 - 1)).unref();
  try {
    const signal = AbortSignal.any([connection.signal, deadline.signal]);
    const result = await caller.call(name, input, { signal, user, idempotencyKey: flags.key });
    console.log(result === undefined && !flags.json ? 'done' : show(result));
    return 0;
  } catch (error) {
    if (Rejection.is(error)) {
      console.error(
        `Rejected: ${printable(error.code)}${error.details === undefined ? '' : ` ${show(error.details)}`}`,
      );
      return REJECTED;
    }
    if (error instanceof CallError && error.outcome === 'unknown') {
      const reason = deadline.signal.aborted
        ? `no answer within ${timeoutMs} ms (--timeout)${waitsFor}`
        : error.message;
      console.error(`aeron call: ${reason}. The call may have been applied; only one with --key is safe to repeat`);
      return OUTCOME_UNKNOWN;
    }
    if (error instanceof CallError && error.callId !== undefined) {
      error.message += `\nTo replay it: aeron history ${historyArguments(line)} --call ${error.callId}`;
    }
    throw error;
  }
}

export async function connectionOf(line: AdminLine<{ members: string[] }>) {
  return { ...(await adminOptionsOf(line)), members: line.flags.members! };
}

function historyArguments(line: Line): string {
  const { flags, target } = line;
  const members = flags.members!.join();
  return target !== undefined && members === addressesOf(target).join()
    ? clusterArguments({ ...line, words: [target.members] })
    : `--members ${clusterArguments({ ...line, words: [members] })}`;
}

/** The client validates the user. */
function userOf(text: string): User | null {
  return /^(\{|null$)/.test(text) ? (parseCallInput(text) as User | null) : { id: text };
}

function readable(value: unknown): string {
  return printableLines(inspect(value, { depth: null, maxArrayLength: null, maxStringLength: null }));
}
