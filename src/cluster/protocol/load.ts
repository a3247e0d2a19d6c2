/** Type of the counter with the time in ms that a member's services need for the committed log that they have not applied. */
export const BACKLOG_TYPE_ID = 1240;

/** A follower with a longer backlog is not ready, because it could not take over soon. */
export const MAX_READY_BACKLOG_MS = 2000;

/** Type of the counter with the total time in ms for which a leader has held back messages because the cluster was busy. */
export const HELD_TIME_TYPE_ID = 1241;

/** Type of the counter with the picoseconds that a service has recently needed for a byte of messages; -1 while it is blocked. */
export const SERVICE_COST_TYPE_ID = 1242;

/** Type of the counter with the total `framedLength` of the reads that a service has answered or dropped. */
export const SERVICE_READS_TYPE_ID = 1243;

/** Type of the counter with the index in `LIMITS` of what holds back the calls at a leader; see `LimitMonitor`. */
export const LIMIT_TYPE_ID = 1244;

/** Type of the counter with the length of a service's last snapshot; 0 once the log since then has taken `maxReplayNs`. */
export const DEFERRED_LENGTH_TYPE_ID = 1245;

/** The reasons for which a leader holds back or refuses calls. Tools of other versions read the indexes, so only append. */
export const LIMITS = [
  'none',
  'service',
  'disk',
  'replication',
  'follower_log',
  'follower_service',
  'snapshot',
  'suspension',
  'handover',
  'full_disk',
] as const;
export type Limit = (typeof LIMITS)[number];

/**
 * Why a message has to wait: for a limit; for the `turn` of its session, which only serves other sessions first; or because too
 * much is in the `pipeline` from the log to the service, whichever of its stages is the slowest.
 */
export type Hold = Limit | 'turn' | 'pipeline';

/** Type of the counter that is 1 while a leader stays at capacity; see `OverloadMonitor`. */
export const OVERLOADED_TYPE_ID = 1249;

export const PICOSECONDS_PER_NS = 1000;

/** About what the headers and the alignment add to a message in the log. */
const FRAMING_LENGTH = 80;

/** The approximate length that a message has in the log, or would have if it is a read. */
export function framedLength(messageLength: number): number {
  return FRAMING_LENGTH + messageLength;
}
