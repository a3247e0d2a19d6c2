import { messageOf } from '../../agrona/internal.ts';
import type { MemberDirectory } from '../../cluster/files/mod.ts';
import { abandonNode, acceptCallsWhileBusy, callBusyThread, isPaused } from '../../launch/internal.ts';
import { unguarded } from '../../platform/guard/mod.ts';
import type { Platform, SocketAddress } from '../../platform/mod.ts';
import type { AnyService } from '../definition/mod.ts';
import { type CallObserver, isHandlerTitle, placeOf, readInterruptedCall, SKIPPED_CALLS_FILE } from '../host/mod.ts';

const TITLES_OFFSET = 40;
const TITLES_LENGTH = 256 * 1024;
const TICK_MS = 1000;
/**
 * The number of ticks after which a handler that is still running is reported. By then, the cluster has elected another leader.
 */
const PATIENCE_TICKS = 5;
/** A listener is replaced after this many ticks, because the credentials may have changed. */
const LISTENER_TICKS = 60;

/**
 * The running handler, in memory shared with the thread that watches it, since a busy thread cannot send messages: the
 * number of the handler, or 0 between two handlers; how many have run; the position in the log and the run within it; and the id of the thread. The titles follow, one per line,
 * because a release may add handlers that the watching thread does not know.
 */
export type RunningHandler = Float64Array<SharedArrayBuffer>;

export function newRunningHandler(): RunningHandler {
  return new Float64Array(new SharedArrayBuffer(TITLES_OFFSET + TITLES_LENGTH));
}

/** Creates the observer that records in `running` when handlers begin and end. */
export function runningObserver(running: RunningHandler): CallObserver {
  const numbers = new Map<string, number>();
  let free = new Uint8Array(running.buffer, TITLES_OFFSET);
  const add = (title: string) => {
    const line = new TextEncoder().encode(`${title}\n`);
    if (!isHandlerTitle(title) || line.length > free.length) {
      return 0;
    }
    free.set(line);
    free = free.subarray(line.length);
    return numbers.set(title, numbers.size + 1).size;
  };
  running[4] = acceptCallsWhileBusy((runs) => {
    // The handler may have returned since the watch saw it.
    if (running[0] !== 0 && running[1] === runs) {
      running[0] = 0;
      unguarded(() => abandonNode(`call ${placeOf(running[2]!, running[3]!)} was interrupted by aeron skip`));
    }
  });
  return {
    onBegin(title, _input, position, run) {
      running[0] = numbers.get(title) ?? add(title);
      running[1]!++;
      running[2] = position;
      running[3] = run;
    },
    onEnd() {
      running[0] = 0;
    },
  };
}

/** What `watchHandlers` needs to know about its member. */
interface Watched {
  readonly directory: MemberDirectory;
  readonly members: readonly string[];
  /** See `listenWhileBlocked`. */
  readonly listen: () => (place: string) => SocketAddress | undefined;
}

/**
 * Logs a warning when a handler does not return. If `aeron skip` then asks for that call, it ends the node with NODE_ENDED, unless this
 * member has completed the call before. Returns a function that stops the watch.
 */
export function watchHandlers(
  service: AnyService,
  running: RunningHandler,
  platform: Platform,
  { directory, listen, members }: Watched,
): () => void {
  const { scheduler, environment } = platform;
  let lastRun = 0;
  let ticks = 0;
  let findRequester: ReturnType<Watched['listen']> | undefined;
  let endInterruption: Promise<(() => void) | undefined> | undefined;
  const settle = (): void => {
    void endInterruption?.then((end) => end?.());
    endInterruption = undefined;
    findRequester = undefined;
  };
  const interruptIfAsked = (place: string, threadId: number, runs: number): void => {
    const onError = (error: unknown): undefined => {
      findRequester = undefined;
      environment.warn(
        `call ${place} cannot be interrupted, so kill and restart this member to skip it: ${messageOf(error)}`,
      );
    };
    try {
      if (ticks % LISTENER_TICKS === PATIENCE_TICKS) {
        findRequester = readInterruptedCall(service, directory, platform)?.place === place ? listen() : undefined;
      }
      const requester = findRequester?.(place);
      if (requester !== undefined) {
        environment.warn(`interrupting call ${place} at the request of ${requester}`);
        endInterruption = callBusyThread(threadId, runs).catch(onError);
      }
    } catch (error) {
      onError(error);
    }
  };
  const onTick = () => {
    const [number, runs, position, run, threadId] = running as unknown as [number, number, number, number, number];
    const place = placeOf(position, run);
    ticks = number !== 0 && runs === lastRun && !isPaused() ? ticks + 1 : 0;
    lastRun = runs;
    if (ticks === 0) {
      settle();
    } else if (ticks === PATIENCE_TICKS) {
      const titles = new TextDecoder().decode(new Uint8Array(running.buffer, TITLES_OFFSET).slice()).split('\n');
      environment.warn(
        `${titles[number - 1]} of service '${service.name}' has not returned for ${(ticks * TICK_MS) / 1000} s, and blocks this member. ` +
          `The other members run the same call, also after a restart. If it never returns, run 'aeron skip ${members.join()} ${place}', ` +
          `which interrupts it. Only a service without releases can instead be restarted with a ` +
          `fixed handler, which applies the call. To skip it without the tool, write ${place} into a ` +
          `file ${SKIPPED_CALLS_FILE} in the directory of each member, here ${directory.path('skipped-calls')}`,
      );
    }
    if (ticks >= PATIENCE_TICKS && endInterruption === undefined) {
      interruptIfAsked(place, threadId, runs);
    }
    tick = scheduler.after(TICK_MS, onTick);
  };
  let tick = scheduler.after(TICK_MS, onTick);
  return () => {
    tick.cancel();
    settle();
  };
}
