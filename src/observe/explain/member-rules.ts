import { formatDuration, MILLISECOND_NS, utcDateTime } from '../../agrona/internal.ts';
import { HEALTH_REASONS } from '../../cluster/protocol/mod.ts';
import { AeronCounters } from '../../protocol/internal.ts';
import type { Evidence } from './event-log.ts';
import type { Facts, MemberFacts } from './facts.ts';
import { hasBacklog } from './load-rules.ts';
import { type Finding, serviceName } from './rule.ts';

/**
 * A write that takes longer than this is reported, because it delays every response noticeably. Members also send
 * heartbeats at this interval.
 */
const SLOW_WRITE_NS = 200 * MILLISECOND_NS;
/** A smaller backlog is normal at any moment. It is reported only if an earlier observation shows that it lasts. */
const LAG_LENGTH = 1024 * 1024;

/** The counter value of a consensus module that has not started its work. */
const INITIAL_STATE = 0;

export function findPauses(facts: Facts): Finding[] {
  return [...facts.members.flatMap(findPause), ...findPastPauses(facts)];
}

export function findLateServices({ members }: Facts): Finding[] {
  return members.filter(lacksServices).map(describeLackOfServices);
}

export function findEndedMembers({ members }: Facts): Finding[] {
  return members.flatMap(findEnd);
}

export function findOldLogs({ members }: Facts): Finding[] {
  return members.flatMap(({ id, view }) =>
    (view?.oldLogs ?? []).map(({ path, reason, recordingIds }) => ({
      sentence: `Member ${id} keeps an old log in ${path}. It was set aside because ${reason}.`,
      advice:
        'The member deletes it once it has a log that provably contains it. If it stays, it may have the only copy of calls: read it ' +
        'with `aeron history`, and then delete or move the folder.' +
        (recordingIds.length > 0 ? ` Its recordings ${recordingIds.join(', ')} may still be in the archive.` : '') +
        ' See "Old logs" in docs/operate/troubleshooting.md.',
      evidence: [{ source: path, text: 'an old log' }],
    })),
  );
}

export function findSlowDisks({ members }: Facts): Finding[] {
  return members.flatMap(findSlowDisk);
}

/**
 * Whether the consensus module is waiting for its first service. Upstream's consensus modules neither send heartbeats
 * nor log anything in the meantime; those of this project report it.
 */
function lacksServices({ driver, view }: MemberFacts): boolean {
  const state = driver?.counters.find(({ typeId }) => typeId === AeronCounters.CLUSTER_CONSENSUS_MODULE_STATE_TYPE_ID);
  return view?.standsStill === true && state?.value === INITIAL_STATE && !view.services.some(({ isAlive }) => isAlive);
}

function describeLackOfServices({ id, processEvidence }: MemberFacts): Finding {
  return {
    sentence: `Member ${id} is waiting for its services: none of them is running.`,
    advice: 'Start its service container, with the same aeron.dir and aeron.cluster.dir.',
    evidence: processEvidence,
  };
}

function findPause(member: MemberFacts): Finding[] {
  const { id, processEvidence, view } = member;
  if (!view?.standsStill || lacksServices(member)) {
    return [];
  }
  const { heartbeatMs, pid } = view;
  return [
    {
      sentence: `Member ${id} is suspended or blocked: process ${pid} exists, but has sent no heartbeat since ${utcDateTime(heartbeatMs!)}.`,
      advice:
        `If it was suspended, resume it with \`kill -CONT ${pid}\`. Otherwise it gets no CPU time, is waiting for a disk, or ` +
        'is processing a single message. If the process is a different program, the member was killed: restart it.',
      evidence: processEvidence,
    },
  ];
}

/**
 * Finds leaders that were suspended. A running leader notices by itself that it has lost its followers. One that learns
 * it from the next leader was suspended in the meantime.
 */
function findPastPauses(facts: Facts): Finding[] {
  return facts.members.flatMap((member) => {
    const election = member.last('NEW_ELECTION');
    const termId = election?.number('leadershipTermId');
    const isSurprised = election?.field('reason')?.startsWith('unexpected ');
    if (election === undefined || termId === undefined || !isSurprised || facts.leaderOfTerm(termId) !== member.id) {
      return [];
    }
    return [
      {
        sentence: `Member ${member.id} was suspended or blocked while it was the leader of term ${termId}, so the others elected a new one.`,
        advice:
          'Find the cause: a debugger, a machine that was suspended or short of CPU time or memory, or a service that processed ' +
          'a single message for longer than leaderHeartbeatTimeoutNs.',
        evidence: [election],
        severity: 'past',
      },
    ];
  });
}

function findEnd(member: MemberFacts): Finding[] {
  const { id, view } = member;
  const change = member.last('STATE_CHANGE');
  const end = change?.newState === 'CLOSED' ? change : undefined;
  if (member.isRunning !== false || view?.standsStill) {
    return [];
  }
  const reason = end?.field('reason');
  const refusal = findRefusal(member);
  const why = refusal?.text ?? (reason === 'closed' ? undefined : reason);
  const wasKilled = view?.heartbeatMs !== undefined;
  return [
    {
      sentence: `Member ${id} is not running: ${why || (wasKilled ? 'it was killed, or its machine has stopped' : 'it was shut down')}.`,
      advice:
        `${refusal === undefined ? '' : 'Fix the cause first, or it will stop again. '}` +
        `Start member ${id}${view === undefined ? '' : `, whose files are in ${view.directory}`}.`,
      evidence: [
        ...(refusal === undefined ? [] : [refusal]),
        ...(end === undefined ? [] : [end]),
        ...member.processEvidence,
      ],
      isNote: member.isShutDown,
    },
  ];
}

/** Finds the reason why a service has shut down in its error log. The member itself only knows that the service is gone. */
function findRefusal({ view }: MemberFacts): Evidence | undefined {
  return view?.services
    .flatMap(({ directory, errors }) =>
      errors.map(({ lastMs, text }) => {
        const why = /\[AGENT_TERMINATION\]: (.+)/.exec(text)?.[1] ?? '';
        return { source: `error log in ${directory}`, text: why, timeMs: lastMs };
      }),
    )
    .findLast(({ text }) => text !== '');
}

/** Finds slow disks. An archive that shares a thread with a service notices the end of a write only when the service returns. */
function findSlowDisk({ id, driver, view }: MemberFacts): Finding[] {
  const longest = (type: number) =>
    driver?.counters.filter(({ typeId }) => typeId === type).toSorted((a, b) => b.value - a.value)[0];
  const service = longest(AeronCounters.CLUSTER_CLUSTERED_SERVICE_MAX_CYCLE_TIME_TYPE_ID);
  const write = longest(AeronCounters.ARCHIVE_RECORDER_MAX_WRITE_TIME_TYPE_ID);
  const slowest = (write?.value ?? 0) >= Math.max(SLOW_WRITE_NS, service?.value ?? 0) ? write : undefined;
  if (driver === undefined || slowest === undefined) {
    return [];
  }
  const waited = formatDuration(Math.round(slowest.value / MILLISECOND_NS) * MILLISECOND_NS);
  return [
    {
      sentence: `The disk of member ${id} is slow: a single write of its archive took ${waited}.`,
      memberIds: [id],
      // The counter has the longest write since the start.
      severity: view?.unhealthyReason === HEALTH_REASONS['slow disk'] ? undefined : 'past',
      advice:
        'Responses wait until the log is on a majority of the disks. Give the archive its own disk, or find out what else ' +
        'uses it; leaderHeartbeatTimeoutNs must be longer than the slowest write.',
      evidence: [{ source: `${driver.directory}/cnc.dat`, text: `${slowest.label}: ${slowest.value}` }],
    },
  ];
}

export function findLags({ leader, members }: Facts): Finding[] {
  const committed = leader?.view?.commitPosition ?? 0;
  const due = (now: number, earlier: number | undefined): number => Math.min(now, earlier ?? now - LAG_LENGTH);
  return members.flatMap((member): Finding[] => {
    const { earlier, id, isBusy, view } = member;
    if (!view?.isAlive || isBusy || hasBacklog(member)) {
      return [];
    }
    const source = `${view.driverDirectory}/cnc.dat`;
    const { appendPosition, commitPosition = 0, electionState = '', services } = view;
    if ((appendPosition ?? commitPosition) < due(committed, leader?.earlier?.commitPosition)) {
      const text = `member ${id}: ${electionState}, log up to ${appendPosition ?? commitPosition} of ${committed}`;
      return [
        {
          sentence: `Member ${id} has ${committed - (appendPosition ?? commitPosition)} bytes of the log left to receive.`,
          advice: 'It catches up automatically. If it makes no progress, check its disk and the link from the leader.',
          evidence: [{ source, text }],
        },
      ];
    }
    return services
      .filter(({ position = commitPosition }) => position < due(commitPosition, earlier?.commitPosition))
      .map((service) => ({
        sentence: `Service ${serviceName(service)} of member ${id} has ${commitPosition - service.position!} bytes of the log left to read.`,
        advice: 'It processes messages more slowly than they arrive. Make its handlers faster, or reduce the load.',
        evidence: [
          { source, text: `service ${serviceName(service)}: log up to ${service.position} of ${commitPosition}` },
        ],
      }));
  });
}
