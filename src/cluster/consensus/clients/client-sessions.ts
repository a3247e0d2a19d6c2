import {
  type Authenticator,
  type ErrorHandler,
  enumName,
  SECOND_NS,
  SemanticVersion,
} from '../../../agrona/internal.ts';
import type { Header } from '../../../client/internal.ts';
import { CloseReason } from '../../codecs/mod.ts';
import {
  CLIENT_PROTOCOL_MAJOR_VERSION,
  ClusterEvent,
  ConnectQueue,
  isResponseEgress,
  PROTOCOL_SEMANTIC_VERSION,
  RecentSenders,
} from '../../protocol/mod.ts';
import type { LogPublisher } from '../log/log-publisher.ts';
import { Authentication } from './authentication.ts';
import { ClusterSession } from './cluster-session.ts';
import type { EgressPublisher } from './egress-publisher.ts';
import type { SessionEvents } from './session-events.ts';
import { hostOf } from './session-ingress.ts';
import type { SessionResponse } from './session-response.ts';
import { SessionTable } from './session-table.ts';
import { unanswerable, WaitingSessions } from './waiting-sessions.ts';

const NO_SESSION = -1;
/** The maximum number of clients that may wait for a redirect or a rejection at the same time. */
const MAX_TURNED_AWAY = 256;
/**
 * The time for which a client may have no subscription for its answers. A client subscribes before it connects. When
 * too many clients are waiting, those without a subscription after this time are dropped first.
 */
const CONNECT_GRACE_NS = 100_000_000;
const TURNED_AWAY_GRACE_NS = SECOND_NS;
/**
 * The maximum time between two checks that counts for the timeouts of sessions. If more time has passed, the leader was
 * paused.
 */
const MOST_NS_BETWEEN_CHECKS = SECOND_NS;

/** The parameters of the response to a client. */
export interface ResponseRequest {
  readonly sessionId: number;
  readonly sessionInfo: string;
  readonly channel: string;
  readonly streamId: number;
}

export interface SessionsParameters {
  readonly memberId: number;
  readonly sessionTimeoutNs: number;
  readonly maxConcurrentSessions: number;
  readonly authenticator: Authenticator;
  readonly egress: EgressPublisher;
  readonly log: Pick<LogPublisher, 'appendSessionOpen' | 'appendSessionClose' | 'position'>;
  readonly newResponse: (request: ResponseRequest) => SessionResponse;
  /** Reports rejected clients. */
  readonly report: ErrorHandler;
  /** undefined when events are not logged. */
  readonly events: SessionEvents | undefined;
  /** Called when a session has timed out. */
  readonly onTimedOut: () => void;
  /** The cluster time. `nanoTime` is the monotonic clock, `epochTimeMs` the wall clock. */
  readonly time: () => bigint;
  readonly nanoTime: () => number;
  readonly epochTimeMs: () => number;
}

/** The current leader and its term. */
export interface Leadership {
  readonly leadershipTermId: number;
  readonly leaderMemberId: number;
  /** The ingress endpoints of all members, in the format for clients. */
  readonly ingressEndpoints: string;
}

export interface ConnectRequest {
  readonly correlationId: bigint;
  readonly responseStreamId: number;
  readonly version: number;
  readonly responseChannel: string;
  readonly encodedCredentials: Uint8Array;
  readonly clientInfo: string;
  readonly header: Header;
}

/**
 * The sessions of the cluster's clients, from the first request to the close. The leader decides about them, and the
 * other members apply its decisions from the log. Upstream: `io.aeron.cluster.SessionManager`.
 */
export class ClientSessions {
  readonly table = new SessionTable();
  readonly #p: SessionsParameters;
  readonly #authentication: Authentication;
  /** Sessions that are being authenticated, or whose opening could not be appended to the log yet. */
  readonly #pending: WaitingSessions<ClusterSession>;
  /** Sessions whose clients are to be redirected or rejected. */
  readonly #turnedAway: WaitingSessions<ClusterSession>;
  /** The time at which this leader last checked for sessions that have timed out. */
  #timeOfLastCheckNs = 0;
  /** False when no session has an event pending. */
  #mayHaveEvents: boolean = true;
  /** No session has been silent since before this time, so none needs a check until the timeout after it. */
  #oldestActivityNs: number = Number.NEGATIVE_INFINITY;
  /** The sessions that this new leader has yet to connect. */
  #connects: ConnectQueue<ClusterSession> | undefined;
  /** When this member last told a client that it is the new leader. */
  #timeOfLastAnnouncementNs: number = Number.NEGATIVE_INFINITY;

  constructor(parameters: SessionsParameters) {
    this.#p = parameters;
    const { authenticator, egress, epochTimeMs, report } = parameters;
    this.#authentication = new Authentication(authenticator, egress, epochTimeMs, report);
    this.#pending = new WaitingSessions(report);
    this.#turnedAway = new WaitingSessions(report);
  }

  /** Whether clients wait until they are admitted, redirected or rejected. */
  get areWaiting(): boolean {
    return this.#pending.length + this.#turnedAway.length > 0;
  }

  /**
   * Whether this member has to admit a client, reject it, or notify it about its session or the new leader. Only the
   * leader notifies clients about their sessions.
   */
  haveNews(isLeader: boolean): boolean {
    return this.areWaiting || (isLeader && this.#mayHaveEvents);
  }

  get(sessionId: number): ClusterSession | undefined {
    return this.table.get(sessionId);
  }

  /**
   * Called when a client requests a session. A follower redirects it to the leader.
   * @param reason the reason why the cluster accepts no clients now; undefined when it does
   */
  onConnect(request: ConnectRequest, isLeader: boolean, ingressEndpoints: string, reason?: string): void {
    const { header } = request;
    const host = hostOf(header.image);
    const refusal = isLeader ? (reason ?? this.#refusal(request.version, host)) : undefined;
    const isTurnedAway = !isLeader || refusal !== undefined;
    if (isTurnedAway && !this.#hasRoomToTurnAway(host)) {
      return;
    }
    const id = isLeader ? this.table.nextSessionId++ : NO_SESSION;
    const session = this.#newSession(id, request.responseStreamId, request.responseChannel, sessionInfo(request));
    session.ingress.open(header);
    if (!isTurnedAway && this.#connects?.isEmpty === false) {
      // Clients that grow tired of waiting for a new leader must not delay those that still wait.
      this.#connects.add(session);
    } else {
      session.response.connect(host);
    }
    session.onRequest(request.correlationId, this.#p.nanoTime());
    if (!isLeader) {
      session.redirect(ingressEndpoints);
      this.#turnedAway.add(session);
      return;
    }
    if (refusal !== undefined) {
      session.reject('ERROR', refusal);
      this.#report(session);
      this.#turnedAway.add(session);
      return;
    }
    this.#authentication.onConnect(session, request.encodedCredentials);
    this.#pending.add(session);
  }

  /** Called when a client has answered a challenge. */
  onChallengeResponse(correlationId: bigint, sessionId: number, encodedCredentials: Uint8Array, header: Header): void {
    const session = this.#pending.all.find(({ id, state }) => id === sessionId && state === 'CHALLENGED');
    if (session !== undefined && !session.ingress.isOwn(header)) {
      session.ingress.refuse(header, this.#p.report);
    } else if (session !== undefined) {
      session.onRequest(correlationId, this.#p.nanoTime());
      this.#authentication.onChallengeResponse(session, encodedCredentials);
    }
  }

  /** Called when a client closes its session. */
  onClose(sessionId: number, leadershipTermId: number): void {
    const session = this.table.get(sessionId);
    if (session?.isOpen) {
      this.#markClosing(session, CloseReason.CLIENT_ACTION);
      session.response.close();
      this.#appendClose(session, leadershipTermId);
    }
  }

  /** Called when a service closes a session. It does so on every member; the leader appends the close to the log. */
  onServiceClose(sessionId: number, leadershipTermId: number, isActiveLeader: boolean): void {
    const session = this.table.get(sessionId);
    if (session === undefined) {
      return;
    }
    this.#markClosing(session, CloseReason.SERVICE_ACTION);
    if (isActiveLeader) {
      this.#appendCloseAndTell(session, leadershipTermId);
    }
  }

  onReplayOpen(event: {
    readonly logPosition: number;
    readonly correlationId: bigint;
    readonly clusterSessionId: number;
    readonly responseStreamId: number;
    readonly responseChannel: string;
  }): void {
    const { responseStreamId, responseChannel } = event;
    const session = this.#newSession(event.clusterSessionId, responseStreamId, responseChannel, responseChannel);
    session.open(event.logPosition);
    session.onRequest(event.correlationId, this.#p.nanoTime());
    this.table.addCommitted(session);
  }

  onReplayClose(sessionId: number, reason: CloseReason): void {
    const session = this.table.get(sessionId);
    if (session !== undefined) {
      session.closing(reason);
      this.table.remove(session);
      session.close();
    }
  }

  onLoad(snapshot: {
    readonly clusterSessionId: number;
    readonly correlationId: bigint;
    readonly openedLogPosition: number;
    readonly closeReason: CloseReason;
    readonly responseStreamId: number;
    readonly responseChannel: string;
  }): void {
    const { responseStreamId, responseChannel } = snapshot;
    const session = this.#newSession(snapshot.clusterSessionId, responseStreamId, responseChannel, responseChannel);
    session.loadSnapshotState(snapshot.correlationId, snapshot.openedLogPosition, snapshot.closeReason);
    this.table.addCommitted(session);
  }

  /** Continues to open sessions, on the leader. Returns the number of opened sessions. */
  processPending(nowNs: number, leadershipTermId: number): number {
    let workCount = 0;
    this.#pending.process((session) => {
      if (session.state !== 'INIT' && session.hasTimedOut(nowNs, this.#p.sessionTimeoutNs)) {
        session.close();
        this.#p.onTimedOut();
        return false;
      }
      this.#authentication.poll(session, nowNs);
      if (session.state === 'REJECTED') {
        this.#report(session);
        this.#turnedAway.add(session);
        return false;
      }
      if (session.state === 'AUTHENTICATED' && this.#appendOpen(session, nowNs, leadershipTermId)) {
        workCount++;
        return false;
      }
      return true;
    });
    return workCount;
  }

  /** Answers clients that are redirected or rejected. Returns the number of those that were answered or dropped. */
  processTurnedAway(nowNs: number, leadership: Leadership): number {
    return this.#turnedAway.process((session) => {
      const isAnswered = session.isResponseConnected(nowNs) && this.#event(session, leadership);
      if (isAnswered || (session.state !== 'INIT' && session.hasTimedOut(nowNs, this.#p.sessionTimeoutNs))) {
        session.close();
        return false;
      }
      return true;
    });
  }

  /**
   * Closes sessions that have timed out, on the leader, and retries messages that could not be appended to the log or
   * sent to a client before. While this member was paused, it could not receive the messages of its clients. Upstream
   * closes all sessions then. Returns the amount of work done.
   */
  check(nowNs: number, leadership: Leadership): number {
    const pausedNs = nowNs - this.#timeOfLastCheckNs - MOST_NS_BETWEEN_CHECKS;
    this.#timeOfLastCheckNs = nowNs;
    if (pausedNs > 0) {
      for (const session of this.table.sessions) {
        session.timeOfLastActivityNs += pausedNs;
      }
    }
    const isDue = this.#mayHaveEvents || nowNs - this.#oldestActivityNs > this.#p.sessionTimeoutNs;
    return (this.#connects?.poll() ?? 0) + (isDue ? this.#checkAll(nowNs, leadership) : 0);
  }

  #checkAll(nowNs: number, leadership: Leadership): number {
    let workCount = 0;
    let hasEvents = false;
    let oldestActivityNs = nowNs;
    for (const session of this.table.sessions.toReversed()) {
      if (session.hasNewLeaderEventPending && session.isOpen) {
        // It waits for its turn, for as long as this leader still reaches others.
        session.timeOfLastActivityNs = Math.max(session.timeOfLastActivityNs, this.#timeOfLastAnnouncementNs);
      }
      if (session.hasTimedOut(nowNs, this.#p.sessionTimeoutNs)) {
        workCount += this.#closeTimedOut(session, leadership.leadershipTermId);
      } else if (session.hasOpenEventPending) {
        workCount += this.#tellOpen(session, leadership.leadershipTermId);
      } else if (session.hasNewLeaderEventPending && this.#connects?.isWaiting(session) !== true) {
        workCount += this.#tellNewLeader(session, leadership, nowNs);
      }
      hasEvents ||= session.hasOpenEventPending || session.hasNewLeaderEventPending;
      oldestActivityNs = Math.min(oldestActivityNs, session.timeOfLastActivityNs);
    }
    this.#mayHaveEvents = hasEvents;
    this.#oldestActivityNs = oldestActivityNs;
    return workCount;
  }

  /** Called when the stream on which a client sends has ended. */
  onUnavailableIngressImage(imageCorrelationId: number): void {
    for (const session of this.table.sessions) {
      if (session.ingress.endsWith(imageCorrelationId) && session.isOpen) {
        this.#markClosing(session, CloseReason.TIMEOUT);
      }
    }
  }

  /**
   * Called when this member becomes the leader. Announces that to the clients. When the whole cluster has just been
   * started, closes the old sessions instead, as it does with those on response channels.
   */
  prepareForNewTerm(isStartup: boolean, senders: RecentSenders = new RecentSenders()): void {
    this.#mayHaveEvents = true;
    const nowNs = this.#p.nanoTime();
    this.#timeOfLastCheckNs = nowNs;
    for (const session of this.table.sessions) {
      if (session.isOpen && (isStartup || isResponseEgress(session.responseChannel))) {
        this.#markClosing(session, CloseReason.TIMEOUT);
      } else if (session.isOpen) {
        session.timeOfLastActivityNs = nowNs;
        session.hasNewLeaderEventPending = true;
      }
    }
    this.#connects = new ConnectQueue(senders.busyFirst(this.table.sessions), {
      begin: ({ state, isOpen, response, ingress }) =>
        state === 'CLOSED' || state === 'CLOSING' || response.connect(isOpen ? undefined : ingress.host),
      isDone: (session) => !session.isOpen || session.response.poll() !== 'pending',
    });
    this.#connects.poll();
  }

  /**
   * Called when this member may no longer lead. The log may lose the sessions after a position: their clients are
   * notified that they are closed. The publications to all other clients are closed without a message.
   */
  clearAfter(logPosition: number, leadershipTermId: number): void {
    this.#connects = undefined;
    for (const session of [...this.table.sessions]) {
      if (session.openedLogPosition > logPosition) {
        this.#p.egress.event(session, leadershipTermId, this.#p.memberId, 'CLOSED', 'election');
        this.table.remove(session);
        session.close();
      }
    }
    for (const session of this.#pending.all) {
      this.#p.egress.event(session, leadershipTermId, this.#p.memberId, 'CLOSED', 'election');
    }
    this.#pending.closeAll();
    for (const session of this.table.sessions) {
      session.ingress.forget();
      session.response.close();
    }
  }

  /**
   * Extends the timeouts of all sessions by the time since the last check, because clients cannot send while a snapshot is
   * taken. Upstream restarts them, so that frequent snapshots keep the sessions of dead clients forever.
   */
  updateTimeOfLastActivity(): void {
    const nowNs = this.#p.nanoTime();
    const pausedNs = nowNs - this.#timeOfLastCheckNs;
    this.#timeOfLastCheckNs = nowNs;
    for (const session of this.table.sessions) {
      if (session.state !== 'CLOSING') {
        session.timeOfLastActivityNs = Math.min(nowNs, session.timeOfLastActivityNs + pausedNs);
      }
    }
  }

  /** Closes all sessions and their resources when the member terminates. */
  close(): void {
    for (const session of this.table.sessions) {
      session.close();
    }
    this.#pending.closeAll();
    this.#turnedAway.closeAll();
  }

  #newSession(id: number, responseStreamId: number, responseChannel: string, info: string): ClusterSession {
    const response = this.#p.newResponse({
      sessionId: id,
      sessionInfo: info,
      channel: responseChannel,
      streamId: responseStreamId,
    });
    const onStateChange = this.#p.events?.listener(id, 'CLIENT');
    return new ClusterSession({ id, responseStreamId, responseChannel, response, onStateChange });
  }

  /**
   * Makes room when too many clients are waiting: drops the one that has been silent for longest. Returns false when
   * that is the new one.
   */
  #hasRoomToTurnAway(host: string): boolean {
    if (this.#turnedAway.length < MAX_TURNED_AWAY) {
      return true;
    }
    this.#p.report(
      new ClusterEvent(`more than ${MAX_TURNED_AWAY} clients are being rejected at the same time: one gets no answer`),
    );
    const dropped = this.#turnedAway.takeLeastHeard(host, this.#p.nanoTime(), TURNED_AWAY_GRACE_NS);
    dropped?.close();
    return dropped !== undefined;
  }

  #refusal(version: number, host: string): string | undefined {
    if (SemanticVersion.major(version) !== CLIENT_PROTOCOL_MAJOR_VERSION) {
      const cluster = SemanticVersion.format(PROTOCOL_SEMANTIC_VERSION);
      return `invalid client version ${SemanticVersion.format(version)}, cluster is ${cluster}`;
    }
    const isFull = this.#pending.length + this.table.sessions.length >= this.#p.maxConcurrentSessions;
    return isFull && !this.#hasMadeRoom(host) ? this.#sessionLimit : undefined;
  }

  /** The message for a client beyond the limit. It begins like upstream's. */
  get #sessionLimit(): string {
    return (
      `concurrent session limit: maxConcurrentSessions = ${this.#p.maxConcurrentSessions} clients are connected; raise it on all ` +
      'members, or let many users share a client'
    );
  }

  /**
   * Rejects a client that does not complete its connection, so that it does not keep others out. Returns false when
   * there is none.
   */
  #hasMadeRoom(host: string): boolean {
    const session = this.#pending.takeLeastHeard(host, this.#p.nanoTime(), CONNECT_GRACE_NS);
    if (session === undefined) {
      return false;
    }
    session.reject('ERROR', this.#sessionLimit);
    this.#report(session);
    if (this.#hasRoomToTurnAway(session.ingress.host)) {
      this.#turnedAway.add(session);
    } else {
      session.close();
    }
    return true;
  }

  #appendOpen(session: ClusterSession, nowNs: number, leadershipTermId: number): boolean {
    if (session.response.availableWindow <= 0) {
      return false;
    }
    const timestamp = this.#p.time();
    const position = this.#p.log.appendSessionOpen(session, leadershipTermId, timestamp);
    if (position <= 0) {
      return false;
    }
    session.open(position);
    this.#p.events?.onAppendOpen(session, leadershipTermId, timestamp);
    session.timeOfLastActivityNs = nowNs;
    this.table.addOpened(session);
    this.#mayHaveEvents = true;
    return true;
  }

  #markClosing(session: ClusterSession, reason: CloseReason): void {
    session.closing(reason);
    this.#oldestActivityNs = session.timeOfLastActivityNs;
  }

  #closeTimedOut(session: ClusterSession, leadershipTermId: number): number {
    if (session.isOpen) {
      this.#markClosing(session, CloseReason.TIMEOUT);
      this.#appendCloseAndTell(session, leadershipTermId);
      return 1;
    }
    if (session.state === 'CLOSING') {
      return this.#appendCloseAndTell(session, leadershipTermId) ? 1 : 0;
    }
    this.table.remove(session);
    session.close();
    return 1;
  }

  #appendCloseAndTell(session: ClusterSession, leadershipTermId: number): boolean {
    if (!this.#putClose(session, leadershipTermId)) {
      return false;
    }
    const reason = enumName(CloseReason, session.closeReason);
    this.#p.egress.event(session, leadershipTermId, this.#p.memberId, 'CLOSED', reason);
    if (session.closeReason === CloseReason.TIMEOUT) {
      this.#p.onTimedOut();
    }
    session.close();
    return true;
  }

  #appendClose(session: ClusterSession, leadershipTermId: number): void {
    if (this.#putClose(session, leadershipTermId)) {
      session.close();
    }
  }

  /**
   * Appends the close of a session to the log, and removes the session. Returns false when that is not possible now.
   */
  #putClose(session: ClusterSession, leadershipTermId: number): boolean {
    const timestamp = this.#p.time();
    if (!this.#p.log.appendSessionClose(session, leadershipTermId, timestamp)) {
      return false;
    }
    this.table.removeClosed(session, this.#p.log.position);
    this.#p.events?.onAppendClose(session, leadershipTermId, timestamp);
    return true;
  }

  /**
   * Notifies a client that its session is open. When that is not possible, the client does not continue, and its
   * session times out.
   */
  #tellOpen(session: ClusterSession, leadershipTermId: number): number {
    if (session.response.poll() === 'failed') {
      session.hasOpenEventPending = false;
      this.#p.report(unanswerable(session));
      return 1;
    }
    if (!this.#p.egress.event(session, leadershipTermId, this.#p.memberId, 'OK', '')) {
      return 0;
    }
    session.hasOpenEventPending = false;
    return 1;
  }

  #tellNewLeader(session: ClusterSession, leadership: Leadership, nowNs: number): number {
    if (session.response.poll() === 'failed') {
      session.hasNewLeaderEventPending = false;
      this.#p.report(unanswerable(session));
      return 1;
    }
    const { leadershipTermId, leaderMemberId, ingressEndpoints } = leadership;
    if (!this.#p.egress.newLeader(session, leadershipTermId, leaderMemberId, ingressEndpoints)) {
      return 0;
    }
    session.hasNewLeaderEventPending = false;
    session.toldEndpoints = ingressEndpoints;
    // The client could not send to this leader before, however long it took to reach all of them.
    session.timeOfLastActivityNs = nowNs;
    this.#timeOfLastAnnouncementNs = nowNs;
    return 1;
  }

  #event(session: ClusterSession, { leadershipTermId, leaderMemberId }: Leadership): boolean {
    const { eventCode, responseDetail } = session;
    return this.#p.egress.event(session, leadershipTermId, leaderMemberId, eventCode, responseDetail);
  }

  #report(session: ClusterSession): void {
    const { eventCode, responseDetail, id } = session;
    this.#p.report(new ClusterEvent(`${eventCode} ${responseDetail}, clusterMemberId=${this.#p.memberId}, id=${id}`));
  }
}

function sessionInfo({ clientInfo, header }: ConnectRequest): string {
  const image = `sourceIdentity=${header.image?.sourceIdentity} sessionId=${header.sessionId}`;
  return clientInfo === '' ? image : `${clientInfo} ${image}`;
}
