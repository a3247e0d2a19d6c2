import type { Platform } from '../../platform/mod.ts';
import type { AnyService } from '../definition/mod.ts';
import { type CallObserver, isHandlerTitle, placeOf, SKIPPED_CALLS_FILE } from '../host/mod.ts';

const TITLES_OFFSET = 32;
const TITLES_LENGTH = 256 * 1024;
const TICK_MS = 1000;
/**
 * The number of ticks after which a handler that is still running is reported. By then, the cluster has elected another leader.
 */
const PATIENCE_TICKS = 5;

/**
 * The running handler, in memory shared with the thread that watches it, since a busy thread cannot send messages: the
 * number of the handler, or 0 between two handlers; how many have run; and the position in the log. The titles follow, one per line,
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

/** Logs a warning when a handler does not return. Returns a function that stops the watch. */
export function watchHandlers(
  service: AnyService,
  running: RunningHandler,
  { scheduler, environment }: Platform,
  directory: string,
  members: readonly string[],
) {
  let lastRun = 0;
  let ticks = 0;
  const onTick = () => {
    const [number, runs, position, run] = running as unknown as [number, number, number, number];
    ticks = number !== 0 && runs === lastRun ? ticks + 1 : 0;
    lastRun = runs;
    if (ticks === PATIENCE_TICKS) {
      const titles = new TextDecoder().decode(new Uint8Array(running.buffer, TITLES_OFFSET).slice()).split('\n');
      environment.warn(
        `${titles[number - 1]} of service '${service.name}' has not returned for ${(ticks * TICK_MS) / 1000} s, and blocks this member. ` +
          `The other members run the same call, also after a restart. If it never returns, run 'aeron skip ${members.join()} ${placeOf(position, run)}', ` +
          'and meanwhile kill and restart each member that hangs. Only a service without releases can instead be restarted with a ' +
          `fixed handler, which applies the call. To skip it without the tool, write ${placeOf(position, run)} into a ` +
          `file ${SKIPPED_CALLS_FILE} in the directory of each member, here ${directory}/${SKIPPED_CALLS_FILE}`,
      );
    }
    tick = scheduler.after(TICK_MS, onTick);
  };
  let tick = scheduler.after(TICK_MS, onTick);
  return () => tick.cancel();
}
