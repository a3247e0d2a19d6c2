/**
 * # sbe
 *
 * Simple Binary Encoding: generates TypeScript flyweights from an XML message schema. The stack's own codecs are
 * generated from `schemas/`, and users can generate theirs in the same way (`aeron sbe schema.xml folder`).
 *
 *     const files = generateTypeScript(parseSchema(xml));      // name -> content
 *
 *     const bid = new BidEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
 *     bid.customerId(7n).price(135n);
 *     bid.encodedLength();
 *
 * Flyweights read and write in place and are meant to be reused; only text and `bigint` fields allocate. 64-bit
 * integers are `bigint`, unless the schema declares `semanticType="safe-integer"`; then they are checked `number`s.
 * When a message is older than a field or a member of a composite, the decoder returns the null value; a group is then
 * empty, and data has length 0. Names that would clash get an underscore at their end (see `Names` in names.ts).
 *
 * The generated `messages.ts` has `encode` and `dispatch` for plain values. It passes a description of the schema
 * (layout.ts) to `messageCodec`, which checks every value and length.
 *
 * A schema may come from an untrusted source: generated code contains nothing but what the schema declares, and an
 * invalid schema is rejected with the line of the error. `docs/aeron/sbe.md` has the details.
 *
 * `entries/sbe.ts` has the part that programs import.
 */
export { GENERATED_FILE, type GeneratorOptions, generateTypeScript } from './generator.ts';
export { type MessageCodec, type MessageProblem, messageCodec } from './message-codec.ts';
export {
  checkCount,
  getBytes,
  getSafeInteger,
  getText,
  putBytes,
  putFixedText,
  putSafeInteger,
  putText,
  type SbeBuffer,
  sbeBuffer,
} from './runtime.ts';
export { isMalformed, SbeError } from './sbe-error.ts';
export type * from './schema.ts';
export { parseSchema } from './schema-parser.ts';
export {
  GroupSizeEncodingDecoder,
  GroupSizeEncodingEncoder,
  MessageHeaderDecoder,
  MessageHeaderEncoder,
} from './standard-types.ts';
