import { messageOf, SECOND_NS } from '../../../agrona/internal.ts';
import type { Aeron, Image, Subscription } from '../../../client/internal.ts';
import { ChannelUri, isDriverSecured, isMulticastEndpoint } from '../../../protocol/internal.ts';
import { ClusterError } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { IngressAdapter } from './ingress-adapter.ts';

const RETRY_INTERVAL_NS = SECOND_NS;

/**
 * Opens the ingress of this member when it begins to lead or to follow, and closes it before an election. No method
 * waits.
 */
export class IngressChannels {
  readonly #aeron: Aeron;
  readonly #context: ConsensusModuleContext;
  readonly #adapter: IngressAdapter;
  readonly #onUnavailableImage: (image: Image) => void;
  #registrationIds: number[] | undefined;
  #isLeader = false;
  #retryDeadlineNs: number | undefined;
  #isFailureTold = false;

  constructor(
    aeron: Aeron,
    context: ConsensusModuleContext,
    adapter: IngressAdapter,
    onUnavailableImage: (image: Image) => void,
  ) {
    this.#aeron = aeron;
    this.#context = context;
    this.#adapter = adapter;
    this.#onUnavailableImage = (image) => {
      onUnavailableImage(image);
      adapter.freeSessionBuffer(image.sessionId, image.subscription.channel.startsWith('aeron:ipc'));
    };
  }

  /**
   * Begins to receive messages of clients. Followers do that as well, to redirect them, unless the ingress is
   * multicast.
   */
  open(isLeader: boolean): void {
    this.#isLeader = isLeader;
    this.#registrationIds = this.#channels(isLeader).map((channel) =>
      this.#aeron.asyncAddSubscription(channel, this.#context.ingressStreamId, undefined, this.#onUnavailableImage),
    );
  }

  /**
   * Continues to open the ingress. When that fails, it retries after a second.
   * @throws ClusterError INGRESS_UNAVAILABLE on the first failure
   */
  poll(nowNs: number): number {
    if (this.#retryDeadlineNs !== undefined && nowNs - this.#retryDeadlineNs >= 0) {
      this.#retryDeadlineNs = undefined;
      this.open(this.#isLeader);
    }
    if (this.#registrationIds === undefined) {
      return 0;
    }
    const subscriptions: (Subscription | undefined)[] = [];
    try {
      for (const registrationId of this.#registrationIds) {
        subscriptions.push(this.#aeron.getSubscription(registrationId));
      }
    } catch (cause) {
      this.close();
      this.#retryDeadlineNs = nowNs + RETRY_INTERVAL_NS;
      if (this.#isFailureTold) {
        return 0;
      }
      this.#isFailureTold = true;
      const { ingress } = this.#context.thisMember.endpoints;
      throw new ClusterError(
        'INGRESS_UNAVAILABLE',
        `no client can reach this member, which tries again every second to listen on its ingress endpoint ${ingress}` +
          ` (ingressChannel, clusterMembers): ${messageOf(cause)}`,
        { cause },
      );
    }
    const [subscription, ipcSubscription] = subscriptions;
    if (subscription === undefined || subscriptions.includes(undefined)) {
      return 0;
    }
    this.#registrationIds = undefined;
    this.#isFailureTold = false;
    this.#adapter.connect(subscription, ipcSubscription);
    return 1;
  }

  close(): void {
    for (const registrationId of this.#registrationIds ?? []) {
      this.#aeron.asyncRemoveSubscription(registrationId);
    }
    this.#registrationIds = undefined;
    this.#retryDeadlineNs = undefined;
    this.#adapter.close();
  }

  /** The channels to subscribe to; none for a follower with multicast ingress. */
  #channels(isLeader: boolean): string[] {
    const { ingressChannel, isIpcIngressAllowed, thisMember } = this.#context;
    const uri = ChannelUri.parse(ingressChannel);
    const endpoint = uri.get('endpoint') ?? thisMember.endpoints.ingress;
    if (!isLeader && isMulticastEndpoint(endpoint)) {
      return [];
    }
    if (!uri.isIpc) {
      uri.put('endpoint', endpoint);
      uri.put('rejoin', 'false');
      uri.put('reliable', 'true');
      // A driver with credentials admits clients only to channels that ask for it.
      if (isDriverSecured(this.#aeron.countersReader)) {
        uri.put('admit', uri.get('admit') ?? 'any');
      }
    }
    return [uri.toString(), ...(isLeader && isIpcIngressAllowed ? ['aeron:ipc'] : [])];
  }
}
