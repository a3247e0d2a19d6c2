import assert from 'node:assert/strict';
import { it } from 'node:test';
import { openStore } from '../../../src/operations/store/mod.ts';
import { errorReply, FakeS3, type Reply } from './fake-s3.ts';

it('a store with versioning warns once, unless a lifecycle rule frees what it deletes', async () => {
  await using s3 = await FakeS3.start();
  const rule = (status: string, prefix: string, more: string = ''): Reply => ({
    status: 200,
    body: `<Rule><Status>${status}</Status><Filter><Prefix>${prefix}</Prefix></Filter><NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>${more}</NoncurrentVersionExpiration></Rule>`,
  });
  for (const [reply, expected] of [
    [errorReply(404, 'NoSuchLifecycleConfiguration'), /^.*Add this.*"Prefix":"shop\/".*$/],
    [errorReply(403, 'AccessDenied'), /s3:GetLifecycleConfiguration/],
    [rule('Disabled', ''), /Add this/],
    [rule('Enabled', 'other/'), /Add this/],
    [rule('Enabled', '', '<NewerNoncurrentVersions>1</NewerNoncurrentVersions>'), /Add this/],
    [rule('Enabled', ''), /^$/],
  ] as const) {
    s3.intercept = ({ query }) =>
      query.has('lifecycle') ? reply : { status: 204, headers: { 'x-amz-delete-marker': 'true' } };
    const warnings: string[] = [];
    const store = openStore(`${s3.url}/shop`, { env: s3.env, onWarning: (message) => warnings.push(message) });
    await Promise.all([store.delete('a'), store.delete('b')]);
    assert.match(warnings.join('\n'), expected);
  }
});
