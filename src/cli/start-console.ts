import { randomBytes } from 'node:crypto';
import type { ListenAddress } from '../agrona/internal.ts';
import { ConsoleServer, JoinedConsole, Watcher } from '../console/mod.ts';
import { Observer } from '../observe/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { newLogReader } from './console-logs.ts';

export const CONSOLE_ADDRESS: ListenAddress = { host: 'localhost', port: 7420 };

interface ConsoleOptions
  extends Pick<Parameters<typeof ConsoleServer.start>[0], 'monitorToken' | 'allowsScrapers' | 'newServer'> {
  readonly joined?: readonly string[];
  readonly service?: string | undefined;
}

/** Starts the web console with new tokens. */
export async function startConsole(
  directories: readonly string[],
  { host, port }: ListenAddress,
  { joined = [], service, ...access }: ConsoleOptions = {},
) {
  const observer = new Observer(nativePlatform(), { directories });
  const logReader = newLogReader(directories, service);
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
      joined.map((url) => new JoinedConsole(url, access.monitorToken)),
    ),
    host,
    port,
    token,
    readerToken,
    logReader,
    ...access,
  });
  return { server, token, readerToken };
}
