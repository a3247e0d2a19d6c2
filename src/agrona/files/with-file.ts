import type { FileSystem, OpenFile } from '../../platform/mod.ts';

type Mode = Parameters<FileSystem['open']>[1];

/** Opens a file, and closes it after `use`. @throws PlatformError, and whatever `use` throws */
export function withFile<T>(files: FileSystem, path: string, mode: Mode, use: (file: OpenFile) => T): T {
  const file = files.open(path, mode);
  try {
    return use(file);
  } finally {
    file.close();
  }
}
