import { AeronError, type AtomicBuffer, NULL_POSITION } from '../agrona/internal.ts';
import { RecordingReader, SegmentFiles } from '../archive/server/mod.ts';
import { BufferBuilder } from '../client/internal.ts';
import {
  ClusterActionRequestDecoder,
  MemberListDecoder,
  MessageHeaderDecoder,
  NewLeadershipTermEventDecoder,
  SessionCloseEventDecoder,
  SessionMessageHeaderDecoder,
  SessionOpenEventDecoder,
  TimerEventDecoder,
} from '../cluster/codecs/mod.ts';
import { timestampMs } from '../cluster/files/mod.ts';
import { DataHeaderFlyweight, FrameDescriptor, HeaderFlyweight } from '../protocol/internal.ts';
import type { MemberFiles } from './member-files.ts';

const HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
const messageHeader = new MessageHeaderDecoder();
/** The messages of a log with the time at which the leader has written them. */
const TIMED = new Map(
  [
    SessionMessageHeaderDecoder,
    TimerEventDecoder,
    SessionOpenEventDecoder,
    SessionCloseEventDecoder,
    ClusterActionRequestDecoder,
    NewLeadershipTermEventDecoder,
    MemberListDecoder,
  ].map((Decoder) => [Decoder.TEMPLATE_ID as number, new Decoder()] as const),
);

/** A moment of a log: the position at which an entry ends, and the time of that entry in milliseconds since 1970. */
export interface Moment {
  readonly position: number;
  readonly timeMs: number;
}

/** Receives an entry of a log, with its header. Returns whether it wants the next one too. */
export type EntryHandler = (moment: Moment, buffer: AtomicBuffer, offset: number, length: number) => boolean;

/** Returns the time of an entry of a log, in milliseconds since 1970; undefined if it has none. */
export function timeOfEntry(buffer: AtomicBuffer, offset: number, length: number): number | undefined {
  if (length < HEADER_LENGTH || messageHeader.wrap(buffer, offset).schemaId() !== TimerEventDecoder.SCHEMA_ID) {
    return undefined;
  }
  const message = TIMED.get(messageHeader.templateId())?.wrap(
    buffer,
    offset + HEADER_LENGTH,
    messageHeader.blockLength(),
    messageHeader.version(),
  );
  return message && timestampMs(message.timestamp());
}

/**
 * Passes the entries after a position to a handler, until it has enough or the recorded log ends. Returns the position reached.
 * @param startMs the time at `from`. With it, entries without a time are passed too, with that of the entry before.
 * @throws AeronError INVALID_POSITION, MISSING_SEGMENT, DAMAGED_RECORDING; what the handler throws
 */
export function readEntries(
  member: Pick<MemberFiles, 'platform' | 'archiveDir' | 'catalog' | 'logRecordingId'>,
  from: number,
  onEntry: EntryHandler,
  startMs?: number,
): number {
  const { platform, archiveDir, catalog, logRecordingId } = member;
  const recording = catalog.recordingSummary(logRecordingId);
  const reader = new RecordingReader(platform.files, archiveDir, recording, from, undefined, { platform });
  let isWanted = true;
  let timeMs = startMs;
  /** The fragments so far of an entry whose beginning was read. */
  const entry = new BufferBuilder();
  const onWhole = (buffer: AtomicBuffer, offset: number, length: number, position: number) => {
    timeMs = timeOfEntry(buffer, offset, length) ?? (startMs === undefined ? undefined : timeMs);
    isWanted = timeMs === undefined || onEntry({ position, timeMs }, buffer, offset, length);
  };
  const onFrame = (buffer: AtomicBuffer, offset: number, length: number, type: number, flags: number) => {
    if (type === HeaderFlyweight.HDR_TYPE_PAD) {
      return;
    }
    const end = reader.replayPosition + FrameDescriptor.alignFrameLength(DataHeaderFlyweight.HEADER_LENGTH + length);
    const place = flags & FrameDescriptor.UNFRAGMENTED;
    if (place === FrameDescriptor.UNFRAGMENTED) {
      onWhole(buffer, offset, length, end);
    } else if (place === FrameDescriptor.BEGIN_FRAG_FLAG) {
      entry.reset().append(buffer, offset, length);
    } else if (entry.limit > 0) {
      entry.append(buffer, offset, length);
      if (place === FrameDescriptor.END_FRAG_FLAG) {
        onWhole(entry.buffer, 0, entry.limit, end);
        entry.reset();
      }
    }
  };
  try {
    while (isWanted && !reader.isDone) {
      reader.poll(onFrame, 1);
    }
    return reader.replayPosition;
  } finally {
    reader.close();
  }
}

/**
 * Finds the last entry for which a condition holds, which must hold for all earlier ones too; undefined if there is none.
 * Each term buffer begins with an entry, so a binary search among them leaves only one to be read.
 * @throws AeronError MISSING_SEGMENT, DAMAGED_RECORDING
 */
export function lastEntry(member: MemberFiles, holds: (moment: Moment) => boolean): Moment | undefined {
  const { platform, archiveDir, catalog, logRecordingId } = member;
  const { startPosition, stopPosition, termBufferLength, segmentFileLength } = catalog.recordingSummary(logRecordingId);
  const lastSegment =
    SegmentFiles.listSegments(platform.files, archiveDir, logRecordingId).at(-1) ?? -segmentFileLength;
  const end = stopPosition === NULL_POSITION ? lastSegment + segmentFileLength : stopPosition;
  const lastFrom = (position: number, maxEntries: number) => {
    let last: Moment | undefined;
    let entries = 0;
    readEntries(member, position, (moment) => {
      last = holds(moment) ? moment : last;
      return last === moment && ++entries < maxEntries;
    });
    return last;
  };
  const holdsAtStart = (term: number) => {
    try {
      return lastFrom(term * termBufferLength, 1) !== undefined;
    } catch (error) {
      if (AeronError.hasCode(error, 'INVALID_POSITION')) {
        return false; // An active recording has not reached this term.
      }
      throw error;
    }
  };
  let low = Math.floor(startPosition / termBufferLength);
  for (let high = Math.ceil(end / termBufferLength); high - low > 1;) {
    const middle = Math.floor((low + high) / 2);
    [low, high] = holdsAtStart(middle) ? [middle, high] : [low, middle];
  }
  return end > startPosition ? lastFrom(Math.max(startPosition, low * termBufferLength), Infinity) : undefined;
}
