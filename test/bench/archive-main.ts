/**
 * The TypeScript side of the archive benchmark. A worker runs a driver and an archive; this thread alternates between a
 * publisher and a subscriber. Takes the same options and prints the same line as ArchiveBench.java.
 */
import { AtomicBuffer } from '../../src/agrona/mod.ts';
import { AeronArchive, RecordingPos, SourceLocation } from '../../src/archive/client/mod.ts';
import { Aeron, type ExclusivePublication, type Subscription } from '../../src/client/mod.ts';
import { ArchivingMediaDriver } from '../../src/launch/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { cpuTimeOfMessage, options } from './program.ts';

const CHANNEL = 'aeron:ipc?term-length=16m';
const length = Number(options['length']);
const platform = nativePlatform();

await using node = await ArchivingMediaDriver.launch(
  {
    aeronDirectoryName: options['dir']!,
    sharedIdleStrategy: 'backoff',
    termBufferSparseFile: false,
    dirDeleteOnShutdown: true,
  },
  {
    archiveDir: options['archiveDir']!,
    deleteArchiveOnStart: true,
    controlChannelEnabled: false,
    archiveClientContext: { controlResponseChannel: 'aeron:udp?endpoint=localhost:0' },
    replicationChannel: 'aeron:udp?endpoint=localhost:0',
    fileSyncLevel: Number(options['syncLevel']),
    catalogFileSyncLevel: Number(options['syncLevel']),
  },
);
const aeron = Aeron.connectBlocking({
  platform,
  aeronDirectoryName: node.aeronDirectoryName,
  useConductorAgentInvoker: true,
});
const conductor = aeron.conductorAgentInvoker!;
const archive = AeronArchive.connectBlocking({
  aeron,
  controlRequestChannel: 'aeron:ipc',
  controlResponseChannel: 'aeron:ipc',
});
const buffer = AtomicBuffer.allocate(length);

const recorded = record(Number(options['warmup']), Number(options['count']), 1001);
replay(recorded.recordingId, recorded.count, 1002);
console.log(`RESULT ${recorded.result} ${replay(recorded.recordingId, recorded.count, 1003)}`);
archive.close();
aeron.close();

/**
 * Measures how long it takes to record `count` messages. Before them, `warmup` messages go through the same stream, so that
 * its log is in memory.
 */
function record(
  warmup: number,
  count: number,
  streamId: number,
): { recordingId: number; count: number; result: string } {
  archive.startRecording(CHANNEL, streamId, SourceLocation.LOCAL).block();
  const publication = added(
    () => aeron.asyncAddExclusivePublication(CHANNEL, streamId),
    (id) => aeron.getExclusivePublication(id),
  );
  const counters = aeron.countersReader;
  const counterId = until(() => {
    const id = RecordingPos.findCounterIdBySession(counters, publication.sessionId);
    return id < 0 ? undefined : id;
  });
  const recordingId = RecordingPos.getRecordingId(counters, counterId);
  const publishAndRecord = (messages: number) => {
    publish(publication, messages);
    const { position } = publication;
    while (counters.getCounterValue(counterId) < position) {
      conductor.invoke();
    }
  };
  publishAndRecord(warmup);
  const resultOf = startTimer('record', count);
  publishAndRecord(count);
  const result = resultOf();
  archive.stopRecording(CHANNEL, streamId).block();
  publication.close();
  return { recordingId, count: warmup + count, result };
}

function publish(publication: ExclusivePublication, count: number): void {
  for (let sent = 0; sent < count;) {
    if (publication.offer(buffer, 0, length) > 0) {
      sent++;
      if ((sent & 0xffff) === 0) {
        conductor.invoke();
      }
    } else {
      conductor.invoke();
    }
  }
}

function replay(recordingId: number, count: number, streamId: number): string {
  const subscription: Subscription = added(
    () => aeron.asyncAddSubscription(CHANNEL, streamId),
    (id) => aeron.getSubscription(id),
  );
  let received = 0;
  const handler = () => {
    received++;
  };
  const resultOf = startTimer('replay', count);
  archive.startReplay(recordingId, CHANNEL, streamId).block();
  while (received < count) {
    if (subscription.poll(handler, 256) === 0) {
      conductor.invoke();
    }
  }
  const result = resultOf();
  subscription.close();
  return result;
}

/** Returns a function that returns rate and CPU time since then, as words of the RESULT line. */
function startTimer(what: string, count: number): () => string {
  const startNs = platform.clock.nanoTime();
  const cpuBefore = process.cpuUsage();
  return () => {
    const rate = Math.round((count * 1e9) / (platform.clock.nanoTime() - startNs));
    return `${what}-rate=${rate} ${what}-cpu=${cpuTimeOfMessage(cpuBefore, count)}`;
  };
}

function added<T>(add: () => number, get: (id: number) => T | undefined): T {
  const id = add();
  return until(() => get(id));
}

function until<T>(poll: () => T | undefined): T {
  for (;;) {
    const result = poll();
    if (result !== undefined) {
      return result;
    }
    conductor.invoke();
  }
}
