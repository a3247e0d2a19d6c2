import { type Cluster, ClusterTimeUnit } from '../../cluster/service/mod.ts';

/** The id of the single cluster timer that serves all timers of a service: 'KIT', followed by the id of the service. */
export const TIMER_ID = 0x4b49_5400_0000_0000n;
/** The id of the timer that triggers a comparison of the members, followed by the id of the service as well. */
export const CHECK_TIMER_ID = TIMER_ID + 0x100n;
/** The maximum deadline of a cluster timer, in nanoseconds: a date in the year 2262. */
const LAST_TIME = 2n ** 63n - 1n;

/** Returns the correlation id of one of the two timers for this service. */
export function timerIdOf(cluster: Cluster, timer: bigint): bigint {
  return timer + BigInt(cluster.context.serviceId);
}

/** Sets one of the two timers, or moves it. */
export function setTimer(cluster: Cluster, timer: bigint, deadlineMs: number): void {
  const time = BigInt(Math.max(0, deadlineMs)) * unitsPerMs(cluster);
  const deadline = time < LAST_TIME ? time : LAST_TIME;
  while (!cluster.scheduleTimer(timerIdOf(cluster, timer), deadline)) {
    cluster.idleStrategy.idle(0);
  }
}

/** The number of units of the cluster's time in a millisecond. */
export function unitsPerMs({ timeUnit }: Cluster): bigint {
  switch (timeUnit) {
    case ClusterTimeUnit.NANOS:
      return 1_000_000n;
    case ClusterTimeUnit.MICROS:
      return 1000n;
    default:
      return 1n;
  }
}
