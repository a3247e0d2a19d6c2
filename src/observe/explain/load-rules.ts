import { MAX_READY_BACKLOG_MS, secondsText, type TimeUse } from '../../cluster/protocol/mod.ts';
import type { MemberView, ServiceView } from '../observation.ts';
import type { Facts, MemberFacts } from './facts.ts';
import { type Finding, joinWords, serviceName } from './rule.ts';

/** A service with less recorded work than this waits for the log. */
const STARVED_NS = 100e6;
/** Handlers and clients with a smaller share of the time are not worth naming. */
const MIN_NAMED_SHARE = 0.1;
const MAX_NAMED = 3;
/** Below this share of the time, faster handlers would not help much. */
const DOMINANT_SHARE = 0.5;
/** A backlog of a whole turn of the service keeps its thread awake. */
const WORKING_BACKLOG_MS = 5;
const SEE_ALSO = 'See docs/operate/overload.md.';

export function findOverload({ leader }: Facts): Finding[] {
  if (!leader?.view?.isOverloaded) {
    return [];
  }
  const { id, view } = leader;
  return [
    {
      sentence: [
        `The cluster is overloaded: its leader, member ${id}, is at capacity, so further calls have to wait.`,
        ...view.services.flatMap(describeTimeUse),
      ].join(' '),
      advice:
        handlerShare(view) >= DOMINANT_SHARE
          ? `Send fewer calls, or make the handlers faster. This is normal while a batch job runs. ${SEE_ALSO}`
          : 'Send fewer calls, or make the service faster. A leader also slows down when it lacks CPU time, and for a follower ' +
            `that is behind, which the metric aeron_cluster_backlog_seconds shows. ${SEE_ALSO}`,
      evidence: [leader.counterEvidence(`overloaded, has held back calls for ${view.heldMs} ms since its start`)],
    },
  ];
}

export function findBacklogs({ members }: Facts): Finding[] {
  return members.filter(hasBacklog).map((member) => ({
    sentence: `Member ${member.id} has a backlog: it needs about ${secondsText(member.view!.backlogMs!)} to apply the calls that are already committed.`,
    advice:
      'This is normal after its start or a burst. If the backlog does not shrink, ' +
      (isWaitingForLog(member.view!)
        ? 'check its disk and the link from the leader: its service waits for the log.'
        : `give this member as much CPU time as the others, or send fewer calls. ${SEE_ALSO}`),
    evidence: [member.counterEvidence(`backlog of ${member.view!.backlogMs} ms`)],
  }));
}

/** The backlog includes what the member has not recorded yet. */
function isWaitingForLog({ appendPosition = Infinity, services }: MemberView): boolean {
  return services.every(
    ({ nsPerByte = Infinity, position = 0 }) => (appendPosition - position) * nsPerByte < STARVED_NS,
  );
}

/** The limit is that of readiness and of the alert. A handler that does not return has its own finding. */
export function hasBacklog({ isBusy, view }: MemberFacts): boolean {
  return !isBusy && (view?.backlogMs ?? 0) > MAX_READY_BACKLOG_MS;
}

/** Whether calls explain why a thread of a member never sleeps. */
export function isApplyingCalls(view: MemberView): boolean {
  return view.isOverloaded || (view.backlogMs ?? 0) >= WORKING_BACKLOG_MS || handlerShare(view) >= DOMINANT_SHARE;
}

function handlerShare({ services }: MemberView): number {
  return services
    .flatMap(({ isAlive, report }) => (isAlive && report?.handlers) || [])
    .reduce((sum, { timeShare = 0 }) => sum + timeShare, 0);
}

function describeTimeUse(service: ServiceView): string[] {
  const { nsPerByte, report } = service;
  const handlers = largestShares(report?.handlers, ({ kind, name }) => `${kind} '${name}'`);
  const clients = largestShares(report?.clients, ({ name }) => `client '${name}'`);
  if (handlers !== '') {
    return [`Its time goes to ${handlers}${clients === '' ? '' : `, and by caller to ${clients}`}.`];
  }
  return nsPerByte
    ? [
        `Service ${serviceName(service)} can apply about ${Number((1e6 / nsPerByte).toPrecision(2))} kB of the log per second.`,
      ]
    : [];
}

function largestShares<T extends TimeUse>(all: readonly T[] | undefined, nameOf: (each: T) => string): string {
  return joinWords(
    (all ?? [])
      .filter(({ timeShare = 0 }) => timeShare >= MIN_NAMED_SHARE)
      .sort((a, b) => b.timeShare! - a.timeShare!)
      .slice(0, MAX_NAMED)
      .map((each) => `${nameOf(each)} (${Math.round(100 * each.timeShare!)}%)`),
  );
}
