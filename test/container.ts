import { spawnSync } from 'node:child_process';
import { Child } from './interop/child.ts';

const NAMESPACES = ['--map-root-user', '--mount'];
const AS_NOBODY = 'unshare --map-user=65534 --map-group=65534';

/** The reason to skip a test that needs `startInContainer`. In CI, such a test fails instead. */
export const WITHOUT_CONTAINERS =
  !process.env['CI'] &&
  spawnSync('unshare', [...NAMESPACES, 'sh', '-c', `${AS_NOBODY} true`]).status !== 0 &&
  'needs Linux with user namespaces';

/**
 * Starts Node.js as in a container: without root, without any program on the PATH, and with its own /dev/shm.
 * @param shm the mount options of that file system; Docker's default is 'size=64m'
 */
export function startInContainer(shm: string, args: readonly string[], environment: NodeJS.ProcessEnv = {}): Child {
  const script = `mount -t tmpfs -o ${shm} shm /dev/shm && exec ${AS_NOBODY} env PATH=/nonexistent "$@"`;
  const words = [...NAMESPACES, 'sh', '-c', script, 'sh', process.execPath, ...args];
  return new Child(args.join(' '), 'unshare', words, { AERON_DIR: undefined, ...environment });
}
