/** Exports for other modules of this package. `mod.ts` has the exports for programs, and is the manual. */

import type { Platform } from '../mod.ts';
import { NativePlatform } from './native-platform.ts';

export { installInterruptSignal, newInterrupter } from './interrupt-signal.ts';
export { placeDoorbell, placeLocalDoorbell } from './native-doorbell.ts';
export { MAX_TIMER_MS } from './native-scheduler.ts';
export { createPrivateFile, makePrivateDirectory, writePrivateFile } from './private-files.ts';
export { type ProcessIdentity, processIdentity } from './process-identity.ts';
export { storedPathOf } from './project-files.ts';
export { ReadableAlarm } from './readable-alarm.ts';
export { findPathMtu } from './route.ts';
export { requireNode } from './runtime.ts';
export { Thread } from './thread.ts';
export { threadFile } from './thread-file.ts';
export { lowerProcessPriority, lowerThreadPriority } from './thread-priority.ts';

let instance: NativePlatform | undefined;

/**
 * The platform of the machine on which Node runs, with one instance for each thread.
 * @throws AeronError NO_NATIVE_PLATFORM on systems other than Linux, macOS and Windows, and on processors other than x64 and
 * arm64
 */
export function nativePlatform(): Platform {
  instance ??= new NativePlatform();
  return instance;
}
export { releaseFreePages } from './free-pages.ts';
export { adoptSocket } from './native-udp-socket.ts';
