import { constants } from 'node:os';
import { dirname } from 'node:path';
import { PlatformError } from '../mod.ts';
import { libc } from './libc.ts';
import { NativeMemory } from './native-memory.ts';
import { fstatSync, ftruncateSync, statfsSync, writeSync } from './originals.ts';
import { isWindows } from './system.ts';
import { fileError, systemError } from './system-error.ts';

const { EINTR, EINVAL, ENOSPC, ENOSYS, ENOTSUP, EOPNOTSUPP } = constants.errno;
/** The errors of file systems that cannot allocate space ahead, such as NFS before version 4.2. */
const CANNOT_ALLOCATE: readonly number[] = [EINVAL, ENOSYS, ENOTSUP, EOPNOTSUPP];
const ZEROS_LENGTH = 1024 * 1024;
/** At least as long as the structure on any system. */
const STATVFS_LENGTH = 256;

/** The file systems of recent paths. A member asks for the same few a hundred times per second. */
const recent = new Map<string, { readonly totalBlocks: number; readonly blockLength: number }>();
const MAX_RECENT = 16;

/** Number of bytes that an ordinary process can still use on the file system of `path`. */
export function usableSpace(path: string): number {
  const { bavail, blocks } = statfs(path);
  return lengthOf(path, bavail, blocks);
}

/** Size of the file system of `path`, in bytes. */
export function totalSpace(path: string): number {
  const { blocks } = statfs(path);
  return lengthOf(path, blocks, blocks);
}

function statfs(path: string) {
  try {
    return statfsSync(path);
  } catch (error) {
    throw fileError('get the free space of', path, error);
  }
}

/** File systems without any blocks, such as ramfs, do not report their size. */
function lengthOf(path: string, blocks: number, totalBlocks: number): number {
  return totalBlocks === 0 ? Number.MAX_SAFE_INTEGER : blocks * blockLengthOf(path, totalBlocks);
}

/**
 * The block length that the file system's counts refer to. The `bsize` of node:fs is the best length for reading, which
 * differs on some network file systems.
 *
 *     struct statvfs    0        8         16 ...
 *                       +--------+---------+---
 *                       | bsize  | frsize  | blocks ...
 */
function blockLengthOf(path: string, totalBlocks: number): number {
  const known = recent.get(path);
  if (known?.totalBlocks === totalBlocks) {
    return known.blockLength;
  }
  const blockLength = isWindows ? statfs(path).bsize : fragmentLengthOf(path);
  if (recent.size >= MAX_RECENT) {
    recent.clear();
  }
  recent.set(path, { totalBlocks, blockLength });
  return blockLength;
}

function fragmentLengthOf(path: string): number {
  const memory = new NativeMemory(STATVFS_LENGTH);
  if (libc().statvfs(path, memory.address) !== 0) {
    throw systemError('get the free space of', path);
  }
  return Number(new DataView(memory.arrayBuffer).getBigUint64(8, true));
}

/**
 * Allocates space on the device for a range of an open file, so that writing to it cannot fail for lack of space. A
 * shorter file is extended to the end of the range.
 *
 * Where the file system cannot do that, space is allocated only for the bytes by which the file grows, by writing
 * zeros.
 * @throws PlatformError ENOSPC, whose message says how many bytes are needed and free
 */
export function reserveSpace(fd: number, path: string, position: number, length: number): void {
  const errno = allocate(fd, position, length);
  if (errno === ENOSPC) {
    throw noSpace(path, length);
  }
  if (length > 0 && CANNOT_ALLOCATE.includes(errno)) {
    extend(fd, path, position + length);
  } else if (errno !== 0) {
    throw systemError('reserve', `${length} bytes for ${path}`, errno);
  }
}

function noSpace(path: string, length: number): PlatformError {
  const directory = dirname(path);
  return new PlatformError(
    'ENOSPC',
    'reserve',
    `cannot reserve ${length} bytes for ${path}: only ${usableSpace(directory)} bytes are free in ${directory} (ENOSPC); ` +
      'free space there, enlarge the file system, or use shorter or sparse files',
  );
}

function extend(fd: number, path: string, end: number): void {
  const { size } = fstatSync(fd);
  if (size >= end) {
    return;
  }
  if (end - size > usableSpace(dirname(path))) {
    throw noSpace(path, end - size);
  }
  const zeros = new Uint8Array(ZEROS_LENGTH);
  try {
    for (let position = size; position < end;) {
      position += writeSync(fd, zeros, 0, Math.min(ZEROS_LENGTH, end - position), position);
    }
  } catch (error) {
    ftruncateSync(fd, size);
    throw (error as NodeJS.ErrnoException).code === 'ENOSPC'
      ? noSpace(path, end - size)
      : fileError('extend', path, error);
  }
}

/** Returns 0 or an error number. */
function allocate(fd: number, position: number, length: number): number {
  const { errno, fallocate } = libc();
  if (fallocate === undefined) {
    return preallocate(fd, position, length);
  }
  while (fallocate(fd, 0, position, length) !== 0) {
    if (errno[0] !== EINTR) {
      return errno[0]!;
    }
  }
  return 0;
}

const F_PREALLOCATE = 42;
const F_ALLOCATEALL = 4;
const F_PEOFPOSMODE = 3;
const FSTORE_LENGTH = 32;

/**
 * Allocates space on macOS, which can only add to the physical end of a file. This may allocate more than requested.
 *
 *     struct fstore { u32 flags; i32 posmode; i64 offset; i64 length; i64 bytesalloc }
 */
function preallocate(fd: number, position: number, length: number): number {
  const store = new NativeMemory(FSTORE_LENGTH);
  const view = new DataView(store.arrayBuffer);
  view.setUint32(0, F_ALLOCATEALL, true);
  view.setInt32(4, F_PEOFPOSMODE, true);
  view.setBigInt64(16, BigInt(length), true);
  if (libc().fcntl(fd, F_PREALLOCATE, 'uintptr_t', store.address) === -1) {
    return libc().errno[0]!;
  }
  if (fstatSync(fd).size < position + length) {
    ftruncateSync(fd, position + length);
  }
  return 0;
}
