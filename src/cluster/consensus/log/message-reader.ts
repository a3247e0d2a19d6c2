import type { FragmentHandler } from '../../../client/internal.ts';
import { FrameDescriptor } from '../../../protocol/internal.ts';
import type { SbeBuffer } from '../../../sbe/mod.ts';
import { MessageHeaderDecoder } from '../../codecs/mod.ts';

const HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;

/** The generated decoder of a message. */
interface MessageDecoder<T> {
  new (): T & { wrap(buffer: SbeBuffer, offset: number, blockLength: number, version: number): unknown };
  readonly TEMPLATE_ID: number;
  readonly SCHEMA_ID: number;
}

/**
 * Finds the messages of one type in a recording. `onMessage` receives each of them with the position at which it ends.
 */
export function messageReader<T>(
  Decoder: MessageDecoder<T>,
  onMessage: (message: T, position: number) => void,
): FragmentHandler {
  const header = new MessageHeaderDecoder();
  const message = new Decoder();
  return (buffer, offset, length, { flags, position }) => {
    if (length < HEADER_LENGTH || (flags & FrameDescriptor.UNFRAGMENTED) !== FrameDescriptor.UNFRAGMENTED) {
      return;
    }
    header.wrap(buffer, offset);
    const blockLength = header.blockLength();
    if (
      header.templateId() === Decoder.TEMPLATE_ID &&
      header.schemaId() === Decoder.SCHEMA_ID &&
      length >= HEADER_LENGTH + blockLength
    ) {
      message.wrap(buffer, offset + HEADER_LENGTH, blockLength, header.version());
      onMessage(message, position);
    }
  };
}
