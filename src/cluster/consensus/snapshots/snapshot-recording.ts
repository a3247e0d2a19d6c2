import { type AtomicBuffer, CountersDescriptor, crc32c, type Procedure, until } from '../../../agrona/internal.ts';
import { type AeronArchive, RecordingPos, SourceLocation } from '../../../archive/client/mod.ts';
import {
  type Aeron,
  type ExclusivePublication,
  type FragmentHandler,
  type Image,
  Publication,
} from '../../../client/internal.ts';
import { ChannelUri } from '../../../protocol/internal.ts';
import { ClusterError } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import { awaitStopPosition, withinMessageTimeout } from '../log/log-recording.ts';
import { LocalReplay } from '../log/log-replay.ts';
import type { EncodedMessages, ServiceChecksum } from './snapshot-encoder.ts';
import { type SnapshotListener, SnapshotLoader } from './snapshot-loader.ts';

const { NULL_COUNTER_ID } = CountersDescriptor;
/** The maximum number of messages that are written in one duty cycle. */
const BATCH = 50;
/** The maximum number of fragments that are read back in one duty cycle. */
const READ_BACK_BATCH = 1000;

type Channels = Pick<
  ConsensusModuleContext,
  'snapshotChannel' | 'snapshotStreamId' | 'replayChannel' | 'replayStreamId'
>;

/** Writes and reads snapshots as recordings in this node's archive. */
export class SnapshotRecording {
  readonly #aeron: Aeron;
  readonly #archive: AeronArchive;
  readonly #context: Channels;

  constructor(aeron: Aeron, archive: AeronArchive, context: Channels) {
    this.#aeron = aeron;
    this.#archive = archive;
    this.#context = context;
  }

  /**
   * Records the messages of a snapshot. Returns the id of the recording.
   * @param onBegin called with that id as soon as there is a recording
   * @throws ClusterError SNAPSHOT_FAILED; ArchiveError
   */
  *take(messages: EncodedMessages, onBegin: (recordingId: number) => void): Procedure<number> {
    const { snapshotChannel, snapshotStreamId } = this.#context;
    const id = this.#aeron.asyncAddExclusivePublication(snapshotChannel, snapshotStreamId);
    try {
      const publication = yield* until(() => this.#aeron.getExclusivePublication(id));
      const { sessionId } = publication;
      const channel = ChannelUri.addSessionId(snapshotChannel, sessionId);
      yield* this.#archive.startRecording(channel, snapshotStreamId, SourceLocation.LOCAL, true);
      const counters = this.#aeron.countersReader;
      const recorded = until(() => {
        const found = RecordingPos.findCounterIdBySession(counters, sessionId, this.#archive.archiveId);
        return found === NULL_COUNTER_ID ? undefined : found;
      });
      const counterId = yield* withinMessageTimeout(this.#archive, recorded, 'the snapshot is not being recorded');
      const recordingId = RecordingPos.getRecordingId(counters, counterId);
      onBegin(recordingId);
      yield* write(publication, messages);
      while (counters.getCounterValue(counterId) < publication.position) {
        if (!RecordingPos.isActive(counters, counterId, recordingId)) {
          throw new ClusterError('SNAPSHOT_FAILED', `recording has stopped unexpectedly: ${recordingId}`);
        }
        yield;
      }
      return recordingId;
    } finally {
      this.#aeron.asyncRemovePublication(id);
    }
  }

  /**
   * Loads the snapshot of a consensus module. Returns the checksums of the services' snapshots; undefined when it does
   * not contain them.
   * @param extensionMessages receives the messages of the extension
   * @throws ClusterError INVALID_SNAPSHOT; ArchiveError; and what the listener throws
   */
  *load(
    recordingId: number,
    listener: SnapshotListener,
    extensionMessages?: AtomicBuffer[],
  ): Procedure<readonly ServiceChecksum[] | undefined> {
    const replay = new LocalReplay(this.#archive);
    try {
      const image = yield* this.#startReplay(replay, recordingId);
      const loader = new SnapshotLoader(image, listener, extensionMessages);
      const readUntil = function* (isRead: () => boolean): Procedure<void> {
        while (!isRead()) {
          if (loader.poll() === 0 && !isRead()) {
            if (image.isClosed) {
              throw new ClusterError('INVALID_SNAPSHOT', `snapshot ended unexpectedly: recordingId=${recordingId}`);
            }
            yield;
          }
        }
      };
      yield* readUntil(() => loader.isDone);
      if (extensionMessages !== undefined || loader.extensionChecksum !== undefined) {
        const length = yield* awaitStopPosition(this.#archive, recordingId);
        yield* readUntil(() => image.position >= length);
        loader.verifyExtension();
      }
      return loader.services;
    } finally {
      replay.closeSubscription();
    }
  }

  /** Reads the snapshot of a service, and returns its checksum. @throws ClusterError INVALID_SNAPSHOT; ArchiveError */
  *checksum(serviceId: number, recordingId: number): Procedure<ServiceChecksum> {
    const length = yield* awaitStopPosition(this.#archive, recordingId);
    const replay = new LocalReplay(this.#archive);
    try {
      const image = yield* this.#startReplay(replay, recordingId, length);
      let checksum = 0;
      const onFragment: FragmentHandler = (buffer, offset, fragmentLength) => {
        checksum = crc32c().compute(buffer, offset, fragmentLength, checksum);
      };
      while (image.position < length) {
        if (image.poll(onFragment, READ_BACK_BATCH) === 0 && image.isClosed) {
          throw new ClusterError(
            'INVALID_SNAPSHOT',
            `its replay has ended at position ${image.position} instead of ${length}`,
          );
        }
        yield;
      }
      return { serviceId, length, checksum };
    } finally {
      replay.closeSubscription();
    }
  }

  #startReplay(replay: LocalReplay, recordingId: number, length?: number): Procedure<Image> {
    const { replayChannel: channel, replayStreamId: streamId } = this.#context;
    const extent = length === undefined ? {} : { length };
    return replay.start(this.#aeron, { recordingId, position: 0, channel, streamId, ...extent });
  }
}

function* write(publication: ExclusivePublication, { buffer, ends }: EncodedMessages): Procedure<void> {
  let begin = 0;
  for (let i = 0; i < ends.length;) {
    const position = publication.offer(buffer, begin, ends[i]! - begin);
    if (position > 0) {
      begin = ends[i]!;
      i++;
      if (i % BATCH !== 0) {
        continue;
      }
    } else if (position !== Publication.BACK_PRESSURED && position !== Publication.ADMIN_ACTION) {
      throw new ClusterError(
        'SNAPSHOT_FAILED',
        `the snapshot cannot be written: ${Publication.errorString(position)}; check that the archive runs and has space`,
      );
    }
    yield;
  }
}
