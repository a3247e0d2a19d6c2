import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { printable } from '../../agrona/internal.ts';
import {
  type Answer,
  type Call,
  type CallDifference,
  type Change,
  moduleOf,
  type Shown,
  type Source,
  type When,
} from '../../kit/history/mod.ts';
import { toJson } from '../../kit/http/mod.ts';
import { backupsIn } from '../../operations/internal.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import type { InspectFlags } from '../inspect-flags.ts';
import { exactTime } from '../moments.ts';
import { announceStoredCode } from './stored-code.ts';

export const DEFAULT_LIMIT = 100;

/** The command line of `aeron state`, `history` and `what-if`. */
export type HistoryLine = CommandLine<
  Record<'at' | 'from' | 'to', When> &
    Record<'limit' | 'offset' | 'session', number> &
    Record<'service' | 'search' | 'before' | 'call' | 'schema', string> &
    Record<'json' | 'messages', boolean> &
    InspectFlags
>;

/** @throws UsageError */
export function sourceOf({ words, flags }: HistoryLine, maxWords: number): Source {
  const [directory] = words;
  if (directory === undefined) {
    throw new UsageError('needs <dir>, the directory of a member, a standby or a backup, such as data/ledger-0');
  }
  if (words.length > maxWords) {
    throw new UsageError(
      `does not know what to do with '${printable(words[maxWords]!)}'; put a path or a time with spaces in quotes`,
    );
  }
  const latest =
    statSync(directory, { throwIfNoEntry: false })?.isDirectory() && !existsSync(join(directory, 'archive'))
      ? backupsIn(directory).at(-1)
      : undefined;
  return { directory: latest?.directory ?? directory, module: flags.service, withData: flags.json === true };
}

/** Says which code is about to run. A directory from elsewhere may name any file. */
export function announceCode(source: Source): void {
  const hasReleases = source.module === undefined && announceStoredCode(source.directory);
  const module = moduleOf(source, nativePlatform());
  if (module !== undefined && !(hasReleases && module.endsWith('.release'))) {
    const origin = source.module === undefined ? ', which service.json in that directory names' : '';
    note(
      `Replaying ${source.directory} with the code in ${module.startsWith('file:') ? fileURLToPath(module) : module}${origin}.`,
    );
  }
}

/** Prints a sentence that is not part of the result. */
export function note(sentence: string): void {
  console.error(printable(sentence));
}

export function printLines(lines: readonly string[]): void {
  process.stdout.write(lines.map((line) => `${line}\n`).join(''));
}

/** The time, id, caller and input of a call. */
export function callText({ timeMs, id, kind, caller, name, input }: Call): string {
  const client = caller && [
    caller.name ?? `client ${caller.clientId}`,
    ...(caller.principal ? [`as ${caller.principal}`] : []),
    ...(caller.user ? [`for user ${caller.user}`] : []),
  ];
  return `${exactTime(timeMs)}  ${id}  ${client?.join(' ') ?? kind}  ${name}(${input.type === 'undefined' ? '' : input.text})`;
}

export function answerText(answer: Answer): string {
  switch (answer.kind) {
    case 'result':
      return answer.value.type === 'undefined' ? 'done' : `returned ${answer.value.text}`;
    case 'rejection':
      return `rejected with ${answer.code}${answer.details.type === 'undefined' ? '' : ` ${answer.details.text}`}`;
    default:
      return `failed with ${answer.code}: ${answer.message}`;
  }
}

export function changeLines({ changes, moreChanges }: Pick<Call, 'changes' | 'moreChanges'>): string[] {
  return [...changes.map(changeText), ...(moreChanges > 0 ? [`and ${moreChanges} more changes`] : [])];
}

function changeText({ path, before, after }: Change): string {
  return `${path || 'state'}: ${valueText(before)} -> ${valueText(after)}`;
}

export function outputLines({ outputs = [] }: Pick<Call, 'outputs'>): string[] {
  return outputs.map(({ kind, name, value }) => `${kind} ${name}: ${value.text}`);
}

export function valueText(value: Shown | undefined): string {
  return value?.text ?? '(none)';
}

/** Formats a result as one line of JSON, in which values are JSON too: as over HTTP, or `{"$text": ...}` if they are too large. */
export function jsonLine(result: object): string {
  const json = JSON.stringify(withJsonValues(result));
  // JSON.stringify leaves some characters that a terminal obeys.
  return json.replace(/[^ -~]/g, (each) =>
    printable(each) === each ? each : `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

function withJsonValues(part: unknown): unknown {
  if (typeof part !== 'object' || part === null) {
    return part;
  }
  if ('type' in part && 'text' in part) {
    return 'data' in part ? JSON.parse(toJson(part.data)) : { $text: part.text };
  }
  return Array.isArray(part)
    ? part.map(withJsonValues)
    : Object.fromEntries(
        Object.entries(part).map(([key, each]) => [key, key === 'logs' ? each : withJsonValues(each)]),
      );
}

/** Formats a call, and what each version has done in it. */
export function differenceLines(difference: CallDifference): string[] {
  return comparisonLines(difference, true);
}

/** @param isHinted whether a difference that the lines do not show gets a line of its own */
export function comparisonLines({ was, wouldBe, details = [] }: CallDifference, isHinted: boolean): string[] {
  const side = (title: string, call: Call | undefined, shown: Call) => {
    const otherCall = call === undefined || call.name === shown.name ? '' : `${call.name}(${call.input.text}) `;
    const [first, ...rest] =
      call === undefined
        ? ['not run']
        : [otherCall + answerText(call.answer), ...changeLines(call), ...outputLines(call)];
    return [`    ${title}${first}`, ...rest.map((each) => `    ${' '.repeat(title.length)}${each}`)];
  };
  const shown = (was ?? wouldBe)!;
  const texts = [side('', was, shown).join(), side('', wouldBe, shown).join()];
  const isInvisible = texts[0] === texts[1];
  const isShortened = texts.some((text) => /…|more changes/.test(text));
  return [
    callText(shown),
    ...side('was:       ', was, shown),
    ...side('would be:  ', wouldBe, shown),
    ...(isInvisible || isShortened ? details.map((detail) => `    differs:   ${changeText(detail)}`) : []),
    ...(isHinted && (isInvisible || isShortened) && details.length === 0 && was?.answer.kind === wouldBe?.answer.kind
      ? ['    Any other difference is in the order of fields, or in a part that is too long to show.']
      : []),
  ];
}
