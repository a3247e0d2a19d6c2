import type { SubscriptionParams } from '../channel/subscription-params.ts';
import type { ReceiveChannelEndpoint } from '../media/receive-channel-endpoint.ts';
import type { UdpChannel } from '../media/udp-channel.ts';
import { PublicationImage } from '../streams/image/publication-image.ts';
import { IpcPublication } from '../streams/ipc-publication.ts';
import { NetworkPublication } from '../streams/network/network-publication.ts';
import type { ReadablePosition, Stream, Subscriber } from '../streams/stream.ts';
import type { AeronClient } from './aeron-client.ts';

/**
 * A subscription of one client, or one of its destinations, with the streams that it reads.
 *
 * Upstream: `io.aeron.driver.SubscriptionLink`.
 */
export abstract class SubscriptionLink implements Subscriber {
  readonly registrationId: number;
  readonly streamId: number;
  readonly channel: string;
  readonly client: AeronClient;
  readonly params: SubscriptionParams;
  /** The endpoint of a network subscription. */
  readonly channelEndpoint: ReceiveChannelEndpoint | undefined = undefined;
  isClosed = false;
  readonly #positions = new Map<Stream, ReadablePosition>();
  #sessionId: number;
  #hasSessionId: boolean;

  constructor(
    registrationId: number,
    streamId: number,
    channel: string,
    client: AeronClient,
    params: SubscriptionParams,
  ) {
    this.registrationId = registrationId;
    this.streamId = streamId;
    this.channel = channel;
    this.client = client;
    this.params = params;
    this.#hasSessionId = params.hasSessionId;
    this.#sessionId = params.sessionId;
  }

  /** Whether this subscription matches the stream. */
  abstract matches(stream: Stream): boolean;

  get isTether(): boolean {
    return this.params.isTether;
  }

  get isRejoin(): boolean {
    return this.params.isRejoin;
  }

  /** Whether the subscription is for a single session. */
  get hasSessionId(): boolean {
    return this.#hasSessionId;
  }

  get sessionId(): number {
    return this.#sessionId;
  }

  /** Restricts the subscription to a single session. The session of a response subscription is known only later. */
  restrictToSession(sessionId: number): void {
    this.#hasSessionId = true;
    this.#sessionId = sessionId;
  }

  isLinked(stream: Stream): boolean {
    return this.#positions.has(stream);
  }

  link(stream: Stream, position: ReadablePosition): void {
    this.#positions.set(stream, position);
  }

  unlink(stream: Stream): void {
    this.#positions.delete(stream);
  }

  /** The streams that the subscription reads. */
  linkedStreams(): Iterable<Stream> {
    return this.#positions.keys();
  }

  /** Removes the subscription from all streams. */
  close(): void {
    this.isClosed = true;
    for (const [stream, position] of this.#positions) {
      stream.removeSubscriber(this, position);
    }
  }

  protected matchesSession(streamId: number, sessionId: number): boolean {
    return (
      streamId === this.streamId && ((!this.#hasSessionId && !this.params.isResponse) || this.#sessionId === sessionId)
    );
  }
}

/** A subscription to 'aeron:ipc'. Upstream: `io.aeron.driver.IpcSubscriptionLink`. */
export class IpcSubscriptionLink extends SubscriptionLink {
  override matches(stream: Stream): boolean {
    return stream instanceof IpcPublication && this.matchesSession(stream.streamId, stream.sessionId);
  }
}

/** A subscription to a UDP channel. Upstream: `io.aeron.driver.NetworkSubscriptionLink`. */
export class NetworkSubscriptionLink extends SubscriptionLink {
  override readonly channelEndpoint: ReceiveChannelEndpoint;

  constructor(
    registrationId: number,
    channelEndpoint: ReceiveChannelEndpoint,
    streamId: number,
    channel: string,
    client: AeronClient,
    params: SubscriptionParams,
  ) {
    super(registrationId, streamId, channel, client, params);
    this.channelEndpoint = channelEndpoint;
  }

  override matches(stream: Stream): boolean {
    return (
      stream instanceof PublicationImage &&
      this.matchesStream(stream.channelEndpoint, stream.streamId, stream.sessionId)
    );
  }

  /** Whether the subscription matches a session received on an endpoint. */
  matchesStream(channelEndpoint: ReceiveChannelEndpoint, streamId: number, sessionId: number): boolean {
    return channelEndpoint === this.channelEndpoint && this.matchesSession(streamId, sessionId);
  }

  /** Whether a new subscription on an endpoint would share its images with this one. */
  matchesRequest(channelEndpoint: ReceiveChannelEndpoint, streamId: number, params: SubscriptionParams): boolean {
    return this.hasSessionId === params.hasSessionId && this.matchesStream(channelEndpoint, streamId, params.sessionId);
  }
}

/**
 * A subscription that reads a network publication of this driver directly from its log.
 *
 * Upstream: `io.aeron.driver.SpySubscriptionLink`.
 */
export class SpySubscriptionLink extends SubscriptionLink {
  readonly #udpChannel: UdpChannel;

  constructor(
    registrationId: number,
    spiedChannel: UdpChannel,
    streamId: number,
    client: AeronClient,
    params: SubscriptionParams,
  ) {
    super(registrationId, streamId, spiedChannel.originalUriString, client, params);
    this.#udpChannel = spiedChannel;
  }

  override matches(stream: Stream): boolean {
    if (!(stream instanceof NetworkPublication) || stream.streamId !== this.streamId) {
      return false;
    }
    const udpChannel = this.#udpChannel;
    const publicationChannel = stream.channelEndpoint.udpChannel;
    return (
      (udpChannel.hasTag && udpChannel.tag === publicationChannel.tag) ||
      (this.matchesSession(stream.streamId, stream.sessionId) &&
        udpChannel.canonicalForm === publicationChannel.canonicalForm)
    );
  }
}
