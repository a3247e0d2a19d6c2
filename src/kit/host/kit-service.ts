import { AeronError, AeronEvent, AgentTerminationError, AtomicBuffer, block } from '../../agrona/internal.ts';
import type { ExclusivePublication, Image } from '../../client/internal.ts';
import {
  type ClientSession,
  type Cluster,
  type ClusteredService,
  ClusterRole,
  ClusterTimeUnit,
  type NewLeadershipTerm,
} from '../../cluster/mod.ts';
import { answerLater, type CopiedState, continueDuringSnapshots, nameHandlers } from '../../cluster/service/mod.ts';
import { unguarded } from '../../platform/guard/mod.ts';
import { LimitGrowthEncoder, MessageHeaderEncoder, UseFormatEncoder } from '../codecs/mod.ts';
import type { AnyService } from '../definition/mod.ts';
import { checkEncoded, hashOf, type LogFormat, NEWEST_FORMAT, roughLength } from '../encoding/mod.ts';
import { decodeMessage } from './client-messages.ts';
import { copiedState, type EncodedState, WHOLE_STATE } from './copied-state.ts';
import { Egress } from './egress.ts';
import { Followers } from './followers.ts';
import { FormatChoice } from './format-choice.ts';
import type { LogEntry } from './handler-context.ts';
import { initialStateOf } from './handlers.ts';
import { HeapWatch } from './heap-watch.ts';
import { readMemberCount, writeMemberCount } from './member-count.ts';
import { MemberWatch } from './member-watch.ts';
import { OutcomeList } from './outcome-list.ts';
import { ServiceCore } from './service-core.ts';
import { readSkippedCalls } from './skipped-calls.ts';
import { type CopyQuestion, type ServiceThread, SlowQueries } from './slow-queries.ts';
import { decodeSnapshot, encodeSnapshot, type SnapshotHeader } from './snapshot.ts';
import { readSnapshot, writeSnapshot } from './snapshot-stream.ts';
import { Statistics } from './statistics.ts';
import { appVersionOf, checkVersion, otherVersion } from './version-in-log.ts';

/** The id of the single cluster timer that serves all timers of a service: 'KIT', followed by the id of the service. */
const TIMER_ID = 0x4b49_5400_0000_0000n;
/** Added to the id of that timer, for the timer that triggers a comparison of the members. */
const CHECK_TIMER = 0x100n;
/** The maximum deadline of a cluster timer, in nanoseconds: a date in the year 2262. */
const LAST_TIME = 2n ** 63n - 1n;
/** The correlation id of a service description that answers a heartbeat of a client. */
const NO_OPENING = 0;
/** The delay between a change and the comparison of the members, in milliseconds. */
const CHECK_DELAY_MS = 250;
/**
 * The time after which the leader repeats an offer that has not appeared in the log, in milliseconds. The consensus module
 * drops offers of a member that has made fewer than earlier leaders, for example because it had an earlier release.
 */
const OFFER_AGAIN_MS = 1000;

/**
 * Adapts a service of `defineService` to the interface of a clustered service:
 *
 *     messages and timers of the log ─▶ ServiceCore ─▶ Egress, Followers ─▶ clients
 *                                          ▲ │
 *                                          │ ▼
 *                                        snapshots
 */
export class KitService implements ClusteredService {
  readonly #service: AnyService;
  #core!: ServiceCore;
  #cluster!: Cluster;
  #egress!: Egress;
  #followers!: Followers;
  /** The deadline of the cluster timer in milliseconds; undefined when it is not set. */
  #timerMs: number | undefined;
  readonly #ingressEndpoints: readonly string[];
  #watch: MemberWatch | undefined;
  #isCheckSet = false;
  /** Whether the hash of the state covers everything since the last comparison. */
  #isHashKnown = true;
  /** The version of the service that first applied the following log entries, in the encoding of `appVersionOf`. */
  #versionInLog = 0;
  /** The last snapshot that was taken or loaded. */
  #snapshot = { snapshotPosition: -1, snapshotHash: 0 };
  readonly #formatChoice = new FormatChoice();
  /** The cluster time at which this member has offered a format or limit that has not appeared in the log yet. */
  #offeredMs = -Infinity;
  readonly #thread: ServiceThread | undefined;
  #slowQueries: SlowQueries | undefined;
  readonly #heap: HeapWatch | undefined;
  readonly #statistics: Statistics | undefined;
  /** Whether a copy of the service can take the next snapshot. */
  #canCopy = true;
  /** Optional, because the container calls it in every duty cycle if it exists. */
  readonly doBackgroundWork?: (nowNs: number) => number;

  /**
   * @param ingressEndpoints the client endpoints of the members, in the order of their ids: ['a:9000', 'b:9000',
   *   'c:9000']. With two or more, the members compare their state. They must be the same on all members.
   * @param thread the functions of the member's thread: with them, slow queries do not block the service, and the
   *   service refuses new data before the memory is full
   * @param isReporting whether the service counts its calls for the console and the metrics. Copies, replays and
   *   simulations do not.
   */
  constructor(
    service: AnyService,
    ingressEndpoints: readonly string[] = [],
    thread?: ServiceThread,
    isReporting = false,
  ) {
    this.#statistics = isReporting ? new Statistics(service, ingressEndpoints.length) : undefined;
    this.#service = this.#statistics?.service ?? service;
    this.#ingressEndpoints = ingressEndpoints;
    this.#thread = thread;
    this.#heap = thread && new HeapWatch(thread.heap);
    if (ingressEndpoints.length > 1 || thread !== undefined || isReporting) {
      this.doBackgroundWork = (nowNs) => {
        this.#statistics?.poll(nowNs, this.#core, this.#followers);
        this.#heap?.poll(nowNs, this.#core.stateLength);
        const answers = this.#slowQueries?.poll(nowNs, this.#cluster.logPosition) ?? 0;
        return answers + (this.#watch?.doBackgroundWork(nowNs) ?? 0);
      };
    }
  }

  /** The log format at the current position. */
  get format(): LogFormat {
    return this.#core.format;
  }

  /** The encoded replicated state. It is the same on all members at the same log position. */
  get replicated(): Uint8Array {
    return encodeSnapshot(this.#core);
  }

  onStart(cluster: Cluster, snapshotImage: Image | undefined): void {
    const report = (error: AeronError) => {
      this.#statistics?.addError(error);
      cluster.aeron.context.errorHandler(error);
    };
    this.#statistics?.start(cluster);
    this.#cluster = cluster;
    this.#egress = new Egress(cluster);
    this.#followers = new Followers(this.#egress, this.#service.limits.maxTopics);
    const thread = this.#thread;
    if (thread !== undefined) {
      this.#slowQueries = this.#newSlowQueries(thread);
      continueDuringSnapshots(cluster, () => this.#copyState(thread));
    }
    if (this.#ingressEndpoints.length > 1) {
      this.#watch = new MemberWatch(cluster, this.#service, this.#ingressEndpoints, report);
    }
    const skipped = unguarded(() => readSkippedCalls(this.#directory, cluster.aeron.context.platform));
    if (snapshotImage === undefined) {
      // A log starts in format 1.
      this.#core = new ServiceCore(this.#service, initialStateOf(this.#service), report, 1);
    } else {
      const { header, bytes } = readSnapshot(snapshotImage, cluster.idleStrategy);
      this.#core = this.restore(header, bytes, report);
      this.#formatChoice.isLogUsed = true;
      this.noteFormat();
      this.#timerMs = this.#core.timers.nextDeadlineMs;
      this.#versionInLog = appVersionOf(header.serviceVersion);
      this.#isHashKnown = header.serviceVersion === this.#service.version;
      if (this.#isHashKnown) {
        this.#noteSnapshot(cluster.logPosition);
      }
    }
    this.#core.skipped = skipped;
    const service = `service '${this.#service.name}'`;
    this.#core.onRun = nameHandlers(cluster, { service, option: 'handlerBudgetMs', lengthOf: roughLength });
  }

  onSessionMessage(
    session: ClientSession | undefined,
    timestamp: bigint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): void {
    const message = decodeMessage(buffer, offset, length, this.format);
    if (message?.kind === 'digest') {
      this.#watch?.hear(message, session === undefined);
      return;
    }
    if (session === undefined) {
      if (message?.kind === 'useFormat') {
        this.#useFormat(message.format);
      } else if (message?.kind === 'limitGrowth') {
        this.#core.isGrowthLimited = message.isLimited;
      } else {
        return; // A message of another service.
      }
      if (this.#cluster.role !== ClusterRole.LEADER) {
        // The leader has offered it, and the consensus module expects as many offers from each member: otherwise, it would
        // drop the next one that this member makes as the leader. It drops this one, because the log has it already.
        this.#offer(buffer, offset, length);
      }
      this.#offeredMs = -Infinity;
      return;
    }
    const entry = this.#entry(timestamp);
    switch (message?.kind) {
      case 'calls':
        this.#checkVersion();
        this.#formatChoice.isLogUsed = true;
        this.#statistics?.clients.addCalls(session, message.calls.length);
        this.#core.call(message, session, entry, this.#egress);
        if (message.calls.length === 0 && entry.isLeader) {
          this.#egress.sendOpened(NO_OPENING, message.clientId, this.#service, session);
        }
        this.#conclude(entry);
        break;
      case 'openClient':
        this.#core.clients.open(entry.position, session.id, session.encodedPrincipal, entry.nowMs);
        // The client waits for this response before it sends calls, so the log has the format before the calls.
        this.#chooseFormat(entry);
        this.#egress.sendOpened(message.correlationId, entry.position, this.#service, session);
        break;
      case 'follow':
        if (entry.isLeader) {
          this.#followers.follow(session, message.topic, message.number, this.#core.topics);
        }
        break;
      case 'unfollow':
        this.#followers.unfollow(session, message.topic);
        break;
      default:
        this.#cluster.aeron.context.errorHandler(
          new AeronEvent(
            'MALFORMED_MESSAGE',
            `service '${this.#service.name}' has received a message of ${length} bytes that is not from a client of aeron-ts/kit; ` +
              'use connect() of aeron-ts/kit to call it',
          ),
        );
    }
  }

  onTimerEvent(correlationId: bigint, timestamp: bigint): void {
    if (correlationId === this.#timerId) {
      this.#checkVersion();
      const entry = this.#entry(timestamp);
      this.#timerMs = undefined;
      this.#core.expireTimers(entry);
      this.#conclude(entry);
    } else if (correlationId === this.#timerId + CHECK_TIMER) {
      this.#check();
    }
  }

  onSessionOpen(session: ClientSession): void {
    this.#statistics?.clients.open(session);
  }

  onSessionClose(session: ClientSession): void {
    this.#statistics?.clients.close(session);
    this.#followers.leave(session);
  }

  onRoleChange(): void {
    this.#slowQueries?.clear();
  }

  onTerminate(): void {
    this.#slowQueries?.clear();
  }

  /** Answers a question of another thread, in a copy of the service. */
  answer(asked: CopyQuestion): Uint8Array;
  answer(asked: typeof WHOLE_STATE): EncodedState;
  answer(asked: CopyQuestion | typeof WHOLE_STATE): Uint8Array | EncodedState {
    return asked === WHOLE_STATE ? this.encodeState() : this.answerQuery(asked);
  }

  /**
   * Runs a query on the current state. The copy may have applied later entries than that of the query, so the time of the
   * query is at least that of the last one.
   */
  protected answerQuery({ question, entry }: CopyQuestion): Uint8Array {
    const { nowMs } = this.#entry(this.#cluster.time);
    return this.#core.ask(question, { ...entry, nowMs: Math.max(entry.nowMs, nowMs) });
  }

  onNewLeadershipTermEvent({ appVersion }: NewLeadershipTerm): void {
    this.#versionInLog = appVersion;
    this.#offeredMs = -Infinity;
    this.#watch?.startTerm();
    // Clients send their subscriptions to the new leader.
    this.#followers.clear();
  }

  onTakeSnapshot(publication: ExclusivePublication): void {
    this.#checkAgreement();
    const state = this.encodeState();
    this.#noteSnapshot(this.#cluster.logPosition, state);
    block(writeSnapshot(state.header, state.bytes, publication), this.#cluster.idleStrategy);
  }

  /**
   * Lets a copy of the service take a snapshot of the present state. Returns undefined when there is no memory for a copy, or when
   * one has failed before.
   */
  #copyState(thread: ServiceThread): CopiedState | undefined {
    if (!this.#canCopy || !thread.hasRoomForCopy) {
      return undefined;
    }
    this.#checkAgreement();
    const { logPosition } = this.#cluster;
    this.#canCopy = false;
    return copiedState(thread.openCopy(true), logPosition, (state) => {
      this.#canCopy = true;
      this.#noteSnapshot(logPosition, state);
    });
  }

  /** @throws AeronError MEMBERS_DIFFER when the state of this member may be wrong */
  #checkAgreement(): void {
    if (this.#watch?.isInDoubt) {
      throw new AeronError(
        'MEMBERS_DIFFER',
        `service '${this.#service.name}' takes no snapshot, because its state differs from that of other members: see the error log`,
      );
    }
  }

  /** The replicated state machine. Copies that show the history of the service watch it, or replace it. */
  protected get core(): ServiceCore {
    return this.#core;
  }

  protected set core(core: ServiceCore) {
    this.#core = core;
  }

  /** The version of the service that has answered the present entries of the log, unless it is this one. */
  protected get otherVersionInLog(): number | undefined {
    return otherVersion(this.#service, this.#versionInLog);
  }

  /** @throws AeronError INVALID_SNAPSHOT */
  protected restore(header: SnapshotHeader, bytes: Uint8Array, report: (error: AeronError) => void): ServiceCore {
    return decodeSnapshot(this.#service, header, bytes, report);
  }

  /** The whole state, for a snapshot. */
  protected encodeState(): EncodedState {
    const { name, version } = this.#service;
    const { replicated: bytes } = this;
    checkReadable(name, bytes);
    const header = { format: this.format, service: name, serviceVersion: version };
    return { header, bytes, hash: hashOf(this.#core.state.raw, 0) >>> 0 };
  }

  #newSlowQueries(thread: ServiceThread): SlowQueries {
    const cluster = this.#cluster;
    const egress = this.#egress;
    const { errorHandler, platform } = cluster.aeron.context;
    const queries = new SlowQueries(
      this.#service,
      thread,
      platform.clock,
      errorHandler,
      (sessionId, question, outcome) => {
        const session = cluster.getClientSession(sessionId);
        if (session !== undefined) {
          answerLater(cluster, () =>
            egress.sendResults(question.caller.clientId, question.sequence, OutcomeList.of(outcome), session),
          );
        }
      },
    );
    egress.query = (question, entry, to, run) => queries.run(question, entry, to.id, run);
    queries.onSettled = (name, outcome, elapsedMs) => this.#statistics?.addSlowQuery(name, outcome, elapsedMs);
    return queries;
  }

  /** On the leader: offers the newest format to the log when all members are ready for it. */
  #chooseFormat({ isLeader, nowMs }: LogEntry): void {
    if (!isLeader || this.format === NEWEST_FORMAT) {
      return;
    }
    if (this.#formatChoice.isTimeForNewest(nowMs, this.#watch?.knownFormat ?? NEWEST_FORMAT)) {
      this.#tellServices(nowMs, (buffer) =>
        new UseFormatEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()).format(NEWEST_FORMAT),
      );
    }
  }

  /** On the leader: while its memory is nearly full, makes all members refuse calls that add data. */
  #limitGrowth({ isLeader, nowMs }: LogEntry): void {
    const isFull = this.#heap?.isFull === true;
    if (isLeader && isFull !== this.#core.isGrowthLimited && this.format > 1) {
      this.#tellServices(nowMs, (buffer) =>
        new LimitGrowthEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()).isLimited(isFull ? 1 : 0),
      );
    }
  }

  /** Offers a message to the log for the services of all members, unless the last one may still be on the way there. */
  #tellServices(nowMs: number, encode: (buffer: AtomicBuffer) => { readonly limit: number }): void {
    if (nowMs - this.#offeredMs < OFFER_AGAIN_MS) {
      return;
    }
    this.#offeredMs = nowMs;
    const buffer = AtomicBuffer.allocate(32);
    this.#offer(buffer, 0, encode(buffer).limit);
  }

  #offer(buffer: AtomicBuffer, offset: number, length: number): void {
    while (this.#cluster.offer(buffer, offset, length) < 0) {
      this.#cluster.idleStrategy.idle(0);
    }
  }

  /** @throws AgentTerminationError if this release does not support the format */
  #useFormat(format: number): void {
    if (format > NEWEST_FORMAT) {
      throw new AgentTerminationError(
        `the log has format ${format} starting at position ${this.#cluster.logPosition}, and this release of aeron-ts supports formats up to ` +
          `${NEWEST_FORMAT}; update aeron-ts on this member`,
      );
    }
    this.#core.useFormat(format as LogFormat);
    this.noteFormat();
  }

  /** Stores the log format in the member's directory, for earlier releases. A replay may begin with an older format. */
  protected noteFormat(): void {
    const { platform } = this.#cluster.aeron.context;
    unguarded(() => {
      const noted = readMemberCount(this.#directory, platform);
      if (noted !== undefined && noted.format < this.format) {
        writeMemberCount(this.#directory, { ...noted, format: this.format }, platform);
      }
    });
  }

  /** The directory of the member, which contains those of the archive and the consensus module. */
  get #directory(): string {
    const { clusterDir } = this.#cluster.context;
    return clusterDir.slice(0, clusterDir.lastIndexOf('/'));
  }

  #checkVersion(): void {
    checkVersion(this.#service, this.#versionInLog, this.#cluster.context.appVersion);
  }

  #noteSnapshot(snapshotPosition: number, state?: EncodedState): void {
    if (this.#watch !== undefined) {
      const snapshotHash = state?.hash ?? hashOf(this.#core.state.raw, 0) >>> 0;
      this.#snapshot = { snapshotPosition, snapshotHash };
    }
  }

  /** Starts a comparison. Members without others to compare with also reset the hash, because it is part of the snapshot. */
  #check(): void {
    const hash = this.#isHashKnown ? this.#core.state.hash >>> 0 : 0;
    this.#core.state.hash = 0;
    this.#isHashKnown = true;
    this.#isCheckSet = false;
    this.#watch?.check({ hash, ...this.#snapshot });
  }

  #schedule(correlationId: bigint, deadlineMs: number): void {
    const time = BigInt(Math.max(0, deadlineMs)) * this.#unitsPerMs;
    const deadline = time < LAST_TIME ? time : LAST_TIME;
    while (!this.#cluster.scheduleTimer(correlationId, deadline)) {
      this.#cluster.idleStrategy.idle(0);
    }
  }

  /** Sends published messages, and updates the cluster timers. */
  #conclude(entry: LogEntry): void {
    const { isLeader, nowMs } = entry;
    this.#chooseFormat(entry);
    this.#limitGrowth(entry);
    const published = this.#core.topics.takePublished();
    if (isLeader) {
      this.#followers.publish(published, this.#core.topics);
    }
    const { nextDeadlineMs } = this.#core.timers;
    if (nextDeadlineMs !== undefined && nextDeadlineMs < (this.#timerMs ?? Infinity)) {
      this.#timerMs = nextDeadlineMs;
      this.#schedule(this.#timerId, nextDeadlineMs);
    }
    if (this.#watch !== undefined && !this.#isCheckSet && this.#core.state.hash !== 0) {
      this.#isCheckSet = true;
      this.#schedule(this.#timerId + CHECK_TIMER, nowMs + CHECK_DELAY_MS);
    }
  }

  get #timerId(): bigint {
    return TIMER_ID + BigInt(this.#cluster.context.serviceId);
  }

  get #unitsPerMs(): bigint {
    switch (this.#cluster.timeUnit) {
      case ClusterTimeUnit.NANOS:
        return 1_000_000n;
      case ClusterTimeUnit.MICROS:
        return 1000n;
      default:
        return 1n;
    }
  }

  #entry(timestamp: bigint): LogEntry {
    const { logPosition, role } = this.#cluster;
    return {
      position: logPosition,
      nowMs: Number(timestamp / this.#unitsPerMs),
      isLeader: role === ClusterRole.LEADER,
    };
  }
}

/** Checks that a snapshot can be loaded, before the cluster depends on it. An error thrown here only makes the snapshot fail. */
function checkReadable(service: string, snapshot: Uint8Array): void {
  try {
    checkEncoded(snapshot);
  } catch (cause) {
    throw new AeronError(
      'INVALID_SNAPSHOT',
      `service '${service}' takes no snapshot, because it could not be loaded again; the previous one remains valid. Please report this, ` +
        `with the output of \`aeron verify-determinism\`: ${(cause as Error).message}`,
      { cause },
    );
  }
}
