/** From this number of streams on, periodic frames are not aligned: a message would have to wait for all of them. */
export const MANY_STREAMS = 50;

/**
 * Shortens an interval so that it ends at a multiple of its length. The periodic frames of all streams then leave in the same
 * duty cycle, and wake their receiver once. A quarter remains at least, so that it can take two frames to get there.
 */
export function alignedIntervalNs(nowNs: number, intervalNs: number): number {
  return Math.max((Math.floor(nowNs / intervalNs) + 1) * intervalNs - nowNs || 0, intervalNs / 4);
}
