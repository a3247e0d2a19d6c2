import {
  AeronError,
  type AtomicBuffer,
  type AtomicCounter,
  type AuthorisationService,
  type ErrorHandler,
  enumName,
  messageOf,
  NULL_VALUE,
  printable,
} from '../../../agrona/internal.ts';
import { ControlledFragmentAction, type Header, type Image } from '../../../client/internal.ts';
import { AdminRequestDecoder, AdminRequestType } from '../../codecs/mod.ts';
import {
  ClusterControlToggle,
  ClusterEvent,
  ConsensusModuleState,
  framedLength,
  type Hold,
  NO_ROOM,
} from '../../protocol/mod.ts';
import type { ClientArrivals } from '../clients/client-arrivals.ts';
import type { ClientPause } from '../clients/client-pause.ts';
import type { ClientSessions, ConnectRequest } from '../clients/client-sessions.ts';
import type { ClusterSession } from '../clients/cluster-session.ts';
import type { EgressPublisher } from '../clients/egress-publisher.ts';
import type { IngressListener } from '../clients/ingress-adapter.ts';
import type { IngressAdmission } from '../clients/ingress-admission.ts';
import type { IngressLimits } from '../clients/ingress-limits.ts';
import type { ReadIndex } from '../clients/read-index.ts';
import { hostOf } from '../clients/session-ingress.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { Intake } from '../core/consensus-core.ts';
import type { ExtensionHost } from '../extension/extension-host.ts';
import type { LogPublisher } from '../log/log-publisher.ts';
import type { ChangeAnswer, ChangeRequests } from '../member/change-requests.ts';
import { bindResponseChannel, refineResponseChannel, restrictResponseChannel } from '../member/channels.ts';
import type { MemberView } from '../member/member-view.ts';

const { ABORT, CONTINUE } = ControlledFragmentAction;

export interface IngressHandlerParts {
  readonly view: MemberView;
  readonly context: ConsensusModuleContext;
  readonly sessions: ClientSessions;
  readonly admission: IngressAdmission;
  readonly limits: IngressLimits;
  readonly pause: ClientPause;
  readonly arrivals?: ClientArrivals;
  readonly changes: ChangeRequests;
  readonly log: LogPublisher;
  readonly extension?: ExtensionHost | undefined;
  readonly egress: EgressPublisher;
  readonly authorisation: AuthorisationService;
  readonly controlToggle: AtomicCounter;
  readonly reads?: ReadIndex;
  readonly report: ErrorHandler;
}

/** Handles the messages of clients. A message of another term than this leader's is ignored. */
export class IngressHandler implements IngressListener {
  /** Why a message that the leader was willing to take had to wait in the last poll. */
  hold: Hold = 'none';
  readonly #p: IngressHandlerParts;
  /** The cluster time for all messages of a poll, because reading the clocks costs as much as appending a message. */
  #time: bigint | undefined;
  #nowNs = 0;
  #intake: Intake = 'take';
  /** The images that have requested a session. None of them is the second publication of another session. */
  readonly #connectImages = new WeakSet<Image>();

  constructor(parts: IngressHandlerParts) {
    this.#p = parts;
  }

  onPoll(): void {
    this.hold = 'none';
    this.#time = undefined;
  }

  onSessionConnect(request: ConnectRequest): void {
    const { context, sessions, view } = this.#p;
    if (request.header.image !== undefined) {
      this.#connectImages.add(request.header.image);
    }
    let responseChannel: string;
    try {
      responseChannel = refineResponseChannel(request.responseChannel, context);
      responseChannel = restrictResponseChannel(responseChannel, request.header.image?.peer);
      responseChannel = bindResponseChannel(responseChannel, request.header.image);
    } catch (error) {
      this.onMalformedIngress(error, request.header);
      return;
    }
    this.#p.arrivals?.onRequest(hostOf(request.header.image), view.isLeader, view.nowNs);
    const refusal = view.intake === 'refuse' ? NO_ROOM : undefined;
    sessions.onConnect({ ...request, responseChannel }, view.isLeader, view.ingressEndpoints, refusal);
  }

  onIngressMessage(
    leadershipTermId: number,
    clusterSessionId: number,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    header: Header,
  ): ControlledFragmentAction {
    const { admission, log, view } = this.#p;
    const session = this.#sessionOf(leadershipTermId, clusterSessionId, header);
    if (session === undefined) {
      return CONTINUE;
    }
    if (this.#time === undefined) {
      this.#time = view.time;
      this.#nowNs = view.nowNs;
      this.#intake = view.intake;
    }
    // Also if the message has to wait: the keep-alives of the client come after it, and cannot be read.
    session.timeOfLastActivityNs = this.#nowNs;
    if (this.#intake === 'hold') {
      return ABORT;
    }
    const hold = admission.check(session.turn);
    if (hold !== 'none' && !this.#p.pause.collects(buffer, offset)) {
      this.hold = hold;
      this.#p.limits.onHeld(session, header.image!);
      return ABORT;
    }
    if (this.#p.reads?.offer(clusterSessionId, log, this.#time, buffer, offset, length)) {
      admission.onTaken(session.turn, framedLength(length));
      return CONTINUE;
    }
    if (this.#intake === 'refuse') {
      this.#p.egress.refusal(session, header.position, NO_ROOM, buffer, offset, length);
      return CONTINUE;
    }
    let position: number;
    try {
      position = log.appendMessage(leadershipTermId, session.wireId, this.#time, buffer, offset, length);
    } catch (error) {
      this.#reportTooLong(error, clusterSessionId);
      return CONTINUE;
    }
    if (position <= 0) {
      this.hold = log.hold;
      return ABORT;
    }
    admission.onTaken(session.turn, framedLength(length));
    return CONTINUE;
  }

  onExtensionMessage(
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    header: Header,
  ): ControlledFragmentAction | undefined {
    const { extension, report, view } = this.#p;
    if (extension === undefined) {
      return undefined;
    }
    if (!view.isLeader) {
      return CONTINUE;
    }
    if (view.intake === 'refuse') {
      report(new ClusterEvent(`dropped a message for the extension: ${NO_ROOM}`));
      return CONTINUE;
    }
    // The extension may close a session, which gives the log a newer time.
    this.#time = undefined;
    return extension.onIngress(buffer, offset, length, header, this.#sessionOfSender);
  }

  readonly #sessionOfSender = (clusterSessionId: number, header: Header): ClusterSession | undefined => {
    const { view } = this.#p;
    const session = this.#sessionOf(view.leadershipTermId, clusterSessionId, header);
    if (session !== undefined) {
      session.timeOfLastActivityNs = view.nowNs;
    }
    return session;
  };

  onSessionClose(leadershipTermId: number, clusterSessionId: number, header: Header): void {
    if (this.#sessionOf(leadershipTermId, clusterSessionId, header) !== undefined) {
      this.#p.sessions.onClose(clusterSessionId, leadershipTermId);
      // The close has given the log a newer time, and no later message may have an older one.
      this.#time = undefined;
    }
  }

  onSessionKeepAlive(leadershipTermId: number, clusterSessionId: number, header: Header): void {
    const session = this.#sessionOf(leadershipTermId, clusterSessionId, header);
    if (session !== undefined) {
      session.timeOfLastActivityNs = this.#p.view.nowNs;
    }
  }

  onIngressPaused(leadershipTermId: number, clusterSessionId: number, header: Header): void {
    if (this.#sessionOf(leadershipTermId, clusterSessionId, header) !== undefined) {
      this.#p.pause.onPaused(clusterSessionId);
    }
  }

  /** No check of the term or the role is needed: only the leader that has sent the challenge knows the session. */
  onIngressChallengeResponse(
    correlationId: bigint,
    clusterSessionId: number,
    encodedCredentials: Uint8Array,
    header: Header,
  ): void {
    this.#p.sessions.onChallengeResponse(correlationId, clusterSessionId, encodedCredentials, header);
  }

  /** @throws the given error when it has another cause */
  #reportTooLong(error: unknown, clusterSessionId: number): void {
    if (!AeronError.is(error) || error.code !== 'MESSAGE_TOO_LONG') {
      throw error;
    }
    this.#p.report(
      new ClusterEvent(
        `dropped a message of session ${clusterSessionId} that is too long: ${error.message} (term-length of logChannel)`,
      ),
    );
  }

  onAdminRequest(request: {
    readonly leadershipTermId: number;
    readonly clusterSessionId: number;
    readonly correlationId: bigint;
    readonly requestType: AdminRequestType;
    readonly payload: Uint8Array;
    readonly header: Header;
  }): void {
    const { correlationId, requestType } = request;
    const { authorisation, controlToggle, egress, view } = this.#p;
    const session = this.#sessionOf(request.leadershipTermId, request.clusterSessionId, request.header);
    if (session === undefined) {
      return;
    }
    const name = enumName(AdminRequestType, requestType, 'NULL_VAL');
    const isAuthorised = authorisation.isAuthorised(
      AdminRequestDecoder.SCHEMA_ID,
      AdminRequestDecoder.TEMPLATE_ID,
      requestType,
      session.encodedPrincipal,
    );
    if (!isAuthorised) {
      const message = `Execution of the ${name} request was not authorised`;
      egress.adminResponse(session, correlationId, requestType, 'UNAUTHORISED_ACCESS', message);
    } else if (requestType === AdminRequestType.TRANSFER_LEADERSHIP) {
      this.#transferLeadership(session, correlationId, request.payload);
    } else if (requestType !== AdminRequestType.SNAPSHOT) {
      egress.adminResponse(session, correlationId, requestType, 'ERROR', `Unknown request type: ${name}`);
    } else if (view.defersSnapshots) {
      // The election would reset the toggle, after the client was told that its snapshot is coming.
      const message = 'A snapshot has just been taken, and the leadership is being transferred: ask the next leader';
      egress.adminResponse(session, correlationId, requestType, 'ERROR', message);
    } else if (controlToggle.compareAndSet(ClusterControlToggle.NEUTRAL, ClusterControlToggle.SNAPSHOT)) {
      egress.adminResponse(session, correlationId, requestType, 'OK', '');
    } else {
      const message = 'Failed to switch ClusterControl to the ToggleState.SNAPSHOT state';
      egress.adminResponse(session, correlationId, requestType, 'ERROR', message);
    }
  }

  /** A leader that steps down does not answer: the client learns from the successor that it leads. */
  #transferLeadership(session: ClusterSession, correlationId: bigint, payload: Uint8Array): void {
    const { changes, egress } = this.#p;
    const onAnswer = ({ status, text }: ChangeAnswer) => {
      if (status !== 'UNDER_WAY') {
        const code = status === 'DONE' ? 'OK' : 'ERROR';
        egress.adminResponse(session, correlationId, AdminRequestType.TRANSFER_LEADERSHIP, code, text);
      }
    };
    const memberId = payload.length < 4 ? NULL_VALUE : new DataView(payload.buffer).getInt32(0, true);
    onAnswer(changes.ask(undefined, { type: 'handOver', memberId }, onAnswer));
  }

  onMalformedIngress(reason: unknown, header: Header): void {
    const why = messageOf(reason);
    this.#p.report(new ClusterEvent(`malformed ingress from ${header.image?.sourceIdentity}: ${printable(why)}`));
  }

  /** Called when the stream of a client has ended. */
  onUnavailableImage(image: Image): void {
    const { sessions, view } = this.#p;
    if (view.isLeader && view.state === ConsensusModuleState.ACTIVE) {
      sessions.onUnavailableIngressImage(image.correlationId);
    }
  }

  /**
   * Returns the open session of a request, if the request has this leader's term and comes from the session's client.
   */
  #sessionOf(leadershipTermId: number, clusterSessionId: number, header: Header): ClusterSession | undefined {
    const { sessions, view } = this.#p;
    if (leadershipTermId !== view.leadershipTermId || !view.isLeader) {
      return undefined;
    }
    const session = sessions.get(clusterSessionId);
    if (session === undefined || !session.isOpen) {
      return undefined;
    }
    const isClient =
      session.ingress.isOwn(header) || this.#acceptSecond(session, header) || this.#mayTakeOver(session, header);
    return isClient ? session : undefined;
  }

  /** Accepts an image as a further publication of the session's client, if it is one. */
  #acceptSecond({ ingress }: ClusterSession, { image }: Header): boolean {
    const isSecond =
      image !== undefined &&
      ingress.hasSourceOf(image) &&
      this.#p.context.acceptSecondPublications &&
      !this.#connectImages.has(image);
    ingress.hasSecondPublication ||= isSecond;
    return isSecond;
  }

  /**
   * Whether another image may send for a session. After a change of leader, the client of a session sends from a new
   * image. Clients learn the new term only from the announcement of the new leader: a sender that uses that term before
   * the announcement was sent is not the client.
   */
  #mayTakeOver(session: ClusterSession, header: Header): boolean {
    const { ingress, hasNewLeaderEventPending } = session;
    const mayTakeOver = !hasNewLeaderEventPending && ingress.takeOver(header);
    if (!mayTakeOver) {
      ingress.refuse(header, this.#p.report);
    }
    return mayTakeOver;
  }
}
