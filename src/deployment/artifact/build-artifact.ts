import { constants, copyFileSync, mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { failure } from '../program.ts';
import { type Entry, writeArchive } from './archive.ts';
import { type Contents, contentsOf } from './contents.ts';
import { describeMember } from './describe-member.ts';
import { layOut } from './layout.ts';
import { LoadCheck } from './load-check.ts';
import { MANIFEST, type Manifest } from './manifest.ts';
import type { ArtifactOptions } from './options.ts';
import { findProductionPackages } from './production-packages.ts';
import { selectFiles } from './selection.ts';

const PLACEHOLDER = 'build/.empty';

export interface Artifact {
  /** The path of a .tar.gz, which is also the context of the image. */
  readonly archive: string;
  /** Hexadecimal. Times, owners and the path of the project do not count. */
  readonly hash: string;
}

/**
 * Packs the build with its production packages, after checking that each process can be loaded from them.
 * @throws AeronError DEPLOYMENT_FAILED
 */
export async function buildArtifact(options: ArtifactOptions): Promise<Artifact> {
  try {
    return await build({ ...options, root: realpathSync(options.root), directory: realpathSync(options.directory) });
  } catch (cause) {
    options.signal?.throwIfAborted();
    throw cause instanceof Error && 'syscall' in cause
      ? failure(`cannot build the artifact: ${cause.message}`, { cause })
      : cause;
  }
}

async function build(options: ArtifactOptions): Promise<Artifact> {
  const { directory, signal } = options;
  const project = await findProductionPackages(options);
  const selection = await selectFiles(project, options);
  const contents = contentsOf(project, selection, layOut(project), options);
  const { shipped, staged } = contents;
  const folder = join(directory, 'staged');
  stage(staged, folder);
  const manifest = join(folder, MANIFEST);
  writeFileSync(manifest, `${JSON.stringify(await checkProcesses(folder, contents, options))}\n`);
  shipped.set(MANIFEST, { file: manifest });
  // The Dockerfile copies build/, which a project that runs its source may not have.
  if (!shipped.keys().some((path) => path.startsWith('build/'))) {
    mkdirSync(join(folder, 'build'), { recursive: true });
    writeFileSync(join(folder, PLACEHOLDER), '');
    shipped.set(PLACEHOLDER, { file: PLACEHOLDER });
  }
  // The copies that were checked are shipped, even if a compiler has changed build/ since.
  for (const [path, entry] of shipped) {
    shipped.set(path, 'file' in entry ? { ...entry, file: join(folder, path) } : entry);
  }
  const archive = join(directory, 'artifact.tar.gz');
  return { archive, hash: await writeArchive(shipped, archive, signal) };
}

function stage(entries: ReadonlyMap<string, Entry>, folder: string): void {
  for (const parent of new Set([...entries.keys()].map(dirname))) {
    mkdirSync(join(folder, parent), { recursive: true });
  }
  for (const [path, entry] of entries) {
    if ('link' in entry) {
      symlinkSync(entry.link, join(folder, path));
    } else {
      copyFileSync(entry.file, join(folder, path), constants.COPYFILE_FICLONE);
    }
  }
}

async function checkProcesses(folder: string, contents: Contents, options: ArtifactOptions): Promise<Manifest> {
  const loadCheck = new LoadCheck(folder, contents, options);
  let manifest: Manifest = { release: undefined, isKit: false };
  try {
    for (const [name, command] of Object.entries(options.commands)) {
      const usage = await loadCheck.check(name, command);
      if (name === 'member') {
        manifest = describeMember(usage, folder, contents.own, options.report);
      }
    }
    return manifest;
  } finally {
    loadCheck.close();
  }
}
