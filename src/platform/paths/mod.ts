/**
 * # platform/paths
 *
 * The syntax of paths, for code that also runs without `node:path`. Every system accepts '/' as a separator, so these functions
 * return no other, and callers append names with it. On Windows, absolute paths look like 'C:/data' or '//server/share/data'.
 * Elsewhere, backslashes and colons are ordinary characters.
 */

const IS_WINDOWS: boolean = (globalThis as { process?: { platform: string } }).process?.platform === 'win32';
const VOLUME = /^([a-z]:|\/\/[^/]+\/[^/]+)/i;

/** Replaces the system's separators with '/'. Use it before a path is matched, or stored for other systems. */
export function withSlashes(path: string, isWindows: boolean = IS_WINDOWS): string {
  // Node.js adds the prefix of long paths again.
  return isWindows
    ? path
        .replaceAll('\\', '/')
        .replace(/^\/\/\?\/UNC\//i, '//')
        .replace(/^\/\/\?\/(?=[a-z]:)/i, '')
    : path;
}

/**
 * Returns the path starting at a root, without `.`, `..` and doubled separators.
 * @param base returns the directory of relative paths. It is called only if needed, because the current one may have been deleted.
 */
export function resolvePath(path: string, base: () => string, isWindows: boolean = IS_WINDOWS): string {
  let [volume, rest] = splitVolume(path, isWindows);
  if (!rest.startsWith('/') || (isWindows && volume === '')) {
    const [baseVolume, baseRest] = splitVolume(base(), isWindows);
    volume ||= baseVolume;
    if (!rest.startsWith('/') && volume === baseVolume) {
      rest = `${baseRest}/${rest}`;
    }
  }
  const names: string[] = [];
  for (const name of rest.split('/')) {
    if (name === '..') {
      names.pop();
    } else if (name !== '' && name !== '.') {
      names.push(name);
    }
  }
  return `${volume}/${names.join('/')}`;
}

/** Like `resolvePath`, but keeps `..` where the system follows a symbolic link before it. Windows does not. */
export function anchorPath(path: string, base: () => string, isWindows: boolean = IS_WINDOWS): string {
  if (isWindows) {
    return resolvePath(path, base, true);
  }
  const trimmed = path.replace(/(?<=.)\/+$/, '');
  return trimmed.startsWith('/') ? trimmed : `${base()}/${trimmed}`;
}

/** Returns the directory that contains a path. A root and '.' are their own parents. */
export function parentOf(path: string, isWindows: boolean = IS_WINDOWS): string {
  const [volume, rest] = splitVolume(path, isWindows);
  const end = rest.replace(/(?<=.)\/+$/, '').lastIndexOf('/');
  return volume + (end < 0 ? '.' : rest.slice(0, Math.max(end, 1)));
}

/** Returns the path of a `file:` URL. */
export function pathOfUrl(url: string, isWindows: boolean = IS_WINDOWS): string {
  const { hostname, pathname } = new URL(url);
  const path = decodeURIComponent(pathname);
  if (!isWindows) {
    return path;
  }
  return hostname === '' ? path.replace(/^\/(?=[a-z]:)/i, '') : `//${hostname}${path}`;
}

function splitVolume(path: string, isWindows: boolean): [volume: string, rest: string] {
  const whole = withSlashes(path, isWindows);
  const volume = (isWindows && VOLUME.exec(whole)?.[0]) || '';
  const rest = whole.slice(volume.length);
  // Shells and editors differ in the case of drive letters.
  return volume.startsWith('/') ? [volume, rest || '/'] : [volume.toUpperCase(), rest];
}
