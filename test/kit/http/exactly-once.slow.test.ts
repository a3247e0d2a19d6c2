import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { bank } from '../../../samples/http/bank.ts';
import { httpClient } from '../../../src/kit/remote/mod.ts';
import { Place, until } from '../../robustness/place.ts';
import { BankProcesses, type GatewayProcess } from './bank-processes.ts';

describe('the gateways of samples/http, and aeron gateway', () => {
  const place = new Place();
  const processes = new BankProcesses(place);
  let gateways: GatewayProcess[];
  before(async () => {
    await processes.start();
    gateways = await Promise.all(
      (['node', 'express', 'fastify', 'aeron'] as const).map((kind) => processes.gateway(kind)),
    );
  });
  after(() => place.clear());

  it('answer alike', async () => {
    for (const { url } of gateways) {
      const client = httpClient<typeof bank>(url);
      const input = { account: 'bob', amount: 5n };
      assert.deepEqual(await client.deposit(input, { idempotencyKey: 'the-same-everywhere' }), { balance: 5n });
      await assert.rejects(client.withdraw({ ...input, amount: 6n }), {
        code: 'INSUFFICIENT_FUNDS',
        details: { balance: 5n },
      });
      for await (const message of client.follow('balances', { after: 0 })) {
        assert.deepEqual(message, { account: 'bob', balance: 5n });
        break;
      }
      const post = async (body: string, headers = {}) =>
        (
          await fetch(`${url}/deposit`, {
            method: 'POST',
            body,
            headers: { 'Content-Type': 'application/json', ...headers },
          })
        ).text();
      assert.match(await post('{"account":"bob","account":"ada"}'), /INVALID_JSON/);
      assert.match(await post('{}', { Origin: 'https://other.example' }), /FORBIDDEN_ORIGIN/);
      assert.match(await (await fetch(`${url}/openapi.json`)).text(), /"depositInput":.*"\$bigint"/);
    }
  });

  it('apply each deposit once while the caller, a gateway and the leader are killed', async () => {
    const journal = join(processes.cluster.dir, 'journal');
    writeFileSync(journal, '');
    const startCaller = () =>
      place.node('test/kit/http/depositor-main.js', [journal, ...gateways.map(({ url }) => url)]);
    const client = httpClient<typeof bank>(gateways[0]!.url);
    const seen: bigint[] = [];
    const ended = new AbortController();
    place.onClear(() => ended.abort());
    const following = (async () => {
      for await (const { account, balance } of client.follow('balances', { after: 0, signal: ended.signal })) {
        if (account === 'ada') seen.push(balance);
      }
    })().catch((error) => assert.equal(error, ended.signal.reason));
    const progress = async () => {
      const goal = seen.length + 100;
      await until('more deposits are applied', () => seen.length >= goal);
    };

    let caller = startCaller();
    const restartCaller = async () => {
      await caller.kill('SIGKILL');
      caller = startCaller();
      await caller.line(/^repeating [1-9]\d* calls/);
    };
    await progress();
    // Nobody is left who knew what became of the calls that were under way.
    await Promise.all([processes.killLeader(), gateways[0]!.restart(), restartCaller()]);
    await progress();
    caller.type('end\n');
    assert.equal(await caller.exit(), 0, caller.output);

    const lines = readFileSync(journal, 'utf8')
      .trim()
      .split('\n')
      .map((line) => line.split(' '));
    const count = new Set(lines.map(([key]) => key)).size;
    const eachOnce = Array.from({ length: count }, (_, i) => BigInt(i + 1));
    assert.equal(await client.balance('ada'), BigInt(count));
    const answers = lines.flatMap(([, balance]) => (balance === undefined ? [] : [BigInt(balance)]));
    assert.deepEqual(
      answers.sort((a, b) => Number(a - b)),
      eachOnce,
    );
    await until('the follower has all messages', () => seen.length >= count);
    assert.deepEqual(seen, eachOnce);
    ended.abort();
    await following;
  });

  it('end at a signal', async () => {
    const codes = await Promise.all(gateways.map(({ process }) => process.kill('SIGTERM')));
    assert.deepEqual(codes, [0, 0, 0, 0]);
  });
});
