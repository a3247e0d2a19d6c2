import { secondsText, serviceReportPath } from '../../cluster/protocol/mod.ts';
import type { ServiceView } from '../observation.ts';
import type { Facts, MemberFacts } from './facts.ts';
import { type Finding, nameMembers, RECENT_MS, serviceName, TARGET_ADVICE } from './rule.ts';

export const SLOW_HANDLER_ADVICE = 'Make it smaller, or do its work in parts, by timers.';
/** After this time, a member logs that a handler has not returned. */
const HANG_MS = 5_000;
/** The calls of aeron-ts/kit that are in the log, and that `aeron skip` can skip. */
const LOGGED_CALL = /^(command|timer|outcome) '(?!aeron:)/;
const SKIP_ADVICE =
  'a restart runs it again, so skip it: the members log an `aeron skip` command for it, at the latest after a restart. That ' +
  `command interrupts the call; if they have neither a release nor the option module, kill and restart them. Then fix the handler, or roll its release back. ${TARGET_ADVICE}`;
const RESTART_ADVICE = 'kill the members, correct it, and start them again.';

/** A handler of a service on a particular member. */
interface Place<T> {
  readonly member: MemberFacts;
  /** The quoted name of the service, or else its id. */
  readonly name: string;
  readonly what: T;
}

export function findBusyServices(facts: Facts): Finding[] {
  return byHandler(facts, ({ busyWith }) => (busyWith === undefined ? [] : [busyWith])).map((places) => {
    const { name, what } = places[0]!;
    const forMs = Math.max(...places.map((place) => place.what.forMs));
    return {
      sentence:
        `Service ${name} has been busy with ${what.handler} for ${secondsText(forMs)} on ${nameMembers(places.map(({ member }) => member))}: ` +
        'everything else in its thread waits.',
      advice: `If it never returns, ${LOGGED_CALL.test(what.handler) ? SKIP_ADVICE : RESTART_ADVICE} If it is only slow, do its work in parts.`,
      severity:
        forMs >= HANG_MS || places.some(({ member }) => member.view!.unhealthyReason !== undefined)
          ? 'error'
          : undefined,
      memberIds: places.map(({ member }) => member.id),
      evidence: places.map(({ member, what: { handler } }) => ({
        source: `${member.view!.driverDirectory}/cnc.dat`,
        text: `member ${member.id}, service ${name}: runs ${handler}`,
      })),
    };
  });
}

export function findSlowServices(facts: Facts): Finding[] {
  return byHandler(facts, ({ slowHandlers = [] }) => slowHandlers).map((all) => {
    const recent = all.filter((place) => place.member.observedMs - place.what.lastMs < RECENT_MS);
    const places = recent.length > 0 ? recent : all;
    const { name, what } = places[0]!;
    const longestMs = Math.max(...places.map((place) => place.what.longestMs));
    return {
      sentence:
        `Service ${name} has taken up to ${secondsText(longestMs)} for ${what.handler} on ${nameMembers(places.map(({ member }) => member))}: ` +
        'everything else in its thread waited.',
      advice: SLOW_HANDLER_ADVICE,
      severity: recent.length > 0 ? undefined : 'past',
      evidence: places.map(({ member, what: { handler, lastMs, slowRuns } }) => ({
        source: `${member.view!.driverDirectory}/cnc.dat`,
        text: `member ${member.id}, service ${name}: ${handler} has exceeded its budget, runs: ${slowRuns}`,
        timeMs: lastMs,
      })),
    };
  });
}

/** Finds the handlers that `aeron skip` has suspended. */
export function findSuspendedHandlers({ representative }: Facts): Finding[] {
  return (representative?.view?.services ?? []).flatMap((service) =>
    (service.report?.suspended ?? []).map((handler) => ({
      sentence: `Service ${serviceName(service)} no longer runs ${handler}, because a call of it was skipped.`,
      advice: 'Deploy a fix, or roll back. Without credentials, restart the members with the fix.',
      evidence: [{ source: representative!.view!.driverDirectory, text: `suspended: ${handler}` }],
    })),
  );
}

/** Finds the timers that have failed, and wait for a retry. */
export function findFailedTimers({ representative }: Facts): Finding[] {
  const view = representative?.view;
  return (view?.services ?? []).flatMap((service): Finding[] => {
    const source = serviceReportPath(view!.driverDirectory, view!.clusterId, service.serviceId);
    const runs = (count: number, name: string): string =>
      `${count} ${count === 1 ? 'run' : 'runs'} of timer '${name}' of service ${serviceName(service)}`;
    return (service.report?.waitingTimers ?? []).map(({ name, code, count }) => ({
      sentence: `${runs(count, name)} failed with ${code}, and will be retried.`,
      advice:
        'Make room, deploy a fix or cancel the timer: the error log of the members has the cause. The next retry is at most five minutes away.',
      evidence: [{ source, text: `timer '${name}': ${count} waiting` }],
    }));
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
