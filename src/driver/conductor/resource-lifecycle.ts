import { SystemCounterDescriptor } from '../../protocol/internal.ts';
import type { LogFreer } from '../logs/log-freer.ts';
import type { PublicationImage } from '../streams/image/publication-image.ts';
import type { IpcPublication } from '../streams/ipc-publication.ts';
import type { NetworkPublication } from '../streams/network/network-publication.ts';
import type { Stream, StreamCheck } from '../streams/stream.ts';
import type { ConductorContext } from './conductor-context.ts';
import { type DriverResources, takeWhere } from './driver-resources.ts';
import { IPC_CANONICAL_FORM } from './publication-commands.ts';
import type { ReceiveChannelEndpoints } from './receive-channel-endpoints.ts';
import type { SendChannelEndpoints } from './send-channel-endpoints.ts';
import { logRemoval, logRevoke } from './stream-events.ts';
import type { SubscriptionCommands } from './subscription-commands.ts';
import type { SubscriptionLinker } from './subscription-linker.ts';

/** The resources to check, and the parts of the conductor that this uses. */
export interface ResourceLifecycleParts {
  readonly ctx: ConductorContext;
  readonly resources: DriverResources;
  readonly linker: SubscriptionLinker;
  readonly sendEndpoints: SendChannelEndpoints;
  readonly receiveEndpoints: ReceiveChannelEndpoints;
  readonly subscriptions: SubscriptionCommands;
  readonly logFreer: LogFreer;
}

/**
 * Checks clients and streams, and removes those that have ended, together with their resources.
 *
 * Upstream: `DriverConductor.checkManagedResources` and the methods that it calls.
 */
export class ResourceLifecycle {
  readonly #ctx: ConductorContext;
  readonly #resources: DriverResources;
  readonly #linker: SubscriptionLinker;
  readonly #sendEndpoints: SendChannelEndpoints;
  readonly #receiveEndpoints: ReceiveChannelEndpoints;
  readonly #subscriptions: SubscriptionCommands;
  readonly #logFreer: LogFreer;

  constructor(parts: ResourceLifecycleParts) {
    this.#ctx = parts.ctx;
    this.#resources = parts.resources;
    this.#linker = parts.linker;
    this.#sendEndpoints = parts.sendEndpoints;
    this.#receiveEndpoints = parts.receiveEndpoints;
    this.#subscriptions = parts.subscriptions;
    this.#logFreer = parts.logFreer;
  }

  /**
   * Called once in each timer interval. Clients are checked first, so that their resources are removed in the same
   * call.
   */
  checkResources(nowNs: number, nowMs: number): void {
    const { publicationLinks, subscriptionLinks, counterLinks } = this.#resources;
    const { networkPublications, publicationImages, ipcPublications } = this.#resources;
    this.#checkClients(nowMs);
    this.#removeGone(publicationLinks, (link) => link.close());
    this.#checkStreams(
      networkPublications,
      nowNs,
      // The publication lingers for its receivers. Its spies have read all data, and must not be notified of its end
      // again.
      (publication) => this.#linker.unlink(publication),
      (publication) => this.#onNetworkPublicationGone(publication),
    );
    this.#removeGone(subscriptionLinks, (link) => this.#subscriptions.close(link));
    this.#checkStreams(
      publicationImages,
      nowNs,
      (image) => this.#onImageLinger(image),
      (image) => this.#resources.readyImages.remove(image),
    );
    this.#endCoolDowns(nowNs);
    this.#checkStreams(
      ipcPublications,
      nowNs,
      (publication) => this.#onIpcPublicationLinger(publication),
      (publication) => this.#resources.readyIpcPublications.remove(publication),
    );
    this.#removeGone(counterLinks, ({ registrationId, counter }) => {
      this.#ctx.clientProxy.onUnavailableCounter(registrationId, counter.id);
      counter.close();
    });
  }

  #checkClients(nowMs: number): void {
    const { clientProxy, systemCounters } = this.#ctx;
    for (const client of takeWhere(this.#resources.clients, (candidate) => candidate.check(nowMs))) {
      this.#guarded(() => {
        if (!client.isClosedByCommand) {
          systemCounters.get(SystemCounterDescriptor.CLIENT_TIMEOUTS).incrementRelease();
          clientProxy.onClientTimeout(client.clientId);
        }
        clientProxy.onUnavailableCounter(client.clientId, client.heartbeatCounterId);
        client.close();
      });
    }
  }

  /** Removes the links of closed or timed out clients from a table. */
  #removeGone<L extends { readonly client: { readonly isGone: boolean } }>(links: L[], close: (link: L) => void): void {
    for (const link of takeWhere(links, ({ client }) => client.isGone)) {
      this.#guarded(() => close(link));
    }
  }

  #checkStreams<S extends Stream>(
    streams: S[],
    nowNs: number,
    onLinger?: (stream: S) => void,
    onGone?: (stream: S) => void,
  ): void {
    const gone = takeWhere(streams, (stream) => this.#checkStream(stream, nowNs, onLinger) === 'gone');
    for (const stream of gone) {
      this.#guarded(() => {
        if (this.#ctx.eventLog !== undefined) {
          logRemoval(this.#ctx.eventLog, stream);
        }
        onGone?.(stream);
        this.#linker.unlink(stream);
        stream.close();
      });
      this.#logFreer.add(stream.rawLog);
    }
  }

  #checkStream<S extends Stream>(stream: S, nowNs: number, onLinger?: (stream: S) => void): StreamCheck {
    let answer: StreamCheck = 'keep';
    this.#guarded(() => {
      answer = stream.check(nowNs, this.#linker);
      if (answer === 'linger') {
        if (this.#ctx.eventLog !== undefined) {
          logRevoke(this.#ctx.eventLog, stream);
        }
        this.#linker.announceEnd(stream);
        onLinger?.(stream);
      }
    });
    return answer;
  }

  /**
   * Removes the image from the receiver. If its subscribers want to rejoin, the session can get a new image
   * immediately.
   */
  #onImageLinger(image: PublicationImage): void {
    const { channelEndpoint, sessionId, streamId } = image;
    const { receiver } = this.#ctx;
    receiver.onRemovePublicationImage(image);
    if (this.#resources.subscriptionLinks.findLast((link) => link.isLinked(image))?.isRejoin !== false) {
      receiver.onRemoveCoolDown(channelEndpoint, sessionId, streamId);
    }
    channelEndpoint.references.removeImage();
    this.#receiveEndpoints.tryClose(channelEndpoint);
  }

  #onNetworkPublicationGone(publication: NetworkPublication): void {
    const { channelEndpoint, streamSender, sessionId, streamId } = publication;
    this.#resources.readyPublications.remove(publication);
    this.#ctx.sender.onRemovePublication(streamSender);
    channelEndpoint.decRef();
    this.#sendEndpoints.tryClose(channelEndpoint);
    this.#resources.sessionIds.remove(sessionId, streamId, channelEndpoint.udpChannel.canonicalForm);
  }

  #onIpcPublicationLinger({ sessionId, streamId }: IpcPublication): void {
    this.#resources.sessionIds.remove(sessionId, streamId, IPC_CANONICAL_FORM);
  }

  #endCoolDowns(nowNs: number): void {
    for (const publication of this.#resources.ipcPublications) {
      if (publication.endCoolDown(nowNs)) {
        this.#guarded(() => this.#linker.linkPublication(publication));
      }
    }
  }

  /** An error in one resource must not prevent the others from being checked. */
  #guarded(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.#ctx.errorHandler(error);
    }
  }
}
