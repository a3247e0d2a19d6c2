import { AeronError, machineClock, SECOND_NS } from '../../../agrona/internal.ts';
import { type ServiceReport, serviceReportPath, type TopicReport } from '../../../cluster/protocol/mod.ts';
import type { ClientSession, Cluster } from '../../../cluster/service/mod.ts';
import type { Clock } from '../../../platform/mod.ts';
import { type AnyService, Rejection, versionsOf } from '../../definition/mod.ts';
import { type CallBatch, decode, EFFECTS, OutcomeCode } from '../../encoding/mod.ts';
import type { KnownMembers } from '../divergence/known-members.ts';
import type { Followers } from '../leader/followers.ts';
import type { CallObserver } from '../machine/call-observer.ts';
import { reportOutbox } from '../machine/outbox-report.ts';
import { sampledLength } from '../machine/sampled-length.ts';
import type { ServiceCore } from '../machine/service-core.ts';
import { ClientStatistics } from './client-statistics.ts';
import { HandlerStatistics } from './handler-statistics.ts';
import { handlersOf } from './handlers-of.ts';
import { Tally } from './tally.ts';

const MAX_TOPICS = 100;
/** Estimating the length of the state takes at most one part in this many of the time. */
const ESTIMATE_SHARE = 2000;

/**
 * Counts what a service does on this member, and writes a `ServiceReport` once a second. Nothing here has an effect on
 * the replicated state.
 */
export class Statistics implements CallObserver {
  readonly clients = new ClientStatistics();
  /** The total time of the handlers that a replay runs again. */
  replayableNs: number = 0;
  readonly #members: KnownMembers;
  readonly #handlers = new Map<string, HandlerStatistics>();
  readonly #topics = new Map<string, Tally>();
  readonly #cluster: Cluster;
  readonly #clock: Clock;
  #running: HandlerStatistics | undefined;
  #startNs = 0;
  #nextReportNs = -Infinity;
  #nextEstimateNs = -Infinity;
  /** The time that the last estimate took. */
  #estimateNs = 0;
  #stateLength = 0;

  constructor(service: AnyService, cluster: Cluster, members: KnownMembers) {
    this.addHandlers(service);
    this.#members = members;
    this.#cluster = cluster;
    this.#clock = machineClock(cluster.aeron.context.platform.clock);
    for (const session of cluster.clientSessions) {
      this.clients.open(session);
    }
  }

  /** Handlers keep their counts from one release to the next. */
  addHandlers(service: AnyService): void {
    for (const { title, kind, name } of versionsOf(service).flatMap(handlersOf)) {
      this.#handlers.set(title, this.#handlers.get(title) ?? new HandlerStatistics(kind, name));
    }
  }

  onRead({ calls }: CallBatch, session: ClientSession): void {
    this.clients.addCalls(session, calls.length);
  }

  onBegin(title: string): void {
    this.#running = this.#handlers.get(title);
    if (this.#running !== undefined && (--this.#running.untilTimed <= 0 || this.#running.time.credit > 0)) {
      this.#startNs = this.#clock.nanoTime();
    }
  }

  /** An interrupted query is counted when the copy has answered it. */
  onEnd(error: unknown, isInterrupted: boolean): void {
    const statistics = this.#running;
    if (statistics === undefined) {
      return;
    }
    if (statistics.untilTimed <= 0 || statistics.time.credit > 0) {
      this.#addTime(statistics, isInterrupted);
    } else {
      statistics.time.untimed++;
    }
    if (isInterrupted) {
      return;
    }
    statistics.runs.count++;
    if (error !== undefined) {
      const code: unknown = Rejection.is(error) || AeronError.is(error) ? error.code : 'HANDLER_FAILED';
      statistics.addRejection(typeof code === 'string' ? code : typeof code);
    }
  }

  #addTime(statistics: HandlerStatistics, isInterrupted: boolean): void {
    const endNs = this.#clock.nanoTime();
    const usedNs = statistics.time.add(this.#startNs, endNs);
    statistics.usedNs.count += usedNs;
    this.replayableNs += statistics.kind === 'query' ? 0 : usedNs;
    this.clients.addTime(statistics.kind === 'timer' ? 0 : usedNs);
    if (statistics.untilTimed <= 0 && !isInterrupted) {
      statistics.addTime(endNs - this.#startNs);
    }
  }

  /** Counts a query that was passed to the copy of the service. */
  addSlowQuery(name: string, outcome: Uint8Array, elapsedMs: number | undefined): void {
    const statistics = this.#handlers.get(`query '${name}'`)!;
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
    this.clients.endCalls();
    if (nowNs >= this.#nextReportNs) {
      this.#nextReportNs = nowNs + SECOND_NS;
      this.#write(this.#report(this.#clock.nanoTime(), core, followers));
    }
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
    const gaveUp = Array.from(core.outbox.queues.values(), (queue) => queue.gaveUp);
    const hasEffects = core.outbox.length > 0 || Object.keys(core.service.effects).length > 0;
    const effects = hasEffects && reportOutbox(core.outbox, core.service, this.#clock.epochTimeMs(), gaveUp);
    const suspended = core.releases.active?.suspended;
    return {
      pid: this.#cluster.aeron.context.platform.processes.pid,
      name: core.service.name,
      version: core.service.version,
      memberCount: this.#members.ids.length,
      stateLength: this.#stateLength,
      timers: core.timers.size,
      handlers: handlersOf(core.service).map(({ title }) => this.#handlers.get(title)!.report(nowNs)),
      topics: this.#reportTopics(nowNs, core, followers),
      clients: this.clients.report(nowNs),
      ...(effects && { effects }),
      ...(suspended && { suspended }),
      ...(core.timers.waiting.size > 0 && { waitingTimers: [...core.timers.waiting.values()] }),
    };
  }

  #reportTopics(nowNs: number, { topics }: ServiceCore, followers: Followers): TopicReport[] {
    const reports: TopicReport[] = [];
    for (const [name, { newest }] of topics) {
      if (name === EFFECTS) {
        continue;
      }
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
