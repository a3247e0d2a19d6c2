import type { AtomicBuffer } from '../../agrona/internal.ts';

/** The first field of the datagrams of `aeron skip`, which share a port with Aeron's frames. */
const SKIP_PROTOCOL = 'aeron-ts skip 1';
/** After the CBOR heads of an array and of a text. */
const PROTOCOL_OFFSET = 2;

export function isSkipDatagram(buffer: AtomicBuffer, offset: number, length: number): boolean {
  let matches = length > PROTOCOL_OFFSET + SKIP_PROTOCOL.length;
  for (let i = 0; matches && i < SKIP_PROTOCOL.length; i++) {
    matches = buffer.u8[offset + PROTOCOL_OFFSET + i] === SKIP_PROTOCOL.charCodeAt(i);
  }
  return matches;
}
