/** The description of a service that its leader sends to clients. */
export interface ServiceFacts {
  readonly service: string;
  /** The version that answers calls. */
  readonly version: number;
  readonly commands: readonly string[];
  readonly queries: readonly string[];
  /** The maximum length of a message in the log, in bytes. */
  readonly maxMessageLength: number;
  /** Clients of 0.7.0 send no `Queries` without it. */
  readonly acceptsReads: true;
  /** Set if the leader stamps the outcomes of queries: see `query-stamp.ts`. */
  readonly stampsQueries?: boolean;
  /** Missing unless the leader has a later version. */
  readonly upgrade?: UpgradeFacts;
  /** Describes how the members differ; missing while they agree. */
  readonly divergence?: string;
  /** The active release. */
  readonly release?: {
    readonly hash: string;
    readonly rules: number;
    /** The hash of the leader's image, if that is known to have the same program. */
    readonly image?: string;
  };
  /** Missing while the cluster has none. */
  readonly identity?: {
    readonly clusterId: string;
    readonly timeline: string;
    /** After a restore: the earlier timelines, oldest first, with the position up to which the log equals each. */
    readonly ancestors?: ReadonlyArray<{ readonly timeline: string; readonly forkPosition: number }>;
  };
}

/** The name of a timeline among those of all clusters, as in topic cursors. */
export function timelineOf(identity: ServiceFacts['identity']): string | undefined {
  return identity && `${identity.clusterId}.${identity.timeline}`;
}

/** Begins the `reason` while the leader does not know yet whether its image asks for a switch. */
export const COMPARING_IMAGES = 'the leader compares';

/** How far the switch to the next version has got. */
export interface UpgradeFacts {
  readonly version: number;
  /** 'pausing' announces that calls wait for the migration; 'stuck' needs an operator. */
  readonly stage: 'waiting' | 'pausing' | 'stuck';
  /** A sentence for people, without data of the service. */
  readonly reason: string;
}
