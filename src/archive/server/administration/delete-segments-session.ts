import { type ErrorHandler, NULL_VALUE } from '../../../agrona/internal.ts';
import type { FileSystem } from '../../../platform/mod.ts';
import { RecordingSignal } from '../../codecs/mod.ts';
import { deleteSegment } from '../segments/segment-files.ts';
import { archiveEvent, type ControlSession } from '../sessions/control-session.ts';
import type { Session } from '../sessions/session.ts';
import type { WireInteger } from '../wire-integer.ts';

export interface DeleteSegmentsParameters {
  readonly files: FileSystem;
  readonly archiveDir: string;
  readonly recordingId: number;
  readonly correlationId: WireInteger;
  readonly controlSession: ControlSession;
  /** The names of the files, in the order in which they are deleted. */
  readonly names: readonly string[];
  /** Whether a replay still reads the files. */
  readonly isInUse: () => boolean;
  readonly errorHandler: ErrorHandler;
  readonly onEnd: () => void;
}

/**
 * Deletes segment files, one per duty cycle, once no replay reads them, and signals DELETE to the client. Upstream:
 * `DeleteSegmentsSession`.
 */
export class DeleteSegmentsSession implements Session {
  /** Base position of the last of the segments. */
  readonly maxDeletePosition: number;
  private readonly parameters: DeleteSegmentsParameters;
  private readonly names: string[];
  private isWaiting = true;

  constructor(parameters: DeleteSegmentsParameters) {
    this.parameters = parameters;
    this.names = [...parameters.names];
    this.maxDeletePosition = this.names.reduce((max, name) => Math.max(max, basePosition(name)), NULL_VALUE);
  }

  get isDone(): boolean {
    return this.names.length === 0;
  }

  doWork(): number {
    if (this.isWaiting) {
      this.isWaiting = this.parameters.isInUse();
    }
    const name = this.isWaiting ? undefined : this.names.shift();
    if (name === undefined) {
      return 0;
    }
    const { archiveDir, controlSession, correlationId, errorHandler, files } = this.parameters;
    try {
      deleteSegment(files, archiveDir, name);
    } catch (error) {
      const message = `unable to delete segment file: ${archiveDir}/${name}`;
      controlSession.sendError(correlationId, message);
      errorHandler(archiveEvent(`${message}: ${(error as Error).message}`));
    }
    return 1;
  }

  abort(_reason: string): void {}

  close(): void {
    const { controlSession, correlationId, onEnd, recordingId } = this.parameters;
    onEnd();
    controlSession.sendSignal(correlationId, recordingId, NULL_VALUE, NULL_VALUE, RecordingSignal.DELETE);
  }
}

/** The base position in a file name: `<recording id>-<position>.rec`, or the same with `.del` appended. */
function basePosition(name: string): number {
  return Number(name.slice(name.indexOf('-') + 1, name.indexOf('.')));
}
