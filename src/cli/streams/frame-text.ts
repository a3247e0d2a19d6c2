import { type AtomicBuffer, printable } from '../../agrona/internal.ts';
import { DataHeaderFlyweight, HeaderFlyweight } from '../../protocol/internal.ts';

/** Long content is converted in pieces, because a term can be a gigabyte long, which exceeds the maximum length of a string. */
const PIECE_LENGTH = 64 * 1024;

/** How the inspectors format the content of messages. */
export interface FrameFormat {
  readonly isJson: boolean;
  readonly dataFormat: string;
  /** The maximum number of bytes to print for each message. */
  readonly limit: number;
}

/** Formats the header of a message. Upstream: `DataHeaderFlyweight.toString`. */
export function describeHeader(buffer: AtomicBuffer, offset: number): string {
  const fields = Object.entries(headerFields(buffer, offset));
  const texts = fields.map(
    ([name, value]) => `${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}=${value}`,
  );
  return `DATA Header{${texts.join(' ')}}`;
}

/** Formats the header and content of the message at an offset, in pieces. Upstream: `LogInspector`. */
export function* describeFrame(
  buffer: AtomicBuffer,
  offset: number,
  contentLength: number,
  { dataFormat, isJson, limit }: FrameFormat,
): Generator<string> {
  const begin = offset + DataHeaderFlyweight.HEADER_LENGTH;
  const end = begin + Math.min(contentLength, limit, buffer.capacity - begin);
  if (isJson) {
    const { reservedValue, ...fields } = headerFields(buffer, offset);
    const data = Buffer.from(buffer.u8.subarray(begin, end)).toString('hex');
    yield `${JSON.stringify({ offset, ...fields, reservedValue: `${reservedValue}`, data })}\n`;
    return;
  }
  yield `${offset}: ${describeHeader(buffer, offset)}\n`;
  for (let at = begin; at < end; at += PIECE_LENGTH) {
    const bytes = buffer.u8.subarray(at, Math.min(end, at + PIECE_LENGTH));
    yield dataFormat === 'hex' ? Buffer.from(bytes).toString('hex').toUpperCase() : ascii(bytes);
  }
  yield '\n';
}

function headerFields(buffer: AtomicBuffer, offset: number) {
  return {
    frameLength: HeaderFlyweight.frameLength(buffer, offset),
    version: HeaderFlyweight.version(buffer, offset),
    flags: HeaderFlyweight.flagsToString(HeaderFlyweight.flags(buffer, offset)),
    type: HeaderFlyweight.headerType(buffer, offset),
    termOffset: DataHeaderFlyweight.termOffset(buffer, offset),
    sessionId: DataHeaderFlyweight.sessionId(buffer, offset),
    streamId: DataHeaderFlyweight.streamId(buffer, offset),
    termId: DataHeaderFlyweight.termId(buffer, offset),
    reservedValue: DataHeaderFlyweight.reservedValue(buffer, offset),
  };
}

/** Converts bytes to text as upstream does, but removes control characters when printing to a terminal. */
function ascii(bytes: Uint8Array): string {
  const text = Buffer.from(bytes.map((byte) => (byte < 0x80 ? byte : 0))).toString('latin1');
  return process.stdout.isTTY ? printable(text) : text;
}
