import { printable } from '../../agrona/internal.ts';
import { diagnose } from './diagnose.ts';
import { Facts } from './facts.ts';
import type { Material } from './material.ts';
import { capitalize, joinWords, type NamedFinding, nameMembers } from './rule.ts';

/** The explanation of a cluster's state. */
export interface Explanation {
  /** A sentence about the leader, or about its absence. */
  readonly leadership: string;
  readonly findings: ReadonlyArray<Pick<NamedFinding, 'cause' | 'severity' | 'sentence' | 'advice' | 'evidence'>>;
  /** Facts that are unknown, and how to find them out. */
  readonly unknown: readonly string[];
}

/** Explains the state of one cluster from data of several machines. */
export function explain(materials: readonly Material[]): Explanation {
  const facts = new Facts(materials);
  const findings = diagnose(materials)
    .filter(({ cause }) => cause !== 'unreadable files') // They are listed as unknown.
    .map(({ advice, cause, evidence, sentence, severity }) => ({ cause, severity, sentence, advice, evidence }));
  const sources = findings.flatMap(({ evidence }) => evidence.map(({ source }) => source));
  const unread = materials
    .flatMap(({ problems = [] }) => problems)
    .filter(({ directory }) => !sources.some((source) => source.startsWith(`${directory}:`)));
  return {
    leadership: describeLeadership(facts),
    findings,
    unknown: [...unread.map(({ directory, reason }) => printable(`${directory}: ${reason}`)), ...findGaps(facts)],
  };
}

function describeLeadership({ isLeaderless, leader, members, size }: Facts): string {
  if (leader !== undefined) {
    return `Member ${leader.id} leads.`;
  }
  const looking = members.filter(({ isElecting }) => isElecting);
  const look = `${nameMembers(looking)} ${looking.length === 1 ? 'looks' : 'look'}`;
  const following = members.filter(({ electionState, view }) => view?.isAlive && electionState === 'CLOSED');
  const dead = members.filter(({ isRunning }) => isRunning === false);
  if (isLeaderless) {
    return looking.length > 0
      ? `There is no leader; ${look} for one.`
      : `There is no leader, because ${nameMembers(dead)} ${dead.length === 1 ? 'does' : 'do'} not ${dead.some(({ view }) => view?.standsStill) ? 'take part' : 'run'}.`;
  }
  if (following.length > 0) {
    return size > members.length
      ? `There is a leader, which ${nameMembers(following)} ${following.length === 1 ? 'follows' : 'follow'}.`
      : `There is no leader; ${nameMembers(following)} will soon look for one.`;
  }
  return looking.length > 0
    ? `${capitalize(look)} for a leader; whether the others have one is not known.`
    : 'It is not known whether there is a leader.';
}

function findGaps({ members, size }: Facts): string[] {
  const gaps: string[] = [];
  if (size > members.length) {
    gaps.push(
      `There are ${size} members, and nothing was found of ${size - members.length} of them: name their directories or event ` +
        'logs as well, or copies of them.',
    );
  }
  const unlogged = members.filter(({ lines }) => lines.length === 0);
  if (unlogged.length > 0 || members.length === 0) {
    const whom = members.length === 0 ? 'the members' : nameMembers(unlogged);
    gaps.push(
      `There is no event log of ${whom}: it would show elections and sessions. Members write one when they are started with ` +
        'AERON_EVENT_CLUSTER_LOG=all and AERON_EVENT_LOG_FILENAME=<file>.',
    );
  }
  const deaf = members.filter(({ heard, isElecting, lines }) => isElecting && lines.length > 0 && heard.size === 0);
  if (deaf.length > 0) {
    gaps.push(
      `${joinWords(deaf.map(({ id }) => `Member ${id}`))} has logged no message of another member. Either none has arrived, or ` +
        'they are not logged: AERON_EVENT_CLUSTER_LOG=all logs them, without AERON_EVENT_CLUSTER_LOG_DISABLE.',
    );
  }
  const unseen = members.filter(({ view }) => view === undefined);
  if (unseen.length > 0) {
    gaps.push(
      `There are no files of ${nameMembers(unseen)}: their directories, or copies of them, would show errors, which members ` +
        'run, and what they receive.',
    );
  }
  return gaps;
}
