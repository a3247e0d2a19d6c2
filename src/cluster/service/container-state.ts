import type { Cluster } from './api/cluster.ts';
import type { SessionParameters } from './state/container-client-session.ts';
import type { ServiceCluster } from './state/service-cluster.ts';

/** The position of the log at which a service starts, with its term and its time. */
export interface ReplayStart {
  readonly logPosition: number;
  readonly leadershipTermId: number;
  readonly timestamp: bigint;
}

/** What the container of a service knows between two entries. */
export interface ContainerState extends ReplayStart {
  readonly timeUnit: ServiceCluster['timeUnit'];
  readonly hasNewSbeRules: boolean;
  readonly sessions: readonly (SessionParameters & { readonly isClosing: boolean })[];
}

/**
 * @param cluster that of a container or a replay
 * @param isInMessage whether the service is handling a message, which a replay from this state is to apply again
 */
export function containerStateOf(cluster: Cluster, isInMessage: boolean = false): ContainerState {
  const { logPosition, positionBeforeMessage, time, timeUnit, hasNewSbeRules, sessionHeader, sessions } =
    cluster as ServiceCluster;
  return {
    logPosition: isInMessage ? positionBeforeMessage : logPosition,
    leadershipTermId: sessionHeader.leadershipTermId,
    timestamp: time,
    timeUnit,
    hasNewSbeRules,
    sessions: sessions.list.map(({ id, responseStreamId, responseChannel, encodedPrincipal, isCloseRequested }) => ({
      id,
      responseStreamId,
      responseChannel,
      encodedPrincipal,
      isClosing: isCloseRequested,
    })),
  };
}
