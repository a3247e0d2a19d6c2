import { relative } from 'node:path';
import { type ListenAddress, messageOf, printableLines } from '../../agrona/internal.ts';
import type { DevEvent, RunningService } from '../../dev/mod.ts';
import { type MigrationReport, pauseSentence, reportLines } from '../../kit/host/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import { attachHint } from '../inspect-flags.ts';
import { releaseText } from './release-output.ts';
import { aligned, emphasised } from './terminal.ts';

/** Frames of Node.js and aeron-ts have a URL, and those of the project have a path. */
const FOREIGN_FRAME = /\n\s+at (.*\b(file|node):.*|.*<anonymous>\)?)$/gm;
/** Members often log the same warning at about the same time. */
const ECHO_MS = 2000;

const LONG_PAUSE_MS = 500;

/** What `aeron dev` prints. */
export class DevOutput {
  readonly #entry: string;
  readonly #members: readonly string[];
  /** The member that first printed each recent text, and when. */
  readonly #recent = new Map<string, { readonly member: number; readonly timeMs: number }>();
  /** Members that were killed. What they log while recovering is about that. */
  readonly #down = new Set<number>();
  readonly #inspect: ListenAddress | undefined;
  #isReady = false;
  #leader: number | undefined;

  constructor(entry: string, members: readonly string[], inspect?: ListenAddress) {
    this.#inspect = inspect;
    this.#entry = entry;
    this.#members = members;
  }

  printStarting(): void {
    const { length } = this.#members;
    log(`Starting ${this.#entry} on ${length === 1 ? '1 member' : `${length} members`}`);
  }

  printReady({ name, url, hasPage, clientKey }: RunningService, consoleUrl: string): void {
    this.#isReady = true;
    this.#down.clear();
    const rows = aligned([
      ...(hasPage ? [['Page', url]] : []),
      ['Gateway', hasPage ? `${url}/api` : url],
      ['Console', consoleUrl],
      ['Members', `${this.#members.join()} (${relative('.', clientKey)})`],
      ...(this.#inspect ? [['Debugger', attachHint(this.#inspect)]] : []),
      ['Keys', 'k: kill the leader, u: undo a deploy, r: reset the data, q: quit'],
    ]);
    console.log(printableLines(`\n${rows.map((row) => `  ${row}\n`).join('')}`));
    log(`${name} is ready. Save a file to deploy it.`);
  }

  printUndoQuestion(version: number | undefined): void {
    log(
      version === undefined
        ? 'There is no deploy to undo'
        : `Go back to the earlier code and data (version ${version}), without the calls since? Press y to confirm.`,
    );
  }

  printResetQuestion(): void {
    log('Delete the data of this development cluster? Press y to confirm.');
  }

  printAnswer(isConfirmed: boolean, action: string): void {
    this.#isReady &&= !isConfirmed;
    log(isConfirmed ? action : 'Kept the data');
  }

  printUncaught(error: unknown): void {
    logError('Uncaught error', textOf(error));
  }

  printEvent(event: DevEvent): void {
    switch (event.kind) {
      case 'deployed':
        if (event.isChanged) {
          log(`Deployed ${releaseText(event.release)} in ${Math.round(event.durationMs)} ms`);
        } else if (this.#isReady) {
          log(`Still running ${releaseText(event.release)}`);
        }
        break;
      case 'note':
      case 'line':
        log(event.text);
        break;
      case 'migration':
        log([...reportLines(event.report), ...longPause(event.report)].join('\n  '));
        break;
      case 'restored':
        log(`Went back to ${releaseText(event.release)} and its data, without ${event.laterCallCount} later call(s)`);
        break;
      case 'reloaded':
        if (this.#isReady) {
          log(`Reloaded ${event.part}`);
        }
        break;
      case 'failed':
        logError(
          event.part === 'service' ? 'Not deployed' : `Error in ${event.part}`,
          textOf(event.error),
          adviceFor(event),
        );
        break;
      case 'leader':
        this.#leader = event.member;
        log(`Member ${event.member} leads`);
        break;
      case 'killed':
        this.#down.add(event.member);
        this.#leader = this.#leader === event.member ? undefined : this.#leader;
        log(`Member ${event.member} is down, and will restart`);
        break;
      case 'restarted':
        this.#down.delete(event.member);
        log(`Member ${event.member} has restarted`);
        break;
      case 'crashed':
        logError(`Member ${event.member} crashed`, event.text);
        break;
      default:
        // Followers and replays run the same handlers again.
        if (
          event.kind === 'output' || event.text.includes('[HANDLER_FAILED]')
            ? event.member === this.#leader
            : !this.#down.has(event.member) && !this.#isEcho(event.member, event.text)
        ) {
          log(`[member ${event.member}] ${event.text.replace(FOREIGN_FRAME, '')}`);
        }
    }
  }

  #isEcho(member: number, text: string): boolean {
    const timeMs = performance.now();
    for (const [each, seen] of this.#recent) {
      if (timeMs - seen.timeMs < ECHO_MS) {
        break;
      }
      this.#recent.delete(each);
    }
    const first = this.#recent.get(text) ?? { member, timeMs };
    this.#recent.set(text, first);
    return first.member !== member;
  }
}

function adviceFor({ part, error, isServing, offeredVersion }: Extract<DevEvent, { kind: 'failed' }>): string {
  if (part !== 'service' || !isServing) {
    return 'Fix it and save.';
  }
  if (offeredVersion !== undefined) {
    return `The previous code is still running. Press u to use the earlier data of version ${offeredVersion}.`;
  }
  if (AeronError.hasCode(error, 'DATA_LOSS')) {
    return 'The previous code is still running. Fix this and save, or press y to lose this data.';
  }
  const reset = AeronError.hasCode(error, 'BUILD_FAILED') ? '' : ', or press r to reset the data, or u to undo';
  return `The previous code is still running. Fix this and save${reset}.`;
}

function textOf(error: unknown): string {
  if (AeronError.hasCode(error, 'BUILD_FAILED') && error.cause !== undefined) {
    return `${error.message}: ${textOf(error.cause)}`;
  }
  const stack = error instanceof Error && !AeronError.is(error) ? error.stack : undefined;
  return (stack ?? messageOf(error)).replace(FOREIGN_FRAME, '');
}

function log(text: string): void {
  console.log(`${now()} ${printableLines(text)}`);
}

function logError(title: string, ...details: readonly string[]): void {
  console.log(`${now()} ${emphasised(`${title}:`)}\n${printableLines(details.join('\n')).replace(/^/gm, '  ')}`);
}

function now(): string {
  return new Date().toTimeString().slice(0, 8);
}

function longPause(report: MigrationReport): string[] {
  return report.isBlocking && report.pauseMs! >= LONG_PAUSE_MS ? [pauseSentence(report)!] : [];
}
