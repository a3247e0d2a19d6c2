import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type IncomingMessage, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { connect, type ServiceClient, standby } from 'aeron-ts/kit';
import { httpClient, socketClient, watch } from 'aeron-ts/kit/browser';
import { acceptSockets, handler, nodeListener } from 'aeron-ts/kit/http';
import { Place } from '../../robustness/place.ts';
import { MemberProcesses } from '../member-processes.ts';
import { library, MIB } from './library.ts';

type Library = typeof library;

const LENGTH = 16 * MIB;

function assertText(text: unknown): void {
  assert(text === '0'.repeat(LENGTH), `the text has ${String(text).length} characters`);
}

describe('A result of 16 MiB from a secured member', () => {
  const place = new Place();
  const cluster = new MemberProcesses(place, 1);
  const { members, dir } = cluster;
  const keys = join(dir, 'keys');
  const credentials = join(keys, 'client.key');
  let client: ServiceClient<Library>;
  let url: string;

  before(async () => {
    assert.equal(await place.aeron(['credentials', 'init', '--dir', keys]).exit(), 0);
    await cluster.start(0, 'long-results/library-main', { AERON_CREDENTIALS: join(keys, 'member.key') });
    client = await connect<Library>({ members, credentials });
    place.onClear(client.close);
    const handle = handler(client, { deadline: '2m' });
    const server = createServer(nodeListener(handle));
    acceptSockets(server, handle);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    place.onClear(async () => {
      await handle.drain();
      server.close().closeAllConnections();
    });
  });
  after(() => place.clear());

  it('reaches a client of connect()', async () => {
    assertText(await client.text(LENGTH));
    await assert.rejects(client.text(LENGTH + MIB), { code: 'RESULT_TOO_LONG' });
  });

  it('reaches the clients of a gateway, and their live queries', async () => {
    await using socket = socketClient<Library>(url);
    for (const remote of [httpClient<Library>(url), socket]) {
      assertText(await remote.text(LENGTH));
      for await (const text of watch(remote).text(LENGTH)) {
        assertText(text);
        break;
      }
    }
  });

  it('is refused by a gateway whose readers are behind, until they have gone', async () => {
    const post = async (): Promise<IncomingMessage> => {
      const options = { method: 'POST', headers: { 'Content-Type': 'application/json' }, agent: false };
      return (await once(request(`${url}/text`, options).end(String(LENGTH)), 'response'))[0];
    };
    const unread: IncomingMessage[] = [];
    while (unread.length < 8) {
      unread.push(await post());
    }
    assert.deepEqual(
      unread.map(({ statusCode }) => statusCode),
      [200, 200, 200, 200, 200, 200, 200, 503],
    );
    assert.match((await unread[7]!.toArray()).join(''), /GATEWAY_BUSY.*the limit is 134217728; call again later/);
    for (const response of unread) {
      response.destroy();
    }
    assertText(await httpClient<Library>(url).text(LENGTH));
  });

  it('is printed by aeron call', async () => {
    const args = ['call', 'text', String(LENGTH), '--json', '--members', members.join(), '--timeout', '2m'];
    const aeron = place.aeron(args, { AERON_CREDENTIALS: credentials });
    assert.equal(await aeron.exit(120_000), 0);
    assertText(JSON.parse(aeron.output));
  });

  it('is also returned by a standby', async () => {
    const module = new URL('./library.js', import.meta.url);
    const options = { members, module, dir: join(dir, 'standby'), credentials: join(keys, 'operator.key') };
    await using reports = await standby(library, options);
    assertText(await reports.text(LENGTH));
  });
});
