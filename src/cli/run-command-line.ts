import { didYouMean, printable } from '../agrona/internal.ts';
import type { ShutdownSignalBarrier } from '../launch/internal.ts';
import { removeAbandonedCopies, removeOnHangUp } from '../operations/temporary/mod.ts';
import { AeronError } from '../platform/mod.ts';
import { type CommandLine, parseArguments, UsageError } from './arguments.ts';
import { checkRuntime } from './check-runtime.ts';
import type { Command } from './command.ts';
import { COMMANDS } from './commands.ts';
import { helpOf, printVersion, usage } from './help.ts';
import { checkNoDryRunWasMeant } from './lost-dry-run.ts';
import { checkQuoting } from './shell-words.ts';

type Line = CommandLine<Record<string, unknown>>;

/** Runs the command given by the arguments, loading only the code that it needs. Resolves with the exit code. */
export async function runCommandLine(args: readonly string[]): Promise<number> {
  endWithReader(COMMANDS.find(({ names }) => names.includes(args[0]!))?.outlivesReader);
  await cleanUpCopies();
  if (args.includes('--version')) {
    return printVersion();
  }
  const isForHelp = args[0] === 'help' || args[1] === 'help' || args.some(isHelp);
  const [name, ...rest] = isForHelp ? args.filter((word) => word !== 'help' && !isHelp(word)) : args;
  if (name === undefined) {
    console.log(usage(COMMANDS, args[0] === 'help'));
    return 0;
  }
  const command = COMMANDS.find(({ names }) => names.includes(name));
  if (command === undefined) {
    const known = [...COMMANDS.flatMap(({ names }) => names), 'help'];
    const advice = didYouMean(name, known) || '; `aeron help` lists the commands';
    console.error(`there is no command '${printable(name)}'${advice}`);
    return 1;
  }
  if (isForHelp) {
    console.log(await helpOf(command));
    return 0;
  }
  let barrier: ShutdownSignalBarrier | undefined;
  const trapSignals = async () => {
    barrier ??= new (await import('../launch/internal.ts')).ShutdownSignalBarrier();
    return barrier;
  };
  try {
    await checkRuntime(command.names[0]);
    checkQuoting(rest);
    const given = { ...parseArguments(rest, command.flags, command.tool === undefined), trapSignals };
    if (command.flags?.['dry-run'] !== undefined && given.flags['dry-run'] === undefined) {
      checkNoDryRunWasMeant(rest);
    }
    const line = await withCluster(command, given);
    explainFlags(command, given);
    return await command.run(line);
  } catch (error) {
    if (barrier?.abortSignal.aborted && command.interrupted !== undefined) {
      console.error(command.interrupted);
      return 1;
    }
    const message = error instanceof UsageError || AeronError.is(error) ? error.message : describePathError(error);
    if (message !== undefined) {
      console.error(`aeron ${command.names[0]}: ${message}`);
      return 1;
    }
    throw error;
  } finally {
    barrier?.release();
  }
}

/** Deletes the copies of killed commands now, and those of this one when its terminal closes. */
async function cleanUpCopies(): Promise<void> {
  // The buffers of the driver that has received a copy hold parts of it.
  const driverRemoval = async (isEnding: boolean): Promise<() => void> => {
    const { removeAbandonedDrivers } = await import('../launch/internal.ts');
    return () => removeAbandonedDrivers(isEnding);
  };
  removeOnHangUp(() => driverRemoval(true));
  if (await removeAbandonedCopies()) {
    (await driverRemoval(false))();
  }
}

/** Describes an error of Node.js about a path. Returns undefined for other errors, whose stack may point to a bug. */
function describePathError(error: unknown): string | undefined {
  const { code, message, path, syscall } = (error ?? {}) as Partial<NodeJS.ErrnoException>;
  // EMFILE is not about the path, and main.ts reports it.
  if (syscall === undefined || path === undefined || code === 'EMFILE') {
    return undefined;
  }
  const advice = code === 'ENOSPC' ? 'Free space on its disk.' : 'Correct the path, or its permissions.';
  return printable(`${message}. ${advice}`);
}

async function withCluster({ cluster }: Command, line: Line): Promise<Line> {
  const use = typeof cluster === 'function' ? await cluster(line) : cluster;
  if (use !== undefined) {
    return (await import('./targets/select-cluster.ts')).selectCluster(use, line);
  }
  // The files may be those of another cluster than the one that the user has in mind.
  if (cluster !== undefined && line.flags['target'] !== undefined) {
    throw new UsageError('takes either --target or a directory; remove one');
  }
  return line;
}

function explainFlags(command: Command, { flags }: Line): void {
  for (const [name, value] of Object.entries(flags)) {
    const meaning = command.flags?.[name]?.explain?.(value);
    if (meaning !== undefined) {
      console.error(`--${name} is ${meaning}.`);
    }
  }
}

/** Exits when the reader of the output has closed it, as in `aeron stream-stat --watch | head -1`. */
function endWithReader(outlivesReader = false): void {
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') {
      throw error;
    }
    if (!outlivesReader) {
      void import('./exit.ts').then(({ exitProcess }) => exitProcess());
    }
  });
}

function isHelp(word: string): boolean {
  return ['-h', '-help', '--help', '-?'].includes(word);
}
