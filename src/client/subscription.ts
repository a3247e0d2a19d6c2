import { AeronError, type ReadyEntry, ReadySet, type WorkHint } from '../agrona/internal.ts';
import type { Doorbell, Platform } from '../platform/mod.ts';
import {
  ChannelEndpointStatus,
  ChannelParameters,
  ChannelUri,
  LocalSocketAddressStatus,
} from '../protocol/internal.ts';
import type { BlockHandler, RawBlockHandler } from './fragment-handler.ts';
import type { AvailableImageHandler, UnavailableImageHandler } from './handlers.ts';
import type { ControlledFragmentHandler, FragmentHandler, Image } from './image.ts';
import type { ResourceClient } from './resource-client.ts';

/** The part of the client that a subscription uses. */
export interface SubscriptionClient extends ResourceClient {
  asyncAddRcvDestination(registrationId: number, endpointChannel: string): number;
  asyncRemoveRcvDestination(registrationId: number, endpointChannel: string): number;
  asyncRejectImage(imageCorrelationId: number, position: number, reason: string): number;
  removeSubscription(subscription: Subscription): void;
}

const NO_IMAGES: readonly Image[] = [];

declare module './image.ts' {
  interface OwnSubscription extends Subscription {}
}

/**
 * Receives a stream from all of its publishers. There is one `Image` for each of them, for as long as it publishes.
 *
 *     subscription.poll((buffer, offset, length, header) => { ... }, 10);
 *
 * Polls take turns between the images. The messages of one image come in the order in which they were published. A
 * message that is longer than the MTU comes in several fragments; a `FragmentAssembler` around the handler puts them
 * together. Only one thread may poll a subscription.
 */
export class Subscription {
  readonly channel: string;
  readonly streamId: number;
  readonly registrationId: number;
  readonly availableImageHandler: AvailableImageHandler | undefined;
  readonly unavailableImageHandler: UnavailableImageHandler | undefined;
  /** The id of the counter that shows the status of the channel; `ChannelEndpointStatus.NO_ID_ALLOCATED` for IPC. */
  channelStatusId = ChannelEndpointStatus.NO_ID_ALLOCATED as number;
  /** Whether it is closed. Only the client changes this. */
  isClosed = false;
  private readonly client: SubscriptionClient;
  /** Replaced, never modified, so that a running poll continues with the images with which it began. */
  private currentImages = NO_IMAGES;
  private readonly readySet: ReadySet<Image> = new ReadySet({ readsData: true });
  private nextImage = 0;
  private resolvedChannel: string | undefined;

  constructor(
    client: SubscriptionClient,
    channel: string,
    streamId: number,
    registrationId: number,
    availableImageHandler: AvailableImageHandler | undefined,
    unavailableImageHandler: UnavailableImageHandler | undefined,
  ) {
    this.client = client;
    this.channel = channel;
    this.streamId = streamId;
    this.registrationId = registrationId;
    this.availableImageHandler = availableImageHandler;
    this.unavailableImageHandler = unavailableImageHandler;
  }

  /** Passes up to `fragmentLimit` fragments to `handler`. Returns their number; 0 when closed. */
  poll(handler: FragmentHandler, fragmentLimit: number): number {
    const ready = this.readySet.ready();
    const count = ready.length;
    const start = this.startIndex(count);
    let fragments = 0;
    for (let i = start; i < start + count && fragments < fragmentLimit; i++) {
      const entry = ready[i < count ? i : i - count];
      // A handler that polls as well can shorten the array.
      if (entry !== undefined) {
        fragments += entry.item.poll(handler, fragmentLimit - fragments);
        this.restIfConsumed(entry);
      }
    }
    return fragments;
  }

  /** Polls like `poll`. The handler decides after each fragment how to continue. */
  controlledPoll(handler: ControlledFragmentHandler, fragmentLimit: number): number {
    const ready = this.readySet.ready();
    const count = ready.length;
    const start = this.startIndex(count);
    let fragments = 0;
    for (let i = start; i < start + count && fragments < fragmentLimit; i++) {
      const entry = ready[i < count ? i : i - count];
      // A handler that polls as well can shorten the array.
      if (entry !== undefined) {
        fragments += entry.item.controlledPoll(handler, fragmentLimit - fragments);
        this.restIfConsumed(entry);
      }
    }
    return fragments;
  }

  /**
   * Calls `blockPoll` of every image, with at most `blockLengthLimit` bytes from each. Returns the number of bytes
   * consumed.
   */
  blockPoll(handler: BlockHandler, blockLengthLimit: number): number {
    let bytes = 0;
    for (const image of this.currentImages) {
      bytes += image.blockPoll(handler, blockLengthLimit);
    }
    return bytes;
  }

  /**
   * Calls `rawPoll` of every image, with at most `blockLengthLimit` bytes from each. Returns the number of bytes
   * consumed.
   */
  rawPoll(handler: RawBlockHandler, blockLengthLimit: number): number {
    let bytes = 0;
    for (const image of this.currentImages) {
      bytes += image.rawPoll(handler, blockLengthLimit);
    }
    return bytes;
  }

  /** The platform of the client. */
  get platform(): Platform {
    return this.client.platform;
  }

  /**
   * Rings when there may be messages to read. Undefined if the driver has no doorbell, and for publishers on this
   * machine (IPC channels and spies), because they write to the log without the driver.
   */
  get doorbell(): Doorbell | undefined {
    const isLocal = this.currentImages.some(({ sourceIdentity }) => sourceIdentity === ChannelParameters.IPC_CHANNEL);
    return isLocal ? undefined : this.client.doorbell;
  }

  /** Whether the stream has a publisher. */
  get isConnected(): boolean {
    return this.currentImages.some((image) => !image.isClosed);
  }

  get hasNoImages(): boolean {
    return this.currentImages.length === 0;
  }

  get imageCount(): number {
    return this.currentImages.length;
  }

  /** @internal Whether a poll would find a frame. */
  get hasUnread(): boolean {
    for (const { item } of this.readySet.ready()) {
      if (item.hasFrame) {
        return true;
      }
    }
    return false;
  }

  /** The current images. The array is never modified; a later call may return a new one. */
  get images(): readonly Image[] {
    return this.currentImages;
  }

  imageBySessionId(sessionId: number): Image | undefined {
    return this.currentImages.find((image) => image.sessionId === sessionId);
  }

  imageAtIndex(index: number): Image | undefined {
    return this.currentImages[index];
  }

  /** The status of the channel, a `ChannelEndpointStatus`; `NO_ID_ALLOCATED` when closed. */
  get channelStatus(): number {
    return this.isClosed ? ChannelEndpointStatus.NO_ID_ALLOCATED : this.client.channelStatus(this.channelStatusId);
  }

  /**
   * The addresses to which the channel is bound, such as '127.0.0.1:40123'; empty for IPC and until the channel is
   * active.
   */
  localSocketAddresses(): string[] {
    return LocalSocketAddressStatus.findAddresses(this.client.countersReader, this.channelStatus, this.channelStatusId);
  }

  /** The first of `localSocketAddresses`: the actual address of an endpoint whose port is 0 in the channel. */
  resolvedEndpoint(): string | undefined {
    return LocalSocketAddressStatus.findAddress(this.client.countersReader, this.channelStatus, this.channelStatusId);
  }

  /** The channel, with the port that the system chose in place of port 0; undefined until that port is known. */
  tryResolveChannelEndpointPort(): string | undefined {
    if (this.resolvedChannel === undefined) {
      const uri = ChannelUri.parse(this.channel);
      const endpoint = uri.get('endpoint');
      if (endpoint === undefined || !endpoint.endsWith(':0') || uri.get('control-mode') === 'manual') {
        this.resolvedChannel = this.channel;
      } else {
        const resolved = this.resolvedEndpoint();
        if (resolved !== undefined) {
          uri.replaceEndpointWildcardPort(resolved);
          this.resolvedChannel = uri.toString();
        }
      }
    }
    return this.resolvedChannel;
  }

  /**
   * Adds an address from which the subscription receives; the channel must have `control-mode=manual`. Resolves when
   * the driver has added it.
   *
   * @throws RegistrationError
   */
  async addDestination(endpointChannel: string): Promise<void> {
    await this.client.awaitCommand(this.asyncAddDestination(endpointChannel));
  }

  /** Stops receiving from an address. @throws RegistrationError */
  async removeDestination(endpointChannel: string): Promise<void> {
    await this.client.awaitCommand(this.asyncRemoveDestination(endpointChannel));
  }

  /**
   * Adds a destination like `addDestination`, without waiting. Returns the id of the command for
   * `aeron.isCommandActive`. If the driver refuses, the `errorHandler` of the client gets the RegistrationError.
   */
  asyncAddDestination(endpointChannel: string): number {
    this.checkOpen();
    return this.client.asyncAddRcvDestination(this.registrationId, endpointChannel);
  }

  asyncRemoveDestination(endpointChannel: string): number {
    this.checkOpen();
    return this.client.asyncRemoveRcvDestination(this.registrationId, endpointChannel);
  }

  /** Closes the subscription and its images. */
  close(): void {
    if (!this.isClosed) {
      this.client.removeSubscription(this);
    }
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Implements `Image.reject`. */
  async rejectImage(correlationId: number, position: number, reason: string): Promise<void> {
    if (this.channel.startsWith(ChannelParameters.SPY_PREFIX)) {
      throw new AeronError(
        'NOT_SUPPORTED',
        'a spy cannot reject an image: only a subscription that receives the stream can',
      );
    }
    await this.client.awaitCommand(this.client.asyncRejectImage(correlationId, position, reason));
  }

  /** Implements `Image.asyncReject`. */
  asyncRejectImage(correlationId: number, position: number, reason: string): void {
    this.client.asyncRejectImage(correlationId, position, reason);
  }

  /** Adds an image; called by the conductor. */
  addImage(image: Image, hint?: WorkHint): void {
    this.readySet.add(image, hint);
    this.currentImages = [...this.currentImages, image];
  }

  /** Removes and closes an image, and returns it; called by the conductor. */
  removeImage(correlationId: number): Image | undefined {
    const image = this.currentImages.find((candidate) => candidate.correlationId === correlationId);
    if (image !== undefined) {
      this.readySet.remove(image);
      image.close();
      this.currentImages = this.currentImages.filter((candidate) => candidate !== image);
    }
    return image;
  }

  /** Closes the subscription and its images, and returns them; called by the conductor. */
  closeImages(): readonly Image[] {
    const images = this.currentImages;
    this.currentImages = NO_IMAGES;
    this.isClosed = true;
    for (const image of images) {
      this.readySet.remove(image);
      image.close();
    }
    return images;
  }

  private restIfConsumed(entry: ReadyEntry<Image>): void {
    if (entry.hint !== undefined && entry.item.position >= entry.hint.position) {
      this.readySet.rest(entry);
    }
  }

  private startIndex(count: number): number {
    const start = this.nextImage++;
    if (start >= count) {
      this.nextImage = 1;
      return 0;
    }
    return start;
  }

  private checkOpen(): void {
    if (this.isClosed) {
      throw new AeronError('CLOSED', `subscription ${this.registrationId} on ${this.channel} is closed`);
    }
  }
}
