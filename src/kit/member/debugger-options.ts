import { followDebugger, isFollowingDebugger, pauseCount, whenPaused } from '../../launch/internal.ts';
import type { CallObserver, HostOptions, KitService } from '../host/mod.ts';

/** Returns the options of a member's service with these observers. If a debugger can attach, they make the state readable. */
export function debuggerOptions(
  kit: () => KitService,
  observers: CallObserver[],
): Pick<HostOptions, 'observers' | 'pauseCount'> {
  followDebugger();
  if (!isFollowingDebugger()) {
    return { observers };
  }
  let fill: (() => () => void) | undefined;
  const mirror: CallObserver = {
    onBegin(): void {
      fill = kit().core.state.mirror();
    },
    onEnd(): void {
      fill = undefined;
    },
    close: whenPaused(() => fill?.()),
  };
  return { observers: [...observers, mirror], pauseCount };
}
