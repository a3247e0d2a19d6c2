import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Stage } from '../../interop/stage.ts';
import { freePort } from '../../ports.ts';
import { DISK } from '../start-program.ts';
import { type CounterCluster, loadClient, type Peer, until } from './peer.ts';
import { ALL_ACCOUNTS, OPENING_BALANCE } from './workload.ts';

type Word = string | number | Buffer;

interface Pipeline {
  call(command: string, ...args: Word[]): Pipeline;
  exec(): Promise<ReadonlyArray<readonly [error: Error | null, result: unknown]>>;
}
interface Client {
  on(event: 'error', handler: () => void): void;
  pipeline(): Pipeline;
  call(command: string, ...args: Word[]): Promise<string[]>;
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
const PIPELINE_LENGTH = 250;
const LIBRARY = `#!lua name=bank
redis.register_function('transfer', function(keys, args)
  if tonumber(redis.call('GET', keys[1])) < tonumber(args[1]) then
    return redis.error_reply('insufficient funds')
  end
  redis.call('DECRBY', keys[1], args[1])
  redis.call('INCRBY', keys[2], args[1])
end)`;

/**
 * A primary with two replicas, and Sentinel to replace it. WAIT returns when a replica has received a transfer. WAITAOF,
 * which needs Redis 7.2, returns when the primary and a replica have synced it.
 */
export const redis = (isSynced: boolean): Peer<CounterCluster> => ({
  name: `Redis, ${isSynced ? 'WAITAOF' : 'WAIT'}`,
  isSynced,
  window: 1000,
  program: 'redis-server',
  start: async (stage, program) => {
    const { members, client } = await startRedis(stage, program, isSynced, LIBRARY);
    const write = pipelined(client, isSynced);
    await client.call('MSET', ...ALL_ACCOUNTS.flatMap((account) => [account, OPENING_BALANCE]));
    return {
      members,
      transfer: ({ from, to, amount }) => write('FCALL', 'transfer', 2, from, to, amount),
      increment: async () => Number(await write('INCR', 0)),
      count: async () => Number(await client.call('GET', 0)),
      balances: async () => (await client.call('MGET', ...ALL_ACCOUNTS)).map(Number),
      leader: async () => members[0]!,
      close: async () => client.disconnect(),
    };
  },
});

/** Resolves when the primary has loaded a library of Lua functions. */
export async function startRedis(stage: Stage, program: string, isSynced: boolean, library: string) {
  const ports = Array.from({ length: 3 }, () => freePort());
  const sentinelPorts = ports.map(() => freePort());
  const members = ports.map((port, id) =>
    stage.program(`redis ${id}`, program, [
      ...['--port', `${port}`, '--dir', dirname(stage.directory(DISK)), '--appendonly', 'yes', '--save', ''],
      ...['--repl-diskless-sync-delay', '0', '--bind', '127.0.0.1', '--appendfsync', isSynced ? 'always' : 'everysec'],
      ...(id === 0 ? [] : ['--replicaof', '127.0.0.1', `${ports[0]}`]),
    ]),
  );
  for (const port of sentinelPorts) {
    const file = join(dirname(stage.directory()), 'sentinel.conf');
    writeFileSync(
      file,
      `bind 127.0.0.1\nport ${port}\nsentinel monitor bench 127.0.0.1 ${ports[0]} 2\n` +
        `sentinel down-after-milliseconds bench ${TIMEOUT_MS}\n` +
        ports
          .slice(1)
          .map((replica) => `sentinel known-replica bench 127.0.0.1 ${replica}\n`)
          .join(''),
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
  await until('the first write to Redis', () => client.call('FUNCTION', 'LOAD', 'REPLACE', library));
  return { members, client };
}

/** Writes that begin together share a pipeline, and one wait for the replicas. */
export function pipelined(client: Client, isSynced: boolean): (command: string, ...args: Word[]) => Promise<unknown> {
  let open: { pipeline: Pipeline; length: number; committed: Promise<unknown[]> } | undefined;
  const commit = async (pipeline: Pipeline) => {
    await new Promise((resolve) => process.nextTick(resolve));
    open = undefined;
    return replicate(pipeline, isSynced);
  };
  return (command, ...args) => {
    if (open === undefined || open.length === PIPELINE_LENGTH) {
      const pipeline = client.pipeline();
      open = { pipeline, length: 0, committed: commit(pipeline) };
    }
    open.pipeline.call(command, ...args);
    const index = open.length++;
    return open.committed.then((results) => results[index]);
  };
}

/** Runs a pipeline, and waits for a replica. Returns the results of its commands. */
async function replicate(pipeline: Pipeline, isSynced: boolean): Promise<unknown[]> {
  // A replica reports its offsets before it syncs, and then only once a second. A second wait makes it report again.
  pipeline.call('WAIT', 1, WAIT_MS);
  const results = await (isSynced ? pipeline.call('WAITAOF', 1, 1, WAIT_MS) : pipeline).exec();
  const failed = results.find(([error]) => error !== null);
  if (failed !== undefined || [results.at(-1)![1]].flat().includes(0)) {
    throw failed?.[0] ?? new Error(`no replica acknowledged the writes in ${WAIT_MS} ms`);
  }
  return results.map(([, result]) => result);
}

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
