import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';

/**
 * Converts the URL or path of a module to a URL that other threads can import. Relative paths are resolved
 * against the working directory.
 */
export function moduleUrl(module: string | URL): string {
  const location = String(module);
  // `file://${path}` is not the URL of a path that has a '#', '?' or '%'.
  const path = location.replace(/^file:\/\//, '');
  // A single letter is a drive.
  const isUrl = /^[a-z][a-z\d+.-]+:/i.test(location);
  return isUrl && !existsSync(path) ? location : pathToFileURL(path).href;
}
