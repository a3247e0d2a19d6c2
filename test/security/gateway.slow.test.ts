import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { it } from 'node:test';
import { SignJWT } from 'jose';
import { serve, standby, watch } from '../../src/kit/mod.ts';
import { CredentialFolder } from '../../src/operations/internal.ts';
import { untilStatus } from '../kit/http/until-status.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import { Place } from '../robustness/place.ts';
import { ADA, BOB, wallets } from './wallets.ts';

const module = new URL('./wallets.js', import.meta.url);
const SECRET = 's'.repeat(32);
const PATIENCE_MS = 120_000;

function tokenOf(sub: string, claims = {}, lifetime = '1h'): Promise<string> {
  return new SignJWT({ sub, ...claims })
    .setProtectedHeader({ alg: 'HS256' })
    .setExpirationTime(lifetime)
    .sign(Buffer.from(SECRET));
}

it('aeron gateway with TLS and JWT, in front of a secured member', async (t) => {
  const place = new Place();
  t.after(() => place.clear());
  const { members, dir } = new MemberProcesses(place, 1);
  const keys = new CredentialFolder(dir);
  keys.init();
  keys.create('web', 'gateway');
  const [cert, key] = [join(dir, 'cert.pem'), join(dir, 'key.pem')];
  const renew = () =>
    execFileSync(
      'openssl',
      [...'req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost'.split(' '), '-keyout', key, '-out', cert],
      { stdio: 'pipe' },
    );
  renew();
  await using _member = await serve(wallets, {
    member: 0,
    members,
    dir: join(dir, 'data'),
    module,
    credentials: keys.pathOf('member'),
  });
  const flags = '--listen 127.0.0.1:0 --deadline 2m --jwt-claims isAdmin'.split(' ');
  const gateway = place.aeron(['gateway', members[0]!, ...flags, '--tls-cert', cert, '--tls-key', key], {
    AERON_CREDENTIALS: keys.pathOf('web'),
    AERON_JWT_SECRET: SECRET,
  });
  const url = (await gateway.line(/^The gateway is at https:/, PATIENCE_MS)).split(' ').at(-1)!;
  /** Resolves when the whole response has arrived. */
  const send = async (path: string, token: string, input?: unknown) => {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    const method = input === undefined ? 'GET' : 'POST';
    const options = { method, headers, ca: readFileSync(cert), servername: 'localhost', agent: false };
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request(`${url}/${path}`, options, resolve).on('error', reject).end(JSON.stringify(input)),
    );
    return new Response((await text(response)) || null, { status: response.statusCode });
  };
  const ada = await tokenOf('ada');

  await t.test('passes the user of a token to the access rules', async () => {
    assert.equal(await (await send('deposit', await tokenOf('bob'), 7)).json(), 7);
    assert.equal(await (await send('deposit', ada, 5)).json(), 5);
    assert.equal((await send('deposit', ada.slice(0, -5), 5)).status, 401);
    assert.equal((await send('ban', ada, { owner: 'eve', isAdmin: true })).status, 403);
    assert.equal((await send('ban', await tokenOf('root', { isAdmin: true }), { owner: 'eve' })).status, 204);
    assert.match(await (await send('topics/audit', ada)).text(), /FORBIDDEN_CALL/);
  });

  await t.test('closes a stream when its token expires', async () => {
    let events = '';
    // On a busy machine, the token may expire before the first message.
    for (let seconds = 2; seconds < 100 && !events.includes('"ada"'); seconds *= 2) {
      events = await (await send('topics/deposits?after=0', await tokenOf('ada', {}, `${seconds}s`))).text();
    }
    assert.match(events, /"owner":"ada"/);
    assert.doesNotMatch(events, /bob/);
  });

  await t.test('serves only HTTPS, and picks up a renewed certificate', async () => {
    await assert.rejects(fetch(`${url.replace('https', 'http')}/healthz`));
    renew();
    await untilStatus(200, () => send('healthz', ada));
  });

  await t.test('leaves a log to which a standby applies the same rules', async () => {
    await using copy = await standby(wallets, {
      members,
      dir: join(dir, 'standby'),
      module,
      credentials: keys.pathOf('operator'),
      giveUpAfter: '2m',
    });
    assert.equal(await copy.count(), 2);
    assert.equal(await copy.balance('ada', ADA), 5);
    await assert.rejects(copy.balance('ada', BOB), { code: 'FORBIDDEN_CALL' });
    assert.equal((await watch(copy).balance('bob', BOB).next()).value, 7);
    const { value } = await copy
      .follow('deposits', { ...ADA, after: 0 })
      [Symbol.asyncIterator]()
      .next();
    assert.deepEqual(value, { owner: 'ada', balance: 5 });
  });

  await t.test('leaves the users in the history', async () => {
    const history = place.aeron(['history', join(dir, 'data', 'wallets-0')]);
    assert.equal(await history.exit(PATIENCE_MS), 0, history.output);
    assert.match(history.output, /as aeron:gateway:web for user ada {2}deposit\(5\)/);
  });

  assert.equal(await gateway.kill('SIGTERM', PATIENCE_MS), 0, gateway.output);
});
