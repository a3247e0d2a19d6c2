import { NULL_VALUE, type Procedure } from '../../agrona/internal.ts';
import type { AeronArchive, RecordingDescriptor } from '../../archive/client/mod.ts';
import { DataHeaderFlyweight, FrameDescriptor } from '../../protocol/internal.ts';
import { describeRecording, positionOf } from '../admin/mod.ts';
import { MemberListDecoder, MessageHeaderDecoder, NewLeadershipTermEventDecoder } from '../codecs/mod.ts';
import { LocalReplay, readMemberList, stopLeftRecording } from '../consensus/mod.ts';
import {
  CONSENSUS_MODULE_SERVICE_ID,
  EntryType,
  isValidSnapshot,
  type RecordingLog,
  type Snapshot,
} from '../files/mod.ts';
import { ClusterError } from '../protocol/mod.ts';
import type { StandbyContext } from './context.ts';
import { writeFollowedMembers } from './followed-members.ts';
import { type BlockInspector, RecordedCopy } from './recorded-copy.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;
const { BEGIN_FRAG_FLAG } = FrameDescriptor;

/** The first frame of an entry of the log. With its term and its time, it tells this log from any other. */
export interface LogFrame {
  readonly position: number;
  readonly end: number;
  readonly payload: Uint8Array;
}

/** The log and the snapshots of a standby: the recordings in its archive, and their entries in its recording log. */
export class StandbyLog {
  readonly archive: AeronArchive;
  readonly recordingLog: RecordingLog;
  /** The recording of the log; undefined until the standby has one. */
  copy: RecordedCopy | undefined;
  /** The beginning of the last entry; undefined when the log is empty. */
  lastFrame: LogFrame | undefined;
  readonly #context: StandbyContext;
  readonly #header = new MessageHeaderDecoder();
  readonly #newTerm = new NewLeadershipTermEventDecoder();
  readonly #memberList = new MemberListDecoder();

  constructor(context: StandbyContext, archive: AeronArchive, recordingLog: RecordingLog) {
    this.#context = context;
    this.archive = archive;
    this.recordingLog = recordingLog;
  }

  /** The position up to which the log is recorded. */
  get position(): number {
    return this.copy?.recordedPosition ?? 0;
  }

  /** The latest snapshots of the services, followed by that of the consensus module; empty when there are none. */
  get snapshots(): Snapshot[] {
    const logPosition = this.recordingLog.getLatestSnapshot(CONSENSUS_MODULE_SERVICE_ID)?.logPosition;
    return this.recordingLog.entries.filter((entry) => isValidSnapshot(entry) && entry.logPosition === logPosition);
  }

  /** Continues the log from an earlier run, if there is one. @throws ClusterError UNKNOWN_RECORDING; ArchiveError */
  *open(): Procedure {
    const { archive, recordingLog } = this;
    const extendedId = recordingLog.findLastTermRecordingId();
    if (extendedId !== NULL_VALUE) {
      yield* stopLeftRecording(archive, extendedId);
      const recording = yield* describeRecording(archive, extendedId);
      const inspect = this.#inspect;
      this.copy = yield* RecordedCopy.start(archive, recording, recording.stopPosition, { extendedId, inspect });
      yield* this.#findLastFrame(recording);
    }
  }

  /**
   * Replaces the log and the snapshots. After a crash, the standby has either the old ones or the new ones.
   * @param snapshots are in this archive, and the new log begins at their position; none for a log from position 0
   */
  *begin(like: RecordingDescriptor, snapshots: readonly Snapshot[]): Procedure {
    const position = positionOf(snapshots);
    const copy = yield* RecordedCopy.start(this.archive, like, position, { inspect: this.#inspect });
    const terms = snapshots.slice(-1).map((snapshot) => ({
      ...snapshot,
      type: EntryType.TERM,
      recordingId: copy.recordingId,
      logPosition: NULL_VALUE,
      serviceId: NULL_VALUE,
    }));
    const entries = [...terms, ...snapshots.map((snapshot) => ({ ...snapshot, type: EntryType.SNAPSHOT }))];
    try {
      this.recordingLog.replaceAll(entries.map((entry) => ({ ...entry, archiveEndpoint: undefined })));
    } catch (error) {
      copy.close();
      throw error;
    }
    this.copy?.close();
    this.copy = copy;
    this.lastFrame = undefined;
  }

  /** Adds a set of snapshots, that of the consensus module last. The log must have reached their position. */
  enter(snapshots: readonly Snapshot[]): void {
    for (const snapshot of snapshots) {
      this.recordingLog.appendSnapshot(snapshot);
    }
    this.recordingLog.force(this.#context.fileSyncLevel);
  }

  /** Notes the last entry, and stores new terms and members before the archive has them, so that no crash loses one. */
  readonly #inspect: BlockInspector = (buffer, offset, length, position) => {
    let last: number | undefined;
    for (let at = offset; at < offset + length; at += FrameDescriptor.alignFrameLength(buffer.getInt32(at))) {
      if ((FrameDescriptor.frameFlags(buffer, at) & BEGIN_FRAG_FLAG) !== 0) {
        last = at;
        if (this.#memberList.wrapAndApplyHeader(buffer, at + HEADER_LENGTH, this.#header)) {
          writeFollowedMembers(this.#context.directory, readMemberList(this.#memberList).members);
        }
        if (this.#newTerm.wrapAndApplyHeader(buffer, at + HEADER_LENGTH, this.#header)) {
          this.#enterTerm(this.#newTerm);
        }
      }
    }
    if (last !== undefined) {
      const frameLength = buffer.getInt32(last);
      const start = position + last - offset;
      const payload = buffer.copyBytes(last + HEADER_LENGTH, frameLength - HEADER_LENGTH);
      this.lastFrame = { position: start, end: start + FrameDescriptor.alignFrameLength(frameLength), payload };
    }
  };

  /** Terms without a leader have no entries in the log, and are empty. */
  #enterTerm(event: NewLeadershipTermEventDecoder): void {
    const { recordingLog } = this;
    const lastId = recordingLog.findLastTerm()?.leadershipTermId ?? NULL_VALUE;
    for (let id = lastId + 1; id <= event.leadershipTermId(); id++) {
      recordingLog.appendTerm(this.copy!.recordingId, id, event.termBaseLogPosition(), event.timestamp());
    }
    recordingLog.force(this.#context.fileSyncLevel);
  }

  /** Reads the last term buffer of the log. No message begins in one and ends in the next. */
  *#findLastFrame({ recordingId, startPosition, stopPosition, termBufferLength }: RecordingDescriptor): Procedure {
    if (stopPosition === startPosition) {
      return;
    }
    const position = Math.max(startPosition, Math.floor((stopPosition - 1) / termBufferLength) * termBufferLength);
    const { replayChannel: channel, replayStreamId: streamId } = this.#context;
    const replay = new LocalReplay(this.archive);
    try {
      const request = { recordingId, position, length: stopPosition - position, channel, streamId };
      const image = yield* replay.start(this.archive.context.aeron, request);
      while (image.position < stopPosition) {
        const length = image.blockPoll((buffer, offset, blockLength) => {
          if (!FrameDescriptor.isPaddingFrame(buffer, offset)) {
            this.#inspect(buffer, offset, blockLength, image.position);
          }
        }, termBufferLength);
        if (length === 0 && image.isClosed) {
          throw new ClusterError(
            'DAMAGED_LOG',
            `the log of the standby cannot be read after position ${image.position}: empty its directory, and it copies everything again`,
          );
        }
        yield length;
      }
    } finally {
      replay.closeSubscription();
    }
  }
}
