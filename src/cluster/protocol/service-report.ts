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
}

/** A number of events, and their rate over the last five seconds. */
export interface Counted {
  readonly count: number;
  readonly perSecond: number;
}

/** The runs of a handler since the member started. Only the leader runs queries. */
export interface HandlerReport extends Counted {
  /** 'command', 'query' or 'timer'. */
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
export interface ClientReport extends Counted {
  readonly name: string;
  readonly connections: number;
}

export function serviceReportPath(aeronDirectory: string, clusterId: number, serviceId: number): string {
  return `${aeronDirectory}/service-${clusterId}-${serviceId}.json`;
}
