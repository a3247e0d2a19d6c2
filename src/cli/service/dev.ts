import { relative } from 'node:path';
import type { ListenAddress } from '../../agrona/internal.ts';
import { DevServer, findServiceSource } from '../../dev/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import { exitProcess } from '../../threads/mod.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { type InspectFlags, inspectAddressOf } from '../inspect-flags.ts';
import { DevOutput } from '../output/dev-output.ts';
import { CONSOLE_ADDRESS, startConsole } from '../start-console.ts';

const DEFAULT_PORT = 9000;
const PORTS_PER_MEMBER = 10;
const MAX_MEMBERS = 5;
const CTRL_C = '\x03';

type Line = CommandLine<
  {
    members: number;
    port: number;
    listen: ListenAddress;
    console: ListenAddress;
    origins: string[];
    name: string;
    reset: boolean;
  } & InspectFlags
>;

/** `aeron dev [source]`: runs a service from its source and deploys each save, until it receives a signal. */
export async function dev({ flags, words, trapSignals }: Line): Promise<number> {
  if (words.length > 1) {
    throw new UsageError('takes one file, as in: aeron dev src/ledger.ts');
  }
  const members = addressesOf(flags);
  const inspect = inspectAddressOf(flags);
  const entry = words[0] ?? findServiceSource();
  const barrier = await trapSignals();
  const output = new DevOutput(relative('.', entry), members, inspect);
  let webConsole: (Awaited<ReturnType<typeof startConsole>> & { readonly name: string }) | undefined;
  const server = new DevServer({
    entry,
    members,
    name: flags.name,
    listen: flags.listen,
    origins: flags.origins,
    inspect,
    onEvent: (event) => output.printEvent(event),
    async onReady(running) {
      if (webConsole?.name !== running.name) {
        await webConsole?.server.close();
        webConsole = { ...(await openConsole(running.directories, flags.console)), name: running.name };
      }
      const url = webConsole.server.url.replace(/\/\/(127\.0\.0\.1|\[::1\]):/, '//localhost:');
      output.printReady(running, `${url}#token=${webConsole.token}`);
    },
  });
  if (flags.reset) {
    server.reset();
  }
  const stopReading = readKeys(server, output, () => barrier.signal());
  onScriptKilled(() => barrier.signal());
  // The project's effects and routes run in this process, and their bugs must not stop it.
  const printUncaught = (error: unknown) => output.printUncaught(error);
  process.on('uncaughtException', printUncaught);
  try {
    output.printStarting();
    await server.run(barrier.abortSignal);
    return 0;
  } finally {
    process.off('uncaughtException', printUncaught);
    stopReading();
    await webConsole?.server.close();
    // They may also have left timers and sockets open.
    setTimeout(() => exitProcess(), 200).unref();
  }
}

function addressesOf({ members = 1, port = DEFAULT_PORT }: Line['flags']): string[] {
  if (members < 1 || members > MAX_MEMBERS) {
    throw new UsageError(`--members ${members} must be from 1 to ${MAX_MEMBERS}`);
  }
  const maxPort = 65_536 - members * PORTS_PER_MEMBER;
  if (port < 1 || port > maxPort) {
    throw new UsageError(`--port ${port} must be from 1 to ${maxPort}`);
  }
  return Array.from({ length: members }, (_, member) => `localhost:${port + member * PORTS_PER_MEMBER}`);
}

/** npm passes SIGTERM only to the shell of a script, which exits and would leave this process holding the ports. */
function onScriptKilled(quit: () => void): void {
  const parent = process.ppid;
  if (process.env['npm_lifecycle_event'] !== undefined) {
    setInterval(() => process.ppid === parent || quit(), 500).unref();
  }
}

/** Takes any free port if the default one is in use. */
async function openConsole(directories: readonly string[], address: ListenAddress | undefined) {
  try {
    return await startConsole(directories, address ?? CONSOLE_ADDRESS);
  } catch (error) {
    if (!AeronError.hasCode(error, 'EADDRINUSE')) {
      throw error;
    }
    if (address !== undefined) {
      throw new UsageError(`port ${address.port} is in use; choose another one with --console`);
    }
    return startConsole(directories, { ...CONSOLE_ADDRESS, port: 0 });
  }
}

/** Returns a function that restores the terminal. */
function readKeys(server: DevServer, output: DevOutput, quit: () => void): () => void {
  const { stdin } = process;
  const stop = () => {
    stdin.setRawMode?.(false);
    stdin.destroy();
  };
  let asked: 'reset' | 'undo' | undefined;
  const onKey = (key: string) => {
    if (key === CTRL_C || key === 'q') {
      stop();
      quit();
    } else if (asked !== undefined) {
      output.printAnswer(key === 'y', asked === 'reset' ? 'Resetting' : 'Going back');
      if (key === 'y') {
        server[asked]();
      }
      asked = undefined;
    } else if (key === 'y') {
      server.acceptLoss();
    } else if (key === 'u') {
      asked = server.undoVersion === undefined ? undefined : 'undo';
      output.printUndoQuestion(server.undoVersion);
    } else if (key === 'r') {
      asked = 'reset';
      output.printResetQuestion();
    } else if (key === 'k') {
      server.killLeader();
    }
  };
  stdin.setRawMode?.(true);
  // Pasted text is no key press.
  stdin.setEncoding('utf8').on('data', (text: string) => text.match(/^.$/gm)?.forEach(onKey));
  return stop;
}
