import { HEALTH_REASONS } from '../../cluster/protocol/mod.ts';
import type { Facts, MemberFacts } from './facts.ts';
import { capitalize, type Finding, type NamedFinding, nameMembers } from './rule.ts';

/** For each reason, the cause whose finding describes the same problem in more detail. */
const CAUSES = new Map<string | undefined, string>([
  [HEALTH_REASONS['full disk'], 'full disk'],
  [HEALTH_REASONS['slow disk'], 'slow disk'],
  [HEALTH_REASONS['stuck service'], 'busy service'],
  [HEALTH_REASONS.unresponsive, 'busy service'],
]);

/** Finds the unhealthy members whose problem no other rule reports. */
export function findUnhealthyMembers(facts: Facts, found: readonly NamedFinding[]): Finding[] {
  const isExplained = ({ id, view }: MemberFacts): boolean =>
    found.some(({ cause, memberIds }) => cause === CAUSES.get(view?.unhealthyReason) && memberIds?.includes(id));
  const members = facts.members.filter((member) => !isExplained(member));
  const reasons = new Set(members.flatMap(({ view }) => view?.unhealthyReason ?? []));
  return [...reasons].map((reason) => {
    const unhealthy = members.filter(({ view }) => view?.unhealthyReason === reason);
    return {
      sentence: `${capitalize(nameMembers(unhealthy))} ${unhealthy.length === 1 ? 'is' : 'are'} unhealthy.`,
      advice: capitalize(reason),
      evidence: unhealthy.map((member) => member.counterEvidence('unhealthy')),
    };
  });
}
