import { AtomicBuffer, formatDuration, NULL_VALUE } from '../../agrona/internal.ts';
import { type Aeron, type Image, Publication, RegistrationError, type Subscription } from '../../client/internal.ts';
import { ChannelUri, isMulticastEndpoint } from '../../protocol/internal.ts';
import {
  ChallengeResponseEncoder,
  EventCode,
  MessageHeaderEncoder,
  SessionConnectRequestEncoder,
} from '../codecs/mod.ts';
import { ClusterError, isResponseEgress, NO_ROOM, PROTOCOL_SEMANTIC_VERSION } from '../protocol/mod.ts';
import type { AeronClusterContext } from './context.ts';
import { EgressPoller } from './egress-poller.ts';
import { AuthenticationError, ConnectTimeoutError } from './errors.ts';
import { memberChannel, parseIngressEndpoints } from './ingress-endpoints.ts';
import { IngressPublication } from './ingress-publication.ts';

const FRAGMENT_LIMIT = 10;
/** Maximum length of a request without its credentials. A channel and a client name never need that much. */
const MAX_REQUEST_LENGTH = 8192;
/** The leader heartbeat timeout of clusters that do not report theirs. */
const LEADER_HEARTBEAT_TIMEOUT_DEFAULT_NS = 10_000_000_000;
/**
 * The part of the message timeout for which only the likely leader, or the one named by a redirect, is tried. It is short, because
 * that member may just have ended, and clients with a timeout of minutes need the next leader as soon as there is one.
 */
const REDIRECT_PATIENCE = 1 / 5;
const LONGEST_REDIRECT_PATIENCE_NS = 1_000_000_000;

/**
 * The delay before the client requests a session when the egress is a multicast group. The leader may already be
 * sending to the group, and its answer is lost if the client has not joined that stream yet. An idle leader shows
 * itself within 100 ms, and sends its setup within another 100 ms when asked to.
 */
const JOIN_GROUP_NS = 500_000_000;

/** The steps of connecting. Upstream: `AeronCluster.AsyncConnect.State`. */
export const ConnectState = {
  CREATE_EGRESS_SUBSCRIPTION: 'CREATE_EGRESS_SUBSCRIPTION',
  CREATE_INGRESS_PUBLICATIONS: 'CREATE_INGRESS_PUBLICATIONS',
  AWAIT_PUBLICATION_CONNECTED: 'AWAIT_PUBLICATION_CONNECTED',
  SEND_MESSAGE: 'SEND_MESSAGE',
  POLL_RESPONSE: 'POLL_RESPONSE',
  CONCLUDE_CONNECT: 'CONCLUDE_CONNECT',
  DONE: 'DONE',
} as const;
export type ConnectState = (typeof ConnectState)[keyof typeof ConnectState];

const S = ConnectState;

/** An open session with its resources. */
export interface OpenSession {
  readonly context: AeronClusterContext;
  readonly aeron: Aeron;
  readonly ownsAeron: boolean;
  readonly newLeaderTimeoutNs: number;
  readonly ingress: IngressPublication;
  readonly egress: Subscription;
  readonly egressImage: Image;
  readonly clusterSessionId: number;
  readonly leadershipTermId: number;
  readonly leaderMemberId: number;
}

/**
 * Opens a session with a cluster. Each call of `poll` takes a step.
 *
 *     egress subscription ─▶ ingress publications ─▶ one is connected ─▶ request ─▶ response
 *                                        ▲                                │   ▲        │
 *                                        │                                └───┘        │
 *                                        │                                challenge    │
 *                                        └───── redirect, or connection lost ──────────┤
 *                                                                           OK: session open
 *
 * A redirect repeats the handshake and the setup of the egress. With `askAllAfterNs`, the other members get a spare request
 * meanwhile, and whichever answers as the leader takes the place of the first.
 */
export class Connecting {
  readonly context: AeronClusterContext;
  #state: ConnectState = S.CREATE_EGRESS_SUBSCRIPTION;
  readonly #aeron: Aeron;
  readonly #ownsAeron: boolean;
  readonly #deadlineNs: number;
  /** Whether each ingress has its own egress, on a response channel. */
  readonly #usesResponses: boolean;
  readonly #egressTimeoutNs: number;
  #requestedNs = 0;
  /** The encoded request, of which `messageLength` bytes are sent. */
  #buffer = AtomicBuffer.allocate(0);
  readonly #messageHeader = new MessageHeaderEncoder();
  #messageLength = 0;
  #egressRegistrationId = NULL_VALUE;
  #egress: Subscription | undefined;
  #isEgressShared = false;
  /** The time before which no session is requested. */
  #egressReadyNs = 0;
  #egressPoller: EgressPoller | undefined;
  /** The publications by member id. Without endpoints there is only one, with the key -1. */
  #ingresses = new Map<number, IngressPublication>();
  #ingress: IngressPublication | undefined;
  /** The only member that is tried until `#redirectDeadlineNs`. */
  #redirectedTo = NULL_VALUE;
  #redirectDeadlineNs = 0;
  #correlationId = NULL_VALUE;
  #clusterSessionId = NULL_VALUE;
  /** The time from which spare requests are sent; Infinity once the first request is settled. */
  #askAllNs: number;
  /** The correlation id of each spare request; NULL_VALUE after its answer. */
  readonly #spares: Map<IngressPublication, number> = new Map();

  /** @param likelyLeader the member to try first, for as long as after a redirect to it */
  constructor(
    context: AeronClusterContext,
    aeron: Aeron,
    ownsAeron: boolean,
    likelyLeader = NULL_VALUE,
    egressTimeoutNs = Infinity,
    askAllAfterNs = Infinity,
  ) {
    this.context = context;
    this.#aeron = aeron;
    this.#ownsAeron = ownsAeron;
    this.#deadlineNs = this.#nowNs + context.messageTimeoutNs;
    this.#egressTimeoutNs = egressTimeoutNs;
    this.#usesResponses = isResponseEgress(context.egressChannel);
    this.#askAllNs = this.#usesResponses ? Infinity : this.#nowNs + askAllAfterNs;
    if (this.#usesResponses) {
      this.#state = S.CREATE_INGRESS_PUBLICATIONS;
    }
    const { ingressEndpoints, ingressChannel } = context;
    if (ingressEndpoints === undefined) {
      this.#ingresses.set(NULL_VALUE, this.#newIngress(ingressChannel));
    } else {
      this.#ingresses = this.#ingressesOf(parseIngressEndpoints(ingressEndpoints));
    }
    if (likelyLeader !== NULL_VALUE && this.#ingresses.has(likelyLeader)) {
      this.#tryAlone(likelyLeader);
    }
  }

  get state(): ConnectState {
    return this.#state;
  }

  /**
   * Takes the next step, and returns the session once it is open. Call `close` when this throws.
   * @throws as `AsyncConnect.poll` says
   */
  poll(): OpenSession | undefined {
    this.#checkDeadline();
    this.#aeron.conductorAgentInvoker?.invoke();
    this.context.agentInvoker?.invoke();
    switch (this.#state) {
      case S.CREATE_EGRESS_SUBSCRIPTION:
        this.#createEgressSubscription();
        break;
      case S.CREATE_INGRESS_PUBLICATIONS:
        this.#createIngressPublications();
        break;
      case S.AWAIT_PUBLICATION_CONNECTED:
        this.#awaitPublicationConnected();
        break;
      case S.SEND_MESSAGE:
        this.#sendMessage();
        break;
      case S.POLL_RESPONSE:
        this.#pollResponse();
        break;
      case S.CONCLUDE_CONNECT:
        return this.#concludeConnect();
    }
    return undefined;
  }

  /** Cancels the attempt. Does nothing once the session is open. */
  close(): void {
    if (this.#state === S.DONE) {
      return;
    }
    this.#state = S.DONE;
    if (this.#ownsAeron) {
      this.#aeron.close();
    } else if (!this.#aeron.isClosed) {
      this.#closeIngresses();
      if (this.#egress !== undefined) {
        this.#egress.close();
      } else if (this.#egressRegistrationId !== NULL_VALUE) {
        this.#aeron.asyncRemoveSubscription(this.#egressRegistrationId);
      }
    }
  }

  [Symbol.dispose](): void {
    this.close();
  }

  get #nowNs(): number {
    return this.#aeron.context.platform.clock.nanoTime();
  }

  /**
   * Returns a random correlation id. Clients that share an egress see each other's answers, and recognise their own
   * only by this id. Drivers on several machines would assign the same ids, because each counts for itself.
   */
  #nextCorrelationId(): number {
    return this.#isEgressShared
      ? Math.floor(this.#aeron.context.platform.random.nextDouble() * Number.MAX_SAFE_INTEGER)
      : this.#aeron.nextCorrelationId();
  }

  #newIngress(channel: string): IngressPublication {
    const { ingressStreamId, isIngressExclusive } = this.context;
    const responses = this.#usesResponses ? this.context : undefined;
    return new IngressPublication(this.#aeron, channel, ingressStreamId, isIngressExclusive, responses);
  }

  #ingressesOf(endpoints: ReadonlyMap<number, string>): Map<number, IngressPublication> {
    const { ingressChannel } = this.context;
    return new Map(
      [...endpoints].map(([memberId, endpoint]) => [
        memberId,
        this.#newIngress(memberChannel(ingressChannel, endpoint)),
      ]),
    );
  }

  #createEgressSubscription(): void {
    const { egressChannel, egressStreamId } = this.context;
    if (this.#egressRegistrationId === NULL_VALUE) {
      this.#egressRegistrationId = this.#aeron.asyncAddSubscription(egressChannel, egressStreamId);
    }
    try {
      this.#egress = this.#aeron.getSubscription(this.#egressRegistrationId);
    } catch (error) {
      this.#egressRegistrationId = NULL_VALUE;
      if (!(error instanceof RegistrationError && error.isTemporary)) {
        throw error;
      }
    }
    if (this.#egress !== undefined) {
      this.#egressPoller = new EgressPoller(this.#egress, FRAGMENT_LIMIT);
      const endpoint = ChannelUri.parse(egressChannel).get('endpoint') ?? '';
      this.#isEgressShared = isMulticastEndpoint(endpoint);
      this.#egressReadyNs = this.#nowNs + (this.#isEgressShared ? JOIN_GROUP_NS : 0);
      this.#state = S.CREATE_INGRESS_PUBLICATIONS;
    }
  }

  #createIngressPublications(): void {
    const only = this.#ingresses.get(NULL_VALUE);
    if (only === undefined || only.poll() !== undefined) {
      this.#state = S.AWAIT_PUBLICATION_CONNECTED;
    } else if (only.error !== undefined) {
      throw only.error;
    }
  }

  #awaitPublicationConnected(): void {
    const responseChannel = this.#usesResponses
      ? this.context.egressChannel
      : this.#egress!.tryResolveChannelEndpointPort();
    if (responseChannel === undefined || this.#nowNs < this.#egressReadyNs) {
      return;
    }
    for (const [memberId, ingress] of this.#ingresses) {
      if (memberId !== this.#redirectedTo && this.#nowNs < this.#redirectDeadlineNs) {
        continue;
      }
      if (ingress.poll()?.isConnected === true) {
        this.#ingress = ingress;
        if (ingress.egress !== undefined) {
          this.#egress = ingress.egress;
          this.#egressPoller = new EgressPoller(ingress.egress, FRAGMENT_LIMIT);
        }
        this.#prepareConnectRequest(responseChannel);
        return;
      }
    }
  }

  #prepareConnectRequest(responseChannel: string): void {
    this.#correlationId = this.#encodeConnectRequest(responseChannel);
    this.#state = S.SEND_MESSAGE;
  }

  /** Returns its correlation id. */
  #encodeConnectRequest(responseChannel: string): number {
    const { credentialsSupplier, clientName, egressStreamId } = this.context;
    const credentials = credentialsSupplier.encodedCredentials();
    const correlationId = this.#nextCorrelationId();
    this.#buffer = AtomicBuffer.allocate(MAX_REQUEST_LENGTH + credentials.length);
    const request = new SessionConnectRequestEncoder()
      .wrapAndApplyHeader(this.#buffer, 0, this.#messageHeader)
      .correlationId(BigInt(correlationId))
      .responseStreamId(egressStreamId)
      .version(PROTOCOL_SEMANTIC_VERSION)
      .responseChannel(responseChannel)
      .putEncodedCredentials(credentials)
      .clientInfo(`name=${clientName} version=aeron-ts`);
    this.#messageLength = MessageHeaderEncoder.ENCODED_LENGTH + request.encodedLength();
    return correlationId;
  }

  #sendSpareRequests(): void {
    for (const ingress of this.#ingresses.values()) {
      const publication = ingress === this.#ingress || this.#spares.has(ingress) ? undefined : ingress.poll();
      if (publication?.isConnected === true) {
        const correlationId = this.#encodeConnectRequest(this.#egress!.tryResolveChannelEndpointPort()!);
        if (publication.offer(this.#buffer, 0, this.#messageLength) > 0) {
          publication.doorbell?.driver?.ring();
          this.#spares.set(ingress, correlationId);
        }
      }
    }
  }

  /** Continues with a member's spare request, if that is unanswered: another one could open a second session. */
  #switchToSpare(ingress: IngressPublication | undefined): boolean {
    const correlationId = ingress && this.#spares.get(ingress);
    if (correlationId === undefined || correlationId === NULL_VALUE) {
      return false;
    }
    this.#spares.delete(ingress!);
    this.#ingress = ingress;
    this.#correlationId = correlationId;
    this.#state = S.POLL_RESPONSE;
    return true;
  }

  /** Returns whether the polled message answers the current request, which a spare one may become by that. */
  #acceptAnswer({ correlationId, eventCode }: EgressPoller): boolean {
    for (const [ingress, spareId] of this.#spares) {
      if (spareId === correlationId && (eventCode === EventCode.REDIRECT || eventCode === EventCode.CLOSED)) {
        this.#spares.set(ingress, NULL_VALUE);
      } else if (spareId === correlationId) {
        this.#switchToSpare(ingress);
      }
    }
    return correlationId === this.#correlationId;
  }

  #prepareChallengeResponse(): void {
    const poller = this.#egressPoller!;
    this.#clusterSessionId = poller.clusterSessionId;
    const credentials = this.context.credentialsSupplier.onChallenge(poller.encodedChallenge);
    this.#correlationId = this.#nextCorrelationId();
    this.#buffer = AtomicBuffer.allocate(MAX_REQUEST_LENGTH + credentials.length);
    const response = new ChallengeResponseEncoder()
      .wrapAndApplyHeader(this.#buffer, 0, this.#messageHeader)
      .correlationId(BigInt(this.#correlationId))
      .clusterSessionId(this.#clusterSessionId)
      .putEncodedCredentials(credentials);
    this.#messageLength = MessageHeaderEncoder.ENCODED_LENGTH + response.encodedLength();
    this.#state = S.SEND_MESSAGE;
  }

  #sendMessage(): void {
    const position = this.#ingress!.publication!.offer(this.#buffer, 0, this.#messageLength);
    if (position > 0) {
      this.#ingress!.publication!.doorbell?.driver?.ring();
      this.#state = S.POLL_RESPONSE;
      this.#requestedNs = this.#nowNs;
    } else if (position === Publication.NOT_CONNECTED) {
      this.#requestAgain();
    } else if (position === Publication.CLOSED) {
      throw new ClusterError(
        'CONNECTION_LOST',
        `lost the connection to ${this.#ingress!.channel} while connecting; connect again`,
      );
    }
  }

  #pollResponse(): void {
    const poller = this.#egressPoller!;
    if (poller.poll() <= 0 || !poller.isPollComplete || !this.#acceptAnswer(poller)) {
      if (!this.#ingress!.publication!.isConnected) {
        // The member ended before it answered. The next leader gets a new request.
        this.#requestAgain();
      } else if (this.#nowNs >= this.#askAllNs) {
        this.#sendSpareRequests();
      }
      return;
    }
    this.#askAllNs = Infinity;
    if (poller.isChallenged) {
      this.#prepareChallengeResponse();
      return;
    }
    switch (poller.eventCode) {
      case EventCode.OK:
        this.#clusterSessionId = poller.clusterSessionId;
        this.#state = S.CONCLUDE_CONNECT;
        break;
      case EventCode.REDIRECT:
        this.#redirect(poller.leaderMemberId, poller.detail);
        break;
      case EventCode.CLOSED:
        // The member has lost its leadership before the session was open. The next leader gets a new request.
        this.#requestAgain();
        break;
      case EventCode.AUTHENTICATION_REJECTED:
        throw new AuthenticationError(poller.detail);
      case EventCode.ERROR:
        throw new ClusterError(poller.detail === NO_ROOM ? 'STORAGE_SPACE' : 'SESSION_REFUSED', poller.detail);
    }
  }

  #requestAgain(): void {
    this.#askAllNs = Infinity;
    if ([...this.#spares.keys()].some((ingress) => this.#switchToSpare(ingress))) {
      return;
    }
    this.#state = S.AWAIT_PUBLICATION_CONNECTED;
    for (const [memberId, ingress] of this.#ingresses) {
      // A response subscription stays tied to the first publication that has answered it.
      if (this.#usesResponses && ingress === this.#ingress) {
        ingress.close();
        this.#ingresses.set(memberId, this.#newIngress(ingress.channel));
        this.#egress = undefined;
      }
    }
  }

  #redirect(leaderMemberId: number, ingressEndpoints: string): void {
    const known = this.#ingresses;
    const next = this.#ingressesOf(parseIngressEndpoints(ingressEndpoints));
    const leader = next.get(leaderMemberId);
    if (leader === undefined) {
      throw new ClusterError(
        'SESSION_REFUSED',
        `redirected to member ${leaderMemberId}, for which the cluster gave no endpoint: '${ingressEndpoints}'`,
      );
    }
    // The client may know the leader under another id, or by another name.
    const asked = [...known.values()].find(({ channel }) => channel === leader.channel) ?? known.get(leaderMemberId);
    if (this.#switchToSpare(asked)) {
      return;
    }
    this.#spares.clear();
    this.#requestAgain();
    const knownLeader = known.get(leaderMemberId);
    if (knownLeader?.channel === leader.channel && knownLeader.error === undefined) {
      next.set(leaderMemberId, knownLeader);
      known.delete(leaderMemberId);
    }
    this.#closeIngresses();
    this.#ingresses = next;
    this.#ingress = undefined;
    this.#tryAlone(leaderMemberId);
  }

  #tryAlone(memberId: number): void {
    this.#askAllNs = Infinity;
    this.#redirectedTo = memberId;
    this.#redirectDeadlineNs =
      this.#nowNs + Math.min(this.context.messageTimeoutNs * REDIRECT_PATIENCE, LONGEST_REDIRECT_PATIENCE_NS);
  }

  #concludeConnect(): OpenSession {
    const poller = this.#egressPoller!;
    const ingress = this.#ingress!;
    const leaderHeartbeatTimeoutNs =
      poller.leaderHeartbeatTimeoutNs === NULL_VALUE
        ? LEADER_HEARTBEAT_TIMEOUT_DEFAULT_NS
        : poller.leaderHeartbeatTimeoutNs;
    for (const other of this.#ingresses.values()) {
      if (other !== ingress) {
        other.close();
      }
    }
    this.#state = S.DONE;
    return {
      context: this.context,
      aeron: this.#aeron,
      ownsAeron: this.#ownsAeron,
      newLeaderTimeoutNs: this.context.newLeaderTimeoutNs ?? 2 * leaderHeartbeatTimeoutNs,
      ingress,
      egress: this.#egress!,
      egressImage: poller.egressImage!,
      clusterSessionId: this.#clusterSessionId,
      leadershipTermId: poller.leadershipTermId,
      leaderMemberId: poller.leaderMemberId,
    };
  }

  #closeIngresses(): void {
    for (const ingress of this.#ingresses.values()) {
      ingress.close();
    }
  }

  #checkDeadline(): void {
    const isUnreachable =
      this.#state === S.POLL_RESPONSE &&
      this.#nowNs - this.#requestedNs >= this.#egressTimeoutNs &&
      !this.#egress!.isConnected;
    if (this.#nowNs < this.#deadlineNs && !isUnreachable) {
      return;
    }
    const { messageTimeoutNs, ingressChannel, ingressEndpoints } = this.context;
    const errors = [...this.#ingresses.values()].flatMap(({ error }) => (error === undefined ? [] : [error]));
    const endpoints = ingressEndpoints === undefined ? '' : ` and ingressEndpoints '${ingressEndpoints}'`;
    const egress = this.#egress?.tryResolveChannelEndpointPort() ?? this.context.egressChannel;
    const limit = isUnreachable
      ? `egressTimeoutNs = ${formatDuration(this.#egressTimeoutNs)}`
      : `messageTimeoutNs = ${formatDuration(messageTimeoutNs)}`;
    throw new ConnectTimeoutError(
      this.#state,
      `no session within ${limit}: in state ${this.#state}, with ` +
        `ingressChannel '${ingressChannel}'${endpoints}, connected to ${this.#ingress?.channel ?? 'none of them'}; ` +
        `egress '${egress}' is ${this.#egress?.isConnected === true ? 'connected' : 'not connected'}`,
      { cause: errors.length > 0 ? new AggregateError(errors, 'members that could not be reached') : undefined },
    );
  }
}
