import { AeronEvent, type AtomicBuffer, withSlashes } from '../../agrona/internal.ts';
import type { ExclusivePublication, Image } from '../../client/internal.ts';
import { readMemberCount, writeMemberCount } from '../../cluster/protocol/mod.ts';
import {
  type ClientSession,
  type Cluster,
  type ClusteredService,
  ClusterRole,
  linesOf,
  type NewLeadershipTerm,
  nameHandlers,
  restWhen,
} from '../../cluster/service/mod.ts';
import { guarded, inTimeZone, unguarded } from '../../platform/guard/mod.ts';
import type { AnyService } from '../definition/mod.ts';
import { encode, FIRST_FORMAT, type LogFormat, NEWEST_FORMAT, requestsPieces, roughLength } from '../encoding/mod.ts';
import { borrowPages, PageSlabs } from '../table/mod.ts';
import { checkedState } from './captured-state.ts';
import { CHECK_TIMER_ID, setTimer, TIMER_ID, timerIdOf, unitsPerMs } from './cluster-timers.ts';
import { type AnswerTo, type CopyRequest, FINDINGS, PROOF, WHOLE_STATE } from './copied-state.ts';
import { Copies } from './copies.ts';
import { Checks, type VerificationOptions } from './divergence/checks.ts';
import { KnownMembers } from './divergence/known-members.ts';
import { GracefulStop } from './graceful-stop.ts';
import { MAX_BATCH_LENGTH } from './leader/egress.ts';
import { Expiry } from './leader/expiry.ts';
import { Leader } from './leader/leader.ts';
import { withoutRepetitions } from './leader/paused-queries.ts';
import type { RunWithin } from './leader/query-limit.ts';
import { callerInCopy } from './machine/access.ts';
import type { CallObserver } from './machine/call-observer.ts';
import { CallRemarks } from './machine/call-remarks.ts';
import { type ClientMessage, decodeMessage } from './machine/client-messages.ts';
import type { LogEntry } from './machine/handler-context.ts';
import type { ServiceCore } from './machine/service-core.ts';
import { readSkippedCalls } from './machine/skipped-calls.ts';
import { encodeSnapshot, type SnapshotHeader } from './machine/snapshot.ts';
import { readSnapshot } from './machine/snapshot-stream.ts';
import { guardedPage } from './machine/topic-access.ts';
import { PageHolds } from './page-holds.ts';
import { PageKeeper } from './page-keeper.ts';
import { Role, type RoleOptions } from './roles.ts';
import type { ServiceThread, SharedState } from './service-thread.ts';
import { Snapshots } from './snapshots.ts';
import { Statistics } from './statistics/statistics.ts';
import type { StopSignal } from './stop-signal.ts';
import { Coordinator } from './switch/coordinator.ts';
import { type SwitchEvent, switchEventOf } from './switch/entries.ts';
import { ReleaseCode } from './switch/release-code.ts';
import type { ReleaseSource } from './switch/release-source.ts';
import { ACTIVATING, Switch, TRYING } from './switch/switch.ts';

/** Loading a release with a few libraries takes longer than a handler may. */
const ACTIVATION_BUDGET_NS = 2e9;

export interface HostOptions extends RoleOptions, VerificationOptions {
  /** Whether the service counts its calls for the console and the metrics. */
  readonly isReporting?: boolean;
  /** The heap to watch; by default that of the thread. */
  readonly heap?: ServiceThread['heap'];
  /** The size of this thread's heap in bytes, which limits the rows that a query reads at once. */
  readonly heapLimit?: number;
  /** Starts the watchdog that interrupts queries. A simulation has none. */
  readonly watchdog?: () => RunWithin;
  /** Set if a debugger can attach. Returns how often one has paused the process. */
  readonly pauseCount?: (() => number) | undefined;
  /** Whether `topicCursor` omits the timeline, so that results follow from the log alone, as `simulate` checks. */
  readonly hasPlainCursors?: boolean;
  readonly observers?: readonly CallObserver[];
  /** The directory of the member; by default the parent of `clusterDir`. */
  readonly directory?: string | undefined;
  /** The option `retention` of `serve`. */
  readonly retentionMs?: number;
  /** Set for a member that takes a snapshot at a graceful stop. */
  readonly stopSignal?: StopSignal;
  /** Called before the code of a snapshot is loaded. */
  readonly onSnapshotLoaded?: (header: SnapshotHeader, hasRelease: boolean) => void;
  /** Without it, the service refuses deploys, and cannot follow a switch to a release. */
  readonly releases?: ReleaseSource | undefined;
}

/** Adapts a service of `defineService` to a clustered service, by routing the callbacks to the parts that `mod.ts` lists. */
export class KitService implements ClusteredService {
  /** Exists after `onStart`. */
  upgrade!: Switch;
  /** Optional, because the container calls it in every duty cycle if it exists. */
  readonly doBackgroundWork?: (nowNs: number) => number;
  readonly #program: AnyService;
  readonly #members: KnownMembers;
  readonly #thread: ServiceThread | undefined;
  readonly #options: HostOptions;
  #cluster!: Cluster;
  #role!: Role;
  #leader!: Leader;
  #coordinator!: Coordinator;
  #checks!: Checks;
  #snapshots!: Snapshots;
  #pages: PageKeeper | undefined;
  #copies: Copies | undefined;
  /** Not 0 if the last duty cycle has worked for a deploy or moved pages. That may load a release, or collect garbage. */
  #longWork: number = 0;
  #shared: SharedState | undefined;
  #expiry: Expiry | undefined;
  #stop: GracefulStop | undefined;
  #statistics: Statistics | undefined;
  #skipped: ReadonlySet<string> = new Set();
  /** The deadline of the cluster timer in milliseconds; undefined when it is not set. */
  #timerMs: number | undefined;

  /**
   * @param ingressEndpoints the client endpoints of the members, in the order of their ids. With two or more, the members compare
   *   their state. Without any, the service follows a switch to the next version, but never begins one.
   * @param thread provides copies for slow queries and snapshots, and the state of the heap
   */
  constructor(
    service: AnyService,
    ingressEndpoints: readonly string[] = [],
    thread?: ServiceThread,
    options: HostOptions = {},
  ) {
    this.#program = service;
    this.#members = new KnownMembers(ingressEndpoints);
    this.#thread = thread;
    this.#options = options;
    if (ingressEndpoints.length > 1 || thread !== undefined || options.isReporting) {
      this.doBackgroundWork = (nowNs) => {
        const workCount = this.#checks.poll(nowNs);
        this.#statistics?.poll(nowNs, this.core, this.#leader.followers);
        const trialWork = this.#coordinator.poll(nowNs);
        this.#snapshots.poll();
        this.#stop?.poll(nowNs);
        this.#expiry?.poll(nowNs);
        this.#longWork = trialWork + unguarded(this.#pollPages);
        return workCount + this.#longWork + this.#leader.poll(nowNs);
      };
    }
  }

  get cluster(): Cluster {
    return this.#cluster;
  }

  get core(): ServiceCore {
    return this.upgrade.core;
  }

  get format(): LogFormat {
    return this.core.format;
  }

  get version(): number {
    return this.core.service.version;
  }

  /** The encoded replicated state. It is the same on all members at the same log position. */
  get replicated(): Uint8Array {
    return encodeSnapshot(this.core);
  }

  /** In a copy: replaces the snapshot of `onStart`. */
  startFrom(state: SharedState): void {
    this.#shared = state;
  }

  onStart(cluster: Cluster, snapshotImage: Image | undefined): void {
    this.#assemble(cluster);
    if (this.#options.isReporting) {
      restWhen(
        cluster,
        () => this.#leader.isAtRest && this.upgrade.conversions === undefined && this.#checks.watch?.isAtRest !== false,
      );
    }
    if (snapshotImage === undefined) {
      this.upgrade.startEmpty();
      return;
    }
    const shared = this.#shared;
    const home = this.#role.name === 'viewer' ? new PageSlabs() : this.#pages?.arena;
    const { header, bytes, pages } = shared
      ? { ...shared, pages: borrowPages(shared.pages) }
      : readSnapshot(snapshotImage, cluster.idleStrategy, home);
    this.upgrade.restore(
      header,
      bytes,
      (hasRelease) => this.#options.onSnapshotLoaded?.(header, hasRelease),
      pages,
      shared !== undefined,
    );
    if (shared?.started !== undefined) {
      this.core.continueEntry(shared.started);
    }
    this.#noteFormat();
    this.#coordinator.warnOfUnusedProgram();
    // In the pause of a switch, the cluster timer may have expired: it is set again at its end.
    this.#timerMs = this.upgrade.phase === 'paused' ? undefined : this.core.timers.nextDeadlineMs;
    if (!this.upgrade.isHashUnknown) {
      this.#checks.onSnapshot(cluster.logPosition);
    }
  }

  onSessionMessage(
    session: ClientSession | undefined,
    timestamp: bigint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): void {
    this.core.instructGuard();
    const message = decodeMessage(buffer, offset, length, this.core.rules);
    const entry = this.#entry(timestamp);
    if (message?.kind === 'digest') {
      if (this.#checks.watch?.isStopAnnouncement(message)) {
        this.#stop?.onAnnouncement(message.memberId, entry.nowMs);
      } else if (this.#checks.hear(message, session === undefined)) {
        this.#coordinator.chooseVersion(message, entry);
      }
    } else if (session !== undefined) {
      this.#onClientMessage(message, session, entry, length);
    } else if (message !== undefined && this.#leader.messages.hear(message, buffer, offset, length)) {
      this.#onLeaderMessage(message, entry);
    }
  }

  onTimerEvent(correlationId: bigint, timestamp: bigint): void {
    this.core.instructGuard();
    const entry = this.#entry(timestamp);
    if (correlationId === timerIdOf(this.#cluster, TIMER_ID)) {
      this.#timerMs = undefined;
      this.#statistics?.clients.endCalls();
      this.#checks.beforeEntry(entry).expireTimers(entry);
      this.#conclude(entry);
    } else if (correlationId === timerIdOf(this.#cluster, CHECK_TIMER_ID)) {
      this.#coordinator.beforeCheck();
      const digest = this.#checks.take(
        entry,
        this.#coordinator.agreement?.next,
        this.#coordinator.needsFormats(entry.nowMs),
        this.#coordinator.conversionState,
      );
      this.core.releases.expire(entry.nowMs);
      this.#coordinator.agreement?.onCheck(entry.position);
      if (this.#checks.watch === undefined) {
        this.#coordinator.chooseVersion(digest, entry);
      }
      if (entry.isLeader) {
        this.#snapshots.requestIfDue(entry.nowMs);
      }
      this.#continueUpgrade(entry);
    }
  }

  onSessionOpen(session: ClientSession): void {
    this.#statistics?.clients.open(session);
  }

  onSessionClose(session: ClientSession): void {
    this.#statistics?.clients.close(session);
    this.#leader.followers.leave(session);
    this.#leader.watches.leave(session.id);
    this.#leader.longResults.leave(session.id);
  }

  onRoleChange(): void {
    this.#closeCopies();
    this.#leader.longResults.clear();
    this.#checks.member?.checkRole();
  }

  onTerminate(): void {
    this.#closeCopies();
    this.#checks.member?.close();
    for (const observer of this.#options.observers ?? []) {
      observer.close?.();
    }
  }

  onNewLeadershipTermEvent({ appVersion, leaderMemberId, timestamp }: NewLeadershipTerm): void {
    if (this.upgrade.isNew) {
      // An empty member gets the list from its leader, after its service has started.
      this.#skipped = unguarded(() => readSkippedCalls(this.#directory, this.#cluster.aeron.context.platform));
      this.core.skipped = this.#skipped;
    }
    this.core.instructGuard();
    this.upgrade.onTerm(appVersion);
    this.core.onTerm(this.#entry(timestamp).nowMs);
    this.#leader.onTerm();
    this.#checks.onTerm(leaderMemberId);
    this.#coordinator.format.onTerm();
    this.#coordinator.reset();
    this.#continueUpgrade(this.#entry(timestamp));
  }

  onTakeSnapshot(publication: ExclusivePublication): void {
    this.#snapshots.take(publication);
  }

  /** Whether a copy that fills the memory during this question should be ended. */
  isQuery(asked: CopyRequest): boolean {
    return typeof asked === 'object' && 'question' in asked;
  }

  /** Answers a question of another thread, in a copy of the service. */
  answer<Asked extends CopyRequest>(asked: Asked): AnswerTo<Asked>;
  answer(asked: CopyRequest): unknown {
    return inTimeZone(this.core.timeZone, () => this.#answer(asked));
  }

  #answer(asked: CopyRequest): unknown {
    this.upgrade.follow();
    if (asked === PROOF) {
      return this.#checks.proof;
    }
    if (asked === WHOLE_STATE) {
      return checkedState(this.core, this.replicated);
    }
    if (asked === FINDINGS) {
      return this.upgrade.findings;
    }
    if ('trialOf' in asked) {
      return guarded('migrate', () => this.upgrade.try(asked.trialOf, asked.checked))();
    }
    if ('pagesToCheck' in asked) {
      return this.upgrade.checkRows(asked.pagesToCheck);
    }
    if ('topic' in asked) {
      const entry = this.#entry(this.#cluster.time);
      return encode(guardedPage(this.core, asked, entry, MAX_BATCH_LENGTH, this.#leader.limit.run), 'page');
    }
    // The copy may have applied later entries than that of the query.
    const nowMs = Math.max(asked.entry.nowMs, this.#entry(this.#cluster.time).nowMs);
    const caller = callerInCopy(this.core.service, asked.question);
    return this.#checks.ask({ ...asked.question, caller }, { ...asked.entry, nowMs });
  }

  #assemble(cluster: Cluster): void {
    const [program, members] = [this.#program, this.#members];
    const { errorHandler: report, platform } = cluster.aeron.context;
    this.#cluster = cluster;
    this.#role = new Role(cluster, this.#options, members.given.length > 0);
    this.#statistics = this.#options.isReporting ? new Statistics(program, cluster, members) : undefined;
    const isExpected = (title: string, elapsedNs: number) =>
      (title.startsWith(ACTIVATING) ||
        title.startsWith(TRYING) ||
        (title === 'doBackgroundWork' && this.#longWork > 0)) &&
      elapsedNs < ACTIVATION_BUDGET_NS;
    const names = {
      isExpected,
      service: `service '${program.name}'`,
      option: 'handlerBudgetMs',
      lengthOf: roughLength,
    };
    const onBegin = nameHandlers(cluster, names);
    const all = [onBegin && { onBegin }, this.#statistics, ...(this.#options.observers ?? [])];
    this.#skipped = unguarded(() => readSkippedCalls(this.#directory, platform));
    const code = new ReleaseCode(this.#options.releases, this.#directory, report);
    const remarks = new CallRemarks(platform.clock);
    const onCore = (core: ServiceCore) => {
      core.remarks = remarks;
      core.callLog.lines = linesOf(cluster);
      this.#statistics?.addHandlers(core.service);
      core.skipped = this.#skipped;
      core.state.tableLimits.heapLength = this.#options.heapLimit ?? Infinity;
      core.observers = [this.#checks, ...all].filter((observer) => observer !== undefined);
      this.#coordinator.reset();
    };
    const mayStay = this.#role.name === 'viewer';
    const refusesStart = !mayStay && this.#role.name !== 'copy';
    const idle = (): void => cluster.idleStrategy.idle(1);
    this.upgrade = new Switch(program, report, {
      code,
      appVersion: cluster.context.appVersion,
      mayStay,
      refusesStart,
      onCore,
      idle,
    });
    const [thread, upgrade] = [this.#thread, this.upgrade];
    const holds = new PageHolds();
    const heap = this.#options.heap ?? thread?.heap;
    const pages = thread?.sharesPages ? new PageKeeper(upgrade, holds, thread.heap) : undefined;
    const copies = thread && new Copies({ cluster, upgrade }, thread, pages);
    [this.#pages, this.#copies] = [pages, copies];
    const parts = { program, cluster, members, report, role: this.#role, upgrade, thread, copies, holds, heap };
    this.#leader = new Leader(parts, this.#options.heap, this.#options.watchdog);
    if (this.#options.pauseCount !== undefined) {
      const { egress } = this.#leader;
      egress.query = withoutRepetitions(egress.query!, platform.clock, this.#options.pauseCount);
    }
    this.#leader.egress.hasPlainCursors = this.#options.hasPlainCursors === true;
    this.#leader.egress.describeRelease = () =>
      unguarded(() => code.source?.describe?.(this.core.releases.table, code.directory));
    this.#coordinator = new Coordinator(parts, this.#leader, () => this.#checks.watch?.knownFormat ?? NEWEST_FORMAT);
    this.#checks = new Checks(parts, this.#options, () => {
      this.#snapshots.isDue = true;
    });
    this.#leader.egress.isSilenced = () => this.#checks.isSilenced;
    this.#snapshots = new Snapshots(parts, this.#checks, () => this.answer(WHOLE_STATE), this.#statistics);
    const { retentionMs, stopSignal } = this.#options;
    this.#expiry = retentionMs === undefined ? undefined : new Expiry(parts, this.#leader.messages, retentionMs);
    this.#stop = stopSignal && new GracefulStop(parts, this.#checks, this.#snapshots, stopSignal);
    if (this.#leader.slowQueries !== undefined) {
      this.#leader.slowQueries.onSettled = (...query) => this.#statistics?.addSlowQuery(...query);
    }
  }

  #onClientMessage(message: ClientMessage | undefined, session: ClientSession, entry: LogEntry, length: number): void {
    const leader = this.#leader;
    switch (message?.kind) {
      case 'calls':
        this.#statistics?.clients.addCalls(session, requestsPieces(message) ? 0 : message.calls.length);
        (this.upgrade.noteIfStray(message.clientId) ? this.core : this.#checks.beforeEntry(entry)).call(
          message,
          session,
          entry,
          leader.egress,
        );
        if (message.calls.length === 0 && entry.isLeader) {
          this.#describe(message.clientId, session);
        }
        this.#conclude(entry);
        break;
      case 'openClient': {
        this.upgrade.follow();
        const clientId = this.core.openClient(session, entry);
        this.#coordinator.chooseFormat(entry);
        if (entry.isLeader) {
          this.#coordinator.format.whenChosen(this.format, () =>
            this.#describe(clientId, session, message.correlationId),
          );
        }
        break;
      }
      case 'follow':
        if (entry.isLeader) {
          leader.followers.follow(session, message.topic, message.number, this.core.topics);
        }
        break;
      case 'unwatch':
        leader.watches.unwatch(session.id, message.ids);
        break;
      case 'unfollow':
        leader.followers.unfollow(session, message.topic);
        break;
      default:
        this.#cluster.aeron.context.errorHandler(
          new AeronEvent(
            'MALFORMED_MESSAGE',
            `service '${this.#program.name}' has received a message of ${length} bytes that is not from a client of aeron-ts/kit; ` +
              'use connect() of aeron-ts/kit to call it',
          ),
        );
    }
  }

  #onLeaderMessage(message: ClientMessage, entry: LogEntry): void {
    const event = switchEventOf(message, this.core);
    if (event !== undefined) {
      this.#onSwitchEvent(event, entry);
    } else if (message.kind === 'useFormat') {
      this.upgrade.useFormat(message.format, entry.position, message.timeZone, message.keepsStrictness);
      this.#noteFormat();
      this.#coordinator.format.onChosen();
      this.#coordinator.advance(entry);
    } else if (message.kind === 'expireData') {
      this.core.expireData(message.maxAgeMs, entry);
      this.#expiry?.onLogged();
    } else if (message.kind === 'limitGrowth') {
      this.core.isGrowthLimited = message.isLimited;
    }
  }

  #onSwitchEvent(event: SwitchEvent, entry: LogEntry): void {
    // The first release of a new log needs no earlier code.
    if (event.kind === 'pause' && !(event.deploy && this.upgrade.isNew)) {
      this.#checks.beforeEntry(entry);
    }
    const { core, phase } = this.upgrade;
    const { active, prepared, table } = core.releases;
    const versionInLog = active && table.files.has(active.hash) ? active.version : undefined;
    this.#coordinator.apply(event, entry);
    if (this.core !== core) {
      // A snapshot spares the next start a migration, a conversion, and code that is not in the log.
      const isCheapToReplay = prepared?.isFirst || (versionInLog === this.version && !prepared?.plan?.early.length);
      this.#snapshots.isDue ||= this.#role.proposesCode && !isCheapToReplay;
      this.#snapshots.onSwitch(entry.nowMs);
      this.#checks.changedAt = entry.position;
    }
    if (phase === 'paused' && this.upgrade.phase !== 'paused') {
      this.#resume(entry);
    } else {
      this.#continueUpgrade(entry);
    }
  }

  #resume(entry: LogEntry): void {
    this.#coordinator.format.onChosen();
    if (entry.isLeader) {
      this.#leader.describeToAll(this.#coordinator.facts, true);
    }
    this.#conclude(entry);
    this.#continueUpgrade(entry);
  }

  /** Comparisons drive an upgrade, so they continue until its end, even if no call changes the state. */
  #continueUpgrade(entry: LogEntry): void {
    this.#coordinator.advance(entry);
    if (this.#coordinator.isUnderWay || this.#snapshots.isDue) {
      this.#checks.schedule(entry.nowMs);
    }
  }

  /** Called after each entry that can change the state. */
  #conclude(entry: LogEntry): void {
    this.#statistics?.clients.endCalls();
    this.#checks.afterEntry(entry);
    this.#coordinator.chooseFormat(entry);
    this.#leader.afterEntry(entry);
    this.#coordinator.advance(entry);
    const { nextDeadlineMs = Infinity } = this.core.timers;
    if (nextDeadlineMs < (this.#timerMs ?? Infinity) && this.upgrade.phase !== 'paused') {
      this.#timerMs = nextDeadlineMs;
      setTimer(this.#cluster, TIMER_ID, nextDeadlineMs);
    }
  }

  #describe(clientId: number, to: ClientSession, correlationId = 0): void {
    const { service } = this.core;
    this.#leader.egress.sendOpened(
      correlationId,
      clientId,
      service,
      to,
      this.#coordinator.facts,
      this.#checks.watch?.divergence,
    );
  }

  readonly #pollPages = (): number => this.#copies?.poll() || this.#pages?.poll() || 0;

  #closeCopies(): void {
    this.#coordinator.endTrial();
    this.#leader.slowQueries?.clear();
  }

  /** Stores the log format in the member's directory, for earlier releases. A replay may begin with an older format. */
  #noteFormat(): void {
    const { platform } = this.#cluster.aeron.context;
    unguarded(() => {
      const noted = this.#role.name === 'viewer' ? undefined : readMemberCount(this.#directory, platform);
      if (noted !== undefined && (noted.format ?? FIRST_FORMAT) < this.format) {
        writeMemberCount(this.#directory, { ...noted, format: this.format }, platform);
      }
    });
  }

  get #directory(): string {
    const { clusterDir } = this.#cluster.context;
    return this.#options.directory ?? clusterDir.slice(0, withSlashes(clusterDir).lastIndexOf('/'));
  }

  #entry(timestamp: bigint): LogEntry {
    const { logPosition: position, role } = this.#cluster;
    return { position, nowMs: Number(timestamp / unitsPerMs(this.#cluster)), isLeader: role === ClusterRole.LEADER };
  }
}
