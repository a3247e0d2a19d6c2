import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get } from 'node:https';
import { type AddressInfo, createServer } from 'node:net';
import { it } from 'node:test';
import { createProxyAgent, isExempt } from '../../../src/operations/store/proxy.ts';

it('NO_PROXY lists domains, ports, addresses and subnets', () => {
  for (const [host, exempt, proxied] of [
    ['s3.a.test', ['*', 'b, A.test', '.a.test', '*.a.test', 's3.a.test:443'], ['', '3.a.test', 'a.test:80', 's3']],
    ['10.1.2.3', ['10.1.2.3', '10.1.2.3:443', '10.0.0.0/8'], ['2.3', '10.0.0.0/16', '10.0.0.0/99', '::/0']],
    ['fd00::443', ['fd00::443', '[fd00::443]:443', 'fd00::/8'], ['fd00::']],
  ] as const) {
    assert.deepEqual(
      [...exempt, ...proxied].filter((list) => isExempt(list, host, 443)),
      exempt,
    );
  }
});

it('A request gets no tunnel before its TLS handshake has ended, and fails if that stalls', async (test) => {
  const proxy = createServer((socket) => {
    socket.on('error', () => {}).once('data', () => socket.write('HTTP/1.1 200 OK\r\n\r\n'));
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  test.after(() => proxy.close());
  const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const agent = await createProxyAgent({ address, exceptions: '' }, 1000, undefined);
  const request = get(`https://${address}/`, { agent });
  request.on('socket', () => request.destroy(new Error('got a socket')));
  const [error] = await once(request, 'error');
  assert.match(error.message, /no answer for 1 s/);
});
