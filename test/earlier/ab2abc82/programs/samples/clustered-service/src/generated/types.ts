// Generated from its schema by `aeron sbe`; changes belong there.
import { MessageHeaderDecoder, MessageHeaderEncoder } from 'aeron-ts/sbe';

export { MessageHeaderDecoder, MessageHeaderEncoder };

export const Side = {
  BUY: 1,
  SELL: 2,
  /** The null value. */
  NULL_VAL: 255,
} as const;
export type Side = (typeof Side)[keyof typeof Side];
