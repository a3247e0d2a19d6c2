import { NULL_VALUE, type Procedure } from '../../../agrona/internal.ts';
import type { RecordingDescriptor } from '../../../archive/client/mod.ts';
import { AeronCounters } from '../../../protocol/internal.ts';
import { ClusterAction, ClusterActionRequestDecoder, SnapshotMark, SnapshotMarkerDecoder } from '../../codecs/mod.ts';
import {
  CONSENSUS_MODULE_SERVICE_ID,
  type EntryFields,
  EntryType,
  type NodeStateFile,
  REPLACEMENT_ADVICE,
  RecordingLog,
  recordingsAside,
} from '../../files/mod.ts';
import { ClusterError, ClusterEvent, clusterIdsOf, SnapshotType } from '../../protocol/mod.ts';
import { listRecordings, SERVICE_SNAPSHOT_STREAM_ID } from '../../purge/mod.ts';
import { clusterIdOf, stopLeftRecording } from '../log/log-recording.ts';
import { type ReadingParts, readRecording } from '../log/log-replay.ts';
import { messageReader } from '../log/message-reader.ts';
import type { SnapshotRecording } from '../snapshots/snapshot-recording.ts';
import { IGNORING_SNAPSHOT, isDamage, withoutAdvice } from './find-damage.ts';
import { readTerms } from './read-terms.ts';

export interface RestoreParts extends ReadingParts {
  readonly recordingLog: RecordingLog;
  readonly nodeState: NodeStateFile;
  readonly snapshotRecording: SnapshotRecording;
  readonly report: (event: Error) => void;
}

/** A recording of the log of this member. */
interface FoundLog {
  readonly recordingId: number;
  readonly startPosition: number;
  readonly stopPosition: number;
  readonly terms: readonly EntryFields[];
  /** The positions and times at which the log requests a snapshot. */
  readonly requests: ReadonlyMap<number, SnapshotRequest>;
}

interface SnapshotRequest {
  readonly leadershipTermId: number;
  readonly timestamp: bigint;
}

/**
 * Restores the recording log from the archive if the file is missing or empty although the archive has a log: a script
 * may have emptied all files named `*.log`. The restored file has the terms of the log, and the latest snapshot. A
 * member without a log is new, and so is one that was told to delete its directory (`deleteDirOnStart`).
 * So is one that was interrupted in its first copy: a part of the log may lack what this member had acknowledged, or end with an
 * old list of members.
 *
 * @throws ClusterError LOST_RECORDING_LOG when the archive lacks some of the data
 */
export function* restoreRecordingLog(parts: RestoreParts): Procedure<void> {
  const { context, nodeState, recordingLog, report } = parts;
  const isNew = context.deleteDirOnStart || context.directory.has('joining');
  if (recordingLog.entries.length === 0 && !isNew) {
    const entries = yield* findEntries(parts);
    if (entries.length > 0) {
      recordingLog.replaceAll(entries);
      const path = `${context.clusterDir}/${RecordingLog.FILE_NAME}`;
      report(new ClusterEvent(`${path} was missing or empty, and was restored from the log in the archive`));
    }
  }
  const last = recordingLog.findLastTerm();
  if (last !== undefined && nodeState.candidateTermId() === NULL_VALUE) {
    // The file with the votes is new. Before the old one was lost, this member may have voted in the term after its
    // last one.
    nodeState.proposeMaxCandidateTermId(last.leadershipTermId + 1, 0, context.platform.clock.epochTimeMs());
  }
}

function* findEntries(parts: RestoreParts): Procedure<readonly EntryFields[]> {
  const { clusterDir, logStreamId, snapshotStreamId } = parts.context;
  const old = recordingsAside(parts.context.directory);
  const recordings = (yield* listRecordings(parts.archive)).filter(({ recordingId }) => !old.includes(recordingId));
  const ofStream = (...ids: number[]) => recordings.filter(({ streamId }) => ids.includes(streamId));
  try {
    const log = yield* findLog(
      parts,
      ofStream(logStreamId).filter((recording) => mayBeOwn(parts, recording)),
    );
    if (log === undefined) {
      return [];
    }
    const snapshots = ofStream(snapshotStreamId, SERVICE_SNAPSHOT_STREAM_ID).reverse();
    const snapshot = yield* findSnapshot(parts, log, snapshots);
    if (snapshot.length === 0 && !isFromTheBeginning(log, snapshots.length > 0)) {
      throw new ClusterError('INVALID_SNAPSHOT', 'its log does not begin with the first message, and needs a snapshot');
    }
    return [...log.terms, ...snapshot];
  } catch (cause) {
    if (!isDamage(cause)) {
      throw cause;
    }
    throw new ClusterError(
      'LOST_RECORDING_LOG',
      `${clusterDir}/${RecordingLog.FILE_NAME} is missing or empty, and cannot be restored from the archive: ${withoutAdvice(cause)}. ` +
        REPLACEMENT_ADVICE,
      { cause },
    );
  }
}

/** An active log that names no cluster is either left by a killed member, or that of another cluster on this driver. */
function mayBeOwn({ aeron, context }: RestoreParts, { originalChannel, stopPosition }: RecordingDescriptor): boolean {
  const named = clusterIdOf(originalChannel);
  if (named !== undefined) {
    return named === context.clusterId;
  }
  const running = clusterIdsOf(aeron.countersReader, AeronCounters.CLUSTER_COMMIT_POSITION_TYPE_ID);
  return stopPosition !== NULL_VALUE || running.every((clusterId) => clusterId === context.clusterId);
}

/**
 * Whether the log is complete. A new one, begun by `seed-recording-log-from-snapshot`, does not have the first term.
 */
function isFromTheBeginning({ startPosition, terms }: FoundLog, hasSnapshots: boolean): boolean {
  const first = terms.find(({ logPosition, termBaseLogPosition }) => logPosition !== termBaseLogPosition);
  return startPosition === 0 && !(hasSnapshots && first !== undefined && first.leadershipTermId > 0);
}

/** Returns the longest log: the archive may also have one that was only partly copied. */
function* findLog(parts: RestoreParts, recordings: readonly RecordingDescriptor[]): Procedure<FoundLog | undefined> {
  const logs: FoundLog[] = [];
  for (const recording of recordings) {
    const log = yield* readLog(parts, recording);
    // An application may record a stream with the same stream id.
    if (log.terms.length > 0) {
      yield* stopLeftRecording(parts.archive, log.recordingId);
      logs.push(log);
    }
  }
  const lastTermOf = ({ terms }: FoundLog) => terms.at(-1)!.leadershipTermId;
  return logs.sort((a, b) => lastTermOf(a) - lastTermOf(b) || a.stopPosition - b.stopPosition).at(-1);
}

function* readLog(parts: RestoreParts, recording: RecordingDescriptor): Procedure<FoundLog> {
  const { recordingId, startPosition } = recording;
  const stopPosition = yield* parts.archive.getMaxRecordedPosition(recordingId);
  const requests = new Map<number, SnapshotRequest>();
  const onFragment = messageReader(ClusterActionRequestDecoder, (request, position) => {
    if (request.action() === ClusterAction.SNAPSHOT) {
      requests.set(position, { leadershipTermId: request.leadershipTermId(), timestamp: request.timestamp() });
    }
  });
  const terms = yield* readTerms(parts, recordingId, undefined, stopPosition, onFragment);
  const [first] = requests.values();
  if (terms.length === 0 && first !== undefined) {
    // The beginning of the only term was purged.
    terms.push({
      type: EntryType.TERM,
      recordingId,
      leadershipTermId: first.leadershipTermId,
      termBaseLogPosition: startPosition,
      logPosition: NULL_VALUE,
      timestamp: first.timestamp,
      serviceId: NULL_VALUE,
      archiveEndpoint: undefined,
    });
  }
  return { recordingId, startPosition, stopPosition, terms, requests };
}

/**
 * Returns the entries of the latest complete snapshot that the log has requested; none when there is no such snapshot.
 */
function* findSnapshot(
  parts: RestoreParts,
  log: FoundLog,
  latestFirst: readonly RecordingDescriptor[],
): Procedure<readonly EntryFields[]> {
  /** The recordings of the services by position, and those of the consensus module. */
  const services = new Map<number, number[]>();
  const modules = new Map<number, number>();
  for (const { recordingId, stopPosition } of latestFirst) {
    const mark = yield* readLastMark(parts, recordingId, stopPosition);
    const request = log.requests.get(mark?.logPosition ?? NULL_VALUE);
    if (mark === undefined || request === undefined) {
      continue;
    }
    const { logPosition } = mark;
    if (mark.typeId === SnapshotType.SERVICE) {
      services.set(logPosition, [...(services.get(logPosition) ?? []), recordingId]);
    } else {
      modules.set(logPosition, recordingId);
    }
    const main = modules.get(logPosition);
    const ids = main === undefined ? undefined : yield* inOrder(parts, main, services.get(logPosition) ?? []);
    if (ids !== undefined) {
      const term = log.terms.find(({ leadershipTermId }) => leadershipTermId === request.leadershipTermId)!;
      const entry = { ...term, ...request, type: EntryType.SNAPSHOT, logPosition };
      return [
        ...ids.map((id, serviceId) => ({ ...entry, recordingId: id, serviceId })).reverse(),
        { ...entry, recordingId: main!, serviceId: CONSENSUS_MODULE_SERVICE_ID },
      ];
    }
  }
  return [];
}

/**
 * Reads the marker at the end of a snapshot; undefined when there is none, because the snapshot is incomplete or
 * damaged.
 */
function* readLastMark(parts: RestoreParts, recordingId: number, stopPosition: number) {
  let last: { readonly typeId: bigint; readonly logPosition: number } | undefined;
  const onFragment = messageReader(SnapshotMarkerDecoder, (marker, position) => {
    const hasExtension = parts.context.serviceCount === 0;
    if (hasExtension && last !== undefined) {
      return; // The extension has markers of its own.
    }
    // The state of a service or an extension follows after its markers. Its checksum shows later whether it is complete.
    const isLast = position === stopPosition || marker.typeId() === SnapshotType.SERVICE || hasExtension;
    const isEnd = marker.mark() === SnapshotMark.END && isLast;
    last = isEnd ? { typeId: marker.typeId(), logPosition: marker.logPosition() } : undefined;
  });
  try {
    yield* readRecording(parts, recordingId, 0, stopPosition, onFragment);
  } catch (error) {
    if (!isDamage(error)) {
      throw error;
    }
  }
  return last;
}

/** Only a checksum shows whether an extension's state is complete, and Java writes none. */
function* isProvenComplete(recording: SnapshotRecording, recordingId: number): Procedure<boolean> {
  try {
    return (yield* recording.load(recordingId, IGNORING_SNAPSHOT)) !== undefined;
  } catch (error) {
    if (!isDamage(error)) {
      throw error;
    }
    return false;
  }
}

/**
 * Returns the recordings of the services in the order of their ids; undefined when some are missing, or cannot be
 * distinguished.
 */
function* inOrder(
  { context: { serviceCount }, snapshotRecording }: RestoreParts,
  moduleRecordingId: number,
  recordingIds: readonly number[],
): Procedure<readonly number[] | undefined> {
  if (serviceCount === 0) {
    return (yield* isProvenComplete(snapshotRecording, moduleRecordingId)) ? [] : undefined;
  }
  if (recordingIds.length < serviceCount || (recordingIds.length === 1 && serviceCount === 1)) {
    return recordingIds.length === serviceCount ? recordingIds : undefined;
  }
  const expected = (yield* snapshotRecording.load(moduleRecordingId, IGNORING_SNAPSHOT)) ?? [];
  const left = new Map<number, string>();
  for (const recordingId of recordingIds) {
    const { checksum, length } = yield* snapshotRecording.checksum(NULL_VALUE, recordingId);
    left.set(recordingId, `${length} ${checksum}`);
  }
  const ordered = [...expected]
    .sort((a, b) => a.serviceId - b.serviceId)
    .map(({ checksum, length }) => {
      const found = [...left].find(([, content]) => content === `${length} ${checksum}`)?.[0];
      left.delete(found ?? NULL_VALUE);
      return found;
    })
    .filter((id) => id !== undefined);
  return ordered.length === serviceCount ? ordered : undefined;
}
