import { type Limit, MAX_READY_BACKLOG_MS, secondsText, type TimeUse } from '../../cluster/protocol/mod.ts';
import type { MemberView, ServiceView } from '../observation.ts';
import type { Facts, MemberFacts } from './facts.ts';
import { type Finding, joinWords, type NamedFinding, serviceName } from './rule.ts';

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
/** Members of earlier versions do not name their limit. */
const UNKNOWN_LIMIT_ADVICE =
  'Send fewer calls, or make the service faster. A leader also slows down when it lacks CPU time, and for a follower that is ' +
  'behind, which the metric aeron_cluster_backlog_seconds shows.';

/** What follows "Calls wait for", and what to do about it. */
const LIMIT_TEXTS: Readonly<Record<Exclude<Limit, 'none'>, readonly [what: string, advice: string]>> = {
  service: ["the leader's service", 'Send fewer calls, make the service faster, or give the leader more CPU time.'],
  disk: [
    "the leader's disk to write and sync the log",
    'Give the archive a faster disk, or one that no other program uses.',
  ],
  replication: [
    'a majority of the members to store the log',
    'Check the disks of the followers, and the links to them for delay and loss.',
  ],
  follower_log: [
    'a follower that stores the log too slowly, or is catching up',
    'This is normal after a member has started. Otherwise check the disk and the link of the member with the lowest ' +
      'aeron_cluster_append_position_bytes.',
  ],
  follower_service: [
    'a follower whose service is behind',
    'Give the member with the highest aeron_cluster_backlog_seconds as much CPU time as the leader.',
  ],
  snapshot: ['a snapshot', 'Take snapshots less often, or make the state smaller.'],
  suspension: ['the cluster to be resumed', 'Run `aeron cluster-tool <directory> resume` on the leader.'],
  handover: [
    'a leadership transfer, or for members that are stopping',
    'This ends by itself. If it takes long, check the disks of the followers.',
  ],
  full_disk: ['space on a full disk', 'Free space on the disks of the members.'],
};

export function findOverload({ leader }: Facts): Finding[] {
  if (!leader?.view?.isOverloaded) {
    return [];
  }
  const { id, view } = leader;
  const texts = textsOf(view);
  const isService = texts === undefined || view.limit === 'service';
  return [
    {
      sentence: [
        `The cluster is overloaded: its leader, member ${id}, is at capacity, so further calls have to wait${texts ? ` for ${texts[0]}` : ''}.`,
        ...view.services.flatMap(describeTimeUse),
      ].join(' '),
      advice:
        isService && handlerShare(view) >= DOMINANT_SHARE
          ? `Send fewer calls, or make the handlers faster. This is normal while a batch job runs. ${SEE_ALSO}`
          : `${texts?.[1] ?? UNKNOWN_LIMIT_ADVICE} ${SEE_ALSO}`,
      evidence: [leader.counterEvidence(`overloaded, has held back calls for ${view.heldMs} ms since its start`)],
    },
  ];
}

/** A service that is full for less time than an overload takes only has a burst, and an error explains more than its effect. */
export function findLimit({ leader }: Facts, found: readonly NamedFinding[]): Finding[] {
  if (leader?.view === undefined || found.some(({ severity }) => severity === 'error')) {
    return [];
  }
  const { id, view } = leader;
  const texts = textsOf(view);
  if (texts === undefined || view.isOverloaded || view.limit === 'service') {
    return [];
  }
  return [
    {
      sentence: `The leader, member ${id}, holds back calls: they wait for ${texts[0]}.`,
      advice: `${texts[1]} ${SEE_ALSO}`,
      evidence: [leader.counterEvidence(`limited by ${view.limit}`)],
    },
  ];
}

function textsOf({ limit = 'none' }: MemberView): readonly [what: string, advice: string] | undefined {
  return limit === 'none' ? undefined : LIMIT_TEXTS[limit];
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
