import { type Procedure, SECOND_NS } from '../../agrona/internal.ts';
import type { Aeron } from '../../client/internal.ts';
import type { SbeBuffer } from '../../sbe/mod.ts';
import {
  BackupQueryEncoder,
  BackupResponseDecoder,
  MessageHeaderDecoder,
  MessageHeaderEncoder,
} from '../codecs/mod.ts';
import {
  addSkippedCalls,
  areTermMarks,
  type IdentityRecord,
  identityIn,
  type LogIdentity,
  MAX_KEPT_MARKS,
  type MemberDirectory,
  parseIdentity,
  parseUndoPoints,
  readIdentity,
  type Snapshot,
  type TermMark,
  type UndoPoint,
  writeIdentity,
} from '../files/mod.ts';
import { Members, PROTOCOL_SEMANTIC_VERSION, readTrailer } from '../protocol/mod.ts';
import { type MemberLink, request } from './member-request.ts';

/** The log and the snapshots that a member offers to backups. */
export interface BackupOffer {
  readonly logRecordingId: number;
  /** The id of the counter of the member's driver with the position up to which its log is committed. */
  readonly commitPositionCounterId: number;
  readonly leaderMemberId: number;
  readonly leadershipTermId: number;
  /** The position at which that term begins. */
  readonly termBaseLogPosition: number;
  /** The id of the member that has answered. */
  readonly memberId: number;
  /** The latest snapshots of the services, followed by that of the consensus module; empty when there are none. */
  readonly snapshots: readonly Snapshot[];
  /** The endpoints of all members, in the format of the option `clusterMembers`. */
  readonly clusterMembers: string;
  readonly members: Members;
  /** undefined if the member is Java's or of an earlier release, or its cluster has no identity yet. */
  readonly identity: LogIdentity | undefined;
  /** Like `identity`, but also set for a restored member that knows its fork, and not yet its new timeline. */
  readonly lineage: IdentityRecord | undefined;
  /** The text of the member's file `skipped-calls`, if it has one. */
  readonly skippedCalls: string | undefined;
  /** The cluster time of the answer, in milliseconds since 1970; undefined from Java or an earlier release. */
  readonly timeMs?: number | undefined;
  /** The time that its services need for the committed log; undefined from Java or an earlier release. */
  readonly backlogMs?: number | undefined;
  /** The call for which its service is on hold, such as '8352.0'; undefined if it is not, and from an earlier version. */
  readonly heldCall?: string | undefined;
  /** The moments before migrations that the member still keeps. */
  readonly undoPoints?: readonly UndoPoint[];
  /** The name of the kit service; undefined for another service, and from an earlier version. */
  readonly service?: string | undefined;
  /** Whether the member is known to run a `ClusteredService` instead, as one of `serveMember` is since 0.6.0. */
  readonly isPlain?: boolean;
  /** Those of the latest terms; undefined from Java or an earlier version. */
  readonly marks?: readonly TermMark[] | undefined;
}

interface BackupQueryOptions extends MemberLink {
  /** Asks for the latest snapshots at or before this position of the log; by default for the latest ones. */
  readonly logPosition?: number | undefined;
}

/**
 * Asks a member which recordings a backup needs. Repeats the query until it is answered, because a member does not
 * answer during an election.
 * @throws ClusterError BACKUP_REFUSED
 */
export function queryBackup(aeron: Aeron, options: BackupQueryOptions): Procedure<BackupOffer> {
  const correlationId = BigInt(aeron.nextCorrelationId());
  return request(aeron, options, {
    correlationId,
    retryNs: SECOND_NS,
    encode: (buffer, responseChannel, credentials) =>
      new BackupQueryEncoder()
        .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
        .correlationId(correlationId)
        .responseStreamId(options.streamId)
        .version(PROTOCOL_SEMANTIC_VERSION)
        .logPosition(options.logPosition ?? Number.MAX_SAFE_INTEGER)
        .responseChannel(responseChannel)
        .putEncodedCredentials(credentials).limit,
    decode: (message) => readOffer(message, correlationId),
  });
}

/** The log position of a set of snapshots; 0 when there are none. */
export function positionOf(snapshots: readonly Snapshot[]): number {
  return snapshots.at(-1)?.logPosition ?? 0;
}

/** Stores the side files that belong to a copy of the log: its identity, and the skipped calls in addition to known ones. */
export function storeOffer(directory: MemberDirectory, { lineage, skippedCalls }: BackupOffer): void {
  const own = lineage && readIdentity(directory);
  const hasNewRules = own?.timeline === lineage?.timeline && own?.sbe === undefined && lineage?.sbe !== undefined;
  if (lineage !== undefined && (own === undefined || hasNewRules)) {
    writeIdentity(directory, lineage);
  }
  addSkippedCalls(directory, skippedCalls);
}

function readOffer(message: SbeBuffer, correlationId: bigint): BackupOffer | undefined {
  const response = new BackupResponseDecoder();
  if (
    !response.wrapAndApplyHeader(message, 0, new MessageHeaderDecoder()) ||
    response.correlationId() !== correlationId
  ) {
    return undefined;
  }
  const snapshots: Snapshot[] = [];
  for (const group = response.snapshots(); group.hasNext();) {
    group.next();
    snapshots.push({
      recordingId: group.recordingId(),
      leadershipTermId: group.leadershipTermId(),
      termBaseLogPosition: group.termBaseLogPosition(),
      logPosition: group.logPosition(),
      timestamp: group.timestamp(),
      serviceId: group.serviceId(),
    });
  }
  // A set of snapshots is valid as soon as it has that of the consensus module. Its id is the lowest, so it is added
  // last.
  snapshots.sort((a, b) => b.serviceId - a.serviceId);
  const clusterMembers = response.clusterMembers();
  const trailer = readTrailer(message, 0, message.u8.length) ?? '';
  const record = parseIdentity(trailer);
  const fields: Record<string, unknown> = record ? JSON.parse(trailer) : {};
  const { backlogMs, heldCall, isPlain, marks, service, skippedCalls: skipped, timeMs, undoPoints } = fields;
  return {
    backlogMs: typeof backlogMs === 'number' ? backlogMs : undefined,
    heldCall: typeof heldCall === 'string' ? heldCall : undefined,
    service: typeof service === 'string' ? service : undefined,
    isPlain: isPlain === true && service === undefined,
    marks: areTermMarks(marks, MAX_KEPT_MARKS) ? marks : undefined,
    leadershipTermId: response.lastLeadershipTermId(),
    termBaseLogPosition: response.lastTermBaseLogPosition(),
    timeMs: typeof timeMs === 'number' ? timeMs : undefined,
    undoPoints: parseUndoPoints(`${undoPoints}`),
    logRecordingId: response.logRecordingId(),
    commitPositionCounterId: response.commitPositionCounterId(),
    leaderMemberId: response.leaderMemberId(),
    memberId: response.memberId(),
    snapshots,
    clusterMembers,
    members: Members.parse(clusterMembers),
    identity: record && identityIn(record),
    lineage: record?.timeline || record?.ancestors.length ? record : undefined,
    skippedCalls: typeof skipped === 'string' && skipped !== '' ? skipped : undefined,
  };
}
