import { AtomicBuffer } from '../../../src/agrona/internal.ts';
import { ControlledFragmentAction } from '../../../src/client/internal.ts';
import { MessageHeaderEncoder } from '../../../src/cluster/codecs/mod.ts';

interface Encoder {
  wrapAndApplyHeader(buffer: AtomicBuffer, offset: number, header: MessageHeaderEncoder): { readonly limit: number };
}

/** Encodes a message. Groups, texts and bytes must be in the order of the schema. */
export function encoded(Type: new () => Encoder, fields: object): Uint8Array {
  const buffer = AtomicBuffer.allocate(32 * 1024);
  const encoder = new Type().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
  fill(encoder, fields);
  return buffer.copyBytes(0, encoder.limit);
}

function fill(encoder: object, fields: object): void {
  const methods = encoder as Record<string, (value: unknown) => { next(): object }>;
  for (const [name, value] of Object.entries(fields)) {
    if (Array.isArray(value)) {
      const group = methods[`${name}Count`]!(value.length);
      for (const entry of value) {
        fill(group.next(), entry);
      }
    } else {
      methods[value instanceof Uint8Array ? `put${name[0]!.toUpperCase()}${name.slice(1)}` : name]!(value);
    }
  }
}

type Handler = (buffer: AtomicBuffer, offset: number, length: number, header: never) => unknown;

/** An image, and its subscription. Each message takes 100 bytes of the stream, whatever its length. */
export class FakeStream {
  readonly subscription = this;
  readonly sessionId = 7;
  readonly termBufferLength = 65_536;
  messages: Uint8Array[];
  channel = '';
  streamId = 0;
  registrationId = 0;
  channelStatus = 1;
  joinPosition = 0;
  position = 0;
  isClosed = false;
  hasImage = true;

  constructor(...messages: Uint8Array[]) {
    this.messages = messages;
  }

  imageBySessionId(): this | undefined {
    return this.hasImage ? this : undefined;
  }

  resolvedEndpoint(): string {
    return '10.0.0.1:4711';
  }

  tryResolveChannelEndpointPort(): string {
    return this.channel.replace(':0', ':4711');
  }

  poll(handler: Handler, limit: number): number {
    return this.controlledPoll(handler, limit);
  }

  controlledPoll(handler: Handler, limit: number): number {
    return this.boundedControlledPoll(handler, Number.POSITIVE_INFINITY, limit);
  }

  boundedControlledPoll(handler: Handler, bound: number, limit: number): number {
    let count = 0;
    while (count < limit && this.position < bound && this.messages.length > 0) {
      const message = this.messages.shift()!;
      const buffer = AtomicBuffer.allocate(message.length + 64);
      buffer.u8.set(message, 32);
      this.position += 100;
      count++;
      if (handler(buffer, 32, message.length, headerAt(this.position)) === ControlledFragmentAction.BREAK) {
        break;
      }
    }
    return count;
  }

  controlledPeek(position: number, handler: Handler, bound: number): number {
    const copy = Object.assign(new FakeStream(...this.messages), { position });
    copy.boundedControlledPoll(handler, bound, Number.POSITIVE_INFINITY);
    return copy.position;
  }

  close(): void {
    this.isClosed = true;
  }
}

/** The header of an unfragmented message of a `FakeStream` that ends at a position. */
function headerAt(position: number): never {
  return { flags: 0xc0, position, sessionId: 7, image: { sourceIdentity: 'client:9', correlationId: 4 } } as never;
}

/** A publication that keeps its messages, each of which takes 100 bytes of the stream. */
export class FakePublication {
  readonly platform = { park() {} };
  readonly sent: Uint8Array[] = [];
  /** The results of the next offers, which fail. */
  refusals: number[] = [];
  channel = '';
  streamId = 0;
  sessionId = 7;
  position = 0;
  availableWindow = 1;
  isConnected = true;
  isClosed = false;

  offer(buffer: AtomicBuffer, offset: number, length: number): number {
    if (this.refusals.length > 0) {
      return this.refusals.shift()!;
    }
    this.sent.push(buffer.copyBytes(offset, length));
    this.position += 100;
    return this.position;
  }

  close(): void {
    this.isClosed = true;
  }
}
