/**
 * # sbe
 *
 * What the codecs of `aeron sbe schema.xml folder` import, and the types of their signatures. `docs/aeron/sbe.md` shows how to use them.
 *
 * @module aeron-ts/sbe
 */
export {
  type CharacterEncoding,
  checkCount,
  GroupSizeEncodingDecoder,
  GroupSizeEncodingEncoder,
  getBytes,
  getSafeInteger,
  getText,
  type MessageCodec,
  MessageHeaderDecoder,
  MessageHeaderEncoder,
  type MessageProblem,
  messageCodec,
  putBytes,
  putFixedText,
  putSafeInteger,
  putText,
  type SbeBuffer,
  sbeBuffer,
} from '../sbe/mod.ts';
