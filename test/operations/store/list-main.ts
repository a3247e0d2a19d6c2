/** Lists s3://backups for each line of input, which says how many minutes have passed. Prints "ok" or the error. */
import { createInterface } from 'node:readline';
import { openStore } from '../../../src/operations/store/s3-store.ts';
import type { AeronError } from '../../../src/platform/mod.ts';

const store = openStore('s3://backups', { retryDelaysMs: [1] });
const { now } = Date;
for await (const minutes of createInterface({ input: process.stdin })) {
  Date.now = () => now() + Number(minutes) * 60_000;
  const listing = store.list()[Symbol.asyncIterator]().next();
  console.log(
    await listing.then(
      () => 'ok',
      ({ code, message }: AeronError) => `${code} ${message}`,
    ),
  );
}
