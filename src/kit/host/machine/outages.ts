/** A time without a leader. */
export interface Outage {
  readonly endMs: number;
  readonly lengthMs: number;
}

/** Beyond this number, the two closest outages become one at the later time, which can only make things seem younger. */
const MAX_OUTAGES = 32;

/**
 * Adds an outage to a list, newest first. The log does not show when a leader was lost, so an outage begins with the last
 * sign of one.
 */
export function withOutage(outages: readonly Outage[], lastSeenMs: number, endMs: number): readonly Outage[] {
  const lengthMs = endMs - Math.max(lastSeenMs, outages[0]?.endMs ?? 0);
  const all = lengthMs > 0 ? [{ endMs, lengthMs }, ...outages] : [...outages];
  if (all.length > MAX_OUTAGES) {
    const gaps = all.slice(1).map((older, index) => all[index]!.endMs - older.endMs);
    const index = gaps.indexOf(Math.min(...gaps));
    const [newer, older] = all.slice(index) as [Outage, Outage];
    all.splice(index, 2, { endMs: newer.endMs, lengthMs: newer.lengthMs + older.lengthMs });
  }
  return all;
}

/** Returns the cluster time since which the cluster has had a leader for `ageMs`. */
export function timeAtAge(outages: readonly Outage[], nowMs: number, ageMs: number): number {
  let timeMs = nowMs - ageMs;
  for (let index = 0; index < outages.length && outages[index]!.endMs > timeMs; index++) {
    timeMs -= outages[index]!.lengthMs;
  }
  return timeMs;
}
