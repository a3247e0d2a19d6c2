import { type SbeBuffer, sbeBuffer } from '../../sbe/mod.ts';
import {
  CallsAfterQueriesEncoder,
  CallsDecoder,
  CallsEncoder,
  ClientOpenedDecoder,
  ClientUnknownDecoder,
  FollowEncoder,
  MessageHeaderDecoder,
  MessageHeaderEncoder,
  OpenClientEncoder,
  QueriesEncoder,
  ResultPieceDecoder,
  ResultsDecoder,
  ResumeFromDecoder,
  StaleWatchesDecoder,
  TopicMessagesDecoder,
  UnfollowEncoder,
  UnwatchEncoder,
} from '../codecs/mod.ts';
import {
  type CallBatch,
  decode,
  decodeList,
  decodeOutcomesAsJson,
  encode,
  putList,
  type ServiceFacts,
} from '../encoding/mod.ts';
import { type Outcome, UNREADABLE_OUTCOME } from './calls.ts';
import { type FollowRequest, type TopicMessages, UNREADABLE } from './followed-topics.ts';

/**
 * An upper bound for the length of a message without its encoded calls: session header, message header,
 * fields and length fields.
 */
export const OVERHEAD = 128;

/** The correlation id of a `ClientOpened` that answers a heartbeat instead of an `OpenClient`. */
export const UNASKED = 0;

/** A heartbeat of no client. It asks for the description of the service without using an id that may be someone else's there. */
export const PROBE: CallBatch<Uint8Array> = { clientId: 0, firstSequence: 1, acknowledged: 0, calls: [] };

/** Handlers for the messages of the service. */
export interface ServiceMessages {
  onOpened(correlationId: number, clientId: number, facts: ServiceFacts): void;
  onResults(clientId: number, firstSequence: number, outcomes: readonly Outcome[]): void;
  /** Whether the result of this call may be a `JsonText`. */
  acceptsJson?(sequence: number): boolean;
  /** @param piece only valid during the call */
  onResultPiece?(id: number, offset: number, piece: Uint8Array): void;
  onResumeFrom(clientId: number, sequence: number): void;
  onClientUnknown(clientId: number, refusedFrom: number): void;
  onTopicMessages(messages: TopicMessages): void;
  onStaleWatches?(number: number, ids: readonly number[]): void;
}

const header = new MessageHeaderEncoder();

/**
 * The size of the memory blocks from which messages are allocated. A separate off-heap allocation for each message
 * would take longer than writing it.
 */
const PAGE_LENGTH = 1 << 16;
let page = sbeBuffer(new Uint8Array(PAGE_LENGTH));
let used = 0;

type Encoder = { wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: MessageHeaderEncoder): unknown };

/** Starts a message. */
function begun<E extends Encoder>(encoder: E, payloadLength: number): E {
  const length = OVERHEAD + payloadLength;
  if (used + length > page.u8.length) {
    page = sbeBuffer(new Uint8Array(Math.max(PAGE_LENGTH, length)));
    used = 0;
  }
  encoder.wrapAndApplyHeader(page, used, header);
  return encoder;
}

export function openClient(correlationId: number): Uint8Array {
  return written(begun(new OpenClientEncoder(), 0).correlationId(correlationId));
}

export function calls({
  clientId,
  firstSequence,
  acknowledged,
  after,
  isRead,
  calls,
}: CallBatch<Uint8Array>): Uint8Array {
  const length = calls.reduce((sum, call) => sum + call.length, 0);
  const encoder =
    after === undefined
      ? begun(new CallsEncoder(), length)
      : begun(isRead ? new QueriesEncoder() : new CallsAfterQueriesEncoder(), length).after(after);
  encoder.clientId(clientId).firstSequence(firstSequence).acknowledged(acknowledged);
  return written({ limit: putList(encoder, calls.length, calls) });
}

/** Returns the sequence number of the first call in a message with this header; Infinity if there is none. */
export function firstSequenceOf(head: Uint8Array): number {
  const { ENCODED_LENGTH } = MessageHeaderDecoder;
  if (head.length < ENCODED_LENGTH + CallsDecoder.BLOCK_LENGTH || head.length === calls(PROBE).length) {
    return Infinity;
  }
  const buffer = sbeBuffer(head);
  const header = new MessageHeaderDecoder().wrap(buffer, 0);
  // These messages begin with the same fields.
  return [CallsEncoder, CallsAfterQueriesEncoder, QueriesEncoder].some(
    ({ TEMPLATE_ID }) => TEMPLATE_ID === header.templateId(),
  )
    ? new CallsDecoder().wrap(buffer, ENCODED_LENGTH, header.blockLength(), header.version()).firstSequence()
    : Infinity;
}

export function follow({ topic, number }: FollowRequest): Uint8Array {
  const payload = encode(topic);
  return written(begun(new FollowEncoder(), payload.length).number(number).putPayload(payload));
}

export function unfollow(topic: string): Uint8Array {
  const payload = encode(topic);
  return written(begun(new UnfollowEncoder(), payload.length).putPayload(payload));
}

export function unwatch(ids: readonly number[]): Uint8Array {
  const payload = encode(ids);
  return written(begun(new UnwatchEncoder(), payload.length).putPayload(payload));
}

/** Completes the message that was started last, and returns its bytes. */
function written({ limit }: { readonly limit: number }): Uint8Array {
  const start = used;
  used = limit;
  return page.u8.subarray(start, limit);
}

/**
 * Decodes a message of the service, and passes it to `to`. Returns false if it is not a message of the kit.
 * @throws AeronError MALFORMED_DATA, SbeError, RangeError when it is malformed
 */
export function receive(bytes: Uint8Array, to: ServiceMessages): boolean {
  const buffer = sbeBuffer(bytes);
  const header = new MessageHeaderDecoder().wrap(buffer, 0);
  if (bytes.length < MessageHeaderDecoder.ENCODED_LENGTH || header.schemaId() !== ResultsDecoder.SCHEMA_ID) {
    return false;
  }
  const read = <D extends Decoder>(decoder: D): D => {
    decoder.wrap(buffer, MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
    return decoder;
  };
  switch (header.templateId()) {
    case ResultsDecoder.TEMPLATE_ID: {
      const results = read(new ResultsDecoder());
      const first = results.firstSequence();
      to.onResults(results.clientId(), first, outcomesIn(payloadOf(results), first, to));
      return true;
    }
    case ResultPieceDecoder.TEMPLATE_ID: {
      const piece = read(new ResultPieceDecoder());
      to.onResultPiece?.(piece.resultId(), piece.pieceOffset(), payloadOf(piece));
      return true;
    }
    case TopicMessagesDecoder.TEMPLATE_ID: {
      to.onTopicMessages(pageOf(read(new TopicMessagesDecoder())));
      return true;
    }
    case StaleWatchesDecoder.TEMPLATE_ID: {
      const stale = read(new StaleWatchesDecoder());
      to.onStaleWatches?.(stale.number(), decode(payloadOf(stale)) as number[]);
      return true;
    }
    case ResumeFromDecoder.TEMPLATE_ID: {
      const resume = read(new ResumeFromDecoder());
      to.onResumeFrom(resume.clientId(), resume.sequence());
      return true;
    }
    case ClientUnknownDecoder.TEMPLATE_ID: {
      const unknown = read(new ClientUnknownDecoder());
      to.onClientUnknown(unknown.clientId(), unknown.firstSequence());
      return true;
    }
    case ClientOpenedDecoder.TEMPLATE_ID: {
      const opened = read(new ClientOpenedDecoder());
      to.onOpened(opened.correlationId(), opened.clientId(), decode(payloadOf(opened)) as ServiceFacts);
      return true;
    }
    default:
      return false;
  }
}

interface Decoder {
  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): unknown;
}

function payloadOf(message: {
  readonly buffer: SbeBuffer;
  readonly limit: number;
  payloadLength(): number;
}): Uint8Array {
  const start = message.limit + 4;
  return message.buffer.u8.subarray(start, start + message.payloadLength());
}

function pageOf(decoder: TopicMessagesDecoder): TopicMessages {
  const parts = decodeList(payloadOf(decoder), (_, each) => decodeList(each, () => UNREADABLE));
  const [topic, messages, trueOldest, timeline, unknownNumber, refusal] = parts as [
    string,
    unknown[],
    number?,
    string?,
    number?,
    TopicMessages['refusal']?,
  ];
  const [firstNumber, oldest, newest] = [decoder.firstNumber(), decoder.oldest(), decoder.newest()];
  const origin = parts.length > 3 && { timeline, unknownNumber, ...(refusal && { refusal }) };
  return trueOldest === undefined
    ? { topic, firstNumber, oldest, newest, messages, ...origin }
    : { topic, firstNumber: firstNumber - 1, oldest: trueOldest, newest, messages: [UNREADABLE], ...origin };
}

/** Decodes an outcome that has arrived in pieces. */
export function outcomeIn(bytes: Uint8Array): Outcome {
  try {
    return decode(bytes) as Outcome;
  } catch (error) {
    return [UNREADABLE_OUTCOME, error];
  }
}

function outcomesIn(payload: Uint8Array, firstSequence: number, to: ServiceMessages): Outcome[] {
  const converted = to.acceptsJson?.(firstSequence)
    ? decodeOutcomesAsJson(payload, (index) => to.acceptsJson!(firstSequence + index))
    : undefined;
  return (converted ?? decodeList(payload, (error) => [UNREADABLE_OUTCOME, error])) as Outcome[];
}
