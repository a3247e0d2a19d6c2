// node store-tables.mjs <checkout> <directory> <port> <answers.json> <URL of fake-s3.js>
// Leaves a killed member of a secured cluster with tables, a backup, and a target with the objects of its store. Both its snapshot and the log after it have imports
// and calls whose results differ in later formats.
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
  `import { defineService, table } from 'aeron-ts/kit';
import * as z from 'zod/mini';
const Item = z.object({
  id: z.number(),
  note: z._default(z.nullable(z.string()), 'none'),
  stock: z.prefault(z.object({ qty: z._default(z.number(), 1) }), {}),
  weight: z._default(z.coerce.number(), 0),
});
const items = table(Item, { key: 'id', indexes: { byNote: 'note' } });
const prices = table((row) => { row.cents *= 100; return row; }, { key: 'id' });
export const depot = defineService({
  name: 'depot',
  state: () => ({ items, prices, seen: [] }),
  commands: {
    look(state, id) {
      state.seen.push(items.has(id));
    },
    price(state, id) {
      state.prices.insert({ id, cents: 5, name: 'a' });
      state.prices.update(id, { name: 'b' });
    },
    churn(state, first) {
      for (let id = first; id < first + 3000; id++) state.items.insert({ id });
      for (const { id } of state.items.scan({ gt: first })) state.items.delete(id);
      state.items.update(first, { note: undefined, weight: 2 });
    },
  },
  queries: { all: ({ items, prices, seen }) => ({ items: items.byNote.range(), prices: prices.range(), seen }) },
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

async function write(id) {
  const files = {
    'rows.jsonl': `{"id":${id},"stock":{"quantity":7},"weight":"12"}\n`,
    'rows.csv': `id,note\n${id + 1},""\n${id + 2},\n${id + 3},NULL\n`,
  };
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(`${dir}/${name}`, text);
    await aeron('import', 'items', name, '--members', members[0], ...asOperator);
    rmSync(`${dir}/${name}`);
  }
  await client.look(id);
  await client.price(id);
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
writeFileSync(answersFile, `${JSON.stringify(await client.all())}\n`);
process.kill(process.pid, 'SIGKILL');
