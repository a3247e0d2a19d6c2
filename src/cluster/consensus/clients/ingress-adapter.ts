import type { AtomicBuffer, ErrorHandler } from '../../../agrona/internal.ts';
import {
  ControlledFragmentAction,
  ControlledFragmentAssembler,
  type Header,
  type Subscription,
} from '../../../client/internal.ts';
import { UnknownTemplates } from '../../../protocol/internal.ts';
import { type SbeBuffer, sbeBuffer } from '../../../sbe/mod.ts';
import {
  AdminRequestDecoder,
  AdminRequestType,
  ChallengeResponseDecoder,
  IngressPausedDecoder,
  MessageHeaderDecoder,
  SessionCloseRequestDecoder,
  SessionConnectRequestDecoder,
  SessionKeepAliveDecoder,
  SessionMessageHeaderDecoder,
} from '../../codecs/mod.ts';
import { SESSION_HEADER_LENGTH } from '../../protocol/mod.ts';
import { readBytes, readLooseInteger } from '../member/wire.ts';

const { CONTINUE } = ControlledFragmentAction;
const NO_PAYLOAD = new Uint8Array(0);
const HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
const SCHEMA_ID = SessionMessageHeaderDecoder.SCHEMA_ID;

/** Receives the messages of clients. */
export interface IngressListener {
  /** Called before the messages of a poll. */
  onPoll(): void;
  onSessionConnect(request: {
    readonly correlationId: bigint;
    readonly responseStreamId: number;
    readonly version: number;
    readonly responseChannel: string;
    readonly encodedCredentials: Uint8Array;
    readonly clientInfo: string;
    readonly header: Header;
  }): void;
  /** Returns ABORT to receive the message again. */
  onIngressMessage(
    leadershipTermId: number,
    clusterSessionId: number,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    header: Header,
  ): ControlledFragmentAction;
  /** Called for a message of another schema. Returns undefined when there is no extension to handle it. */
  onExtensionMessage?(
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    header: Header,
  ): ControlledFragmentAction | undefined;
  onSessionClose(leadershipTermId: number, clusterSessionId: number, header: Header): void;
  onSessionKeepAlive(leadershipTermId: number, clusterSessionId: number, header: Header): void;
  onIngressPaused(leadershipTermId: number, clusterSessionId: number, header: Header): void;
  onIngressChallengeResponse(
    correlationId: bigint,
    clusterSessionId: number,
    encodedCredentials: Uint8Array,
    header: Header,
  ): void;
  onAdminRequest(request: {
    readonly leadershipTermId: number;
    readonly clusterSessionId: number;
    readonly correlationId: bigint;
    readonly requestType: AdminRequestType;
    readonly payload: Uint8Array;
    readonly header: Header;
  }): void;
  /** Called when a message is truncated, or does not belong to this protocol. */
  onMalformedIngress(reason: unknown, header: Header): void;
}

/**
 * Reads the messages of clients, from the ingress channel and, if allowed, from IPC. Messages that cannot be decoded
 * are reported to the listener, and dropped. Upstream: `io.aeron.cluster.IngressAdapter`.
 */
export class IngressAdapter {
  readonly #listener: IngressListener;
  readonly #fragmentLimit: number;
  readonly #unknown: UnknownTemplates;
  readonly #header = new MessageHeaderDecoder();
  readonly #connect = new SessionConnectRequestDecoder();
  readonly #challengeResponse = new ChallengeResponseDecoder();
  readonly #adminRequest = new AdminRequestDecoder();
  readonly #udpAssembler: ControlledFragmentAssembler;
  readonly #ipcAssembler: ControlledFragmentAssembler;
  #subscription: Subscription | undefined;
  #ipcSubscription: Subscription | undefined;

  constructor(listener: IngressListener, fragmentLimit: number, report: ErrorHandler) {
    this.#unknown = new UnknownTemplates('CLUSTER_EVENT', 'ingressChannel', report);
    this.#listener = listener;
    this.#fragmentLimit = fragmentLimit;
    this.#udpAssembler = new ControlledFragmentAssembler(this.#onMessage);
    this.#ipcAssembler = new ControlledFragmentAssembler(this.#onMessage);
  }

  connect(subscription: Subscription, ipcSubscription: Subscription | undefined): void {
    this.#subscription = subscription;
    this.#ipcSubscription = ipcSubscription;
  }

  /** Returns the number of fragments that were read. */
  poll(): number {
    this.#listener.onPoll();
    return (
      (this.#subscription?.controlledPoll(this.#udpAssembler.onFragment, this.#fragmentLimit) ?? 0) +
      (this.#ipcSubscription?.controlledPoll(this.#ipcAssembler.onFragment, this.#fragmentLimit) ?? 0)
    );
  }

  freeSessionBuffer(sessionId: number, isIpc: boolean): void {
    (isIpc ? this.#ipcAssembler : this.#udpAssembler).freeSessionBuffer(sessionId);
  }

  /** Closes the subscriptions, which ends the clients' streams. The adapter may be connected again. */
  close(): void {
    const subscriptions = [this.#subscription, this.#ipcSubscription];
    this.#subscription = undefined;
    this.#ipcSubscription = undefined;
    for (const subscription of subscriptions) {
      subscription?.close();
    }
    this.#udpAssembler.clear();
    this.#ipcAssembler.clear();
  }

  /**
   * Decodes a message completely before it calls the listener, so that an error of the listener does not make the
   * message count as malformed.
   */
  readonly #onMessage = (
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    header: Header,
  ): ControlledFragmentAction => {
    const messageHeader = this.#header.wrap(buffer, offset);
    if (length < HEADER_LENGTH || messageHeader.schemaId() !== SCHEMA_ID) {
      const action =
        length < HEADER_LENGTH ? undefined : this.#listener.onExtensionMessage?.(buffer, offset, length, header);
      if (action !== undefined) {
        return action;
      }
      const what = length < HEADER_LENGTH ? `${length} bytes` : `schemaId=${messageHeader.schemaId()}`;
      this.#listener.onMalformedIngress(`expected schemaId=${SCHEMA_ID}, actual: ${what}`, header);
      return CONTINUE;
    }
    if (messageHeader.templateId() === SessionMessageHeaderDecoder.TEMPLATE_ID) {
      if (length < SESSION_HEADER_LENGTH) {
        this.#listener.onMalformedIngress(`session message of ${length} bytes`, header);
        return CONTINUE;
      }
      return this.#listener.onIngressMessage(
        readLooseInteger(buffer, offset + HEADER_LENGTH),
        readLooseInteger(buffer, offset + HEADER_LENGTH + 8),
        buffer,
        offset + SESSION_HEADER_LENGTH,
        length - SESSION_HEADER_LENGTH,
        header,
      );
    }
    let tell: () => void;
    try {
      // The lengths in a client's message cannot be trusted. With this buffer, reading beyond the end of the message
      // throws.
      tell = this.#decodeRequest(sbeBuffer(buffer.u8.subarray(offset, offset + length)), header);
    } catch (error) {
      this.#listener.onMalformedIngress(error, header);
      return CONTINUE;
    }
    tell();
    return CONTINUE;
  };

  /** Returns a function that passes the request to the listener. */
  #decodeRequest(request: SbeBuffer, header: Header): () => void {
    const listener = this.#listener;
    const blockLength = this.#header.blockLength();
    const version = this.#header.version();
    switch (this.#header.templateId()) {
      case SessionConnectRequestDecoder.TEMPLATE_ID: {
        const message = this.#connect.wrap(request, HEADER_LENGTH, blockLength, version);
        const responseChannel = message.responseChannel();
        const encodedCredentials = readBytes(message.encodedCredentialsLength(), (target) =>
          message.getEncodedCredentials(target),
        );
        const connectRequest = {
          correlationId: message.correlationId(),
          responseStreamId: message.responseStreamId(),
          version: message.version(),
          responseChannel,
          encodedCredentials,
          clientInfo: message.clientInfo(),
          header,
        };
        return () => listener.onSessionConnect(connectRequest);
      }
      case SessionCloseRequestDecoder.TEMPLATE_ID: {
        const leadershipTermId = readLooseInteger(request, HEADER_LENGTH);
        const clusterSessionId = readLooseInteger(request, HEADER_LENGTH + 8);
        return () => listener.onSessionClose(leadershipTermId, clusterSessionId, header);
      }
      case SessionKeepAliveDecoder.TEMPLATE_ID: {
        const leadershipTermId = readLooseInteger(request, HEADER_LENGTH);
        const clusterSessionId = readLooseInteger(request, HEADER_LENGTH + 8);
        return () => listener.onSessionKeepAlive(leadershipTermId, clusterSessionId, header);
      }
      case IngressPausedDecoder.TEMPLATE_ID: {
        const leadershipTermId = readLooseInteger(request, HEADER_LENGTH);
        const clusterSessionId = readLooseInteger(request, HEADER_LENGTH + 8);
        return () => listener.onIngressPaused(leadershipTermId, clusterSessionId, header);
      }
      case ChallengeResponseDecoder.TEMPLATE_ID: {
        const message = this.#challengeResponse.wrap(request, HEADER_LENGTH, blockLength, version);
        const correlationId = message.correlationId();
        const clusterSessionId = readLooseInteger(request, HEADER_LENGTH + 8);
        const credentials = readBytes(message.encodedCredentialsLength(), (target) =>
          message.getEncodedCredentials(target),
        );
        return () => listener.onIngressChallengeResponse(correlationId, clusterSessionId, credentials, header);
      }
      case AdminRequestDecoder.TEMPLATE_ID: {
        const message = this.#adminRequest.wrap(request, HEADER_LENGTH, blockLength, version);
        const adminRequest = {
          leadershipTermId: readLooseInteger(request, HEADER_LENGTH),
          clusterSessionId: readLooseInteger(request, HEADER_LENGTH + 8),
          correlationId: message.correlationId(),
          requestType: message.requestType(),
          payload:
            message.requestType() === AdminRequestType.TRANSFER_LEADERSHIP
              ? readBytes(message.payloadLength(), (target) => message.getPayload(target))
              : NO_PAYLOAD,
          header,
        };
        return () => listener.onAdminRequest(adminRequest);
      }
      default:
        return () => this.#unknown.onMessage(this.#header.templateId(), header.image?.sourceIdentity);
    }
  }
}
