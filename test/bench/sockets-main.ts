/*
 * The memory of a gateway for each WebSocket, idle and with a watch, and the sustained commands of one client. One member, the
 * gateway and the clients are three processes. Kernel buffers are not counted.
 *
 *     npm run bundle && node build/test/bench/sockets-main.js [connections] [commands]
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { acceptSockets, handler, nodeListener } from '../../src/kit/http/mod.ts';
import { connect } from '../../src/kit/mod.ts';
import { socketClient, watch } from '../../src/kit/remote/mod.ts';
import type { notes } from '../kit/http/notes.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import { Place } from '../robustness/place.ts';

const PATIENCE_MS = 120_000;

const [first = '10000', second = '20000'] = process.argv.slice(2);
await (first === 'gateway' ? runGateway(second) : measure(Number(first), Number(second)));

/** Prints its memory for each line of input. */
async function runGateway(member: string): Promise<void> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  const handle = handler(await connect({ members: [member], timeouts: 'upstream' }));
  const server = createServer(nodeListener(handle));
  acceptSockets(server, handle);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  for await (const _ of process.stdin) {
    collect();
    await sleep(200);
    console.log(JSON.stringify(process.memoryUsage()));
  }
}

/** Returns the seconds for `count` runs, 128 at a time. */
async function timed(count: number, run: (index: number) => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  let next = 0;
  const work = async () => {
    while (next < count) {
      await run(next++);
    }
  };
  await Promise.all(Array.from({ length: 128 }, work));
  return (performance.now() - startMs) / 1000;
}

async function measure(count: number, commands: number): Promise<void> {
  const place = new Place();
  try {
    const cluster = new MemberProcesses(place, 1);
    await cluster.start(0, 'http/notes-member-main');
    const gateway = place.node('test/bench/sockets-main.js', ['gateway', ...cluster.members], {
      AERON_DIR: place.directory(),
    });
    const url = await gateway.line(/^http/, PATIENCE_MS);
    const clients = Array.from({ length: count }, () => socketClient<typeof notes>(url));
    place.onClear(() => Promise.all(clients.map((client) => client.close())));
    let reports = 0;
    const memory = async (): Promise<NodeJS.MemoryUsage> => {
      gateway.type('\n');
      return JSON.parse(await gateway.nthLine(/^\{/, reports++, PATIENCE_MS));
    };
    const writer = clients[0]!;
    await writer.total();
    const base = await memory();
    const report = async (state: string, seconds: number) => {
      const now = await memory();
      const each = (kind: 'rss' | 'heapUsed') => ((now[kind] - base[kind]) / count / 1000).toFixed(1);
      console.log(`| ${state} | ${each('rss')} | ${each('heapUsed')} | ${seconds.toFixed(2)} |`);
    };
    console.log(`| ${count} connections | resident kB each | heap kB each | seconds |\n|---|---|---|---|`);
    await report('opened, with one call', await timed(count, (i) => clients[i]!.total()));
    const watches = clients.map((client) => watch(client).total());
    const seconds = await timed(count, (i) => watches[i]!.next());
    const changes = watches.map((each) => each.next());
    await timed(count, (i) => clients[i]!.total());
    await report('each waits on a watch', seconds);
    await report('one change has reached all', await timed(1, () => Promise.all([writer.add(1n), ...changes])));
    console.log(`one client: ${Math.round(commands / (await timed(commands, () => writer.add(1n))))} commands/s`);
  } finally {
    await place.clear();
  }
}
