import { AeronError, messageOf, rethrowingErrorHandler } from '../../agrona/internal.ts';
import type { Image } from '../../client/internal.ts';
import { MessageHeaderDecoder, NewLeadershipTermEventDecoder } from '../../cluster/codecs/mod.ts';
import { TermCollector } from '../../cluster/consensus/mod.ts';
import { type EntryFields, type Snapshot, timestampMs } from '../../cluster/files/mod.ts';
import { ClusterError } from '../../cluster/protocol/mod.ts';
import { type EntryHandler, type MemberFiles, RecordedStream, readEntries } from '../../replay/mod.ts';

export const FRAGMENT_LIMIT = 1000;

/** The directory of an archive, whose recordings are read without an archive. */
export type ArchiveFiles = Pick<MemberFiles, 'platform' | 'archiveDir' | 'catalog'>;

/** Whether an entry of the log is wanted, by the position at which it ends and its time in milliseconds since 1970. */
export type EntryFilter = (position: number, timeMs: number) => boolean;

/** What a log has. */
export interface LogContent {
  /** The position after the last whole entry. */
  readonly position: number;
  /** The time of that entry, in milliseconds since 1970. */
  readonly timeMs: number;
  /** The leadership terms, as entries of a recording log. */
  readonly terms: readonly EntryFields[];
}

/**
 * Reads the log after a snapshot, up to the first entry that is not wanted.
 * @param snapshot undefined to read the log from its beginning
 * @throws ClusterError DAMAGED_LOG when it has a gap, or does not reach its end; AeronError DAMAGED_RECORDING
 */
export function readLog(
  archive: ArchiveFiles,
  recordingId: number,
  snapshot: Snapshot | undefined,
  isWanted: EntryFilter,
): LogContent {
  const { startPosition, stopPosition } = archive.catalog.recordingSummary(recordingId);
  const from = snapshot?.logPosition ?? 0;
  if (from < startPosition) {
    throw new ClusterError(
      'DAMAGED_LOG',
      `the log in ${archive.archiveDir} begins at position ${startPosition}, and ` +
        `${snapshot === undefined ? 'there is no snapshot' : `the latest snapshot is of position ${from}`}: what lies ` +
        'between is missing; use another backup',
    );
  }
  const terms = new TermCollector(recordingId, startPosition);
  if (snapshot !== undefined) {
    terms.enter(snapshot);
  }
  let position = from;
  let timeMs = snapshot === undefined ? 0 : timestampMs(snapshot.timestamp);
  let isPast = false;
  const [header, term] = [new MessageHeaderDecoder(), new NewLeadershipTermEventDecoder()];
  const onEntry: EntryHandler = (moment, buffer, offset) => {
    isPast = !isWanted(moment.position, moment.timeMs);
    if (isPast) {
      return false;
    }
    ({ position, timeMs } = moment);
    if (term.wrapAndApplyHeader(buffer, offset, header)) {
      terms.enter({
        leadershipTermId: term.leadershipTermId(),
        termBaseLogPosition: term.termBaseLogPosition(),
        timestamp: term.timestamp(),
      });
    }
    return true;
  };
  const { platform, archiveDir, catalog } = archive;
  const log = { platform, archiveDir, catalog, logRecordingId: recordingId };
  const end = reading(archive, recordingId, from, () => readEntries(log, from, onEntry, timeMs));
  if (!isPast && end < stopPosition) {
    throw new ClusterError(
      'DAMAGED_LOG',
      `the log in ${archive.archiveDir} ends at position ${end} instead of ${stopPosition}: a part of it is missing; ` +
        'copy the directory again, or use another backup',
    );
  }
  return { position, timeMs, terms: terms.entries };
}

/**
 * Streams a recording until it ends or `isEnough` holds. Returns the position that was reached.
 * @param poll takes what has arrived
 * @throws ClusterError DAMAGED_LOG when the files do not have that position; AeronError DAMAGED_RECORDING; what `poll` throws
 */
export function readRecording(
  archive: ArchiveFiles,
  recordingId: number,
  from: number,
  poll: (image: Image) => void,
  isEnough = (_image: Image): boolean => false,
): number {
  const stream = reading(
    archive,
    recordingId,
    from,
    () => new RecordedStream(archive, recordingId, from, rethrowingErrorHandler),
  );
  const { image } = stream;
  try {
    while (!isEnough(image) && stream.feed(FRAGMENT_LIMIT) > 0) {
      for (let position = -1; position !== image.position;) {
        position = image.position;
        poll(image);
      }
    }
    return image.position;
  } finally {
    stream.close();
  }
}

function reading<T>(archive: ArchiveFiles, recordingId: number, from: number, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    if (AeronError.hasCode(cause, 'DAMAGED_RECORDING')) {
      throw cause;
    }
    throw new ClusterError(
      'DAMAGED_LOG',
      `recording ${recordingId} in ${archive.archiveDir} cannot be read from position ${from} (${messageOf(cause)}): a part of it is ` +
        'missing; copy the directory again, or use another backup',
      { cause },
    );
  }
}
