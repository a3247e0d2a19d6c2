import { AeronError, machineClock, SECOND_NS } from '../../../agrona/internal.ts';
import { type ServiceReport, serviceReportPath, type TopicReport } from '../../../cluster/protocol/mod.ts';
import type { Cluster } from '../../../cluster/service/mod.ts';
import type { Clock } from '../../../platform/mod.ts';
import { type AnyHandler, type AnyService, type Context, mapVersions, Rejection } from '../../definition/mod.ts';
import { decode, OutcomeCode } from '../../encoding/mod.ts';
import type { Followers } from '../leader/followers.ts';
import { run } from '../machine/handlers.ts';
import { sampledLength } from '../machine/sampled-length.ts';
import type { ServiceCore } from '../machine/service-core.ts';
import { ClientStatistics } from './client-statistics.ts';
import { HandlerStatistics } from './handler-statistics.ts';
import { Tally } from './tally.ts';

const MAX_TOPICS = 100;
/** Estimating the length of the state takes at most one part in this many of the time. */
const ESTIMATE_SHARE = 2000;

/**
 * Counts what a service does on this member, and writes a `ServiceReport` once a second. Nothing here has an effect on
 * the replicated state.
 */
export class Statistics {
  /** The definition, with handlers that count their runs. */
  readonly service: AnyService;
  readonly clients = new ClientStatistics();
  readonly #memberCount: () => number;
  readonly #handlers = new Map<string, HandlerStatistics>();
  readonly #topics = new Map<string, Tally>();
  #cluster!: Cluster;
  #clock!: Clock;
  /** The handler that has run last. */
  #last: HandlerStatistics | undefined;
  #nextReportNs = -Infinity;
  #nextEstimateNs = -Infinity;
  /** The time that the last estimate took. */
  #estimateNs = 0;
  #stateLength = 0;

  constructor(service: AnyService, memberCount: () => number) {
    const counted = (kind: string, handlers: AnyService['commands']) =>
      Object.fromEntries(Object.entries(handlers).map(([name, handler]) => [name, this.#counted(kind, name, handler)]));
    this.#memberCount = memberCount;
    this.service = mapVersions(service, (version) => ({
      ...version,
      commands: counted('command', version.commands),
      queries: counted('query', version.queries),
      timers: counted('timer', version.timers),
    }));
  }

  start(cluster: Cluster): void {
    this.#cluster = cluster;
    this.#clock = machineClock(cluster.aeron.context.platform.clock);
    for (const session of cluster.clientSessions) {
      this.clients.open(session);
    }
  }

  /** Counts an error that the service reports, if it is the failure of a handler. */
  addError({ code, cause }: AeronError): void {
    if (code === 'HANDLER_FAILED') {
      this.#last?.addRejection(AeronError.is(cause) ? cause.code : code);
    }
  }

  /** Counts a query that was passed to the copy of the service. */
  addSlowQuery(name: string, outcome: Uint8Array, elapsedMs: number | undefined): void {
    const statistics = this.#handlers.get(`query ${name}`)!;
    statistics.runs.count++;
    if (elapsedMs !== undefined) {
      statistics.addTime(elapsedMs * 1e6);
    }
    const [kind, value] = decode(outcome) as [number, [code: string]];
    if (kind === OutcomeCode.REJECTION || kind === OutcomeCode.FAILURE) {
      statistics.addRejection(value[0]);
    }
  }

  /** Writes the report if it is due. */
  poll(nowNs: number, core: ServiceCore, followers: Followers): void {
    if (nowNs >= this.#nextReportNs) {
      this.#nextReportNs = nowNs + SECOND_NS;
      this.#write(this.#report(this.#clock.nanoTime(), core, followers));
    }
  }

  #counted(kind: string, name: string, handler: AnyHandler): AnyHandler {
    const statistics = this.#handlers.get(`${kind} ${name}`) ?? new HandlerStatistics(kind, name);
    this.#handlers.set(`${kind} ${name}`, statistics);
    return (state: unknown, input: unknown, context: Context) => {
      const isTimed = --statistics.untilTimed <= 0;
      const startNs = isTimed ? this.#clock.nanoTime() : 0;
      try {
        return typeof handler === 'function' ? handler(state, input, context) : run(handler, state, input, context);
      } catch (error) {
        if (Rejection.is(error)) {
          statistics.addRejection(typeof error.code === 'string' ? error.code : typeof error.code);
        }
        throw error;
      } finally {
        // A query that is interrupted does not get here. It is counted when the copy has answered it.
        this.#last = statistics;
        statistics.runs.count++;
        if (isTimed) {
          statistics.addTime(this.#clock.nanoTime() - startNs);
        }
      }
    };
  }

  #report(nowNs: number, core: ServiceCore, followers: Followers): ServiceReport {
    if (nowNs >= this.#nextEstimateNs) {
      try {
        this.#stateLength = sampledLength(core.state.raw);
      } catch {
        this.#stateLength = core.stateLength; // The state is nested too deeply.
      }
      // One long estimate may only mean that the thread was interrupted.
      const elapsedNs = this.#clock.nanoTime() - nowNs;
      this.#nextEstimateNs = nowNs + ESTIMATE_SHARE * Math.min(elapsedNs, this.#estimateNs);
      this.#estimateNs = elapsedNs;
    }
    return {
      pid: this.#cluster.aeron.context.platform.processes.pid,
      name: this.service.name,
      version: core.service.version,
      memberCount: this.#memberCount(),
      stateLength: this.#stateLength,
      timers: core.timers.size,
      handlers: namesOf(core.service).map((name) => this.#handlers.get(name)!.report(nowNs)),
      topics: this.#reportTopics(nowNs, core, followers),
      clients: this.clients.report(nowNs),
    };
  }

  #reportTopics(nowNs: number, { topics }: ServiceCore, followers: Followers): TopicReport[] {
    const reports: TopicReport[] = [];
    for (const [name, { newest }] of topics) {
      const tally = this.#topics.get(name) ?? new Tally();
      this.#topics.set(name, tally);
      tally.count = newest;
      const report = { name: name.slice(0, 200), followers: followers.countOf(name), ...tally.report(nowNs) };
      if (reports.push(report) === MAX_TOPICS) {
        break;
      }
    }
    return reports;
  }

  /** The directory of a media driver is in memory, so that this does not wait for a disk. */
  #write(report: ServiceReport): void {
    const { aeron, context } = this.#cluster;
    const { aeronDirectoryName, platform, errorHandler } = aeron.context;
    const path = serviceReportPath(aeronDirectoryName, context.clusterId, context.serviceId);
    try {
      platform.files.writeWhole(`${path}.new`, new TextEncoder().encode(JSON.stringify(report)));
      platform.files.rename(`${path}.new`, path);
    } catch (error) {
      // The service continues without reports for a while.
      this.#nextReportNs += 60 * SECOND_NS;
      errorHandler(error as AeronError);
    }
  }
}

function namesOf({ commands, queries, timers }: AnyService): string[] {
  return Object.entries({ command: commands, query: queries, timer: timers }).flatMap(([kind, handlers]) =>
    Object.keys(handlers).map((name) => `${kind} ${name}`),
  );
}
