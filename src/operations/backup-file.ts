import {
  closeSync,
  createReadStream,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  statSync,
  writeSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { AeronError, messageOf, withSlashes } from '../agrona/internal.ts';

/*
 * A backup as one file is its directory in a tar archive, compressed by gzip, whose checksum finds any damage. Each file
 * has a header of one block, with numbers in octal, and is padded to whole blocks. Two empty blocks end the archive.
 *
 *     0      100    108   116   124      136    148        156    157    257      512
 *     | name | mode | uid | gid | length | time | checksum | type | link | format |
 */
const BLOCK_LENGTH = 512;
const NAME_LENGTH = 100;
const LENGTH_OFFSET = 124;
const CHECKSUM_OFFSET = 148;
const TYPE_OFFSET = 156;
const FORMAT_OFFSET = 257;
const CHUNK_LENGTH = 256 * 1024;
const ZEROS = Buffer.alloc(CHUNK_LENGTH);
/** The paths in a backup. No other path is written, so none leads out of the directory. */
const PATH = /^((archive|cluster|releases)\/)?\w[\w.-]*$/;

/** Writes the directory of a backup to a stream, and ends the stream. */
export async function pack(directory: string, to: Writable, signal?: AbortSignal): Promise<void> {
  await pipeline(blocksOf(directory), createGzip({ level: 1 }), to, { signal });
}

async function* blocksOf(directory: string): AsyncGenerator<Buffer> {
  for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort()) {
    const stats = statSync(join(directory, name));
    if (stats.isFile()) {
      yield headerOf(withSlashes(name), stats.size, stats.mtimeMs);
      yield* createReadStream(join(directory, name), { highWaterMark: CHUNK_LENGTH });
      yield ZEROS.subarray(0, paddingAfter(stats.size));
    }
  }
  yield ZEROS.subarray(0, 2 * BLOCK_LENGTH);
}

function headerOf(name: string, length: number, timeMs: number): Buffer {
  const octal = (value: number, width: number) => `${value.toString(8).padStart(width - 1, '0')}\0`;
  const header = Buffer.alloc(BLOCK_LENGTH);
  header.write(name);
  const numbers = [octal(0o600, 8), octal(0, 8), octal(0, 8), octal(length, 12), octal(Math.floor(timeMs / 1000), 12)];
  header.write(`${numbers.join('')}${' '.repeat(8)}0`, NAME_LENGTH);
  header.write(['ustar', '00'].join('\0'), FORMAT_OFFSET);
  const checksum = header.reduce((sum, byte) => sum + byte);
  header.write(octal(checksum, 7), CHECKSUM_OFFSET);
  return header;
}

/**
 * Reads a stream of `pack` into an empty directory.
 * @param name the name of the stream, for errors
 * @throws AeronError RESTORE_REFUSED when it is no backup, is damaged, or ends in the middle; errors of the file system
 */
export async function unpack(from: Readable, name: string, directory: string): Promise<void> {
  const refusal = (why: string) =>
    new AeronError(
      'RESTORE_REFUSED',
      `${name} is not a whole backup of \`aeron backup --file\` (${why}): copy it again, or use another one`,
    );
  const extract = async (source: AsyncIterable<Buffer>) => {
    const read = readerOf(source, () => refusal('it ends in the middle'));
    for (let header = await read(BLOCK_LENGTH); header[0] !== 0; header = await read(BLOCK_LENGTH)) {
      const path = header.toString('utf8', 0, NAME_LENGTH).replace(/\0.*/s, '');
      const length = Number.parseInt(header.toString('latin1', LENGTH_OFFSET, LENGTH_OFFSET + 12), 8);
      if (!PATH.test(path) || !(length >= 0) || header.toString('latin1', TYPE_OFFSET, TYPE_OFFSET + 1) !== '0') {
        throw refusal(`it has an entry ${JSON.stringify(path)}`);
      }
      await writeSparse(join(directory, path), length, read);
      await read(paddingAfter(length));
    }
    for await (const _ of source) {
      // The checksum follows.
    }
  };
  try {
    await pipeline(from, createGunzip({ chunkSize: CHUNK_LENGTH }), extract);
  } catch (error) {
    throw (error as NodeJS.ErrnoException).code?.startsWith('Z_') ? refusal(messageOf(error)) : error;
  }
}

/** Most of a segment file is empty, and takes no space. */
async function writeSparse(path: string, length: number, read: (length: number) => Promise<Buffer>): Promise<void> {
  mkdirSync(dirname(path), { recursive: true });
  const descriptor = openSync(path, 'wx');
  try {
    ftruncateSync(descriptor, length);
    for (let position = 0; position < length; position += CHUNK_LENGTH) {
      const bytes = await read(Math.min(CHUNK_LENGTH, length - position));
      let written = bytes.equals(ZEROS) ? bytes.length : 0;
      while (written < bytes.length) {
        written += writeSync(descriptor, bytes, written, bytes.length - written, position + written);
      }
    }
  } finally {
    closeSync(descriptor);
  }
}

/** Returns a function that reads exactly `length` bytes. */
function readerOf(source: AsyncIterable<Buffer>, ended: () => Error): (length: number) => Promise<Buffer> {
  const chunks = source[Symbol.asyncIterator]();
  let rest: Buffer = Buffer.alloc(0);
  return async (length) => {
    while (rest.length < length) {
      const { done, value } = await chunks.next();
      if (done === true) {
        throw ended();
      }
      rest = Buffer.concat([rest, value]);
    }
    const bytes = rest.subarray(0, length);
    rest = rest.subarray(length);
    return bytes;
  };
}

function paddingAfter(length: number): number {
  return -length & (BLOCK_LENGTH - 1);
}
