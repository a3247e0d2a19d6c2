import { writeFileSync } from 'node:fs';
import { Agent, type IncomingMessage, request } from 'node:http';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { freePort } from '../../ports.ts';
import { DISK, startScript } from '../start-program.ts';
import { type Peer, until } from './peer.ts';
import { ALL_ACCOUNTS, checkTotal } from './workload.ts';

const WINDOW = 64;
/** Restate retries a failing handler for about an hour. */
const TIMEOUT_MS = 20_000;

type Addresses = Readonly<Record<'fabric' | 'admin' | 'ingress', string>>;

/** Three nodes that sync each log record on two. A transfer is answered after the debit, and the credit follows exactly once. */
export const restate: Peer = {
  name: 'Restate',
  isSynced: true,
  window: WINDOW,
  program: 'restate-server',
  start: async (stage, program) => {
    const address = () => `127.0.0.1:${freePort()}`;
    const nodes = [0, 1, 2].map(() => ({ fabric: address(), admin: address(), ingress: address() }));
    const servers = nodes.map((_, id) => {
      const folder = dirname(stage.directory(DISK));
      const file = join(folder, 'restate.toml');
      writeFileSync(file, configurationOf(nodes, id));
      return stage.program(`restate ${id}`, program, ['--no-logo', '--config-file', file, '--base-dir', folder]);
    });
    const port = freePort();
    const service = startScript(stage, 'typescript', 'peers/restate-service-main', { port });
    const agent = new Agent({ keepAlive: true, maxSockets: WINDOW });
    const { admin, ingress } = nodes[0]!;
    const call = (account: number, handler: string, input: unknown) =>
      post(agent, `http://${ingress}/account/${account}/${handler}`, input);
    const read = (accounts: readonly number[]) =>
      Promise.all(accounts.map(async (account) => Number(await call(account, 'balance', null))));
    await until('the deployment to Restate', () =>
      post(agent, `http://${admin}/deployments`, { uri: `http://127.0.0.1:${port}` }),
    );
    await until('the start of all partitions of Restate', () => read(ALL_ACCOUNTS.slice(0, WINDOW)));
    return {
      members: [...servers, service],
      transfer: (transfer) => call(transfer.from, 'transfer', transfer),
      balances: () =>
        until('the last credit in Restate', async () => {
          const balances = await read(ALL_ACCOUNTS);
          checkTotal(balances);
          return balances;
        }),
      close: async () => agent.destroy(),
    };
  },
};

function configurationOf(nodes: readonly Addresses[], id: number): string {
  const listenAt = (address: string) => `bind-address = "${address}"\nadvertised-address = "http://${address}"`;
  return `
node-name = "node-${id}"
auto-provision = ${id === 0}
default-replication = 2
default-num-partitions = 3
default-journal-retention = "0s"
disable-telemetry = true
log-filter = "error"
listen-mode = "tcp"
bind-ip = "127.0.0.1"
advertised-host = "127.0.0.1"
${listenAt(nodes[id]!.fabric)}
[metadata-client]
addresses = ${JSON.stringify(nodes.map(({ fabric }) => `http://${fabric}`))}
[admin]
${listenAt(nodes[id]!.admin)}
[ingress]
${listenAt(nodes[id]!.ingress)}
`;
}

/** Uses node:http, which takes less CPU time than the `fetch` of Restate's own client. */
async function post(agent: Agent, url: string, input: unknown): Promise<string> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const sent = request(
      url,
      { agent, timeout: TIMEOUT_MS, method: 'POST', headers: { 'content-type': 'application/json' } },
      resolve,
    );
    sent.on('timeout', () => sent.destroy(new Error(`${url} did not answer in ${TIMEOUT_MS} ms`)));
    sent.on('error', reject).end(JSON.stringify(input));
  });
  const body = await text(response);
  if (response.statusCode! >= 300) {
    throw new Error(`${url} answered ${response.statusCode}: ${body}`);
  }
  return body;
}
