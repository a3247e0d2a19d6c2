import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { SignJWT } from 'jose';
import { authenticateOf } from '../../src/cli/service/login-flags.ts';
import { type Authenticate, jwt } from '../../src/kit/http/mod.ts';

const NAMES = { issuer: 'login', audience: 'notes' };
const [REFUSED, LATER] = ['UNAUTHENTICATED', 'GATEWAY_BUSY'];

function unsigned(claims: object = {}): SignJWT {
  const iat = Math.floor(Date.now() / 1000);
  return new SignJWT({ sub: 'ada', iss: 'login', aud: 'notes', iat, exp: iat + 3600, ...claims });
}

function newKey(kid?: string) {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return {
    jwk: { ...publicKey.export({ format: 'jwk' }), kid },
    pem: String(publicKey.export({ type: 'spki', format: 'pem' })),
    sign: (claims?: object) => unsigned(claims).setProtectedHeader({ alg: 'ES256', kid }).sign(privateKey),
  };
}

const [OLD, NEXT, FOREIGN] = [newKey('old'), newKey('next'), newKey('foreign')];
const withSecret = (secret: string | Buffer, claims?: object) =>
  unsigned(claims).setProtectedHeader({ alg: 'HS256' }).sign(Buffer.from(secret));
const requestWith = (token: string) =>
  new Request('http://localhost/', { headers: { authorization: `Bearer ${token}` } });

/** Returns the user's id, or the error code. */
async function verdict(authenticate: Authenticate, token: Promise<string>): Promise<string | undefined> {
  return Promise.resolve(authenticate(requestWith(await token))).then(
    (user) => user?.id,
    ({ code }) => code,
  );
}

async function startIssuer(t: TestContext, keys = [OLD]) {
  const issuer = { keys, status: 200, requestCount: 0, nowMs: Date.now() };
  t.mock.method(Date, 'now', () => issuer.nowMs);
  const server = createServer((_, response) => {
    issuer.requestCount++;
    response.writeHead(issuer.status).end(JSON.stringify({ keys: issuer.keys.map(({ jwk }) => jwk) }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const authenticate = jwt({ keys: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`, ...NAMES });
  const check = (token: Promise<string>) => verdict(authenticate, token);
  assert.equal(await check(keys[0]!.sign()), 'ada');
  return { issuer, check };
}

describe('the claims of a token', () => {
  const authenticate = jwt({ keys: OLD.pem, ...NAMES });
  const shapes: Readonly<Record<string, (app: string) => object>> = {
    'Cognito access': (app) => ({ aud: undefined, client_id: app, token_use: 'access' }),
    'Cognito ID': (app) => ({ aud: app, token_use: 'id' }),
    'Clerk session': (app) => ({ aud: undefined, azp: app, sid: 'sess_1', sts: 'active' }),
    'Keycloak default': (app) => ({ aud: 'account', azp: app, typ: 'Bearer' }),
    'Keycloak multi-role': (app) => ({ aud: ['billing', 'account'], azp: app, typ: 'Bearer' }),
    'Keycloak roleless': (app) => ({ aud: undefined, azp: app, typ: 'Bearer' }),
  };
  for (const [name, claimsOf] of Object.entries(shapes)) {
    it(`admit ${name} tokens of this application only`, async () => {
      assert.equal(await verdict(authenticate, OLD.sign(claimsOf('notes'))), 'ada');
      assert.equal(await verdict(authenticate, OLD.sign(claimsOf('other'))), REFUSED);
      assert.equal(await verdict(authenticate, FOREIGN.sign(claimsOf('notes'))), REFUSED);
    });
  }

  it('refuse tokens for another API, for no application, and of unfinished logins', async () => {
    for (const claims of [
      { aud: 'billing', azp: 'notes', client_id: 'notes', typ: 'Bearer' },
      { aud: 'account', azp: 'notes' },
      { aud: undefined },
      { aud: undefined, azp: 'notes', sts: 'pending' },
    ]) {
      assert.equal(await verdict(authenticate, OLD.sign(claims)), REFUSED, JSON.stringify(claims));
    }
  });

  it('report the expiry only if nothing else is wrong', async () => {
    const tokens = await Promise.all([OLD.sign({ exp: 5 }), FOREIGN.sign({ exp: 5 }), OLD.sign({ exp: 5, aud: 'x' })]);
    const expiries = tokens.map((token) => authenticate(requestWith(token)).catch(({ expiresAt }) => expiresAt));
    assert.deepEqual(await Promise.all(expiries), [5000, undefined, undefined]);
  });
});

describe("an issuer's key set", () => {
  for (const [how, old, next] of [
    ['with', OLD, NEXT],
    ['without', newKey(), newKey()],
  ] as const) {
    it(`follows a rotation at once, and drops a withdrawn key, ${how} key ids`, async (t) => {
      const { issuer, check } = await startIssuer(t, [old]);
      const earlier = old.sign();
      issuer.keys = [old, next];
      assert.deepEqual(await Promise.all([next.sign(), next.sign(), earlier].map(check)), ['ada', 'ada', 'ada']);
      issuer.keys = [next];
      issuer.nowMs += 600_000;
      assert.equal(await check(earlier), REFUSED);
    });
  }

  it('waits a minute for a key to be published, and limits its requests', async (t) => {
    const { issuer, check } = await startIssuer(t);
    const [early, foreign] = [NEXT.sign(), FOREIGN.sign()];
    for (const token of [early, foreign, early, foreign]) {
      assert.equal(await check(token), LATER);
    }
    assert.equal(await check(FOREIGN.sign({ iss: 'other' })), REFUSED);
    assert.equal(await check(newKey('old').sign()), REFUSED);
    assert.equal(issuer.requestCount, 2);
    issuer.keys = [NEXT];
    issuer.nowMs += 5000;
    assert.equal(await check(early), 'ada');
    issuer.nowMs += 60_000;
    assert.equal(await check(foreign), REFUSED);
  });

  it('stays in use for a day of an outage, which refuses no login', async (t) => {
    const { issuer, check } = await startIssuer(t);
    issuer.status = 503;
    issuer.nowMs += 23 * 3_600_000;
    assert.equal(await check(OLD.sign()), 'ada');
    assert.equal(await check(NEXT.sign()), LATER);
    assert.equal(await check(NEXT.sign({ iat: undefined })), LATER);
    issuer.nowMs += 3_600_000;
    assert.equal(await check(OLD.sign()), LATER);
    issuer.status = 200;
    issuer.nowMs += 5000;
    assert.equal(await check(OLD.sign()), 'ada');
  });
});

describe('saved JWT keys', () => {
  it('are read in each common form, and never serve as an HMAC secret', async (t) => {
    const dir = mkdtempSync(join(tmpdir(), 'aeron-jwt-'));
    t.after(() => rmSync(dir, { recursive: true }));
    const flags = { 'jwt-keys': join(dir, 'keys'), 'jwt-issuer': 'login', 'jwt-audience': 'notes' };
    const otherType = generateKeyPairSync('ed25519').publicKey.export({ type: 'spki', format: 'pem' });
    for (const text of [
      `${otherType}${OLD.pem}# next\n${NEXT.pem}`,
      NEXT.pem.replaceAll('\n', '\r\n'),
      NEXT.pem.replaceAll('\n', '\\n'),
      JSON.stringify({ keys: [OLD.jwk, NEXT.jwk] }),
      JSON.stringify(NEXT.jwk),
    ]) {
      for (const bytes of [Buffer.from(text), Buffer.from(`\ufeff${text}`), Buffer.from(`\ufeff${text}`, 'utf16le')]) {
        writeFileSync(flags['jwt-keys'], bytes);
        const inCode = [bytes, String(bytes), [bytes]].map((keys) => jwt({ keys, ...NAMES }));
        for (const authenticate of [...inCode, (await authenticateOf(flags))!]) {
          const verdicts = [NEXT.sign(), FOREIGN.sign(), withSecret(bytes)].map((token) =>
            verdict(authenticate, token),
          );
          assert.deepEqual(await Promise.all(verdicts), ['ada', REFUSED, REFUSED], text);
        }
      }
    }
  });

  it('include a secret with the line break of its file', async () => {
    const secret = 'c0ffee'.repeat(10);
    const authenticate = jwt({ secret: `${secret}\r\n`, ...NAMES });
    const verdicts = [secret, `${secret}\r\n`, `${secret}0`].map((each) => verdict(authenticate, withSecret(each)));
    assert.deepEqual(await Promise.all(verdicts), ['ada', 'ada', REFUSED]);
  });

  it('are refused at startup if they are truncated or misplaced', () => {
    assert.throws(() => jwt({ keys: OLD.pem + NEXT.pem.slice(0, 80), ...NAMES }), /complete PUBLIC KEY/);
    assert.throws(() => jwt({ keys: '{"keys": [', ...NAMES }), /complete JSON Web Key Set/);
    assert.throws(() => jwt({ secret: OLD.pem }), /pass it as keys/);
  });

  it('never become a secret with which anyone could sign', () => {
    const rsa = generateKeyPairSync('rsa', { modulusLength: 1024 }).publicKey.export({ type: 'pkcs1', format: 'der' });
    const body = OLD.pem.replace(/-----.*-----/g, '');
    for (const text of [body, btoa(OLD.pem), rsa.toString('base64'), btoa(JSON.stringify(OLD.jwk))]) {
      assert.throws(() => jwt({ secret: text }), /anyone could sign/);
      assert.throws(() => jwt({ keys: Buffer.from(text), ...NAMES }), /pass PEM/);
    }
    for (const keys of [rsa, [rsa], Buffer.from(body, 'base64')]) {
      assert.throws(() => jwt({ keys, ...NAMES }), /pass PEM/);
    }
  });
});

describe('A secret without an audience', () => {
  const secret = 'c0ffee'.repeat(10);

  for (const claim of ['aud', 'client_id', 'azp']) {
    it(`warns once of tokens with ${claim}, until the audience is set`, async (t) => {
      const warnings = t.mock.method(process, 'emitWarning', () => {}).mock;
      const tokens = ['billing\n', 'notes'].map((name) => withSecret(secret, { aud: undefined, [claim]: name }));
      const verdicts = (authenticate: Authenticate) => Promise.all(tokens.map((token) => verdict(authenticate, token)));
      assert.deepEqual(await verdicts(jwt({ secret, issuer: 'login' })), ['ada', 'ada']);
      assert.equal(warnings.callCount(), 1);
      const warning = warnings.calls[0]!.arguments.join();
      assert.match(warning, /Set audience \(--jwt-audience\).*AeronWarning$/);
      assert.doesNotMatch(warning, /billing|notes/);

      assert.deepEqual(await verdicts(jwt({ secret, audience: 'notes' })), [REFUSED, 'ada']);
      process.env['AERON_JWT_SECRET'] = secret;
      t.after(() => delete process.env['AERON_JWT_SECRET']);
      assert.deepEqual(await verdicts((await authenticateOf({ 'jwt-audience': 'notes' }))!), [REFUSED, 'ada']);
      assert.equal(warnings.callCount(), 1);
    });
  }

  it('does not warn of tokens that are invalid or name no application', async (t) => {
    const warnings = t.mock.method(process, 'emitWarning', () => {}).mock;
    const authenticate = jwt({ secret });
    assert.equal(await verdict(authenticate, withSecret(`${secret}0`)), REFUSED);
    for (const aud of [undefined, null, '', []]) {
      assert.equal(await verdict(authenticate, withSecret(secret, { aud })), 'ada');
    }
    assert.equal(warnings.callCount(), 0);
  });
});
