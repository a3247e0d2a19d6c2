import { AeronError, type AtomicBuffer } from '../../agrona/internal.ts';

/*
 * The name and address of a driver. A resolution frame consists of a header of 8 bytes and of entries whose length is a
 * multiple of 8.
 *
 *      0        1        2        3        4        5        6        7        8
 *      +--------+--------+--------+--------+--------+--------+--------+--------+
 *    0 |  type  | flags  |    udp port     |             age, ms               |
 *      +--------+--------+--------+--------+--------+--------+--------+--------+
 *    8 |  address: 4 bytes (type 1) or 16 bytes (type 2) ...
 *      +--------+--------+
 *      |   name length   |  name ...
 *      +--------+--------+
 */
const RES_TYPE_NAME_TO_IP4_MD = 0x01;
const RES_TYPE_NAME_TO_IP6_MD = 0x02;
/** Set when the entry describes the driver that sent it. */
export const SELF_FLAG = 0x80;
const MAX_NAME_LENGTH = 512;

const RES_TYPE_FIELD_OFFSET = 0;
const RES_FLAGS_FIELD_OFFSET = 1;
const UDP_PORT_FIELD_OFFSET = 2;
const AGE_IN_MS_FIELD_OFFSET = 4;
const ADDRESS_FIELD_OFFSET = 8;
const ADDRESS_LENGTH_IP4 = 4;
const ADDRESS_LENGTH_IP6 = 16;

const utf8Encoder = new TextEncoder();

export interface ResolutionEntry {
  readonly flags: number;
  readonly udpPort: number;
  readonly ageInMs: number;
  /** The 4 or 16 bytes of the address in network order. */
  readonly address: Uint8Array;
  readonly name: string;
}

/** Writes an entry and returns its length. @throws AeronError INVALID_RESOLUTION_ENTRY */
export function encode(buffer: AtomicBuffer, offset: number, entry: ResolutionEntry): number {
  const name = utf8Encoder.encode(entry.name);
  const addressLength = entry.address.length;
  if (addressLength !== ADDRESS_LENGTH_IP4 && addressLength !== ADDRESS_LENGTH_IP6) {
    throw new AeronError('INVALID_RESOLUTION_ENTRY', `an address must have 4 or 16 bytes, not ${addressLength}`);
  }
  if (name.length === 0 || name.length > MAX_NAME_LENGTH) {
    throw new AeronError(
      'INVALID_RESOLUTION_ENTRY',
      `a name must have 1 to ${MAX_NAME_LENGTH} bytes, not ${name.length}`,
    );
  }
  const nameOffset = offset + ADDRESS_FIELD_OFFSET + addressLength;
  const type = addressLength === ADDRESS_LENGTH_IP4 ? RES_TYPE_NAME_TO_IP4_MD : RES_TYPE_NAME_TO_IP6_MD;
  buffer.putInt8(offset + RES_TYPE_FIELD_OFFSET, type);
  buffer.putInt8(offset + RES_FLAGS_FIELD_OFFSET, entry.flags);
  buffer.putInt16(offset + UDP_PORT_FIELD_OFFSET, entry.udpPort);
  buffer.putInt32(offset + AGE_IN_MS_FIELD_OFFSET, entry.ageInMs);
  buffer.putBytes(offset + ADDRESS_FIELD_OFFSET, entry.address, 0, addressLength);
  buffer.putInt16(nameOffset, name.length);
  buffer.putBytes(nameOffset + 2, name, 0, name.length);
  return entryLengthRequired(addressLength, name.length);
}

/**
 * Reads the entry at an offset. `available` is the number of bytes from there on. Returns undefined when they do not
 * contain a complete valid entry.
 */
export function decode(buffer: AtomicBuffer, offset: number, available: number): ResolutionEntry | undefined {
  const length = entryLength(buffer, offset, available);
  if (length === 0) {
    return undefined;
  }
  const addressLength = addressLengthOf(buffer.getUint8(offset + RES_TYPE_FIELD_OFFSET));
  const nameOffset = offset + ADDRESS_FIELD_OFFSET + addressLength;
  return {
    flags: buffer.getUint8(offset + RES_FLAGS_FIELD_OFFSET),
    udpPort: buffer.getUint16(offset + UDP_PORT_FIELD_OFFSET),
    ageInMs: buffer.getInt32(offset + AGE_IN_MS_FIELD_OFFSET),
    address: buffer.copyBytes(offset + ADDRESS_FIELD_OFFSET, addressLength),
    name: buffer.getStringWithoutLength(nameOffset + 2, buffer.getUint16(nameOffset)),
  };
}

/**
 * Distance to the next entry in bytes, which may be beyond the end of the frame; 0 when there is no complete valid
 * entry.
 */
export function entryLength(buffer: AtomicBuffer, offset: number, available: number): number {
  if (available < ADDRESS_FIELD_OFFSET) {
    return 0;
  }
  const addressLength = addressLengthOf(buffer.getUint8(offset + RES_TYPE_FIELD_OFFSET));
  const fixedLength = ADDRESS_FIELD_OFFSET + addressLength + 2;
  if (addressLength === 0 || available < fixedLength) {
    return 0;
  }
  const nameLength = buffer.getUint16(offset + ADDRESS_FIELD_OFFSET + addressLength);
  const isValid = nameLength > 0 && nameLength <= MAX_NAME_LENGTH && available - fixedLength >= nameLength;
  return isValid ? entryLengthRequired(addressLength, nameLength) : 0;
}

/** Length of an entry in bytes, given the lengths of its address and name. */
export function entryLengthRequired(addressLength: number, nameLength: number): number {
  return (ADDRESS_FIELD_OFFSET + addressLength + 2 + nameLength + 7) & ~7;
}

function addressLengthOf(type: number): number {
  switch (type) {
    case RES_TYPE_NAME_TO_IP4_MD:
      return ADDRESS_LENGTH_IP4;
    case RES_TYPE_NAME_TO_IP6_MD:
      return ADDRESS_LENGTH_IP6;
    default:
      return 0;
  }
}
