// Generated from its schema by `aeron sbe`; changes belong there.
import { type MessageCodec, messageCodec } from 'aeron-ts/sbe';

export * from './types.ts';

/** The messages as plain values. A field is `_Absent` when it is newer than the schema of the sender. */
export interface Messages<_Absent = undefined> {
  Bid: {
    bidder: string;
    price: number;
  };
  Status: {
    bidder: string;
    price: number;
    phase: 0 | 1;
  };
}

const type0 = { kind: 'text', length: 16, encoding: 'UTF-8' } as const;
const type1 = { kind: 'number', primitive: 'uint32', min: 0, max: 4294967295, none: 4294967295 } as const;
const type2 = { kind: 'number', primitive: 'uint8', min: 0, max: 255, none: 255, among: [0, 1] } as const;

const layout = {
  id: 1, version: 0, littleEndian: true,
  header: { length: 8, blockLength: [0, 'uint16'], templateId: [2, 'uint16'], schemaId: [4, 'uint16'], version: [6, 'uint16'] },
  messages: [
    {
      name: 'Bid', id: 1, blockLength: 20,
      fields: [
        { name: 'bidder', offset: 0, type: type0 },
        { name: 'price', offset: 16, type: type1 },
      ],
      groups: [],
      data: [],
    },
    {
      name: 'Status', id: 2, blockLength: 21,
      fields: [
        { name: 'bidder', offset: 0, type: type0 },
        { name: 'price', offset: 16, type: type1 },
        { name: 'phase', offset: 20, type: type2 },
      ],
      groups: [],
      data: [],
    },
  ],
} as const;

type Codec = MessageCodec<Messages<never>, Messages>;
const codec: Codec = messageCodec(layout);

export const encode: Codec['encode'] = codec.encode;
export const dispatch: Codec['dispatch'] = codec.dispatch;
