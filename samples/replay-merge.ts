/** A late subscriber replays a recording and joins the live stream: `node samples/replay-merge.ts [directory] [port]`. */
import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import { Aeron, AeronArchive, ArchivingMediaDriver, type FragmentHandler, ReplayMerge, send } from 'aeron-ts';

const directory = process.argv[2] ?? 'replay-merge-data';
const port = Number(process.argv[3] ?? 20127);
const control = `control-mode=dynamic|control=localhost:${port}`;

await using node = await ArchivingMediaDriver.launch(
  { aeronDirectoryName: `${directory}/driver`, dirDeleteOnStart: true, dirDeleteOnShutdown: true },
  {
    archiveDir: `${directory}/archive`,
    controlChannel: `aeron:udp?endpoint=localhost:${port + 1}`,
    replicationChannel: 'aeron:udp?endpoint=localhost:0',
  },
);
await using aeron = await Aeron.connect({ aeronDirectoryName: node.aeronDirectoryName });
await using archive = await AeronArchive.connect({
  aeronDirectoryName: node.aeronDirectoryName,
  controlRequestChannel: 'aeron:ipc',
  controlResponseChannel: 'aeron:ipc',
});

// With ssc=true, the archive counts as a subscriber, so the publisher can start without any other.
const publication = await archive.addRecordedExclusivePublication(`aeron:udp?${control}|term-length=1m|ssc=true`, 1001);
let sent = 0;
while (sent < 10_000) {
  await send(publication, String(sent++));
}
console.log(`sent ${sent} messages before the subscriber started`);

const session = `session-id=${publication.sessionId}`;
const subscription = await aeron.addSubscription(`aeron:udp?control-mode=manual|${session}`, 1001);
const merge = new ReplayMerge({
  subscription,
  archive,
  recordingId: await archive.awaitRecorded(publication),
  startPosition: 0,
  replayChannel: `aeron:udp?${session}`,
  replayDestination: 'aeron:udp?endpoint=localhost:0',
  liveDestination: `aeron:udp?endpoint=localhost:0|${control}`,
  mergeProgressTimeoutMs: 60_000,
});

let received = 0;
const onMessage: FragmentHandler = (buffer, offset, length) => {
  assert.equal(buffer.getStringWithoutLength(offset, length), String(received));
  received++;
};
while (!merge.isMerged) {
  await send(publication, String(sent++));
  merge.poll(onMessage, 1000);
  await setTimeout(1);
}
merge.close();
console.log(`joined the live stream after ${received} messages`);

await send(publication, String(sent++));
while (received < sent) {
  subscription.poll(onMessage, 1000);
  await setTimeout(1);
}
console.log(`received all ${received} messages in order`);
