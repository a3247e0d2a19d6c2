import { HEALTH_REASONS } from '../../cluster/protocol/mod.ts';
import type { Facts, MemberFacts } from './facts.ts';
import { MEMBER_RULES } from './member-rules.ts';
import { REPORT_RULES } from './report-rules.ts';
import { capitalize, type Finding, nameMembers, type Rule } from './rule.ts';
import { SERVICE_RULES } from './service-rules.ts';

/** For each reason, the cause whose finding describes the same problem in more detail. */
const CAUSES = new Map<string | undefined, string>([
  [HEALTH_REASONS['full disk'], 'full disk'],
  [HEALTH_REASONS['slow disk'], 'slow disk'],
  [HEALTH_REASONS['stuck service'], 'busy service'],
  [HEALTH_REASONS.unresponsive, 'busy service'],
]);

/** Finds the unhealthy members whose problem no other rule reports. */
export const HEALTH_RULE: Rule = {
  cause: 'unhealthy member',
  find: (facts) => findUnhealthyMembers(facts.members.filter((member) => !isExplained(member, facts))),
};

function isExplained({ id, view }: MemberFacts, facts: Facts): boolean {
  return [...REPORT_RULES, ...SERVICE_RULES, ...MEMBER_RULES]
    .filter(({ cause }) => CAUSES.get(view?.unhealthyReason) === cause)
    .some(({ find }) => find(facts).some(({ memberIds }) => memberIds?.includes(id)));
}

function findUnhealthyMembers(members: readonly MemberFacts[]): Finding[] {
  const reasons = new Set(members.flatMap(({ view }) => view?.unhealthyReason ?? []));
  return [...reasons].map((reason) => {
    const unhealthy = members.filter(({ view }) => view?.unhealthyReason === reason);
    return {
      sentence: `${capitalize(nameMembers(unhealthy))} ${unhealthy.length === 1 ? 'is' : 'are'} unhealthy.`,
      advice: capitalize(reason),
      evidence: unhealthy.map(({ id, view }) => ({
        source: `${view!.driverDirectory}/cnc.dat`,
        text: `member ${id}: unhealthy`,
      })),
    };
  });
}
