import { MILLISECOND_NS } from '../../agrona/internal.ts';
import type { NetworkSubscriptionLink, SubscriptionLink } from '../clients/subscription-link.ts';
import { allocateSubscriberPosition } from '../counters/stream-counters.ts';
import type { PublicationImage } from '../streams/image/publication-image.ts';
import type { ReadablePosition, Stream, Subscriber, SubscriberNotices, UntetheredState } from '../streams/stream.ts';
import type { ConductorContext } from './conductor-context.ts';
import type { DriverResources } from './driver-resources.ts';

/** Links subscriptions to streams, and notifies clients of their images. */
export class SubscriptionLinker implements SubscriberNotices {
  readonly #ctx: ConductorContext;
  readonly #resources: DriverResources;

  constructor(ctx: ConductorContext, resources: DriverResources) {
    this.#ctx = ctx;
    this.#resources = resources;
  }

  /** Links a new subscription to all streams that it matches. */
  linkSubscription(link: SubscriptionLink): void {
    const { ipcPublications, networkPublications, publicationImages } = this.#resources;
    for (const stream of [...ipcPublications, ...networkPublications, ...publicationImages]) {
      this.#linkIfMatching(link, stream);
    }
  }

  /** Links a new publication, or one that accepts subscribers again, to all subscriptions that match it. */
  linkPublication(publication: Stream): void {
    for (const link of this.#resources.subscriptionLinks) {
      this.#linkIfMatching(link, publication);
    }
  }

  /**
   * Links a new image to the subscriptions for which it was created. Returns false when none of them could be linked.
   */
  linkImage(image: PublicationImage, links: readonly NetworkSubscriptionLink[]): boolean {
    let isLinked = false;
    for (const link of links) {
      isLinked = this.#link(link, image) || isLinked;
    }
    return isLinked;
  }

  /**
   * Notifies all subscribers of a stream that their images are unavailable. They stay linked until they have closed the
   * images.
   */
  announceEnd(stream: Stream): void {
    for (const link of this.#resources.subscriptionLinks) {
      if (link.isLinked(stream)) {
        this.onUnavailableImage(stream, link);
      }
    }
  }

  unlink(stream: Stream): void {
    for (const link of this.#resources.subscriptionLinks) {
      link.unlink(stream);
    }
  }

  onUnavailableImage(stream: Stream, { registrationId, streamId, channel }: Subscriber): void {
    this.#ctx.clientProxy.onUnavailableImage(stream.registrationId, registrationId, streamId, channel);
  }

  onAvailableImage(stream: Stream, subscriber: Subscriber, position: ReadablePosition): void {
    this.#ctx.countersManager.setCounterValue(position.id, stream.joinPosition());
    this.#announce(stream, subscriber, position);
  }

  onUntetheredChange(
    { streamId, sessionId }: Stream,
    { registrationId }: Subscriber,
    oldState: UntetheredState,
    newState: UntetheredState,
  ): void {
    const event = { oldState, newState, subscriptionId: registrationId, streamId, sessionId };
    this.#ctx.eventLog?.log('UNTETHERED_SUBSCRIPTION_STATE_CHANGE', event);
  }

  #linkIfMatching(link: SubscriptionLink, stream: Stream): void {
    if (link.matches(stream) && !link.isLinked(stream) && stream.isAcceptingSubscribers) {
      this.#link(link, stream);
    }
  }

  /**
   * Returns false when no counter is free for the subscriber's position. The error concerns only this link, and is
   * logged; the publication or subscription remains.
   */
  #link(link: SubscriptionLink, stream: Stream): boolean {
    let position: ReadablePosition;
    try {
      position = this.#allocatePosition(link, stream);
    } catch (error) {
      this.#ctx.errorHandler(error);
      return false;
    }
    link.link(stream, position);
    stream.addSubscriber(link, position, this.#ctx.cachedNanoClock.nanoTime());
    this.#announce(stream, link, position);
    return true;
  }

  #announce(stream: Stream, subscriber: Subscriber, position: ReadablePosition): void {
    this.#ctx.clientProxy.onAvailableImage({
      correlationId: stream.registrationId,
      sessionId: stream.sessionId,
      streamId: stream.streamId,
      subscriptionRegistrationId: subscriber.registrationId,
      subscriberPositionId: position.id,
      logFileName: stream.rawLog.fileName,
      sourceIdentity: stream.sourceIdentity,
      peer: stream.peer,
    });
  }

  /**
   * A client reads and writes its position until it learns that the image has ended, and it may be paused for up to its liveness
   * timeout. So long, no other stream gets the counter. Upstream reuses it after `counterFreeToReuseTimeoutNs`.
   */
  #allocatePosition(link: SubscriptionLink, stream: Stream): ReadablePosition {
    const { clientLivenessTimeoutNs, countersManager } = this.#ctx;
    const position = allocateSubscriberPosition(
      countersManager,
      {
        clientId: link.client.clientId,
        registrationId: link.registrationId,
        sessionId: stream.sessionId,
        streamId: stream.streamId,
        channel: link.channel,
      },
      stream.joinPosition(),
    );
    countersManager.setCounterReferenceId(position.id, stream.registrationId);
    let isFreed = false;
    const close = (): void => {
      if (!isFreed) {
        isFreed = true;
        countersManager.free(position.id, link.isClosed ? 0 : Math.ceil(clientLivenessTimeoutNs / MILLISECOND_NS));
      }
    };
    return { id: position.id, get: () => position.get(), close };
  }
}
