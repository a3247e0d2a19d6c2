import { usageOf } from './arguments.ts';
import { COMMON, type Command, GROUPS } from './command.ts';
import { emphasised, wrapped } from './output/terminal.ts';
import { packageInfo } from './package-info.ts';

const EXIT_CODES = '0: done; 1: an error, which is on the standard error';

/** Formats the list of the common commands and, if it is to be complete, of the others in their groups. */
export function usage(commands: readonly Command[], isComplete: boolean): string {
  const section = (heading: string, listed: readonly Command[]): string =>
    [`${heading}:`, ...table(listed.map(({ names, summary }) => [names.join(', '), summary]))].join('\n');
  const common = COMMON.flatMap((name) => commands.filter(({ names }) => names[0] === name));
  const othersIn = (group: string): Command[] =>
    commands.filter((each) => each.group === group && !common.includes(each));
  return [
    'usage: aeron <command> ...',
    section('Common commands', common),
    'Commands use the cluster of `aeron dev`, unless you name one with --target.',
    ...(isComplete ? Object.entries(GROUPS).map(([group, heading]) => section(heading, othersIn(group))) : []),
    `\`aeron <command> --help\` says what a command takes.${isComplete ? '' : ' `aeron help` lists all commands.'}`,
  ].join('\n\n');
}

/** Prints the name and the version of the package. Returns the exit code. */
export function printVersion(): number {
  console.log(`aeron-ts ${packageInfo().version}`);
  return 0;
}

/** Formats the help of one command. */
export async function helpOf(command: Command): Promise<string> {
  const { names, words, flags = {}, summary, details, example, exitCodes = EXIT_CODES, tool } = command;
  const rows = Object.entries(flags).map(([name, flag]) => [usageOf(name, flag), flag.description] as const);
  const parts = [
    [`usage: ${['aeron', names[0], ...rows.map(([flag]) => `[${flag}]`), words].join(' ').trimEnd()}`],
    wrapped(summary),
    table(rows),
    details === undefined ? [] : wrapped(details),
    [...((await tool?.())?.help.trimEnd().split('\n') ?? [])],
    [`${emphasised('example:')} aeron ${example}`, `${emphasised('exit code:')} ${exitCodes}`],
  ];
  return parts
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

/** Formats a table of names and descriptions, which are wrapped in their column. */
function table(rows: ReadonlyArray<readonly [string, string]>): string[] {
  const width = Math.max(0, ...rows.map(([name]) => name.length));
  return rows.flatMap(([name, text]) =>
    wrapped(text, width + 4).map((line, i) => `  ${emphasised((i === 0 ? name : '').padEnd(width))}  ${line}`),
  );
}
