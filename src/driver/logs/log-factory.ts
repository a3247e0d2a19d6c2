import { AeronError, AeronEvent } from '../../agrona/internal.ts';
import type { Platform } from '../../platform/mod.ts';
import { LogBufferDescriptor, LogBuffers } from '../../protocol/internal.ts';
import { LogSpace, SPACE_ADVICE } from './log-space.ts';
import { MappedRawLog } from './mapped-raw-log.ts';
import type { RawLog } from './raw-log.ts';

/** The space that a new sparse log needs immediately, for its metadata and its first message. */
const MIN_SPARSE_LENGTH = 128 * 1024;

/** Thrown when there is not enough space for a new log. Clients receive this error as STORAGE_SPACE. */
class StorageSpaceError extends AeronError {
  constructor(message: string) {
    super('STORAGE_SPACE', message);
  }
}

export interface LogFactoryOptions {
  readonly platform: Platform;
  readonly aeronDirectoryName: string;
  readonly filePageSize: number;
  /** Whether to check the free space before a sparse log is created. It is always checked for other logs. */
  readonly performStorageChecks: boolean;
  /** The usable space in bytes at or below which a warning is logged. */
  readonly lowStorageWarningThreshold: number;
  readonly onWarning: (warning: AeronError) => void;
  readonly logger?: ((text: string) => void) | undefined;
  /** Called with the length of each log that was mapped, and with the negative length when it was unmapped. */
  readonly onMapped: (bytes: number) => void;
}

/**
 * Creates the logs of publications and images: files in `publications/` and `images/` of the driver's directory, named
 * after the registration id. Allocating the space of a log takes a second per GiB, so it is never done when the log is
 * created. For logs with `sparse=false`, space is allocated in small steps while the streams run.
 *
 * Upstream: `io.aeron.driver.buffer.FileStoreLogFactory`.
 */
export class LogFactory {
  /** The total length of the images' logs, in bytes. */
  imagesLength = 0;
  readonly #options: LogFactoryOptions;
  readonly #publicationsDirectory: string;
  readonly #imagesDirectory: string;
  readonly #space: LogSpace;
  /** The logs with `sparse=false` whose space may not be fully allocated. */
  readonly #incompleteLogs: MappedRawLog[] = [];

  constructor(options: LogFactoryOptions) {
    this.#options = options;
    this.#publicationsDirectory = `${options.aeronDirectoryName}/publications`;
    this.#imagesDirectory = `${options.aeronDirectoryName}/images`;
    options.platform.files.makeDirectories(this.#publicationsDirectory);
    options.platform.files.makeDirectories(this.#imagesDirectory);
    this.#space = new LogSpace(options);
  }

  /** @throws StorageSpaceError, PlatformError */
  newPublication(registrationId: number, termLength: number, isSparse: boolean): RawLog {
    return this.#newLog(this.#publicationsDirectory, registrationId, termLength, isSparse);
  }

  /** @throws StorageSpaceError, PlatformError */
  newImage(registrationId: number, termLength: number, isSparse: boolean): RawLog {
    return this.#newLog(this.#imagesDirectory, registrationId, termLength, isSparse);
  }

  /**
   * Allocates the next part of the logs with `sparse=false`; called in each duty cycle. Returns 1 unless all of them
   * are fully allocated.
   */
  takeSpace(): number {
    const log = this.#incompleteLogs[0];
    if (log === undefined) {
      return 0;
    }
    if (!log.takeSome()) {
      this.#incompleteLogs.shift();
    }
    return 1;
  }

  /** Whether space has to be allocated ahead of the writers. */
  get isScarce(): boolean {
    return this.#space.isScarce;
  }

  /** Checks how much space is free; called at intervals. */
  checkSpace(): void {
    this.#space.check();
  }

  #newLog(directory: string, registrationId: number, termLength: number, isSparse: boolean): RawLog {
    const { platform, filePageSize, onMapped } = this.#options;
    const logLength = LogBufferDescriptor.computeLogLength(termLength, filePageSize);
    this.#checkStorage(logLength, isSparse);
    const path = `${directory}/${registrationId}.logbuffer`;
    const buffers = LogBuffers.create(platform, path, termLength, filePageSize);
    const onLength = (length: number) => {
      onMapped(length);
      this.#space.onLog(length);
      if (directory === this.#imagesDirectory) {
        this.imagesLength += length;
      }
    };
    onLength(logLength);
    const log = new MappedRawLog(platform.files, buffers, this.#space, isSparse, () => onLength(-logLength));
    if (!isSparse) {
      this.#incompleteLogs.push(log);
    }
    return log;
  }

  #checkStorage(logLength: number, isSparse: boolean): void {
    const { aeronDirectoryName, performStorageChecks, lowStorageWarningThreshold, onWarning } = this.#options;
    if (isSparse && !performStorageChecks) {
      return;
    }
    const usable = this.#space.usableLength();
    const needed = isSparse ? MIN_SPARSE_LENGTH : logLength;
    if (usable < needed) {
      throw new StorageSpaceError(
        `insufficient usable storage for new log of length=${logLength} usable=${usable} in ${aeronDirectoryName}; ` +
          (isSparse
            ? SPACE_ADVICE
            : `let it take space as it is written (sparse=true, aeron.term.buffer.sparse.file), ${SPACE_ADVICE}`),
      );
    }
    if (usable <= lowStorageWarningThreshold) {
      onWarning(
        new AeronEvent(
          'LOW_STORAGE',
          `space is running low: threshold=${lowStorageWarningThreshold} usable=${usable} in ${aeronDirectoryName}`,
        ),
      );
    }
  }
}
