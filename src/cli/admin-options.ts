import type { CommandLine } from './arguments.ts';

/** The command line of a command whose first argument is the members of a running cluster. */
export type AdminLine<Values = unknown> = CommandLine<Values>;

/** Returns the options of `ClusterAdmin`. SIGINT and SIGTERM abort their signal. */
export async function adminOptionsOf({ words, trapSignals }: AdminLine) {
  return { members: words[0]!, signal: (await trapSignals()).abortSignal };
}
