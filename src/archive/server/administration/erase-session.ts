import { AtomicBuffer, type Procedure } from '../../../agrona/internal.ts';
import type { OpenFile } from '../../../platform/mod.ts';
import type { ArchiveContext } from '../archive-context.ts';
import type { Recordings } from '../recording/recordings.ts';
import type { RecordingSummary } from '../recording-summary.ts';
import { fillErased } from '../segments/erased-prefix.ts';
import { segmentBaseOf, segmentFilePath } from '../segments/segment-files.ts';
import { PART_LENGTH, replaceSumsBefore } from '../segments/segment-sums.ts';
import type { Session } from '../sessions/session.ts';

/** The recording may be syncing the same file, and would have to wait for everything that is unsynced. */
const MAX_UNSYNCED_LENGTH = 16 * PART_LENGTH;

/**
 * Overwrites what precedes the start of a recording in its first segment file, one part per duty cycle. The catalog has the new
 * start already, so this can be interrupted at any moment, and repeated.
 */
export class EraseSession implements Session {
  readonly recording: RecordingSummary;
  isDone = false;
  failure: unknown;
  readonly #context: ArchiveContext;
  readonly #recordings: Recordings;
  readonly #steps = this.#erase();

  constructor(context: ArchiveContext, recordings: Recordings, recording: RecordingSummary) {
    this.#context = context;
    this.#recordings = recordings;
    this.recording = recording;
  }

  doWork(): number {
    const { catalog } = this.#context;
    const { recordingId, startPosition } = this.recording;
    const isCurrent = catalog.hasRecording(recordingId) && catalog.startPosition(recordingId) === startPosition;
    try {
      const step = isCurrent ? this.#steps.next() : this.#steps.return();
      this.isDone = step.done === true;
      return step.value ?? 0;
    } catch (error) {
      this.isDone = true;
      this.failure = error;
      throw error;
    }
  }

  abort(_reason: string): void {}

  close(): void {
    this.#steps.return();
  }

  *#erase(): Procedure {
    const { recording } = this;
    const { archiveDir, platform } = this.#context;
    const base = segmentBaseOf(recording, recording.startPosition);
    const end = recording.startPosition - base;
    const file = platform.files.open(segmentFilePath(archiveDir, recording.recordingId, base), 'r+');
    const [found, wanted] = [AtomicBuffer.allocate(PART_LENGTH), AtomicBuffer.allocate(PART_LENGTH)];
    const differs = (offset: number, length: number) => {
      file.read(found.u8, 0, length, offset);
      fillErased(recording, wanted, base + offset, length);
      return found.i32.subarray(0, length / Int32Array.BYTES_PER_ELEMENT).some((word, i) => word !== wanted.i32[i]);
    };
    try {
      const lastPart = end - (end % PART_LENGTH);
      for (let offset = 0, written = 0; offset < lastPart; offset += PART_LENGTH) {
        if (differs(offset, PART_LENGTH)) {
          file.write(wanted.u8, 0, PART_LENGTH, offset);
          written += PART_LENGTH;
          if (written % MAX_UNSYNCED_LENGTH === 0) {
            yield* synced(file);
          }
        }
        yield 1;
      }
      yield* synced(file);
      if (lastPart === end || differs(lastPart, end - lastPart)) {
        this.#eraseLastPart(file, base, () => file.write(wanted.u8, 0, end - lastPart, lastPart));
      }
    } finally {
      file.close();
    }
  }

  /** This part shares its hash with data that stays, and perhaps with data that is still to be recorded. */
  #eraseLastPart(file: OpenFile, base: number, overwrite: () => void): void {
    const { catalog, platform } = this.#context;
    const { recordingId, startPosition } = this.recording;
    const writer = this.#recordings.session(recordingId)?.writer;
    const replace = (endPosition: number) =>
      replaceSumsBefore(platform.files, file, startPosition - base, endPosition - base, overwrite);
    if (writer === undefined) {
      replace(catalog.stopPosition(recordingId));
    } else {
      writer.withSumsClosed(replace);
    }
  }
}

function* synced(file: OpenFile): Procedure {
  file.beginSync(false);
  while (file.isSyncing()) {
    yield;
  }
}
