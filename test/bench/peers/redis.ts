import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { freePort } from '../../ports.ts';
import { DISK } from '../start-program.ts';
import { loadClient, type Peer, until, VALUE } from './peer.ts';

interface Pipeline {
  set(key: string, value: string): Pipeline;
  wait(replicas: number, timeoutMs: number): Pipeline;
  exec(): Promise<ReadonlyArray<readonly [error: Error | null, result: unknown]>>;
}
interface Client {
  on(event: 'error', handler: () => void): void;
  pipeline(): Pipeline;
  call(command: string, ...args: string[]): Promise<string[]>;
  disconnect(): void;
}
interface Address {
  readonly host: string;
  readonly port: number;
}
type Redis = new (
  options: Address | { sentinels: readonly Address[]; name: string; enableOfflineQueue: boolean },
) => Client;

const TIMEOUT_MS = 1000;
/** Under load, a replica is sometimes more than 100 ms late. */
const WAIT_MS = 5000;

/** A primary with two replicas. WAIT 1 returns when one of them has the write, and Sentinel replaces a dead primary. */
export const redis: Peer = {
  name: 'Redis, SET and WAIT 1',
  syncs: 'no, every second',
  timeout: '1 s',
  program: 'redis-server',
  start: async (stage, program) => {
    const ports = Array.from({ length: 3 }, () => freePort());
    const sentinelPorts = ports.map(() => freePort());
    const members = ports.map((port, id) =>
      stage.program(`redis ${id}`, program, [
        ...['--port', `${port}`, '--dir', dirname(stage.directory(DISK)), '--appendonly', 'yes', '--save', ''],
        ...['--repl-diskless-sync-delay', '0'],
        ...(id === 0 ? [] : ['--replicaof', '127.0.0.1', `${ports[0]}`]),
      ]),
    );
    for (const port of sentinelPorts) {
      const file = join(dirname(stage.directory()), 'sentinel.conf');
      writeFileSync(
        file,
        `port ${port}\nsentinel monitor bench 127.0.0.1 ${ports[0]} 2\n` +
          `sentinel down-after-milliseconds bench ${TIMEOUT_MS}\n`,
      );
      stage.program('redis sentinel', program, [file, '--sentinel']);
    }
    const Client = loadClient('ioredis', '5.8.2') as Redis;
    const sentinels = sentinelPorts.map((port) => ({ host: '127.0.0.1', port }));
    for (const address of sentinels) {
      await until('the group of Redis', () => knowsAll(new Client(address)));
    }
    const client = new Client({
      sentinels,
      name: 'bench',
      // Writes that wait for a new primary would each wait for its replica as well, one after another.
      enableOfflineQueue: false,
    });
    // Without a handler, the lost connection to a killed primary would end this process. It connects again by itself.
    client.on('error', () => {});
    const write = async (count: number) => {
      const pipeline = client.pipeline();
      for (let i = 0; i < count; i++) {
        pipeline.set('key', VALUE);
      }
      const results = await pipeline.wait(1, WAIT_MS).exec();
      const [error, replicas] = results.at(-1)!;
      if (error !== null || replicas === 0) {
        throw error ?? new Error('no replica has the write');
      }
      return results;
    };
    await until('the first write to Redis', () => write(1));
    return { members, batch: 500, write, leader: async () => members[0]!, close: async () => client.disconnect() };
  },
};

/** Whether a sentinel knows both replicas and both other sentinels. Before that, it cannot replace the primary. */
async function knowsAll(sentinel: Client): Promise<true | undefined> {
  sentinel.on('error', () => {});
  try {
    const words = await sentinel.call('SENTINEL', 'MASTER', 'bench');
    const fieldOf = (name: string) => words[words.indexOf(name) + 1];
    return fieldOf('num-slaves') === '2' && fieldOf('num-other-sentinels') === '2' ? true : undefined;
  } finally {
    sentinel.disconnect();
  }
}
