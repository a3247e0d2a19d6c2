import { NULL_VALUE, type Procedure } from '../../../agrona/internal.ts';
import type { AeronArchive } from '../../../archive/client/mod.ts';
import type { RecordingExtent, RecordingLog, RecoveryPlan } from '../../files/mod.ts';
import type { LogRecording } from './log-recording.ts';

/** Determines the snapshot to load, and the part of the log to replay after it, for restoring the latest state. */
export class RecoveryPlanner {
  /** The last plan. */
  plan: RecoveryPlan | undefined;
  readonly #archive: AeronArchive;
  readonly #recordingLog: RecordingLog;
  readonly #recording: LogRecording;
  readonly #serviceCount: number;

  constructor(archive: AeronArchive, recordingLog: RecordingLog, recording: LogRecording, serviceCount: number) {
    this.#archive = archive;
    this.#recordingLog = recordingLog;
    this.#recording = recording;
    this.#serviceCount = serviceCount;
  }

  /** Creates the plan again, from the current recording log and archive. @throws ArchiveError */
  *refresh(): Procedure<RecoveryPlan> {
    const termRecordingId = this.#recordingLog.findLastTermRecordingId();
    const recordingId = termRecordingId === NULL_VALUE ? this.#recording.recordingId : termRecordingId;
    let extent: RecordingExtent | undefined;
    if (recordingId !== NULL_VALUE) {
      yield* this.#archive.listRecording(recordingId, (descriptor) => {
        extent = { ...descriptor, termBufferLength: descriptor.termBufferLength };
      });
    }
    this.#recording.startPosition = extent?.startPosition ?? 0;
    this.plan = this.#recordingLog.createRecoveryPlan(() => extent, this.#serviceCount, this.#recording.recordingId);
    return this.plan;
  }
}
