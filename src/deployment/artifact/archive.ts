import { createHash, type Hash } from 'node:crypto';
import { createWriteStream, readFileSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { type TarEntry, tarOf } from '../../operations/internal.ts';
import { ancestorsOf } from './package-json.ts';

/** The type flags of tar, as the hash has them. */
const FLAGS = { file: '0', symlink: '2', directory: '5' } as const;
const CHUNK_LENGTH = 1024 * 1024;

/** A file of this machine, or a relative link. */
export type Entry = { readonly file: string; readonly isExecutable?: boolean } | { readonly link: string };

interface Member {
  readonly type: keyof typeof FLAGS;
  readonly mode: number;
  readonly link?: string;
  readonly content?: Buffer;
}

/**
 * Writes a .tar.gz that everyone can read once it is unpacked. Returns a hash of the paths, modes and contents.
 * The system's tar would add owners, modes and extended attributes, with flags that differ by system.
 */
export async function writeArchive(
  entries: ReadonlyMap<string, Entry>,
  file: string,
  signal?: AbortSignal,
): Promise<string> {
  const hash = createHash('sha256');
  const gzip = createGzip({ level: 1, chunkSize: CHUNK_LENGTH });
  await pipeline(tarOf(tarEntriesOf(entries, hash)), gzip, createWriteStream(file), { signal });
  return hash.digest('hex');
}

function* tarEntriesOf(entries: ReadonlyMap<string, Entry>, hash: Hash): Generator<TarEntry> {
  const paths = new Set([...entries.keys()].flatMap(ancestorsOf));
  paths.delete('.');
  // With a fixed time, web servers would give a changed file of the same length the same ETag.
  const mtime = new Date();
  for (const name of [...paths].sort()) {
    const { type, mode, link = '', content = Buffer.alloc(0) } = memberOf(entries.get(name));
    hash.update(JSON.stringify([name, FLAGS[type], mode, link, content.length])).update(content);
    yield { header: { name, type, mode, mtime, linkname: link, size: content.length }, body: [content] };
  }
}

function memberOf(entry: Entry | undefined): Member {
  if (entry === undefined) {
    return { type: 'directory', mode: 0o755 };
  }
  return 'link' in entry
    ? { type: 'symlink', mode: 0o777, link: entry.link }
    : { type: 'file', mode: entry.isExecutable ? 0o755 : 0o644, content: readFileSync(entry.file) };
}
