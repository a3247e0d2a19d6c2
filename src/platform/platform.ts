import type { ServiceLogSink } from './service-log.ts';
import type { SocketAddress } from './socket-address.ts';
import type { StandInNotes } from './stand-in-notes.ts';

/**
 * The interface between the stack and the machine on which it runs. All calls are synchronous, and only `park` and
 * `SocketPoller.wait` may block.
 */
export interface Platform {
  /** Name of the platform: 'linux-x64', 'darwin-arm64', 'simulated', ... */
  readonly name: string;
  /** @internal Such as '24.1.0'; undefined in a simulation, whose runs must not depend on it. */
  readonly nodeVersion?: string | undefined;
  readonly clock: Clock;
  readonly files: FileSystem;
  readonly network: Network;
  readonly processes: Processes;
  readonly random: RandomSource;
  readonly environment: Environment;
  readonly scheduler: Scheduler;
  /** Only drivers with credentials need it. */
  readonly cryptography?: Cryptography | undefined;
  /**
   * Datagrams and messages that another thread repeats while this thread is busy; undefined when there is no such
   * thread.
   */
  readonly standIn?: StandInNotes | undefined;
  /** @internal Without it, the lines that services log are dropped. */
  readonly serviceLog?: ServiceLogSink | undefined;
  /** @internal By log file: the hints of a media driver for the clients in its thread. Without them, both poll. */
  readonly workHints?: Map<string, object> | undefined;
  /**
   * Allocates zeroed memory, which sockets can send from and receive into without copying. It is aligned to 16 bytes, and to 64
   * if it has 4 KiB or more.
   */
  allocate(length: number): Memory;
  /**
   * Suspends the thread for about `durationNs`, or, when that is 0, lets other threads that are ready run first. On the
   * simulated platform, virtual time passes. Returns early when a sync started by this thread ends
   * (`OpenFile.beginSync`).
   */
  park(durationNs: number): void;
  /**
   * The doorbell of the media driver in a directory, given by its absolute path. Undefined unless the driver runs in a
   * worker thread of this process, launched by this thread or before this thread started.
   */
  doorbell(aeronDirectoryName: string): Doorbell | undefined;
}

/**
 * Wakes threads of the process that sleep on their event loops. It carries no data: a listener has to look at the
 * shared memory. Nothing may depend on a ring, since the ringing thread may die before it.
 */
export interface Doorbell {
  /** Calls all listeners, each once. This costs next to nothing when there are none. */
  ring(): void;
  /**
   * Calls back at the next ring, or at one that is in progress. Check the shared memory after this call and before you
   * sleep: earlier changes do not ring again. Listening does not keep the process alive.
   */
  listen(callback: () => void): ScheduledCall;
  /**
   * Only if the driver runs on this event loop. Like `listen`, but it misses no change, skips rings while `hasWork` returns
   * false, and calls back after about 100 ms at the latest.
   * @internal
   */
  rest?(callback: () => void, hasWork?: () => boolean): ScheduledCall;
  /** The bell for the opposite direction. */
  readonly driver?: DriverBell;
}

/**
 * Wakes a media driver that sleeps on its sockets in another thread of this process. A driver polls shared memory every
 * millisecond, unless each of its clients either runs in its thread or is registered here.
 */
export interface DriverBell {
  /**
   * Promises that a client rings after everything that it writes for the driver. This has no effect outside the thread that
   * launched the driver, or if the process has no file descriptors left.
   */
  register(clientId: number): void;
  isRegistered(clientId: number): boolean;
  /** Ends the driver's current sleep, or prevents its next one. Only the former takes a system call. */
  ring(): void;
  /** @internal Only if the driver runs on this event loop: sends an offered message, usually at once. It replaces the ring. */
  send?(length: number): void;
  /** For the driver: lets a ring end the waits of a poller, as a readable socket would. */
  attach(poller: SocketPoller): void;
  /** For the driver, before each duty cycle: forgets earlier rings, because the cycle will find their work. */
  clear(): void;
}

export interface Clock {
  /**
   * Monotonic time in nanoseconds, from an arbitrary origin of this process; a safe integer. Values of different
   * processes cannot be compared.
   */
  nanoTime(): number;
  /** Milliseconds since 1970-01-01T00:00Z. */
  epochTimeMs(): number;
  /** Nanoseconds since 1970-01-01T00:00Z. */
  epochTimeNs(): bigint;
}

/** Memory at a fixed address: a mapped file, or a block from `Platform.allocate`. */
export interface Memory {
  /**
   * The buffer that contains the bytes, starting at `byteOffset`. That of a mapped file is shared with other processes
   * and threads.
   */
  readonly arrayBuffer: ArrayBuffer;
  /** 0, except for long mapped files: some of them share an array buffer. */
  readonly byteOffset: number;
  readonly length: number;
  /** Machine address of the first byte. On the simulated platform, it is only a unique number. */
  readonly address: number;
}

/**
 * A file mapped into memory. Accessing a typed array over `arrayBuffer` after `unmap` crashes the process, so the
 * caller of `unmap` must make sure that none is used any more.
 */
export interface MappedFile extends Memory {
  readonly path: string;
  /** Writes a range to the device (msync), by default the whole file. */
  sync(offset?: number, length?: number): void;
  /**
   * Makes the system map a range into memory now, and allocate its space, so that the first access need not wait.
   * @throws PlatformError ENOSPC, and then nothing was changed
   */
  populate(offset: number, length: number): void;
  /** Tells the system that all of a range is about to be written, so that it can map its pages in one step. It may do nothing. */
  prefault?(offset: number, length: number): void;
  unmap(): void;
}

export interface FileSystem {
  /**
   * Maps an existing file, from the page-aligned `offset` for `length` bytes, by default to its end. @throws
   * PlatformError
   */
  map(path: string, options?: { readOnly?: boolean; offset?: number; length?: number }): MappedFile;
  /**
   * Creates a new file of `length` zero bytes and maps it. By default, `sparse: false`, space is allocated, so that a
   * full file system causes ENOSPC here instead of a bus error later.
   * @throws PlatformError EEXIST, ENOSPC, ...
   */
  createMapped(path: string, length: number, options?: { sparse?: boolean }): MappedFile;
  /**
   * Opens a file. 'r': an existing one for reading; 'r+': an existing one for reading and writing; 'w+': creates it or
   * removes its contents; 'wx+': creates it, and fails with EEXIST when it exists. @throws PlatformError
   */
  open(path: string, mode: 'r' | 'r+' | 'w+' | 'wx+'): OpenFile;
  exists(path: string): boolean;
  /** Whether the path exists, and this process may write to it. Without this method, every existing path counts as writable. */
  isWritable?(path: string): boolean;
  /** undefined when nothing exists at the path. */
  stat(path: string): FileStat | undefined;
  /** Names of the entries of a directory, sorted. @throws PlatformError ENOENT, ENOTDIR */
  list(directory: string): string[];
  makeDirectories(path: string): void;
  /** Removes one file. Does nothing when it does not exist. */
  remove(path: string): void;
  /** Removes a directory with everything in it. Does nothing when it does not exist. */
  removeTree(path: string): void;
  rename(from: string, to: string): void;
  readWhole(path: string): Uint8Array;
  writeWhole(path: string, content: Uint8Array): void;
  /** Appends to a file, which is created if it is missing. Concurrent appends do not overlap. */
  append(path: string, content: Uint8Array): void;
  /** Syncs the entries of a directory, so that files created, renamed or removed in it survive a power failure. */
  syncDirectory(path: string): void;
  /** Number of bytes that an ordinary process can still use on the file system of an existing path. */
  usableSpace(path: string): number;
  /** Size in bytes of the file system of an existing path. */
  totalSpace(path: string): number;
}

export interface FileStat {
  readonly kind: 'file' | 'directory' | 'other';
  readonly length: number;
  readonly modifiedMs: number;
}

/** Reads and writes one file at given positions. Positions and lengths are in bytes. */
export interface OpenFile {
  readonly path: string;
  /**
   * Reads into `target` at `offset`. Returns the number of bytes, which is smaller than `length` only at the end of the
   * file.
   */
  read(target: Uint8Array, offset: number, length: number, position: number): number;
  /** Writes all `length` bytes. @throws PlatformError ENOSPC, EIO, ... */
  write(source: Uint8Array, offset: number, length: number, position: number): void;
  length(): number;
  truncate(length: number): void;
  /** Allocates space for a range. @throws PlatformError ENOSPC */
  allocate(position: number, length: number): void;
  /** Syncs the file to the device: only its data (fdatasync) when `metadata` is false, otherwise everything (fsync). */
  sync(metadata: boolean): void;
  /**
   * Starts a sync like `sync`, and returns at once. It covers all data written before; data written until it has ended
   * may or may not reach the device. Only one sync can be in progress for an open file. On systems without asynchronous
   * syncs, it has ended when the call returns.
   * @throws PlatformError EBUSY when one is in progress, EIO, ...
   */
  beginSync(metadata: boolean): void;
  /**
   * Whether the latest sync started by `beginSync` is in progress.
   * @throws PlatformError EIO, ..., once, when it has failed. The data that it covered may then be lost, even if a
   *   later sync succeeds.
   */
  isSyncing(): boolean;
  /**
   * Locks the file until this object is closed or its process ends, for whatever reason. The lock also holds between
   * containers. Others can still read and write the file. Returns false when the file is already locked, or the file
   * system does not support locks.
   */
  tryLock(): boolean;
  /** Closes the file. The result of a sync that is in progress is not reported. */
  close(): void;
}

export interface Network {
  /** Starts to look up the addresses of a host name or of a numeric host. */
  lookUp(host: string): NameLookUp;
  /**
   * The source address, with port 0, of datagrams that an unbound socket sends to `to`; undefined when there is no
   * route.
   */
  sourceTowards(to: SocketAddress): SocketAddress | undefined;
  interfaces(): NetworkInterface[];
  /** @throws PlatformError EADDRINUSE, EADDRNOTAVAIL, EACCES, ..., naming the address */
  openUdp(options: UdpSocketOptions): UdpSocket;
  /**
   * Sends one datagram from a socket of another thread of this process, which must not close it meanwhile. Returns
   * whether the system accepted it.
   * @param family the address family of the socket
   */
  sendFrom(
    descriptor: number,
    family: 4 | 6,
    memory: Memory,
    offset: number,
    length: number,
    to: SocketAddress,
  ): boolean;
  createPoller(): SocketPoller;
  /** Creates `slots` buffers of `slotLength` bytes each for receiving datagrams. */
  createReceiveBatch(slots: number, slotLength: number): ReceiveBatch;
}

/** A name lookup, which may take many seconds. To cancel it, just drop the object. */
export interface NameLookUp {
  /**
   * The addresses, with port 0, in the system's order of preference; an empty array when the name is unknown, undefined
   * while the lookup is in progress. The address of a numeric host is available at once.
   */
  addresses(): readonly SocketAddress[] | undefined;
}

/** One address of a network interface. */
export interface NetworkInterface {
  readonly name: string;
  readonly index: number;
  /** The address; its port is 0. */
  readonly address: SocketAddress;
  readonly prefixLength: number;
  readonly isUp: boolean;
  readonly isLoopback: boolean;
  readonly supportsMulticast: boolean;
}

export interface UdpSocketOptions {
  /** The address to bind to. With port 0, the system chooses a port. */
  readonly bind: SocketAddress;
  /** Lets several sockets have one port, as for multicast: SO_REUSEADDR, and SO_REUSEPORT on macOS; false by default. */
  readonly reuseAddress?: boolean;
  /** A group to join on `multicastInterface`. */
  readonly multicastGroup?: SocketAddress;
  /** The interface for sending multicast and for joining groups. */
  readonly multicastInterface?: NetworkInterface;
  /** TTL of multicast datagrams; 0 for the system's default. */
  readonly multicastTtl?: number;
  /** The type-of-service byte (IPv4) or traffic class (IPv6) of sent datagrams; 0 by default. */
  readonly typeOfService?: number;
  /** Whether members on this host also receive the multicast that it sends; true by default. */
  readonly multicastLoopback?: boolean;
  /** Lengths of the socket buffers (SO_RCVBUF, SO_SNDBUF) in bytes; 0 or undefined for the system's default. */
  readonly receiveBufferLength?: number;
  readonly sendBufferLength?: number;
}

/** A non-blocking UDP socket. */
export interface UdpSocket {
  /** The number by which other threads of the process can send from the socket (`Network.sendFrom`). */
  readonly descriptor: number;
  /** The address with the port that was chosen. */
  readonly localAddress: SocketAddress;
  /** Actual lengths of the socket buffers in bytes. On Linux this is half of what getsockopt returns. */
  readonly receiveBufferLength: number;
  readonly sendBufferLength: number;
  /**
   * Sends one datagram. Returns false when the system does not accept it at the moment, because a buffer is full or an
   * earlier datagram was refused. @throws PlatformError
   */
  send(memory: Memory, offset: number, length: number, to: SocketAddress): boolean;
  /**
   * Sends several datagrams from one block of memory: the i-th of `count` has `lengths[i]` bytes at `offsets[i]`.
   * Returns how many of them, counted from the first, the system accepted.
   * @throws PlatformError
   */
  sendBatch(memory: Memory, offsets: Float64Array, lengths: Int32Array, count: number, to: SocketAddress): number;
  /**
   * Receives datagrams into `batch`, starting with its first slot. Returns their number, 0 when there is none. Never
   * blocks.
   */
  receive(batch: ReceiveBatch): number;
  /**
   * Lets the system put consecutive datagrams of a sender into one slot, where it supports that (UDP GRO). From now on,
   * `receive` needs slots of 64 KiB and may return more datagrams than slots; `ReceiveBatch.offsets` locates them.
   */
  enableCoalescing?(): void;
  /**
   * Restricts the socket to one peer: it only exchanges datagrams with that. Returns false when there is no route to
   * the peer; the socket is then not connected.
   */
  connect(peer: SocketAddress): boolean;
  /**
   * Whether, since the last call, the peer's system has reported that no socket uses the port. Works only for a
   * connected socket.
   */
  takeRefusal(): boolean;
  joinGroup(group: SocketAddress, on: NetworkInterface): void;
  leaveGroup(group: SocketAddress, on: NetworkInterface): void;
  close(): void;
}

/**
 * Buffers for received datagrams. The i-th datagram of the last `receive` is at `i * slotLength` of `memory` and has
 * `lengths[i]` bytes.
 */
export interface ReceiveBatch {
  readonly memory: Memory;
  readonly slots: number;
  readonly slotLength: number;
  readonly lengths: Int32Array;
  /**
   * The offset of each datagram, on platforms with `UdpSocket.enableCoalescing`. Coalesced datagrams may be unaligned, and
   * receiving them may replace this array and `lengths` with longer ones.
   */
  readonly offsets?: Int32Array;
  /** The sender of the i-th datagram. Returns the same object for an address that was seen recently. */
  source(index: number): SocketAddress;
}

/** Waits until any of several sockets has a datagram. */
export interface SocketPoller {
  add(socket: UdpSocket): void;
  remove(socket: UdpSocket): void;
  /**
   * Waits for at most `timeoutNs`; 0 returns at once. Returns the number of readable sockets, which `isReadable` then
   * identifies. Like `Platform.park`, returns early when a sync ends.
   */
  wait(timeoutNs: number): number;
  isReadable(socket: UdpSocket): boolean;
  /** Lists the sockets that the last wait has found, which may have been removed since. Stop at the first `undefined`. */
  readableAt?(index: number): UdpSocket | undefined;
  /**
   * Waits without blocking the event loop: calls back once, at the latest when `wait` would return early. It replaces an earlier
   * callback. Returns false if it cannot promise that now.
   */
  notify?(callback: () => void): boolean;
  /** @internal Whether the event loop itself waits for `notify`, so that it costs no thread switch. */
  readonly notifiesDirectly?: boolean;
  close(): void;
}

export interface Processes {
  readonly pid: number;
  /**
   * Identifies the time since the machine was last started. A change means that the whole machine has restarted, not
   * only a process. Empty when the system does not provide it.
   */
  readonly bootId: string;
  /** Whether a process with this id is running on this machine. */
  isAlive(pid: number): boolean;
}

export interface RandomSource {
  /** A uniformly distributed signed 32-bit integer. */
  nextInt32(): number;
  /** A uniformly distributed number in [0, 1). */
  nextDouble(): number;
  fill(target: Uint8Array): void;
}

/** SHA-256, X25519 and AES-256-GCM. Keys have 32 bytes and must not be modified, nonces have 12, and tags 16. */
export interface Cryptography {
  sha256(data: Uint8Array): Uint8Array;
  hmac(key: Uint8Array, data: Uint8Array): Uint8Array;
  /** Compares in constant time. */
  areEqual(a: Uint8Array, b: Uint8Array): boolean;
  keyPair(secret: Uint8Array): KeyPair;
  /** Returns the ciphertext, followed by the tag. */
  encrypt(key: Uint8Array, nonce: Uint8Array, associated: Uint8Array, plain: Uint8Array): Uint8Array;
  /** Returns undefined if the tag is wrong. */
  decrypt(key: Uint8Array, nonce: Uint8Array, associated: Uint8Array, sealed: Uint8Array): Uint8Array | undefined;
  /** Like `encrypt` without associated data, for hot paths. The two ranges start at the same byte, or do not overlap. */
  seal(key: Uint8Array, nonce: Uint8Array, from: Memory, offset: number, length: number, to: Memory, at: number): void;
  /** Decrypts `length` bytes in place. Returns false if the tag after them is wrong; they must not be used then. */
  open(key: Uint8Array, nonce: Uint8Array, memory: Memory, offset: number, length: number): boolean;
}

export interface KeyPair {
  readonly publicKey: Uint8Array;
  /** Returns the shared secret; undefined if the other public key is invalid. */
  agree(publicKey: Uint8Array): Uint8Array | undefined;
}

export interface Environment {
  /**
   * The value of an environment variable, or of the command line option that replaces it; undefined when it is not set.
   */
  get(name: string): string | undefined;
  /** The source of a variable's value, for error messages: its own name, '-Daeron.dir', or a properties file. */
  originOf(name: string): string;
  readonly userName: string;
  readonly hostName: string;
  /** The name of the file that the process runs, without directory and extension; undefined if there is none. */
  readonly programName?: string | undefined;
  readonly temporaryDirectory: string;
  /** A directory in memory that can contain `aeron-<user>`: '/dev/shm' on Linux, undefined on other systems. */
  readonly sharedMemoryDirectory: string | undefined;
  readonly currentDirectory: string;
  /** Writes a line to the standard output of the process. */
  print(text: string): void;
  /**
   * Warns the user that the program's code or options should be changed. Call it only once for each kind of warning,
   * since it writes to the terminal.
   */
  warn(text: string): void;
}

/** Schedules callbacks on the caller's event loop, for programs that do not run Aeron in a thread of its own. */
export interface Scheduler {
  /** Calls back after all callbacks that are already queued. */
  soon(callback: () => void): ScheduledCall;
  /** Calls back after `delayMs`. This does not keep the process alive unless `keepAlive` is set. */
  after(delayMs: number, callback: () => void, options?: { keepAlive?: boolean }): ScheduledCall;
}

export interface ScheduledCall {
  cancel(): void;
}
