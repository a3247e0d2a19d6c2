/**
 * # kit/encoding
 *
 * The binary encoding of plain data, used for the inputs and results of calls, the messages of topics,
 * and the state of a service.
 *
 *     const bytes = encode({ account: 'ada', amount: 5n, since: new Date(0) });
 *     decode(bytes); // the same again
 *
 * Plain data consists of null, undefined, booleans, numbers, bigints, strings, dates and byte arrays, and of arrays,
 * Maps, Sets and plain objects that contain them. Members of a cluster compare encoded data, so each value has exactly
 * one encoding. The order of keys is part of the value, because programs can observe it.
 *
 * The format is a subset of CBOR, defined in `format.ts`. Programs in other languages can read and write it with a CBOR library.
 *
 * `CallBatch`, `OutcomeCode` and `ServiceFacts` are what client and service both know about the messages made of such data.
 */
export {
  type CallBatch,
  isIdempotencyKey,
  isKeyedName,
  MAX_KEY_LENGTH,
  OutcomeCode,
} from './call-batch.ts';
export {
  type CallRemark,
  contextOfTrace,
  remarkIn,
  type TraceContext,
  traceIdOf,
  traceIn,
  withTrace,
} from './call-trace.ts';
export { clientNameIn, MAX_CLIENT_NAME_LENGTH, withClientName } from './client-name.ts';
export { Collisions } from './collisions.ts';
export { checkByteLength, checkPrimitive, emptyCopy, fillCopy } from './copy.ts';
export { checkEncoded, decode, decodeFields } from './decode.ts';
export { decodeList, decodeOutcomesAsJson } from './decode-list.ts';
export {
  type AttemptEnd,
  type ClaimedEffect,
  type Claims,
  EFFECTS,
  type EffectRequest,
  MAX_EFFECT_ERROR_LENGTH,
  MAX_EFFECT_LENGTH,
  type OperatorRequest,
  type PausedBy,
  type SeenLog,
} from './effect-messages.ts';
export {
  type BytesTarget,
  encode,
  encodeCall,
  encodeChangedFields,
  encodeFields,
  encodeList,
  encodeListHead,
  encodePair,
  encodePairInto,
  encodeState,
} from './encode.ts';
export { encodeInSteps } from './encode-in-steps.ts';
export { hashOf, hashOfBytes, hashOfFields, hashVersions } from './hash.ts';
export { JsonText } from './json-writer.ts';
export { keyDigest } from './key-digest.ts';
export { arrayIndexIn, isOwn, setProperty } from './keys.ts';
export { isDate, KIND, kindOf, PROPERTIES, summaryOf, TABLE, type TableSummary } from './kinds.ts';
export { Layout } from './layout.ts';
export {
  FIRST_FORMAT,
  type FormatRule,
  hasNewestRules,
  isFirstFormat,
  isReplayOnly,
  isSupportedFormat,
  type LogFormat,
  type LogRules,
  NEWEST_FORMAT,
  NEWEST_LOG_RULES,
  PREVIOUS_FORMAT,
  rulesOfFormat,
  strictnessAfter,
} from './log-format.ts';
export { elementStep, explained, propertyStep, valueStep } from './not-plain.ts';
export { putList } from './put-list.ts';
export { requestsStamp, withStampRequest } from './query-stamp.ts';
export {
  acceptingPieces,
  IN_PIECES,
  type LongResult,
  MAX_PIECE_REQUESTS,
  type PieceRequest,
  pieceRequests,
  RELEASE,
  requestsPieces,
} from './result-pieces.ts';
export { roughLength } from './rough-length.ts';
export { COMPARING_IMAGES, type ServiceFacts, timelineOf, type UpgradeFacts } from './service-facts.ts';
export { shortLivedCopy } from './short-lived.ts';
export { areEqual, difference, show } from './show.ts';
export { decodeSkipMessage, encodeSkipMessage, isPlace, type SkipMessage } from './skip-messages.ts';
export { parseSlotKey, type SlotKey, slotKey } from './slot-key.ts';
export { forgetStoredRows, MIN_STORED_ROWS, noteStoredRows, type StoredRow } from './stored-rows.ts';
export { unorderedHashOf } from './unordered-hash.ts';
export {
  checkUser,
  encodeCallFor,
  isUserName,
  parseSubscription,
  subscriptionName,
  type TopicRefusal,
} from './users.ts';
export { ViewIterator } from './view-iterator.ts';
export {
  bytesKey,
  MAX_WATCH_IDS,
  MAX_WATCHES,
  WATCH_HEARTBEAT_MS,
  WATCH_LATER,
  WATCH_REFRESH_MS,
  watchIdOf,
  withElement,
} from './watch-protocol.ts';
