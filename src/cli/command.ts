import type { CommandLine, Flags } from './arguments.ts';

/** The headings under which `aeron help` lists the commands, in this order. */
export const GROUPS = {
  service: 'Build and use a service',
  cluster: 'Operate a cluster',
  components: 'Run individual components',
  streams: 'Inspect drivers, streams and archives',
  other: 'Other commands',
} as const;

/** A command of `aeron`. The help, the shell completion and the validation of the command line are derived from it. */
export interface Command<Values = Record<string, unknown>> {
  readonly names: readonly [string, ...string[]];
  readonly group: keyof typeof GROUPS;
  readonly summary: string;
  /** The arguments after the name, without flags. */
  readonly words: string;
  readonly flags?: Flags<Values>;
  /** An example of the command line, without `aeron`. */
  readonly example: string;
  /** Further details for the help. */
  readonly details?: string;
  /** The meaning of the exit codes, if there are others than 0 and 1. */
  readonly exitCodes?: string;
  /** Returns the help of a tool that has subcommands. Such a tool also validates its arguments itself, as upstream's does. */
  readonly tool?: () => Promise<{ readonly help: string; readonly commands: readonly string[] }>;
  /** What to print instead of the error when a signal has cancelled the command. */
  readonly interrupted?: string;
  /** Whether the command continues when its output is closed. Others exit with code 0 at that point. */
  readonly outlivesReader?: boolean;
  /** Runs the command. Resolves with the exit code. */
  run(line: CommandLine<NoInfer<Values>>): Promise<number>;
}

/** Lets the compiler check the declared flags against those that the command reads. */
export function command<Values extends Record<string, unknown>>(declaration: Command<Values>): Command {
  return declaration;
}
