import type { AtomicBuffer } from '../../agrona/internal.ts';
import { MILLISECOND_NS, NULL_VALUE } from '../../agrona/internal.ts';
import {
  Aeron,
  BufferClaim,
  ControlledFragmentAssembler,
  type DirectBufferVector,
  FragmentAssembler,
  type Header,
  type Image,
  isAtomic,
  lengthOf,
  type MessageBytes,
  Publication,
  SendAttempts,
  type Subscription,
  staged,
  Wait,
} from '../../client/internal.ts';
import {
  AdminRequestEncoder,
  AdminRequestType,
  EventCode,
  IngressPausedEncoder,
  MessageHeaderEncoder,
  SessionCloseRequestEncoder,
  SessionKeepAliveEncoder,
} from '../codecs/mod.ts';
import { ClusterError, claimLengthOf, SESSION_HEADER_LENGTH, SessionHeader } from '../protocol/mod.ts';
import { Connecting, type ConnectState, type OpenSession } from './connecting.ts';
import { type AeronClusterContext, type AeronClusterOptions, aeronOptions, createContext } from './context.ts';
import { EgressDecoder, type SessionHooks } from './egress-decoder.ts';
import type { ControlledEgressListenerExtension, EgressListenerExtension } from './egress-listener.ts';
import { memberChannel, parseIngressEndpoints } from './ingress-endpoints.ts';
import { IngressLimit } from './ingress-limit.ts';
import { IngressPause } from './ingress-pause.ts';
import { IngressPublication } from './ingress-publication.ts';

export const FRAGMENT_LIMIT = 10;
const HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;
const KEEP_ALIVE_LENGTH = HEADER_LENGTH + SessionKeepAliveEncoder.BLOCK_LENGTH;
const PAUSED_LENGTH = HEADER_LENGTH + IngressPausedEncoder.BLOCK_LENGTH;
const CLOSE_REQUEST_LENGTH = HEADER_LENGTH + SessionCloseRequestEncoder.BLOCK_LENGTH;
/** The length of a request includes the length field of its empty payload. */
const ADMIN_REQUEST_LENGTH = HEADER_LENGTH + AdminRequestEncoder.BLOCK_LENGTH + 4;
/** The timestamp of a client's message, which the cluster replaces. `ClientPause` recognizes our clients by it. */
const NO_TIMESTAMP = -1n;
const { BACK_PRESSURED, CLOSED, MAX_POSITION_EXCEEDED, NOT_CONNECTED } = Publication;

/**
 * The state of a session. Upstream: `AeronCluster.State`.
 *
 *     CONNECTED ──leader lost──▶ AWAIT_NEW_LEADER ──new leader──▶ AWAIT_NEW_LEADER_CONNECTION ──first offer──▶ CONNECTED
 *         │                             │                                     │
 *         └──session closed──▶ PENDING_CLOSE ─────────▶ CLOSED ◀──timeouts────┘
 */
export const SessionState = {
  /** The client is connected to the leader. */
  CONNECTED: 'CONNECTED',
  /** The leader was lost. Offers fail until another one is announced on the egress: keep polling it. */
  AWAIT_NEW_LEADER: 'AWAIT_NEW_LEADER',
  /** A new leader was announced. Offers fail until the client has connected to it: keep polling the egress. */
  AWAIT_NEW_LEADER_CONNECTION: 'AWAIT_NEW_LEADER_CONNECTION',
  /** The session has ended, and the next poll closes the client. */
  PENDING_CLOSE: 'PENDING_CLOSE',
  /** The client is closed. */
  CLOSED: 'CLOSED',
} as const;
export type SessionState = (typeof SessionState)[keyof typeof SessionState];

/** How to open a session, apart from its options. */
export interface ConnectHints {
  /** Cancels the attempt. */
  readonly signal?: AbortSignal | undefined;
  /**
   * The id of the member that probably leads, for example because it leads another session. It is asked alone for up to a
   * second, which saves publications to the other members.
   */
  readonly likelyLeader?: number | undefined;
  /** Gives up early if no member has connected to the egress this long after the request, as happens behind NAT. */
  readonly egressTimeoutNs?: number | undefined;
  /** @internal Asks the other members as well once the attempt has taken this long. No member may be listed twice. */
  readonly askAllAfterNs?: number | undefined;
}

const S = SessionState;
const NOTHING = new Uint8Array(0);

/**
 * A session with a cluster. It sends messages to the current leader, and receives the messages of the services for this
 * session.
 *
 *     const cluster = await AeronCluster.connect({
 *       ingressChannel: 'aeron:udp',
 *       ingressEndpoints: '0=localhost:9002,1=localhost:9102,2=localhost:9202',
 *       egressChannel: 'aeron:udp?endpoint=localhost:0',
 *       egressListener: { onMessage: (sessionId, timestamp, buffer, offset, length, header) => { ... } },
 *     });
 *     while (cluster.offer(buffer) < 0) { cluster.pollEgress(); }
 *
 * The caller has to do two things, in one thread:
 *
 *   - Poll the egress often. This also notices that the leader was lost, and connects to the next one.
 *   - Send something within the cluster's session timeout (10 s by default). When there is nothing to send, call
 *     `sendKeepAlive`.
 *
 * `ClusterClient` does both for programs with an event loop.
 *
 * Messages that are offered while a leader fails may be lost without an error. Have the service answer every message
 * that matters, and send the message again when no answer comes.
 *
 * Upstream: `io.aeron.cluster.client.AeronCluster`.
 */
export class AeronCluster {
  /** Length in bytes of the header in front of each message, in both directions. A claim of `tryClaim` begins with it. */
  static readonly SESSION_HEADER_LENGTH = SESSION_HEADER_LENGTH;

  /** The options of this client, including defaults. */
  readonly context: AeronClusterContext;
  /** The Aeron client that the session uses. */
  readonly aeron: Aeron;
  /** The id of this session in the cluster. */
  readonly clusterSessionId: number;
  /** The time for which the client waits for a new leader before it closes, in nanoseconds. */
  readonly newLeaderTimeoutNs: number;
  /** The subscription on which the messages of the cluster arrive. */
  readonly egressSubscription: Subscription;
  /** @internal Called repeatedly while the leader cannot serve. */
  onUnavailable: ((reason: string) => void) | undefined;
  /** @internal False if the owner decides how long to wait for a new leader. */
  closesWithoutLeader: boolean = true;
  #state: SessionState = S.CONNECTED;
  #deadlineNs = 0;
  #leadershipTermId: number;
  #leaderMemberId: number;
  #ingressEndpoints: string | undefined;
  #ingress: IngressPublication;
  #egressImage: Image;
  readonly #pause: IngressPause;
  readonly #limit: IngressLimit;
  readonly #ownsAeron: boolean;
  readonly #header = new SessionHeader();
  readonly #bufferClaim = new BufferClaim();
  readonly #attempts = new SendAttempts({}, undefined, () => this.context.idleStrategy.idle(0));
  readonly #messageHeader = new MessageHeaderEncoder();
  readonly #decoder: EgressDecoder;
  readonly #assembler: FragmentAssembler;
  readonly #controlledDecoder: EgressDecoder;
  readonly #controlledAssembler: ControlledFragmentAssembler;

  /** @internal Use `connect`, `connectBlocking` or `asyncConnect`. */
  constructor(session: OpenSession) {
    const { context } = session;
    this.context = context;
    this.aeron = session.aeron;
    this.#ownsAeron = session.ownsAeron;
    this.clusterSessionId = session.clusterSessionId;
    this.newLeaderTimeoutNs = session.newLeaderTimeoutNs;
    this.#pause = new IngressPause(context.platform.clock, session.newLeaderTimeoutNs);
    this.#limit = new IngressLimit(context.platform.clock);
    this.egressSubscription = session.egress;
    this.#egressImage = session.egressImage;
    this.#ingress = session.ingress;
    this.#ingressEndpoints = context.ingressEndpoints;
    this.#leadershipTermId = session.leadershipTermId;
    this.#leaderMemberId = session.leaderMemberId;
    this.#header.clusterSessionId = session.clusterSessionId;
    this.#header.leadershipTermId = session.leadershipTermId;
    this.#header.timestamp = NO_TIMESTAMP;
    const hooks: SessionHooks = {
      // A leader that was paused or cut off may not know yet that it was replaced. Upstream's client believes it.
      isPast: (leadershipTermId) => leadershipTermId < this.#leadershipTermId,
      onSessionEvent: (code) => {
        if (code === EventCode.CLOSED) {
          this.#state = S.PENDING_CLOSE;
        }
      },
      onMembers: (ingressEndpoints) => {
        this.#ingressEndpoints &&= ingressEndpoints;
      },
      onUnavailable: (reason) => this.onUnavailable?.(reason),
      onLimit: (limit) => this.#limit.onAnnounced(limit),
      onPause: (durationMs) => this.#pause.onAnnounced(durationMs * MILLISECOND_NS),
      onNewLeader: (leadershipTermId, leaderMemberId, ingressEndpoints, header) =>
        this.onNewLeader(leadershipTermId, leaderMemberId, ingressEndpoints, header),
    };
    this.#decoder = new EgressDecoder(session.clusterSessionId, context.egressListener, hooks);
    this.#assembler = new FragmentAssembler(this.#decoder.onFragment);
    this.#controlledDecoder = new EgressDecoder(session.clusterSessionId, context.controlledEgressListener, hooks);
    this.#controlledAssembler = new ControlledFragmentAssembler(this.#controlledDecoder.onFragment);
  }

  /**
   * Opens a session with the cluster, and resolves once it is open.
   *
   * @throws AeronError CONFIGURATION; DriverTimeoutError; the errors of `AsyncConnect.poll`; the reason of the signal
   */
  static async connect(
    options: AeronClusterOptions = {},
    { signal, likelyLeader, egressTimeoutNs, askAllAfterNs }: ConnectHints = {},
  ): Promise<AeronCluster> {
    const context = createContext(options);
    signal?.throwIfAborted();
    const wait = new Wait(context.platform, signal);
    const aeron = context.aeron ?? (await connectAeron(context, wait));
    const connect = new AsyncConnect(context, aeron, likelyLeader, egressTimeoutNs, askAllAfterNs);
    const bell = context.platform.doorbell(aeron.context.aeronDirectoryName);
    try {
      for (;;) {
        const { state } = connect;
        const cluster = connect.poll();
        if (cluster !== undefined) {
          return cluster;
        }
        await wait.next(connect.state === state && bell?.driver?.isRegistered(aeron.clientId) ? bell : undefined);
      }
    } finally {
      connect.close();
    }
  }

  /**
   * Opens a session with the cluster, and blocks the thread until it is open: for agents in a thread of their own.
   * Unless the options have an `aeron`, the session has an Aeron client of its own, which does its work in `pollEgress`
   * and `pollStateChanges`.
   *
   * @throws AeronError CONFIGURATION; DriverTimeoutError; the errors of `AsyncConnect.poll`
   */
  static connectBlocking(options: AeronClusterOptions = {}): AeronCluster {
    const connect = AeronCluster.asyncConnect(options);
    const { idleStrategy } = connect.context;
    try {
      for (;;) {
        const { state } = connect;
        const cluster = connect.poll();
        if (cluster !== undefined) {
          return cluster;
        }
        idleStrategy.idle(connect.state === state ? 0 : 1);
      }
    } finally {
      connect.close();
    }
  }

  /**
   * Begins to open a session. The caller polls the result in its duty cycle until it returns the client. Unless the
   * options have an `aeron`, this first connects an Aeron client, and blocks until there is a media driver.
   *
   * @throws AeronError CONFIGURATION; DriverTimeoutError
   */
  static asyncConnect(options: AeronClusterOptions = {}): AsyncConnect {
    const context = createContext(options);
    const aeron = context.aeron ?? Aeron.connectBlocking({ ...aeronOptions(context), useConductorAgentInvoker: true });
    return new AsyncConnect(context, aeron);
  }

  get state(): SessionState {
    return this.#state;
  }

  get isClosed(): boolean {
    return this.#state === S.CLOSED;
  }

  /** Whether offers are back-pressured, because the leader is handing the leadership to another member. */
  get isPaused(): boolean {
    return this.#pause.isActive;
  }

  /** The leadership term of the current leader. */
  get leadershipTermId(): number {
    return this.#leadershipTermId;
  }

  /** The id of the member that leads. */
  get leaderMemberId(): number {
    return this.#leaderMemberId;
  }

  /**
   * The ingress endpoints of the members, from the options, or as the cluster has sent them last; undefined when there are
   * none.
   */
  get ingressEndpoints(): string | undefined {
    return this.#ingressEndpoints;
  }

  /** The number of messages on the egress that were skipped because they could not be decoded. */
  get malformedEgressCount(): number {
    return this.#decoder.malformedCount + this.#controlledDecoder.malformedCount;
  }

  /** The publication to the current leader; undefined while the client connects to a new one. Do not close it. */
  get ingressPublication(): Publication | undefined {
    return this.#ingress.publication;
  }

  /** Receives the messages of other schemas that `pollEgress` finds. Without it such a message is an error. */
  set egressListenerExtension(extension: EgressListenerExtension | undefined) {
    this.#decoder.extension = extension;
  }

  /** Receives the messages of other schemas that `controlledPollEgress` finds. Without it such a message is an error. */
  set controlledEgressListenerExtension(extension: ControlledEgressListenerExtension | undefined) {
    this.#controlledDecoder.extension = extension;
  }

  /**
   * Sends a message to the cluster: `length` bytes at `offset` of `buffer`.
   *
   * @returns a position above 0 when it was sent, or one of the negative constants of `Publication`: `NOT_CONNECTED` or
   *   `CLOSED` while there is no leader, `BACK_PRESSURED` and `ADMIN_ACTION` when it is worth another try
   * @throws AeronError MESSAGE_TOO_LONG
   */
  offer(buffer: MessageBytes, offset = 0, length = lengthOf(buffer) - offset): number {
    if (!isAtomic(buffer)) {
      return this.offer(staged(buffer, offset, length), 0, length);
    }
    const publication = this.#ingress.publication;
    return publication === undefined || this.isPaused || this.#limit.refuses(publication)
      ? this.#withoutIngress()
      : this.#tracked(publication.offerTwo(this.#header.buffer, 0, SESSION_HEADER_LENGTH, buffer, offset, length));
  }

  /** Sends a message that consists of several parts. Returns and throws the same as `offer`. */
  offerVector(vectors: readonly DirectBufferVector[]): number {
    const publication = this.#ingress.publication;
    if (publication === undefined || this.isPaused || this.#limit.refuses(publication)) {
      return this.#withoutIngress();
    }
    return this.#tracked(publication.offerVector(this.#header.before(vectors)));
  }

  /**
   * Claims space for a message of `length` bytes, to be written in place. The claim begins with the session header,
   * which is filled in already: write the message after it, and commit. Returns and throws the same as `offer`.
   *
   *     if (cluster.tryClaim(16, claim) > 0) {
   *       claim.putBytes(AeronCluster.SESSION_HEADER_LENGTH, message, 0, 16);
   *       claim.commit();
   *     }
   */
  tryClaim(length: number, bufferClaim: BufferClaim): number {
    const publication = this.#ingress.publication;
    if (publication === undefined || this.isPaused || this.#limit.refuses(publication)) {
      return this.#withoutIngress();
    }
    const position = this.#tracked(publication.tryClaim(claimLengthOf(length), bufferClaim));
    if (position > 0) {
      bufferClaim.putBytes(0, this.#header.buffer, 0, SESSION_HEADER_LENGTH);
    }
    return position;
  }

  /**
   * Sends a heartbeat, so that the cluster does not close the session. Needed when nothing else is sent.
   *
   * @returns false when it could not be sent; try again soon
   * @throws ClusterError MAX_POSITION_EXCEEDED
   */
  sendKeepAlive(): boolean {
    return this.#send(KEEP_ALIVE_LENGTH, (buffer, offset) => {
      new SessionKeepAliveEncoder()
        .wrapAndApplyHeader(buffer, offset, this.#messageHeader)
        .leadershipTermId(this.#leadershipTermId)
        .clusterSessionId(this.clusterSessionId);
    });
  }

  /**
   * Asks the cluster to take a snapshot. The client needs the authorisation of the cluster for this. The answer goes to
   * `onAdminResponse` of the listener, with this `correlationId`.
   *
   * @returns false when the request could not be sent; try again soon
   * @throws ClusterError MAX_POSITION_EXCEEDED
   */
  sendAdminRequestToTakeASnapshot(correlationId: bigint | number): boolean {
    return this.#sendAdminRequest(correlationId, AdminRequestType.SNAPSHOT, NOTHING);
  }

  /**
   * Asks the leader to hand the leadership over. The client needs the authorisation of the cluster for this. A refusal goes
   * to `onAdminResponse` of the listener, with this `correlationId`, and the successor to `onNewLeader`.
   *
   * @param memberId the member that is to lead; by default any other one
   * @returns false when the request could not be sent; try again soon
   * @throws ClusterError MAX_POSITION_EXCEEDED
   */
  sendAdminRequestToTransferLeadership(correlationId: bigint | number, memberId: number = NULL_VALUE): boolean {
    const payload = new Uint8Array(4);
    new DataView(payload.buffer).setInt32(0, memberId, true);
    return this.#sendAdminRequest(correlationId, AdminRequestType.TRANSFER_LEADERSHIP, payload);
  }

  #sendAdminRequest(correlationId: bigint | number, type: AdminRequestType, payload: Uint8Array): boolean {
    return (
      !this.isPaused &&
      this.#send(ADMIN_REQUEST_LENGTH + payload.length, (buffer, offset) => {
        new AdminRequestEncoder()
          .wrapAndApplyHeader(buffer, offset, this.#messageHeader)
          .leadershipTermId(this.#leadershipTermId)
          .clusterSessionId(this.clusterSessionId)
          .correlationId(BigInt(correlationId))
          .requestType(type)
          .putPayload(payload);
      })
    );
  }

  /**
   * Passes the messages that have arrived to the `egressListener`, and takes the next step when the leader changes or
   * the session ends. Returns the amount of work done; 0 when there was none.
   *
   * @throws what the listener throws; ClusterError UNKNOWN_SCHEMA, NO_LEADER_ENDPOINT; RegistrationError when the
   *   driver refuses the channel to a new leader
   */
  pollEgress(): number {
    this.#driveAeron();
    return this.#afterPoll(this.egressSubscription.poll(this.#assembler.onFragment, FRAGMENT_LIMIT));
  }

  /** Like `pollEgress`, but uses the `controlledEgressListener`. */
  controlledPollEgress(): number {
    this.#driveAeron();
    return this.#afterPoll(
      this.egressSubscription.controlledPoll(this.#controlledAssembler.onFragment, FRAGMENT_LIMIT),
    );
  }

  /**
   * Takes the next step when the leader changes or the session ends. Needed only by programs that poll
   * `egressSubscription` themselves. Returns 1 when there was something to do, otherwise 0.
   */
  pollStateChanges(): number {
    this.#driveAeron();
    return this.#pollStateChanges();
  }

  /**
   * Updates the state of the session from the result of an offer. Needed only by programs that offer to
   * `ingressPublication` themselves.
   */
  trackIngressPublicationResult(result: number): void {
    if (this.#state === S.CONNECTED) {
      if ((result === NOT_CONNECTED || result === CLOSED) && !this.#pause.isOnTime) {
        this.#onDisconnected();
      } else if (result === MAX_POSITION_EXCEEDED) {
        this.#ingress.close();
        this.#state = S.PENDING_CLOSE;
      }
    } else if (this.#state === S.AWAIT_NEW_LEADER_CONNECTION && result > 0) {
      this.#state = S.CONNECTED;
    }
  }

  /**
   * Connects to a new leader. Needed only by programs that poll `egressSubscription` themselves, when they find a
   * `NewLeaderEvent` of this session.
   *
   * @param header the header of the message; the client watches its image
   * @throws ClusterError NO_LEADER_ENDPOINT when the leader is not among `ingressEndpoints`
   */
  onNewLeader(leadershipTermId: number, leaderMemberId: number, ingressEndpoints: string, header: Header): void {
    if (this.#state === S.CLOSED) {
      return;
    }
    const { ingressChannel, ingressStreamId, isIngressExclusive, messageTimeoutNs } = this.context;
    const channel =
      this.#ingressEndpoints === undefined ? ingressChannel : this.#leaderChannel(leaderMemberId, ingressEndpoints);
    this.#egressImage = header.image ?? this.#egressImage;
    this.#pause.end();
    this.#limit.onNewLeader();
    this.#state = S.AWAIT_NEW_LEADER_CONNECTION;
    this.#deadlineNs = this.#nowNs + messageTimeoutNs;
    this.#leadershipTermId = leadershipTermId;
    this.#leaderMemberId = leaderMemberId;
    this.#header.leadershipTermId = leadershipTermId;
    this.#ingress.close();
    this.#ingress = new IngressPublication(this.aeron, channel, ingressStreamId, isIngressExclusive);
    this.#ingress.poll();
    this.#assembler.clear();
    this.#controlledAssembler.clear();
  }

  /** Ends the session, and notifies the cluster if it can be reached. Does nothing when the client is closed. */
  close(): void {
    if (this.#state === S.CLOSED) {
      return;
    }
    try {
      if (this.#state === S.CONNECTED && this.#ingress.publication?.isConnected === true) {
        this.#sendCloseRequest();
      }
    } catch {
      // The cluster closes the session without this message too, after its session timeout.
    }
    this.#state = S.CLOSED;
    this.#ingress.close();
    this.egressSubscription.close();
    if (this.#ownsAeron) {
      this.aeron.close();
    }
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Whether the egress is a response channel, on which no other leader can announce itself. */
  get #usesResponses(): boolean {
    return this.#ingress.egress !== undefined;
  }

  get #nowNs(): number {
    return this.context.platform.clock.nanoTime();
  }

  /** Runs the duty cycle of an Aeron client that `connectBlocking` or `asyncConnect` has created: nothing else does. */
  #driveAeron(): void {
    if (this.#ownsAeron) {
      this.aeron.conductorAgentInvoker?.invoke();
    }
  }

  #withoutIngress(): number {
    if (this.#state === S.CLOSED) {
      return CLOSED;
    }
    return this.isPaused || this.#ingress.publication !== undefined ? BACK_PRESSURED : NOT_CONNECTED;
  }

  #tracked(result: number): number {
    this.trackIngressPublicationResult(result);
    return result;
  }

  #afterPoll(fragments: number): number {
    const { CONNECTED, AWAIT_NEW_LEADER_CONNECTION } = S;
    let workCount = fragments;
    this.#limit.onPoll();
    const isLost = this.#egressImage.isClosed && (!this.#pause.isOnTime || this.#usesResponses);
    if (isLost && (this.#state === CONNECTED || this.#state === AWAIT_NEW_LEADER_CONNECTION)) {
      this.#onDisconnected();
      workCount++;
    }
    return workCount + this.#pollStateChanges();
  }

  #pollStateChanges(): number {
    switch (this.#state) {
      case S.CONNECTED:
        if (this.#pause.isOnTime && !(this.#usesResponses && this.#pause.isConfirmed)) {
          // The leader closes its streams, and its successor announces itself.
          return this.#confirmPause();
        }
        // Upstream's client notices this at its next offer.
        if (this.#ingress.publication?.isConnected === false) {
          this.#onDisconnected();
          return 1;
        }
        return 0;
      case S.PENDING_CLOSE:
        this.close();
        return 1;
      case S.AWAIT_NEW_LEADER:
      case S.AWAIT_NEW_LEADER_CONNECTION:
        if (this.#nowNs >= this.#deadlineNs) {
          this.close();
          return 1;
        }
        return this.#state === S.AWAIT_NEW_LEADER_CONNECTION ? this.#pollIngress() : 0;
      default:
        return 0;
    }
  }

  /**
   * @throws RegistrationError once, when the driver refuses the channel to the new leader. The client then closes at
   *   its deadline, unless the host name was unknown and can be resolved in time.
   */
  #pollIngress(): number {
    const ingress = this.#ingress;
    if (ingress.publication !== undefined) {
      return 0;
    }
    const isReported = ingress.error !== undefined;
    ingress.poll();
    if (ingress.error !== undefined && !isReported) {
      throw ingress.error;
    }
    return ingress.publication === undefined ? 0 : 1;
  }

  /** Tells the leader that it has all messages of this session. Returns the amount of work done. */
  #confirmPause(): number {
    if (this.#pause.isConfirmed || this.#ingress.publication?.isConnected !== true) {
      return 0;
    }
    this.#pause.isConfirmed = this.#send(PAUSED_LENGTH, (buffer, offset) => {
      new IngressPausedEncoder()
        .wrapAndApplyHeader(buffer, offset, this.#messageHeader)
        .leadershipTermId(this.#leadershipTermId)
        .clusterSessionId(this.clusterSessionId);
    });
    return this.#pause.isConfirmed ? 1 : 0;
  }

  #onDisconnected(): void {
    this.#pause.end();
    this.#ingress.close();
    this.#state = this.#usesResponses ? S.PENDING_CLOSE : S.AWAIT_NEW_LEADER;
    this.#deadlineNs = this.closesWithoutLeader ? this.#nowNs + this.newLeaderTimeoutNs : Number.POSITIVE_INFINITY;
  }

  #leaderChannel(leaderMemberId: number, ingressEndpoints: string): string {
    const endpoint = parseIngressEndpoints(ingressEndpoints).get(leaderMemberId);
    if (endpoint === undefined) {
      throw new ClusterError(
        'NO_LEADER_ENDPOINT',
        `member ${leaderMemberId} is the leader, and '${ingressEndpoints}' has no endpoint for it; list all members in ingressEndpoints`,
      );
    }
    this.#ingressEndpoints = ingressEndpoints;
    return memberChannel(this.context.ingressChannel, endpoint);
  }

  #sendCloseRequest(): void {
    this.#send(CLOSE_REQUEST_LENGTH, (buffer, offset) => {
      new SessionCloseRequestEncoder()
        .wrapAndApplyHeader(buffer, offset, this.#messageHeader)
        .leadershipTermId(this.#leadershipTermId)
        .clusterSessionId(this.clusterSessionId);
    });
  }

  /** @throws ClusterError MAX_POSITION_EXCEEDED */
  #send(length: number, encode: (buffer: AtomicBuffer, offset: number) => void): boolean {
    const publication = this.#ingress.publication;
    if (publication === undefined) {
      return false;
    }
    this.context.idleStrategy.reset();
    const position = this.#tracked(this.#attempts.tryClaim(publication, length, this.#bufferClaim));
    if (position > 0) {
      encode(this.#bufferClaim.buffer, this.#bufferClaim.offset);
      this.#bufferClaim.commit();
      publication.doorbell?.driver?.ring();
    } else if (position === MAX_POSITION_EXCEEDED) {
      throw new ClusterError(
        'MAX_POSITION_EXCEEDED',
        `the ingress stream has reached its maximum position ${publication.maxPossiblePosition}; connect again`,
      );
    }
    return position > 0;
  }
}

/**
 * A session that is being opened. An agent polls it in its duty cycle until it returns the client:
 *
 *     cluster ??= connecting.poll();
 *
 * Upstream: `AeronCluster.AsyncConnect`.
 */
export class AsyncConnect {
  readonly #connecting: Connecting;

  /** @internal Created by `AeronCluster.asyncConnect`. */
  constructor(
    context: AeronClusterContext,
    aeron: Aeron,
    likelyLeader?: number,
    egressTimeoutNs?: number,
    askAllAfterNs?: number,
  ) {
    const ownsAeron = context.aeron === undefined || context.ownsAeronClient;
    this.#connecting = new Connecting(context, aeron, ownsAeron, likelyLeader, egressTimeoutNs, askAllAfterNs);
  }

  get context(): AeronClusterContext {
    return this.#connecting.context;
  }

  /** The current step of the attempt. */
  get state(): ConnectState {
    return this.#connecting.state;
  }

  /**
   * Takes the next step, and returns the client once the session is open. Call `close` when this throws.
   *
   * @throws ConnectTimeoutError after `messageTimeoutNs`; AuthenticationError; ClusterError SESSION_REFUSED when the
   *   cluster has answered with an error, for example because it has reached `maxConcurrentSessions`; ClusterError
   *   CONNECTION_LOST; RegistrationError when the driver refuses the egress channel
   */
  poll(): AeronCluster | undefined {
    const session = this.#connecting.poll();
    return session && new AeronCluster(session);
  }

  /** Cancels the attempt. Does nothing once the client is connected. */
  close(): void {
    this.#connecting.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

/**
 * Connects an Aeron client for one session. If the caller aborts first, the client is closed as soon as it is
 * connected.
 */
async function connectAeron(context: AeronClusterContext, wait: Wait): Promise<Aeron> {
  const connecting = Aeron.connect(aeronOptions(context));
  try {
    return await wait.until(connecting);
  } catch (error) {
    connecting.then(
      (aeron) => aeron.close(),
      () => {},
    );
    throw error;
  }
}
