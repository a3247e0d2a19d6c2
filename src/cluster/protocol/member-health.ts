/** Type of the counter that exists while a member is unhealthy. Its label ends with the reason. */
export const UNHEALTHY_TYPE_ID = 1220;

/** Precedes the reason in that label. */
export const REASON_LABEL = ' reason=';

/** The reason for each ailment that the consensus module detects. Services give their own. */
export const HEALTH_REASONS = {
  'slow disk':
    'it records the log too slowly, or not at all; check its disk, and on a follower the link from the leader',
  'slow link':
    'it receives the log too slowly, or not at all; check the link from the leader to its log port, and for lost long packets',
  'stuck service': 'its service has stalled while those of the other members continue; restart it if this lasts',
  unresponsive: 'its followers did not hear from it in time; check its disk, CPU and network, and for slow handlers',
  standstill:
    'as the leader, it did not commit or apply its log; check its disk, its service and its network to the other members',
  unreachable:
    'as the leader, it was not reached by clients that reached the other members; check the firewall of its ingress port',
  'full disk': 'its disk is full; free space there',
  'damaged data':
    'its log or its latest snapshot is damaged; it restarts and copies the data of the leader when the others can serve without it',
} as const;

/** The reason of a member whose service is on hold, because it cannot get past a call. */
export function holdReason(title: string, members: readonly string[], call: string): string {
  return `${title} hangs or crashes. A restart only retries it. To skip it, run: aeron skip ${members.join()} ${call}`;
}

/** Returns the call of a `holdReason`, such as '8352.0'; undefined for any other reason. */
export function heldCallIn(reason: string): string | undefined {
  return / run: aeron skip \S+ (\d+\.\d+)$/.exec(reason)?.[1];
}
