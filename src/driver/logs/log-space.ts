import { AeronEvent, spaceCheckDelayNs, withFile } from '../../agrona/internal.ts';
import type { Platform } from '../../platform/mod.ts';
import { FrameDescriptor } from '../../protocol/internal.ts';
import type { RawLog } from './raw-log.ts';

/** Advice for users when there is not enough space for logs. */
export const SPACE_ADVICE =
  'choose shorter terms (aeron.term.buffer.length, aeron.ipc.term.buffer.length, term-length= in channels), or give ' +
  'it more space (a container: --shm-size)';

/**
 * The maximum length of the blocks that an archive writes, unless `aeron.archive.file.io.max.length` sets another one.
 */
const REPLAYED_BLOCK_LENGTH = 1024 * 1024;

export interface LogSpaceOptions {
  readonly platform: Platform;
  readonly aeronDirectoryName: string;
  readonly onWarning: (warning: AeronEvent) => void;
  /**
   * Receives the warnings as well: without space, a program seems to hang, and its user may not look at the error log
   * first.
   */
  readonly logger?: ((text: string) => void) | undefined;
}

/**
 * The space for the driver's logs on their file system.
 *
 * A log is a sparse file, whose space is allocated when it is written. When the file system is full, the system kills
 * the writing process, driver or client (SIGBUS). As long as all logs could be written to their ends, nothing has to be
 * done. Otherwise, as with the 64 MB that containers have by default, space is allocated ahead of the writers. When
 * there is none, they are back-pressured, as by slow subscribers.
 */
export class LogSpace {
  /** Whether there is not enough space to write all logs to their ends. */
  isScarce = false;
  /** The number of bytes that are still to be allocated for logs with `sparse=false`. */
  promisedLength = 0;
  readonly #options: LogSpaceOptions;
  #logsLength = 0;
  /** The paths of logs for which no space could be allocated since the last check. */
  readonly #refused = new Set<string>();
  #isFullReported = false;
  #deadlineNs: number = Number.NEGATIVE_INFINITY;
  /** The free bytes before any log was created; undefined after a warning that they are not enough. */
  #lengthAtStart: number | undefined;

  constructor(options: LogSpaceOptions) {
    this.#options = options;
    this.#lengthAtStart = this.usableLength();
  }

  /** Adds `length` bytes for a new log, or subtracts them for a removed one when `length` is negative. */
  onLog(length: number): void {
    this.#logsLength += length;
    this.#deadlineNs = Number.NEGATIVE_INFINITY;
    this.check();
    const lengthAtStart = this.#lengthAtStart;
    const logsLength = this.#logsLength;
    if (lengthAtStart !== undefined && logsLength > lengthAtStart) {
      this.#lengthAtStart = undefined;
      this.#warn(describeShortage(logsLength, lengthAtStart));
    }
  }

  /** Returns the number of free bytes that are not reserved for a log. */
  usableLength(): number {
    const { platform, aeronDirectoryName } = this.#options;
    return platform.files.usableSpace(aeronDirectoryName) - this.promisedLength;
  }

  /** Checks how much space is free, since other programs use it as well; called at intervals. It skips checks while there is plenty. */
  check(): void {
    this.#isFullReported &&= this.#refused.size > 0;
    this.#refused.clear();
    const nowNs = this.#options.platform.clock.nanoTime();
    if (nowNs < this.#deadlineNs) {
      return;
    }
    try {
      const spareLength = this.usableLength() - this.#logsLength;
      this.isScarce = spareLength < 0;
      this.#deadlineNs = nowNs + spaceCheckDelayNs(spareLength);
    } catch {
      // The directory was removed. The mapped logs still work.
    }
  }

  /**
   * Allocates space for a part of a log. Returns false when there is none; for this log, it is not tried again until
   * the next check.
   */
  take(path: string, offset: number, length: number): boolean {
    if (this.#refused.has(path)) {
      return false;
    }
    try {
      withFile(this.#options.platform.files, path, 'r+', (file) => file.allocate(offset, length));
      return true;
    } catch (error) {
      this.#refused.add(path);
      this.#onFull(error);
      return false;
    }
  }

  #onFull(cause: unknown): void {
    if (!this.#isFullReported) {
      this.#isFullReported = true;
      this.#warn(`no space is left for logs, which can grow to ${this.#logsLength} bytes: publishers wait`, cause);
    }
  }

  #warn(what: string, cause?: unknown): void {
    const { aeronDirectoryName, onWarning, logger } = this.#options;
    const message = `${what}; ${SPACE_ADVICE}: ${aeronDirectoryName}`;
    const warning = new AeronEvent('STORAGE_SPACE', message, cause === undefined ? {} : { cause });
    onWarning(warning);
    logger?.(warning.message);
  }
}

/** Returns the warning that logs of `logsLength` bytes have only `length` bytes on their file system. */
export function describeShortage(logsLength: number, length: number): string {
  return `logs can grow to ${logsLength} bytes, and have ${length}: publishers will wait when these are full`;
}

/**
 * Returns the position limit for publishers at `position`: `limit`, or less if the space of the log is not allocated
 * yet. A publisher below its limit may still write the longest message with the headers of its fragments, or padding of
 * that length, and an archive that replays may write a block.
 */
export function limitBySpace(rawLog: RawLog, position: number, limit: number): number {
  const { termLength } = rawLog;
  const longestMessage = FrameDescriptor.computeMaxMessageLength(termLength) * 1.125;
  const longestWrite = Math.max(longestMessage, Math.min(termLength, REPLAYED_BLOCK_LENGTH));
  return Math.min(limit, rawLog.spaceTo(position, longestWrite) - longestWrite);
}
