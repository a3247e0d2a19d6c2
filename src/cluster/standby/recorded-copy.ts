import { type AtomicBuffer, CountersDescriptor, type Procedure, until } from '../../agrona/internal.ts';
import { type AeronArchive, type RecordingDescriptor, RecordingPos, SourceLocation } from '../../archive/client/mod.ts';
import { type BlockHandler, type ExclusivePublication, type Image, Publication } from '../../client/internal.ts';
import { ChannelUri, DataHeaderFlyweight, FrameDescriptor } from '../../protocol/internal.ts';
import { withinMessageTimeout } from '../consensus/mod.ts';

const BLOCK_LENGTH = 1024 * 1024;

/** Receives each block of data frames before it is recorded, with the position at which it begins. */
export type BlockInspector = (buffer: AtomicBuffer, offset: number, length: number, position: number) => void;

/**
 * A recording in the archive of this machine, which has the frames of a recording elsewhere at the same positions. It
 * stays active while one replay after the other feeds it:
 *
 *     image of a replay ──▶ inspector ──▶ IPC publication ──▶ archive
 */
export class RecordedCopy {
  readonly recordingId: number;
  readonly #archive: AeronArchive;
  readonly #publication: ExclusivePublication;
  readonly #counterId: number;
  readonly #inspect: BlockInspector;
  #recordedPosition: number;

  private constructor(
    archive: AeronArchive,
    publication: ExclusivePublication,
    counterId: number,
    inspect: BlockInspector,
  ) {
    this.recordingId = RecordingPos.getRecordingId(archive.context.aeron.countersReader, counterId);
    this.#archive = archive;
    this.#publication = publication;
    this.#counterId = counterId;
    this.#inspect = inspect;
    this.#recordedPosition = publication.position;
  }

  /**
   * Starts to record at a position.
   * @param like has the lengths and ids of the stream
   * @param extendedId the recording to continue; by default there is a new one
   * @throws ArchiveError; ClusterError ARCHIVE_TIMEOUT; RegistrationError
   */
  static *start(
    archive: AeronArchive,
    like: RecordingDescriptor,
    position: number,
    { extendedId, inspect = () => {} }: { readonly extendedId?: number; readonly inspect?: BlockInspector } = {},
  ): Procedure<RecordedCopy> {
    const { aeron } = archive.context;
    const { streamId } = like;
    const uri = ChannelUri.parse(`aeron:ipc?alias=standby|mtu=${like.mtuLength}`);
    uri.initialPosition(position, like.initialTermId, like.termBufferLength);
    const id = aeron.asyncAddExclusivePublication(uri.toString(), streamId);
    let copy: RecordedCopy | undefined;
    try {
      const publication = yield* until(() => aeron.getExclusivePublication(id));
      const channel = ChannelUri.addSessionId('aeron:ipc?alias=standby', publication.sessionId);
      yield* extendedId === undefined
        ? archive.startRecording(channel, streamId, SourceLocation.LOCAL, true)
        : archive.extendRecording(extendedId, channel, streamId, SourceLocation.LOCAL, true);
      const recorded = until(() => {
        const found = RecordingPos.findCounterIdBySession(
          aeron.countersReader,
          publication.sessionId,
          archive.archiveId,
        );
        return found === CountersDescriptor.NULL_COUNTER_ID ? undefined : found;
      });
      const counterId = yield* withinMessageTimeout(archive, recorded, 'the copy is not being recorded');
      copy = new RecordedCopy(archive, publication, counterId, inspect);
      return copy;
    } finally {
      if (copy === undefined) {
        aeron.asyncRemovePublication(id);
      }
    }
  }

  /** The position at which the next frame belongs. */
  get position(): number {
    return this.#publication.position;
  }

  /** The position up to which the archive has the frames. */
  get recordedPosition(): number {
    const value = this.#archive.context.aeron.countersReader.getCounterValue(this.#counterId);
    if (value > this.#recordedPosition && this.isActive) {
      this.#recordedPosition = value;
    }
    return this.#recordedPosition;
  }

  /** Whether the archive is still recording. */
  get isActive(): boolean {
    return RecordingPos.isActive(this.#archive.context.aeron.countersReader, this.#counterId, this.recordingId);
  }

  /**
   * Copies the next frames of an image, if the archive has room for them. Returns the number of bytes.
   * @throws AeronError MISPLACED_BLOCK when the image is not at `position`; what the inspector throws
   */
  take(image: Image): number {
    return this.#publication.availableWindow > 0 ? image.blockPoll(this.#onBlock, BLOCK_LENGTH) : 0;
  }

  /** Ends the recording. */
  close(): void {
    this.#publication.close();
  }

  readonly #onBlock: BlockHandler = (buffer, offset, length) => {
    const publication = this.#publication;
    if (FrameDescriptor.isPaddingFrame(buffer, offset)) {
      while (publication.appendPadding(length - DataHeaderFlyweight.HEADER_LENGTH) === Publication.ADMIN_ACTION) {
        // The publication has moved to the next term.
      }
      return;
    }
    this.#inspect(buffer, offset, length, publication.position);
    for (let at = offset; at < offset + length; at += FrameDescriptor.alignFrameLength(buffer.getInt32(at))) {
      buffer.putInt32(at + FrameDescriptor.SESSION_ID_OFFSET, publication.sessionId);
    }
    publication.offerBlock(buffer, offset, length);
  };
}
