import { AeronError, formatDuration, type Procedure, SECOND_NS } from '../../agrona/internal.ts';
import { MAX_READY_BACKLOG_MS } from '../protocol/mod.ts';
import { type Asking, askMember, type MemberAnswer } from './ask-member.ts';
import { Questions } from './questions.ts';

/** How long to wait for a better source when a member has answered. */
const GRACE_NS = SECOND_NS;
/** When to point to the key. The wait continues, because members that are starting or electing a leader are silent too. */
const HINT_NS = 5 * SECOND_NS;

/** Secured members never answer strangers, so a caller cannot tell a wrong key from a stopped cluster. */
export function keyAdvice(lacksKey: boolean | undefined): string {
  const ways = '--credentials, --target or AERON_CREDENTIALS';
  return lacksKey
    ? `No key was given, and a secured cluster ignores such requests: pass an operator's key with ${ways}`
    : `Members are also silent unless the credentials match theirs: check the key that is given by ${ways}`;
}

/**
 * Asks all members what a backup needs, and chooses the one to copy from: among those of `sourceType`, the one that has
 * failed least often, and a follower rather than the leader. A member with a backlog comes last, because it replays its
 * log only as far as its services have applied it.
 * @param failures how often copying has failed, by the consensus endpoint of the member
 * @param graceNs how long to wait for a better source when a member has answered
 * @throws AeronError BACKUP_FAILED when no such member answers within `clusterBackupResponseTimeoutNs`
 */
export function* findSource(
  asking: Asking,
  failures: ReadonlyMap<string, number> = new Map(),
  graceNs = GRACE_NS,
): Procedure<MemberAnswer> {
  const { clusterBackupResponseTimeoutNs: timeoutNs, endpoints, platform, sourceType } = asking.context;
  const startNs = platform.clock.nanoTime();
  const rankOf = (answer: MemberAnswer) =>
    3 * (failures.get(answer.endpoint) ?? 0) + (isLeader(answer) ? 1 : isLagging(answer) ? 2 : 0);
  const patienceWith = (answer: MemberAnswer): number =>
    isLagging(answer) ? GRACE_NS : Math.min(rankOf(answer), 1) * graceNs;
  const questions = new Questions(endpoints, (endpoint) => askMember(asking, endpoint));
  const best = () =>
    questions.answers.filter((answer) => isOfType(answer, sourceType)).sort((a, b) => rankOf(a) - rankOf(b))[0];
  let owesHint = asking.lacksKey !== undefined && timeoutNs > HINT_NS;
  yield* questions.run(() => {
    if (owesHint && questions.answers.length === 0 && platform.clock.nanoTime() - startNs >= HINT_NS) {
      owesHint = false;
      platform.environment.warn(`still waiting for a member to answer. ${keyAdvice(asking.lacksKey)}`);
    }
    const source = best();
    const patienceNs = source === undefined ? timeoutNs : patienceWith(source);
    return platform.clock.nanoTime() - startNs >= patienceNs;
  });
  const source = best();
  if (source === undefined) {
    const reasons = questions.failures.join('; ') || `silent for ${formatDuration(timeoutNs)}`;
    const cause = questions.errors.find((error) => AeronError.hasCode(error, 'BACKUP_REFUSED'));
    if (cause !== undefined) {
      const advice = 'pass credentials that the members accept, with --credentials or credentialsSupplier';
      throw new AeronError('BACKUP_FAILED', `${reasons}; ${advice}`, { cause });
    }
    throw new AeronError(
      'BACKUP_FAILED',
      questions.answers.length > 0
        ? `only members that are not of sourceType=${sourceType} answer at ${endpoints.join(', ')}: start the others, or choose ANY`
        : `no member answers at ${endpoints.join(', ')} (${reasons}): check that a majority of the members is running, that these are ` +
            'their consensus endpoints, and that they can reach this machine over UDP. ' +
            keyAdvice(asking.lacksKey),
    );
  }
  return source;
}

export function isOfType(answer: MemberAnswer, sourceType: Asking['context']['sourceType']): boolean {
  return sourceType === 'ANY' || isLeader(answer) === (sourceType === 'LEADER');
}

function isLagging({ offer }: MemberAnswer): boolean {
  return (offer.backlogMs ?? 0) > MAX_READY_BACKLOG_MS;
}

function isLeader({ offer }: MemberAnswer): boolean {
  return offer.memberId === offer.leaderMemberId;
}
