/** Adds to the feed: `writer-main.js <members> <ending>`, where the ending is close, exit, terminate or never. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, Worker } from 'node:worker_threads';
import { connect } from 'aeron-ts/kit';
import type { feed } from './feed.ts';

const [members, ending] = process.argv.slice(2) as [string, string];
if (ending === 'terminate') {
  for (let round = 0; round < 3; round++) {
    const worker = new Worker(new URL(import.meta.url), { argv: [members, 'never'] });
    await once(worker, 'message');
    await worker.terminate();
  }
} else {
  const client = await connect<typeof feed>({ members: members.split(',') });
  await client.add();
  console.log('writing');
  parentPort?.postMessage('writing');
  while (ending === 'never') {
    await Promise.all([client.add(), parentPort ?? sleep(10)]);
  }
  if (ending === 'exit') {
    process.exit(0);
  }
  await client.close();
}
