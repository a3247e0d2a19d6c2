import type { HandlerReport, ServiceReport } from '../../observe/mod.ts';
import { type ClusterState, clustersOf } from './clusters.ts';
import type { ConsoleView } from './console-view.ts';

/** A service of `aeron-ts/kit`, as far as the console sees its members. */
export interface ServiceState {
  readonly cluster: ClusterState;
  /** The report of the leader, which alone runs queries. Without a leader in sight, it is that of another member. */
  readonly report: ServiceReport;
  readonly isOfLeader: boolean;
  /** The versions that the running members have, in ascending order: more than one during an upgrade. */
  readonly versions: readonly number[];
  /** The number of members that run the service. */
  readonly running: number;
  /** The number of members on machines that the console does not watch. */
  readonly unseen: number;
  /** The rate of commands and queries. */
  readonly callsPerSecond: number;
  readonly rejectionsPerSecond: number;
  /** The handler with the highest 99th percentile; undefined if none has run. */
  readonly slowest: HandlerReport | undefined;
}

export function servicesOf(view: ConsoleView): ServiceState[] {
  return clustersOf(view).flatMap((cluster) => {
    const all = cluster.members.flatMap((member) =>
      member.view.services.flatMap(({ isAlive, report }) =>
        report === undefined ? [] : [{ member, report, isRunning: isAlive && member.isRunning }],
      ),
    );
    const running = all.filter(({ isRunning }) => isRunning);
    const chosen = running.find(({ member }) => member === cluster.leader) ?? running[0] ?? all[0];
    if (chosen === undefined) {
      return [];
    }
    const { member, report, isRunning } = chosen;
    const calls = isRunning ? report.handlers.filter(({ kind }) => kind === 'command' || kind === 'query') : [];
    const versions = new Set([chosen, ...running].map((each) => each.report.version));
    return {
      cluster,
      report,
      isOfLeader: member === cluster.leader,
      versions: [...versions].sort((a, b) => a - b),
      running: running.length,
      unseen: Math.max(0, report.memberCount - new Set(cluster.members.map(({ view }) => view.memberId)).size),
      callsPerSecond: rateOf(calls),
      rejectionsPerSecond: rateOf(calls.flatMap(({ rejections }) => rejections)),
      slowest: report.handlers.filter(({ p99Ns }) => p99Ns !== undefined).sort((a, b) => b.p99Ns! - a.p99Ns!)[0],
    };
  });
}

/** Returns "3 of 3 members". Members that the console does not watch may run as well. */
export function membersText({ running, unseen, report: { memberCount } }: ServiceState): string {
  return `${running} of ${memberCount} member${memberCount === 1 ? '' : 's'}${unseen > 0 ? ' visible' : ''}`;
}

function rateOf(counted: ReadonlyArray<{ readonly perSecond: number }>): number {
  return counted.reduce((sum, { perSecond }) => sum + perSecond, 0);
}
