import assert from 'node:assert/strict';
import { generateKeyPairSync, type KeyObject } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, it } from 'node:test';
import { exportJWK, SignJWT, UnsecuredJWT } from 'jose';
import { type Authenticate, logIn } from '../../src/kit/http/authentication.ts';
import { jwt } from '../../src/kit/http/jwt.ts';
import { VirtualTime } from '../kit/http/virtual-time.ts';

const newPair = () => generateKeyPairSync('ec', { namedCurve: 'P-256' });
const { publicKey, privateKey } = newPair();
const NAMES = { issuer: 'login', audience: 'wallets' };
const SECRET = 's'.repeat(32);
const inSeconds = (seconds: number) => Math.floor(Date.now() / 1000) + seconds;
const validClaims = () => ({ sub: 'ada', iss: 'login', aud: 'wallets', exp: inSeconds(3600) });

function sign(claims: object = {}, key: KeyObject | Uint8Array = privateKey): Promise<string> {
  const alg = key instanceof Uint8Array ? 'HS256' : 'ES256';
  return new SignJWT({ ...validClaims(), ...claims }).setProtectedHeader({ alg }).sign(key);
}

function logInWith(authenticate: Authenticate, token?: string) {
  const headers = new Headers(token === undefined ? {} : { authorization: `Bearer ${token}` });
  return logIn(authenticate, () => new Request('http://localhost/', { headers }));
}

describe('JWT verification', () => {
  it('passes the subject and the listed claims only', async () => {
    const token = await sign({ isAdmin: true, email: 'ada@example.com', id: 'root' });
    const { user } = await logInWith(jwt({ keys: publicKey, ...NAMES, claims: ['isAdmin', 'id'] }), token);
    assert.deepEqual(user, { id: 'ada', isAdmin: true });
    const shared = await logInWith(jwt({ secret: SECRET, ...NAMES }), await sign({}, Buffer.from(SECRET)));
    assert.deepEqual(shared.user, { id: 'ada' });
  });

  it('refuses invalid tokens, also where visitors are allowed', async () => {
    const tokens = await Promise.all([
      'text',
      new UnsecuredJWT(validClaims()).encode(),
      sign({}, newPair().privateKey),
      sign({}, Buffer.from(publicKey.export({ type: 'spki', format: 'pem' }))),
      ...[{ aud: 'other' }, { iss: 'other' }, { sub: undefined }, { exp: undefined }].map((claims) => sign(claims)),
      sign({ exp: inSeconds(-1) }),
      sign({ nbf: inSeconds(3000) }),
    ]);
    for (const keys of [publicKey, { keys: [await exportJWK(publicKey)] }]) {
      const authenticate = jwt({ keys, ...NAMES, allowAnonymous: true });
      for (const token of tokens) {
        await assert.rejects(logInWith(authenticate, token), { code: 'UNAUTHENTICATED' });
      }
      assert.equal((await logInWith(authenticate)).user, null);
      await assert.rejects(logInWith(jwt({ keys, ...NAMES })), /has no token/);
    }
  });

  it('asks for a retry, not a new login, while the issuer is down', async (t) => {
    const keySet = JSON.stringify({ keys: [await exportJWK(publicKey)] });
    let status = 500;
    const issuer = createServer((_, response) => response.writeHead(status).end(keySet));
    await once(issuer.listen(0, '127.0.0.1'), 'listening');
    t.after(() => issuer.close().closeAllConnections());
    const authenticate = jwt({ keys: `http://127.0.0.1:${(issuer.address() as AddressInfo).port}/`, ...NAMES });
    await assert.rejects(logInWith(authenticate, await sign()), { code: 'GATEWAY_BUSY' });
    status = 200;
    assert.deepEqual((await logInWith(authenticate, await sign())).user, { id: 'ada' });
  });

  it('refuses unsafe settings', () => {
    assert.throws(() => jwt({}), /either keys or a secret/);
    assert.throws(() => jwt({ secret: 'short' }), /at least 32 bytes, not 5/);
    assert.throws(() => jwt({ keys: publicKey }), /issuer and an audience/);
    assert.throws(() => jwt({ keys: 'keys.json', ...NAMES }), /needs an https/);
  });
});

describe('the login of an open stream', () => {
  it('ends a login when it expires, unless it was extended', async (t) => {
    const time = new VirtualTime(t);
    const session = { id: 'ada', expiresAt: Date.now() + 70_000 };
    const ends: number[] = [];
    (await logInWith(() => session)).onEnd(() => ends.push(time.nowMs));
    session.expiresAt += 80_000;
    await time.pass(600_000);
    assert.deepEqual([ends, time.timers.size], [[150_000], 0]);
  });

  const changes: Readonly<Record<string, Authenticate>> = {
    'a logout': () => undefined,
    'a change of rights': () => ({ id: 'ada', isAdmin: false }),
    'an error': () => Promise.reject(new Error('no database')),
  };
  for (const [what, changed] of Object.entries(changes)) {
    it(`ends a login within a minute of ${what}`, async (t) => {
      const time = new VirtualTime(t);
      const ends: number[] = [];
      const login = await logInWith((request) =>
        time.nowMs < 90_000 ? { id: 'ada', isAdmin: true } : changed(request),
      );
      login.onEnd(() => ends.push(time.nowMs));
      await time.pass(600_000);
      assert.deepEqual([ends, time.timers.size], [[120_000], 0]);
    });
  }
});
