// node store-cluster.mjs <checkout> <directory> <port> <answers.json>
// Leaves a killed member whose log has member lists and an idempotency key, and a backup of it as a folder and as a file.
import { execFile } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { bookOf, LASTING_KEYS } from './book.mjs';

const [checkout, dir, port, answersFile] = process.argv.slice(2);
const kit = await import(pathToFileURL(`${checkout}/build/dist/kit.js`).href);
const aeron = (...words) => promisify(execFile)(process.execPath, [`${checkout}/build/dist/aeron.js`, ...words]);
const [first, second] = [0, 10].map((offset) => `localhost:${Number(port) + offset}`);
const start = (member, options) =>
  kit.serve(bookOf(kit, LASTING_KEYS), {
    member,
    dir,
    node: { driver: { aeronDirectoryName: `${dir}-driver-${member}` }, archive: { segmentFileLength: 4 << 20 } },
    ...options,
  });

await start(0, { members: [first] });
const client = await kit.connect({ members: [first] });
const taken = await client.take(undefined, { idempotencyKey: 'first' });
const [joined] = await Promise.all([
  start(1, { members: [first, second], join: true }),
  aeron('members', first, 'add', '1', second),
]);
await client.set({ price: '7', size: 1 });
await aeron('cluster-tool', `${dir}/book-0/cluster`, 'snapshot');
await aeron('members', first, 'remove', '1');
await joined.close();
rmSync(`${dir}/book-1`, { recursive: true });
await client.set({ price: '8', size: 2 });
await aeron('backup', first, '--to', `${dir}/backups`);
await aeron('backup', first, '--file', `${dir}/backup.tar.gz`);
writeFileSync(answersFile, `${JSON.stringify({ taken, all: await client.all() })}\n`);
process.kill(process.pid, 'SIGKILL');
