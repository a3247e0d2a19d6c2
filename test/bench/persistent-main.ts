/**
 * Compares a live PersistentSubscription with plain subscriptions: 32-byte messages over IPC, each kind in a process of
 * its own. One thread publishes and reads in turn, and the recording is stopped, so that neither a second core nor the
 * disk hides the subscriber's cost.
 *
 *     node build/test/bench/persistent-main.js [rounds]
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { GCProfiler, getHeapStatistics } from 'node:v8';
import {
  Aeron,
  AeronArchive,
  ArchivingMediaDriver,
  AtomicBuffer,
  FragmentAssembler,
  type FragmentHandler,
  PersistentSubscription,
  type Publication,
  send,
} from 'aeron-ts';
import { MEMORY_DIRECTORY } from '../memory-directory.ts';
import { freePort } from '../ports.ts';

const KINDS = ['Subscription', 'Subscription with FragmentAssembler', 'PersistentSubscription'];
const MESSAGES = 4_000_000;
const BATCH = 4000;
const FRAGMENT_LIMIT = 256;
const MESSAGE = AtomicBuffer.allocate(32);
MESSAGE.putInt32(0, 1);

type Result = Record<'rate' | 'cpuNs' | 'pollNs' | 'bytes', number>;

let received = 0;
const onMessage: FragmentHandler = (buffer, offset) => {
  received += buffer.getInt32(offset);
};

function publishBatch(publication: Publication): number {
  let count = 0;
  while (count < BATCH && publication.offer(MESSAGE) > 0) {
    count++;
  }
  return count;
}

function measure(publication: Publication, poll: () => number): Result {
  const profiler = new GCProfiler();
  profiler.start();
  const heap = getHeapStatistics().used_heap_size;
  const cpu = process.cpuUsage();
  const startMs = performance.now();
  let pollMs = 0;
  let sent = 0;
  received = 0;
  while (sent < MESSAGES) {
    sent += publishBatch(publication);
    if (received < sent) {
      pollMs -= performance.now();
      while (received < sent) {
        poll();
      }
      pollMs += performance.now();
    }
  }
  const rate = (1000 * sent) / (performance.now() - startMs);
  const { user, system } = process.cpuUsage(cpu);
  let bytes = getHeapStatistics().used_heap_size - heap;
  for (const { beforeGC, afterGC } of profiler.stop().statistics) {
    bytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
  }
  assert.equal(received, sent);
  return { rate, cpuNs: (1000 * (user + system)) / sent, pollNs: (1e6 * pollMs) / sent, bytes: bytes / sent };
}

async function run(kind: string, directory: string): Promise<Result> {
  await using node = await ArchivingMediaDriver.launch(
    { aeronDirectoryName: join(directory, 'driver') },
    {
      archiveDir: join(directory, 'archive'),
      controlChannel: `aeron:udp?endpoint=localhost:${freePort()}`,
      replicationChannel: 'aeron:udp?endpoint=localhost:0',
    },
  );
  await using aeron = await Aeron.connect({ aeronDirectoryName: node.aeronDirectoryName });
  const aeronArchiveContext = { controlRequestChannel: 'aeron:ipc', controlResponseChannel: 'aeron:ipc' };
  await using archive = await AeronArchive.connect({ aeron, ...aeronArchiveContext });
  const publication = await archive.addRecordedExclusivePublication('aeron:ipc?term-length=16m', 1);
  await send(publication, MESSAGE.u8);
  const recordingId = await archive.awaitRecorded(publication);
  using subscription =
    kind === KINDS[2]
      ? PersistentSubscription.create({
          aeron,
          aeronArchiveContext,
          recordingId,
          startPosition: PersistentSubscription.FROM_START,
          liveChannel: 'aeron:ipc',
          liveStreamId: 1,
          replayChannel: 'aeron:ipc',
          replayStreamId: 2,
        })
      : await aeron.addSubscription('aeron:ipc', 1);
  const handler = kind === KINDS[1] ? new FragmentAssembler(onMessage).onFragment : onMessage;
  const poll = () => subscription.poll(handler, FRAGMENT_LIMIT);
  while (poll() > 0 || !('isLive' in subscription ? subscription.isLive : subscription.isConnected)) {
    await setTimeout(1);
  }
  await archive.stopRecording(publication);
  measure(publication, poll);
  await setTimeout(1);
  return measure(publication, poll);
}

function runInProcess(kind: string): Result {
  const directory = mkdtempSync(join(MEMORY_DIRECTORY, 'aeron-bench-'));
  try {
    return JSON.parse(execFileSync(process.execPath, [process.argv[1]!, kind, directory], { encoding: 'utf8' }));
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

const [word = '7', directory] = process.argv.slice(2);
if (directory === undefined) {
  const rounds = Array.from({ length: Number(word) }, () => KINDS.map(runInProcess));
  const median = (kind: number, field: keyof Result) =>
    rounds.map((round) => round[kind]![field]).sort((a, b) => a - b)[rounds.length >> 1]!;
  console.log('| Subscriber | Million messages/s | Ratio | CPU ns/message | ns in `poll` | Heap bytes/message |');
  console.log('|---|---|---|---|---|---|');
  KINDS.forEach((kind, i) => {
    const rate = median(i, 'rate');
    const cells = [rate / 1e6, rate / median(0, 'rate'), median(i, 'cpuNs'), median(i, 'pollNs'), median(i, 'bytes')];
    console.log(`| ${kind} | ${cells.map((cell) => cell.toFixed(2)).join(' | ')} |`);
  });
} else {
  console.log(JSON.stringify(await run(word, directory)));
}
