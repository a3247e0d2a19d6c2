/** Measures round trips over UDP: `node samples/ping-pong.ts [count] [port]`. */
import { createHistogram } from 'node:perf_hooks';
import { Aeron, MediaDriver, messages, send } from 'aeron-ts';

const count = Number(process.argv[2] ?? 2000);
const channel = `aeron:udp?endpoint=localhost:${process.argv[3] ?? 20123}|term-length=64k`;
const PING_STREAM_ID = 1002;
const PONG_STREAM_ID = 1003;
if (!Number.isInteger(count) || count < 1) {
  throw new RangeError(`the count must be a positive integer, not ${process.argv[2]}`);
}

await using driver = await MediaDriver.launchEmbedded();
await using aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
const pings = await aeron.addSubscription(channel, PING_STREAM_ID);

async function pong(): Promise<void> {
  const publication = await aeron.addExclusivePublication(channel, PONG_STREAM_ID);
  for await (const { data } of messages(pings)) {
    await send(publication, data);
  }
}

async function ping(): Promise<void> {
  const pongs = messages(await aeron.addSubscription(channel, PONG_STREAM_ID));
  const publication = await aeron.addExclusivePublication(channel, PING_STREAM_ID);
  const message = new Uint8Array(32);
  const histogram = createHistogram();
  // The first half connects the streams and warms up the JIT compiler.
  for (let i = -count; i < count; i++) {
    const startNs = process.hrtime.bigint();
    await send(publication, message);
    await pongs.next();
    if (i >= 0) {
      histogram.record(process.hrtime.bigint() - startNs);
    }
  }
  const us = (percentile: number) => Math.round(histogram.percentile(percentile) / 1000);
  console.log(`${histogram.count} round trips: p50 ${us(50)} µs, p99 ${us(99)} µs, max ${us(100)} µs`);
  pings.close(); // Ends the loop of pong.
}

await Promise.all([ping(), pong()]);
