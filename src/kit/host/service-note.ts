import { pathOfUrl } from '../../agrona/internal.ts';
import { MemberDirectory } from '../../cluster/files/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import { hashOf } from '../encoding/mod.ts';

/** What `serve` notes in the directory of a member, so that tools can replay its log. */
export interface ServiceNote {
  readonly name: string;
  /** The file URL of the module that exports the definition; undefined if `serve` was given none. */
  readonly module: string | undefined;
  readonly determinismGuard: boolean;
  /** Whether it runs without credentials, so that tools must not run code from its log. Undefined in the notes of old releases. */
  readonly isUnsecured?: boolean;
  /** By default, that of the module as it is now. */
  readonly moduleHash?: unknown;
}

export function writeServiceNote(directory: string, note: ServiceNote, platform: Platform): void {
  const text = JSON.stringify(
    { ...note, moduleHash: note.moduleHash ?? hashOfModule(note.module, platform) },
    undefined,
    2,
  );
  const files = new MemberDirectory(platform.files, directory);
  // A restart with the same code needs no free space.
  if (files.read('service.json') !== text) {
    files.replace('service.json', `${text}\n`);
  }
}

/**
 * Returns undefined if the file is missing or damaged. A module that is not a file is ignored, because a URL can contain code.
 * `moduleHash` is what `hashOfModule` returned when the note was written.
 */
export function readServiceNote(directory: string, { files }: Platform): ServiceNote | undefined {
  try {
    const text = new MemberDirectory(files, directory).read('service.json') ?? '{}';
    const { name, module, determinismGuard, moduleHash, isUnsecured } = JSON.parse(text);
    const isFile = typeof module === 'string' && module.startsWith('file:');
    return typeof name === 'string'
      ? {
          name,
          module: isFile ? module : undefined,
          determinismGuard: determinismGuard !== false,
          moduleHash,
          ...(typeof isUnsecured === 'boolean' && { isUnsecured }),
        }
      : undefined;
  } catch {
    return undefined;
  }
}

/** Hashes the file of a module, without those that it imports. Returns undefined if it cannot be read. */
export function hashOfModule(module: string | undefined, { files }: Platform): number | undefined {
  try {
    return module === undefined ? undefined : hashOf(files.readWhole(pathOfUrl(module)), 0) >>> 0;
  } catch {
    return undefined;
  }
}
