import { AeronError, type MappedFile, type OpenFile, type Platform } from '../../platform/mod.ts';
import { AtomicBuffer } from '../buffers/atomic-buffer.ts';
import { MILLISECOND_NS, NULL_VALUE } from '../numbers.ts';
import { lockFile } from './owner-lock.ts';
import { withFile } from './with-file.ts';

/** The offsets of the two fields that all mark files contain. */
export interface MarkFileLayout {
  /** The offset of an int32: 0 until the file is ready, then the version of its format. */
  readonly versionFieldOffset: number;
  /**
   * The offset of an int64, after the version field: the time of the owner's last heartbeat, in milliseconds since
   * 1970.
   */
  readonly timestampFieldOffset: number;
}

export interface MarkFileOptions extends MarkFileLayout {
  readonly platform: Platform;
  readonly path: string;
  /** The time without a heartbeat after which an owner is considered dead, in milliseconds. */
  readonly timeoutMs: number;
  /** Throws an error if a file of this version cannot be used. */
  readonly versionCheck: (version: number) => void;
  /**
   * For `claim`: returns the process id of an owner that keeps the file locked for its lifetime; undefined for one that
   * may run without a lock. See `owner-lock.ts`.
   */
  readonly sealedOwner?: (buffer: AtomicBuffer) => number | undefined;
  /**
   * For `claim`: returns whether the process of the owner does not exist on this machine. Then the new owner need not
   * wait for `timeoutMs`, and can take over a file that never became ready. The process may still run in another
   * container, where this one cannot see it. So the owner is considered dead only after two missed heartbeats.
   */
  readonly isOwnerGone?: (buffer: AtomicBuffer) => boolean;
}

/** Owners write a heartbeat every second, so after this time two of them were missed. */
const OWNER_SILENCE_MS = 2_100;
const WATCH_INTERVAL_NS = 10_000_000;

/**
 * The timestamp that Agrona writes while it takes over an existing file, to prevent other processes from doing the
 * same.
 */
export const ACTIVATION_IN_PROGRESS_TIMESTAMP = 0x7fff_ffff_ffff_ffffn;
/**
 * The timestamp that this implementation writes instead: this number plus the current time in milliseconds since 1970.
 * To other processes, it is also a time in the far future. Because it contains the start of the takeover, a process
 * that dies during the takeover does not block the file forever.
 */
const ACTIVATION_BASE = 0x4000_0000_0000_0000n;

/**
 * A mapped file that marks a directory as owned by a component, and contains the component's heartbeat. Byte-compatible
 * with Agrona's `MarkFile`:
 *
 *     create -> fill -> signalReady(version) -> timestampRelease(now), repeatedly -> timestamp 0, or no more heartbeats
 *
 * An instance belongs to the thread that created it; observers use `openExisting`.
 */
export class MarkFile {
  readonly path: string;
  readonly buffer: AtomicBuffer;
  /**
   * For an owner: whether the previous one was killed while the machine kept running, so that the files contain all
   * data that it had written. False when this is unknown.
   */
  wasOwnerKilled = false;
  #layout: MarkFileLayout;
  readonly #mapping: MappedFile;
  /** The timestamp of the takeover, which the file contains until the first heartbeat. */
  readonly #activation: bigint;
  /** The open file that holds the lock. */
  #lock: OpenFile | undefined;
  /**
   * The last heartbeat that this owner has written. If the file contains a different one, another process has taken it
   * over.
   */
  #lastTimestamp: bigint | undefined;
  #closed = false;

  private constructor(path: string, mapping: MappedFile, layout: MarkFileLayout, activation: bigint) {
    this.path = path;
    this.#mapping = mapping;
    this.#layout = layout;
    this.#activation = activation;
    this.buffer = AtomicBuffer.over(mapping);
  }

  /**
   * Creates the file, or takes over an existing one whose owner is dead.
   * @throws AeronError ACTIVE_MARK_FILE when its owner is alive, INVALID_MARK_FILE when it is too short, any error of
   *   `versionCheck`, PlatformError
   */
  static claim(options: MarkFileOptions & { readonly totalLength: number }): MarkFile {
    checkLayout(options);
    const { platform, path, totalLength } = options;
    const activation = ACTIVATION_BASE + BigInt(platform.clock.epochTimeMs());
    if (!platform.files.exists(path)) {
      const created = new MarkFile(path, platform.files.createMapped(path, totalLength), options, activation);
      created.#lock = lockFile(platform, path);
      return created;
    }
    extend(platform, path, totalLength);
    const file = MarkFile.#mapExisting(options, activation);
    try {
      file.#lock = lockFile(platform, path);
      file.#takeOver(options);
    } catch (error) {
      file.close();
      throw error;
    }
    return file;
  }

  /**
   * Opens the file of another component. Waits up to `timeoutMs` until it exists, is ready, and has a heartbeat.
   * @throws AeronError INVALID_MARK_FILE after that time; any error of `versionCheck`; PlatformError
   */
  static openExisting(options: MarkFileOptions): MarkFile {
    checkLayout(options);
    const { platform, path, timeoutMs } = options;
    const deadlineMs = platform.clock.epochTimeMs() + timeoutMs;
    const waitFor = (condition: () => boolean, complaint: string) => {
      while (!condition()) {
        if (platform.clock.epochTimeMs() > deadlineMs) {
          const advice = ', or is damaged; remove it if its component does not run';
          const what = `${complaint} within ${timeoutMs} ms${platform.files.exists(path) ? advice : ''}`;
          throw new AeronError('INVALID_MARK_FILE', `mark file ${path} ${what}`);
        }
        platform.park(MILLISECOND_NS);
      }
    };
    waitFor(() => (platform.files.stat(path)?.length ?? 0) >= minimumLength(options), 'was not created');
    const file = MarkFile.#mapExisting(options);
    try {
      waitFor(() => file.versionVolatile() !== 0, 'was not initialised');
      options.versionCheck(file.versionVolatile());
      waitFor(
        () => file.buffer.getBigInt64Volatile(options.timestampFieldOffset) !== 0n,
        'was not updated by its owner',
      );
    } catch (error) {
      file.close();
      throw error;
    }
    return file;
  }

  /**
   * Returns whether the file has a live owner; false if there is no file. Waits up to `timeoutMs` for a file that is
   * being created.
   * @throws AeronError INVALID_MARK_FILE when it does not become ready; any error of `versionCheck`; PlatformError
   */
  static isActive(options: MarkFileOptions): boolean {
    checkLayout(options);
    const { platform, path, timeoutMs } = options;
    if ((platform.files.stat(path)?.length ?? 0) < minimumLength(options)) {
      return false;
    }
    const file = MarkFile.#mapExisting(options);
    try {
      const deadlineMs = platform.clock.epochTimeMs() + timeoutMs;
      while (file.versionVolatile() === 0) {
        if (platform.clock.epochTimeMs() > deadlineMs) {
          throw new AeronError(
            'INVALID_MARK_FILE',
            `mark file ${path} was created, but not initialised; delete it if nothing is starting there`,
          );
        }
        platform.park(MILLISECOND_NS);
      }
      options.versionCheck(file.versionVolatile());
      return file.#ageMs(platform) <= BigInt(timeoutMs);
    } finally {
      file.close();
    }
  }

  static #mapExisting(options: MarkFileOptions, activation = 0n): MarkFile {
    const { platform, path } = options;
    const length = platform.files.stat(path)?.length ?? 0;
    if (length < minimumLength(options)) {
      throw new AeronError(
        'INVALID_MARK_FILE',
        `mark file ${path} has ${length} bytes, and needs at least ${minimumLength(options)}; delete it if its component does not run`,
      );
    }
    return new MarkFile(path, platform.files.map(path), options, activation);
  }

  /** Marks the file as ready, so that others can read it. */
  signalReady(version: number): void {
    this.buffer.putInt32Release(this.#layout.versionFieldOffset, version);
  }

  /** The version of the format; 0 until the file is ready. */
  versionVolatile(): number {
    return this.buffer.getInt32Volatile(this.#layout.versionFieldOffset);
  }

  /** Writes the heartbeat. Returns false, without writing, when another process has taken over the file. */
  timestampRelease(epochMs: number): boolean {
    const lastTimestamp = this.#lastTimestamp;
    const timestamp = BigInt(epochMs);
    const expected = lastTimestamp ?? this.#timestampBits();
    if (!this.buffer.compareAndSetBigInt64(this.#layout.timestampFieldOffset, expected, timestamp)) {
      return false;
    }
    this.#lastTimestamp = timestamp;
    return true;
  }

  /** The time of the owner's last heartbeat, in milliseconds since 1970; in the far future during a takeover. */
  timestampVolatile(): number {
    return Number(this.#timestampBits());
  }

  /**
   * Moves the two fields to other offsets, for an owner that has taken over a file with an older layout. Until its
   * first heartbeat, the takeover is considered incomplete.
   */
  moveFields(layout: MarkFileLayout): void {
    checkLayout(layout);
    this.#layout = layout;
    this.buffer.putBigInt64Release(layout.timestampFieldOffset, this.#activation);
  }

  /** Waits until 2.1 s after the owner's last heartbeat. Returns whether it has written another one. */
  showsLife(platform: Platform): boolean {
    const before = this.#timestampBits();
    const ageMs = Math.max(0, Number(this.#ageMs(platform)));
    const deadlineNs = platform.clock.nanoTime() + (OWNER_SILENCE_MS - ageMs) * MILLISECOND_NS;
    while (platform.clock.nanoTime() < deadlineNs) {
      platform.park(WATCH_INTERVAL_NS);
      if (this.#timestampBits() !== before) {
        return true;
      }
    }
    return false;
  }

  /** Syncs the file to the disk. */
  sync(): void {
    this.#mapping.sync();
  }

  /** Whether the file is locked for this owner. */
  get isLocked(): boolean {
    return this.#lock !== undefined;
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  /** Unmaps the file without deleting it. */
  close(): void {
    if (!this.#closed) {
      this.#closed = true;
      this.buffer.release();
      this.#mapping.unmap();
      this.#lock?.close();
    }
  }

  #takeOver(options: MarkFileOptions): void {
    const { path, timestampFieldOffset } = options;
    const hasEnded = this.#timestampBits() === BigInt(NULL_VALUE);
    const sealedOwner = hasEnded ? undefined : options.sealedOwner?.(this.buffer);
    this.#checkVersionOfOwner(options, hasEnded || sealedOwner !== undefined);
    const timestamp = sealedOwner === undefined ? this.#lastOfSilent(options) : this.#lastOfUnlocked(sealedOwner);
    this.wasOwnerKilled = sealedOwner !== undefined;
    if (!this.buffer.compareAndSetBigInt64(timestampFieldOffset, timestamp, this.#activation)) {
      throw new AeronError(
        'ACTIVE_MARK_FILE',
        `concurrent mark file activation: another process has just taken over ${path}; give this one a directory of its own`,
      );
    }
  }

  /**
   * Returns the last timestamp of an owner that had locked the file and is dead.
   * @throws AeronError ACTIVE_MARK_FILE
   */
  #lastOfUnlocked(pid: number): bigint {
    if (!this.isLocked) {
      throw new AeronError(
        'ACTIVE_MARK_FILE',
        `active mark file detected: process ${pid} has locked ${this.path}; stop it first, or give this one another directory`,
      );
    }
    return this.#timestampBits();
  }

  /** Returns the last timestamp of an owner that has not updated the file in time. @throws AeronError ACTIVE_MARK_FILE */
  #lastOfSilent(options: MarkFileOptions): bigint {
    const { platform, path, timeoutMs } = options;
    const timestamp = this.#settledTimestamp(options);
    const ageMs = this.#ageMs(platform);
    // The clock was set back after a heartbeat, whose time is now in the future. Another heartbeat follows if the owner
    // is alive.
    const isFromFuture = ageMs < 0n && timestamp < ACTIVATION_BASE;
    const mayBeDead = isFromFuture || this.#isOwnerGone(options);
    if (ageMs < BigInt(timeoutMs) && !(mayBeDead && !this.showsLife(platform))) {
      const why =
        timestamp >= ACTIVATION_BASE
          ? `is being taken over; if nothing is starting there, delete it, or try again after the timeout of ${timeoutMs} ms`
          : `was updated ${ageMs} ms ago, less than the timeout of ${timeoutMs} ms; stop its owner first`;
      throw new AeronError('ACTIVE_MARK_FILE', `active mark file detected: ${path} ${why}`);
    }
    return timestamp;
  }

  #isOwnerGone(options: MarkFileOptions): boolean {
    return options.isOwnerGone?.(this.buffer) ?? false;
  }

  #checkVersionOfOwner(options: MarkFileOptions, isFree: boolean): void {
    const version = this.versionVolatile();
    if (version !== 0 || options.isOwnerGone === undefined) {
      options.versionCheck(version);
    } else if (!isFree && !options.isOwnerGone(this.buffer)) {
      throw new AeronError(
        'ACTIVE_MARK_FILE',
        `active mark file detected: ${options.path} is being initialised by a running process`,
      );
    }
  }

  /**
   * Returns the last timestamp. A process that died during a takeover leaves one in the future, which is cleared first.
   */
  #settledTimestamp(options: MarkFileOptions): bigint {
    const { platform, timestampFieldOffset } = options;
    const timestamp = this.#timestampBits();
    const isLeft =
      timestamp >= ACTIVATION_BASE &&
      this.#isOwnerGone(options) &&
      !this.showsLife(platform) &&
      this.#isOwnerGone(options);
    if (isLeft) {
      this.buffer.compareAndSetBigInt64(timestampFieldOffset, timestamp, 0n);
    }
    return this.#timestampBits();
  }

  #timestampBits(): bigint {
    return this.buffer.getBigInt64Volatile(this.#layout.timestampFieldOffset);
  }

  /** Returns the time since the last heartbeat, or since the start of a takeover; negative for a takeover by Agrona. */
  #ageMs(platform: Platform): bigint {
    const timestamp = this.#timestampBits();
    const since = timestamp >= ACTIVATION_BASE ? timestamp - ACTIVATION_BASE : timestamp;
    return BigInt(platform.clock.epochTimeMs()) - since;
  }
}

/** Extends a file that is too short, and preserves its content. */
function extend(platform: Platform, path: string, totalLength: number): void {
  if (platform.files.stat(path)!.length >= totalLength) {
    return;
  }
  withFile(platform.files, path, 'r+', (file) => file.truncate(totalLength));
}

function minimumLength(layout: MarkFileLayout): number {
  return layout.timestampFieldOffset + 8;
}

function checkLayout(layout: MarkFileLayout): void {
  if (layout.versionFieldOffset + 4 > layout.timestampFieldOffset) {
    throw new AeronError('CONFIGURATION', 'the version field of a mark file must precede its timestamp field');
  }
}
