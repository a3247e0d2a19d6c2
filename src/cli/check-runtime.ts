import { AeronError } from '../platform/mod.ts';
import { hasUnixTools } from '../platform/traits/mod.ts';

/** The commands that neither use native code nor run a service. */
const PORTABLE: readonly string[] = ['new', 'sbe', 'completion', 'version'];
/** They pack file modes and symbolic links for Linux, and share SSH connections. */
const NEED_UNIX: readonly string[] = ['up', 'restore-cluster'];

/** @throws AeronError NO_NATIVE_PLATFORM if the command cannot run on this system or runtime */
export async function checkRuntime(command: string): Promise<void> {
  const { versions } = process;
  if (NEED_UNIX.includes(command) && !hasUnixTools()) {
    throw new AeronError(
      'NO_NATIVE_PLATFORM',
      'this command needs Linux or macOS; install the project and run it in CI, in WSL (`wsl --install`) or in a Linux container. ' +
        'To change only the code of a running service, use `aeron deploy`',
    );
  }
  if (('bun' in versions || 'deno' in versions) && !PORTABLE.includes(command)) {
    const { requireNode } = await import('../platform/native/internal.ts');
    requireNode('this command', `run \`npx aeron ${command}\` in a shell`);
  }
}
