import { createHash, type Hash } from 'node:crypto';
import { createWriteStream, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { ancestorsOf } from './package-json.ts';

/*
 * A tar archive in the pax format. The system's tar would add owners, modes and extended attributes, with flags that differ by system.
 *
 *     0      100    108   116   124      136    148        156    157    257      512
 *     | name | mode | uid | gid | length | time | checksum | type | link | format |
 */
const BLOCK_LENGTH = 512;
const NAME_LENGTH = 100;
const CHECKSUM_OFFSET = 148;
const LINK_OFFSET = 157;
const FORMAT_OFFSET = 257;
const TYPE = { file: '0', link: '2', folder: '5', extension: 'x' } as const;
const CHUNK_LENGTH = 1024 * 1024;

/** A file of this machine, or a relative link. */
export type Entry = { readonly file: string; readonly isExecutable?: boolean } | { readonly link: string };

interface Member {
  readonly type: string;
  readonly mode: number;
  readonly link?: string;
  readonly content?: Buffer;
}

/** Writes a .tar.gz that everyone can read once it is unpacked. Returns a hash of the paths, modes and contents. */
export async function writeArchive(
  entries: ReadonlyMap<string, Entry>,
  file: string,
  signal?: AbortSignal,
): Promise<string> {
  const hash = createHash('sha256');
  const gzip = createGzip({ level: 1, chunkSize: CHUNK_LENGTH });
  await pipeline(chunksOf(entries, hash), gzip, createWriteStream(file), { signal });
  return hash.digest('hex');
}

function* chunksOf(entries: ReadonlyMap<string, Entry>, hash: Hash): Generator<Buffer> {
  const paths = new Set([...entries.keys()].flatMap(ancestorsOf));
  paths.delete('.');
  const blocks: Buffer[] = [];
  let length = 0;
  for (const path of [...paths].sort()) {
    const member = memberOf(entries.get(path));
    const { type, mode, link = '', content = '' } = member;
    hash.update(JSON.stringify([path, type, mode, link, content.length])).update(content);
    if (Math.max(Buffer.byteLength(path), Buffer.byteLength(link)) > NAME_LENGTH) {
      const records = Buffer.from(recordOf('path', path) + (link && recordOf('linkpath', link)));
      blocks.push(...blocksOf(posix.basename(path), { type: TYPE.extension, mode, content: records }));
    }
    blocks.push(...blocksOf(path, member));
    length += content.length;
    if (length >= CHUNK_LENGTH) {
      yield Buffer.concat(blocks.splice(0));
      length = 0;
    }
  }
  yield Buffer.concat([...blocks, Buffer.alloc(2 * BLOCK_LENGTH)]);
}

function memberOf(entry: Entry | undefined): Member {
  if (entry === undefined) {
    return { type: TYPE.folder, mode: 0o755 };
  }
  return 'link' in entry
    ? { type: TYPE.link, mode: 0o777, link: entry.link }
    : { type: TYPE.file, mode: entry.isExecutable ? 0o755 : 0o644, content: readFileSync(entry.file) };
}

function blocksOf(path: string, { type, mode, link = '', content = Buffer.alloc(0) }: Member): Buffer[] {
  const octal = (value: number, width: number): string => `${value.toString(8).padStart(width - 1, '0')}\0`;
  // With a fixed time, web servers would give a changed file of the same length the same ETag.
  const time = Math.floor(Date.now() / 1000);
  const numbers = [octal(mode, 8), octal(0, 8), octal(0, 8), octal(content.length, 12), octal(time, 12)];
  const header = Buffer.alloc(BLOCK_LENGTH);
  header.write(path, 0, NAME_LENGTH);
  header.write(numbers.join('') + ' '.repeat(8) + type, NAME_LENGTH);
  header.write(link, LINK_OFFSET, NAME_LENGTH);
  header.write(['ustar', '00'].join('\0'), FORMAT_OFFSET);
  const checksum = header.reduce((sum, byte) => sum + byte);
  header.write(octal(checksum, 7), CHECKSUM_OFFSET);
  return [header, content, Buffer.alloc(-content.length & (BLOCK_LENGTH - 1))];
}

/** A record starts with its length, which includes its own digits. */
function recordOf(key: string, value: string): string {
  const text = ` ${key}=${value}\n`;
  const length = Buffer.byteLength(text);
  return `${length + `${length + `${length}`.length}`.length}${text}`;
}
