/** A time before all others. With it, periodic work is due at once. */
export const LONG_AGO_NS = Number.MIN_SAFE_INTEGER;
