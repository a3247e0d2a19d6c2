import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { after, before, describe, it, type TestContext } from 'node:test';
import { Place, until } from '../../robustness/place.ts';
import { MemberProcesses } from '../member-processes.ts';
import { freeTcpPort } from './bank-processes.ts';
import { untilStatus } from './until-status.ts';

const JSON_TYPE = { 'Content-Type': 'application/json' };
/** 128 kB of JSON, and several times as much in the heap. */
const ROWS = JSON.stringify(Array.from({ length: 5000 }, (_, id) => ({ id, at: [id, 1] })));

describe('a gateway process', () => {
  const place = new Place();
  const cluster = new MemberProcesses(place, 1);
  before(() => cluster.start(0, 'http/notes-member-main'));
  after(() => place.clear());

  describe('with default limits and a heap of 128 MB', () => {
    let origin: string;
    async function start(deadline: string) {
      const port = await freeTcpPort();
      const environment = { NODE_OPTIONS: '--max-old-space-size=128', AERON_DIR: place.directory() };
      await place
        .node('test/kit/http/notes-gateway-main.js', [cluster.members.join(), `${port}`, deadline], environment)
        .line(/listening/);
      return `http://127.0.0.1:${port}`;
    }
    before(async () => {
      origin = await start('5m');
    });
    const echo = (body: string, url = `${origin}/echo`) => fetch(url, { method: 'POST', headers: JSON_TYPE, body });
    const assertServed = async () => assert.equal(await (await echo('7')).text(), '7');

    /** Sends requests on separate connections, and waits for the first refusal. */
    async function overload(test: TestContext, count: number, path: string, body?: string, headers = {}) {
      const options = {
        method: body === undefined ? 'GET' : 'POST',
        headers: { ...JSON_TYPE, ...headers },
        agent: false,
      };
      let refused: IncomingMessage | undefined;
      const onResponse = (response: IncomingMessage) => {
        refused ??= response.statusCode === 503 ? response : undefined;
      };
      const requests = Array.from({ length: count }, () =>
        request(origin + path, options, onResponse)
          .on('error', () => {})
          .end(body),
      );
      const leave = () => requests.map((each) => each.destroy());
      test.after(leave);
      return { refusal: await text(await until('a request is refused', () => refused)), leave };
    }

    it('refuses bodies that are too long or too deep', async () => {
      assert.match(await (await echo('1'.repeat(5_000_000))).text(), /maxBodyLength of the gateway is 262144/);
      assert.match(await (await echo('['.repeat(100_000) + ']'.repeat(100_000))).text(), /more than 200 levels/);
      await assertServed();
    });

    it('refuses names that are too long', async () => {
      assert.equal((await echo('7', `${origin}/${'x'.repeat(201)}`)).status, 404);
      await assertServed();
    });

    it('does not buffer 200 MB of events for subscribers that stopped reading', async (test) => {
      const streams = Array.from({ length: 5 }, () =>
        request(`${origin}/topics/said`, { agent: false })
          .on('error', () => {})
          .end(),
      );
      test.after(() => streams.map((each) => each.destroy()));
      await Promise.all(streams.map((each) => once(each, 'response')));
      for (let count = 0; count < 400; count++) {
        assert.equal((await echo(`["${'x'.repeat(100_000)}"]`, `${origin}/say`)).ok, true);
      }
      await assertServed();
    });

    it('answers at the deadline while the cluster stalls', async (test) => {
      const impatient = `${await start('1s')}/echo`;
      const { pid } = cluster.processes[0]!;
      process.kill(pid, 'SIGSTOP');
      test.after(() => process.kill(pid, 'SIGCONT'));
      assert.match(await (await echo('7', impatient)).text(), /CALL_TIMEOUT/);
      process.kill(pid, 'SIGCONT');
      await untilStatus(200, () => echo('7', impatient));
    });

    it('refuses streams beyond maxStreams, and still serves calls', async (test) => {
      const { refusal, leave } = await overload(test, 1001, '/topics/said');
      assert.match(refusal, /1000 open streams \(maxStreams\)/);
      await assertServed();
      leave();
      await untilStatus(200, () => fetch(`${origin}/topics/said`, { method: 'HEAD' }));
    });

    it('refuses calls beyond maxCalls, until their clients leave', async (test) => {
      const { refusal, leave } = await overload(test, 1025, '/echo', '1', { Stall: 'yes' });
      assert.match(refusal, /1024 calls under way \(maxCalls\)/);
      leave();
      await untilStatus(200, () => echo('7'));
    });

    it('counts parsed inputs that wait for authorize toward maxWaitingLength, and still serves small calls', async (test) => {
      const { refusal, leave } = await overload(test, 40, '/echo', `[${'{},'.repeat(80_000)}0]`, { Stall: 'yes' });
      assert.match(refusal, /maxWaitingLength of the gateway is 33554432.*not applied/);
      await assertServed();
      leave();
      await untilStatus(200, () => echo(ROWS));
    });

    it('refuses uploads beyond maxWaitingLength while the cluster stalls, and still accepts small calls', async (test) => {
      const { pid } = cluster.processes[0]!;
      process.kill(pid, 'SIGSTOP');
      test.after(() => process.kill(pid, 'SIGCONT'));
      // The parsed rows would fill the heap if waiting calls retained them.
      const upload = JSON.stringify({ text: 'x'.repeat(100_000), rows: Array(10_000).fill({}) });
      const { refusal } = await overload(test, 300, '/total', upload);
      assert.match(refusal, /maxWaitingLength/);
      const served = assertServed();
      process.kill(pid, 'SIGCONT');
      await served;
    });
  });

  describe('of aeron gateway', () => {
    const start = (members: string) =>
      place.aeron(['gateway', members, '--listen', '127.0.0.1:0'], { AERON_DIR: place.directory() });

    it('keeps connections alive for 620 s, and answers the calls in progress at SIGTERM', async () => {
      const gateway = start(cluster.members.join());
      const origin = (await gateway.line(/The gateway is at/)).split(' ').at(-1);
      assert.equal((await fetch(`${origin}/readyz`)).headers.get('Keep-Alive'), 'timeout=620');
      const stream = await fetch(`${origin}/topics/said`);
      const call = request(`${origin}/echo`, { method: 'POST', headers: { ...JSON_TYPE, Expect: '100-continue' } });
      await once(call, 'continue');
      const exited = gateway.kill('SIGTERM');
      await stream.text();
      const [response] = await once(call.end('7'), 'response');
      assert.deepEqual([await text(response), response.headers.connection, await exited], ['7', 'close', 0]);
    });

    it('exits quietly when it is stopped before it has found the cluster', async () => {
      const gateway = start(new MemberProcesses(place, 2).members[1]!);
      await gateway.line(/keeps trying/);
      assert.equal(await gateway.kill('SIGINT'), 0);
      assert.doesNotMatch(gateway.output, /AbortError/);
    });
  });
});
