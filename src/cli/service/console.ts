import type { ListenAddress } from '../../agrona/internal.ts';
import { followForReading } from '../../operations/internal.ts';
import { withTemporaryDirectory } from '../../operations/temporary/mod.ts';
import { type AdminLine, adminOptionsOf } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';
import { note } from '../output/history-output.ts';
import { announceStoredCode } from '../output/stored-code.ts';
import { CONSOLE_ADDRESS, startConsole } from '../start-console.ts';
import { serverFactory, type TlsFlags } from '../tls.ts';

type Line = AdminLine<{ listen: ListenAddress; join: string[]; service: string; members: string[] } & TlsFlags>;
type Options = NonNullable<Parameters<typeof startConsole>[2]>;

/** `aeron console`: serves the web console until it receives a signal. */
export async function webConsole(line: Line): Promise<number> {
  const { flags, words } = line;
  const joined = flags.join ?? [];
  const newServer = serverFactory(flags);
  const monitorToken = process.env['AERON_CONSOLE_TOKEN'];
  if (monitorToken !== undefined && !/^[!-~]{16,}$/.test(monitorToken)) {
    throw new UsageError(
      'AERON_CONSOLE_TOKEN needs at least 16 ASCII characters and no spaces; create one with: openssl rand -hex 32',
    );
  }
  // Scrapers and joined consoles of earlier releases have no token, and none of these settings.
  const allowsScrapers = !(monitorToken || 'AERON_CREDENTIALS' in process.env || flags['tls-cert']);
  const options = { joined: joined.map(parseUrl), service: flags.service, monitorToken, allowsScrapers, newServer };
  const { members } = flags;
  if (members === undefined) {
    await serve(line, words, options);
    return 0;
  }
  const admin = { ...(await adminOptionsOf(line)), members };
  await withTemporaryDirectory(async (directory) => {
    note('Copying the latest snapshot, and following the log from there. The copy is deleted when the console ends.');
    await using copy = await followForReading(admin, directory, note);
    await serve(line, [directory], { ...options, allowsScrapers: false }, copy);
  });
  return 0;
}

async function serve(
  { flags, trapSignals }: Line,
  directories: readonly string[],
  options: Options,
  ...components: Array<{ readonly ended: Promise<void> }>
): Promise<void> {
  if (flags.service === undefined) {
    directories.forEach(announceStoredCode);
  }
  const barrier = await trapSignals();
  const { server, token, readerToken } = await startConsole(directories, flags.listen ?? CONSOLE_ADDRESS, options);
  console.log(
    `The console is at ${server.url}#token=${token}\n` +
      'With this token, you can see the state and the history of services, take snapshots, and suspend and shut down clusters.\n' +
      `For readers, who can only see: ${server.url}#token=${readerToken}\n` +
      (server.needsLogin
        ? 'Without a token, the page asks for one.'
        : 'Without a token, the page shows numbers, names and errors, but neither state nor history.'),
  );
  if (server.needsLogin && options.allowsScrapers) {
    console.error(
      'Anyone who reaches this port can read statistics and error messages at /observation and /metrics. Set AERON_CONSOLE_TOKEN to protect them.',
    );
  }
  await barrier.await(...components).finally(() => server.close());
}

function parseUrl(text: string): string {
  if (!URL.canParse(text) || !/^https?:$/.test(new URL(text).protocol)) {
    throw new UsageError(`--join needs the addresses of consoles, such as http://node-b:7420, not '${text}'`);
  }
  return text;
}
