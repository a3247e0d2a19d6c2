// Generated from its schema by `aeron sbe`; changes belong there.
import { MessageHeaderDecoder, MessageHeaderEncoder } from 'aeron-ts/sbe';

export { MessageHeaderDecoder, MessageHeaderEncoder };

export const Phase = {
  OPEN: 0,
  SOLD: 1,
  /** The null value. */
  NULL_VAL: 255,
} as const;
export type Phase = (typeof Phase)[keyof typeof Phase];
