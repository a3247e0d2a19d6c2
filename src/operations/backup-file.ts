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
import { createTarDecoder, type ParsedTarEntry } from 'modern-tar';
import { AeronError, messageOf, withSlashes } from '../agrona/internal.ts';
import { type TarEntry, tarOf } from './tar.ts';

/* A backup as one file is its directory in a tar archive, compressed by gzip, whose checksum finds any damage. */

const CHUNK_LENGTH = 256 * 1024;
const ZEROS = Buffer.alloc(CHUNK_LENGTH);
/** The paths in a backup. No other path is written, so none leads out of the directory. */
const PATH = /^((archive|cluster|releases)\/)?\w[\w.-]*$/;

/** Writes the directory of a backup to a stream, and ends the stream. */
export async function pack(directory: string, to: Writable, signal?: AbortSignal): Promise<void> {
  await pipeline(tarOf(entriesOf(directory)), createGzip({ level: 1 }), to, { signal });
}

function* entriesOf(directory: string): Generator<TarEntry> {
  for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort()) {
    const stats = statSync(join(directory, name));
    if (stats.isFile()) {
      const header = { name: withSlashes(name), size: stats.size, mode: 0o600, mtime: stats.mtime };
      yield { header, body: chunksOf(join(directory, name)) };
    }
  }
}

/** Opens the file only when it is read. */
async function* chunksOf(path: string): AsyncGenerator<Buffer> {
  yield* createReadStream(path, { highWaterMark: CHUNK_LENGTH });
}

/**
 * Reads a stream of `pack` into an empty directory.
 * @param name the name of the stream, for errors
 * @throws AeronError RESTORE_REFUSED when it is no backup, is damaged, or ends in the middle; errors of the file system
 */
export async function unpack(from: Readable, name: string, directory: string): Promise<void> {
  const extract = async (entries: AsyncIterable<ParsedTarEntry>) => {
    for await (const { header, body } of entries) {
      if (!PATH.test(header.name) || header.type !== 'file') {
        throw new Error(`it has an entry ${JSON.stringify(header.name)}`);
      }
      await writeSparse(join(directory, header.name), header.size, body);
    }
  };
  try {
    await pipeline(from, createGunzip({ chunkSize: CHUNK_LENGTH }), createTarDecoder({ strict: true }), extract);
  } catch (error) {
    const { code = 'Z_' } = error as NodeJS.ErrnoException;
    if (!code.startsWith('Z_')) {
      throw error;
    }
    throw new AeronError(
      'RESTORE_REFUSED',
      `${name} is not a whole backup of \`aeron backup --file\` (${messageOf(error)}): copy it again, or use another one`,
    );
  }
}

/** Most of a segment file is empty, and takes no space. */
async function writeSparse(path: string, length: number, body: AsyncIterable<Uint8Array>): Promise<void> {
  mkdirSync(dirname(path), { recursive: true });
  const descriptor = openSync(path, 'wx');
  try {
    ftruncateSync(descriptor, length);
    let position = 0;
    for await (const bytes of body) {
      let written = ZEROS.subarray(0, bytes.length).equals(bytes) ? bytes.length : 0;
      while (written < bytes.length) {
        written += writeSync(descriptor, bytes, written, bytes.length - written, position + written);
      }
      position += bytes.length;
    }
  } finally {
    closeSync(descriptor);
  }
}
