import { MILLISECOND_NS } from '../../agrona/internal.ts';

/** From this number of streams on, periodic frames are not aligned: a message would have to wait for all of them. */
export const MANY_STREAMS = 50;
/** Upstream's default interval of status messages. */
const RARE_INTERVAL_NS = 200 * MILLISECOND_NS;
/** The number of periodic frames within the timeout of the peer, of which all but one may be lost. */
const MIN_FRAMES = 5;

/** The interval of periodic frames with many streams. For a thousand silent clients, they are most of a leader's work. */
export function rareIntervalNs(intervalNs: number, timeoutNs: number): number {
  return Math.max(intervalNs, Math.min(RARE_INTERVAL_NS, timeoutNs / MIN_FRAMES));
}

/**
 * Shortens an interval so that it ends at a multiple of its length. The periodic frames of all streams then leave in the same
 * duty cycle, and wake their receiver once. A quarter remains at least, so that it can take two frames to get there.
 */
export function alignedIntervalNs(nowNs: number, intervalNs: number): number {
  return Math.max((Math.floor(nowNs / intervalNs) + 1) * intervalNs - nowNs || 0, intervalNs / 4);
}
