import { AeronError } from '../mod.ts';
import { callersOf, isOfLibrary } from './callers.ts';
import { guard, unguarded } from './guarded.ts';
import { fromWallTime, RELEASE_ZONE } from './time-zone.ts';
import { LOCAL_CALLS } from './zoned-dates.ts';

/*
 * Deterministic results for some refused calls. Libraries make them where their users cannot avoid it. The project's own code
 * still gets the error, which names the better way.
 *
 *                  result                             for
 *     local time   the zone of the cluster, or UTC    libraries; in a release, all code
 *     locale       en-US, without formatting          libraries
 *     clock        `ctx.now`, or 0 while loading      libraries
 *     load         constants                          libraries, while a release loads
 */
export interface Substitute {
  readonly kind: 'local time' | 'locale' | 'clock' | 'load';
  readonly call: (original: (given: unknown[]) => unknown, self: Date, given: unknown[]) => unknown;
}

type Chooser = (given: readonly unknown[], isConstruction: boolean) => Substitute | undefined;

/** Leaves room for a built-in such as `String` between the library and the call. */
const CALLER_DEPTH = 3;
const GOLDEN_RATIO = 0.6180339887498949;

const nowMs = (): number => guard.clock?.now ?? 0;
const always =
  (substitute: Substitute): Chooser =>
  () =>
    substitute;

const DATE_OF_NOW: Substitute = { kind: 'clock', call: (original) => original([nowMs()]) };
const DATE_OF_PARTS: Substitute = {
  kind: 'local time',
  call(original, _, given) {
    const zone = guard.timeZone;
    return original(zone === undefined ? given : [fromWallTime(Date.UTC(...(given as [number, number])), zone)]);
  },
};
const DEFAULT_FORMAT: Substitute = {
  kind: 'locale',
  call() {
    const zone = guard.timeZone;
    const timeZone = typeof zone === 'string' && zone !== RELEASE_ZONE ? zone : 'UTC';
    const format = (): never => {
      throw new AeronError(
        'NOT_DETERMINISTIC',
        'a library has formatted a date in the locale of the machine; name the locale and the `timeZone`',
      );
    };
    const options = { locale: 'en-US', calendar: 'gregory', numberingSystem: 'latn', timeZone };
    return { resolvedOptions: () => options, format, formatToParts: format };
  },
};
const newDate: Chooser = ({ length }, isConstruction) =>
  !isConstruction ? undefined : length === 0 ? DATE_OF_NOW : DATE_OF_PARTS;

/** By the name of the call in errors. */
export const SUBSTITUTES: ReadonlyMap<string, Chooser> = new Map<string, Chooser>([
  ...Object.entries(LOCAL_CALLS).map(([name, call]): [string, Chooser] => [
    `Date.${name}`,
    always({
      kind: 'local time',
      call: (original, self, given) =>
        guard.timeZone === undefined ? original(given) : call(guard.timeZone, self, given),
    }),
  ]),
  ['Date', newDate],
  ['Date.constructor', newDate],
  ['Date.now', always({ kind: 'clock', call: nowMs })],
  ['Intl.DateTimeFormat', ({ length }) => (length === 0 ? DEFAULT_FORMAT : undefined)],
  ['Math.random', always({ kind: 'load', call: () => (++guard.loading!.randomCount * GOLDEN_RATIO) % 1 })],
  ['performance.now', always({ kind: 'load', call: () => 0 })],
  ['process.cwd', always({ kind: 'load', call: () => '/' })],
]);

export function isAvailable({ kind }: Substitute): boolean {
  const { clock, loading, running, timeZone } = guard;
  if (loading !== undefined || kind === 'load') {
    return loading !== undefined;
  }
  if (running === undefined) {
    return kind === 'local time'; // A release without the guard.
  }
  return clock !== undefined || (kind !== 'clock' && timeZone !== undefined);
}

/** Whether the caller of the function `above` gets the substitute instead of an error. */
export function isGranted({ kind }: Substitute, above: unknown): boolean {
  return (
    (kind === 'local time' && guard.timeZone === RELEASE_ZONE) ||
    isOfLibrary(unguarded(callersOf, above, CALLER_DEPTH)[0])
  );
}
