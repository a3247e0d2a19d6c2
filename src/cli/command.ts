import type { CommandLine, Flags } from './arguments.ts';

/** The headings under which `aeron help` lists the commands, in this order. */
export const GROUPS = {
  service: 'Build and use a service',
  cluster: 'Operate a cluster',
  components: 'Start components by themselves',
  streams: 'Inspect drivers, streams and archives',
  other: 'Other commands',
} as const;

/** A command of `aeron`. The help, the shell completion and the validation of the command line are derived from it. */
export interface Command {
  readonly names: readonly [string, ...string[]];
  readonly group: keyof typeof GROUPS;
  readonly summary: string;
  /** The arguments after the name, without flags. */
  readonly words: string;
  readonly flags?: Flags;
  /** An example of the command line, without `aeron`. */
  readonly example: string;
  /** Further details for the help. */
  readonly details?: string;
  /** The meaning of the exit codes, if there are others than 0 and 1. */
  readonly exitCodes?: string;
  /** Returns the help of a tool that has subcommands. Such a tool also validates its arguments itself, as upstream's does. */
  readonly tool?: () => Promise<{ readonly help: string; readonly commands: readonly string[] }>;
  /** Runs the command. Resolves with the exit code. */
  readonly run: (line: CommandLine) => Promise<number>;
}
