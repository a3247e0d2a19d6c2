import {
  AeronError,
  type AtomicBuffer,
  CountersDescriptor,
  printable,
  RingBufferDescriptor,
  withFile,
} from '../agrona/internal.ts';
import type { OpenFile, Platform } from '../platform/mod.ts';
import { CncFile, CncFileDescriptor, CommonContext, readLossReport } from '../protocol/internal.ts';
import { DriverCounters } from './driver-counters.ts';
import { readErrors } from './errors.ts';
import { FilePart } from './file-part.ts';
import { isAlive, isBusy, lastHeartbeat } from './liveness.ts';
import type { DriverView, LossView } from './observation.ts';
import { findStreams } from './streams.ts';

const { COUNTER_LENGTH, METADATA_LENGTH, RECORD_UNUSED } = CountersDescriptor;

/** Reads the files of a media driver repeatedly. */
export class DriverReader {
  readonly directory: string;
  /** The counters found by the last `read`. */
  counters: DriverCounters | undefined;
  readonly #platform: Platform;
  readonly #head = new FilePart();
  readonly #metaData = new FilePart();
  readonly #values = new FilePart();
  readonly #errors = new FilePart();
  readonly #losses = new FilePart();

  constructor(platform: Platform, directory: string) {
    this.#platform = platform;
    this.directory = directory;
  }

  /** @throws AeronError CNC_VERSION, INVALID_CNC; PlatformError */
  read(): DriverView {
    this.counters = undefined;
    return withFile(this.#platform.files, CncFile.pathIn(this.directory), 'r', (file) => this.#readCnc(file));
  }

  /**
   *     meta data | to driver | to clients | counters: meta data | counters: values | error log
   */
  #readCnc(file: OpenFile): DriverView {
    const { META_DATA_LENGTH, checkVersion, cncVersionVolatile, readCheckedMetaData } = CncFileDescriptor;
    const head = this.#head.read(file, 0, META_DATA_LENGTH);
    const version = cncVersionVolatile(head);
    if (version === 0) {
      throw new AeronError('CNC_NOT_READY', `${file.path}: a driver is starting there, or has failed to start`);
    }
    checkVersion(version);
    const cnc = readCheckedMetaData(head, file.path, file.length());
    const toClientsOffset = META_DATA_LENGTH + cnc.toDriverBufferLength;
    const metaDataOffset = toClientsOffset + cnc.toClientsBufferLength;
    const valuesOffset = metaDataOffset + cnc.countersMetaDataBufferLength;
    const errorsOffset = valuesOffset + cnc.countersValuesBufferLength;
    const heartbeatOffset =
      toClientsOffset - RingBufferDescriptor.TRAILER_LENGTH + RingBufferDescriptor.CONSUMER_HEARTBEAT_OFFSET;

    const heartbeatMs = lastHeartbeat(Number(this.#head.read(file, heartbeatOffset, 8).getBigInt64(0)));
    const metaData = this.#metaData.readUsed(file, metaDataOffset, cnc.countersMetaDataBufferLength, endsUnused);
    const valuesLength = Math.min(
      Math.floor(metaData.capacity / METADATA_LENGTH) * COUNTER_LENGTH,
      cnc.countersValuesBufferLength,
    );
    const counters = new DriverCounters(metaData, this.#values.read(file, valuesOffset, valuesLength));
    this.counters = counters;
    return {
      directory: this.directory,
      pid: cnc.pid,
      startMs: cnc.startTimestampMs,
      heartbeatMs,
      isAlive:
        isAlive(this.#platform, cnc.pid, heartbeatMs) ||
        isBusy(this.#platform, cnc.pid, counters, CncFile.pathIn(this.directory)),
      version: counters.version,
      counters: counters.views,
      ...findStreams(counters),
      losses: this.#readLosses(),
      errors: readErrors(this.#errors, file, errorsOffset, cnc.errorLogBufferLength),
    };
  }

  #readLosses(): LossView[] {
    const path = `${this.directory}/${CommonContext.LOSS_REPORT_FILE_NAME}`;
    if (!this.#platform.files.exists(path)) {
      return [];
    }
    return withFile(this.#platform.files, path, 'r', (file) =>
      readLossReport(this.#losses.readUsed(file, 0, file.length())).map((loss) => ({
        ...loss,
        channel: printable(loss.channel),
        source: printable(loss.source),
      })),
    );
  }
}

/** Whether the last counter was never used. In that case, none after it was used, either. */
function endsUnused(metaData: AtomicBuffer): boolean {
  return metaData.getInt32(metaData.capacity - METADATA_LENGTH) === RECORD_UNUSED;
}
