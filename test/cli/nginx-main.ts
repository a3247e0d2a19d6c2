/** Checks the generated file against nginx. It must run in network, mount and process namespaces of its own. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer, get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { createSecureContext } from 'node:tls';
import { WebSocket, WebSocketServer } from 'ws';
import { nginxFile } from '../../src/cli/deployment/nginx.ts';
import { createCertificate, send } from '../package/deployment/https.ts';

const DOMAIN = 'shop.test';
const CHALLENGES = '/.well-known/acme-challenge';

assert.equal(process.pid, 1);
execFileSync('ip', ['link', 'set', 'lo', 'up']);
execFileSync('mount', ['-t', 'tmpfs', 'tmpfs', '/var']);
mkdirSync('/var/lib/nginx', { recursive: true });
mkdirSync(`/var/www/html${CHALLENGES}`, { recursive: true });
writeFileSync(`/var/www/html${CHALLENGES}/token`, 'proof');
const ca = createCertificate(`/var/letsencrypt/live/${DOMAIN}`, `DNS:${DOMAIN}`);

const file = nginxFile(`https://${DOMAIN}`).replaceAll('/etc/letsencrypt', '/var/letsencrypt');
const stated = (pattern: RegExp): number => Number(pattern.exec(file)![1]);
const gateway = createServer((request, response) => response.end(request.headers.host));
new WebSocketServer({ server: gateway });
await once(gateway.listen(stated(/proxy_pass .*:(\d+)/), '127.0.0.1'), 'listening');
// The first server stands for Debian's default site.
writeFileSync(
  '/var/nginx.conf',
  `user root; pid /var/nginx.pid; error_log stderr; events { worker_connections ${stated(/"worker_connections (\d+)"/)}; }
  http {
    access_log off;
    server { listen 80 default_server; listen [::]:80 default_server; return 404; }
    ${file} ${nginxFile('http://plain.test')}
  }`,
);
execFileSync('nginx', ['-c', '/var/nginx.conf', '-e', 'stderr'], { stdio: 'inherit' });

const tls = { secureContext: createSecureContext({ ca }), servername: DOMAIN, headers: { Host: DOMAIN } };
for (const host of ['127.0.0.1', '::1']) {
  const plain = async (Host: string, path: string): Promise<IncomingMessage> =>
    (await once(get({ host, path, headers: { Host }, agent: false }), 'response'))[0];
  assert.equal((await send({ ...tls, host, agent: false })).body, DOMAIN);
  const { statusCode, headers } = (await plain(DOMAIN, '/a%20b?c=d')).resume();
  assert.deepEqual([statusCode, headers.location], [308, `https://${DOMAIN}/a%20b?c=d`]);
  assert.equal(await text(await plain(DOMAIN, `${CHALLENGES}/token`)), 'proof');
  assert.equal(await text(await plain('plain.test', '/')), 'plain.test');
}

const promised = stated(/(\d+) WebSockets/);
let count = 0;
while (count < 2 * promised && (await once(new WebSocket('wss://127.0.0.1', tls), 'open').catch(() => false))) {
  count++;
}
assert(count >= promised && count < promised + 10, `nginx holds ${count} WebSockets, and the file says ${promised}`);
// The end of the first process also ends nginx.
process.exit(0);
