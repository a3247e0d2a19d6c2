/**
 * # platform/native
 *
 * The `Platform` of the machine that Node runs on: Linux, macOS or Windows, x64 or arm64. Plain files, random numbers and timers
 * use Node's own modules; mapped files and sockets use system calls through FFI.
 *
 *     NativePlatform
 *       ├ NativeFileSystem ─ NativeMappedFile (mmap), NativeOpenFile, disk-space (fallocate)
 *       ├ NativeNetwork ──── NativeUdpSocket, NativeReceiveBatch ─ MessageTransfer, MessageHeaders (sendmmsg, recvmmsg)
 *       │                    EpollPoller, NativeSocketPoller (poll), network-interfaces
 *       │                    name-resolution ─ AddressRequest (getaddrinfo_a), names-in-thread
 *       └ NativeClock, NativeProcesses, NativeRandomSource, NativeEnvironment, NativeScheduler, NativeDoorbell
 *
 * `libc.ts` loads the C library, and `system.ts` has each system's numbers. `windows/` provides the same functions with Win32
 * and Winsock, and has what Windows does differently: locks, ACLs and files in use. Everything is loaded on first use.
 *
 *     const platform = nativePlatform();
 *     const socket = platform.network.openUdp({ bind: SocketAddress.of('127.0.0.1', 0) });
 *     const batch = platform.network.createReceiveBatch(16, 2048);
 *     for (let i = 0, count = socket.receive(batch); i < count; i++) {
 *       console.log(batch.source(i).key, batch.lengths[i]);
 *     }
 *
 * @module aeron-ts/platform/native
 */

export type { Platform } from '../mod.ts';
export { nativePlatform } from './internal.ts';
