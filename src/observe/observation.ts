/**
 * The data that an `Observer` has read, as plain data that can be serialized as JSON.
 *
 * Numbers are safe integers. 64-bit identifiers are decimal strings. Times are in milliseconds since 1970, positions
 * and lengths in bytes. A missing property means that the value is unknown, which is different from 0.
 *
 * Labels, channels, errors and names come from files written by other programs. Control characters in them are replaced
 * by text such as '\x1b', but a web page must still escape them.
 */

import type { Limit, ServiceReport } from '../cluster/protocol/mod.ts';

/** The components found on one machine. */
export interface Observation {
  /** The host name of the machine. */
  readonly host: string;
  readonly timeMs: number;
  readonly drivers: readonly DriverView[];
  readonly archives: readonly ArchiveView[];
  readonly members: readonly MemberView[];
  readonly problems: readonly Problem[];
}

/** A file or directory that could not be read. The rest of the observation is complete. */
export interface Problem {
  readonly directory: string;
  /** The problem, and what to do about it. */
  readonly reason: string;
}

/** The process that owns a directory. */
export interface ProcessView {
  readonly directory: string;
  readonly pid: number;
  readonly startMs: number;
  /** The last heartbeat; missing if there was none, or if the process has shut down gracefully. */
  readonly heartbeatMs?: number;
  readonly isAlive: boolean;
  /** Whether the process exists but has sent no heartbeat for two seconds; only known for members and their services. */
  readonly standsStill?: boolean;
  /** The Aeron release that the component reports, such as '1.51.0'. */
  readonly version?: string;
}

/** A distinct error or warning in the error log of a component. */
export interface ErrorView {
  readonly count: number;
  readonly firstMs: number;
  readonly lastMs: number;
  /** The error with its stack trace, in several lines. */
  readonly text: string;
  readonly isWarning: boolean;
}

/** A media driver. */
export interface DriverView extends ProcessView {
  readonly counters: readonly CounterView[];
  readonly publications: readonly PublicationView[];
  readonly images: readonly ImageView[];
  readonly losses: readonly LossView[];
  readonly errors: readonly ErrorView[];
}

export interface CounterView {
  readonly id: number;
  /**
   * The type of the counter (`AeronCounters`); 0 for system counters of the driver, 1000 and above for those of applications.
   */
  readonly typeId: number;
  readonly label: string;
  /** The value. Applications may use all 64 bits, so it may be rounded to the nearest number. */
  readonly value: number;
  readonly registrationId: string;
  /** A sentence that explains the value. */
  readonly explanation: string;
}

/** The common properties of a publication and an image. */
export interface StreamView {
  /** The registration id of the publication or image. */
  readonly registrationId: string;
  readonly sessionId: number;
  readonly streamId: number;
  /** The channel URI given by the client, truncated if it is very long. */
  readonly channel: string;
}

/** A publication, with its position at each step from the publisher to the network. */
export interface PublicationView extends StreamView {
  /** The position up to which publishers have written. */
  readonly position?: number;
  /** The position up to which publishers may write. */
  readonly limit?: number;
  /** The position up to which the driver has sent; missing for IPC. */
  readonly sentPosition?: number;
  /** The position up to which flow control allows the driver to send; missing for IPC. */
  readonly sendLimit?: number;
  /** How often the driver could not send data because of flow control. */
  readonly backPressure?: number;
  /** How often receivers have requested lost data. */
  readonly naksReceived?: number;
  /** The number of receivers that limit the stream, for min or tagged flow control. */
  readonly receivers?: number;
  /** The subscribers on the same machine: those of IPC, or spies. */
  readonly subscribers: readonly SubscriberView[];
  /** A sentence about what limits the flow of the stream; missing if nothing does. */
  readonly heldBackBy?: string;
}

/** A stream that the driver receives from another driver. */
export interface ImageView extends StreamView {
  /** The end of the last data received, possibly after a gap. */
  readonly highestPosition?: number;
  /** The position up to which the data has no gap. */
  readonly position?: number;
  /** How often the driver has requested lost data. */
  readonly naksSent?: number;
  readonly subscribers: readonly SubscriberView[];
}

export interface SubscriberView {
  /** The registration id of the subscription. */
  readonly registrationId: string;
  /** The position up to which the subscriber has read. */
  readonly position: number;
}

/** Data of a stream that was initially lost. The driver has requested it again, unless the stream is unreliable. */
export interface LossView {
  readonly count: number;
  readonly bytes: number;
  readonly firstMs: number;
  readonly lastMs: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly channel: string;
  /** The address of the sender. */
  readonly source: string;
}

/** An archive. Its counters are among those of its driver. */
export interface ArchiveView extends ProcessView {
  readonly archiveId: string;
  /** The `directory` of its media driver. */
  readonly driverDirectory: string;
  /** The free space on the file system of the recordings. */
  readonly diskFree?: number;
  /** The size of that file system. */
  readonly diskSize?: number;
  /** The number of valid recordings. */
  readonly recordingCount: number;
  /** The total length of all segment files. */
  readonly bytes: number;
  /** The newest 1,000 recordings, and older ones that are active, in ascending order of their ids. */
  readonly recordings: readonly RecordingView[];
  readonly errors: readonly ErrorView[];
}

export interface RecordingView {
  readonly recordingId: number;
  /**
   * 'interrupted' if the archive has stopped without storing the end of the recording, which it determines at its next
   * start; 'invalid' if it was marked as such by the archive tool, or was purged.
   */
  readonly state: 'active' | 'stopped' | 'interrupted' | 'invalid';
  readonly startPosition: number;
  /** Missing for active and interrupted recordings. */
  readonly stopPosition?: number;
  /** The position up to which the archive has recorded; missing if there is neither a counter nor a stop position. */
  readonly position?: number;
  readonly startMs: number;
  readonly stopMs?: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly channel: string;
  /** The source of the stream: an address, or 'aeron:ipc'. */
  readonly source: string;
  readonly segmentFileLength: number;
  /** The number of segment files. */
  readonly segments: number;
  /** The total length of the segment files. */
  readonly bytes: number;
}

/** The consensus module of a cluster member, and its services. */
export interface MemberView extends ProcessView {
  readonly clusterId: number;
  /** The id of the member; -1 for a standby. */
  readonly memberId: number;
  /** Present for a standby, which follows the log beside the cluster and has neither a role nor a vote. */
  readonly standby?: {
    readonly isFollowing: boolean;
    /** The member from which it receives the log; missing while there is none, and for upstream's `ClusterBackup`. */
    readonly sourceMemberId?: number;
  };
  /** The `directory` of its media driver. */
  readonly driverDirectory: string;
  /** 'FOLLOWER', 'CANDIDATE' or 'LEADER'. Like the next two properties, it is missing if the member is dead. */
  readonly role?: string;
  /** The state of the consensus module, such as 'ACTIVE' or 'SNAPSHOT'. */
  readonly state?: string;
  /** The state of the current election, such as 'CANVASS'; 'CLOSED' if there is none. */
  readonly electionState?: string;
  readonly leadershipTermId?: number;
  /** The position up to which a quorum has the log, as far as this member knows. */
  readonly commitPosition?: number;
  /** The position up to which this member has recorded the log. */
  readonly appendPosition?: number;
  /** The id of the log's recording in the member's archive. */
  readonly logRecordingId?: number;
  /** The number of elections since the member started. */
  readonly elections?: number;
  /** The number of snapshots taken since the member started. */
  readonly snapshots?: number;
  /**
   * How far the member's clock is ahead of those of most other members, in milliseconds; negative if it is slow.
   * Missing if the members do not compare their clocks.
   */
  readonly clockDifferenceMs?: number;
  /** The length of a jump of the clocks that waits for confirmation, in milliseconds. */
  readonly clockJumpMs?: number;
  /** The old logs that repairs have set aside; missing if there are none. `recordingIds` may still be in the archive. */
  readonly oldLogs?: ReadonlyArray<{
    readonly path: string;
    readonly reason: string;
    readonly recordingIds: readonly number[];
  }>;
  /** Why the member is unhealthy, in about 300 characters at most; missing if it is not. */
  readonly unhealthyReason?: string;
  /**
   * Whether the member leads, and was at capacity in 8 of the last 10 seconds. Like the next two properties, it is missing if
   * the member is dead, or runs Java or an earlier version.
   */
  readonly isOverloaded?: boolean;
  /** The total time for which it has held back calls as the leader. */
  readonly heldMs?: number;
  /** The time that its services need for the committed log that they have not applied. */
  readonly backlogMs?: number;
  /** What has recently held back calls at this member as the leader; missing if the member does not tell. */
  readonly limit?: Limit;
  readonly services: readonly ServiceView[];
  /** The connected clients of the cluster, if this version shows them in counters. Followers have none. */
  readonly sessions: readonly SessionView[];
  /** The newest 1,000 terms and snapshots in the recording log, in log order. */
  readonly log: readonly LogEntryView[];
  readonly errors: readonly ErrorView[];
}

/** A service container of a member. */
export interface ServiceView extends ProcessView {
  readonly serviceId: number;
  /** The position up to which the service has read the log. */
  readonly position?: number;
  /**
   * The handler that has been running for at least one second, while everything else in its thread waits;
   * missing if there is none.
   */
  readonly busyWith?: { readonly handler: string; readonly forMs: number };
  /** The time that the service has recently needed for a byte of the log; missing if it is unknown. */
  readonly nsPerByte?: number;
  /** The first ten handlers that have exceeded their time budget since the service started. */
  readonly slowHandlers?: readonly SlowHandlerView[];
  /** What a service of `aeron-ts/kit` has last reported (src/cluster/protocol/service-report.ts); missing for others. */
  readonly report?: ServiceReport;
  readonly errors: readonly ErrorView[];
}

/** A callback of a clustered service, or a command, query or timer of an `aeron-ts/kit` service. */
export interface SlowHandlerView {
  /** The name of the handler, such as "command 'rebuild'" or 'onSessionMessage'. */
  readonly handler: string;
  /** How often the handler has exceeded its time budget. */
  readonly slowRuns: number;
  readonly longestMs: number;
  /** The last time that it did so. */
  readonly lastMs: number;
}

/** A client that is connected to the cluster. */
export interface SessionView {
  readonly sessionId: string;
  /** The description given by the client, and its response channel. */
  readonly label: string;
}

/** An entry of the recording log: a leadership term or a snapshot. */
export interface LogEntryView {
  readonly type: 'term' | 'snapshot' | 'standby snapshot';
  readonly leadershipTermId: number;
  /** The log position at which the term began. */
  readonly termBaseLogPosition: number;
  /** The log position at which the term ended, or the snapshot was taken; missing for the current term. */
  readonly logPosition?: number;
  readonly timeMs: number;
  /** The service that wrote the snapshot; -1 for the consensus module. */
  readonly serviceId: number;
  readonly recordingId: number;
  /** False for a snapshot that was invalidated. */
  readonly isValid: boolean;
}
