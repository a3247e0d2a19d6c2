import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { after, before, describe, it } from 'node:test';
import { getSealed, type ObjectStore, openStore, putSealed } from '../../../src/operations/store/mod.ts';
import { S3Client } from '../../../src/operations/store/s3-client.ts';
import { readSettings } from '../../../src/operations/store/s3-settings.ts';
import { textOf } from '../../../src/operations/store/s3-xml.ts';
import { testKeys } from './memory-store.ts';
import { type Seaweed, startSeaweed, WITHOUT_SEAWEED } from './seaweed.ts';
import { itIsAnObjectStore, namesIn } from './store-contract.ts';

describe('a store in SeaweedFS', { skip: WITHOUT_SEAWEED }, () => {
  let s3: Seaweed;
  before(async () => {
    s3 = await startSeaweed();
  });
  after(() => s3[Symbol.asyncDispose]());
  const open = (prefix: string, env: NodeJS.ProcessEnv = {}): ObjectStore =>
    openStore(`${s3.url}/${prefix}`, { env: { ...s3.env, ...env }, retryDelaysMs: [0, 0] });

  itIsAnObjectStore(open);

  it('lists more than 1,000 objects', async () => {
    const store = open('many +');
    const names = Array.from({ length: 1020 }, (_, i) => `log/${1000 + i}`);
    for (let i = 0; i < names.length; i += 10) {
      await Promise.all(names.slice(i, i + 10).map((name) => store.put(name, new Uint8Array())));
    }
    assert.deepEqual(await namesIn(store), names);
    assert.deepEqual(await namesIn(store, 'log/', names[4]), names.slice(5));
  });

  it('explains wrong access keys and a missing bucket', async () => {
    for (const variable of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY']) {
      await assert.rejects(open('x', { [variable]: 'wrong' }).put('x', Buffer.from('x')), {
        code: 'STORE_REFUSED',
        message: new RegExp(`Check ${variable}`),
      });
    }
    await assert.rejects(namesIn(openStore('s3://missing', s3)), /Create the bucket/);
  });

  it('names the lifecycle rule that a bucket with versioning needs', async () => {
    const client = new S3Client(readSettings('s3://versioned', s3.env), {});
    const configure = (what: string, xml: string) =>
      client.call({ method: 'PUT', query: { [what]: '' }, body: Buffer.from(xml) });
    const warnings: string[] = [];
    const putAndDelete = async (name: string): Promise<void> => {
      const store = openStore('s3://versioned/shop', { env: s3.env, onWarning: (message) => warnings.push(message) });
      await store.put(name, Buffer.from('x'));
      await store.delete(name);
    };
    const xmlOf = (value: unknown): string =>
      value instanceof Object
        ? Object.entries(value)
            .map(([name, each]) => `<${name}>${xmlOf(each)}</${name}>`)
            .join('')
        : `${value}`;
    await client.call({ method: 'PUT' });
    await putAndDelete('a');
    await configure('versioning', xmlOf({ VersioningConfiguration: { Status: 'Enabled' } }));
    await putAndDelete('b');
    const Rule = JSON.parse(warnings[0]!.split('Add this to its rules: ')[1]!);
    await configure('lifecycle', xmlOf({ LifecycleConfiguration: { Rule } }));
    await putAndDelete('c');
    assert.equal(warnings.length, 1);
  });

  it('corrects for a clock that is a day ahead', async (t) => {
    const { now } = Date;
    t.mock.method(Date, 'now', () => now() + 86_400_000);
    await open('clock').put('x', Buffer.from('x'));
    assert.deepEqual(await namesIn(open('clock')), ['x']);
  });

  it('aborts the upload of a killed process after an hour', async (t) => {
    const client = new S3Client(readSettings(s3.url, s3.env), {});
    const key = 'killed/a b';
    const { xml } = await client.call({ method: 'POST', key, query: { uploads: '' } });
    await client.call({
      method: 'PUT',
      key,
      query: { uploadId: textOf(xml, 'UploadId'), partNumber: '1' },
      body: Buffer.from('x'),
    });
    const store = open('killed');
    assert.deepEqual(await namesIn(store), []);
    assert.equal(await store.abortAbandonedUploads(), 0);
    // Ages the times in listings, but not those in headers.
    const { parse } = Date;
    t.mock.method(Date, 'parse', (time: string) => parse(time) - (time.endsWith('Z') ? 7_200_000 : 0));
    assert.equal(await store.abortAbandonedUploads(), 1);
    assert.equal(await store.abortAbandonedUploads(), 0);
  });

  it('keeps a sealed object of several parts through an outage', async () => {
    const [store, keys, content] = [open('large +ü'), await testKeys(), randomBytes(9 * 1024 ** 2)];
    const sealed = await putSealed(store, 'x', content, keys.upload);
    await assert.rejects(store.put('x', content), { code: 'OBJECT_EXISTS' });
    await s3.stop();
    await assert.rejects(buffer(getSealed(store, sealed, keys.restore)), { code: 'STORE_UNAVAILABLE' });
    await s3.start();
    assert(content.equals(await buffer(getSealed(store, sealed, keys.restore))));
  });
});
