import type { Layout, MessageLayout } from './layout.ts';
import { MessageReader, Unreadable } from './message-reader.ts';
import { MessageWriter } from './message-writer.ts';
import { checkCount, type SbeBuffer, sbeBuffer } from './runtime.ts';
import { SbeError } from './sbe-error.ts';
import { describeValue } from './scalars.ts';

/** Why `dispatch` did not pass a message to a handler. */
export interface MessageProblem {
  readonly reason:
    | 'truncated'
    | 'unknown-schema'
    | 'unknown-template'
    | 'newer-version'
    | 'invalid-value'
    | 'unhandled';
  /** An explanation in ASCII, for a log or a reply. */
  readonly text: string;
}

/** The names of messages never begin with a small letter, so they cannot clash with the other properties. */
type Handlers<Received, Result> = { readonly [Name in keyof Received]?: (message: Received[Name]) => Result } & {
  /** Called for every message that reaches no other handler. */
  readonly otherwise: (problem: MessageProblem) => Result;
  /** Reads the known fields of messages from a newer version of the schema, instead of refusing them. */
  readonly acceptNewer?: boolean;
  /** Reads text as Java does: invalid bytes become U+FFFD, and the schema's range of characters is not checked. */
  readonly acceptInvalidText?: boolean;
  /** Passes on the null value of a required number or enum as Java does, although it is outside the range of the field. */
  readonly acceptNullValues?: boolean;
};

export interface MessageCodec<Sent, Received> {
  /**
   * Returns a new array with the message and its header.
   * @throws SbeError SBE_RANGE when a value is missing, has the wrong type, or is outside the range of the schema
   */
  encode<Name extends keyof Sent>(name: Name, values: Sent[Name]): Uint8Array;
  /** Decodes and checks a whole message, calls one handler, and returns its result. The values are copies. */
  dispatch<Result = void>(message: Uint8Array | SbeBuffer, handlers: Handlers<Received, Result>): Result;
  dispatch<Result = void>(
    buffer: Uint8Array | SbeBuffer,
    offset: number,
    length: number,
    handlers: Handlers<Received, Result>,
  ): Result;
}

/** Makes the `encode` and `dispatch` of a generated `messages.ts`. */
export function messageCodec<Sent, Received>(layout: Layout): MessageCodec<Sent, Received> {
  const byName = new Map<unknown, MessageLayout>(layout.messages.map((message) => [message.name, message]));
  const byId = new Map(layout.messages.map((message) => [message.id, message]));
  let idleWriter: MessageWriter | undefined;
  return {
    encode(name, values): Uint8Array {
      const message = byName.get(name);
      if (message === undefined) {
        const names = [...byName.keys()].join(', ');
        throw new SbeError('SBE_RANGE', `the schema has no message ${describeValue(name)}; it has ${names}`);
      }
      // A getter among the values may encode another message meanwhile.
      const writer = idleWriter ?? new MessageWriter(layout);
      idleWriter = undefined;
      const bytes = writer.write(message, values);
      idleWriter = writer;
      return bytes;
    },

    dispatch<Result>(
      source: Uint8Array | SbeBuffer,
      ...rest: [Handlers<Received, Result>] | [number, number, Handlers<Received, Result>]
    ): Result {
      const buffer = 'u8' in source ? source : sbeBuffer(source);
      const [offset, length, handlers] = rest.length === 1 ? [0, buffer.u8.length, rest[0]] : rest;
      checkCount('offset', offset, buffer.u8.length);
      checkCount('length', length, buffer.u8.length - offset);
      const reader = new MessageReader(buffer, offset, length, layout);
      reader.acceptsInvalidText = handlers.acceptInvalidText === true;
      reader.acceptsNullValues = handlers.acceptNullValues === true;
      const read = decode(layout, byId, reader, handlers.acceptNewer === true);
      if ('reason' in read) {
        return handlers.otherwise(read);
      }
      const handler: unknown = handlers[read.name as keyof Received];
      return typeof handler === 'function'
        ? handler.call(handlers, read.values)
        : handlers.otherwise({ reason: 'unhandled', text: `the message ${read.name} is not expected here` });
    },
  };
}

function decode(
  { header, id, version }: Layout,
  byId: ReadonlyMap<number, MessageLayout>,
  reader: MessageReader,
  acceptNewer: boolean,
): MessageProblem | { readonly name: string; readonly values: object } {
  try {
    const start = reader.take(header.length, 'its header');
    // Like the flyweights, this ignores a schema id that is not sent.
    const schemaId = typeof header.schemaId === 'number' ? id : reader.count(start, header.schemaId);
    if (schemaId !== id) {
      return { reason: 'unknown-schema', text: `the message has schema id ${schemaId}, but this schema has id ${id}` };
    }
    const templateId = reader.count(start, header.templateId);
    const message = byId.get(templateId);
    if (message === undefined) {
      return {
        reason: 'unknown-template',
        text: `version ${version} of schema ${id} has no template id ${templateId}`,
      };
    }
    const { name } = message;
    reader.version = reader.count(start, header.version);
    if (reader.version > version && !acceptNewer) {
      const text = `${name} has schema version ${reader.version}, but the receiver has version ${version}; upgrade the receiver first`;
      return { reason: 'newer-version', text };
    }
    return { name, values: reader.block(message, reader.count(start, header.blockLength), name) };
  } catch (error) {
    if (error instanceof Unreadable) {
      return { reason: error.reason, text: error.message };
    }
    throw error;
  }
}
