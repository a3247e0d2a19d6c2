/** An IANA name such as 'Europe/Berlin', or a fixed offset in minutes east of UTC. */
export type TimeZone = string | number;

/** UTC. In this zone all code may use local time, because no data of the machine is involved. */
export const RELEASE_ZONE = 'release';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const MAX_TIME_MS = 8.64e15;

const formats = new Map<string, Intl.DateTimeFormat>();

/** The time zone of this process. Call it outside guarded callbacks. */
export function localTimeZone(): TimeZone {
  // Every place had local mean time in 1800, so only a fixed offset is the same at all probes.
  const probes = [1800, 1970, 2000, 2025].flatMap((year) => [0, 6].map((month) => new Date(Date.UTC(year, month))));
  const offsets = probes.map((probe) => 0 - probe.getTimezoneOffset());
  // Values of TZ such as 'CET-1' have no name that Intl accepts. An offset also saves loading its data.
  return new Set(offsets).size === 1 ? offsets[0]! : new Intl.DateTimeFormat('en-US').resolvedOptions().timeZone;
}

/** Converts an instant to the time on the clocks of a zone, expressed as if that were UTC. */
export function toWallTime(timeMs: number, zone: TimeZone): number {
  return timeMs + offsetMsAt(timeMs, zone);
}

/** The inverse of `toWallTime`. As in ECMAScript, a time that is skipped or repeated has the offset from before the transition. */
export function fromWallTime(wallMs: number, zone: TimeZone): number {
  const [before, after] = [wallMs - offsetMsAt(wallMs - DAY_MS, zone), wallMs - offsetMsAt(wallMs + DAY_MS, zone)];
  const isAfter = before !== after && toWallTime(before, zone) !== wallMs && toWallTime(after, zone) === wallMs;
  return new Date(isAfter ? after : before).getTime();
}

function offsetMsAt(timeMs: number, zone: TimeZone): number {
  if (zone === RELEASE_ZONE) {
    return 0;
  }
  if (typeof zone === 'number') {
    return zone * MINUTE_MS;
  }
  let format = formats.get(zone);
  if (format === undefined) {
    format = new Intl.DateTimeFormat('en-US', { timeZone: zone, timeZoneName: 'longOffset' });
    formats.set(zone, format);
  }
  const text = format.format(Math.max(-MAX_TIME_MS, Math.min(timeMs || 0, MAX_TIME_MS)));
  const [, sign = '+', hours = 0, minutes = 0, seconds = 0] = /GMT(\D)(\d+):(\d+)(?::(\d+))?/.exec(text) ?? [];
  return (sign === '+' ? 1000 : -1000) * (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds));
}
