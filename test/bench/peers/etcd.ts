import { dirname } from 'node:path';
import type { Child } from '../../interop/child.ts';
import type { Stage } from '../../interop/stage.ts';
import { freePort } from '../../ports.ts';
import { DISK } from '../start-program.ts';
import { loadClient, type Peer, type ReadableCluster, until } from './peer.ts';
import { ALL_ACCOUNTS, OPENING_BALANCE, type Transfer } from './workload.ts';

interface Range {
  readonly kvs: readonly { readonly value: Buffer; readonly mod_revision: string }[];
}
interface Client {
  readonly kv: {
    range(request: object): Promise<Range>;
    txn(request: object): Promise<{ succeeded: boolean; responses: { response_range: Range }[] }>;
  };
  close(): void;
}

/** etcd's default limit is 128. */
const PUTS_PER_TRANSACTION = 100;
const KEYS = ALL_ACCOUNTS.map((account) => Buffer.from(`${account}`.padStart(6, '0')));

/** The client talks to the leader, which saves a hop. */
export const etcd: Peer<ReadableCluster> = {
  name: 'etcd',
  isSynced: true,
  window: 16,
  program: 'etcd',
  start: async (stage, program) => {
    const { members, urls, leader } = await startEtcd(stage, program);
    const { Etcd3 } = loadClient('etcd3', '1.1.2') as { Etcd3: new (options: { hosts: string }) => Client };
    const clients = [leader, (leader + 1) % urls.length].map((id) => new Etcd3({ hosts: urls[id]! }));
    const kv = () => clients[members[leader]!.ended ? 1 : 0]!.kv;
    for (let first = 0; first < KEYS.length; first += PUTS_PER_TRANSACTION) {
      await kv().txn({
        success: KEYS.slice(first, first + PUTS_PER_TRANSACTION).map((key) => put(key, OPENING_BALANCE)),
      });
    }
    const read = async (range: object) => (await kv().range(range)).kvs.map(({ value }) => Number(value));
    return {
      members,
      transfer: (transfer) => compareAndSwap(kv(), transfer),
      balance: async (account) => (await read({ key: KEYS[account] }))[0]!,
      balances: () => read({ key: KEYS[0], range_end: Buffer.of(0) }),
      logBytes: async () => {
        const metrics = await (await fetch(`${urls[leader]}/metrics`)).text();
        return Number(/^etcd_disk_wal_write_bytes_total (.+)$/m.exec(metrics)?.[1]);
      },
      leader: async () => members[leader]!,
      close: async () => clients.map((client) => client.close()),
    };
  },
};

/** Starts three members, and waits for their leader. */
export async function startEtcd(
  stage: Stage,
  program: string,
): Promise<{ members: Child[]; urls: string[]; leader: number }> {
  const ports = Array.from({ length: 3 }, () => [freePort(), freePort()] as const);
  const urls = ports.map(([client]) => `http://127.0.0.1:${client}`);
  const peers = ports.map(([, peer]) => `http://127.0.0.1:${peer}`);
  const members = urls.map((url, id) =>
    stage.program(`etcd ${id}`, program, [
      ...['--name', `m${id}`, '--data-dir', `${dirname(stage.directory(DISK))}/data`],
      ...['--listen-client-urls', url, '--advertise-client-urls', url],
      ...['--listen-peer-urls', peers[id]!, '--initial-advertise-peer-urls', peers[id]!],
      ...['--initial-cluster', peers.map((peer, each) => `m${each}=${peer}`).join(','), '--log-level', 'error'],
    ]),
  );
  const leader = await until('the election in etcd', async () => {
    const states = await Promise.all(urls.map(statusOf));
    const id = states.findIndex((state) => state.header.member_id === state.leader);
    return id < 0 ? undefined : id;
  });
  return { members, urls, leader };
}

/** The first read needs no quorum, because the write checks its revisions. A conflict returns the values for the retry. */
async function compareAndSwap(kv: Client['kv'], { from, to, amount }: Transfer): Promise<void> {
  const keys = [KEYS[from]!, KEYS[to]!] as const;
  const reads = keys.map((key) => ({ request_range: { key, serializable: true } }));
  let result = await kv.txn({ success: reads });
  do {
    const rows = result.responses.map(({ response_range }) => response_range.kvs[0]!);
    const [source, target] = rows.map(({ value }) => Number(value));
    if (source! < amount) {
      throw new Error('insufficient funds');
    }
    result = await kv.txn({
      compare: rows.map(({ mod_revision }, i) => ({ key: keys[i], target: 'Mod', result: 'Equal', mod_revision })),
      success: [put(keys[0], source! - amount), put(keys[1], target! + amount)],
      failure: reads,
    });
  } while (!result.succeeded);
}

function put(key: Buffer, balance: number): object {
  return { request_put: { key, value: Buffer.from(`${balance}`) } };
}

async function statusOf(url: string): Promise<{ header: { member_id: string }; leader: string }> {
  const response = await fetch(`${url}/v3/maintenance/status`, { method: 'POST', body: '{}' });
  return (await response.json()) as { header: { member_id: string }; leader: string };
}
