import { AeronError, NULL_POSITION } from '../agrona/internal.ts';
import { type Catalog, RecordingReader } from '../archive/server/mod.ts';
import { type Image, Publication } from '../client/internal.ts';
import type { Platform } from '../platform/mod.ts';
import { DataHeaderFlyweight, FrameDescriptor, HeaderFlyweight } from '../protocol/internal.ts';
import { MemoryStream } from './memory-stream.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;

/** Streams a recording from the directory of an archive, reading its files only as fast as the stream is consumed. */
export class RecordedStream {
  /** The position at which the last frame that was read begins. */
  lastFramePosition = 0;
  readonly #stream: MemoryStream;
  readonly #newReader: (from: number, length?: number, isActive?: boolean) => RecordingReader;
  readonly #isContinued: boolean;
  #reader: RecordingReader;

  /**
   * @param position the start position; -1 for the beginning of the recording
   * @param errorHandler receives errors thrown by the handlers of the image
   * @param end the position at which to pause until `continueTo` is called; by default, the stream ends with the recording
   * @throws AeronError UNKNOWN_RECORDING, INVALID_POSITION, MISSING_SEGMENT, DAMAGED_RECORDING; PlatformError
   */
  constructor(
    archive: { readonly platform: Platform; readonly archiveDir: string; readonly catalog: Catalog },
    recordingId: number,
    position: number,
    errorHandler: (error: unknown) => void,
    end?: number,
  ) {
    const { platform, archiveDir, catalog } = archive;
    const recording = catalog.recordingSummary(recordingId);
    this.#newReader = (from, length, isActive) =>
      new RecordingReader(
        platform.files,
        archiveDir,
        isActive ? { ...recording, stopPosition: NULL_POSITION } : recording,
        from,
        length,
        { platform },
      );
    this.#isContinued = end !== undefined;
    this.#reader = this.#newReader(position, end && end - position);
    this.#stream = new MemoryStream(
      {
        termLength: recording.termBufferLength,
        initialTermId: recording.initialTermId,
        streamId: recording.streamId,
        position: this.#reader.replayPosition,
      },
      errorHandler,
    );
  }

  /** The position up to which the recording has been read. */
  get readPosition(): number {
    return this.#reader.replayPosition;
  }

  get image(): Image {
    return this.#stream.image;
  }

  /** Reads up to `limit` more frames, and gives a handler a copy of the content of each, except padding. Returns their number. */
  feed(limit: number, onContent?: (content: Uint8Array) => void): number {
    const { publication } = this.#stream;
    this.#stream.release();
    let frames = 0;
    while (frames < limit && !this.#reader.isDone && this.#stream.hasRoom) {
      frames += this.#reader.poll((buffer, offset, length, type) => {
        this.lastFramePosition = publication.position;
        if (type === HeaderFlyweight.HDR_TYPE_PAD) {
          while (publication.appendPadding(length) === Publication.ADMIN_ACTION) {
            // The publication has moved to the next term.
          }
          return;
        }
        const frameOffset = offset - HEADER_LENGTH;
        // Archives with checksums store them in the session id field.
        buffer.putInt32(frameOffset + DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET, MemoryStream.SESSION_ID);
        onContent?.(buffer.copyBytes(offset, length));
        publication.offerBlock(buffer, frameOffset, FrameDescriptor.alignFrameLength(length + HEADER_LENGTH));
      }, 1);
    }
    if (this.#reader.isDone && !this.#isContinued) {
      this.#stream.end();
    }
    return frames;
  }

  /**
   * Continues up to `end`, or as far as an active recording has got.
   * @param isActive whether the recording may have been extended, if it was stopped when the stream was opened
   */
  continueTo(end: number, isActive = false): void {
    const { replayPosition } = this.#reader;
    this.#reader.close();
    this.#reader = this.#newReader(replayPosition, end - replayPosition, isActive);
  }

  close(): void {
    this.#reader.close();
  }
}

/** Gives damage in the recording of a snapshot the code INVALID_SNAPSHOT. Returns other errors as they are. */
export function asSnapshotError(cause: unknown): unknown {
  return AeronError.hasCode(cause, 'DAMAGED_RECORDING')
    ? new AeronError('INVALID_SNAPSHOT', `a snapshot is damaged: ${cause.message}`, { cause })
    : cause;
}
