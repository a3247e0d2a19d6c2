import { NULL_VALUE } from '../../../agrona/internal.ts';
import type { ElectionRecord } from './election-record.ts';
import type { NewLeadershipTerm } from './messages.ts';

/** Advice for a member whose log cannot be continued by that of the leader. */
export function adviceForDiverged(memberId: number): string {
  return (
    'If most members were started with empty or wrong directories, stop all members before clients write more, and start them ' +
    "with the right ones. Otherwise the cause is a power loss without fsync, or a bug in aeron-ts before 0.5.0 or in Java's " +
    `Aeron. If the others serve and member ${memberId} still does not follow: stop member ${memberId}, and run ` +
    '`aeron repair`. Keep the data that it sets aside, which may have the only copy of calls that were answered'
  );
}

/** Whether the next term of a leader begins before the end of this member's log. */
export function hasTail({ appendPosition }: ElectionRecord, { nextTermBaseLogPosition }: NewLeadershipTerm): boolean {
  return nextTermBaseLogPosition !== NULL_VALUE && nextTermBaseLogPosition < appendPosition;
}

/**
 * Drops the tail that a leader does not have, unless it may be committed. Upstream drops it in any case.
 * @param startOver makes the election start over after a pause, which cancels everything that it has begun
 */
export function truncateTail(
  record: ElectionRecord,
  message: NewLeadershipTerm,
  startOver: (reason: string, pauseNs: number) => void,
): void {
  const { appendPosition, core, electionTermId, logPosition, logTermId, state } = record;
  const { leadershipTermId, logLeadershipTermId, nextTermBaseLogPosition: newPosition } = message;
  if (leadershipTermId <= logTermId) {
    // This log has entered the term, so it is a part of the leader's. The message is a late answer about a shorter one.
    return;
  }
  const commitPosition = Math.max(core.commitPosition, core.recoveredCommitPosition);
  const positions =
    `commitPosition=${commitPosition} appendPosition=${appendPosition}` +
    ` nextTermBaseLogPosition=${newPosition} logLeadershipTermId=${logLeadershipTermId}` +
    ` leaderMemberId=${message.leaderMemberId}`;
  if (newPosition < commitPosition) {
    // This repeats until an operator intervenes.
    const reason = `the log of the leader lacks what is committed here: ${positions}`;
    startOver(`${reason}. ${adviceForDiverged(core.thisMember.id)}`, core.config.leaderHeartbeatTimeoutNs);
    return;
  }
  const candidateTermId = core.proposeCandidateTermId(leadershipTermId, logPosition);
  startOver(`truncating the log: ${positions}`, 0);
  // The terms go first: after a crash in between, none of them may begin after the end of the log.
  for (const removedTermId of core.terms.truncate(newPosition)) {
    core.actions.push({ type: 'removeTerm', leadershipTermId: removedTermId });
  }
  core.actions.push({ type: 'forceRecordingLog' });
  core.actions.push({
    type: 'truncateLog',
    oldPosition: appendPosition,
    newPosition,
    state,
    logLeadershipTermId,
    leadershipTermId: electionTermId,
    candidateTermId,
    commitPosition,
    logPosition,
  });
  core.recordingStopPosition = newPosition;
  record.appendPosition = newPosition;
}
