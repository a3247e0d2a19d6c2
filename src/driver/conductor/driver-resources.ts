import { NULL_VALUE, ReadySet } from '../../agrona/internal.ts';
import type { PublicationDirectory } from '../channel/publication-params.ts';
import type { AeronClient } from '../clients/aeron-client.ts';
import type { CounterLink } from '../clients/counter-link.ts';
import type { PublicationLink } from '../clients/publication-link.ts';
import { NetworkSubscriptionLink, type SubscriptionLink } from '../clients/subscription-link.ts';
import type { DriverContext } from '../driver-context.ts';
import type { ReceiveChannelEndpoint } from '../media/receive-channel-endpoint.ts';
import type { SendChannelEndpoint } from '../media/send-channel-endpoint.ts';
import type { PublicationImage } from '../streams/image/publication-image.ts';
import type { IpcPublication } from '../streams/ipc-publication.ts';
import type { NetworkPublication } from '../streams/network/network-publication.ts';
import { SessionIds } from './session-ids.ts';

/** The tables of all resources that the conductor manages. */
export class DriverResources implements PublicationDirectory {
  readonly clients: AeronClient[] = [];
  readonly publicationLinks: PublicationLink[] = [];
  readonly ipcPublications: IpcPublication[] = [];
  readonly networkPublications: NetworkPublication[] = [];
  readonly publicationImages: PublicationImage[] = [];
  readonly readyPublications: ReadySet<NetworkPublication> = new ReadySet();
  readonly readyIpcPublications: ReadySet<IpcPublication> = new ReadySet({ readsData: true });
  readonly readyImages: ReadySet<PublicationImage> = new ReadySet();
  readonly subscriptionLinks: SubscriptionLink[] = [];
  readonly counterLinks: CounterLink[] = [];
  /** The endpoints, oldest first. Those with different tags may have the same canonical form. */
  readonly sendChannelEndpoints = new Set<SendChannelEndpoint>();
  readonly receiveChannelEndpoints = new Set<ReceiveChannelEndpoint>();
  readonly sessionIds: SessionIds;

  constructor(ctx: DriverContext) {
    this.sessionIds = new SessionIds(
      ctx.platform.random.nextInt32(),
      ctx.publicationReservedSessionIdLow,
      ctx.publicationReservedSessionIdHigh,
    );
  }

  findClient(clientId: number): AeronClient | undefined {
    return this.clients.find((client) => client.clientId === clientId);
  }

  /** Returns the existing publication that a client can share. */
  findSharedIpcPublication(streamId: number, responseCorrelationId: number): IpcPublication | undefined {
    return this.ipcPublications.find(
      (publication) =>
        publication.streamId === streamId &&
        !publication.isExclusive &&
        publication.state === 'ACTIVE' &&
        publication.params.responseCorrelationId === responseCorrelationId,
    );
  }

  findIpcPublication(registrationId: number): IpcPublication | undefined {
    return this.ipcPublications.find((publication) => publication.registrationId === registrationId);
  }

  /** Returns the existing publication that a client can share. */
  findSharedNetworkPublication(
    streamId: number,
    channelEndpoint: SendChannelEndpoint,
    responseCorrelationId: number,
  ): NetworkPublication | undefined {
    return this.networkPublications.find(
      (publication) =>
        publication.streamId === streamId &&
        publication.channelEndpoint === channelEndpoint &&
        publication.state === 'ACTIVE' &&
        !publication.isExclusive &&
        publication.params.responseCorrelationId === responseCorrelationId,
    );
  }

  findNetworkPublication(registrationId: number): NetworkPublication | undefined {
    return this.networkPublications.find((publication) => publication.registrationId === registrationId);
  }

  findNetworkPublicationByTag(tag: number): NetworkPublication | undefined {
    return tag === NULL_VALUE
      ? undefined
      : this.networkPublications.find((publication) => publication.params.entityTag === tag);
  }

  findIpcPublicationByTag(tag: number): IpcPublication | undefined {
    return tag === NULL_VALUE
      ? undefined
      : this.ipcPublications.find((publication) => publication.params.entityTag === tag);
  }

  findImage(registrationId: number): PublicationImage | undefined {
    return this.publicationImages.find((image) => image.registrationId === registrationId);
  }

  /**
   * Returns the subscription to a UDP channel with this registration id. Its IPC and spy destinations have the same id.
   */
  findNetworkSubscriptionLink(registrationId: number): NetworkSubscriptionLink | undefined {
    return this.subscriptionLinks.find(
      (link): link is NetworkSubscriptionLink =>
        link.registrationId === registrationId && link instanceof NetworkSubscriptionLink,
    );
  }

  nextAvailableSessionId(streamId: number, channel: string): number {
    return this.sessionIds.nextAvailable(streamId, channel);
  }
}

/** Removes all matching elements from a list, and returns them. */
export function takeWhere<T>(list: T[], isTaken: (element: T) => boolean): T[] {
  const taken: T[] = [];
  let keptCount = 0;
  for (const element of list) {
    if (isTaken(element)) {
      taken.push(element);
    } else {
      list[keptCount++] = element;
    }
  }
  list.length = keptCount;
  return taken;
}

/**
 * Removes the first matching element from a list, and returns it. Other matching elements remain: clients choose the
 * ids of their resources, and may use one twice.
 */
export function takeFirst<T>(list: T[], isTaken: (element: T) => boolean): T | undefined {
  const index = list.findIndex(isTaken);
  return index < 0 ? undefined : list.splice(index, 1)[0];
}
