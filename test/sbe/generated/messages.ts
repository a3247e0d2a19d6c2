// Generated from its schema by `npm run generate`; changes belong there.
import { type MessageCodec, messageCodec } from '../../../src/sbe/mod.ts';

export * from './types.ts';

interface PriceValue<_Absent> {
  mantissa: bigint;
  exponent: number;
  side: 1 | 2;
}

/** The messages as plain values. A field is `_Absent` when it is newer than the schema of the sender. */
export interface Messages<_Absent = undefined> {
  /** Somebody wants to trade */
  NewOrder: {
    orderId: bigint;
    /** Bytes from the start of the log */
    position: number;
    parent?: number | undefined;
    side: 1 | 2;
    kind: 77 | 76;
    flags: number;
    symbol: string;
    limit: PriceValue<_Absent>;
    ratio: number;
    quantity: number;
    urgency: number | _Absent;
    fills: readonly {
      fillId: number;
      price: PriceValue<_Absent>;
      parties: readonly {
        partyId: number;
        partyName: string;
      }[];
      note: string;
    }[];
    legs: readonly {
      legId: bigint;
    }[];
    client: string;
    payload: Uint8Array;
  };
  Heartbeat: {
  };
}

const type0 = { kind: 'number', primitive: 'uint64', min: 0n, max: 18446744073709551615n, none: 18446744073709551615n } as const;
const type1 = { kind: 'number', primitive: 'int64', min: -9007199254740991, max: 9007199254740991, none: -9223372036854775808n } as const;
const type2 = { kind: 'number', primitive: 'uint8', min: 0, max: 255, none: 255, among: [1, 2] } as const;
const type3 = { kind: 'number', primitive: 'char', min: 0, max: 255, none: 0, among: [77, 76] } as const;
const type4 = { kind: 'set', primitive: 'uint8', min: 0, max: 255, none: 0 } as const;
const type5 = { kind: 'text', length: 6, encoding: 'US-ASCII' } as const;
const type6 = { kind: 'number', primitive: 'int64', min: -9223372036854775808n, max: 9223372036854775807n, none: -9223372036854775808n } as const;
const type7 = { kind: 'number', primitive: 'int8', min: -128, max: 127, none: -128 } as const;
const type8 = {
  kind: 'composite',
  fields: [
    { name: 'mantissa', offset: 0, type: type6 },
    { name: 'exponent', offset: 8, type: type7 },
    { name: 'side', offset: 9, type: type2 },
  ],
} as const;
const type9 = { kind: 'number', primitive: 'double', min: -1.7976931348623157e+308, max: 1.7976931348623157e+308, none: Number.NaN } as const;
const type10 = { kind: 'number', primitive: 'int32', min: -2147483648, max: 2147483647, none: -2147483648 } as const;
const type11 = { kind: 'number', primitive: 'int16', min: -32768, max: 32767, none: -32768 } as const;

const layout = {
  id: 901, version: 3, littleEndian: true,
  header: { length: 8, blockLength: [0, 'uint16'], templateId: [2, 'uint16'], schemaId: [4, 'uint16'], version: [6, 'uint16'] },
  messages: [
    {
      name: 'NewOrder', id: 1, blockLength: 70,
      fields: [
        { name: 'orderId', offset: 0, type: type0 },
        { name: 'position', offset: 8, type: type1 },
        { name: 'parent', offset: 16, optional: true, type: type1 },
        { name: 'side', offset: 24, type: type2 },
        { name: 'kind', offset: 25, type: type3 },
        { name: 'flags', offset: 26, type: type4 },
        { name: 'symbol', offset: 27, type: type5 },
        { name: 'limit', offset: 33, type: type8 },
        { name: 'ratio', offset: 43, type: type9 },
        { name: 'quantity', offset: 64, type: type10 },
        { name: 'urgency', since: 2, offset: 68, type: type11 },
      ],
      groups: [
        {
          name: 'fills', min: 0, max: 65534, header: { length: 4, blockLength: [0, 'uint16'], numInGroup: [2, 'uint16'] }, blockLength: 14,
          fields: [
            { name: 'fillId', offset: 0, type: type10 },
            { name: 'price', offset: 4, type: type8 },
          ],
          groups: [
            {
              name: 'parties', min: 0, max: 65534, header: { length: 4, blockLength: [0, 'uint16'], numInGroup: [2, 'uint16'] }, blockLength: 4,
              fields: [
                { name: 'partyId', offset: 0, type: type10 },
              ],
              groups: [],
              data: [
                { name: 'partyName', lengthType: 'uint32', max: 1073741824, encoding: 'US-ASCII' },
              ],
            },
          ],
          data: [
            { name: 'note', lengthType: 'uint32', max: 1073741824, encoding: 'US-ASCII' },
          ],
        },
        {
          name: 'legs', since: 3, min: 0, max: 65534, header: { length: 4, blockLength: [0, 'uint16'], numInGroup: [2, 'uint16'] }, blockLength: 8,
          fields: [
            { name: 'legId', offset: 0, type: type6 },
          ],
          groups: [],
          data: [],
        },
      ],
      data: [
        { name: 'client', lengthType: 'uint32', max: 1073741824, encoding: 'US-ASCII' },
        { name: 'payload', since: 3, lengthType: 'uint16', max: 65534 },
      ],
    },
    {
      name: 'Heartbeat', id: 2, blockLength: 0,
      fields: [],
      groups: [],
      data: [],
    },
  ],
} as const;

type Codec = MessageCodec<Messages<never>, Messages>;
const codec: Codec = messageCodec(layout);

export const encode: Codec['encode'] = codec.encode;
export const dispatch: Codec['dispatch'] = codec.dispatch;
