import assert from 'node:assert/strict';
import {
  AgentInputs,
  AtomicBuffer,
  type AtomicCounter,
  CountersManager,
  rethrowingErrorHandler,
} from '../../../src/agrona/internal.ts';
import {
  type Aeron,
  type BufferClaim,
  type DirectBufferVector,
  type Image,
  Publication,
  Subscription,
} from '../../../src/client/mod.ts';
import { MessageHeaderEncoder } from '../../../src/cluster/codecs/mod.ts';
import { MemoryStream } from '../../../src/replay/mod.ts';
import { ManualPlatform } from '../../client/manual-platform.ts';

interface Encoder {
  wrapAndApplyHeader(buffer: AtomicBuffer, offset: number, header: MessageHeaderEncoder): unknown;
  readonly limit: number;
}

export type Fields<E> = { [Name in keyof E]?: E[Name] extends (value: infer Value) => unknown ? Value : never };

/** Encodes a message, followed by `body`. Fields of variable length must be given in the order of the schema. */
export function encoded<E extends Encoder>(
  Type: new () => E,
  fields: Fields<E>,
  body: string | Uint8Array = '',
): Buffer {
  const buffer = AtomicBuffer.allocate(16 * 1024);
  const encoder = new Type();
  encoder.wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
  for (const [name, value] of Object.entries(fields)) {
    (encoder[name as keyof E] as (value: unknown) => void)(value);
  }
  return Buffer.concat([buffer.copyBytes(0, encoder.limit), Buffer.from(body)]);
}

/** A publication that keeps its messages. */
export class FakePublication {
  isConnected = true;
  isClosed = false;
  readonly maxPayloadLength = 1376;
  maxMessageLength = 16 * 1024 * 1024;
  readonly sessionId = 77;
  readonly position = 64;
  /** The results of the next attempts, which then send nothing. */
  refusals: number[] = [];
  readonly #frames: AtomicBuffer[] = [];

  /** Returns the messages that were published since the last call. */
  take(): Buffer[] {
    return this.#frames.splice(0).map((frame) => Buffer.from(frame.u8.subarray(32, frame.getInt32(0))));
  }

  offer(buffer: AtomicBuffer, offset = 0, length = buffer.capacity): number {
    return this.offerVector([{ buffer, offset, length }]);
  }

  offerTwo(
    ...[header, headerOffset, headerLength, buffer, offset, length]: Parameters<Publication['offerTwo']>
  ): number {
    return this.offerVector([
      { buffer: header, offset: headerOffset, length: headerLength },
      { buffer, offset, length },
    ]);
  }

  offerVector(vectors: readonly DirectBufferVector[]): number {
    const bytes = Buffer.concat(
      vectors.map(({ buffer, offset = 0, length = buffer.capacity - offset }) => buffer.copyBytes(offset, length)),
    );
    return this.#append(bytes.length, (frame) => {
      frame.putInt32(0, frame.capacity);
      frame.u8.set(bytes, 32);
    });
  }

  tryClaim(length: number, claim: BufferClaim): number {
    assert(length <= this.maxPayloadLength);
    return this.#append(length, (frame) => claim.wrap(frame, 0, frame.capacity));
  }

  close(): void {
    this.isClosed = true;
    this.isConnected = false;
  }

  #append(length: number, write: (frame: AtomicBuffer) => void): number {
    if (!this.isConnected) {
      return this.isClosed ? Publication.CLOSED : Publication.NOT_CONNECTED;
    }
    if (this.refusals.length === 0) {
      this.#frames.push(AtomicBuffer.allocate(32 + length));
      write(this.#frames.at(-1)!);
    }
    return this.refusals.shift() ?? this.position;
  }
}

/** A publisher from which a subscription receives. */
export class Sender {
  readonly stream: MemoryStream;
  readonly image: Image;

  constructor(subscription: Subscription, position = 0) {
    this.stream = new MemoryStream(
      { termLength: 64 * 1024, initialTermId: 0, streamId: 1, position },
      rethrowingErrorHandler,
    );
    this.image = Object.assign(this.stream.image, { subscription });
    subscription.addImage(this.image);
  }

  /** Returns the position after the messages. */
  send(...messages: Uint8Array[]): number {
    this.stream.release();
    for (const message of messages) {
      const offer = () => this.stream.publication.offer(AtomicBuffer.copyOf(message));
      assert(offer() > 0 || offer() > 0, 'a second attempt is needed only at the end of a term');
    }
    return this.stream.publication.position;
  }
}

/** An Aeron client without a driver. It adds everything at once, unless `onGet` says otherwise. */
export class FakeAeron {
  readonly time = new ManualPlatform();
  readonly client = this as unknown as Aeron;
  readonly clientId = 55;
  readonly context = {
    platform: this.time.platform,
    aeronDirectoryName: '/dev/shm/fake',
    useConductorAgentInvoker: true,
    subscriberErrorHandler: rethrowingErrorHandler,
  };
  readonly countersReader = new CountersManager(
    AtomicBuffer.allocate(32 * 512),
    AtomicBuffer.allocate(32 * 128),
    this.time.platform.clock,
  );
  dutyCycles = 0;
  readonly inputs = new AgentInputs();
  readonly conductorAgentInvoker = { invoke: () => void this.dutyCycles++ };
  isClosed = false;
  lastCorrelationId = 1000;
  /** Called with the description of a resource. It returns false while the driver has not answered, and throws its refusal. */
  onGet = (_description: string): boolean => true;
  readonly #resources: { description: string; resource: FakePublication | Subscription | AtomicCounter }[] = [];

  /** Describes the open publications and subscriptions. */
  get open(): string[] {
    return this.#resources
      .filter(({ description, resource }) => !resource.isClosed && description !== 'counter')
      .map(({ description }) => description);
  }

  /** Returns the latest publication whose description has this text. */
  publication(text: string): FakePublication {
    return this.#find(text) as FakePublication;
  }

  subscription(text: string): Subscription {
    return this.#find(text) as Subscription;
  }

  nextCorrelationId(): number {
    return ++this.lastCorrelationId;
  }

  asyncAddPublication(channel: string, streamId: number): number {
    return this.#add(`publication ${channel} ${streamId}`, new FakePublication());
  }

  asyncAddExclusivePublication(channel: string, streamId: number): number {
    return this.#add(`exclusive ${channel} ${streamId}`, new FakePublication());
  }

  asyncAddSubscription(channel: string, streamId: number): number {
    const client = { doorbell: this.time.doorbell, removeSubscription: (closed: Subscription) => closed.closeImages() };
    return this.#add(
      `subscription ${channel} ${streamId}`,
      new Subscription(client as never, channel, streamId, 0, undefined, undefined),
    );
  }

  asyncAddCounter(typeId: number, label: string, key: Uint8Array): number {
    const counter = this.countersReader.newCounter(label, typeId, (buffer) => buffer.putBytes(0, key, 0, key.length));
    this.countersReader.setCounterRegistrationId(counter.id, this.nextCorrelationId());
    return this.#add('counter', counter);
  }

  readonly getPublication = this.#get;
  readonly getExclusivePublication = this.#get;
  readonly getSubscription = this.#get;
  readonly getCounter = this.#get;
  readonly asyncRemovePublication = this.#remove;
  readonly asyncRemoveSubscription = this.#remove;

  close(): void {
    this.isClosed = true;
  }

  #find(text: string): unknown {
    return this.#resources.findLast(({ description }) => description.includes(text))!.resource;
  }

  #add(description: string, resource: FakePublication | Subscription | AtomicCounter): number {
    return this.#resources.push({ description, resource }) - 1;
  }

  #get(id: number): unknown {
    const { description, resource } = this.#resources[id]!;
    try {
      return this.onGet(description) && !resource.isClosed ? resource : undefined;
    } catch (error) {
      resource.close();
      throw error;
    }
  }

  #remove(id: number): void {
    this.#resources[id]!.resource.close();
  }
}
