import { pathOfUrl } from '../../../agrona/internal.ts';
import type { FileSystem } from '../../../platform/mod.ts';
import { type AnyService, versionsOf } from '../../definition/mod.ts';
import { hashOf } from '../../encoding/mod.ts';
import { hashOfDefinition } from './definition-hash.ts';

const RELATIVE_REFERENCE = /(?:\bfrom|\bimport|\brequire|\bURL)\s*\(?\s*["'`](\.\.?\/[^"'`\n%]+)["'`]/g;
const MAX_FILES = 2000;
/** A longer file counts by its length and its time of modification. */
const MAX_READ_LENGTH = 16 * 1024 * 1024;
const OWN_DIRECTORY = import.meta.url.replace(/(code\/definition\/)?[^/]*$/, '');

/** Hashes of the code that a thread has loaded, by a name for messages. */
export type LoadedCode = ReadonlyMap<string, number>;

/**
 * Hashes a definition, its module, and the files to which that refers by relative paths. Digests show that a copy has the state of
 * its member, but not that it has the same queries and migrations. This does, except for packages and computed paths.
 */
export function loadedCode(service: AnyService, module: string, files: FileSystem): LoadedCode {
  const code = new Map<string, number>();
  const urls = new Set(module.startsWith('file:') ? [module] : []);
  for (const url of urls) {
    const path = pathOfUrl(url);
    const content = code.size < MAX_FILES ? attempt(() => contentOf(path, files)) : undefined;
    if (content !== undefined) {
      code.set(path, hashOf(content, 0));
    }
    if (content instanceof Uint8Array && /\.[cm]?[jt]sx?$/.test(path)) {
      for (const [, reference] of new TextDecoder().decode(content).matchAll(RELATIVE_REFERENCE)) {
        const { href } = new URL(reference!, url);
        if (!href.startsWith(OWN_DIRECTORY)) {
          urls.add(href);
        }
      }
    }
  }
  for (const version of versionsOf(service)) {
    code.set(`the definition of version ${version.version}`, hashOfDefinition(version));
    code.set(`the initial state of version ${version.version}`, attempt(() => hashOf(version.state(), 0)) ?? 0);
  }
  return code;
}

function contentOf(path: string, files: FileSystem): Uint8Array | number[] | undefined {
  const stat = files.stat(path);
  if (stat?.kind !== 'file') {
    return undefined;
  }
  return stat.length > MAX_READ_LENGTH ? [stat.length, stat.modifiedMs] : files.readWhole(path);
}

/** If the service needs what has failed, its own start reports that better. */
function attempt<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
