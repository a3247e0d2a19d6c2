import { AeronError, messageOf, type Procedure } from '../../agrona/internal.ts';
import type { CopiedState } from '../../cluster/service/mod.ts';
import type { Page } from '../table/mod.ts';
import type { EncodedState } from './captured-state.ts';
import type { Proof } from './divergence/checks.ts';
import type { CopyQuestion } from './leader/slow-queries.ts';
import type { DeployFailure, TablePlan } from './machine/releases.ts';
import { writeSnapshot } from './machine/snapshot-stream.ts';
import type { PageQuestion } from './machine/topics.ts';
import type { Copy } from './service-thread.ts';
import type { Findings, TrialProgress } from './switch/trial-run.ts';

/** The question to a copy of a service for its whole state. */
export const WHOLE_STATE = 'the whole state';

/** The question to the copy of a standby how far its state is confirmed. */
export const PROOF = 'the proof';

/** The last question to the copy of a trial. */
export const FINDINGS = 'the findings';

/** The question to a copy of a service whether the next code can take over. It answers why not, or with undefined. */
interface TrialQuestion {
  /** The id of a deploy; undefined for the next definition. */
  readonly trialOf: number | undefined;
  /** See `Switch.try`. */
  readonly checked?: TablePlan | undefined;
}

/** After a trial, asks the same copy to check further rows. */
interface RowsQuestion {
  readonly pagesToCheck: number;
}

export type CopyRequest =
  typeof PROOF | typeof WHOLE_STATE | typeof FINDINGS | TrialQuestion | RowsQuestion | CopyQuestion | PageQuestion;
export type AnswerTo<Asked> = Asked extends typeof WHOLE_STATE
  ? EncodedState
  : Asked extends typeof PROOF
    ? Proof
    : Asked extends TrialQuestion
      ? DeployFailure | undefined
      : Asked extends RowsQuestion
        ? TrialProgress
        : Asked extends typeof FINDINGS
          ? Findings
          : Uint8Array;

/**
 * Asks a copy for an answer at a log position. Returns undefined if it takes too long, not counting the time to get there.
 * @throws AeronError the reason why the copy has ended
 */
export function* request<Asked extends CopyRequest>(
  copy: Copy,
  question: Asked,
  position: number,
  limit = { ms: Infinity, nowNs: () => 0 },
): Procedure<{ readonly answer: AnswerTo<Asked>; readonly elapsedMs: number } | undefined> {
  copy.ask({ position, question });
  for (let deadlineNs = Infinity; ; yield) {
    const message = copy.take();
    if (message?.kind === 'failed') {
      throw message.errors[0];
    }
    if (message?.kind === 'answer') {
      return { answer: message.answer as AnswerTo<Asked>, elapsedMs: message.elapsedMs };
    }
    if (message?.kind === 'begins') {
      deadlineNs = limit.nowNs() + limit.ms * 1e6;
    } else if (limit.nowNs() > deadlineNs) {
      return undefined;
    }
  }
}

/**
 * Waits until a copy of the service has applied the log up to a position, and returns how to write its state.
 * @param onState called with the state when it has arrived
 * @throws AeronError SNAPSHOT_FAILED
 */
export function* copiedState(
  copy: Copy,
  position: number,
  onState: (state: EncodedState) => void,
  pages?: Page[],
): CopiedState {
  try {
    const { answer } = (yield* request(copy, WHOLE_STATE, position))!;
    onState(answer);
    return (publication, check) => writeSnapshot(answer.header, answer.bytes, publication, pages, check);
  } catch (cause) {
    throw new AeronError(
      'SNAPSHOT_FAILED',
      `a copy of the service could not take the snapshot at position ${position}; the service will take the next one itself, and ` +
        `stall meanwhile: ${messageOf(cause)}`,
      { cause },
    );
  } finally {
    copy.close();
  }
}
