import { randomBytes } from 'node:crypto';
import { ConsoleServer, JoinedConsole, Watcher } from '../../console/mod.ts';
import { Observer } from '../../observe/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { newLogReader } from '../console-logs.ts';
import { serverFactory, type TlsFlags } from '../tls.ts';

const DEFAULT_ADDRESS = { host: 'localhost', port: 7420 };

/** `aeron console`: serves the web console until it receives a signal. */
export async function webConsole(
  line: CommandLine<{ listen: typeof DEFAULT_ADDRESS; join: string[]; service: string } & TlsFlags>,
): Promise<number> {
  const { flags, words: directories, trapSignals } = line;
  const { host, port } = flags.listen ?? DEFAULT_ADDRESS;
  const joined = flags.join ?? [];
  const newServer = serverFactory(flags);
  const monitorToken = process.env['AERON_CONSOLE_TOKEN'];
  if (monitorToken !== undefined && !/^[!-~]{16,}$/.test(monitorToken)) {
    throw new UsageError(
      'AERON_CONSOLE_TOKEN needs at least 16 ASCII characters and no spaces; create one with: openssl rand -hex 32',
    );
  }
  // Scrapers and joined consoles of earlier releases have no token, and none of these settings.
  const allowsScrapers = !(monitorToken || process.env['AERON_CREDENTIALS'] || flags['tls-cert']);
  const barrier = await trapSignals();
  const observer = new Observer(nativePlatform(), { directories });
  const logReader = newLogReader(directories, flags.service);
  const observe = () => {
    const observation = observer.observe();
    // A backup has a log, but none of the files by which the observer knows a component.
    const isBackup = (directory: string) =>
      logReader.directories.includes(directory) && logReader.serviceIn(directory) !== undefined;
    return { ...observation, problems: observation.problems.filter(({ directory }) => !isBackup(directory)) };
  };
  const token = randomBytes(16).toString('hex');
  const readerToken = randomBytes(16).toString('hex');
  const server = await ConsoleServer.start({
    watcher: new Watcher(
      observe,
      joined.map((url) => new JoinedConsole(parseUrl(url), monitorToken)),
    ),
    host,
    port,
    token,
    readerToken,
    logReader,
    monitorToken,
    allowsScrapers,
    newServer,
  });
  console.log(
    `The console is at ${server.url}#token=${token}\n` +
      'With this token, you can see the state and the history of services, take snapshots, and suspend and shut down clusters.\n' +
      `For readers, who can only see: ${server.url}#token=${readerToken}\n` +
      (server.needsLogin
        ? 'Without a token, the page asks for one.'
        : 'Without a token, the page shows numbers, names and errors, but neither state nor history.'),
  );
  if (server.needsLogin && allowsScrapers) {
    console.error(
      'Anyone who reaches this port can read statistics and error messages at /observation and /metrics. Set AERON_CONSOLE_TOKEN to protect them.',
    );
  }
  await barrier.await();
  await server.close();
  return 0;
}

function parseUrl(text: string): string {
  if (!URL.canParse(text) || !/^https?:$/.test(new URL(text).protocol)) {
    throw new UsageError(`--join needs the addresses of consoles, such as http://node-b:7420, not '${text}'`);
  }
  return text;
}
