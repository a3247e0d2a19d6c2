import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { messageOf } from '../../agrona/internal.ts';
import { findServiceSource } from '../../dev/mod.ts';
import { buildRelease } from '../../operations/internal.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { note } from '../output/history-output.ts';
import { releaseText } from '../output/release-output.ts';

/** `aeron build [source]`: writes a release, and prints only its path to standard output. */
export async function build({ flags, words }: CommandLine<{ out: string; name: string }>): Promise<number> {
  if (words.length > 1) {
    throw new UsageError('takes one file, as in: aeron build src/ledger.ts');
  }
  const { out = 'build/releases', name } = flags;
  const { release } = await buildRelease(words[0] ?? findServiceSource(), { name });
  const path = out.endsWith('.release') ? out : join(out, `${release.hash}.release`);
  try {
    mkdirSync(dirname(path), { recursive: true });
    // A member may be starting from this file.
    writeFileSync(`${path}.${process.pid}`, release.bytes);
    renameSync(`${path}.${process.pid}`, path);
  } catch (error) {
    throw new UsageError(`cannot write ${path}: ${messageOf(error)}; choose another place with --out`);
  }
  note(`Built ${releaseText(release)} of '${release.name}', ${Math.ceil(release.bytes.length / 1000)} kB`);
  console.log(path);
  return 0;
}
