import {
  AeronError,
  AeronEvent,
  AgentTerminationError,
  type AtomicBuffer,
  block,
  messageOf,
} from '../../agrona/internal.ts';
import type { ExclusivePublication, Image } from '../../client/internal.ts';
import {
  answerLater,
  type ClientSession,
  type Cluster,
  type ClusteredService,
  ClusterRole,
  type CopiedState,
  continueDuringSnapshots,
  type NewLeadershipTerm,
  nameHandlers,
} from '../../cluster/service/mod.ts';
import { guarded, unguarded } from '../../platform/guard/mod.ts';
import { type AnyService, versionsOf } from '../definition/mod.ts';
import {
  checkEncoded,
  encode,
  hashOf,
  type LogFormat,
  NEWEST_FORMAT,
  roughLength,
  type UpgradeFacts,
} from '../encoding/mod.ts';
import { CHECK_TIMER_ID, setTimer, TIMER_ID, timerIdOf, unitsPerMs } from './cluster-timers.ts';
import { copiedState, type EncodedState, WHOLE_STATE } from './copied-state.ts';
import type { Digest } from './divergence/comparison.ts';
import { KnownMembers } from './divergence/known-members.ts';
import { MemberWatch } from './divergence/member-watch.ts';
import { Egress, MAX_BATCH_LENGTH } from './leader/egress.ts';
import { Followers } from './leader/followers.ts';
import { HeapWatch } from './leader/heap-watch.ts';
import { LeaderMessages } from './leader/leader-messages.ts';
import { type CopyQuestion, type ServiceThread, SlowQueries } from './leader/slow-queries.ts';
import { type ClientMessage, decodeMessage } from './machine/client-messages.ts';
import type { Client } from './machine/clients.ts';
import type { LogEntry } from './machine/handler-context.ts';
import { initialStateOf } from './machine/handlers.ts';
import { OutcomeList } from './machine/outcome-list.ts';
import { ServiceCore } from './machine/service-core.ts';
import { readSkippedCalls } from './machine/skipped-calls.ts';
import { continueIn, decodeSnapshot, encodeSnapshot, migratedCore, type SnapshotHeader } from './machine/snapshot.ts';
import { readSnapshot, writeSnapshot } from './machine/snapshot-stream.ts';
import type { PageQuestion } from './machine/topics.ts';
import { readMemberCount, writeMemberCount } from './member-count.ts';
import { requestSnapshot } from './request-snapshot.ts';
import { Statistics } from './statistics/statistics.ts';
import { hashOfDefinition } from './upgrade/definition-hash.ts';
import { FormatChoice } from './upgrade/format-choice.ts';
import { NO_NEXT_VERSION, TRY_MIGRATION, upgradeFailed, VersionChoice } from './upgrade/version-choice.ts';
import {
  answeredByOther,
  findVersion,
  namesVersion,
  otherVersion,
  versionInLogOf,
  versionInTerm,
} from './upgrade/version-in-log.ts';
import { VersionSwitch } from './upgrade/version-switch.ts';

/** The correlation id of a service description that answers a heartbeat of a client. */
const NO_OPENING = 0;
/** The delay between a change and the comparison of the members, in milliseconds. */
const CHECK_DELAY_MS = 250;
/** The first log format that can switch to another version of the service. */
const SWITCH_FORMAT: LogFormat = 4;

/**
 * Adapts a service of `defineService` to the interface of a clustered service:
 *
 *     messages and timers of the log ─▶ ServiceCore ─▶ Egress, Followers ─▶ clients
 *                                          ▲ │
 *                                          │ ▼
 *                                        snapshots
 */
export class KitService implements ClusteredService {
  /** The newest version. The one in use is that of the core. */
  readonly #service: AnyService;
  /** The hashes of the definitions to which this member can switch, by their versions. */
  readonly #hashes: ReadonlyMap<number, number>;
  #core!: ServiceCore;
  /** The service before a migration that a term has caused, until the new version answers a call: the cluster can still go back. */
  #beforeMigration: ServiceCore | undefined;
  readonly #switch: VersionSwitch;
  /** Undefined unless this is a member, and has a version after the one in use. */
  #versionChoice: VersionChoice | undefined;
  /** Whether the last snapshot is from before a switch, so that a start would still need the old version. */
  #isSnapshotDue = false;
  #cluster!: Cluster;
  #egress!: Egress;
  #followers!: Followers;
  /** The deadline of the cluster timer in milliseconds; undefined when it is not set. */
  #timerMs: number | undefined;
  readonly #members: KnownMembers;
  #watch: MemberWatch | undefined;
  #isCheckSet = false;
  /** Whether the hash of the state covers everything since the last comparison. */
  #isHashKnown = true;
  /** The version of the service that first applied the following log entries, in the encoding of `versionInLogOf`. */
  #versionInLog = 0;
  /** The last snapshot that was taken or loaded. */
  #snapshot = { snapshotPosition: -1, snapshotHash: 0 };
  readonly #formatChoice = new FormatChoice();
  #leaderMessages!: LeaderMessages;
  readonly #thread: ServiceThread | undefined;
  #slowQueries: SlowQueries | undefined;
  readonly #heap: HeapWatch | undefined;
  readonly #statistics: Statistics | undefined;
  /** Whether a copy of the service can take the next snapshot. */
  #canCopy = true;
  /** Optional, because the container calls it in every duty cycle if it exists. */
  readonly doBackgroundWork?: (nowNs: number) => number;
  readonly #report = (error: AeronError): void => {
    this.#statistics?.addError(error);
    this.#cluster.aeron.context.errorHandler(error);
  };

  /**
   * @param ingressEndpoints the client endpoints of the members, in the order of their ids: ['a:9000', 'b:9000',
   *   'c:9000']. With two or more, the members compare their state. They count until members are added or removed. Without any,
   *   the service follows a switch to the next version, but never begins one.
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
    const watched = thread?.watched?.(service) ?? service;
    this.#members = new KnownMembers(ingressEndpoints);
    this.#statistics = isReporting ? new Statistics(watched, () => this.#members.ids.length) : undefined;
    this.#service = this.#statistics?.service ?? watched;
    const later = ingressEndpoints.length === 0 ? [] : versionsOf(service).slice(0, -1);
    this.#hashes = new Map(later.map((each) => [each.version, hashOfDefinition(each)]));
    this.#switch = new VersionSwitch(this.#service, this.#report);

    this.#thread = thread;
    this.#heap = thread && new HeapWatch(thread.heap);
    if (ingressEndpoints.length > 1 || thread !== undefined || isReporting) {
      this.doBackgroundWork = (nowNs) => {
        if (this.#members.isDue(nowNs)) {
          this.#readMembers();
        }
        this.#statistics?.poll(nowNs, this.#core, this.#followers);
        this.#heap?.poll(nowNs, this.#core.stateLength);
        this.#versionChoice?.poll(nowNs);
        const answers = this.#slowQueries?.poll(nowNs, this.#cluster.logPosition) ?? 0;
        return answers + (this.#watch?.doBackgroundWork(nowNs) ?? 0);
      };
    }
  }

  /** The log format at the current position. */
  get format(): LogFormat {
    return this.#core.format;
  }

  /** The version of the service that is in use at the current position. */
  get version(): number {
    return this.#core.service.version;
  }

  /** The encoded replicated state. It is the same on all members at the same log position. */
  get replicated(): Uint8Array {
    return encodeSnapshot(this.#core);
  }

  onStart(cluster: Cluster, snapshotImage: Image | undefined): void {
    const report = this.#report;
    this.#statistics?.start(cluster);
    this.#cluster = cluster;
    this.#egress = new Egress(cluster);
    this.#leaderMessages = new LeaderMessages(cluster);
    this.#followers = new Followers(this.#egress, this.#service.limits.maxTopics);
    const thread = this.#thread;
    if (thread !== undefined) {
      this.#slowQueries = this.#newSlowQueries(thread);
      continueDuringSnapshots(cluster, () => this.#copyState(thread));
    }
    this.#readMembers();
    const skipped = unguarded(() => readSkippedCalls(this.#directory, cluster.aeron.context.platform));
    if (snapshotImage === undefined) {
      // A log starts in format 1, and with the oldest version unless its first term names another one.
      const oldest = versionsOf(this.#service).at(-1)!;
      this.useCore(new ServiceCore(oldest, initialStateOf(oldest), report, 1));
    } else {
      const { header, bytes } = readSnapshot(snapshotImage, cluster.idleStrategy);
      this.useCore(this.restore(header, bytes, report));
      this.#formatChoice.isLogUsed = true;
      this.noteFormat();
      // In the pause of a switch, the cluster timer may have expired: it is set again at its end.
      this.#timerMs = this.#core.pausedAt === 0 ? this.#core.timers.nextDeadlineMs : undefined;
      this.#versionInLog = versionInLogOf(header.serviceVersion);
      this.#isHashKnown = header.serviceVersion === this.version;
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
      if (this.#watch?.hear(message, session === undefined) === true) {
        this.#chooseVersion(message, this.#entry(timestamp));
      }
      return;
    }
    if (session === undefined) {
      // Other services offer messages as well.
      if (message !== undefined && this.#leaderMessages.hear(message, buffer, offset, length)) {
        this.#onLeaderMessage(message, this.#entry(timestamp));
      }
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
          this.#describe(NO_OPENING, message.clientId, session);
        }
        this.#conclude(entry);
        break;
      case 'openClient':
        this.#followVersion();
        this.#core.clients.open(entry.position, session.id, session.encodedPrincipal, entry.nowMs);
        this.#chooseFormat(entry);
        this.#formatChoice.whenChosen(this.format, () =>
          this.#describe(message.correlationId, entry.position, session),
        );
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
    if (correlationId === timerIdOf(this.#cluster, TIMER_ID)) {
      this.#checkVersion();
      const entry = this.#entry(timestamp);
      this.#timerMs = undefined;
      this.#core.expireTimers(entry);
      this.#conclude(entry);
    } else if (correlationId === timerIdOf(this.#cluster, CHECK_TIMER_ID)) {
      this.#check(this.#entry(timestamp));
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
    this.#versionChoice?.close();
    this.#slowQueries?.clear();
  }

  onTerminate(): void {
    this.#versionChoice?.close();
    this.#slowQueries?.clear();
  }

  /** Answers a question of another thread, in a copy of the service. */
  answer(asked: CopyQuestion | PageQuestion): Uint8Array;
  answer(asked: typeof WHOLE_STATE): EncodedState;
  answer(asked: typeof TRY_MIGRATION): string | undefined;
  answer(asked: CopyQuestion | PageQuestion | typeof WHOLE_STATE | typeof TRY_MIGRATION): unknown {
    this.#followVersion();
    if (asked === TRY_MIGRATION) {
      const migrated = guarded('migrate', () => this.#switch.migrate(this.#core))();
      return typeof migrated === 'string' ? migrated : undefined;
    }
    if (asked === WHOLE_STATE) {
      return this.encodeState();
    }
    return 'topic' in asked
      ? encode(this.#core.topics.page(asked.topic, asked.number, MAX_BATCH_LENGTH), 'page')
      : this.answerQuery(asked);
  }

  /**
   * Runs a query on the current state. The copy may have applied later entries than that of the query, so the time of the
   * query is at least that of the last one.
   */
  protected answerQuery({ question, entry }: CopyQuestion): Uint8Array {
    const { nowMs } = this.#entry(this.#cluster.time);
    return this.#core.ask(question, { ...entry, nowMs: Math.max(entry.nowMs, nowMs) });
  }

  onNewLeadershipTermEvent({ appVersion, timestamp }: NewLeadershipTerm): void {
    if (otherVersion(this.#core.service, appVersion) !== undefined) {
      this.#undoMigration();
    }
    const { isLogUsed } = this.#formatChoice;
    this.#versionInLog = versionInTerm(this.#versionInLog, appVersion, isLogUsed ? this.#core.service : undefined);
    if (!isLogUsed) {
      this.#followVersion();
    }
    this.#leaderMessages.onTerm();
    this.#formatChoice.onTerm();
    // Another member may lead now, and start comparisons.
    this.#readMembers();
    this.#watch?.startTerm();
    // Clients send their subscriptions to the new leader.
    this.#followers.clear();
    this.#chooseAgain();
    const entry = this.#entry(timestamp);
    this.#endPause(entry);
    this.#checkWhileUpgrading(entry);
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

  /** @throws AeronError MEMBERS_DIFFER, OTHER_VERSION when the state of this member may be wrong */
  #checkAgreement(): void {
    const other = this.#followVersion();
    if (other !== undefined) {
      throw new AeronError(
        'OTHER_VERSION',
        `service '${this.#service.name}' takes no snapshot, because this member has version ${this.version}, and the log version ${other}`,
      );
    }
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

  /** Continues with another state machine: at the start, and in another version. */
  protected useCore(core: ServiceCore): void {
    core.skipped = this.#core?.skipped ?? core.skipped;
    core.onRun = this.#core?.onRun;
    this.#core = core;
    this.#chooseAgain();
  }

  /** The version of the service that has answered the present entries of the log, unless it is this one. */
  protected get otherVersionInLog(): number | undefined {
    return otherVersion(this.#core.service, this.#versionInLog);
  }

  /**
   * Loads a snapshot into its own version, or migrates it to the next one that the program has.
   * @throws AeronError INVALID_SNAPSHOT
   */
  protected restore(header: SnapshotHeader, bytes: Uint8Array, report: (error: AeronError) => void): ServiceCore {
    const service = versionsOf(this.#service).findLast(({ version }) => version >= header.serviceVersion);
    return decodeSnapshot(service ?? this.#service, header, bytes, report);
  }

  /** The whole state, for a snapshot. */
  protected encodeState(): EncodedState {
    const { name, version } = this.#core.service;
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
      this.#leaderMessages.useFormat(nowMs, NEWEST_FORMAT);
    }
  }

  #onLeaderMessage(message: ClientMessage, entry: LogEntry): void {
    if (message.kind === 'useFormat') {
      this.#useFormat(message.format);
    } else if (message.kind === 'limitGrowth') {
      this.#core.isGrowthLimited = message.isLimited;
    } else if (message.kind === 'prepareVersion') {
      this.#prepareVersion(message.version, entry);
    } else if (message.kind === 'useVersion' && message.preparedAt === this.#core.pausedAt) {
      this.#useVersion(message.version, entry);
    }
  }

  #readMembers(): void {
    this.#members.read(this.#cluster);
    if (this.#members.isShared) {
      this.#watch ??= new MemberWatch(this.#cluster, this.#service, this.#members, this.#report);
    }
  }

  /** Forgets what the members have shown and what has failed: in a new term, and in a new version. */
  #chooseAgain(): void {
    const nextVersion = this.#switch.nextAfter(this.#core)?.version ?? 0;
    const nextHash = this.#hashes.get(nextVersion);
    this.#versionChoice?.close();
    this.#versionChoice =
      nextHash === undefined
        ? undefined
        : new VersionChoice(
            { nextVersion, nextHash },
            () => this.#members.ids,
            this.#thread,
            (reason) => this.#report(upgradeFailed(this.#core.service, reason)),
          );
  }

  /** On the leader: begins the switch when the digests show that all members are ready for it. */
  #chooseVersion(digest: Digest, { isLeader, nowMs, position }: LogEntry): void {
    const choice = this.#versionChoice;
    if (isLeader && choice !== undefined) {
      // A member that has just been added needs the next version as well.
      this.#readMembers();
    }
    if (!isLeader || !choice?.hear(digest, position) || this.#core.pausedAt !== 0) {
      return;
    }
    if (this.format < SWITCH_FORMAT) {
      // A release that does not know the switch ends at this entry, instead of going on with the old version.
      this.#leaderMessages.useFormat(nowMs, SWITCH_FORMAT);
      return;
    }
    this.#leaderMessages.prepareVersion(nowMs, choice.next.nextVersion);
  }

  #prepareVersion(version: number, entry: LogEntry): void {
    this.#checkVersion();
    this.#formatChoice.isLogUsed = true;
    const announcement = entry.isLeader ? this.#versionChoice?.announcement : undefined;
    if (announcement?.version === version) {
      this.#forEachClient(({ id }, session) => this.#describe(NO_OPENING, id, session, announcement));
      this.#cluster.idleStrategy.idle(0); // The driver may run in this thread.
    }
    const failure = this.#switch.prepare(this.#core, version, entry.position);
    if (failure !== undefined) {
      this.#versionChoice?.fail(failure);
    }
    this.#endPause(entry);
  }

  /** On the leader: tells all members whether they continue with the version that they have prepared. */
  #endPause({ isLeader, nowMs }: LogEntry): void {
    const { pausedAt } = this.#core;
    if (pausedAt !== 0 && isLeader) {
      this.#leaderMessages.useVersion(nowMs, this.#switch.preparedVersion, pausedAt);
    }
  }

  #useVersion(version: number, entry: LogEntry): void {
    const core = this.#switch.use(this.#core, this.followsSwitchTo(version) ? version : 0, entry.position);
    if (version !== 0) {
      this.#versionInLog = versionInLogOf(version);
    }
    if (core !== this.#core) {
      this.useCore(core);
      this.#isSnapshotDue = this.#members.given.length > 0;
    }
    if (entry.isLeader) {
      this.#forEachClient(({ id, applied }, session) => {
        this.#describe(NO_OPENING, id, session);
        this.#egress.sendResumeFrom(id, applied + 1, session);
      });
    }
    this.#conclude(entry);
    this.#checkWhileUpgrading(entry);
  }

  /** Whether to switch to a version, and to end if that is impossible. Copies that show the history may stay with theirs. */
  protected followsSwitchTo(_version: number): boolean {
    return true;
  }

  #forEachClient(tell: (client: Client, session: ClientSession) => void): void {
    for (const client of this.#core.clients) {
      const session = this.#cluster.getClientSession(client.sessionId);
      if (session !== undefined) {
        tell(client, session);
      }
    }
  }

  #describe(correlationId: number, clientId: number, to: ClientSession, upgrade?: UpgradeFacts): void {
    this.#egress.sendOpened(correlationId, clientId, this.#core.service, to, upgrade ?? this.#versionChoice?.facts);
  }

  /** On the leader: while its memory is nearly full, makes all members refuse calls that add data. */
  #limitGrowth({ isLeader, nowMs }: LogEntry): void {
    const isFull = this.#heap?.isFull === true;
    if (isLeader && isFull !== this.#core.isGrowthLimited && this.format > 1) {
      this.#leaderMessages.limitGrowth(nowMs, isFull);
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
    this.#formatChoice.onChosen();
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

  /** @throws AgentTerminationError if the entries of the log are for a version that this member cannot use */
  #checkVersion(): void {
    const other = this.#followVersion();
    if (other !== undefined) {
      throw answeredByOther(this.#core.service, other);
    }
    this.#beforeMigration = undefined;
  }

  /** Returns to the version that has answered the last call. Clients that were opened since then stay. */
  #undoMigration(): void {
    if (this.#beforeMigration !== undefined) {
      const { service, state, stateLength } = this.#beforeMigration;
      this.#beforeMigration = undefined;
      this.useCore(continueIn(new ServiceCore(service, state.raw, this.#report, this.format, stateLength), this.#core));
    }
  }

  /**
   * Continues with the version that a term has named: at the beginning of the log, and after an upgrade with a stop. Returns that
   * version if this member cannot.
   * @throws AgentTerminationError if the migration fails
   */
  #followVersion(): number | undefined {
    const other = this.otherVersionInLog;
    if (other === undefined) {
      return undefined;
    }
    const named = findVersion(this.#service, this.#versionInLog);
    if (named !== undefined && !this.#formatChoice.isLogUsed) {
      this.useCore(continueIn(new ServiceCore(named, initialStateOf(named), this.#report), this.#core));
      return undefined;
    }
    if (named === undefined || named.version < this.version) {
      return namesVersion(this.#cluster.context.appVersion) ? other : undefined;
    }
    this.#beforeMigration ??= this.#core;
    try {
      this.useCore(continueIn(migratedCore(this.#core, named, this.#report), this.#core));
    } catch (error) {
      throw new AgentTerminationError(
        `the log of service '${named.name}' continues with version ${named.version}, but on this member ${messageOf(error)}`,
      );
    }
    this.#isHashKnown = false;
    return undefined;
  }

  #noteSnapshot(snapshotPosition: number, state?: EncodedState): void {
    this.#isSnapshotDue &&= state?.header.serviceVersion !== this.version;
    if (this.#watch !== undefined) {
      const snapshotHash = state?.hash ?? hashOf(this.#core.state.raw, 0) >>> 0;
      this.#snapshot = { snapshotPosition, snapshotHash };
    }
  }

  /** Starts a comparison. Members without others to compare with also reset the hash, because it is part of the snapshot. */
  #check(entry: LogEntry): void {
    const hash = this.#isHashKnown ? this.#core.state.hash >>> 0 : 0;
    this.#core.state.hash = 0;
    this.#isHashKnown = true;
    this.#isCheckSet = false;
    const digest: Digest = {
      position: entry.position,
      token: 0,
      memberId: this.#cluster.memberId,
      serviceVersion: this.version,
      hash,
      ...this.#snapshot,
      newestFormat: NEWEST_FORMAT,
      ...(this.#versionChoice?.next ?? NO_NEXT_VERSION),
    };
    this.#versionChoice?.onCheck(entry.position);
    if (this.#watch === undefined) {
      this.#chooseVersion(digest, entry);
    } else {
      this.#watch.check(digest);
    }
    if (this.#isSnapshotDue && entry.isLeader) {
      this.#isSnapshotDue = !requestSnapshot(this.#cluster);
    }
    this.#endPause(entry);
    this.#checkWhileUpgrading(entry);
  }

  /** Comparisons drive an upgrade, so they go on until its end, also when no call changes the state. */
  #checkWhileUpgrading({ nowMs }: LogEntry): void {
    if (this.#versionChoice?.hasFailed === false || this.#isSnapshotDue || this.#core.pausedAt !== 0) {
      this.#scheduleCheck(nowMs);
    }
  }

  #scheduleCheck(nowMs: number): void {
    this.#isCheckSet = true;
    setTimer(this.#cluster, CHECK_TIMER_ID, nowMs + CHECK_DELAY_MS);
  }

  /** Sends published messages, and updates the cluster timers. */
  #conclude(entry: LogEntry): void {
    const { isLeader, nowMs } = entry;
    this.#chooseFormat(entry);
    this.#limitGrowth(entry);
    this.#endPause(entry);
    const published = this.#core.topics.takePublished();
    if (isLeader) {
      this.#followers.publish(published, this.#core.topics);
    }
    const { nextDeadlineMs } = this.#core.timers;
    if (nextDeadlineMs !== undefined && nextDeadlineMs < (this.#timerMs ?? Infinity) && this.#core.pausedAt === 0) {
      this.#timerMs = nextDeadlineMs;
      setTimer(this.#cluster, TIMER_ID, nextDeadlineMs);
    }
    if (this.#watch !== undefined && !this.#isCheckSet && this.#core.state.hash !== 0) {
      this.#scheduleCheck(nowMs);
    }
  }

  #entry(timestamp: bigint): LogEntry {
    const { logPosition, role } = this.#cluster;
    return {
      position: logPosition,
      nowMs: Number(timestamp / unitsPerMs(this.#cluster)),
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
