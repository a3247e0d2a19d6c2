import { AeronError } from '../mod.ts';
import { darwin } from './darwin.ts';
import { linux } from './linux.ts';
import { assertRuntimeIsSupported } from './runtime.ts';
import type { SystemInterface } from './system-interface.ts';
import { windows } from './windows/windows.ts';

const SYSTEMS: Readonly<Record<string, SystemInterface>> = { linux, darwin, win32: windows };

export const system: SystemInterface = SYSTEMS[process.platform] ?? linux;
export const isWindows: boolean = system === windows;

/**
 * @throws AeronError NO_NATIVE_PLATFORM on a machine whose C interface is none of those in this folder, or whose runtime is too old
 */
export function assertSystemIsSupported(): void {
  const { arch, platform } = process;
  if (!(platform in SYSTEMS) || !['x64', 'arm64'].includes(arch)) {
    throw new AeronError(
      'NO_NATIVE_PLATFORM',
      `drivers, clients and archives need Linux, macOS or Windows on x64 or arm64, and this is ${platform}-${arch}; ` +
        'run this program in a Linux container, or call a gateway with httpClient or socketClient of ' +
        "'aeron-ts/kit/browser'. SBE codecs, mockCluster and simulations also work here",
    );
  }
  assertRuntimeIsSupported();
}
