import type { ServiceView } from '../observation.ts';
import type { Evidence } from './event-log.ts';
import type { Facts, MemberFacts } from './facts.ts';

/** A conclusion about a cluster, with its evidence. */
export interface Finding {
  readonly sentence: string;
  /** What the operator should do. */
  readonly advice: string;
  readonly evidence: readonly Evidence[];
  /** The members that have the problem, if it can make them unhealthy. */
  readonly memberIds?: readonly number[];
}

/** A rule that detects one kind of problem. */
export interface Rule {
  /** The cause that the rule detects, in a few words. */
  readonly cause: string;
  readonly find: (facts: Facts) => readonly Finding[];
}

/** Lists members: 'member 0', 'members 0 and 2'. */
export function nameMembers(members: readonly Pick<MemberFacts, 'id'>[]): string {
  const ids = members.map(({ id }) => id).toSorted((a, b) => a - b);
  return `${ids.length === 1 ? 'member' : 'members'} ${joinWords(ids.map(String))}`;
}

export function joinWords(words: readonly string[]): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Returns the quoted name of a service of aeron-ts/kit, and the id of any other. */
export function serviceName({ report, serviceId }: ServiceView): string {
  return report === undefined ? `${serviceId}` : `'${report.name}'`;
}
