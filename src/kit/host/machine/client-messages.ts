import type { TimeZone } from '../../../platform/guard/mod.ts';
import type { SbeBuffer } from '../../../sbe/mod.ts';
import {
  CallsAfterQueriesDecoder,
  CallsDecoder,
  DigestDecoder,
  ExpireDataDecoder,
  FollowDecoder,
  LimitGrowthDecoder,
  MessageHeaderDecoder,
  OpenClientDecoder,
  PrepareVersionDecoder,
  QueriesDecoder,
  ReleaseStepDecoder,
  UnfollowDecoder,
  UnwatchDecoder,
  UseFormatDecoder,
  UseVersionDecoder,
} from '../../codecs/mod.ts';
import { type CallBatch, decode, FIRST_FORMAT, type LogRules, NEWEST_LOG_RULES } from '../../encoding/mod.ts';
import type { Digest } from './digest.ts';
import type { ReleaseStep } from './releases.ts';

/** A decoded message from a client, or from the session of another member. */
export type ClientMessage =
  | { readonly kind: 'openClient'; readonly correlationId: number }
  | ({ readonly kind: 'calls' } & CallBatch)
  | { readonly kind: 'follow'; readonly topic: string; readonly number: number }
  | { readonly kind: 'unfollow'; readonly topic: string }
  | { readonly kind: 'unwatch'; readonly ids: readonly number[] }
  | ({ readonly kind: 'digest' } & Digest)
  | {
      readonly kind: 'useFormat';
      readonly format: number;
      readonly timeZone?: TimeZone;
      readonly keepsStrictness?: true;
    }
  | { readonly kind: 'prepareVersion'; readonly version: number }
  | { readonly kind: 'releaseStep'; readonly step: ReleaseStep }
  | { readonly kind: 'useVersion'; readonly preparedAt: number; readonly version: number }
  | { readonly kind: 'expireData'; readonly maxAgeMs: number }
  | { readonly kind: 'limitGrowth'; readonly isLimited: boolean };

const header = new MessageHeaderDecoder();
const openClient = new OpenClientDecoder();
const calls = new CallsDecoder();
const callsAfterQueries = new CallsAfterQueriesDecoder();
const queries = new QueriesDecoder();
const follow = new FollowDecoder();
const unfollow = new UnfollowDecoder();
const unwatch = new UnwatchDecoder();
const digest = new DigestDecoder();
const useFormat = new UseFormatDecoder();
const prepareVersion = new PrepareVersionDecoder();
const releaseStep = new ReleaseStepDecoder();
const useVersion = new UseVersionDecoder();
const expireData = new ExpireDataDecoder();
const limitGrowth = new LimitGrowthDecoder();
const HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
const LENGTH_OF_LENGTH = 4;
/** The length of a digest in older releases, without `newestFormat`. */
const DIGEST_LENGTH = 40;
/** Its length without `runtime`. */
const DIGEST_WITH_NEXT_LENGTH = 52;
/** Its length without `conversion`. */
const DIGEST_WITH_RUNTIME_LENGTH = 56;

/** The minimum block length of each message, by template id. */
const BLOCK_LENGTHS: ReadonlyMap<number, number> = new Map([
  ...[
    OpenClientDecoder,
    CallsDecoder,
    CallsAfterQueriesDecoder,
    QueriesDecoder,
    FollowDecoder,
    UnfollowDecoder,
    UnwatchDecoder,
    UseFormatDecoder,
    ExpireDataDecoder,
    LimitGrowthDecoder,
    PrepareVersionDecoder,
    ReleaseStepDecoder,
    UseVersionDecoder,
  ].map((it) => [it.TEMPLATE_ID, it.BLOCK_LENGTH] as const),
  [DigestDecoder.TEMPLATE_ID, DIGEST_LENGTH],
]);

/**
 * Decodes a message. Returns undefined if it is damaged, or not a message of the kit. If calls cannot be decoded, the
 * result contains the error as a single call, because their client waits for a response.
 * @param format the format of the log that contains the message
 */
export function decodeMessage(
  buffer: SbeBuffer,
  offset: number,
  length: number,
  rules: LogRules = NEWEST_LOG_RULES,
): ClientMessage | undefined {
  try {
    return decodeFields(buffer, offset, length, rules);
  } catch {
    // A field has a value that no client of the kit sends.
    return undefined;
  }
}

function decodeFields(buffer: SbeBuffer, offset: number, length: number, rules: LogRules): ClientMessage | undefined {
  if (length < HEADER_LENGTH) {
    return undefined;
  }
  header.wrap(buffer, offset);
  const start = offset + HEADER_LENGTH;
  const end = offset + length;
  const blockLength = header.blockLength();
  const minBlockLength = BLOCK_LENGTHS.get(header.templateId()) ?? Infinity;
  if (header.schemaId() !== CallsDecoder.SCHEMA_ID || blockLength < minBlockLength || start + blockLength > end) {
    return undefined;
  }
  switch (header.templateId()) {
    case CallsDecoder.TEMPLATE_ID:
      return batchOf(calls.wrap(buffer, start, blockLength, header.version()), end, rules);
    case CallsAfterQueriesDecoder.TEMPLATE_ID:
    case QueriesDecoder.TEMPLATE_ID: {
      const isRead = header.templateId() === QueriesDecoder.TEMPLATE_ID;
      const message = (isRead ? queries : callsAfterQueries).wrap(buffer, start, blockLength, header.version());
      return !rules.unloggedQueries
        ? undefined
        : Object.assign(batchOf(message, end, rules), { isRead, after: message.after() });
    }
    case FollowDecoder.TEMPLATE_ID: {
      const topic = decoded(bytesOf(follow.wrap(buffer, start, blockLength, header.version()), end), rules);
      return typeof topic === 'string' ? { kind: 'follow', topic, number: follow.number() } : undefined;
    }
    case UnfollowDecoder.TEMPLATE_ID: {
      const topic = decoded(bytesOf(unfollow.wrap(buffer, start, blockLength, header.version()), end), rules);
      return typeof topic === 'string' ? { kind: 'unfollow', topic } : undefined;
    }
    case UnwatchDecoder.TEMPLATE_ID: {
      const ids = decoded(bytesOf(unwatch.wrap(buffer, start, blockLength, header.version()), end), rules);
      return Array.isArray(ids) ? { kind: 'unwatch', ids } : undefined;
    }
    case DigestDecoder.TEMPLATE_ID: {
      const hasNext = blockLength >= DIGEST_WITH_NEXT_LENGTH;
      digest.wrap(buffer, start, blockLength, header.version());
      const runtime = blockLength >= DIGEST_WITH_RUNTIME_LENGTH && digest.runtime();
      const conversion = blockLength >= DigestDecoder.BLOCK_LENGTH && digest.conversion();
      return {
        kind: 'digest',
        position: digest.position(),
        token: digest.token(),
        memberId: digest.memberId(),
        serviceVersion: digest.serviceVersion(),
        hash: digest.hash(),
        snapshotPosition: digest.snapshotPosition(),
        snapshotHash: digest.snapshotHash(),
        newestFormat: digest.newestFormat() ?? FIRST_FORMAT,
        nextVersion: (hasNext && digest.nextVersion()) || 0,
        nextHash: (hasNext && digest.nextHash()) || 0,
        ...(runtime ? { runtime } : {}),
        ...(conversion ? { conversion } : {}),
      };
    }
    case PrepareVersionDecoder.TEMPLATE_ID:
      prepareVersion.wrap(buffer, start, blockLength, header.version());
      return { kind: 'prepareVersion', version: prepareVersion.serviceVersion() };
    case ReleaseStepDecoder.TEMPLATE_ID: {
      const payload = bytesOf(releaseStep.wrap(buffer, start, blockLength, header.version()), end);
      return payload && { kind: 'releaseStep', step: decode(payload, true) as ReleaseStep };
    }
    case UseVersionDecoder.TEMPLATE_ID:
      useVersion.wrap(buffer, start, blockLength, header.version());
      return { kind: 'useVersion', preparedAt: useVersion.preparedAt(), version: useVersion.serviceVersion() };
    case UseFormatDecoder.TEMPLATE_ID: {
      const payload = decoded(bytesOf(useFormat.wrap(buffer, start, blockLength, header.version()), end), rules);
      const [zone, keeps] = Array.isArray(payload) ? payload : [payload];
      const hasZone = typeof zone === 'string' || typeof zone === 'number';
      return {
        kind: 'useFormat',
        format: useFormat.format(),
        ...(hasZone && { timeZone: zone }),
        ...(keeps === true && { keepsStrictness: true }),
      };
    }
    case ExpireDataDecoder.TEMPLATE_ID:
      expireData.wrap(buffer, start, blockLength, header.version());
      return { kind: 'expireData', maxAgeMs: expireData.maxAgeMs() };
    case LimitGrowthDecoder.TEMPLATE_ID:
      limitGrowth.wrap(buffer, start, blockLength, header.version());
      return { kind: 'limitGrowth', isLimited: limitGrowth.isLimited() !== 0 };
    default:
      openClient.wrap(buffer, start, blockLength, header.version());
      return { kind: 'openClient', correlationId: openClient.correlationId() };
  }
}

function batchOf(message: CallsDecoder | CallsAfterQueriesDecoder | QueriesDecoder, end: number, rules: LogRules) {
  const payload = bytesOf(message, end);
  const list = decoded(payload, rules);
  return {
    kind: 'calls' as const,
    clientId: message.clientId(),
    firstSequence: message.firstSequence(),
    acknowledged: message.acknowledged(),
    calls: Array.isArray(list) ? list : [list],
    // A copy needs it only for the commands before a slow query.
    payload: message === queries ? undefined : payload,
  };
}

interface WithPayload {
  readonly buffer: SbeBuffer;
  readonly limit: number;
  payloadLength(): number;
}

/** Returns the payload; undefined if its length exceeds that of the message. */
function bytesOf(message: WithPayload, end: number): Uint8Array | undefined {
  const start = message.limit + LENGTH_OF_LENGTH;
  if (start > end || start + message.payloadLength() > end) {
    return undefined;
  }
  return message.buffer.u8.subarray(start, start + message.payloadLength());
}

/** Returns an AeronError if the payload is malformed. */
function decoded(payload: Uint8Array | undefined, rules: LogRules): unknown {
  try {
    return payload && decode(payload, true, rules);
  } catch (error) {
    return error;
  }
}
