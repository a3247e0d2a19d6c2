import type { Platform } from '../../platform/mod.ts';

/** What `serve` notes in the directory of a member, so that tools can replay its log. The member itself never reads it. */
export interface ServiceNote {
  readonly name: string;
  /** The file URL of the module that exports the definition; undefined if `serve` was given none. */
  readonly module: string | undefined;
  readonly determinismGuard: boolean;
}

const fileIn = (directory: string) => `${directory}/service.json`;

export function writeServiceNote(directory: string, note: ServiceNote, { files }: Platform): void {
  files.writeWhole(fileIn(directory), new TextEncoder().encode(`${JSON.stringify(note, undefined, 2)}\n`));
}

/** Returns undefined if the file is missing or damaged. A module that is not a file is ignored, because a URL can contain code. */
export function readServiceNote(directory: string, { files }: Platform): ServiceNote | undefined {
  try {
    const { name, module, determinismGuard } = JSON.parse(new TextDecoder().decode(files.readWhole(fileIn(directory))));
    const isFile = typeof module === 'string' && module.startsWith('file:');
    return typeof name === 'string'
      ? { name, module: isFile ? module : undefined, determinismGuard: determinismGuard !== false }
      : undefined;
  } catch {
    return undefined;
  }
}
