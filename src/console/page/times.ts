const CLOCK = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const DAY = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' });

/** Formats a time in the browser's time zone: '14:03:12'. */
export function clockText(timeMs: number): string {
  return CLOCK.format(timeMs);
}

/** Formats a time with the date, unless it is today: '3 Dec, 14:03:12'. */
export function momentText(timeMs: number, nowMs: number): string {
  const day = DAY.format(timeMs);
  return day === DAY.format(nowMs) ? clockText(timeMs) : `${day}, ${clockText(timeMs)}`;
}

/** Formats a time for a field of the type datetime-local; '' if it is invalid. */
export function localTimeText(timeMs: number): string {
  return new Date(timeMs - 60_000 * new Date(timeMs).getTimezoneOffset()).toJSON()?.slice(0, 19) ?? '';
}
