import {
  AeronError,
  AeronEvent,
  type AtomicBuffer,
  type AtomicCounter,
  type NanoClock,
  NULL_VALUE,
} from '../../agrona/internal.ts';
import type { SocketAddress } from '../../platform/mod.ts';
import { ErrorFlyweight, StatusMessageFlyweight } from '../../protocol/internal.ts';
import type { DriverContext } from '../driver-context.ts';
import type { DatagramBatch } from './datagram-batch.ts';
import { NameCheck } from './name-check.ts';

/**
 * The time without a status message after which a dynamic destination is removed, and the name of any other is resolved
 * again.
 */
export const DESTINATION_TIMEOUT_NS = 5_000_000_000;
/** The maximum number of destinations that clients can add to one publication channel. */
export const MANUAL_DESTINATIONS_MAX = 4096;

/** The transport that sends the datagrams. */
export interface DestinationSender {
  /**
   * Returns the number of datagrams of the batch that were sent, or `ifRefused` when the system refuses to send to the
   * address.
   */
  sendBatchTo(batch: DatagramBatch, to: SocketAddress, ifRefused: number): number;
}

interface Destination {
  /** Undefined while its name is unresolved; no data is sent to it then. */
  address: SocketAddress | undefined;
  readonly registrationId: number;
  /**
   * The 'host:port' given by a client, for resolving it again; undefined when the address was taken from a status
   * message.
   */
  readonly endpoint: string | undefined;
  readonly nameCheck: NameCheck | undefined;
  receiverId: bigint;
  isReceiverIdValid: boolean;
  timeOfLastActivityNs: number;
}

/**
 * The destinations of a multi-destination publication. Each datagram is sent to all of them, starting with a different
 * one each time.
 *
 * Only the sender uses it. Upstream: `MultiSndDestination` and its kinds in `SendChannelEndpoint.java`.
 */
export abstract class MultiSndDestination {
  protected destinations: Destination[] = [];
  protected readonly nanoClock: NanoClock;
  private readonly destinationsCounter: AtomicCounter;
  private roundRobinIndex = 0;

  constructor(nanoClock: NanoClock, destinationsCounter: AtomicCounter) {
    this.nanoClock = nanoClock;
    this.destinationsCounter = destinationsCounter;
  }

  /**
   * Sends a batch to all destinations. Returns the number of datagrams, counted from the first, that were sent to every
   * destination. A destination to which the system refuses to send, for example because there is no route, loses them,
   * and does not delay the others.
   */
  send(batch: DatagramBatch, sender: DestinationSender): number {
    const destinations = this.destinations;
    const length = destinations.length;
    if (this.roundRobinIndex >= length) {
      this.roundRobinIndex = 0;
    }
    let index = this.roundRobinIndex++;
    let minSent = batch.count;
    for (let i = 0; i < length; i++) {
      const { address } = destinations[index]!;
      if (address !== undefined) {
        minSent = Math.min(minSent, sender.sendBatchTo(batch, address, batch.count));
      }
      index = index + 1 === length ? 0 : index + 1;
    }
    return minSent;
  }

  /** Returns the address of the destination that equals `source`, always as the same object. */
  addressOf(source: SocketAddress): SocketAddress | undefined {
    return this.destinations.find(({ address }) => address?.equals(source))?.address;
  }

  abstract onStatusMessage(buffer: AtomicBuffer, offset: number, source: SocketAddress): void;

  /** Returns the registration id of the destination that has sent an error frame, or -1. */
  findRegistrationId(_buffer: AtomicBuffer, _offset: number, _source: SocketAddress): number {
    return NULL_VALUE;
  }

  close(): void {
    this.destinationsCounter.close();
  }

  protected onDestinationsChange(): void {
    this.destinationsCounter.setRelease(this.destinations.length);
  }
}

/** Destinations that clients add and remove. */
export class ManualSndMultiDestination extends MultiSndDestination {
  onStatusMessage(buffer: AtomicBuffer, offset: number, source: SocketAddress): void {
    const receiverId = StatusMessageFlyweight.receiverId(buffer, offset);
    const destination = this.find(receiverId, source);
    if (destination !== undefined) {
      destination.receiverId = receiverId;
      destination.isReceiverIdValid = true;
      destination.timeOfLastActivityNs = this.nanoClock.nanoTime();
    }
  }

  /** @throws AeronError TOO_MANY_DESTINATIONS */
  addDestination(endpoint: string, address: SocketAddress | undefined, registrationId: number): void {
    if (this.destinations.length >= MANUAL_DESTINATIONS_MAX) {
      throw tooMany(MANUAL_DESTINATIONS_MAX, endpoint);
    }
    this.destinations.push({
      address,
      registrationId,
      endpoint,
      nameCheck: new NameCheck(this.nanoClock.nanoTime()),
      receiverId: 0n,
      isReceiverIdValid: false,
      timeOfLastActivityNs: this.nanoClock.nanoTime(),
    });
    this.onDestinationsChange();
  }

  has(endpoint: string): boolean {
    return this.destinations.some((destination) => destination.endpoint === endpoint);
  }

  /** Removes the destination that was added with this endpoint, or else one with the same address. */
  removeDestination(endpoint: string, address: SocketAddress | undefined): void {
    const index = this.destinations.findIndex((destination) => destination.endpoint === endpoint);
    const isSame = (other: SocketAddress | undefined) => address !== undefined && other?.equals(address) === true;
    this.removeAt(index >= 0 ? index : this.destinations.findIndex((destination) => isSame(destination.address)));
  }

  removeDestinationById(registrationId: number): void {
    this.removeAt(this.destinations.findIndex((destination) => destination.registrationId === registrationId));
  }

  /** Requests a new lookup for the names of silent and of new destinations. */
  checkForReResolution(
    nowNs: number,
    reResolve: (endpoint: string, address: SocketAddress | undefined, isInUse: boolean) => void,
  ): void {
    for (const destination of this.destinations) {
      const isSilent = destination.timeOfLastActivityNs + DESTINATION_TIMEOUT_NS < nowNs;
      if (destination.endpoint !== undefined && destination.nameCheck?.poll(nowNs, isSilent)) {
        reResolve(destination.endpoint, destination.address, !isSilent);
      }
    }
  }

  updateDestination(endpoint: string, newAddress: SocketAddress): void {
    for (const destination of this.destinations) {
      if (destination.endpoint === endpoint) {
        destination.address = newAddress;
        destination.isReceiverIdValid = false;
      }
    }
  }

  override findRegistrationId(buffer: AtomicBuffer, offset: number, source: SocketAddress): number {
    return this.find(ErrorFlyweight.receiverId(buffer, offset), source)?.registrationId ?? NULL_VALUE;
  }

  /**
   * Finds a destination by receiver id and port once the id is known, since address translation may change the address.
   */
  private find(receiverId: bigint, source: SocketAddress): Destination | undefined {
    return this.destinations.find((destination) =>
      destination.isReceiverIdValid
        ? destination.receiverId === receiverId && destination.address?.port === source.port
        : destination.address?.port === source.port && destination.address.host === source.host,
    );
  }

  private removeAt(index: number): void {
    if (index >= 0) {
      this.destinations.splice(index, 1);
      this.onDestinationsChange();
    }
  }
}

type DynamicDestinationOptions = Pick<
  DriverContext,
  'dynamicDestinationsLimit' | 'dynamicDestinationsPerSourceLimit' | 'errorHandler'
>;

/**
 * Destinations that join with status messages, and are removed after a timeout. Any sender of a status message gets the
 * whole stream. So their number is limited, in total and for each address.
 */
export class DynamicSndMultiDestination extends MultiSndDestination {
  private readonly options: DynamicDestinationOptions;
  /** The limits that were reported, so that each is reported once. */
  private readonly reported = new Set<string>();

  constructor(nanoClock: NanoClock, destinationsCounter: AtomicCounter, options: DynamicDestinationOptions) {
    super(nanoClock, destinationsCounter);
    this.options = options;
  }

  override send(batch: DatagramBatch, sender: DestinationSender): number {
    this.removeInactiveDestinations();
    return super.send(batch, sender);
  }

  onStatusMessage(buffer: AtomicBuffer, offset: number, source: SocketAddress): void {
    const receiverId = StatusMessageFlyweight.receiverId(buffer, offset);
    for (let i = 0; i < this.destinations.length; i++) {
      const destination = this.destinations[i]!;
      if (destination.receiverId === receiverId && destination.address?.port === source.port) {
        destination.timeOfLastActivityNs = this.nanoClock.nanoTime();
        return;
      }
    }
    this.add(receiverId, source);
  }

  private add(receiverId: bigint, address: SocketAddress): void {
    const { dynamicDestinationsLimit, dynamicDestinationsPerSourceLimit } = this.options;
    if (this.destinations.length >= dynamicDestinationsLimit) {
      this.refuse(address, `aeron.driver.dynamic.destinations.limit=${dynamicDestinationsLimit}`);
      return;
    }
    if (this.countOf(address.host) >= dynamicDestinationsPerSourceLimit) {
      this.refuse(address, `aeron.driver.dynamic.destinations.per.source.limit=${dynamicDestinationsPerSourceLimit}`);
      return;
    }
    this.destinations.push({
      address,
      registrationId: NULL_VALUE,
      endpoint: undefined,
      nameCheck: undefined,
      receiverId,
      isReceiverIdValid: true,
      timeOfLastActivityNs: this.nanoClock.nanoTime(),
    });
    this.onDestinationsChange();
  }

  private countOf(host: string): number {
    let count = 0;
    for (const destination of this.destinations) {
      count += destination.address?.host === host ? 1 : 0;
    }
    return count;
  }

  private refuse(address: SocketAddress, limit: string): void {
    if (!this.reported.has(limit)) {
      this.reported.add(limit);
      this.options.errorHandler(
        new AeronEvent(
          'TOO_MANY_DESTINATIONS',
          `refused to add ${address.key} to the destinations of a channel: ${limit}`,
        ),
      );
    }
  }

  private removeInactiveDestinations(): void {
    const destinations = this.destinations;
    const deadlineNs = this.nanoClock.nanoTime() - DESTINATION_TIMEOUT_NS;
    const countBefore = destinations.length;
    for (let i = countBefore - 1; i >= 0; i--) {
      if (destinations[i]!.timeOfLastActivityNs < deadlineNs) {
        destinations[i] = destinations[destinations.length - 1]!;
        destinations.pop();
      }
    }
    if (destinations.length !== countBefore) {
      this.onDestinationsChange();
    }
  }
}

function tooMany(limit: number, refused: string): AeronError {
  return new AeronError(
    'TOO_MANY_DESTINATIONS',
    `a channel can have at most ${limit} destinations, refused ${refused}; remove one, or use another channel`,
  );
}
