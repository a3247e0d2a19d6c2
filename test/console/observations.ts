import type { ArchiveView, MemberView, Observation, ServiceReport, ServiceView } from '../../src/observe/mod.ts';

export const NOW_MS = 1_700_000_000_000;

/** An observation of a machine on which nothing runs, except what is given. */
export function observation(given: Partial<Observation> = {}): Observation {
  return { host: 'a', timeMs: NOW_MS, drivers: [], archives: [], members: [], problems: [], ...given };
}

/** A follower that runs and has all of a log of 1,000 bytes, except for what is given. */
export function member(memberId: number, given: Partial<MemberView> = {}): MemberView {
  return {
    directory: `/node${memberId}/cluster`,
    pid: 100 + memberId,
    startMs: NOW_MS - 3_600_000,
    heartbeatMs: NOW_MS,
    isAlive: true,
    clusterId: 0,
    memberId,
    driverDirectory: `/node${memberId}/aeron`,
    role: 'FOLLOWER',
    state: 'ACTIVE',
    electionState: 'CLOSED',
    leadershipTermId: 3,
    commitPosition: 1_000,
    appendPosition: 1_000,
    services: [],
    sessions: [],
    log: [],
    errors: [],
    ...given,
  };
}

/** The report of a shop with 30 calls a second. */
export function report(given: Partial<ServiceReport> = {}): ServiceReport {
  const rejections = [{ code: 'TAKEN', count: 90, perSecond: 2 }];
  return {
    pid: 100,
    name: 'shop',
    version: 1,
    memberCount: 3,
    stateLength: 40_000,
    timers: 12,
    handlers: [
      { kind: 'command', name: 'hold', count: 900, perSecond: 20, p50Ns: 9_000, p99Ns: 80_000, rejections },
      { kind: 'query', name: 'isFree', count: 450, perSecond: 10, p50Ns: 2_000, p99Ns: 7_000, rejections: [] },
      { kind: 'timer', name: 'expire', count: 0, perSecond: 5, rejections: [] },
    ],
    topics: [{ name: 'changes', count: 810, perSecond: 18, followers: 1 }],
    clients: [{ name: 'box office', count: 1_350, perSecond: 30, connections: 2 }],
    ...given,
  };
}

/** A service container that runs, with a report. */
export function reporting(given: Partial<ServiceReport> = {}): ServiceView[] {
  return [{ directory: '/', pid: 100, startMs: 0, isAlive: true, serviceId: 0, errors: [], report: report(given) }];
}

export function archive(given: Partial<ArchiveView> = {}): ArchiveView {
  return {
    directory: '/node0/archive',
    pid: 100,
    startMs: NOW_MS - 3_600_000,
    isAlive: true,
    archiveId: '0',
    driverDirectory: '/node0/aeron',
    recordingCount: 0,
    bytes: 0,
    recordings: [],
    errors: [],
    ...given,
  };
}
