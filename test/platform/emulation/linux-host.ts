import { createRequire } from 'node:module';
import { constants } from 'node:os';
import { uninterrupted } from '../../../src/platform/native/thread.ts';

/** The real C library below the macOS layer. Addresses are numbers. */
export const ffi = uninterrupted(() =>
  createRequire(`${process.env.AERON_CHECKOUT}/`)(`@koromix/koffi-linux-${process.arch}`),
);
export const library = uninterrupted(() => ffi.load(null));
export const errno = new Int32Array(uninterrupted(() => ffi.view(library.func('uintptr_t __errno_location()')(), 4)));
export const LINUX_ERRNO: Readonly<Record<string, number>> = { ...constants.errno, EHOSTDOWN: 112 };

export const linux = uninterrupted(() => ({
  bind: library.func('int bind(int, void *, uint32_t)'),
  fallocate: library.func('int fallocate(int, int, int64_t, int64_t)'),
  fcntl: library.func('int fcntl(int, int, int)'),
  getpeername: library.func('int getpeername(int, void *, void *)'),
  getsockname: library.func('int getsockname(int, void *, void *)'),
  getsockopt: library.func('int getsockopt(int, int, int, void *, void *)'),
  munmap: library.func('int munmap(uintptr_t, size_t)'),
  setsockopt: library.func('int setsockopt(int, int, int, void *, uint32_t)'),
}));

const copyIn = uninterrupted(() => library.func('uintptr_t memcpy(void *, uintptr_t, size_t)'));
const copyOut = uninterrupted(() => library.func('uintptr_t memcpy(uintptr_t, void *, size_t)'));

/** Copies, because Node.js keeps each view of foreign memory until the event loop runs. */
export function read(address: number | bigint, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  copyIn(bytes, address, length);
  return bytes;
}

export function write(address: number, bytes: Uint8Array | Int32Array): void {
  copyOut(address, bytes, bytes.byteLength);
}

export function pointerAt(address: number | bigint, offset = 0): number {
  return Number(read(Number(address) + offset, 8).readBigUInt64LE());
}

/** Sets errno, and returns what a failed call returns. */
export function failWith(code: string): number {
  errno[0] = LINUX_ERRNO[code]!;
  return -1;
}
