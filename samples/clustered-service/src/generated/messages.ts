// Generated from its schema by `aeron sbe`; changes belong there.
import { type MessageCodec, messageCodec } from 'aeron-ts/sbe';

export * from './types.ts';

/** The messages as plain values. A field is `_Absent` when it is newer than the schema of the sender. */
export interface Messages<_Absent = undefined> {
  /** Changes a position. A client sends one trade at a time. */
  Trade: {
    /** Random, and the same in all sessions of a client. */
    clientId: bigint;
    /** Rises with each request, and stays the same when it is resent. */
    requestId: bigint;
    symbol: string;
    quantity: bigint;
    side: 1 | 2;
  };
  GetPosition: {
    requestId: bigint;
    symbol: string;
  };
  Position: {
    requestId: bigint;
    symbol: string;
    /** Negative for a short position. */
    quantity: bigint;
  };
  Rejected: {
    /** Null if the request could not be read. */
    requestId?: bigint | undefined;
    /** For programs, such as position-limit. */
    reason: string;
    /** For people. */
    text: string;
  };
  LeaderVersion: {
    schemaVersion: number;
  };
  SavedPosition: {
    symbol: string;
    quantity: bigint;
  };
  /** The last trade of a client. */
  SavedClient: {
    clientId: bigint;
    requestId: bigint;
    /** In cluster time. */
    expiresAt: bigint;
    reply: Uint8Array;
  };
}

const type0 = { kind: 'number', primitive: 'int64', min: -9223372036854775808n, max: 9223372036854775807n, none: -9223372036854775808n } as const;
const type1 = { kind: 'text', length: 8, encoding: 'US-ASCII' } as const;
const type2 = { kind: 'number', primitive: 'int64', min: 1n, max: 1000000000n, none: -9223372036854775808n } as const;
const type3 = { kind: 'number', primitive: 'uint8', min: 0, max: 255, none: 255, among: [1, 2] } as const;
const type4 = { kind: 'number', primitive: 'uint16', min: 0, max: 65535, none: 65535 } as const;

const layout = {
  id: 1000, version: 0, littleEndian: true,
  header: { length: 8, blockLength: [0, 'uint16'], templateId: [2, 'uint16'], schemaId: [4, 'uint16'], version: [6, 'uint16'] },
  messages: [
    {
      name: 'Trade', id: 1, blockLength: 33,
      fields: [
        { name: 'clientId', offset: 0, type: type0 },
        { name: 'requestId', offset: 8, type: type0 },
        { name: 'symbol', offset: 16, type: type1 },
        { name: 'quantity', offset: 24, type: type2 },
        { name: 'side', offset: 32, type: type3 },
      ],
      groups: [],
      data: [],
    },
    {
      name: 'GetPosition', id: 2, blockLength: 16,
      fields: [
        { name: 'requestId', offset: 0, type: type0 },
        { name: 'symbol', offset: 8, type: type1 },
      ],
      groups: [],
      data: [],
    },
    {
      name: 'Position', id: 101, blockLength: 24,
      fields: [
        { name: 'requestId', offset: 0, type: type0 },
        { name: 'symbol', offset: 8, type: type1 },
        { name: 'quantity', offset: 16, type: type0 },
      ],
      groups: [],
      data: [],
    },
    {
      name: 'Rejected', id: 102, blockLength: 8,
      fields: [
        { name: 'requestId', offset: 0, optional: true, type: type0 },
      ],
      groups: [],
      data: [
        { name: 'reason', lengthType: 'uint16', max: 65534, encoding: 'UTF-8' },
        { name: 'text', lengthType: 'uint16', max: 65534, encoding: 'UTF-8' },
      ],
    },
    {
      name: 'LeaderVersion', id: 200, blockLength: 2,
      fields: [
        { name: 'schemaVersion', offset: 0, type: type4 },
      ],
      groups: [],
      data: [],
    },
    {
      name: 'SavedPosition', id: 201, blockLength: 16,
      fields: [
        { name: 'symbol', offset: 0, type: type1 },
        { name: 'quantity', offset: 8, type: type0 },
      ],
      groups: [],
      data: [],
    },
    {
      name: 'SavedClient', id: 202, blockLength: 24,
      fields: [
        { name: 'clientId', offset: 0, type: type0 },
        { name: 'requestId', offset: 8, type: type0 },
        { name: 'expiresAt', offset: 16, type: type0 },
      ],
      groups: [],
      data: [
        { name: 'reply', lengthType: 'uint16', max: 65534 },
      ],
    },
  ],
} as const;

type Codec = MessageCodec<Messages<never>, Messages>;
const codec: Codec = messageCodec(layout);

export const encode: Codec['encode'] = codec.encode;
export const dispatch: Codec['dispatch'] = codec.dispatch;
