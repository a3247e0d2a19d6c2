/**
 * What a service of `aeron-ts/kit` says about itself on one member. The service writes it as JSON into the directory of its
 * media driver, once a second, and tools read it there. It is no part of the replicated state.
 */
export interface ServiceReport {
  /** The process that has written the report. */
  readonly pid: number;
  readonly name: string;
  readonly version: number;
  /** The number of members that the cluster should have. */
  readonly memberCount: number;
  /** The approximate length of the encoded state in bytes, estimated from some entries of each collection. */
  readonly stateLength: number;
  /** The number of timers that wait. */
  readonly timers: number;
  readonly handlers: readonly HandlerReport[];
  /** The first hundred topics. */
  readonly topics: readonly TopicReport[];
  /** The connected clients, by name. Beyond a hundred names, they are counted together. */
  readonly clients: readonly ClientReport[];
  /** Missing if the service has no effects. */
  readonly effects?: EffectsReport;
  /** The handlers that do not run since a skip, such as "timer 'sweep'"; missing if there is none. */
  readonly suspended?: readonly string[];
  /** The timers that have failed, and will run again; missing if there is none. */
  readonly waitingTimers?: readonly TimerFailures[];
}

interface TimerFailures {
  readonly name: string;
  readonly code: string;
  readonly count: number;
}

/** The effects without an outcome. */
export interface EffectsReport {
  /** 'restore' or 'operator'; missing while effects run. */
  readonly pausedBy?: string;
  readonly kinds: ReadonlyArray<{
    readonly name: string;
    readonly waiting: number;
    readonly running: number;
    readonly gaveUp: number;
    readonly maxPending: number;
    /** The age of the oldest; 0 if there is none. */
    readonly oldestMs: number;
    /** Whether one has been ready to start for ten seconds. */
    readonly lacksWorker: boolean;
    /** How many of those that wait or gave up have a kept outcome, whose handler has failed; missing if none has. */
    readonly kept?: number;
  }>;
  /** Up to fifty effects. The report of a member lists only those that gave up. */
  readonly listed: readonly PendingEffectReport[];
}

export interface PendingEffectReport {
  readonly key: string;
  readonly name: string;
  /** 'waiting', 'running' or 'gave up'. */
  readonly status: string;
  readonly attempts: number;
  /** The log position of the call that requested it. */
  readonly position: number;
  /** Why the last attempt has failed; empty if none has. */
  readonly error: string;
  /** Set if its outcome is kept, so that a retry runs only the handler. */
  readonly isKept?: boolean;
}

/** A number of events, and their rate over the last five seconds. */
export interface Counted {
  readonly count: number;
  readonly perSecond: number;
}

/** The time that handlers have used in the thread of the service. The reports of earlier versions lack it. */
export interface TimeUse {
  /** The total, which is estimated from samples for handlers below 20 µs. */
  readonly timeNs?: number;
  /** Its share of the last five seconds, from 0 to 1. */
  readonly timeShare?: number;
}

/** The runs of a handler since the member started. Only the leader runs queries. */
export interface HandlerReport extends Counted, TimeUse {
  /** 'command', 'query', 'timer' or 'outcome'. */
  readonly kind: string;
  readonly name: string;
  /** The median time in the handler, in nanoseconds, of the last 512 runs that were timed; missing if it has not run. */
  readonly p50Ns?: number;
  readonly p99Ns?: number;
  /** The runs that were rejected or have failed, by code. Beyond twenty codes, they are counted together. */
  readonly rejections: ReadonlyArray<Counted & { readonly code: string }>;
}

/** The messages of a topic since the service was first started. */
export interface TopicReport extends Counted {
  readonly name: string;
  /** The clients that follow the topic; only the leader has any. */
  readonly followers: number;
}

/** The calls of the clients with one name, since the first of them connected or the member started. */
export interface ClientReport extends Counted, TimeUse {
  readonly name: string;
  readonly connections: number;
}

export function serviceReportPath(aeronDirectory: string, clusterId: number, serviceId: number): string {
  return `${aeronDirectory}/service-${clusterId}-${serviceId}.json`;
}
