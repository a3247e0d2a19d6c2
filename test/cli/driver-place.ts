import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  AtomicBuffer,
  BroadcastBufferDescriptor,
  CountersManager,
  DistinctErrorLog,
  ManyToOneRingBuffer,
  RingBufferDescriptor,
} from '../../src/agrona/internal.ts';
import * as Counters from '../../src/driver/counters/stream-counters.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { CncFile, CommonContext, LossReport } from '../../src/protocol/internal.ts';
import { MEMORY_DIRECTORY } from '../memory-directory.ts';

export const START_MS = Date.UTC(2026, 0, 2, 3, 4, 5, 678);
const CHANNEL = 'aeron:udp?endpoint=localhost:20121';

/**
 * The directory of a driver that has ended: a publication of 1000 bytes, 900 of them sent and 800 received; an image with two
 * subscribers; an error that came twice; and a loss.
 */
export class DriverPlace {
  readonly home = mkdtempSync(join(MEMORY_DIRECTORY, 'aeron-cli-'));
  readonly directory = join(this.home, 'aeron');

  constructor() {
    const platform = nativePlatform();
    platform.files.makeDirectories(this.directory);
    const clock = { epochTimeMs: () => START_MS };
    const cnc = CncFile.create(platform, this.directory, {
      toDriverBufferLength: 4096 + RingBufferDescriptor.TRAILER_LENGTH,
      toClientsBufferLength: 4096 + BroadcastBufferDescriptor.TRAILER_LENGTH,
      countersMetaDataBufferLength: 64 * 1024,
      countersValuesBufferLength: 16 * 1024,
      errorLogBufferLength: 4096,
      clientLivenessTimeoutNs: 1e9,
      startTimestampMs: START_MS,
      pid: 4711,
      filePageSize: 4096,
    });
    new ManyToOneRingBuffer(cnc.toDriverBuffer).setConsumerHeartbeatTime(START_MS + 1000);
    const counters = new CountersManager(cnc.countersMetaDataBuffer, cnc.countersValuesBuffer, clock);
    const published = { clientId: 1, registrationId: 4, sessionId: 77, streamId: 1001, channel: CHANNEL };
    Counters.allocatePublisherPosition(counters, published, false).set(1000);
    Counters.allocatePublisherLimit(counters, published).set(65536);
    Counters.allocateSenderPosition(counters, published).set(900);
    Counters.allocateSenderLimit(counters, published).set(2000);
    const received = { ...published, registrationId: 9, sessionId: -5 };
    Counters.allocateReceiverHwm(counters, received).set(800);
    Counters.allocateReceiverPosition(counters, received).set(700);
    Counters.allocateSubscriberPosition(counters, { ...received, registrationId: 6 }, 32).set(700);
    Counters.allocateSubscriberPosition(counters, { ...received, registrationId: 5 }, 32).set(0);
    const errors = new DistinctErrorLog(cnc.errorLogBuffer, clock);
    errors.record('first line\nsecond line');
    errors.record('first line\nsecond line');
    cnc.signalReady();
    cnc.close();
    const report = AtomicBuffer.allocate(4096);
    const entry = new LossReport(report).createEntry(1024, START_MS, -5, 1001, CHANNEL, '127.0.0.1:5000');
    entry!.recordObservation(32, START_MS + 60_000);
    platform.files.writeWhole(`${this.directory}/${CommonContext.LOSS_REPORT_FILE_NAME}`, report.u8);
  }

  remove(): void {
    rmSync(this.home, { recursive: true, force: true });
  }
}
