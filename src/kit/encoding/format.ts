/**
 * The subset of CBOR (RFC 8949) that encodes plain data. Each value has exactly one encoding: numbers and lengths use
 * the shortest form, items have definite lengths, and entries keep their order.
 *
 *     null, undefined, true, false    simple values 22, 23, 21, 20
 *     number                          integer if it is a safe one, otherwise a float of 64 bits (-0, NaN, 1.5, 2 ** 60)
 *     bigint                          tag 2 or 3, bytes: the shortest big-endian form, of n or of -1 - n
 *     string                          text; tag 273, bytes: WTF-8, if it has half a surrogate pair
 *     Date                            tag 1, number: seconds since 1970
 *     Uint8Array                      bytes
 *     Array, Set                      array; tag 258, array
 *     object, Map                     map whose keys are text; tag 259, map
 */
export const UINT = 0 << 5;
export const NEGATIVE = 1 << 5;
export const BYTES = 2 << 5;
export const TEXT = 3 << 5;
export const ARRAY = 4 << 5;
export const MAP = 5 << 5;
export const TAG = 6 << 5;

export const FALSE = 0xf4;
export const TRUE = 0xf5;
export const NULL = 0xf6;
export const UNDEFINED = 0xf7;
export const FLOAT64 = 0xfb;

export const TAG_DATE = 1;
export const TAG_BIGINT = 2;
export const TAG_NEGATIVE_BIGINT = 3;
export const TAG_SET = 258;
export const TAG_MAP = 259;
export const TAG_WTF8 = 273;

/**
 * The maximum nesting depth of values. It is a fixed limit because all members must accept the same values, whatever
 * the size of their stack.
 */
export const MAX_DEPTH = 256;
/** The maximum size of a bigint. Arithmetic with larger ones could block a member. */
export const MAX_BIGINT_BYTES = 8192;
/** The maximum length of encoded data, 1 GiB. */
export const MAX_LENGTH = 2 ** 30;
/** The maximum length of the encoded state of a service, 4 GiB: that of a byte array in Node.js 20. */
export const MAX_STATE_LENGTH = 2 ** 32;
