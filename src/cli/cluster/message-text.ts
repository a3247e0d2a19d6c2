import { AtomicBuffer, printable } from '../../agrona/internal.ts';
import { MessageHeaderDecoder, SessionMessageHeaderDecoder } from '../../cluster/codecs/mod.ts';
import { sbeText } from '../../kit/history/mod.ts';
import type { Schema } from '../../sbe/mod.ts';
import { callsIn } from './describe-kit.ts';

const MAX_SHOWN_BYTES = 200;

/** Formats the content of a message: as calls, as SBE fields, as text, or in hexadecimal if there are non-printable characters. */
export function messageText(message: Uint8Array | undefined, schema: Schema | undefined): string {
  if (message === undefined) {
    return 'nothing';
  }
  const whole = withoutHeader(message);
  const decoded = callsIn(whole) ?? (schema && sbeText(schema, whole));
  if (decoded !== undefined) {
    return decoded;
  }
  const content = whole.subarray(0, MAX_SHOWN_BYTES);
  const text = new TextDecoder().decode(content);
  return printable(text) === text
    ? `'${text}'`
    : content.reduce((hex, byte) => `${hex} ${byte.toString(16).padStart(2, '0')}`, 'bytes');
}

function withoutHeader(message: Uint8Array): Uint8Array {
  const headerLength = MessageHeaderDecoder.ENCODED_LENGTH + SessionMessageHeaderDecoder.BLOCK_LENGTH;
  if (message.length < headerLength) {
    return message;
  }
  const header = new MessageHeaderDecoder().wrap(AtomicBuffer.copyOf(message), 0);
  const isSessionMessage =
    header.schemaId() === SessionMessageHeaderDecoder.SCHEMA_ID &&
    header.templateId() === SessionMessageHeaderDecoder.TEMPLATE_ID;
  return isSessionMessage ? message.subarray(headerLength) : message;
}
