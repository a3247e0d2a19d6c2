/** Streams messages with the non-blocking API: `node samples/throughput.ts [count] [channel]`. */
import { setImmediate } from 'node:timers/promises';
import { Aeron, AtomicBuffer, MediaDriver, Publication } from 'aeron-ts';

const count = Number(process.argv[2] ?? 10_000_000);
const channel = process.argv[3] ?? 'aeron:ipc?term-length=4m';
const BATCH = 1000;
if (!Number.isInteger(count) || count < 1) {
  throw new RangeError(`the count must be a positive integer, not ${process.argv[2]}`);
}

await using driver = await MediaDriver.launchEmbedded();
await using aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
const subscription = await aeron.addSubscription(channel, 1001);
const publication = await aeron.addExclusivePublication(channel, 1001);
while (!publication.isConnected) {
  await setImmediate();
}

const message = AtomicBuffer.allocate(32);

/** Returns the number of messages that were sent before back pressure. */
function offerUpTo(limit: number): number {
  for (let i = 0; i < limit; i++) {
    const result = publication.offer(message);
    if (result === Publication.CLOSED || result === Publication.MAX_POSITION_EXCEEDED) {
      throw new Error(Publication.errorString(result));
    }
    if (result < 0) {
      return i;
    }
  }
  return limit;
}

let sent = 0;
let received = 0;
const onMessage = () => received++;
const startMs = performance.now();
while (received < count) {
  sent += offerUpTo(Math.min(BATCH, count - sent));
  subscription.poll(onMessage, BATCH);
  await setImmediate(); // The client sends its heartbeats to the driver from the event loop.
}
const rate = Math.round((received * 1000) / (performance.now() - startMs));
console.log(`${received} messages of ${message.capacity} bytes: ${rate.toLocaleString('en')} messages/s`);
