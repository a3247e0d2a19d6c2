import { AeronError, AtomicBuffer } from '../../../agrona/internal.ts';
import { type ClientSession, type Cluster, ClusterRole, queueReply } from '../../../cluster/service/mod.ts';
import {
  ClientOpenedEncoder,
  ClientUnknownEncoder,
  MessageHeaderEncoder,
  ResultPieceEncoder,
  ResultsEncoder,
  ResumeFromEncoder,
  StaleWatchesEncoder,
  TopicMessagesEncoder,
} from '../../codecs/mod.ts';
import type { AnyService } from '../../definition/mod.ts';
import { encode, encodeList, putList, type ServiceFacts, timelineOf, type UpgradeFacts } from '../../encoding/mod.ts';
import type { Answers } from '../machine/answers.ts';
import { shortened } from '../machine/outcome-encoding.ts';
import { OutcomeList } from '../machine/outcome-list.ts';
import type { GuardedPage } from '../machine/topic-access.ts';
import type { TopicPage } from '../machine/topics.ts';

/** The maximum length of a message that combines several outcomes, or several messages of a topic. */
export const MAX_BATCH_LENGTH = 64 * 1024;
/** The maximum length of a message without its payload. */
const MAX_OVERHEAD = 64;
/**
 * Topic messages are dropped when so many bytes wait for their client. It can fetch them from the history, and its
 * results must not wait behind a topic that it cannot keep up with.
 */
const MAX_TOPIC_QUEUE_LENGTH = 1024 * 1024;

/**
 * The interval at which the calls of one message yield to the rest of the member, which would otherwise lose its
 * clients and the leadership.
 */
const LONG_NS = 10_000_000;
/** The number of calls between two checks of the clock. */
const CALLS_PER_LOOK = 32;

/**
 * In place of a message that is too long, a client gets an empty page that begins after it. For clients of earlier releases, its
 * `oldest` says that the history begins there too.
 */
type PageToSend = GuardedPage & { readonly trueOldest?: number; readonly unknownNumber?: number };

const header = new MessageHeaderEncoder();
const results = new ResultsEncoder();
const resultPiece = new ResultPieceEncoder();
const resume = new ResumeFromEncoder();
const unknown = new ClientUnknownEncoder();
const staleWatches = new StaleWatchesEncoder();
const opened = new ClientOpenedEncoder();
const topicMessages = new TopicMessagesEncoder();

/**
 * Sends messages to clients, on the leader. Under back pressure they wait for room. A client requests again what was
 * dropped at the limits of `SessionReplies`.
 */
export class Egress implements Answers<ClientSession> {
  query?: Answers<ClientSession>['query'];
  watch?: Answers<ClientSession>['watch'];
  afterTimers?: Answers['afterTimers'];
  long?: Answers<ClientSession>['long'];
  describeRelease?: () => ServiceFacts['release'];
  /** While it returns true, results and topic messages are dropped. Clients request them again. */
  isSilenced?: () => boolean;
  timeline: string | undefined;
  /** Leaves the timeline out of the cursors that queries return. */
  hasPlainCursors = false;
  stampsQueries = true;
  readonly #cluster: Cluster;
  readonly #readIdentity: () => ServiceFacts['identity'];
  #knownIdentity: ServiceFacts['identity'];
  #buffer = AtomicBuffer.allocate(4096);
  #callCount = 0;
  #lastPauseNs = 0;

  constructor(cluster: Cluster, readIdentity: () => ServiceFacts['identity'] = () => undefined) {
    this.#readIdentity = readIdentity;
    this.#cluster = cluster;
  }

  /** Returns the identity of the cluster, which later pages carry as well. It does not change once this member has led with it. */
  identify(): ServiceFacts['identity'] {
    if (this.#isLeader) {
      this.#knownIdentity ??= this.#readIdentity();
      this.timeline ??= this.hasPlainCursors ? undefined : timelineOf(this.#knownIdentity);
    }
    return this.#knownIdentity;
  }

  sendOpened(
    correlationId: number,
    clientId: number,
    service: AnyService,
    to: ClientSession,
    upgrade?: UpgradeFacts,
    divergence?: string,
  ): void {
    const identity = this.identify();
    const release = this.#isLeader && this.describeRelease?.();
    const { name, version, commands, queries } = service;
    const payload = encode({
      service: name,
      version,
      commands: Object.keys(commands),
      queries: Object.keys(queries),
      maxMessageLength: this.#cluster.maxMessageLength,
      acceptsReads: true,
      ...(this.stampsQueries && { stampsQueries: true }),
      ...(upgrade && { upgrade }),
      ...(divergence !== undefined && { divergence }),
      ...(identity && { identity }),
      ...(release && { release }),
    } satisfies ServiceFacts);
    this.#reserve(payload.length);
    opened
      .wrapAndApplyHeader(this.#buffer, 0, header)
      .correlationId(correlationId)
      .clientId(clientId)
      .putPayload(payload);
    this.#send(opened.limit, to);
  }

  sendResults(clientId: number, firstSequence: number, stored: OutcomeList, to: ClientSession): void {
    // The rest of the member runs between two messages anyway.
    this.#callCount = 0;
    if (!this.#isLeader || this.isSilenced?.()) {
      // Only the leader sends results, so the other members need not encode them.
      return;
    }
    const outcomes = stored.withRemarks();
    for (let start = 0; start < outcomes.length;) {
      let end = start + 1;
      while (end < outcomes.length && outcomes.lengthOf(start, end + 1) <= MAX_BATCH_LENGTH) {
        end++;
      }
      if (!this.#sendPart(clientId, firstSequence + start, outcomes, start, end, to)) {
        return;
      }
      start = end;
    }
  }

  sendPiece(id: number, offset: number, piece: Uint8Array, to: ClientSession): void {
    if (this.#isLeader && !this.isSilenced?.()) {
      this.#reserve(piece.length);
      resultPiece.wrapAndApplyHeader(this.#buffer, 0, header).resultId(id).pieceOffset(offset).putPayload(piece);
      this.#send(resultPiece.limit, to);
    }
  }

  sendResumeFrom(clientId: number, sequence: number, to: ClientSession): void {
    resume.wrapAndApplyHeader(this.#buffer, 0, header).clientId(clientId).sequence(sequence);
    this.#send(resume.limit, to);
  }

  sendClientUnknown(clientId: number, firstSequence: number, to: ClientSession): void {
    unknown.wrapAndApplyHeader(this.#buffer, 0, header).clientId(clientId).firstSequence(firstSequence);
    this.#send(unknown.limit, to);
  }

  /** Returns whether the message was sent or queued. */
  sendStaleWatches(number: number, ids: readonly number[], to: ClientSession): boolean {
    const payload = encode(ids);
    this.#reserve(payload.length);
    staleWatches.wrapAndApplyHeader(this.#buffer, 0, header).number(number).putPayload(payload);
    return queueReply(this.#cluster, to, this.#buffer, staleWatches.limit);
  }

  pause(): void {
    if (++this.#callCount % CALLS_PER_LOOK === 0) {
      const { clock } = this.#cluster.aeron.context.platform;
      if (clock.nanoTime() - this.#lastPauseNs > LONG_NS) {
        this.#cluster.idleStrategy.idle(0);
        this.#lastPauseNs = clock.nanoTime();
      }
    }
  }

  /** Sends a page of a topic to each of the sessions. */
  sendTopicMessages(page: PageToSend, sessions: Iterable<ClientSession>): void {
    if (this.isSilenced?.()) {
      return;
    }
    const { topic, firstNumber, oldest, newest, messages, trueOldest, unknownNumber } = page;
    const optional = [trueOldest, timelineOf(this.#knownIdentity), unknownNumber, page.refusal];
    const rest = optional
      .slice(0, optional.findLastIndex((each) => each !== undefined) + 1)
      .map((each) => encode(each));
    const payload = encodeList([encode(topic), encodeList(messages), ...rest]);
    this.#reserve(payload.length);
    topicMessages
      .wrapAndApplyHeader(this.#buffer, 0, header)
      .firstNumber(firstNumber)
      .oldest(oldest)
      .newest(newest)
      .putPayload(payload);
    const withShortTerms: ClientSession[] = [];
    for (const session of sessions) {
      if (this.#send(topicMessages.limit, session, MAX_TOPIC_QUEUE_LENGTH) === 'too long') {
        withShortTerms.push(session);
      }
    }
    // An empty page is too long only because of its topic's name, and cannot be split.
    if (withShortTerms.length > 0 && messages.length > 0) {
      for (const part of partsOf(page)) {
        this.sendTopicMessages(part, withShortTerms);
      }
    }
  }

  /** Sends the outcomes from `start` (inclusive) to `end` (exclusive). The first one is that of call `sequence`. */
  #sendPart(
    clientId: number,
    sequence: number,
    outcomes: OutcomeList,
    start: number,
    end: number,
    to: ClientSession,
  ): boolean {
    const joined = outcomes.joined(start, end);
    this.#reserve(joined.length);
    results.wrapAndApplyHeader(this.#buffer, 0, header).clientId(clientId).firstSequence(sequence);
    const sent = this.#send(putList(results, end - start, [joined]), to);
    if (sent !== 'too long') {
      return sent;
    }
    if (end - start === 1) {
      return this.#sendPart(clientId, sequence, OutcomeList.of(shortened(outcomes.at(start))), 0, 1, to);
    }
    const half = (end - start) >> 1;
    return (
      this.#sendPart(clientId, sequence, outcomes, start, start + half, to) &&
      this.#sendPart(clientId, sequence + half, outcomes, start + half, end, to)
    );
  }

  /** Returns whether the message was sent or queued, or 'too long' if it exceeds the term buffers of the client. */
  #send(length: number, to: ClientSession, queueLimit?: number): boolean | 'too long' {
    try {
      return this.#isLeader && queueReply(this.#cluster, to, this.#buffer, length, queueLimit);
    } catch (error) {
      if (AeronError.is(error) && error.code === 'MESSAGE_TOO_LONG') {
        return 'too long';
      }
      throw error;
    }
  }

  get #isLeader(): boolean {
    return this.#cluster.role === ClusterRole.LEADER;
  }

  #reserve(payloadLength: number): void {
    if (payloadLength + MAX_OVERHEAD > this.#buffer.capacity) {
      this.#buffer = AtomicBuffer.allocate(2 * (payloadLength + MAX_OVERHEAD));
    }
  }
}

/** Halves a page. A single message that is too long is omitted, and the client is notified of the gap. */
function partsOf(page: TopicPage): readonly PageToSend[] {
  const { firstNumber, messages } = page;
  const half = messages.length >> 1;
  return half === 0
    ? [{ ...page, firstNumber: firstNumber + 1, oldest: firstNumber + 1, trueOldest: page.oldest, messages: [] }]
    : [
        { ...page, messages: messages.slice(0, half) },
        { ...page, firstNumber: firstNumber + half, messages: messages.slice(half) },
      ];
}
