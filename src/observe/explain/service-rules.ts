import { secondsText } from '../../cluster/protocol/mod.ts';
import type { ServiceView } from '../observation.ts';
import type { Facts, MemberFacts } from './facts.ts';
import { type Finding, nameMembers, type Rule, serviceName } from './rule.ts';

export const SLOW_HANDLER_ADVICE = 'Make it smaller, or do its work in parts, by timers.';

/** Reasons why members pause although nothing is wrong with their machines. */
export const SERVICE_RULES: readonly Rule[] = [
  { cause: 'busy service', find: findBusyServices },
  { cause: 'slow service', find: findSlowServices },
];

/** A handler of a service on a particular member. */
interface Place<T> {
  readonly member: MemberFacts;
  /** The quoted name of the service, or else its id. */
  readonly name: string;
  readonly what: T;
}

function findBusyServices(facts: Facts): Finding[] {
  return byHandler(facts, ({ busyWith }) => (busyWith === undefined ? [] : [busyWith])).map((places) => {
    const { name, what } = places[0]!;
    const forMs = Math.max(...places.map((place) => place.what.forMs));
    return {
      sentence:
        `Service ${name} has been busy with ${what.handler} for ${secondsText(forMs)} on ${nameMembers(places.map(({ member }) => member))}: ` +
        'everything else in its thread waits.',
      advice: `${SLOW_HANDLER_ADVICE} If it never returns, stop the members, correct it, and start them again.`,
      memberIds: places.map(({ member }) => member.id),
      evidence: places.map(({ member, what: { handler } }) => ({
        source: `${member.view!.driverDirectory}/cnc.dat`,
        text: `member ${member.id}, service ${name}: runs ${handler}`,
      })),
    };
  });
}

function findSlowServices(facts: Facts): Finding[] {
  return byHandler(facts, ({ slowHandlers = [] }) => slowHandlers).map((places) => {
    const { name, what } = places[0]!;
    const longestMs = Math.max(...places.map((place) => place.what.longestMs));
    return {
      sentence:
        `Service ${name} has taken up to ${secondsText(longestMs)} for ${what.handler} on ${nameMembers(places.map(({ member }) => member))}: ` +
        'everything else in its thread waited.',
      advice: SLOW_HANDLER_ADVICE,
      evidence: places.map(({ member, what: { handler, lastMs, slowRuns } }) => ({
        source: `${member.view!.driverDirectory}/cnc.dat`,
        text: `member ${member.id}, service ${name}: ${handler} has exceeded its budget, runs: ${slowRuns}`,
        timeMs: lastMs,
      })),
    };
  });
}

/** Groups the entries by handler, because all members run the same ones. */
function byHandler<T extends { readonly handler: string }>(
  { members }: Facts,
  handlersOf: (service: ServiceView) => readonly T[],
): Place<T>[][] {
  const found = new Map<string, Place<T>[]>();
  for (const member of members) {
    for (const service of member.view?.isAlive ? member.view.services : []) {
      for (const what of handlersOf(service)) {
        const key = `${service.serviceId} ${what.handler}`;
        found.set(key, [...(found.get(key) ?? []), { member, name: serviceName(service), what }]);
      }
    }
  }
  return [...found.values()];
}
