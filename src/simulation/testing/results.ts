import { InvariantError } from '../invariant-error.ts';
import {
  type Behavior,
  findDifference,
  findReplyDifference,
  findRequestDifference,
  type Output,
  withoutContent,
} from './behavior.ts';
import type { Code } from './member-code.ts';

/** An entry of the log, as the services see it. */
export interface Entry {
  /** Such as "message 'bid 5' of session 1". */
  readonly text: string;
  readonly position: number;
  readonly timestamp: bigint;
  readonly message?: { readonly sessionId: number | undefined; readonly bytes: Uint8Array };
  readonly timerId?: bigint;
  readonly termId?: number;
  readonly closedSessionId?: number;
}

/** What a member did for an entry. */
export interface Result {
  /** Such as "member 1 (leader)". */
  readonly name: string;
  readonly code: Code;
  readonly behavior: Behavior;
  readonly isLeader: boolean;
  /** Whether the entry was in the log before the member started. */
  readonly isReplay: boolean;
}

const SWITCH_ADVICE = 'keep the old behavior until onNewLeadershipTermEvent reports the new appVersion';

/** @throws InvariantError if a result differs from earlier ones for the same entry */
export function checkResult(entry: Entry, earlier: readonly Result[], result: Result): void {
  const ofSameCode = earlier.find(({ code }) => code === result.code);
  if (ofSameCode !== undefined) {
    checkSameCode(entry, ofSameCode, result);
  }
  for (const other of earlier) {
    if (other.code !== result.code) {
      checkOtherCode(entry, other, result);
    }
  }
}

/** @throws InvariantError if the leader alone offers a message to the cluster, or schedules or cancels a timer */
export function checkFollower(
  entry: Entry,
  names: readonly [leader: string, follower: string],
  ofLeader: Behavior,
  ofFollower: Behavior,
): void {
  if (ofLeader.knowsRole && ofLeader.requests.length > ofFollower.requests.length) {
    throw divergence(
      entry,
      findRequestDifference(names, ofLeader.requests, ofFollower.requests, ofLeader.show)!,
      'Call cluster.offer, scheduleTimer and cancelTimer on every member, whatever its role. The log gets each message and timer ' +
        'once. If only the leader makes these calls, a failover loses them.',
    );
  }
}

function checkSameCode(entry: Entry, first: Result, result: Result): void {
  if (first.isLeader !== result.isLeader) {
    const [leader, follower] = first.isLeader ? [first, result] : [result, first];
    checkFollower(entry, [leader.name, follower.name], leader.behavior, follower.behavior);
  }
  const difference = findDifference([first.name, result.name], first.behavior, result.behavior, true);
  if (difference !== undefined) {
    throw divergence(
      entry,
      difference,
      'The state must depend only on the log: not on cluster.role, cluster.memberId, the result of session.offer, ' +
        'a clock, or a field that the snapshot omits.',
    );
  }
}

/** Snapshots are not compared, because their formats may differ. */
function checkOtherCode(entry: Entry, first: Result, result: Result): void {
  const names = [`${first.name} on ${first.code.name}`, `${result.name} on ${result.code.name}`] as const;
  const follower = first.isLeader ? result : first;
  const mayOmitReplies = first.isLeader !== result.isLeader && follower.behavior.knowsRole;
  // After an election, each member may announce its own version. Only the leader's message reaches the log.
  const requestsOf = ({ behavior }: Result): readonly Output[] =>
    entry.termId === undefined ? behavior.requests : withoutContent(behavior.requests);
  const difference =
    findReplyDifference(names, first.behavior, result.behavior, mayOmitReplies) ??
    findRequestDifference(names, requestsOf(first), requestsOf(result), first.behavior.show);
  if (difference === undefined) {
    return;
  }
  const lostState = 'If the behavior has not changed, onStart has lost state from the snapshot of the other code.';
  if (result.isReplay) {
    throw new InvariantError(
      `${result.code.name} replays the log to another result at log position ${entry.position}, ${entry.text}:\n${difference}\n` +
        `Take a snapshot before the restart, or ${SWITCH_ADVICE}. ${lostState}`,
    );
  }
  throw divergence(
    entry,
    difference,
    `Members on different code must agree. Take a snapshot and restart all at once, or ${SWITCH_ADVICE}. ${lostState}`,
  );
}

function divergence({ position, text }: Entry, difference: string, advice: string): InvariantError {
  return new InvariantError(`members diverge at log position ${position}, ${text}:\n${difference}\n${advice}`);
}
