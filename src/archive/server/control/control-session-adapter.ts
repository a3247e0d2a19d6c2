import { type AuthorisationService, type ErrorHandler, SemanticVersion } from '../../../agrona/internal.ts';
import { FragmentAssembler, type Header, type Image, type Subscription } from '../../../client/internal.ts';
import type { ArchiveEventLog } from '../../../events/mod.ts';
import { UnknownTemplates } from '../../../protocol/internal.ts';
import { type SbeBuffer, sbeBuffer } from '../../../sbe/mod.ts';
import { ArchiveError, ArchiveErrorCode } from '../../client/mod.ts';
import {
  AuthConnectRequestDecoder,
  ChallengeResponseDecoder,
  CloseSessionRequestDecoder,
  ConnectRequestDecoder,
  MessageHeaderDecoder,
} from '../../codecs/mod.ts';
import {
  archiveEvent,
  type ControlSession,
  MAKES_ROOM_MESSAGE,
  REQUEST_IMAGE_NOT_AVAILABLE_MESSAGE,
  SESSION_CLOSED_MESSAGE,
} from '../sessions/control-session.ts';
import { logMessage } from '../sessions/message-events.ts';
import { readInteger, type WireInteger } from '../wire-integer.ts';
import { type ControlRequests, readBytes } from './control-requests.ts';

const FRAGMENT_LIMIT = 10;
const { ENCODED_LENGTH: HEADER_LENGTH } = MessageHeaderDecoder;
const { SCHEMA_ID } = AuthConnectRequestDecoder;

/** A client's request for a control session. */
export interface ConnectRequest {
  readonly image: Image;
  readonly correlationId: WireInteger;
  readonly responseChannel: string;
  readonly responseStreamId: number;
  /** Version of the client's protocol. */
  readonly version: number;
  readonly encodedCredentials: Uint8Array;
  readonly clientInfo: string;
  /** False for clients that send `ConnectRequest`. The Go port exits when its driver reports a rejected stream. */
  readonly knowsRejections: boolean;
}

/** The parts of the archive that the adapter uses. */
export interface ControlSessionAdapterOptions {
  readonly controlSubscription: Subscription | undefined;
  readonly localControlSubscription: Subscription;
  readonly requests: ControlRequests;
  readonly authorisationService: AuthorisationService;
  readonly errorHandler: ErrorHandler;
  readonly eventLog: ArchiveEventLog | undefined;
  readonly connect: (request: ConnectRequest) => ControlSession;
}

/**
 * Receives the messages of clients, finds their control session, checks that the session is authorised, and carries the
 * request out. A session accepts messages only from the image through which it was opened. Messages that cannot be
 * decoded are reported and ignored. Upstream: `ControlSessionAdapter`.
 */
export class ControlSessionAdapter {
  private readonly options: ControlSessionAdapterOptions;
  private readonly sessions = new Map<WireInteger, ControlSession>();
  private readonly header = new MessageHeaderDecoder();
  private readonly unknownTemplates: UnknownTemplates;
  private readonly challengeResponse = new ChallengeResponseDecoder();
  private readonly controlAssembler = new FragmentAssembler((...fragment) => this.onFragment(...fragment));
  private readonly localControlAssembler = new FragmentAssembler((...fragment) => this.onFragment(...fragment));

  constructor(options: ControlSessionAdapterOptions) {
    this.options = options;
    this.unknownTemplates = new UnknownTemplates('ARCHIVE_EVENT', 'controlChannel', options.errorHandler);
  }

  poll(): number {
    const { controlSubscription, localControlSubscription } = this.options;
    return (
      (controlSubscription?.poll(this.controlAssembler.onFragment, FRAGMENT_LIMIT) ?? 0) +
      localControlSubscription.poll(this.localControlAssembler.onFragment, FRAGMENT_LIMIT)
    );
  }

  /** Closes the sessions whose requests came through the image. */
  onUnavailableImage(image: Image): void {
    const { channel, streamId } = image.subscription;
    const assembler =
      image.subscription === this.options.localControlSubscription ? this.localControlAssembler : this.controlAssembler;
    assembler.freeSessionBuffer(image.sessionId);
    for (const session of this.sessions.values()) {
      if (session.image === image) {
        session.abort(
          `${REQUEST_IMAGE_NOT_AVAILABLE_MESSAGE} : controlSessionId=${session.sessionId} ` +
            `image.correlationId=${image.correlationId} sessionId=${image.sessionId} streamId=${streamId} channel=${channel}`,
        );
      }
    }
  }

  /**
   * Closes a session whose client has not been authenticated yet, to make room for another: the one that has waited
   * longest, of the host that has most of them. Returns false when there is none.
   */
  makeRoom(): boolean {
    const waiting = [...this.sessions.values()].filter(({ isWaiting }) => isWaiting);
    const counts = new Map<string, number>();
    for (const { host } of waiting) {
      counts.set(host, (counts.get(host) ?? 0) + 1);
    }
    const most = Math.max(0, ...counts.values());
    const session = waiting.find(({ host }) => counts.get(host) === most);
    session?.abort(MAKES_ROOM_MESSAGE);
    return session !== undefined;
  }

  removeSession(session: ControlSession): void {
    this.sessions.delete(session.sessionId);
  }

  private readonly onFragment = (buffer: SbeBuffer, offset: number, length: number, header: Header): void => {
    try {
      // Lengths in the message cannot be trusted: with this buffer, reading beyond the end of the message throws.
      this.onMessage(sbeBuffer(buffer.u8.subarray(offset, offset + length)), header.image!);
    } catch (error) {
      this.options.errorHandler(error);
    }
  };

  private onMessage(message: SbeBuffer, image: Image): void {
    const { header } = this;
    header.wrap(message, 0);
    if (header.schemaId() !== SCHEMA_ID) {
      throw new ArchiveError(`expected schemaId=${SCHEMA_ID}, actual=${header.schemaId()}`);
    }
    const templateId = header.templateId();
    const { eventLog } = this.options;
    if (eventLog !== undefined) {
      logMessage(eventLog, message, 0);
    }
    switch (templateId) {
      case AuthConnectRequestDecoder.TEMPLATE_ID:
        this.onConnect(this.wrap(new AuthConnectRequestDecoder(), message), message, image);
        break;
      case ConnectRequestDecoder.TEMPLATE_ID:
        this.onConnect(this.wrap(new ConnectRequestDecoder(), message), message, image);
        break;
      case CloseSessionRequestDecoder.TEMPLATE_ID:
        this.onClose(message, image);
        break;
      case ChallengeResponseDecoder.TEMPLATE_ID:
        this.onChallengeResponse(message, image);
        break;
      default:
        this.onRequest(templateId, message, image);
    }
  }

  /** The authenticator decides about both kinds of request. For the one without credentials, it gets empty ones. */
  private onConnect(
    request: AuthConnectRequestDecoder | ConnectRequestDecoder,
    message: SbeBuffer,
    image: Image,
  ): void {
    const correlationId = readInteger(message, HEADER_LENGTH);
    const responseStreamId = request.responseStreamId();
    const version = request.version();
    const responseChannel = request.responseChannel();
    const hasCredentials = request instanceof AuthConnectRequestDecoder;
    const encodedCredentials = hasCredentials
      ? readBytes(message, request.encodedCredentialsLength(), (target) => request.getEncodedCredentials(target))
      : new Uint8Array(0);
    const clientInfo = hasCredentials ? request.clientInfo() : '';
    const session = this.options.connect({
      image,
      correlationId,
      responseChannel,
      responseStreamId,
      version,
      encodedCredentials,
      clientInfo,
      knowsRejections: hasCredentials,
    });
    this.sessions.set(session.sessionId, session);
  }

  private onClose(message: SbeBuffer, image: Image): void {
    const session = this.sessions.get(readInteger(message, HEADER_LENGTH));
    if (session?.image === image) {
      session.abort(SESSION_CLOSED_MESSAGE);
    }
  }

  private onChallengeResponse(message: SbeBuffer, image: Image): void {
    const response = this.wrap(this.challengeResponse, message);
    const session = this.sessions.get(readInteger(message, HEADER_LENGTH));
    if (session?.image === image) {
      const correlationId = readInteger(message, HEADER_LENGTH + 8);
      const encodedCredentials = readBytes(message, response.encodedCredentialsLength(), (target) =>
        response.getEncodedCredentials(target),
      );
      session.onChallengeResponse(correlationId, encodedCredentials);
    }
  }

  private onRequest(templateId: number, message: SbeBuffer, image: Image): void {
    const request = this.options.requests.decode(templateId, this.header, message, image);
    if (request === undefined) {
      this.unknownTemplates.onMessage(templateId, image.sourceIdentity);
      return;
    }
    const { controlSessionId, correlationId, delegate } = request;
    const session = delegate ?? this.authorisedSession(templateId, controlSessionId, correlationId, image);
    if (session?.tryActivate() !== true) {
      return;
    }
    try {
      request.act(session);
    } catch (error) {
      // An ArchiveError concerns only the client; any other error concerns the operator as well.
      if (error instanceof ArchiveError) {
        session.sendError(correlationId, error.message, error.errorCode);
      } else {
        this.options.errorHandler(error);
        session.sendError(correlationId, (error as Error).message);
      }
    }
  }

  private authorisedSession(
    templateId: number,
    controlSessionId: WireInteger,
    correlationId: WireInteger,
    image: Image,
  ): ControlSession | undefined {
    const { authorisationService, errorHandler } = this.options;
    const session = this.sessions.get(controlSessionId);
    if (session === undefined) {
      errorHandler(
        archiveEvent(
          `control request for unknown session: controlSessionId=${controlSessionId} templateId=${templateId}`,
        ),
      );
      return undefined;
    }
    const isOwn = session.image === image;
    if (isOwn && authorisationService.isAuthorised(SCHEMA_ID, templateId, undefined, session.encodedPrincipal)) {
      return session;
    }
    errorHandler(
      archiveEvent(
        `unauthorised archive action=${templateId} controlSessionId=${controlSessionId} source=${image.sourceIdentity}`,
      ),
    );
    if (isOwn) {
      session.sendError(correlationId, 'unauthorised action', ArchiveErrorCode.UNAUTHORISED_ACTION);
    }
    return undefined;
  }

  private wrap<D extends { wrap(buffer: SbeBuffer, offset: number, blockLength: number, version: number): D }>(
    decoder: D,
    message: SbeBuffer,
  ): D {
    return decoder.wrap(message, HEADER_LENGTH, this.header.blockLength(), this.header.version());
  }
}

/** Returns the reason why a client of this version is refused; undefined when it is compatible. */
export function versionComplaint(version: number, archiveVersion: number): string | undefined {
  return SemanticVersion.major(version) === SemanticVersion.major(archiveVersion)
    ? undefined
    : `invalid client version ${SemanticVersion.format(version)}, archive is ${SemanticVersion.format(archiveVersion)}`;
}
