import { AeronError, type Clock, type Platform } from '../../platform/mod.ts';
import { isMalformed } from '../../sbe/mod.ts';
import { AgentTerminationError } from '../agents/agent.ts';
import type { AtomicBuffer } from '../buffers/atomic-buffer.ts';
import * as BitUtil from '../buffers/bit-util.ts';
import { DistinctErrorLog } from '../errors/distinct-error-log.ts';
import { type ErrorHandler, loggingErrorHandler } from '../errors/error-handler.ts';
import { saveExistingErrors } from '../errors/error-log-file.ts';
import { NULL_VALUE } from '../numbers.ts';
import { MarkFile, type MarkFileLayout } from './mark-file.ts';
import { type OwnerFields, sealedOwner, sealFile } from './owner-lock.ts';
import { withFile } from './with-file.ts';

/** The length of the message header, which comes first: four fields of 16 bits with lengths and ids. */
const MESSAGE_HEADER_LENGTH = 8;
/** The offset of the version in the header of each component. */
const VERSION_OFFSET = 0;
const ACTIVITY_TIMESTAMP_OFFSET = 8;
const START_TIMESTAMP_OFFSET = 16;
const PID_OFFSET = 24;
const HEADER_LENGTH = 8192;
const FILE_PAGE_LENGTH = 4096;

const HEARTBEAT_INTERVAL_MS = 1_000;

/** The path of a mark file, and the codec of its header. */
export interface ComponentMarkFilePlace {
  readonly platform: Platform;
  readonly path: string;
  readonly codec: {
    readonly BLOCK_LENGTH: number;
    readonly TEMPLATE_ID: number;
    readonly SCHEMA_ID: number;
    readonly SCHEMA_VERSION: number;
  };
  readonly timeoutMs: number;
  /** Throws an error if a file of this version cannot be used. */
  readonly versionCheck: (version: number) => void;
}

export interface ComponentMarkFileClaim extends Omit<ComponentMarkFilePlace, 'versionCheck'> {
  /** Throws an error if the file of a previous owner, whose header is at this offset, must not be taken over. */
  readonly versionCheck: (version: number, headerOffset: number) => void;
  /** The length of the error log, in bytes. */
  readonly errorBufferLength: number;
  /** Returns whether the process of the owner no longer exists, see `MarkFileOptions`. */
  readonly isOwnerGone?: (buffer: AtomicBuffer, headerOffset: number) => boolean;
  /** Saves data of the previous owner before the file is cleared. */
  readonly inherit: (markFile: MarkFile, headerOffset: number) => void;
}

/** An open mark file. */
export interface OpenMarkFile {
  readonly markFile: MarkFile;
  /** The offset of the header; 0 in files of older versions, which have no message header. */
  readonly headerOffset: number;
}

/**
 * The common part of the mark files of archives and cluster components. Such a file shows that a component uses a
 * directory, and contains its configuration and its errors.
 *
 *     0                8                                         8192
 *     +----------------+---------------------------- - - - - ----+--------------- - - - +
 *     | message header | MarkFileHeader, with its texts ... seal | distinct error log   |
 *     +----------------+---------------------------- - - - - ----+--------------- - - - +
 *
 * An instance belongs to the thread that created it; observers open their own. After `close`, writes have no effect.
 */
export abstract class ComponentMarkFile {
  static readonly HEADER_LENGTH = HEADER_LENGTH;
  /** The time without a heartbeat after which an owner is considered dead. */
  static readonly LIVENESS_TIMEOUT_MS = 10_000;

  readonly path: string;
  readonly errorBuffer: AtomicBuffer;
  protected readonly markFile: MarkFile;
  protected readonly headerOffset: number;
  #heartbeatDeadlineMs = 0;

  protected constructor({ markFile, headerOffset }: OpenMarkFile, errorBuffer: AtomicBuffer) {
    this.path = markFile.path;
    this.markFile = markFile;
    this.headerOffset = headerOffset;
    this.errorBuffer = errorBuffer;
  }

  /**
   * Creates the file, or takes over that of a dead owner. The header then contains the process id and the start time of
   * this owner, and otherwise zeros; the file is not ready yet. If this fails, the file is free for the next owner.
   */
  protected static claimFile(claim: ComponentMarkFileClaim): OpenMarkFile & { readonly errorBuffer: AtomicBuffer } {
    const { platform, path, timeoutMs, versionCheck, errorBufferLength, isOwnerGone } = claim;
    const existingOffset = headerOffsetOf(claim);
    const predecessorsOffset = existingOffset ?? MESSAGE_HEADER_LENGTH;
    const markFile = MarkFile.claim({
      platform,
      path,
      ...layoutAt(predecessorsOffset),
      timeoutMs,
      totalLength: BitUtil.align(HEADER_LENGTH + errorBufferLength, FILE_PAGE_LENGTH),
      versionCheck: (version) => versionCheck(version, predecessorsOffset),
      sealedOwner: (buffer) => sealedOwner(platform, buffer, ownerFieldsAt(predecessorsOffset)),
      ...(isOwnerGone === undefined ? {} : { isOwnerGone: (buffer) => isOwnerGone(buffer, predecessorsOffset) }),
    });
    try {
      if (existingOffset !== undefined) {
        claim.inherit(markFile, existingOffset);
      }
      empty(markFile);
      const owner = ownerFieldsAt(MESSAGE_HEADER_LENGTH);
      markFile.buffer.putInt64(owner.startTimestampOffset, platform.clock.epochTimeMs());
      markFile.buffer.putInt64(owner.pidOffset, platform.processes.pid);
      if (markFile.isLocked) {
        sealFile(platform, markFile.buffer, owner);
      }
      const errorBuffer = markFile.buffer.slice(HEADER_LENGTH, errorBufferLength);
      return { markFile, headerOffset: MESSAGE_HEADER_LENGTH, errorBuffer };
    } catch (error) {
      markFile.timestampRelease(NULL_VALUE);
      markFile.close();
      throw error;
    }
  }

  /** Opens the file of another component, once it exists, is ready, and has a heartbeat. */
  protected static openFile(place: ComponentMarkFilePlace): OpenMarkFile {
    const headerOffset = headerOffsetOf(place) ?? MESSAGE_HEADER_LENGTH;
    return { markFile: MarkFile.openExisting({ ...place, ...layoutAt(headerOffset) }), headerOffset };
  }

  /**
   * Returns the offset of the header in a copy of the first bytes of a file, for observers, who do not map it.
   * @throws AeronError INVALID_MARK_FILE when it is not ready; any error of `versionCheck`
   */
  protected static headerOffsetIn(
    buffer: AtomicBuffer,
    { path, codec, versionCheck }: Pick<ComponentMarkFilePlace, 'path' | 'codec' | 'versionCheck'>,
  ): number {
    const headerOffset = offsetIn(buffer.u8, codec) ?? MESSAGE_HEADER_LENGTH;
    const version = buffer.getInt32(headerOffset + VERSION_OFFSET);
    if (version === 0) {
      throw new AeronError(
        'INVALID_MARK_FILE',
        `mark file ${path} is not ready: its component is starting, or has failed to start`,
      );
    }
    versionCheck(version);
    return headerOffset;
  }

  /** Returns the error log at the offset given in the header; undefined if the file is too short for it. */
  protected static errorLogOf(
    { buffer }: MarkFile,
    header: { readonly headerLength: number; readonly errorBufferLength: number },
  ): AtomicBuffer | undefined {
    const { headerLength, errorBufferLength } = header;
    const fits =
      headerLength > 0 &&
      headerLength % 8 === 0 &&
      errorBufferLength >= 0 &&
      headerLength + errorBufferLength <= buffer.capacity;
    return fits ? buffer.slice(headerLength, errorBufferLength) : undefined;
  }

  /** Saves the errors of the previous owner to a file, and clears the error log. */
  protected static saveErrors(
    errorBuffer: AtomicBuffer | undefined,
    name: string,
    options: { readonly platform: Platform; readonly markFileDir: string; readonly logger: (text: string) => void },
  ): void {
    if (errorBuffer !== undefined) {
      saveExistingErrors(options.platform, options.markFileDir, name, errorBuffer, options.logger);
      errorBuffer.setMemory(0, errorBuffer.capacity, 0);
    }
  }

  /** Marks the component as terminated, so that the next one need not wait for a timeout. */
  signalTerminated(): void {
    if (!this.isClosed && this.markFile.timestampRelease(NULL_VALUE)) {
      this.markFile.sync();
    }
  }

  /**
   * Writes the heartbeat if the last one is at least a second old. The owner calls this in each duty cycle.
   * @throws AgentTerminationError like `updateActivityTimestamp`
   */
  keepAlive(nowMs: number): void {
    const isClockSetBack = nowMs < this.#heartbeatDeadlineMs - HEARTBEAT_INTERVAL_MS;
    if (nowMs >= this.#heartbeatDeadlineMs || isClockSetBack) {
      this.#heartbeatDeadlineMs = nowMs + HEARTBEAT_INTERVAL_MS;
      this.updateActivityTimestamp(nowMs);
    }
  }

  /**
   * Writes the heartbeat.
   * @throws AgentTerminationError when another process has taken over the file, because this one had no heartbeat for
   *   too long
   */
  updateActivityTimestamp(nowMs: number): void {
    if (!this.isClosed && !this.markFile.timestampRelease(nowMs)) {
      throw new AgentTerminationError(
        `${this.path} was taken over by another process, because this one had not updated it in time; stop one of the two`,
      );
    }
  }

  /** The time of the owner's last heartbeat, in milliseconds since 1970; -1 when it has terminated. */
  activityTimestampVolatile(): number {
    return this.isClosed ? NULL_VALUE : this.markFile.timestampVolatile();
  }

  get isClosed(): boolean {
    return this.markFile.isClosed;
  }

  /**
   * Returns a handler that records errors in this file while it is open, and passes them to `next`. When the log is
   * full, they go to `overflow`.
   */
  newErrorHandler(
    clock: Clock,
    overflow: ((text: string) => void) | undefined,
    next: ErrorHandler | undefined,
  ): ErrorHandler {
    const log = loggingErrorHandler(new DistinctErrorLog(this.errorBuffer, clock), overflow);
    return (error) => {
      if (!this.isClosed) {
        log(error);
      }
      next?.(error);
    };
  }

  /** Unmaps the file. `errorBuffer` must not be used after that. */
  close(): void {
    this.errorBuffer.release();
    this.markFile.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Makes the file ready, so that others can read it. */
  protected signal(version: number, activityTimestampMs: number): void {
    if (!this.isClosed) {
      this.markFile.timestampRelease(activityTimestampMs);
      this.markFile.signalReady(version);
      this.markFile.sync();
    }
  }
}

/** Fills the header with zeros: first the two fields that mark the file as taken and not ready, then the rest. */
function empty(markFile: MarkFile): void {
  markFile.moveFields(layoutAt(MESSAGE_HEADER_LENGTH));
  markFile.signalReady(0);
  const restOffset = MESSAGE_HEADER_LENGTH + ACTIVITY_TIMESTAMP_OFFSET + 8;
  markFile.buffer.setMemory(restOffset, HEADER_LENGTH - restOffset, 0);
}

/** Returns the offset of the header like `offsetIn`; undefined if there is no file. */
function headerOffsetOf({
  platform,
  path,
  codec,
}: Pick<ComponentMarkFilePlace, 'platform' | 'path' | 'codec'>): number | undefined {
  if (!platform.files.exists(path)) {
    return undefined;
  }
  return withFile(platform.files, path, 'r', (file) => {
    const bytes = new Uint8Array(MESSAGE_HEADER_LENGTH);
    file.read(bytes, 0, bytes.length, 0);
    return offsetIn(bytes, codec);
  });
}

/**
 * Returns the offset of the header: 0 in a file without a message header. Undefined if the file is empty, or if a power
 * failure interrupted the writing of the message header.
 */
function offsetIn(bytes: Uint8Array, codec: ComponentMarkFilePlace['codec']): number | undefined {
  const { BLOCK_LENGTH, TEMPLATE_ID, SCHEMA_ID, SCHEMA_VERSION } = codec;
  const whole = new Uint8Array(Uint16Array.of(BLOCK_LENGTH, TEMPLATE_ID, SCHEMA_ID, SCHEMA_VERSION).buffer);
  const has = (at: number) => bytes[at] === whole[at];
  if ([2, 3, 4, 5].every(has)) {
    // Other versions of the codec have the same template and schema.
    return MESSAGE_HEADER_LENGTH;
  }
  return whole.every((_, at) => bytes[at] === 0 || has(at)) ? undefined : 0;
}

function layoutAt(headerOffset: number): MarkFileLayout {
  return {
    versionFieldOffset: headerOffset + VERSION_OFFSET,
    timestampFieldOffset: headerOffset + ACTIVITY_TIMESTAMP_OFFSET,
  };
}

function ownerFieldsAt(headerOffset: number): OwnerFields {
  return {
    startTimestampOffset: headerOffset + START_TIMESTAMP_OFFSET,
    pidOffset: headerOffset + PID_OFFSET,
    sealOffset: HEADER_LENGTH - 4,
  };
}

/**
 * Returns the header of a mark file, read by `decode`.
 * @throws AeronError INVALID_MARK_FILE when the file is damaged: a length may point beyond its text or beyond the file
 */
export function readMarkFileHeader<T>(path: string, decode: () => T): T {
  try {
    return decode();
  } catch (cause) {
    if (!isMalformed(cause)) {
      throw cause;
    }
    const why = cause instanceof RangeError ? 'it ends within its header' : cause.message;
    const advice = 'remove it if its component does not run';
    throw new AeronError('INVALID_MARK_FILE', `mark file ${path} is damaged: ${why}; ${advice}`, { cause });
  }
}
