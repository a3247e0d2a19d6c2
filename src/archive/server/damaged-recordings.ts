import { AeronError } from '../../agrona/internal.ts';
import { asyncAddDamageCounter } from '../client/mod.ts';
import type { ArchiveContext } from './archive-context.ts';

/** A failing disk must not use up the counters of the driver. */
const MAX_COUNTERS: number = 64;

/** Shows the clients of this archive's driver which recordings are damaged. */
export class DamagedRecordings {
  readonly #context: ArchiveContext;
  /** The registration ids of the counters, by recording id. */
  readonly #counters: Map<number, number> = new Map();

  constructor(context: ArchiveContext) {
    this.#context = context;
  }

  /** Called with any error while reading a recording. */
  readonly onError = (recordingId: number, error: unknown): void => {
    const { aeron, archiveId } = this.#context;
    const counters = this.#counters;
    if (AeronError.hasCode(error, 'DAMAGED_RECORDING') && !counters.has(recordingId) && counters.size < MAX_COUNTERS) {
      counters.set(recordingId, asyncAddDamageCounter(aeron, archiveId, recordingId));
    }
  };

  close(): void {
    for (const registrationId of this.#counters.values()) {
      this.#context.aeron.asyncRemoveCounter(registrationId);
    }
  }
}
