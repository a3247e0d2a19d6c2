/// <reference lib="esnext.disposable" preserve="true" />
/**
 * # platform
 *
 * The interface between the stack and the machine. The stack accesses time, sleep, sockets, mapped files, ordinary
 * files, random numbers and process ids only through `Platform`, which has two implementations:
 *
 *     native/      system calls through FFI; the only folder that uses the FFI library
 *     simulated/   virtual time, a faulty network, and disks that lose unsynced data, all from one seed
 *
 * This entry contains the interface and the code that both implementations share. The implementations have entries of
 * their own, so that a program (or a browser tab) loads only the one it uses.
 *
 * @module aeron-ts/platform
 */
export { defaultPlatform, setDefaultPlatform } from './default-platform.ts';
export { derivedPlatform } from './derived-platform.ts';
export { type AeronErrorCode, ERROR_CODES, type KnownErrorCode } from './error-codes.ts';
export { AeronError, AeronEvent, PlatformError } from './errors.ts';
export type {
  Clock,
  Cryptography,
  Doorbell,
  DriverBell,
  Environment,
  FileStat,
  FileSystem,
  KeyPair,
  MappedFile,
  Memory,
  NameLookUp,
  Network,
  NetworkInterface,
  OpenFile,
  Platform,
  Processes,
  RandomSource,
  ReceiveBatch,
  ScheduledCall,
  Scheduler,
  SocketPoller,
  UdpSocket,
  UdpSocketOptions,
} from './platform.ts';
export type { LogLevel, LogLine, LogMethod, ServiceLog, ServiceLogSink } from './service-log.ts';
export { parseIp, SocketAddress } from './socket-address.ts';
export { type NotedDatagram, type SealingKey, StandInNotes } from './stand-in-notes.ts';
