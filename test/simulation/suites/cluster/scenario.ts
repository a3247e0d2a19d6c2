import type { ElectionState } from '../../../../src/cluster/protocol/mod.ts';
import type { DiskFaults, LinkFaults } from '../../../../src/platform/simulated/mod.ts';

/** The processes of a member that does not run in a single loop. */
export const COMPONENTS = ['driver', 'archive', 'consensus-module', 'service-0'] as const;

/** The complete definition of a run, drawn from its seed. All times are in nanoseconds. */
export interface ClusterScenario {
  readonly seed: number;
  readonly cycleNs: number;
  readonly idleNs: number;
  readonly members: readonly MemberScenario[];
  readonly clients: readonly ClusterClientScenario[];
  readonly links: Partial<LinkFaults>;
  /** The time during which faults may happen. */
  readonly faultsNs: number;
  readonly faults: readonly ClusterFault[];
  /** Members that stay broken when the faults have stopped: the others must answer without them. */
  readonly leftOut: LeftOut | undefined;
  /** What the members suffer at the end, while their leader dies or during the gray failures. Only with default timeouts. */
  readonly slowness?: Slowness | undefined;
  /** Failures that begin when the cluster answers again, each on another member. */
  readonly grayFailures?: readonly GrayFailure[];
  /** With it, the first service sends a feed to slow clients, and members enforce equal results. */
  readonly feed?: FeedScenario | undefined;
  /** Without it, handlers take no time. */
  readonly overload?: OverloadScenario;
  /** undefined for the default timeouts of a local network, which drivers and clients then also use. */
  readonly timeouts: ClusterTimeouts | undefined;
  /** Interval between snapshots that the operator asks for; Infinity for none. */
  readonly snapshotIntervalNs: number;
  /** When the members take snapshots by themselves; undefined for never. */
  readonly ownSnapshots: { readonly snapshotLogLength: number; readonly snapshotIntervalNs: number } | undefined;
  /** Whether the members delete old snapshots and old log, and whether their disks are so small that they keep only one snapshot. */
  readonly purge: 'never' | 'always' | 'with little space';
  /** At least 1 if machines crash, since acknowledged data must then be on disk. */
  readonly fileSyncLevel: number;
  /** Whether the operator removes the mark files of dead processes, so that their successors need not wait for 10 s. */
  readonly removesMarkFiles: boolean;
  readonly keys: readonly string[];
  /** Number of services of each member. */
  readonly serviceCount: number;
  /** The length of each service's state, in bytes, without what clients have written. */
  readonly stateLength: number;
  /** Fraction of requests that are longer than a datagram. */
  readonly longQuestions: number;
  /** Fraction of requests of each kind. All others are about registers. */
  readonly requests: Readonly<Record<RequestKind, number>>;
  /** Fraction of answers after which the client ends its session, and begins another. */
  readonly goodbyes: number;
  /** How long clients send only keep-alives at the end. They must keep their sessions. */
  readonly silenceNs: number;
  /** How long services compute after that. The leader must not change, and clients must keep their sessions. */
  readonly lastWork: { readonly isOfAll: boolean; readonly forNs: number } | undefined;
}

/**
 * Requests of clients to a service, besides reading and writing registers: schedule a timer, cancel one, send a message
 * to all services, close the session, or send more messages at once than fit into the log.
 */
export const REQUEST_KINDS = ['later', 'cancel', 'tell', 'leave', 'flood'] as const;
export type RequestKind = (typeof REQUEST_KINDS)[number];

export interface MemberScenario {
  readonly name: string;
  readonly address: string;
  /** Whether all components run in one loop, or each in its own process. */
  readonly isOneLoop: boolean;
  readonly clockDriftPpm: number;
  readonly clockOffsetMs: number;
  /** The duration of a sync of its disk. */
  readonly syncLatencyNs: number;
}

export interface ClusterClientScenario {
  readonly name: string;
  readonly address: string;
  /** The pause between an answer and the next request. */
  readonly thinkNs: number;
  readonly bulk?: BulkScenario;
}

/** What a service does about a client whose message was refused. None of these changes its state. */
export const REACTIONS = [
  'close',
  'stop the list',
  'retry',
  'keep a backlog',
  'skip for a while',
  'send less',
] as const;

export interface FeedScenario {
  /** The service chooses one by the id of the session. */
  readonly reactions: readonly (typeof REACTIONS)[number][];
  readonly way: 'offer' | 'vector' | 'claim';
  /** Whether it leaves out sessions that are closing, and tells the sender how many others remain. */
  readonly checksIsClosing: boolean;
  /** Whether it closes sessions on all members, after so many of their messages. */
  readonly closesAfter: number | undefined;
  readonly answersFirst: boolean;
  /** The number and the length of the messages that each request of a slow client causes. */
  readonly listLength: number;
  readonly messageLength: number;
  readonly slowClients: readonly SlowClientScenario[];
  /** Whether the members are restarted with other code, one by one, after the faults. */
  readonly hasUpgrade: boolean;
  /** A planted bug, which the members must find: this one stores other values. */
  readonly oddMember?: number;
}

/** A client that keeps sending, and alternates between reading and not reading. */
export interface SlowClientScenario {
  readonly intervalNs: number;
  readonly readsNs: number;
  readonly stallsNs: number;
}

export interface BulkScenario {
  /** The length of each request, in bytes. */
  readonly length: number;
  /** The time between two requests without back pressure; 0 for a loop that sends until it is refused. */
  readonly intervalNs: number;
  /** Whether only full buffers stop it, like a client of Java or of an earlier version. */
  readonly ignoresLimits: boolean;
}

/** What can happen to a saturated cluster, each with its own time limit. */
export const INCIDENTS = [
  'connect',
  'snapshot',
  'transfer',
  'follower restarts',
  'follower loses its disk',
  'follower is cut off',
  'leader crashes',
  'leader is cut off',
  'leader dies while a follower lags',
] as const;
export type Incident = (typeof INCIDENTS)[number];

export interface OverloadScenario {
  /** The cost of a request of a bulk job. */
  readonly handlerNs: number;
  /** The cost of any other entry, as a fraction of that. */
  readonly otherHandlersShare: number;
  /** How many times as long the handlers take on each member. */
  readonly costFactors: readonly number[];
  readonly incidents: readonly Incident[];
}

export interface ClusterTimeouts {
  readonly leaderHeartbeatTimeoutNs: number;
  readonly leaderHeartbeatIntervalNs: number;
  readonly electionTimeoutNs: number;
  readonly electionStatusIntervalNs: number;
  readonly startupCanvassTimeoutNs: number;
  readonly sessionTimeoutNs: number;
}

/** All members are equally far apart, or have equally slow disks. */
export interface Slowness {
  /** Of one direction. */
  readonly latencyNs: number;
  readonly syncLatencyNs: number;
}

/** The ports that a firewall closes between one member and the others. */
export interface Firewall {
  readonly ports: readonly number[];
  /** Whether it drops what the member sends to those ports of the others, or what they send to its own. */
  readonly direction: 'from' | 'to';
}

export const GRAY_KINDS = [
  'hung syncs',
  'slow syncs',
  'lossy links',
  'cannot send',
  'cannot receive',
  'starved',
  'stuck service',
] as const;

/** A failure after which a member still runs. */
export interface GrayFailure {
  readonly kind: (typeof GRAY_KINDS)[number] | 'blocked ports';
  readonly isOfLeader: boolean;
  /** From 0 to 1. */
  readonly severity: number;
  /** For 'blocked ports'. */
  readonly firewall?: Firewall;
  /** Faults of the member that strike together, in place of `kind`. */
  readonly combination?: readonly MemberFault[];
}

export const LINK_FAULT_KINDS = ['closed ports', 'lost long packets', 'lossy path', 'cut path'] as const;

/** A fault between a member and some of its peers. */
export interface LinkFault {
  readonly kind: (typeof LINK_FAULT_KINDS)[number];
  readonly severity: number;
  readonly direction: 'from' | 'to' | 'both';
  /** Bit i selects the i-th of the other members. */
  readonly peers: number;
  /** Whether it also affects all clients. */
  readonly hitsClients: boolean;
  /** For 'closed ports'. */
  readonly ports: readonly number[];
}

/** A fault of a member's disk or CPU, or of its links. */
export type MemberFault = LinkFault | Pick<GrayFailure, 'kind' | 'severity'>;

export interface LeftOut {
  readonly members: readonly number[];
  /**
   * Dead, paused, or disconnected from the others: in both directions, or only for sending ('not heard') or receiving ('deaf'),
   * or only at some ports.
   */
  readonly how: 'dead' | 'paused' | 'cut off' | 'not heard' | 'deaf' | Firewall;
}

/**
 * An event at which a fault may do more harm than at others: a member has just reached this state of an election, or
 * the leader has a client message that is not committed yet.
 */
export type Edge = keyof typeof ElectionState | 'COMMIT';

/** When a fault happens. */
export interface When {
  readonly atNs: number;
  /** After `atNs`, the fault waits for this event, which may never occur. Without it, the fault happens at `atNs`. */
  readonly edge?: Edge | undefined;
}

type What =
  /** All processes of a member are killed at once. */
  | {
      readonly kind: 'kill';
      readonly member: Whom;
      /** Number of operations on files and network until it happens; 0 to kill the member between two duty cycles. */
      readonly afterOperations: number;
      readonly restartAfterNs: number;
    }
  /** One process of a member is killed, or the whole member when it is a single loop. The operator notices it later. */
  | {
      readonly kind: 'kill-component';
      readonly member: Whom;
      readonly component: (typeof COMPONENTS)[number];
      readonly noticedAfterNs: number;
    }
  /** The machine loses everything that was not on disk. */
  | {
      readonly kind: 'crash';
      readonly member: Whom;
      readonly afterOperations: number;
      readonly restartAfterNs: number;
    }
  /** All members are killed, or all machines crash, at nearly the same time. */
  | {
      readonly kind: 'kill-all';
      readonly isCrash: boolean;
      readonly spreadNs: number;
      readonly restartAfterNs: number;
    }
  /** The member loses all its files and is restarted without any. */
  | { readonly kind: 'wipe'; readonly member: Whom; readonly restartAfterNs: number }
  /** The member runs on the directories of another cluster for a while, and then gets its own back. */
  | { readonly kind: 'foreign-volume'; readonly member: Whom; readonly forNs: number }
  /** The member is shut down gracefully, and restarted. */
  | { readonly kind: 'stop'; readonly member: Whom; readonly restartAfterNs: number }
  /** The operator shuts the whole cluster down, with or without a snapshot, and restarts it. */
  | { readonly kind: 'shut-down'; readonly hasSnapshot: boolean }
  /** The operator asks the leader to hand over to a member; -1 for any. */
  | { readonly kind: 'hand-over'; readonly successor: number }
  /** The operator removes a member, deletes its files, and adds it again after a while. */
  | { readonly kind: 'replace'; readonly member: Whom; readonly restartAfterNs: number }
  /** The operator suspends the cluster, and resumes it later. */
  | { readonly kind: 'suspend'; readonly forNs: number }
  /** The disk has errors or is full. The member is restarted afterwards. */
  | {
      readonly kind: 'disk';
      readonly member: Whom;
      readonly forNs: number;
      readonly faults: Partial<DiskFaults>;
      readonly isFull: boolean;
    }
  /** Other programs fill the disk of one member, or of all, up to the last bytes. Nobody restarts a member for that. */
  | { readonly kind: 'fill'; readonly member: Whom | 'all'; readonly forNs: number; readonly restLength: number }
  /** All members are killed, and all but the leader lose their disks. They are restored from copies of its directories. */
  | { readonly kind: 'restore'; readonly restartAfterNs: number }
  | { readonly kind: 'pause'; readonly member: Whom; readonly forNs: number }
  /** One process of a member is paused, or the whole member when it is a single loop. */
  | {
      readonly kind: 'pause-component';
      readonly member: Whom;
      readonly component: (typeof COMPONENTS)[number];
      readonly forNs: number;
    }
  /** The member repeatedly runs for a moment and is then paused for longer. */
  | {
      readonly kind: 'slow';
      readonly member: Whom;
      readonly forNs: number;
      readonly runsNs: number;
      readonly standsNs: number;
    }
  /** The system clock of the member is set to another time, and all its clocks run at another speed. */
  | {
      readonly kind: 'clock';
      readonly member: Whom;
      readonly forNs: number;
      readonly offsetMs: number;
      readonly driftPpm: number;
    }
  | {
      readonly kind: 'partition';
      readonly member: Whom;
      readonly forNs: number;
      /** Number of other members on the same side of the partition. */
      readonly companions: number;
      readonly direction: 'both' | 'from' | 'to';
    }
  | { readonly kind: 'firewall'; readonly member: Whom; readonly forNs: number; readonly firewall: Firewall }
  /** Individual links between members are down in one direction, and different ones after a while. */
  | {
      readonly kind: 'maze';
      readonly forNs: number;
      readonly everyNs: number;
      /** Fraction of links that are down at a time. */
      readonly fraction: number;
    }
  | { readonly kind: 'weather'; readonly forNs: number; readonly links: Partial<LinkFaults> }
  /** The service of one member, or of all, computes without a pause. This only affects members that run in a single loop. */
  | { readonly kind: 'busy'; readonly member: Whom | 'all'; readonly forNs: number }
  /** A client is killed and continues with a new session. */
  | { readonly kind: 'kill-client'; readonly client: number }
  /** A client stops reading messages from the cluster. */
  | { readonly kind: 'pause-client'; readonly client: number; readonly forNs: number };

export type ClusterFault = When & What;

/** A member: by id, the leader at the time of the fault, or the one that has reached the awaited event. */
export type Whom = number | 'leader' | 'at edge';
