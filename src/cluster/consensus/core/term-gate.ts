import type { CoreState } from './core-state.ts';
import type { ConsensusMessage } from './messages.ts';

/**
 * What a member does with a message, by its term:
 *
 *     pass         the handler of the current state gets it
 *     drop         nothing
 *     refuse       it votes against the sender, if it is in an election
 *     challenge    it asks for votes in a newer term, if it is canvassing: it must not follow the sender
 *     leave        it leaves its tenure, and then takes the message as a member without a leader
 *     step down    the same, but only if it leads
 */
export type Verdict = 'pass' | 'drop' | 'refuse' | 'challenge' | 'leave' | 'step down';

type Rule<Message> = readonly [field: keyof Message, older: Verdict, same: Verdict, newer: Verdict];
type Rules = { readonly [Message in ConsensusMessage as Message['type']]: Rule<Message> };

const RULES: Rules = {
  // A member that has voted in a newer term never follows this one. It may be unable to ask for votes.
  canvassPosition: ['leadershipTermId', 'pass', 'pass', 'step down'],
  // A member votes once in a term: two leaders of one term could commit different entries at the same position.
  requestVote: ['candidateTermId', 'refuse', 'refuse', 'leave'],
  vote: ['candidateTermId', 'drop', 'pass', 'drop'],
  // The candidate of a newer term may have won unnoticed. It would drop what an older leader commits with this member's help.
  newLeadershipTerm: ['leadershipTermId', 'challenge', 'pass', 'leave'],
  logPurged: ['leadershipTermId', 'challenge', 'pass', 'leave'],
  commitPosition: ['leadershipTermId', 'drop', 'pass', 'leave'],
  // The term is that of the sender's log, which is older while it copies. See `Follower`.
  appendPosition: ['leadershipTermId', 'pass', 'pass', 'drop'],
  catchupPosition: ['leadershipTermId', 'drop', 'pass', 'drop'],
  stopCatchup: ['leadershipTermId', 'drop', 'pass', 'drop'],
  takeOver: ['leadershipTermId', 'drop', 'pass', 'drop'],
  terminationPosition: ['leadershipTermId', 'drop', 'pass', 'drop'],
  terminationAck: ['leadershipTermId', 'drop', 'pass', 'drop'],
  // The term is that of a list of members.
  hello: ['leadershipTermId', 'pass', 'pass', 'pass'],
};

/** The term by which a message is judged. */
export function termOf(message: ConsensusMessage): number {
  return Reflect.get(message, RULES[message.type][0]);
}

/**
 * Compares the term of a message with the current one: that of the tenure, or else the newest in which this member has taken
 * part. It runs before every handler, so none of them has to. Without a tenure, there is nothing to leave.
 */
export function judgeTerm(message: ConsensusMessage, core: CoreState): Verdict {
  const { tenure } = core;
  const rule = RULES[message.type];
  const order = termOf(message) - (tenure?.termId ?? core.candidateTermId);
  if (order === 0) {
    return rule[2];
  }
  if (order < 0) {
    // Until the election of a Java 1.47 leader is complete, its commit positions name the last term that it has applied.
    return message.type === 'commitPosition' && tenure?.isUnstamped === true ? 'pass' : rule[1];
  }
  const verdict = rule[3];
  const hasNothingToLeave = verdict === 'leave' ? tenure === undefined : verdict === 'step down' && !core.isLeading;
  return hasNothingToLeave ? 'pass' : verdict;
}
