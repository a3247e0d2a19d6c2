// node store-seats.mjs <checkout> <directory> <port> <answers.json>
// Leaves a killed member with its owner, its member id and the marks of two terms. Both its snapshot and the log after it have a
// timer that came due while the state was full, and look-ups of a key that is too long.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { seatsOf } from './seats.mjs';

const [checkout, dir, port, answersFile] = process.argv.slice(2);
const kit = await import(pathToFileURL(`${checkout}/build/dist/kit.js`).href);
const members = [`localhost:${port}`];
const node = { driver: { aeronDirectoryName: `${dir}-driver` }, archive: { segmentFileLength: 4 << 20 } };
const start = () => kit.serve(seatsOf(kit), { member: 0, members, dir, node });
const succeeds = (call) =>
  call.then(
    () => true,
    () => false,
  );

const first = await start();
const client = await kit.connect({ members });
await client.note(1);
await first.close();
await start();

async function write(seat) {
  await client.hold(seat);
  for (const length of [20_000, 2000, 200, 20]) {
    while (await succeeds(client.note(length))) {}
  }
  await setTimeout(3000);
  await client.prune();
  await client.note(3);
  for (const name of ['look', 'get']) {
    await client[name](seat);
    await assert.rejects(client[name](seat.repeat(1000)));
  }
}

await write('A1');
const words = [`${checkout}/build/dist/aeron.js`, 'cluster-tool', `${dir}/seats-0/cluster`, 'snapshot'];
await promisify(execFile)(process.execPath, words);
await write('B2');
writeFileSync(answersFile, `${JSON.stringify(await client.all())}\n`);
process.kill(process.pid, 'SIGKILL');
