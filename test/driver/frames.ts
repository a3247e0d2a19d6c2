import { Buffer } from 'node:buffer';
import { TERM_LENGTH } from './command-client.ts';

/* Frames as plain objects, so that tests can compare all of their fields. The layouts are those of Aeron's protocol. */

/** The first session id after those that are reserved by default. */
export const SESSION_ID = 1001;
export const STREAM_ID = 10;
export const INITIAL_TERM_ID = 7;
/** The id of a receiver whose random numbers are all 7. */
export const RECEIVER_ID = 0x7_0000_0007n;
export const PEER = '10.0.0.2:4000';
export const WINDOW = TERM_LENGTH / 2;

const STREAM = ['sessionId', 'streamId'];
const DATA = ['termOffset', ...STREAM, 'termId', 'reserved'];
const LAYOUTS = {
  PAD: [0, DATA],
  DATA: [1, DATA],
  NAK: [2, [...STREAM, 'termId', 'termOffset', 'length']],
  SM: [3, [...STREAM, 'termId', 'termOffset', 'window', 'receiverId', 'groupTag']],
  ERR: [4, [...STREAM, 'receiverId', 'groupTag', 'errorCode', 'messageLength']],
  SETUP: [5, ['termOffset', ...STREAM, 'initialTermId', 'termId', 'termLength', 'mtu', 'ttl']],
  RTT: [6, [...STREAM, 'timestamp', 'delta', 'receiverId']],
  RESPONSE_SETUP: [11, [...STREAM, 'responseSessionId']],
} as const;
const LONG_FIELDS = new Set(['reserved', 'receiverId', 'groupTag', 'timestamp', 'delta']);

export type FrameType = keyof typeof LAYOUTS;
export type Fields = Readonly<Record<string, unknown>>;
/** The first frame of a datagram of `bytes` bytes, which goes to `peer` or comes from there. */
export type Frame = Fields & { type: FrameType; flags: number; frameLength: number; bytes: number; peer: string };

function frame(type: FrameType, frameLength: number, fields: Fields): Frame {
  return {
    type,
    flags: 0,
    frameLength,
    bytes: frameLength,
    peer: PEER,
    sessionId: SESSION_ID,
    streamId: STREAM_ID,
    ...fields,
  };
}

function at(position: number): Fields {
  const termCount = Math.floor(position / TERM_LENGTH);
  return { termId: INITIAL_TERM_ID + termCount, termOffset: position - termCount * TERM_LENGTH };
}

export const data = (position: number, length: number, fields: Fields = {}) =>
  frame('DATA', length, { flags: 0xc0, reserved: 0n, ...at(position), ...fields });
export const padding = (position: number, length: number) => data(position, length, { type: 'PAD', bytes: 32 });
export const heartbeat = (position: number, fields: Fields = {}) => data(position, 0, { bytes: 32, ...fields });
export const endOfStream = (position: number, fields: Fields = {}) => heartbeat(position, { flags: 0xe0, ...fields });
export const revocation = (position: number) => heartbeat(position, { flags: 0xf0 });
export const nak = (position: number, length: number, fields: Fields = {}) =>
  frame('NAK', 28, { ...at(position), length, ...fields });
export const status = (position: number, fields: Fields = {}) =>
  frame('SM', 'groupTag' in fields ? 44 : 36, { ...at(position), window: WINDOW, receiverId: RECEIVER_ID, ...fields });
export const lastStatus = (position: number, fields: Fields = {}) => status(position, { flags: 0x40, ...fields });
export const setupRequest = (fields: Fields = {}) => status(0, { flags: 0x80, termId: 0, window: 0, ...fields });
export const setup = (position: number, fields: Fields = {}) =>
  frame('SETUP', 40, {
    ...at(position),
    initialTermId: INITIAL_TERM_ID,
    termLength: TERM_LENGTH,
    mtu: 1408,
    ttl: 0,
    ...fields,
  });
export const roundTrip = (timestamp: number, fields: Fields = {}) =>
  frame('RTT', 40, { timestamp: BigInt(timestamp), delta: 0n, receiverId: RECEIVER_ID, ...fields });
export const responseSetup = (responseSessionId: number) => frame('RESPONSE_SETUP', 20, { responseSessionId });
export const rejection = (message: string, fields: Fields = {}) =>
  frame('ERR', 40 + message.length, {
    flags: 'groupTag' in fields ? 8 : 0,
    receiverId: RECEIVER_ID,
    groupTag: 0n,
    errorCode: 13,
    messageLength: message.length,
    message,
    ...fields,
  });

export function encodeFrame(values: Frame): Uint8Array {
  const [typeId, names] = LAYOUTS[values.type];
  const bytes = Buffer.alloc(Math.max(values.bytes, 64));
  bytes.writeInt32LE(values.frameLength);
  bytes.set([values.flags, typeId], 5);
  let offset = 8;
  for (const name of names.filter((one) => one in values)) {
    const value = values[name];
    offset = LONG_FIELDS.has(name)
      ? bytes.writeBigInt64LE(value as bigint, offset)
      : bytes.writeInt32LE(value as number, offset);
  }
  bytes.write(String(values.message ?? ''), offset);
  return bytes.subarray(0, values.bytes);
}

export function decodeFrame(bytes: Buffer, peer: string): Frame {
  const [type, [, names]] = Object.entries(LAYOUTS).find(([, [typeId]]) => typeId === bytes[6])!;
  const fields: Record<string, unknown> = { peer, flags: bytes[5], bytes: bytes.length };
  let offset = 8;
  for (const name of names) {
    if (offset < bytes.length) {
      fields[name] = LONG_FIELDS.has(name) ? bytes.readBigInt64LE(offset) : bytes.readInt32LE(offset);
      offset += LONG_FIELDS.has(name) ? 8 : 4;
    }
  }
  if (type === 'ERR') {
    fields.message = bytes.toString('utf8', offset);
  }
  return frame(type as FrameType, bytes.readInt32LE(), fields);
}
