import type { Platform } from '../../platform/mod.ts';
import { absolutePath } from '../absolute-path.ts';

/**
 * Writes a link file to the directory of a component: one line of text with the directory of its mark file. If the mark
 * file is in the directory of the component itself, there is no link file.
 *
 * Upstream: `MarkFile.ensureMarkFileLink`.
 *
 * @throws PlatformError
 */
export function ensureMarkFileLink(
  platform: Platform,
  directory: string,
  markFileDir: string,
  linkFilename: string,
): void {
  const from = absolutePath(platform, directory);
  const to = absolutePath(platform, markFileDir);
  const link = `${from}/${linkFilename}`;
  if (from === to) {
    platform.files.remove(link);
  } else if (resolveMarkFileDir(platform, from, linkFilename) !== to) {
    platform.files.writeWhole(link, new TextEncoder().encode(to));
  }
}

/**
 * Returns the directory of a component's mark file: that in the link file, or the component's own.
 * @throws PlatformError
 */
export function resolveMarkFileDir(platform: Platform, directory: string, linkFilename: string): string {
  const link = `${directory}/${linkFilename}`;
  if (!platform.files.exists(link)) {
    return directory;
  }
  return new TextDecoder().decode(platform.files.readWhole(link)).trim();
}
