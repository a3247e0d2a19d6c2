import type { CommandLine, Flags, Target } from './arguments.ts';
import { text } from './flags.ts';

/** The headings under which `aeron help` lists the commands, in this order. */
export const GROUPS = {
  service: 'Build and use a service',
  cluster: 'Operate a cluster',
  components: 'Run individual components',
  streams: 'Inspect drivers, streams and archives',
  other: 'Other commands',
} as const;

/** The commands that `aeron help` lists first, in the order in which a project needs them. */
export const COMMON = ['new', 'dev', 'call', 'target', 'deploy', 'rollback', 'members', 'history', 'backup', 'restore'];

/** What a command needs from a target. `targets/select-cluster.ts` supplies it before the command runs. */
export interface ClusterUse {
  /**
   * What becomes the first argument, or the value of `--members`. 'addresses' are the members without upstream's endpoint
   * lists, and directories are those of the members on this machine.
   */
  readonly takes: 'members' | 'addresses' | '--members' | 'directory' | 'directories' | 'cluster-directory' | 'backup';
  /** Whether it gets `--members` instead, if this machine has no readable directory of a member. */
  readonly readsRemotely?: boolean;
  /** Values for flags that were not given. */
  defaults?(target: Target, flags: Readonly<Record<string, unknown>>): Record<string, unknown>;
  /** Whether it uses the dev cluster without saying so. */
  readonly isQuietInDev?: boolean;
}

/** Returns undefined for a line that needs no target, because it names local files. */
export type ClusterUseOf = (
  line: CommandLine<Record<string, unknown>>,
) => ClusterUse | undefined | Promise<ClusterUse | undefined>;

/** A command of `aeron`. The help, the shell completion and the validation of the command line are derived from it. */
export interface Command<Values = Record<string, unknown>> {
  readonly names: readonly [string, ...string[]];
  readonly group: keyof typeof GROUPS;
  readonly summary: string;
  /** The arguments after the name, without flags. */
  readonly words: string;
  readonly flags?: Flags<Values>;
  /** Gives the command the flag `--target`. */
  readonly cluster?: ClusterUse | ClusterUseOf;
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
  const declared: Command = declaration;
  const target = text('a cluster that `aeron target` lists; see docs/operate/targets.md', 'name');
  return declared.cluster === undefined ? declared : { ...declared, flags: { ...declared.flags, target } };
}
