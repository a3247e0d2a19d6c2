// node store-tables.mjs <checkout> <directory> <port> <answers.json> <URL of fake-s3.js>
// Leaves a killed member of a secured cluster with tables, a backup, and a target with the objects of its store. Both its snapshot and the log after it have imports
// and calls whose results depend on the rules of format 8, on strictness 8, and on release rules 3.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';

const [checkout, dir, port, answersFile, fakeS3] = process.argv.slice(2);
const kit = await import(pathToFileURL(`${checkout}/build/dist/kit.js`).href);
const s3 = await (await import(fakeS3)).FakeS3.start();
const aeron = (...words) =>
  promisify(execFile)(process.execPath, [`${checkout}/build/dist/aeron.js`, ...words], {
    cwd: dir,
    env: { ...process.env, ...s3.env },
  });
const members = [`localhost:${port}`];
const asOperator = ['--credentials', 'credentials/operator.key'];

mkdirSync(`${dir}/node_modules`, { recursive: true });
symlinkSync(`${checkout}/node_modules/zod`, `${dir}/node_modules/zod`);
writeFileSync(
  `${dir}/depot.js`,
  `import { defineService, table, tableTopic } from 'aeron-ts/kit';
import * as z from 'zod/mini';
const Item = z.object({
  id: z.number(),
  note: z._default(z.nullable(z.string()), 'none'),
  stock: z.prefault(z.object({ qty: z._default(z.number(), 1) }), {}),
  text: z.optional(z.string()),
  weight: z._default(z.coerce.number(), 0),
});
const items = table(Item, { key: 'id', indexes: { byNote: 'note' } });
const prices = table((row) => { row.cents *= 100; return row; }, { key: 'id' });
export const depot = defineService({
  name: 'depot',
  state: () => ({ items, prices, tags: table((row) => row, { key: 'id' }), seen: [] }),
  topics: { tags: tableTopic() },
  commands: {
    look(state, id) {
      state.seen.push(items.has(id));
    },
    price(state, id) {
      state.prices.insert({ id, cents: 5, name: 'a' });
      state.prices.update(id, { name: 'b' });
    },
    read(state, first) {
      for (let id = first; id < first + 1000; id++) state.items.insert({ id, note: '', text: 'x'.repeat(20_000) });
      state.seen.push(state.items.range().length);
    },
    tag(state, id) {
      for (const each of [id, id + 1]) state.tags.insert({ id: each, draft: true });
      state.tags.update(id, ({ draft, ...rest }) => rest);
      state.seen.push(state.tags.deleteRange({ gt: id }), parseInt('zyxwvutsrqponmlkjihg' + id, 36));
    },
    churn(state, first) {
      for (let id = first; id < first + 3000; id++) state.items.insert({ id, text: id > first ? 'x'.repeat(2000) : '' });
      for (const { id } of state.items.scan({ gt: first })) state.items.delete(id);
      state.items.update(first, { note: undefined, weight: 2 });
    },
  },
  queries: { all: ({ items, prices, tags, seen }) => ({ items: items.byNote.range(), prices: prices.range(), tags: tags.range(), seen }) },
});
`,
);
await aeron('credentials', 'init');
await aeron('build', 'depot.js', '--out', 'depot.release');
await kit.serve(`${dir}/depot.release`, {
  member: 0,
  members,
  dir,
  credentials: `${dir}/credentials/member.key`,
  node: { driver: { aeronDirectoryName: `${dir}-driver` }, archive: { segmentFileLength: 4 << 20 } },
});
const client = await kit.connect({ members, credentials: `${dir}/credentials/client.key` });

async function load(name, text, ...flags) {
  writeFileSync(`${dir}/${name}`, text);
  await aeron('import', 'items', name, '--members', members[0], ...asOperator, ...flags).finally(() =>
    rmSync(`${dir}/${name}`),
  );
}

async function write(id) {
  await assert.rejects(load('rows.jsonl', `{"id":${id},"stock":{"quantity":7}}\n`), /quantity/);
  await load('rows.csv', `id,note\n${id + 1},""\n${id + 2},\n${id + 3},old\n`, '--dialect', 'database');
  await load('rows.jsonl', `{"id":${id + 3},"note":"new","stock":{"qty":7}}\n`, '--replace', '--yes');
  await assert.rejects(load('rows.csv', `id,note\n${id + 4},NULL\n`), /--null NULL/);
  await load('rows.csv', `id,note\n${id + 5},NULL\n${id + 6},"NULL"\n`, '--null', 'NULL');
  await assert.rejects(client.look(id));
  await assert.rejects(client.price(id));
  await assert.rejects(client.read(100 * id));
  await client.tag(id);
  await client.churn(1000 * id);
}

await write(10);
await aeron('cluster-tool', 'depot-0/cluster', 'snapshot');
await write(20);
writeFileSync(`${dir}/package.json`, '{}\n');
await aeron('target', 'add', 'production', members[0], '--backup', `${s3.url}/depot`);
await aeron('backup', '--target', 'production');
const objects = Array.from(s3.objects, ([key, bytes]) => [key, bytes.toString('base64')]);
writeFileSync(`${dir}/objects.json`, JSON.stringify(objects));
await aeron('backup', members[0], '--file', 'backup.tar.gz', ...asOperator);
rmSync(`${dir}/depot.js`);
rmSync(`${dir}/node_modules`, { recursive: true });
const changes = [];
for await (const change of client.follow('tags', { after: 0 })) {
  if (changes.push(change) === 8) {
    break;
  }
}
writeFileSync(answersFile, `${JSON.stringify({ ...(await client.all()), changes })}\n`);
process.kill(process.pid, 'SIGKILL');
