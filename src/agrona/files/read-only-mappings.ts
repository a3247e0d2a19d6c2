import { derivedPlatform, type FileSystem, type Platform } from '../../platform/mod.ts';

/**
 * Returns a platform that maps files without write access, so that a tool works on a read-only mount and on another user's
 * files. Writing to such a mapping is a segmentation fault.
 */
export function withReadOnlyMappings(platform: Platform): Platform {
  const map: FileSystem['map'] = (path, options) => platform.files.map(path, { ...options, readOnly: true });
  const files = new Proxy(platform.files, {
    get(target, name) {
      const value: unknown = name === 'map' ? map : Reflect.get(target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
  return derivedPlatform(platform, { files });
}
