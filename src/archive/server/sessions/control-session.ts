import {
  AeronEvent,
  type Authenticator,
  CountersDescriptor,
  type EpochClock,
  type ErrorHandler,
  type SessionProxy,
} from '../../../agrona/internal.ts';
import {
  type Aeron,
  type Counter,
  type ExclusivePublication,
  type Image,
  RegistrationError,
  type Subscription,
} from '../../../client/internal.ts';
import type { ArchiveEventLog } from '../../../events/mod.ts';
import type { NameLimit } from '../../../protocol/internal.ts';
import { ArchiveErrorCode } from '../../client/mod.ts';
import { ControlResponseCode, type RecordingSignal } from '../../codecs/mod.ts';
import type { CatalogEntry } from '../catalog/catalog-entry.ts';
import type { WireInteger } from '../wire-integer.ts';
import type { ControlResponseProxy, SendFailure } from './control-response-proxy.ts';
import type { Session } from './session.ts';

export const SESSION_CLOSED_MESSAGE = 'session closed';
export const REQUEST_IMAGE_NOT_AVAILABLE_MESSAGE = 'control request publication image unavailable';
export const MAKES_ROOM_MESSAGE = 'closed to make room for another client';
const RESPONSE_NOT_CONNECTED_MESSAGE = 'control response publication is not connected';
const SESSION_REJECTED_MESSAGE = 'authentication rejected';
const RESEND_INTERVAL_MS = 200;
/** Maximum number of responses that wait for a client. A client that exceeds it is dropped before its timeout. */
const MAX_QUEUED_RESPONSES = 8 * 1024;

/** The states of a control session, from INIT to ACTIVE or REJECTED. DONE may follow any of them. */
export type ControlSessionState =
  /** Its publication and its counter are being added. */
  | 'INIT'
  /** Waiting for the client to subscribe to the publication. */
  | 'CONNECTING'
  /** Waiting for the authenticator's decision. */
  | 'CONNECTED'
  /** Waiting for the client's response to a challenge. */
  | 'CHALLENGED'
  /** The client was authenticated. The archive repeats this message until the client sends a request. */
  | 'AUTHENTICATED'
  | 'ACTIVE'
  /** The authenticator has rejected the client. The archive repeats this message until the timeout. */
  | 'REJECTED'
  | 'DONE';

/** The services that the control sessions of an archive share. */
export interface ControlSessionContext {
  readonly aeron: Aeron;
  readonly clock: EpochClock;
  readonly errorHandler: ErrorHandler;
  readonly authenticator: Authenticator;
  readonly controlResponseProxy: ControlResponseProxy;
  readonly nameLimit: NameLimit;
  readonly connectTimeoutMs: number;
  readonly sessionLivenessCheckIntervalMs: number;
  readonly eventLog?: ArchiveEventLog | undefined;
}

/** The parameters with which a client has connected. */
export interface ControlSessionParameters {
  readonly sessionId: number;
  readonly correlationId: WireInteger;
  /** The image of the client's requests. Messages from other images are ignored. */
  readonly image: Image;
  readonly responseChannel: string;
  readonly responseStreamId: number;
  /** Registration id of the counter that shows the session. */
  readonly counterRegistrationId: number;
  /** The reason why the client's protocol version is refused; undefined when it is compatible. */
  readonly invalidVersionMessage: string | undefined;
  readonly onClose: (session: ControlSession, terminationReason: string | undefined) => void;
}

/**
 * The session of one client: authenticates it and sends it responses and signals in the order in which they arise, and
 * queues those that are back-pressured. A client that receives nothing for `connectTimeoutNs` is dropped; a ping every
 * `sessionLivenessCheckIntervalNs` detects this when there is nothing else to send. Upstream: `ControlSession`.
 */
export class ControlSession implements Session, SessionProxy {
  readonly sessionId: number;
  readonly image: Image;
  private readonly context: ControlSessionContext;
  private readonly parameters: ControlSessionParameters;
  /** Responses waiting to be sent. Each function returns whether it sent its response. */
  private readonly responseQueue: Array<() => boolean> = [];
  private currentState: ControlSessionState = 'INIT';
  private correlationId: WireInteger;
  private publicationRegistrationId: number | undefined;
  private publication: ExclusivePublication | undefined;
  private counter: Counter | undefined;
  private principal: Uint8Array | undefined;
  private abortReason: string | undefined;
  /** The time by which something must be sent; undefined while nothing is waiting. */
  private activityDeadlineMs: number | undefined;
  private livenessCheckDeadlineMs: number;
  private resendDeadlineMs = 0;
  private listing: Session | undefined;

  constructor(context: ControlSessionContext, parameters: ControlSessionParameters) {
    const nowMs = context.clock.epochTimeMs();
    this.context = context;
    this.parameters = parameters;
    this.sessionId = parameters.sessionId;
    this.image = parameters.image;
    this.correlationId = parameters.correlationId;
    this.activityDeadlineMs = nowMs + context.connectTimeoutMs;
    this.livenessCheckDeadlineMs = nowMs + context.sessionLivenessCheckIntervalMs;
  }

  /** Address of the client without its port, since one host may use many ports. */
  get host(): string {
    return this.image.sourceIdentity.replace(/:\d+$/, '');
  }

  get state(): ControlSessionState {
    return this.currentState;
  }

  get isDone(): boolean {
    return this.currentState === 'DONE';
  }

  get isResting(): boolean {
    return this.currentState === 'ACTIVE' && this.responseQueue.length === 0;
  }

  /** Whether the client has not been authenticated yet. It may never be. */
  get isWaiting(): boolean {
    return this.currentState !== 'AUTHENTICATED' && this.currentState !== 'ACTIVE' && this.currentState !== 'DONE';
  }

  /** The principal that the authenticator assigned to the client. */
  get encodedPrincipal(): Uint8Array | undefined {
    return this.principal;
  }

  get hasActiveListing(): boolean {
    return this.listing !== undefined;
  }

  /** The active listing. There is at most one; its descriptors are sent between other responses. */
  set activeListing(listing: Session | undefined) {
    this.listing = listing;
  }

  abort(reason: string): void {
    if (!this.isDone) {
      this.abortReason = reason;
      this.moveTo('DONE', reason);
      this.listing?.abort(reason);
    }
  }

  close(): void {
    const { aeron } = this.context;
    if (this.publication !== undefined) {
      this.publication.revoke();
    } else if (this.publicationRegistrationId !== undefined) {
      aeron.asyncRemovePublication(this.publicationRegistrationId);
    }
    if (this.counter !== undefined) {
      this.counter.close();
    } else {
      aeron.asyncRemoveCounter(this.parameters.counterRegistrationId);
    }
    this.parameters.onClose(this, this.terminationReason());
  }

  doWork(): number {
    const nowMs = this.context.clock.epochTimeMs();
    if (this.activityDeadlineMs !== undefined && nowMs > this.activityDeadlineMs) {
      this.abort(
        this.currentState === 'ACTIVE'
          ? `failed to send response for more than connectTimeoutMs=${this.context.connectTimeoutMs}`
          : `failed to establish initial connection: state=${this.currentState}`,
      );
    }
    try {
      return this.step(nowMs);
    } catch (error) {
      this.abort(`failed with exception: ${(error as Error).message}`);
      throw error;
    }
  }

  /** Passes the client's response to a challenge to the authenticator. */
  onChallengeResponse(correlationId: WireInteger, encodedCredentials: Uint8Array): void {
    if (this.currentState === 'CHALLENGED') {
      this.correlationId = correlationId;
      this.context.authenticator.onChallengeResponse(
        this.sessionId,
        encodedCredentials,
        this.context.clock.epochTimeMs(),
      );
    }
  }

  /**
   * Marks the session ACTIVE when an authenticated client sends its first request. Returns whether the session may send
   * requests.
   */
  tryActivate(): boolean {
    if (this.currentState === 'AUTHENTICATED' && this.parameters.invalidVersionMessage === undefined) {
      this.moveTo('ACTIVE', 'active');
    }
    return this.currentState === 'ACTIVE';
  }

  challenge(encodedChallenge: Uint8Array): boolean {
    const isSent = this.settle((publication) =>
      this.context.controlResponseProxy.sendChallenge(
        publication,
        this.sessionId,
        this.correlationId,
        encodedChallenge,
      ),
    );
    if (isSent) {
      this.moveTo('CHALLENGED', 'challenged');
    }
    return isSent;
  }

  authenticate(encodedPrincipal: Uint8Array): boolean {
    const isSent = this.trySendResponse(this.correlationId, this.sessionId, ControlResponseCode.OK, '');
    if (isSent) {
      this.principal = encodedPrincipal.slice();
      this.activityDeadlineMs = undefined;
      this.moveTo('AUTHENTICATED', 'authenticated');
    }
    return isSent;
  }

  reject(): void {
    this.moveTo('REJECTED', SESSION_REJECTED_MESSAGE);
  }

  sendOk(correlationId: WireInteger, relevantId: number | bigint = 0): void {
    this.sendResponse(correlationId, relevantId, ControlResponseCode.OK, '');
  }

  sendError(correlationId: WireInteger, message: string, errorCode: number = ArchiveErrorCode.GENERIC): void {
    this.sendResponse(correlationId, errorCode, ControlResponseCode.ERROR, message);
  }

  sendRecordingUnknown(correlationId: WireInteger, recordingId: WireInteger): void {
    this.sendResponse(correlationId, recordingId, ControlResponseCode.RECORDING_UNKNOWN, '');
  }

  sendSubscriptionUnknown(correlationId: WireInteger): void {
    this.sendResponse(correlationId, 0, ControlResponseCode.SUBSCRIPTION_UNKNOWN, '');
  }

  sendSignal(
    correlationId: WireInteger,
    recordingId: number,
    subscriptionId: number,
    position: number,
    signal: RecordingSignal,
  ): void {
    const { controlResponseProxy } = this.context;
    this.sendOrQueue(() => {
      const { publication } = this;
      return (
        publication !== undefined &&
        controlResponseProxy.sendSignal(
          publication,
          this.sessionId,
          correlationId,
          recordingId,
          subscriptionId,
          position,
          signal,
        )
      );
    });
  }

  /** Sends the descriptor of a recording. Returns false when the listing should try again. */
  sendDescriptor(correlationId: WireInteger, entry: CatalogEntry): boolean {
    return this.sendNow((publication) =>
      this.context.controlResponseProxy.sendDescriptor(publication, this.sessionId, correlationId, entry),
    );
  }

  /** Sends the descriptor of a subscription. Returns false when the listing should try again. */
  sendSubscriptionDescriptor(correlationId: WireInteger, subscription: Subscription): boolean {
    return this.sendNow((publication) =>
      this.context.controlResponseProxy.sendSubscriptionDescriptor(
        publication,
        this.sessionId,
        correlationId,
        subscription,
      ),
    );
  }

  private sendResponse(
    correlationId: WireInteger,
    relevantId: number | bigint,
    code: ControlResponseCode,
    errorMessage: string,
  ): void {
    this.sendOrQueue(() => this.trySendResponse(correlationId, relevantId, code, errorMessage));
  }

  /** Keeps responses in order: a new one is queued when others are already waiting. */
  private sendOrQueue(send: () => boolean): void {
    if (this.isDone) {
      return;
    }
    if (this.responseQueue.length === 0 && send()) {
      this.activityDeadlineMs = undefined;
      return;
    }
    this.startActivityDeadline();
    if (this.responseQueue.push(send) > MAX_QUEUED_RESPONSES) {
      this.abort(`more than ${MAX_QUEUED_RESPONSES} responses are waiting for the client`);
    }
  }

  private sendNow(send: (publication: ExclusivePublication) => boolean | SendFailure): boolean {
    const isSent = this.settle(send);
    if (isSent) {
      this.activityDeadlineMs = undefined;
    } else {
      this.startActivityDeadline();
    }
    return isSent;
  }

  private trySendResponse(
    correlationId: WireInteger,
    relevantId: number | bigint,
    code: ControlResponseCode,
    errorMessage: string,
  ): boolean {
    return this.settle((publication) =>
      this.context.controlResponseProxy.sendResponse(
        publication,
        this.sessionId,
        correlationId,
        relevantId,
        code,
        errorMessage,
      ),
    );
  }

  /** Returns whether the message was sent. When it can never be, the session is aborted. */
  private settle(send: (publication: ExclusivePublication) => boolean | SendFailure): boolean {
    const result = this.publication === undefined ? false : send(this.publication);
    if (typeof result === 'boolean') {
      return result;
    }
    this.abort(
      result === 'not connected' ? RESPONSE_NOT_CONNECTED_MESSAGE : `control response publication is ${result}`,
    );
    return false;
  }

  private step(nowMs: number): number {
    switch (this.currentState) {
      case 'INIT':
        return this.init(nowMs);
      case 'CONNECTING':
        return this.awaitConnection();
      case 'CONNECTED':
        return this.askAuthenticator(nowMs);
      case 'CHALLENGED':
        this.context.authenticator.onChallengedSession(this, nowMs);
        return 1;
      case 'AUTHENTICATED':
        return this.repeat(nowMs, () => {
          if (this.trySendResponse(this.correlationId, this.sessionId, ControlResponseCode.OK, '')) {
            this.activityDeadlineMs = undefined;
          }
        });
      case 'ACTIVE':
        return this.checkLiveness(nowMs) + this.sendQueued();
      case 'REJECTED':
        return this.repeat(nowMs, () => {
          this.trySendResponse(
            this.correlationId,
            ArchiveErrorCode.AUTHENTICATION_REJECTED,
            ControlResponseCode.ERROR,
            SESSION_REJECTED_MESSAGE,
          );
        });
      case 'DONE':
        return 0;
    }
  }

  private moveTo(newState: ControlSessionState, reason: string): void {
    const { currentState: oldState, sessionId: controlSessionId } = this;
    this.context.eventLog?.log('CONTROL_SESSION_STATE_CHANGE', { oldState, newState, controlSessionId, reason });
    this.currentState = newState;
  }

  private init(nowMs: number): number {
    this.publication ??= this.addPublication();
    this.counter ??= this.context.aeron.getCounter(this.parameters.counterRegistrationId);
    if (this.publication === undefined || this.counter === undefined) {
      return 0;
    }
    const { valuesBuffer } = this.context.aeron.countersReader;
    valuesBuffer.putInt64Release(
      CountersDescriptor.counterOffset(this.counter.id) + CountersDescriptor.REFERENCE_ID_OFFSET,
      this.publication.registrationId,
    );
    this.counter.setRelease(this.sessionId);
    this.activityDeadlineMs = nowMs + this.context.connectTimeoutMs;
    this.moveTo('CONNECTING', 'connecting');
    return 1;
  }

  private addPublication(): ExclusivePublication | undefined {
    const { aeron, nameLimit } = this.context;
    const { responseChannel } = this.parameters;
    if (this.publicationRegistrationId === undefined && !nameLimit.isAdmitted(this, responseChannel, this.host)) {
      return undefined;
    }
    this.publicationRegistrationId ??= aeron.asyncAddExclusivePublication(
      responseChannel,
      this.parameters.responseStreamId,
    );
    try {
      const publication = aeron.getExclusivePublication(this.publicationRegistrationId);
      if (publication !== undefined) {
        this.publicationRegistrationId = undefined;
        nameLimit.settle(this);
      }
      return publication;
    } catch (error) {
      this.publicationRegistrationId = undefined;
      nameLimit.settle(this);
      if (!(error instanceof RegistrationError && error.isTemporary)) {
        throw error;
      }
      return undefined;
    }
  }

  private awaitConnection(): number {
    if (!this.publication!.isConnected) {
      return 0;
    }
    this.moveTo('CONNECTED', 'connected');
    return 1;
  }

  private askAuthenticator(nowMs: number): number {
    const { invalidVersionMessage } = this.parameters;
    return this.repeat(nowMs, () => {
      if (invalidVersionMessage === undefined) {
        this.context.authenticator.onConnectedSession(this, nowMs);
      } else {
        this.trySendResponse(this.correlationId, this.sessionId, ControlResponseCode.ERROR, invalidVersionMessage);
      }
    });
  }

  private repeat(nowMs: number, action: () => void): number {
    if (nowMs <= this.resendDeadlineMs) {
      return 0;
    }
    this.resendDeadlineMs = nowMs + RESEND_INTERVAL_MS;
    action();
    return 1;
  }

  private checkLiveness(nowMs: number): number {
    if (nowMs <= this.livenessCheckDeadlineMs) {
      return 0;
    }
    this.livenessCheckDeadlineMs = nowMs + this.context.sessionLivenessCheckIntervalMs;
    if (this.context.controlResponseProxy.sendPing(this.publication!, this.sessionId)) {
      this.activityDeadlineMs = undefined;
    } else {
      this.startActivityDeadline();
    }
    return 1;
  }

  private sendQueued(): number {
    if (!this.publication!.isConnected) {
      this.abort(RESPONSE_NOT_CONNECTED_MESSAGE);
      return 1;
    }
    let sent = 0;
    while (sent < this.responseQueue.length && this.responseQueue[sent]!()) {
      sent++;
    }
    if (sent > 0) {
      this.responseQueue.splice(0, sent);
      this.activityDeadlineMs = undefined;
    }
    if (this.responseQueue.length > 0) {
      this.startActivityDeadline();
    }
    return sent;
  }

  private startActivityDeadline(): void {
    this.activityDeadlineMs ??= this.context.clock.epochTimeMs() + this.context.connectTimeoutMs;
  }

  /** Returns the reason why the archive closed the session; undefined when the client did. */
  private terminationReason(): string | undefined {
    const reason = this.abortReason;
    return reason === undefined ||
      reason === SESSION_CLOSED_MESSAGE ||
      reason === RESPONSE_NOT_CONNECTED_MESSAGE ||
      reason === MAKES_ROOM_MESSAGE ||
      reason.startsWith(REQUEST_IMAGE_NOT_AVAILABLE_MESSAGE)
      ? undefined
      : reason;
  }

  toString(): string {
    const { responseChannel, responseStreamId } = this.parameters;
    return `controlSessionId=${this.sessionId} (controlResponseStreamId=${responseStreamId} controlResponseChannel=${responseChannel})`;
  }
}

/** An event that the operator should know about although the archive is working properly. Upstream: `ArchiveEvent`. */
export function archiveEvent(message: string): AeronEvent {
  return new AeronEvent('ARCHIVE_EVENT', message);
}
