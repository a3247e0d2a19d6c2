import { AeronError, AtomicBuffer, formatDuration, MILLISECOND_NS, SECOND_NS } from '../../agrona/internal.ts';
import {
  BufferClaim,
  bytesOf,
  ControlledFragmentAction,
  EventLoopIdle,
  type MessageBytes,
  Publication,
  SendQueue,
  Wait,
} from '../../client/internal.ts';
import { type DriverBell, defaultPlatform, type Platform, type ScheduledCall } from '../../platform/mod.ts';
import { AdminResponseCode, EventCode } from '../codecs/mod.ts';
import { ClusterError, isResponseEgress } from '../protocol/mod.ts';
import { AeronCluster, type ConnectHints, FRAGMENT_LIMIT, SessionState } from './aeron-cluster.ts';
import type { AeronClusterOptions } from './context.ts';
import type { EgressListener } from './egress-listener.ts';
import { type ClusterClientEvents, type ClusterMessage, Inbox } from './inbox.ts';
import { withoutStack } from './load-shedder.ts';
import { SendShedder } from './send-shedder.ts';

/** The maximum number of polls in one turn of the event loop. While there is more to read, another poll costs less than another turn. */
const POLLS_PER_TURN = 10;

/** The options of `ClusterClient.connect`: those of `AeronCluster` without the listeners, and three more. */
export interface ClusterClientOptions extends Omit<AeronClusterOptions, 'egressListener' | 'controlledEgressListener'> {
  /**
   * After this time without a message, the client sends a keep-alive, in nanoseconds; 1 s by default. It must be well
   * below the session timeout of the cluster.
   */
  readonly keepAliveIntervalNs?: number;
  /**
   * The maximum number of messages that wait for `messages()`; 1024 by default. When it is reached, the cluster has to
   * wait; a warning is logged if the program has read no message at all. With 0, the client drops all messages.
   */
  readonly maxQueuedMessages?: number;
  /**
   * Called at once for each message, which `messages()` then does not deliver. The bytes are not copied, and are valid
   * only during the call. Errors that it throws go to the `errorHandler`.
   */
  readonly onMessage?: EgressListener['onMessage'];
}

type Handlers = { [Name in keyof ClusterClientEvents]: Set<(event: ClusterClientEvents[Name]) => void> };

interface AwaitedAnswer {
  resolve(): void;
  reject(error: unknown): void;
}

/**
 * A cluster client for programs with an event loop. It polls the egress, sends keep-alives and connects to new leaders
 * by itself. It keeps the process running until it is closed.
 *
 *     await using cluster = await ClusterClient.connect({ ingressChannel, ingressEndpoints, egressChannel });
 *     cluster.on('newLeader', ({ leaderMemberId }) => console.log(`member ${leaderMemberId} leads`));
 *     await cluster.send('bid 100');
 *     for await (const message of cluster.messages()) { ... }
 *
 * When a leader is lost, messages may be lost with it. The event `leaderLost` has a number: messages up to it that have
 * no answer may be lost. Have the service answer every message that matters, and recognise duplicates, so that you can
 * send such a message again.
 */
export class ClusterClient {
  /** The session that this client uses. Do not poll it. */
  readonly session: AeronCluster;
  /**
   * Resolves when the client is closed: with undefined after `close()`, otherwise with the error that closed it. Never
   * rejects.
   */
  readonly closed: Promise<unknown>;
  readonly #platform: Platform;
  readonly #keepAliveIntervalNs: number;
  readonly #inbox: Inbox;
  readonly #handlers: Handlers = {
    stateChange: new Set(),
    leaderLost: new Set(),
    newLeader: new Set(),
    sessionEvent: new Set(),
    refused: new Set(),
  };
  readonly #answers = new Map<bigint, AwaitedAnswer>();
  #hasWarnedOfRefusal = false;
  #settleClosed!: (reason: unknown) => void;
  #closeReason: unknown;
  #state: SessionState = SessionState.CONNECTED;
  #lastSentNs: number;
  #sentCount = 0;
  /** The leader whose loss has not been reported yet. */
  #leaderMemberId: number | undefined;
  readonly #idle: EventLoopIdle;
  /** Set if the driver relies on this client to wake it. */
  readonly #driverBell: DriverBell | undefined;
  #polledImages: readonly unknown[] = [];
  #next: ScheduledCall | undefined;
  readonly #sendQueue: SendQueue;
  /** Exists once a message with a signal has had to wait. */
  #shedder: SendShedder | undefined;
  readonly #claim = new BufferClaim();
  #scratch = AtomicBuffer.allocate(0);

  private constructor(session: AeronCluster, inbox: Inbox, keepAliveIntervalNs: number) {
    this.session = session;
    this.#platform = session.context.platform;
    this.#idle = new EventLoopIdle(this.#platform.scheduler, true);
    this.#sendQueue = new SendQueue(this.#platform, session.ingressPublication?.doorbell);
    const driverBell = session.ingressPublication?.doorbell?.driver;
    this.#driverBell = driverBell?.isRegistered(session.aeron.clientId) ? driverBell : undefined;
    this.#inbox = inbox;
    this.#keepAliveIntervalNs = keepAliveIntervalNs;
    this.#lastSentNs = this.#nowNs;
    this.#leaderMemberId = session.leaderMemberId;
    // Other senders can reach the egress channel, and must not be able to end this client.
    session.controlledEgressListenerExtension = () => ControlledFragmentAction.CONTINUE;
    this.closed = new Promise((resolve) => {
      this.#settleClosed = resolve;
    });
    inbox.client = {
      onSessionEvent: (event) => this.#onSessionEvent(event),
      onNewLeader: (event) => this.#onNewLeader(event),
      onAdminResponse: (correlationId, code, message) => this.#onAdminResponse(correlationId, code, message),
      onRefused: (event) => this.#onRefused(event),
    };
    this.#next = this.#platform.scheduler.soon(this.#run);
  }

  /**
   * Opens a session with the cluster, and resolves once it is open.
   *
   * @throws AeronError CONFIGURATION; DriverTimeoutError; ConnectTimeoutError; AuthenticationError; ClusterError
   *   SESSION_REFUSED, CONNECTION_LOST; RegistrationError; the reason of the signal
   */
  static async connect(options: ClusterClientOptions, connectOptions: ConnectHints = {}): Promise<ClusterClient> {
    const { keepAliveIntervalNs = SECOND_NS, maxQueuedMessages = 1024, onMessage, ...rest } = options;
    if (!(keepAliveIntervalNs > 0) || !(maxQueuedMessages >= 0)) {
      throw new AeronError(
        'CONFIGURATION',
        `keepAliveIntervalNs = ${keepAliveIntervalNs} must be above 0, and maxQueuedMessages = ${maxQueuedMessages} at least 0`,
      );
    }
    const { environment } = rest.platform ?? rest.aeron?.context.platform ?? defaultPlatform();
    const inbox = new Inbox(maxQueuedMessages, (text) => environment.warn(text), onMessage);
    const session = await AeronCluster.connect(
      {
        ...rest,
        // The Aeron client that is created for this one: when it fails, this client closes with the error as the
        // reason.
        errorHandler: (error) => {
          inbox.failure = error;
          rest.errorHandler?.(error);
        },
        controlledEgressListener: inbox.listener,
      },
      connectOptions,
    );
    return new ClusterClient(session, inbox, keepAliveIntervalNs);
  }

  /** The state of the session. */
  get state(): SessionState {
    return this.session.state;
  }

  get isClosed(): boolean {
    return this.session.isClosed;
  }

  /** The id of this session in the cluster. */
  get clusterSessionId(): number {
    return this.session.clusterSessionId;
  }

  /** The leadership term of the current leader. */
  get leadershipTermId(): number {
    return this.session.leadershipTermId;
  }

  /** The id of the member that leads. */
  get leaderMemberId(): number {
    return this.session.leaderMemberId;
  }

  /** Calls `handler` for each event of this name. Returns a function that removes the handler. */
  on<Name extends keyof ClusterClientEvents>(
    name: Name,
    handler: (event: ClusterClientEvents[Name]) => void,
  ): () => void {
    this.#handlers[name].add(handler);
    return () => {
      this.#handlers[name].delete(handler);
    };
  }

  /**
   * Sends a message to the cluster; a string is sent as UTF-8. Resolves once the message is on its way to the leader,
   * and waits for a new leader if there is none. Messages are sent in the order of the calls. Do not change the bytes
   * before the promise resolves.
   *
   * @returns the number of the message: 1 for the first of this client, and so on
   * @throws ClusterError CLOSED, or the reason why the client was closed; AeronError MESSAGE_TOO_LONG; the reason of the
   *   signal, or ClusterError OVERLOADED while messages with signals are timing out. In both cases, the message is not sent.
   */
  async send(message: MessageBytes | string, { signal }: { readonly signal?: AbortSignal } = {}): Promise<number> {
    signal?.throwIfAborted();
    const bytes = bytesOf(message);
    if (this.#sendQueue.isEmpty && this.#tryOffer(bytes) >= 0) {
      return this.#sentCount;
    }
    if (signal !== undefined && this.session.context.loadShedding) {
      this.#shedder ??= new SendShedder();
    }
    const shedder = this.#shedder;
    const queuedNs = shedder === undefined ? 0 : this.#nowNs;
    let number = 0;
    const offer = () => {
      if (signal !== undefined && shedder !== undefined && this.#sheds(shedder, queuedNs)) {
        throw withoutStack(overloadedError);
      }
      const position = this.#tryOffer(bytes);
      number = this.#sentCount;
      if (position >= 0) {
        shedder?.onSent(signal, queuedNs, this.#lastSentNs);
      }
      return position;
    };
    try {
      await this.#sendQueue.send(offer, signal);
    } catch (error) {
      if (signal?.aborted && this.#isServing) {
        shedder?.onAborted(this.#nowNs);
      }
      throw error;
    }
    return number;
  }

  /**
   * The messages that the services send to this session, until the client is closed. Up to `maxQueuedMessages` of them
   * are queued. While the queue is full, the client reads nothing from the cluster, not even the announcement of a new
   * leader.
   *
   * @throws the reason why the client was closed, unless that was `close()`; the reason of the signal
   */
  async *messages({ signal }: { readonly signal?: AbortSignal } = {}): AsyncGenerator<ClusterMessage, void, void> {
    for (;;) {
      signal?.throwIfAborted();
      const message = this.#inbox.take();
      if (message !== undefined) {
        yield message;
      } else if (this.isClosed) {
        if (this.#closeReason !== undefined) {
          throw this.#closeReason;
        }
        return;
      } else {
        await this.#inbox.arrival(signal);
      }
    }
  }

  /**
   * Asks the cluster to take a snapshot, and resolves when the snapshot has begun. The client needs the authorisation
   * of the cluster.
   *
   * @throws ClusterError ADMIN_REQUEST_FAILED with the reason given by the cluster, LEADER_CHANGED when another leader
   *   was elected before there was an answer; the reason of the signal
   */
  async takeSnapshot({ signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    await this.#request((correlationId) => this.session.sendAdminRequestToTakeASnapshot(correlationId), signal);
  }

  /**
   * Asks the leader to hand the leadership over, and resolves when the successor leads. The client needs the authorisation
   * of the cluster.
   *
   * @param memberId the member that is to lead; by default any other one
   * @returns the id of the new leader
   * @throws ClusterError ADMIN_REQUEST_FAILED with the reason given by the cluster, or when the leader does not answer;
   *   LEADER_CHANGED when another member was elected; the reason of the signal
   */
  async transferLeadership(memberId?: number, { signal }: { readonly signal?: AbortSignal } = {}): Promise<number> {
    if (memberId !== undefined && !(memberId >= 0 && memberId === (memberId | 0))) {
      throw new AeronError('CONFIGURATION', `memberId = ${memberId} must be the id of a member, such as 1`);
    }
    const before = this.leaderMemberId;
    const send = (correlationId: bigint) => this.session.sendAdminRequestToTransferLeadership(correlationId, memberId);
    try {
      await this.#request(send, signal, this.session.newLeaderTimeoutNs);
    } catch (error) {
      const isWanted = memberId === undefined ? this.leaderMemberId !== before : this.leaderMemberId === memberId;
      if (!isWanted || !AeronError.hasCode(error, 'LEADER_CHANGED')) {
        throw error;
      }
    }
    return this.leaderMemberId;
  }

  /**
   * Sends an admin request, and resolves when the leader has accepted it.
   * @param timeoutNs for a request that a leader may not know, and then does not answer
   */
  async #request(send: (correlationId: bigint) => boolean, signal?: AbortSignal, timeoutNs?: number): Promise<void> {
    signal?.throwIfAborted();
    this.#checkOpen();
    const correlationId = BigInt(this.session.aeron.nextCorrelationId());
    const wait = new Wait(this.#platform, signal);
    while (!send(correlationId)) {
      await wait.next();
      this.#checkOpen();
    }
    this.#lastSentNs = this.#nowNs;
    const answer = new Promise<void>((resolve, reject) => {
      this.#answers.set(correlationId, { resolve, reject });
    });
    const giveUp = () => {
      const text = `the leader has not answered within ${formatDuration(timeoutNs!)}: a leader of Java's does not know this request`;
      this.#answers.get(correlationId)?.reject(new ClusterError('ADMIN_REQUEST_FAILED', text));
    };
    const timer =
      timeoutNs === undefined ? undefined : this.#platform.scheduler.after(timeoutNs / MILLISECOND_NS, giveUp);
    try {
      await wait.until(answer);
    } finally {
      timer?.cancel();
      this.#answers.delete(correlationId);
    }
  }

  /** Ends the session. Messages that have arrived can still be read by `messages()`. */
  async close(): Promise<void> {
    this.#finish(undefined);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  get #nowNs(): number {
    return this.#platform.clock.nanoTime();
  }

  readonly #run = (): void => {
    let workCount = 0;
    this.#noticeState();
    try {
      if (this.session.aeron.isClosed) {
        throw this.#inbox.failure ?? new ClusterError('CLOSED', 'the Aeron client of the session was closed');
      }
      workCount = this.#poll();
      this.#keepAlive();
      this.#shedder?.poll(this.#nowNs);
    } catch (error) {
      this.#finish(error);
    }
    this.#noticeState();
    if (this.#next === undefined) {
      return;
    }
    if (workCount > 0) {
      this.#idle.reset();
    }
    if (workCount > 1) {
      // There was a backlog, so the leader may be waiting for a status message.
      this.#driverBell?.ring();
    }
    this.#idle.isAtRest =
      this.#driverBell !== undefined && (this.#isServing || this.#state === SessionState.AWAIT_NEW_LEADER);
    const egress = this.session.egressSubscription;
    const bell = egress.doorbell;
    this.#polledImages = egress.images;
    this.#next =
      bell?.rest !== undefined && this.#idle.isAtRest && !egress.hasUnread
        ? bell.rest(this.#run, this.#hasWork)
        : this.#idle.next(this.#run, bell);
  };

  /** A ring is for all clients of the driver, most of which have received nothing. */
  readonly #hasWork = (): boolean => {
    const { egressSubscription: egress, ingressPublication } = this.session;
    const isLosingLeader = this.#state !== SessionState.AWAIT_NEW_LEADER && ingressPublication?.isConnected !== true;
    return egress.hasUnread || egress.images !== this.#polledImages || isLosingLeader;
  };

  #poll(): number {
    let workCount = 0;
    let polls = 0;
    do {
      workCount += this.session.controlledPollEgress();
      polls++;
    } while (polls < POLLS_PER_TURN && workCount === polls * FRAGMENT_LIMIT && this.#isSteady);
    return workCount;
  }

  /** Whether the session is connected, and no change of its state waits to be reported. */
  get #isSteady(): boolean {
    return this.state === SessionState.CONNECTED && this.#state === SessionState.CONNECTED;
  }

  get #isServing(): boolean {
    return this.#isSteady && !this.session.isPaused;
  }

  #sheds(shedder: SendShedder, queuedNs: number): boolean {
    const nowNs = this.#nowNs;
    if (!this.#isServing) {
      shedder.onInterruption(nowNs);
    }
    return shedder.sheds(queuedNs, nowNs);
  }

  #keepAlive(): void {
    const nowNs = this.#nowNs;
    const { state } = this.session;
    const canSend = state === SessionState.CONNECTED || state === SessionState.AWAIT_NEW_LEADER_CONNECTION;
    // A new leader gets a keep-alive at once: otherwise it would not know a client that only listens.
    const isDue = state !== SessionState.CONNECTED || nowNs - this.#lastSentNs >= this.#keepAliveIntervalNs;
    if (canSend && isDue && this.session.sendKeepAlive()) {
      this.#lastSentNs = nowNs;
    }
  }

  #noticeState(): void {
    const { state } = this.session;
    const previous = this.#state;
    if (state === previous) {
      return;
    }
    this.#state = state;
    this.#shedder?.onInterruption(this.#nowNs);
    this.#emit('stateChange', { state, previous });
    if (state === SessionState.AWAIT_NEW_LEADER) {
      this.#onLeaderLost();
    }
    if (state === SessionState.CLOSED) {
      this.#finish(this.#inbox.closeReason ?? this.#timeoutOrEnd(previous));
    }
  }

  #timeoutOrEnd(previous: SessionState): ClusterError {
    const { newLeaderTimeoutNs, context } = this.session;
    if (isResponseEgress(context.egressChannel)) {
      return new ClusterError(
        'CONNECTION_LOST',
        'the leader was lost, which ends a session on a response channel; connect again',
      );
    }
    if (previous === SessionState.PENDING_CLOSE) {
      return new ClusterError(
        'MAX_POSITION_EXCEEDED',
        'the ingress stream has reached its maximum position; connect again',
      );
    }
    return new ClusterError(
      'NEW_LEADER_TIMEOUT',
      `the leader of the cluster was lost, and no new one was reached within newLeaderTimeoutNs=${newLeaderTimeoutNs}, ` +
        `messageTimeoutNs=${context.messageTimeoutNs}; connect again when the cluster has a leader`,
      { cause: this.#inbox.failure },
    );
  }

  #finish(reason: unknown): void {
    if (this.#next === undefined) {
      return;
    }
    this.#next.cancel();
    this.#next = undefined;
    this.#closeReason = reason;
    try {
      this.session.close();
      this.#noticeState();
    } finally {
      for (const answer of this.#answers.values()) {
        answer.reject(reason ?? closedError());
      }
      this.#settleClosed(reason);
      this.#inbox.wake();
    }
  }

  /** Returns a position, or a status after which the same call may succeed. */
  #tryOffer(bytes: Uint8Array): number {
    this.#checkOpen();
    let position = this.#offer(bytes);
    if (position === Publication.ADMIN_ACTION) {
      position = this.#offer(bytes);
    }
    if (position >= 0 && this.#driverBell?.send !== undefined) {
      this.#driverBell.send(bytes.length);
    } else {
      this.#driverBell?.ring();
    }
    if (position >= 0) {
      this.#lastSentNs = this.#nowNs;
      this.#sentCount++;
      if (this.#idle.isSleepingLonger) {
        this.#next?.cancel();
        this.#idle.listenAgain();
        this.#next = this.#idle.next(this.#run, this.session.egressSubscription.doorbell);
      }
    }
    return position;
  }

  /** Sends a message. One that fits into a datagram is written in place. */
  #offer(bytes: Uint8Array): number {
    const { session } = this;
    const publication = session.ingressPublication;
    if (publication === undefined) {
      return Publication.NOT_CONNECTED;
    }
    if (AeronCluster.SESSION_HEADER_LENGTH + bytes.length > publication.maxPayloadLength) {
      if (bytes.length > this.#scratch.capacity) {
        this.#scratch = AtomicBuffer.allocate(bytes.length);
      }
      this.#scratch.putBytes(0, bytes, 0, bytes.length);
      return session.offer(this.#scratch, 0, bytes.length);
    }
    const position = session.tryClaim(bytes.length, this.#claim);
    if (position > 0) {
      this.#claim.putBytes(AeronCluster.SESSION_HEADER_LENGTH, bytes, 0, bytes.length);
      this.#claim.commit();
    }
    return position;
  }

  #checkOpen(): void {
    if (this.isClosed) {
      throw this.#closeReason ?? closedError();
    }
  }

  #onSessionEvent(event: ClusterClientEvents['sessionEvent']): void {
    if (event.code === EventCode.CLOSED) {
      this.#inbox.closeReason = new ClusterError(
        'SESSION_CLOSED',
        `the cluster has closed the session: ${event.detail}`,
      );
    } else if (event.code === EventCode.ERROR && this.#handlers.sessionEvent.size === 0) {
      this.#platform.environment.warn(`the cluster reports an error for this session: ${event.detail}`);
    }
    this.#emit('sessionEvent', event);
  }

  #onLeaderLost(): void {
    const leaderMemberId = this.#leaderMemberId;
    this.#leaderMemberId = undefined;
    if (leaderMemberId !== undefined) {
      this.#emit('leaderLost', { leaderMemberId, lastSent: this.#sentCount });
    }
  }

  #onNewLeader(event: ClusterClientEvents['newLeader']): void {
    this.#onLeaderLost();
    this.#leaderMemberId = event.leaderMemberId;
    for (const answer of this.#answers.values()) {
      answer.reject(
        new ClusterError('LEADER_CHANGED', 'another leader was elected before the request was answered; ask again'),
      );
    }
    this.#emit('newLeader', event);
  }

  #onAdminResponse(correlationId: bigint, code: AdminResponseCode, message: string): void {
    const answer = this.#answers.get(correlationId);
    if (code === AdminResponseCode.OK) {
      answer?.resolve();
    } else {
      const advice =
        code === AdminResponseCode.UNAUTHORISED_ACCESS
          ? ': by default no client may; authorisationServiceName ALLOW_ALL on the members ' +
            '(aeron.cluster.authorisation.service.supplier) allows all clients, an authorisationServiceSupplier some'
          : '';
      answer?.reject(new ClusterError('ADMIN_REQUEST_FAILED', `${message}${advice}`));
    }
  }

  #onRefused(event: ClusterClientEvents['refused']): void {
    if (this.#handlers.refused.size === 0 && !this.#hasWarnedOfRefusal) {
      this.#hasWarnedOfRefusal = true;
      this.#platform.environment.warn(`the cluster refuses messages of this client: ${event.reason}`);
    }
    this.#emit('refused', event);
  }

  #emit<Name extends keyof ClusterClientEvents>(name: Name, event: ClusterClientEvents[Name]): void {
    for (const handler of this.#handlers[name]) {
      try {
        handler(event);
      } catch (error) {
        // The error does not concern the session. Thrown from here, it is an uncaught exception, as from any other
        // callback.
        this.#platform.scheduler.soon(() => {
          throw error;
        });
      }
    }
  }
}

function overloadedError(): ClusterError {
  return new ClusterError(
    'OVERLOADED',
    'the message was not sent: the cluster is overloaded, and other messages of this client have timed out; send it again after a pause',
  );
}

function closedError(): ClusterError {
  return new ClusterError('CLOSED', 'the cluster client was closed');
}
