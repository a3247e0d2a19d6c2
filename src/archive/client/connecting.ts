import {
  formatDuration,
  NULL_VALUE,
  type Procedure,
  SemanticVersion,
  until,
  untilTrue,
  within,
} from '../../agrona/internal.ts';
import { Adding, type Aeron, type ExclusivePublication, type Subscription } from '../../client/internal.ts';
import { ChannelUri, VERSION_INFO } from '../../protocol/internal.ts';
import { ControlResponseCode } from '../codecs/mod.ts';
import { ArchiveProxy } from './archive-proxy.ts';
import type { AeronArchiveContext } from './context.ts';
import { ControlResponsePoller } from './control-response-poller.ts';
import { ArchiveError, ArchiveTimeoutError } from './errors.ts';

/** The version of the control protocol of this client. */
export const PROTOCOL_SEMANTIC_VERSION = SemanticVersion.compose(1, 12, 0);
/** The first version in which an archive has an id. */
const PROTOCOL_VERSION_WITH_ARCHIVE_ID = SemanticVersion.compose(1, 11, 0);

/** The steps of opening a connection. Upstream: `AeronArchive.AsyncConnect.State`. */
export const AsyncConnectState = {
  AWAIT_SESSION_ID: 'AWAIT_SESSION_ID',
  AWAIT_SUBSCRIPTION: 'AWAIT_SUBSCRIPTION',
  ADD_PUBLICATION: 'ADD_PUBLICATION',
  AWAIT_PUBLICATION_CONNECTED: 'AWAIT_PUBLICATION_CONNECTED',
  SEND_CONNECT_REQUEST: 'SEND_CONNECT_REQUEST',
  AWAIT_SUBSCRIPTION_CONNECTED: 'AWAIT_SUBSCRIPTION_CONNECTED',
  AWAIT_CONNECT_RESPONSE: 'AWAIT_CONNECT_RESPONSE',
  SEND_ARCHIVE_ID_REQUEST: 'SEND_ARCHIVE_ID_REQUEST',
  AWAIT_ARCHIVE_ID_RESPONSE: 'AWAIT_ARCHIVE_ID_RESPONSE',
  SEND_CHALLENGE_RESPONSE: 'SEND_CHALLENGE_RESPONSE',
  AWAIT_CHALLENGE_RESPONSE: 'AWAIT_CHALLENGE_RESPONSE',
  DONE: 'DONE',
} as const;
export type AsyncConnectState = (typeof AsyncConnectState)[keyof typeof AsyncConnectState];

/** The parts of an open connection. */
export interface Connection {
  readonly context: AeronArchiveContext;
  readonly proxy: ArchiveProxy;
  readonly poller: ControlResponsePoller;
  readonly controlSessionId: number;
  /** The id of the archive; undefined for old archives, which have none. */
  readonly archiveId: bigint | undefined;
}

/**
 * Opens a control session:
 *
 *     driver:   publication for the requests, subscription with the same session id for the answers
 *               (if the archive answers on a response channel, the subscription comes first)
 *     archive:  connect request ─▶ [ ◀─ challenge ─▶ challenge response ] ◀─ OK, protocol version
 *               archive id request ─▶ ◀─ OK, archive id                      (since version 1.11)
 *               keep-alive ─▶
 */
export class Connecting {
  state: AsyncConnectState = AsyncConnectState.AWAIT_SESSION_ID;
  readonly #context: AeronArchiveContext;
  readonly #aeron: Aeron;
  readonly #onDisconnected: () => void;
  #requestChannel: string;
  #responseChannel: string;
  #correlationId = NULL_VALUE;

  constructor(context: AeronArchiveContext, onDisconnected: () => void) {
    this.#context = context;
    this.#aeron = context.aeron;
    this.#onDisconnected = onDisconnected;
    this.#requestChannel = context.controlRequestChannel;
    this.#responseChannel = context.controlResponseChannel;
  }

  /**
   * Opens the connection. If that fails or is cancelled, the publication and the subscription are closed.
   * @throws ArchiveTimeoutError after `messageTimeoutNs`
   */
  connect(): Procedure<Connection> {
    const { messageTimeoutNs, platform } = this.#context;
    const deadlineNs = platform.clock.nanoTime() + messageTimeoutNs;
    return within(
      this.#connect(),
      () => platform.clock.nanoTime() - deadlineNs > 0,
      () =>
        new ArchiveTimeoutError(
          `no connection to an archive within ${formatDuration(messageTimeoutNs)} (messageTimeoutNs): step=${this.state} ` +
            `request channel=${this.#requestChannel} response channel=${this.#responseChannel}`,
        ),
    );
  }

  *#connect(): Procedure<Connection> {
    let subscription: Subscription | undefined;
    let publication: ExclusivePublication | undefined;
    let isDone = false;
    try {
      if (!ChannelUri.parse(this.#responseChannel).hasControlModeResponse) {
        publication = yield* this.#agreeOnSessionId();
      }
      subscription = yield* this.#addSubscription();
      this.state = AsyncConnectState.ADD_PUBLICATION;
      publication ??= yield* this.#addPublication();
      const poller = new ControlResponsePoller(subscription);
      const proxy = new ArchiveProxy(publication, this.#context.messageRetryAttempts);
      yield* this.#sendConnectRequest(proxy, poller);
      const connection = yield* this.#openSession(proxy, poller);
      isDone = true;
      this.state = AsyncConnectState.DONE;
      return connection;
    } finally {
      if (!isDone) {
        publication?.close();
        subscription?.close();
      }
    }
  }

  /**
   * Lets the driver choose the session id by adding the publication. Upstream asks for one, but all clients of the driver
   * get that answer, and the Go port exits because it does not know it.
   */
  *#agreeOnSessionId(): Procedure<ExclusivePublication> {
    const uri = ChannelUri.parse(this.#requestChannel);
    uri.remove('session-id');
    this.#requestChannel = uri.toString();
    const publication = yield* this.#addPublication();
    const { sessionId } = publication;
    this.#requestChannel = ChannelUri.addSessionId(this.#requestChannel, sessionId);
    this.#responseChannel = ChannelUri.addSessionId(this.#responseChannel, sessionId);
    return publication;
  }

  *#addSubscription(): Procedure<Subscription> {
    this.state = AsyncConnectState.AWAIT_SUBSCRIPTION;
    const subscription = yield* Adding.patiently(() =>
      Adding.subscription(
        this.#aeron,
        this.#responseChannel,
        this.#context.controlResponseStreamId,
        () => {},
        () => this.#onDisconnected(),
      ),
    );
    const uri = ChannelUri.parse(this.#responseChannel);
    if (uri.hasControlModeResponse) {
      const requestUri = ChannelUri.parse(this.#requestChannel);
      requestUri.put('response-correlation-id', String(subscription.registrationId));
      this.#requestChannel = requestUri.toString();
    }
    return subscription;
  }

  #addPublication(): Procedure<ExclusivePublication> {
    return Adding.patiently(() =>
      Adding.exclusivePublication(this.#aeron, this.#requestChannel, this.#context.controlRequestStreamId),
    );
  }

  *#sendConnectRequest(proxy: ArchiveProxy, poller: ControlResponsePoller): Procedure<void> {
    const { subscription } = poller;
    const { credentialsSupplier, clientName, controlResponseStreamId } = this.#context;
    this.state = AsyncConnectState.AWAIT_PUBLICATION_CONNECTED;
    yield* untilTrue(() => proxy.publication.isConnected);

    this.state = AsyncConnectState.SEND_CONNECT_REQUEST;
    const responseChannel = yield* until(() => subscription.tryResolveChannelEndpointPort());
    const encodedCredentials = credentialsSupplier.encodedCredentials();
    const clientInfo = `name=${clientName} ${VERSION_INFO}`;
    this.#correlationId = this.#aeron.nextCorrelationId();
    yield* untilTrue(() =>
      proxy.tryConnect(
        responseChannel,
        controlResponseStreamId,
        PROTOCOL_SEMANTIC_VERSION,
        encodedCredentials,
        clientInfo,
        this.#correlationId,
      ),
    );

    this.state = AsyncConnectState.AWAIT_SUBSCRIPTION_CONNECTED;
    yield* untilTrue(() => subscription.isConnected);
  }

  *#openSession(proxy: ArchiveProxy, poller: ControlResponsePoller): Procedure<Connection> {
    this.state = AsyncConnectState.AWAIT_CONNECT_RESPONSE;
    yield* this.#awaitResponse(poller);
    const { controlSessionId } = poller;
    let isOpen = false;
    try {
      if (poller.encodedChallenge !== undefined) {
        yield* this.#answerChallenge(proxy, poller, controlSessionId, poller.encodedChallenge);
      }
      this.#checkCode(poller);
      const archiveId =
        poller.version < PROTOCOL_VERSION_WITH_ARCHIVE_ID
          ? undefined
          : yield* this.#askArchiveId(proxy, poller, controlSessionId);
      if (!proxy.keepAlive(NULL_VALUE, controlSessionId)) {
        throw new ArchiveError('failed to send keep alive after archive connect');
      }
      const context = {
        ...this.#context,
        controlRequestChannel: this.#requestChannel,
        controlResponseChannel: this.#responseChannel,
      };
      isOpen = true;
      return { context, proxy, poller, controlSessionId, archiveId };
    } finally {
      if (!isOpen) {
        closeQuietly(proxy, controlSessionId);
      }
    }
  }

  *#answerChallenge(
    proxy: ArchiveProxy,
    poller: ControlResponsePoller,
    controlSessionId: number,
    encodedChallenge: Uint8Array,
  ): Procedure<void> {
    this.state = AsyncConnectState.SEND_CHALLENGE_RESPONSE;
    const encodedCredentials = this.#context.credentialsSupplier.onChallenge(encodedChallenge);
    this.#correlationId = this.#aeron.nextCorrelationId();
    yield* untilTrue(() => proxy.tryChallengeResponse(encodedCredentials, this.#correlationId, controlSessionId));
    this.state = AsyncConnectState.AWAIT_CHALLENGE_RESPONSE;
    yield* this.#awaitResponse(poller);
  }

  *#askArchiveId(proxy: ArchiveProxy, poller: ControlResponsePoller, controlSessionId: number): Procedure<bigint> {
    this.state = AsyncConnectState.SEND_ARCHIVE_ID_REQUEST;
    this.#correlationId = this.#aeron.nextCorrelationId();
    yield* untilTrue(() => proxy.archiveId(this.#correlationId, controlSessionId));
    this.state = AsyncConnectState.AWAIT_ARCHIVE_ID_RESPONSE;
    yield* this.#awaitResponse(poller);
    this.#checkCode(poller);
    return poller.relevantIdExact;
  }

  *#awaitResponse(poller: ControlResponsePoller): Procedure<void> {
    yield* untilTrue(() => {
      poller.poll();
      return poller.isPollComplete && poller.correlationId === this.#correlationId;
    });
  }

  #checkCode(poller: ControlResponsePoller): void {
    const { code, errorMessage, correlationId } = poller;
    if (code === ControlResponseCode.ERROR) {
      throw new ArchiveError(errorMessage, Number(poller.relevantIdExact), correlationId);
    }
    if (code !== ControlResponseCode.OK) {
      throw new ArchiveError(`unexpected response: code=${code}`, undefined, correlationId);
    }
  }
}

function closeQuietly(proxy: ArchiveProxy, controlSessionId: number): void {
  try {
    proxy.closeSession(controlSessionId);
  } catch (error) {
    if (!(error instanceof ArchiveError)) {
      throw error;
    }
  }
}
