import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { it } from 'node:test';
import { openStore } from '../../../src/operations/store/s3-store.ts';
import { errorReply, FakeS3, WITHOUT_ROLES } from './fake-s3.ts';

it('retries a credential provider that fails at the start or at a renewal, a limited number of times', async (t) => {
  await using s3 = await FakeS3.start();
  const HOME = mkdtempSync(join(tmpdir(), 'aeron-role-'));
  const [answer, AWS_CONFIG_FILE] = [join(HOME, 'answer'), join(HOME, 'config')];
  const { env } = process;
  t.after(() => {
    process.env = env;
    rmSync(HOME, { recursive: true });
  });
  // The provider fails while its answer is missing.
  writeFileSync(AWS_CONFIG_FILE, `[default]\ncredential_process = cat ${answer}`);
  process.env = {
    ...WITHOUT_ROLES,
    HOME,
    PATH: env['PATH'],
    AWS_CONFIG_FILE,
    AWS_ENDPOINT_URL: s3.env['AWS_ENDPOINT_URL'],
  };
  let failuresLeft = 2;
  const onRetry = (message: string): void => {
    if (message.includes('no role or profile') && --failuresLeft === 0) {
      writeFileSync(answer, JSON.stringify({ Version: 1, AccessKeyId: 'key', SecretAccessKey: 'secret' }));
    }
  };
  const expire = (failures: number): void => {
    failuresLeft = failures;
    rmSync(answer);
    s3.intercept = ({ serve }) => (failuresLeft > 0 ? errorReply(400, 'ExpiredToken') : serve());
  };
  const store = openStore(s3.url, { retryDelaysMs: [1, 1, 1], onRetry });
  s3.objects.set('log', Buffer.from('entries'));

  assert.equal((await store.list()[Symbol.asyncIterator]().next()).done, false);
  expire(2);
  assert.equal(await text(store.get('log')), 'entries');
  expire(3);
  await assert.rejects(text(store.get('log')), { code: 'STORE_REFUSED', message: /no role or profile/ });
});
