// node store-seats.mjs <checkout> <directory> <port> <answers.json>
// Leaves a killed member with its owner, its member id and the marks of two terms. Both its snapshot and the log after it have a
// timer that waits because the state is full, and look-ups of a key that is too long.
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

async function write(seat, whileWaiting) {
  for (const name of ['look', 'get']) {
    await client[name](seat);
    await client[name](seat.repeat(1000));
  }
  await client.hold(seat);
  for (const length of [20_000, 2000, 200, 20]) {
    while (await succeeds(client.note(length))) {}
  }
  await setTimeout(3000);
  await whileWaiting?.();
  await client.prune();
  while ((await client.all())[0].includes(seat)) {
    await setTimeout(500);
  }
  await client.note(3);
}

const words = [`${checkout}/build/dist/aeron.js`, 'cluster-tool', `${dir}/seats-0/cluster`, 'snapshot'];
await write('A1', () => promisify(execFile)(process.execPath, words));
await write('B2');
writeFileSync(answersFile, `${JSON.stringify(await client.all())}\n`);
process.kill(process.pid, 'SIGKILL');
