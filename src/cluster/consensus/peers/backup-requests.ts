import {
  type Authenticator,
  type AuthorisationService,
  type ErrorHandler,
  messageOf,
  SECOND_NS,
  SemanticVersion,
} from '../../../agrona/internal.ts';
import type { Header } from '../../../client/internal.ts';
import {
  BackupQueryDecoder,
  ChangeRequestDecoder,
  HeartbeatRequestDecoder,
  StandbySnapshotDecoder,
} from '../../codecs/mod.ts';
import { type Entry, RecordingLog, type Snapshot } from '../../files/mod.ts';
import {
  CLIENT_PROTOCOL_MAJOR_VERSION,
  ClusterError,
  ClusterEvent,
  PROTOCOL_SEMANTIC_VERSION,
} from '../../protocol/mod.ts';
import { Authentication } from '../clients/authentication.ts';
import type { ResponseRequest } from '../clients/client-sessions.ts';
import { ClusterSession, type SessionParameters } from '../clients/cluster-session.ts';
import type { EgressPublisher } from '../clients/egress-publisher.ts';
import type { SessionEvents } from '../clients/session-events.ts';
import { hostOf } from '../clients/session-ingress.ts';
import type { SessionResponse } from '../clients/session-response.ts';
import { WaitingSessions } from '../clients/waiting-sessions.ts';
import type { Change } from '../core/events.ts';
import type { ChangeAnswer } from '../member/change-requests.ts';
import type { Control } from '../member/control-requests.ts';
import type { BackupRequest, StandbySnapshot } from './consensus-adapter.ts';
import type { ConsensusPublisher } from './consensus-publisher.ts';

const NO_SESSION = -1;
/** The maximum number of requests that may wait at the same time. */
const MAX_REQUESTS = 64;
/**
 * The time for which a backup may have no subscription for its answer. A backup subscribes before it sends a request.
 * When too many requests are waiting, those without a subscription after this time are dropped first.
 */
const REQUEST_GRACE_NS = SECOND_NS;
/** The maximum number of announcements of standby snapshots that may wait until the log is committed up to them. */
const MAX_NOTIFIED = 64;
const SCHEMA_ID = BackupQueryDecoder.SCHEMA_ID;

/** The requests of a backup, a standby or an operator. */
type Wish =
  | { readonly kind: 'backup'; readonly logPosition: number }
  | { readonly kind: 'heartbeat' }
  | { readonly kind: 'change'; readonly id: bigint; readonly change: Change | Control; readonly isAuthorised: boolean }
  | { readonly kind: 'standbySnapshot'; readonly snapshots: readonly StandbySnapshot[] };

const WISHES = {
  backup: { actionId: BackupQueryDecoder.TEMPLATE_ID, name: 'BackupQuery', action: 'BACKUP' },
  heartbeat: { actionId: HeartbeatRequestDecoder.TEMPLATE_ID, name: 'Heartbeat', action: 'HEARTBEAT' },
  change: { actionId: ChangeRequestDecoder.TEMPLATE_ID, name: 'a change of members', action: 'CHANGE' },
  standbySnapshot: {
    actionId: StandbySnapshotDecoder.TEMPLATE_ID,
    name: 'StandbySnapshot',
    action: 'STANDBY_SNAPSHOT',
  },
} as const;

/** A request that waits for its answer. It is a session until then. */
class RequestSession extends ClusterSession {
  readonly wish: Wish;

  constructor(wish: Wish, parameters: Omit<SessionParameters, 'id' | 'name'>) {
    super({ ...parameters, id: NO_SESSION, name: 'request of a backup' });
    this.wish = wish;
  }
}

export interface BackupRequestsParameters {
  readonly memberId: number;
  readonly serviceCount: number;
  readonly clusterMembers: () => string;
  readonly askForChange: (id: bigint, change: Change | Control) => ChangeAnswer;
  readonly commitPositionCounterId: number;
  readonly sessionTimeoutNs: number;
  readonly acceptStandbySnapshots: boolean;
  readonly standbySnapshotNotificationProcessingDelayNs: number;
  readonly authenticator: Authenticator;
  readonly authorisationService: AuthorisationService;
  readonly egress: EgressPublisher;
  readonly publisher: ConsensusPublisher;
  readonly recordingLog: Pick<
    RecordingLog,
    'findLastTerm' | 'findSnapshotAtOrBeforeOrLowest' | 'appendStandbySnapshot'
  >;
  readonly newResponse: (request: ResponseRequest) => SessionResponse;
  readonly report: ErrorHandler;
  /** undefined when events are not logged. */
  readonly events: SessionEvents | undefined;
  readonly onStandbySnapshot: () => void;
  readonly nanoTime: () => number;
  readonly epochTimeMs: () => number;
}

/**
 * The requests of backups and standbys on the consensus channel. Each is a session until it is answered: it is
 * authenticated like a client's, and then authorised.
 */
export class BackupRequests {
  readonly #p: BackupRequestsParameters;
  readonly #authentication: Authentication;
  readonly #pending: WaitingSessions<RequestSession>;
  readonly #rejected: WaitingSessions<RequestSession>;
  /**
   * Announced snapshots that are not committed here yet, or that wait for
   * `standbySnapshotNotificationProcessingDelayNs`.
   */
  #notified: { readonly snapshots: readonly StandbySnapshot[]; deadlineNs: number | undefined }[] = [];

  constructor(parameters: BackupRequestsParameters) {
    this.#p = parameters;
    const { authenticator, egress, epochTimeMs, report } = parameters;
    this.#authentication = new Authentication(authenticator, egress, epochTimeMs, report);
    this.#pending = new WaitingSessions(report);
    this.#rejected = new WaitingSessions(report);
  }

  onBackupQuery(request: BackupRequest, version: number, logPosition: number | undefined): void {
    this.#add(request, version, { kind: 'backup', logPosition: logPosition ?? Number.POSITIVE_INFINITY });
  }

  onHeartbeatRequest(request: BackupRequest): void {
    this.#add(request, PROTOCOL_SEMANTIC_VERSION, { kind: 'heartbeat' });
  }

  /** @param isAuthorised whether the request needs no permission of the authorisation service */
  onChangeRequest(request: BackupRequest, change: Change | Control, isAuthorised: boolean): void {
    this.#add(request, PROTOCOL_SEMANTIC_VERSION, { kind: 'change', id: request.correlationId, change, isAuthorised });
  }

  onStandbySnapshot(request: BackupRequest, version: number, snapshots: readonly StandbySnapshot[]): void {
    this.#add(request, version, { kind: 'standbySnapshot', snapshots });
  }

  onChallengeResponse(correlationId: bigint, encodedCredentials: Uint8Array, header: Header): void {
    const session = this.#pending.all.find(({ state, ingress }) => state === 'CHALLENGED' && ingress.isOwn(header));
    if (session !== undefined) {
      session.onRequest(correlationId, this.#p.nanoTime());
      this.#authentication.onChallengeResponse(session, encodedCredentials);
    }
  }

  /** Continues to process the requests. Returns the number of requests that were answered. */
  process(nowNs: number, leadershipTermId: number, leaderMemberId: number): number {
    let workCount = 0;
    this.#pending.process((session) => {
      if (session.state !== 'INIT' && session.hasTimedOut(nowNs, this.#p.sessionTimeoutNs)) {
        session.close();
        return false;
      }
      this.#authentication.poll(session, nowNs);
      if (session.state === 'AUTHENTICATED' && this.#answer(session, leaderMemberId)) {
        session.close();
        workCount++;
        return false;
      }
      if ((session.state as string) === 'REJECTED') {
        this.#reject(session);
        return false;
      }
      return true;
    });
    return workCount + this.#processRejected(nowNs, leadershipTermId, leaderMemberId);
  }

  /**
   * Adds the snapshots that standbys have announced to the recording log, as soon as they are committed here. Returns
   * the number of processed announcements.
   */
  processStandbySnapshots(commitPosition: number, nowNs: number): number {
    const delayNs = this.#p.standbySnapshotNotificationProcessingDelayNs;
    const before = this.#notified.length;
    this.#notified = this.#notified.filter((notified) => {
      const [first] = notified.snapshots;
      if (first === undefined || first.logPosition > commitPosition) {
        return first !== undefined;
      }
      notified.deadlineNs ??= nowNs + delayNs;
      if (nowNs - notified.deadlineNs < 0) {
        return true;
      }
      this.#enter(notified.snapshots);
      return false;
    });
    return before - this.#notified.length;
  }

  close(): void {
    this.#pending.closeAll();
    this.#rejected.closeAll();
  }

  /**
   * Adds the snapshots of one announcement. There is no retry after a failure, because some of them may already have
   * been added.
   */
  #enter(snapshots: readonly StandbySnapshot[]): void {
    try {
      for (const snapshot of snapshots) {
        this.#p.events?.onStandbySnapshot(snapshot);
        this.#p.recordingLog.appendStandbySnapshot(snapshot, snapshot.archiveEndpoint);
      }
      this.#p.onStandbySnapshot();
    } catch (cause) {
      const why = messageOf(cause);
      this.#p.report(
        new ClusterError('SNAPSHOT_FAILED', `the snapshot of a standby was not entered in the recording log: ${why}`, {
          cause,
        }),
      );
    }
  }

  #add(request: BackupRequest, version: number, wish: Wish): void {
    const { correlationId, responseChannel, responseStreamId, header } = request;
    const host = hostOf(header.image);
    if (!this.#hasRoom(host)) {
      return;
    }
    const response = this.#p.newResponse({
      sessionId: NO_SESSION,
      sessionInfo: `${WISHES[wish.kind].name} sourceIdentity=${header.image?.sourceIdentity} sessionId=${header.sessionId}`,
      channel: responseChannel,
      streamId: responseStreamId,
    });
    const onStateChange = this.#p.events?.listener(NO_SESSION, WISHES[wish.kind].action);
    const session = new RequestSession(wish, { responseStreamId, responseChannel, response, onStateChange });
    session.ingress.open(header);
    response.connect(host);
    session.onRequest(correlationId, this.#p.nanoTime());
    if (SemanticVersion.major(version) !== CLIENT_PROTOCOL_MAJOR_VERSION) {
      const cluster = SemanticVersion.format(PROTOCOL_SEMANTIC_VERSION);
      session.reject('ERROR', `invalid client version ${SemanticVersion.format(version)}, cluster=${cluster}`);
      this.#reject(session);
      return;
    }
    this.#authentication.onConnect(session, request.encodedCredentials);
    this.#pending.add(session);
  }

  /**
   * Makes room when too many requests are waiting: drops the one that has been silent for longest. Returns false when
   * that is the new one.
   */
  #hasRoom(host: string): boolean {
    if (this.#pending.length + this.#rejected.length < MAX_REQUESTS) {
      return true;
    }
    this.#p.report(
      new ClusterEvent(`more than ${MAX_REQUESTS} requests of backups at the same time: one gets no answer`),
    );
    const nowNs = this.#p.nanoTime();
    const dropped =
      this.#rejected.takeLeastHeard(host, nowNs, REQUEST_GRACE_NS) ??
      this.#pending.takeLeastHeard(host, nowNs, REQUEST_GRACE_NS);
    dropped?.close();
    return dropped !== undefined;
  }

  #answer(session: RequestSession, leaderMemberId: number): boolean {
    const { wish } = session;
    const { actionId, name } = WISHES[wish.kind];
    if (wish.kind === 'standbySnapshot' && !this.#p.acceptStandbySnapshots) {
      session.reject('ERROR', 'Not configured to accept StandbySnapshot');
      return false;
    }
    const isAuthorised = wish.kind === 'change' && wish.isAuthorised;
    if (
      !isAuthorised &&
      !this.#p.authorisationService.isAuthorised(SCHEMA_ID, actionId, undefined, session.encodedPrincipal)
    ) {
      session.reject(
        'AUTHENTICATION_REJECTED',
        `Not authorised for ${wish.kind === 'change' && wish.change.type === 'control' ? wish.change.action : name}`,
      );
      return false;
    }
    switch (wish.kind) {
      case 'backup':
        return this.#answerBackup(session, wish.logPosition, leaderMemberId);
      case 'change':
        return this.#p.publisher.changeResponse(session, wish.id, this.#p.askForChange(wish.id, wish.change));
      case 'heartbeat':
        return this.#p.publisher.heartbeatResponse(session);
      case 'standbySnapshot':
        return this.#takeNotification(session, wish.snapshots);
    }
  }

  #takeNotification(session: ClusterSession, snapshots: readonly StandbySnapshot[]): boolean {
    if (this.#notified.length >= MAX_NOTIFIED) {
      session.reject('ERROR', `more than ${MAX_NOTIFIED} notifications of standby snapshots at a time`);
      return false;
    }
    try {
      for (const snapshot of snapshots) {
        RecordingLog.checkStandbySnapshot(snapshot, snapshot.archiveEndpoint);
      }
    } catch (error) {
      session.reject('ERROR', messageOf(error));
      return false;
    }
    this.#notified.push({ snapshots, deadlineNs: undefined });
    return true;
  }

  #answerBackup(session: ClusterSession, logPosition: number, leaderMemberId: number): boolean {
    const { recordingLog, serviceCount, commitPositionCounterId, clusterMembers, memberId } = this.#p;
    const lastTerm: Entry | undefined = recordingLog.findLastTerm();
    if (lastTerm === undefined) {
      return false;
    }
    const snapshots: readonly Snapshot[] = recordingLog.findSnapshotAtOrBeforeOrLowest(logPosition, serviceCount) ?? [];
    return this.#p.publisher.backupResponse(session, {
      commitPositionCounterId,
      leaderMemberId,
      memberId,
      lastTerm,
      clusterMembers: clusterMembers(),
      snapshots,
    });
  }

  #reject(session: RequestSession): void {
    const { eventCode, responseDetail } = session;
    this.#p.report(new ClusterEvent(`${eventCode} ${responseDetail}, clusterMemberId=${this.#p.memberId}`));
    this.#rejected.add(session);
  }

  #processRejected(nowNs: number, leadershipTermId: number, leaderMemberId: number): number {
    return this.#rejected.process((session) => {
      const { eventCode, responseDetail } = session;
      const isAnswered =
        session.isResponseConnected(nowNs) &&
        this.#p.egress.event(session, leadershipTermId, leaderMemberId, eventCode, responseDetail);
      if (isAnswered || session.hasTimedOut(nowNs, this.#p.sessionTimeoutNs)) {
        session.close();
        return false;
      }
      return true;
    });
  }
}
