import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { MIB, parseSize } from '../agrona/internal.ts';
import { unguarded } from '../platform/guard/mod.ts';

export const MEMORY_LIMIT_VARIABLE = 'AERON_MEMORY_LIMIT';

/** The memory of a member without data, besides the heap of its service: code, other threads and term buffers. */
export const BASE_LENGTH: number = 96 * MIB;

/** Returns undefined for a file that cannot be read. */
type ReadText = (path: string) => string | undefined;

/**
 * Returns the limit of this process in bytes: the stated one, or else the lowest of its container and all control groups around
 * it, such as a systemd slice. Returns undefined if it may use the whole machine.
 * @param smallest a lower limit is not enforced, or this process could not run
 */
export function findMemoryLimit(
  stated: string | undefined = unguarded(() => process.env[MEMORY_LIMIT_VARIABLE]),
  read: ReadText = readText,
  smallest: number = BASE_LENGTH,
): number | undefined {
  const found = (): number[] => [process.constrainedMemory(), ...limitFiles(read).map((path) => Number(read(path)))];
  const limit = parseMemoryLimit(stated) ?? Math.min(...found().filter((each) => each > smallest));
  return limit < totalmem() ? limit : undefined;
}

/** Returns undefined unless the text is a size within which a member can run. */
export function parseMemoryLimit(text: string | undefined): number | undefined {
  try {
    const limit = parseSize(text ?? '0');
    return limit > BASE_LENGTH ? limit : undefined;
  } catch {
    return undefined;
  }
}

/** Node.js reads only those of the innermost group. */
function limitFiles(read: ReadText): string[] {
  return (read('/proc/self/cgroup') ?? '').split('\n').flatMap((line) => {
    const [, controllers, group = ''] = /^\d+:([^:]*):(\/.*)$/.exec(line) ?? [];
    const isVersion2 = controllers === '';
    if (!isVersion2 && !controllers?.split(',').includes('memory')) {
      return [];
    }
    const [root, file] = isVersion2
      ? ['/sys/fs/cgroup', 'memory.max']
      : ['/sys/fs/cgroup/memory', 'memory.limit_in_bytes'];
    const names = [root, ...group.split('/').filter(Boolean)];
    return names.map((_, i) => [...names.slice(0, i + 1), file].join('/'));
  });
}

function readText(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}
