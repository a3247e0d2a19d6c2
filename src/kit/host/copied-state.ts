import type { CopiedState, WriteState } from '../../cluster/service/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import type { Proof } from './divergence/checks.ts';
import type { Copy, CopyQuestion } from './leader/slow-queries.ts';
import type { SnapshotHeader } from './machine/snapshot.ts';
import { writeSnapshot } from './machine/snapshot-stream.ts';
import type { PageQuestion } from './machine/topics.ts';
import type { TRY_MIGRATION } from './upgrade/version-choice.ts';

/** The question to a copy of a service for its whole state. */
export const WHOLE_STATE = 'the whole state';

/** The question to the copy of a standby how far its state is confirmed. */
export const PROOF = 'the proof';

export type CopyRequest = typeof PROOF | typeof WHOLE_STATE | typeof TRY_MIGRATION | CopyQuestion | PageQuestion;
export type AnswerTo<Asked> = Asked extends typeof WHOLE_STATE
  ? EncodedState
  : Asked extends typeof TRY_MIGRATION
    ? string | undefined
    : Asked extends typeof PROOF
      ? Proof
      : Uint8Array;

/** The encoded state of a service, as in a snapshot. */
export interface EncodedState {
  readonly header: SnapshotHeader;
  readonly bytes: Uint8Array;
  /** The hash of the state. Members compare it. */
  readonly hash: number;
}

/**
 * Waits until a copy of the service has applied the log up to a position, and returns how to write its state.
 * @param onState called with the state when it has arrived
 * @throws AeronError SNAPSHOT_FAILED
 */
export function* copiedState(copy: Copy, position: number, onState: (state: EncodedState) => void): CopiedState {
  try {
    copy.ask({ position, question: WHOLE_STATE });
    for (;;) {
      const message = copy.take();
      if (message?.kind === 'failed') {
        const [cause] = message.errors;
        throw new AeronError(
          'SNAPSHOT_FAILED',
          `a copy of the service could not take the snapshot at position ${position}; the service will take the next one itself, and stand ` +
            `still meanwhile: ${cause!.message}`,
          { cause },
        );
      }
      if (message?.kind === 'answer') {
        const state = message.answer as EncodedState;
        onState(state);
        return (publication: Parameters<WriteState>[0]) => writeSnapshot(state.header, state.bytes, publication);
      }
      yield;
    }
  } finally {
    copy.close();
  }
}
