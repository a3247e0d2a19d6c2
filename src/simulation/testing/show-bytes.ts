const MAX_TEXT_LENGTH = 120;
const MAX_HEX_BYTES = 48;
const SBE_HEADER_LENGTH = 8;
/** The bytes that are shown before a difference far into a message. */
const CONTEXT_LENGTH = 16;
const MAX_FIELDS_LENGTH = 600;

export type MessageSchema = { dispatch(...given: never[]): unknown };
/** Formats a message. A long one is cut so that `offset` is visible. */
export type Show = (bytes: Uint8Array, offset?: number) => string;

/** Shows the messages of a schema as `Name { field: value }`, and all others as `showBytes` does. */
export function showWith(schema: MessageSchema | undefined): Show {
  if (schema === undefined) {
    return showBytes;
  }
  const known = { acceptNewer: true, acceptInvalidText: true, otherwise: (): undefined => undefined };
  const handlers = new Proxy(known, {
    get: (_, name: string) => Reflect.get(known, name) ?? ((values: unknown): string => `${name} ${showValue(values)}`),
  });
  return (bytes, offset) => {
    const text = schema.dispatch(bytes as never, handlers as never) as string | undefined;
    return text === undefined || text.length > MAX_FIELDS_LENGTH ? showBytes(bytes, offset) : text;
  };
}

function showValue(value: unknown): string {
  if (typeof value !== 'object' || value === null) {
    return typeof value === 'string' ? JSON.stringify(value) : `${value}${typeof value === 'bigint' ? 'n' : ''}`;
  }
  if (value instanceof Uint8Array) {
    return showBytes(value);
  }
  const fields = Object.entries(value).map(([name, each]) => `${name}: ${showValue(each)}`);
  return Array.isArray(value) ? `[${value.map(showValue).join(', ')}]` : `{ ${fields.join(', ')} }`;
}

/** Returns the offset of the first byte that differs, or -1. */
export function mismatch(a: Uint8Array, b: Uint8Array): number {
  const length = Math.max(a.length, b.length);
  for (let offset = 0; offset < length; offset++) {
    if (a[offset] !== b[offset]) {
      return offset;
    }
  }
  return -1;
}

/** Formats a message as text if it is text, or else in hex. A long one is cut so that `offset` is visible. */
function showBytes(bytes: Uint8Array, offset = 0): string {
  const decoder = new TextDecoder();
  const isText = !/[^\P{Cc}\t\r\n]|\ufffd/u.test(decoder.decode(bytes));
  const limit = isText ? MAX_TEXT_LENGTH : MAX_HEX_BYTES;
  const start = offset < limit ? 0 : offset - CONTEXT_LENGTH;
  const part = bytes.subarray(start, start + limit);
  const content = isText
    ? decoder.decode(part)
    : Array.from(part, (byte) => byte.toString(16).padStart(2, '0')).join(' ');
  const cut = `${start > 0 ? '...' : ''}${content}${start + limit < bytes.length ? '...' : ''}`;
  return isText ? `'${cut}'` : `<${bytes.length} bytes${showTemplate(bytes)}: ${cut}>`;
}

/** Names the template of a message that begins with a plausible SBE header. */
function showTemplate(bytes: Uint8Array): string {
  if (bytes.length < SBE_HEADER_LENGTH) {
    return '';
  }
  const header = new DataView(bytes.buffer, bytes.byteOffset);
  const templateId = header.getUint16(2, true);
  const fits = SBE_HEADER_LENGTH + header.getUint16(0, true) <= bytes.length;
  return fits && templateId > 0 ? `, SBE template ${templateId}` : '';
}
