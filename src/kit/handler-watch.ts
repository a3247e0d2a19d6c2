import type { Platform } from '../platform/mod.ts';
import { type AnyHandler, type AnyService, type Context, mapVersions, versionsOf } from './definition/mod.ts';
import { HandlerContext, placeOf, run, SKIPPED_CALLS_FILE } from './host/mod.ts';

const TICK_MS = 1000;
/**
 * The number of ticks after which a handler that is still running is reported. By then, the cluster has elected another leader.
 */
const PATIENCE_TICKS = 5;

/**
 * The running handler, in memory shared with the thread that watches it, since a busy thread cannot send messages: the
 * number of the handler, or 0 between two handlers; how many have run; and the position in the log.
 */
export type RunningHandler = Float64Array<SharedArrayBuffer>;

const KINDS = { commands: 'command', queries: 'query', timers: 'timer' } as const;

export function newRunningHandler(): RunningHandler {
  return new Float64Array(new SharedArrayBuffer(32));
}

/** Wraps the handlers of a service so that they record in `running` when they start and end. */
export function watched(service: AnyService, running: RunningHandler): AnyService {
  let number = 0;
  const marked = (handler: AnyHandler): AnyHandler => {
    const own = ++number;
    return (state: unknown, input: unknown, context: Context) => {
      running[0] = own;
      running[1]!++;
      const place = HandlerContext.placeOf(context as HandlerContext);
      running[2] = place[0];
      running[3] = place[1];
      try {
        return run(handler, state, input, context);
      } finally {
        running[0] = 0;
      }
    };
  };
  return mapVersions(service, (version) => {
    const handlers = Object.keys(KINDS).map((kind) => [
      kind,
      Object.fromEntries(
        Object.entries(version[kind as keyof typeof KINDS]).map(([name, handler]) => [name, marked(handler)]),
      ),
    ]);
    return { ...version, ...Object.fromEntries(handlers) };
  });
}

/** Logs a warning when a handler does not return. Returns a function that stops the watch. */
export function watchHandlers(
  service: AnyService,
  running: RunningHandler,
  { scheduler, environment }: Platform,
  directory: string,
) {
  const names = versionsOf(service).flatMap((version) =>
    Object.entries(KINDS).flatMap(([kind, word]) =>
      Object.keys(version[kind as keyof typeof KINDS]).map((name) => `${word} '${name}'`),
    ),
  );
  let lastRun = 0;
  let ticks = 0;
  const onTick = () => {
    const [number, runs, position, run] = running as unknown as [number, number, number, number];
    ticks = number !== 0 && runs === lastRun ? ticks + 1 : 0;
    lastRun = runs;
    if (ticks === PATIENCE_TICKS) {
      environment.warn(
        `${names[number - 1]} of service '${service.name}' has not returned for ${(ticks * TICK_MS) / 1000} s, and blocks this member. ` +
          'The other members run the same call. If it never returns, stop all members, fix the handler, and start them again: ' +
          `they then apply the call, which is in the log. To skip it instead, first write ${placeOf(position, run)} into a ` +
          `file ${SKIPPED_CALLS_FILE} in the directory of each member, here ${directory}/${SKIPPED_CALLS_FILE}`,
      );
    }
    tick = scheduler.after(TICK_MS, onTick);
  };
  let tick = scheduler.after(TICK_MS, onTick);
  return () => tick.cancel();
}
