import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { createCertificate } from '../../package/deployment/https.ts';
import { FakeAws } from './fake-aws.ts';
import { errorReply } from './fake-s3.ts';

const FOLDER = mkdtempSync(join(tmpdir(), 'aeron-aws-'));
const TOKEN = join(FOLDER, 'token');
const KEY = { AWS_ACCESS_KEY_ID: 'key', AWS_SECRET_ACCESS_KEY: 'secret' };
const INSTANCE = { AWS_EC2_METADATA_DISABLED: 'false' };
const WEB_IDENTITY = { AWS_WEB_IDENTITY_TOKEN_FILE: TOKEN, AWS_ROLE_ARN: 'arn:aws:iam::123456789012:role/backup' };

createCertificate(FOLDER, 'IP:127.0.0.1,DNS:backups.s3.localhost');
after(() => rmSync(FOLDER, { recursive: true }));

describe('A store without an access key', () => {
  const container = (url: string) => ({ AWS_CONTAINER_CREDENTIALS_FULL_URI: `${url}/container` });
  for (const [source, variablesFor, proofs] of [
    ['an instance role', () => INSTANCE, ['instance-token', 'instance-token']],
    ['an ECS task', container, [undefined, undefined]],
    [
      'EKS Pod Identity',
      (url: string) => ({ ...container(url), AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: TOKEN }),
      ['first', 'rotated'],
    ],
    ['an EKS service account', () => WEB_IDENTITY, ['first', 'rotated']],
  ] as const) {
    it(`caches and renews the credentials of ${source}`, async (test) => {
      const aws = await FakeAws.start(test, FOLDER);
      const list = aws.client(variablesFor(aws.url));
      for (const minutes of [0, 10, 61]) {
        aws.minutes = minutes;
        writeFileSync(TOKEN, minutes === 0 ? 'first' : 'rotated');
        assert.equal(await list(), 'ok');
      }
      assert.deepEqual(
        aws.listings.map(({ key, token }) => `${key} ${token}`),
        ['key-1 session-1', 'key-1 session-1', 'key-2 session-2'],
      );
      assert.deepEqual(aws.proofs, proofs);
    });
  }

  it('replaces credentials that the store calls expired, and keeps them out of errors', async (test) => {
    const aws = await FakeAws.start(test, FOLDER);
    const list = aws.client(INSTANCE);
    aws.refuse = (key) => (key === 'key-1' ? errorReply(400, 'ExpiredToken') : undefined);
    assert.equal(await list(), 'ok');
    aws.refuse = () => errorReply(403, 'AccessDenied', { Message: 'not with session-2' });
    assert.match(await list(), /^STORE_REFUSED.*not with \*\*\*/);
  });

  it('says why it has no credentials, and recovers', async (test) => {
    const aws = await FakeAws.start(test, FOLDER);
    const list = aws.client(WEB_IDENTITY);
    rmSync(TOKEN, { force: true });
    assert.match(await list(), /^STORE_REFUSED AWS_ACCESS_KEY_ID is not set, and no role.*ENOENT/);
    writeFileSync(TOKEN, 'late');
    assert.equal(await list(), 'ok');
  });

  it('names the package to install, which an access key does not need', async (test) => {
    const aws = await FakeAws.start(test, FOLDER);
    writeFileSync(
      `${FOLDER}/hide.mjs`,
      "export const resolve = (name, context, next) => next(name.replace('@aws-sdk', '@absent'), context);",
    );
    const hidden = { NODE_OPTIONS: `--no-warnings --experimental-loader ${FOLDER}/hide.mjs` };
    assert.match(
      await aws.client(hidden)(),
      /^CONFIGURATION.*`npm install @aws-sdk\/credential-provider-node` in the project\./,
    );
    assert.equal(await aws.client({ ...hidden, ...KEY })(), 'ok');
  });
});

describe('HTTPS_PROXY', () => {
  it('carries the requests to STS and to a virtual-hosted bucket, with one tunnel each', async (test) => {
    const aws = await FakeAws.start(test, FOLDER);
    const { host, port } = new URL(aws.tlsUrl);
    aws.proxyLogin = 'ann:p@ss';
    writeFileSync(TOKEN, 'first');
    const list = aws.client({
      ...WEB_IDENTITY,
      HTTPS_PROXY: aws.url.replace('//', '//ann:p%40ss@'),
      AWS_ENDPOINT_URL_STS: aws.tlsUrl,
      AWS_ENDPOINT_URL_S3: `https://{bucket}.s3.localhost:${port}`,
    });
    assert.deepEqual([await list(), await list()], ['ok', 'ok']);
    assert.deepEqual(aws.tunnels, [host, `backups.s3.localhost:${port}`]);
    assert.equal(aws.listings[0]!.address, `backups.s3.localhost:${port}/`);
  });

  it('may use TLS itself, and the certificate of the store is still checked', async (test) => {
    const aws = await FakeAws.start(test, FOLDER);
    const AWS_ENDPOINT_URL = aws.tlsUrl.replace('127.0.0.1', 'other.localhost');
    assert.match(await aws.client({ ...KEY, https_proxy: aws.tlsUrl, AWS_ENDPOINT_URL })(), /the store's certificate/);
    assert.equal(aws.tunnels.length, 1);
  });

  it('is named without its password if it refuses or is malformed, and NO_PROXY bypasses it', async (test) => {
    const aws = await FakeAws.start(test, FOLDER);
    const HTTPS_PROXY = aws.url.replace('//', '//ann:hunter2@');
    const list = (more: NodeJS.ProcessEnv) =>
      aws.client({ ...KEY, AWS_ENDPOINT_URL: aws.tlsUrl, HTTPS_PROXY, ...more })();
    assert.match(await list({}), /^STORE_REFUSED(?!.*hunter2).*the proxy .* HTTP 407.*NO_PROXY/);
    assert.match(await list({ HTTPS_PROXY: HTTPS_PROXY.replace('http', 'socks5') }), /^CONFIGURATION(?!.*hunter2)/);
    assert.equal(await list({ NO_PROXY: '127.0.0.1' }), 'ok');
  });
});
