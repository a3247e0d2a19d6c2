import { AtomicBuffer } from '../../../agrona/internal.ts';
import type { BufferClaim, DirectBufferVector } from '../../../client/internal.ts';
import { DataHeaderFlyweight, FrameDescriptor, HeaderFlyweight } from '../../../protocol/internal.ts';
import { SESSION_HEADER_LENGTH } from '../../protocol/mod.ts';

/** The hash of an entry without results. */
export const NO_RESULTS = 0;
/** The hash of results that cannot be compared, because they may depend on the role. */
export const UNKNOWN_RESULTS = 1;

const bigints = new BigInt64Array(2);
const words = new Int32Array(bigints.buffer);

/** Adds a word to a 32-bit hash, which detects accidents and not tampering. */
export function mix(hash: number, word: number): number {
  return Math.imul(((hash << 5) | (hash >>> 27)) ^ word, 0x9e37_79b1);
}

/**
 * Hashes what a service does for one log entry: its replies, its timers and its messages to the log. The hash is the same on a
 * leader and in a replay, however often an offer was retried, and whether it was an offer, a vector or a claim.
 *
 * A refused reply and `isClosing` show on some members only. A correct service may react to them in the same entry, or in later
 * ones: it stops a list, skips a slow client, keeps a backlog, or sets a timer to try again. So what can be compared is:
 *
 *     in an entry that has seen either                           ─▶ nothing
 *     until that session has closed, and one more reply is sent  ─▶ the last reply to the sender, unless that is such a session
 *     otherwise                                                  ─▶ that reply, and all results
 *
 * A reply that is retried until it is sent affects only its own entry.
 */
export class EntryResults {
  /**
   * Whether messages to the log count only by their number. After an election, each member offers facts of its own, such as its
   * version, and only those of the leader reach the log.
   */
  ignoresLogBytes = false;
  /** The low word of the id of the session that has caused this entry. */
  senderId: number | undefined;
  /** The open sessions that the service may treat in another way than on other members. */
  readonly #affected: Set<number> = new Set();
  #mayDiffer: boolean = false;
  #isUnknown: boolean = false;
  /** The last attempt to reply, if it was refused: its session, and its hash or claimed length. */
  #refusedId: number | undefined;
  #refusedAttempt: number = 0;
  #senderReply: number = NO_RESULTS;
  #replies = NO_RESULTS;
  #lastReply = NO_RESULTS;
  #timers = NO_RESULTS;
  #messages = NO_RESULTS;
  /** The service fills a claim after it has got it, so that is hashed before the next result. */
  #claimed: AtomicBuffer | undefined;
  #claimId: number | undefined;
  #claimOffset = 0;
  #claimLength = 0;

  /** Called for each message that the consensus module has accepted. */
  onLogMessage(buffer: AtomicBuffer, offset: number, length: number): void {
    this.settleClaim();
    this.#messages = mix(this.#messages + 1, this.ignoresLogBytes ? 0 : hashOf(0, buffer, offset, length));
  }

  /** Any results of this entry will match its record. */
  markUnknown(): void {
    this.#isUnknown = true;
  }

  /** Called when the service has learned something about a session that other members may not. */
  onLocalFact(sessionId: number): void {
    this.#affected.add(sessionId);
    this.#isUnknown = this.#mayDiffer = true;
  }

  /** Called after `onReply` or `onVector`, or with the length of a claim, if the service learns the outcome. */
  onOutcome(sessionId: number, isSent: boolean, attempt: number = this.#lastReply): void {
    if (this.#refusedId !== undefined && (this.#refusedId !== sessionId || this.#refusedAttempt !== attempt)) {
      this.onLocalFact(this.#refusedId);
    }
    this.#refusedId = isSent ? undefined : sessionId;
    this.#refusedAttempt = attempt;
    this.#isUnknown ||= !isSent;
  }

  /** Called after the entry that closes a session. */
  onClosed(sessionId: number): void {
    this.#affected.delete(sessionId);
  }

  /** Called for each attempt to reply. */
  onReply(sessionId: number, buffer: AtomicBuffer, offset: number, length: number): void {
    this.settleClaim();
    const reply = hashOf(sessionId, buffer, offset, length);
    if (sessionId === this.senderId) {
      this.#senderReply = reply;
    }
    // Only the leader retries.
    if (reply !== this.#lastReply) {
      this.#lastReply = reply;
      this.#replies = mix(this.#replies, reply);
    }
  }

  /** @param sessionId undefined for a message to the log */
  onVector(sessionId: number | undefined, vectors: readonly DirectBufferVector[]): void {
    const parts = vectors.map(({ buffer, offset = 0, length = buffer.capacity - offset }) =>
      buffer.u8.subarray(offset, offset + length),
    );
    const joined = AtomicBuffer.allocate(parts.reduce((sum, { length }) => sum + length, 0));
    let offset = 0;
    for (const part of parts) {
      joined.u8.set(part, offset);
      offset += part.length;
    }
    this.#add(sessionId, joined, 0, offset);
  }

  onReplyClaim(sessionId: number, claim: BufferClaim): void {
    this.onLogClaim(claim);
    this.#claimId = sessionId;
  }

  onLogClaim({ buffer, offset, length }: BufferClaim): void {
    this.#claimed = buffer;
    this.#claimId = undefined;
    this.#claimOffset = offset;
    this.#claimLength = length;
  }

  /** Must be called before the next claim, which may reuse the buffer. */
  settleClaim(): void {
    const buffer = this.#claimed;
    if (buffer === undefined) {
      return;
    }
    this.#claimed = undefined;
    const offset = this.#claimOffset;
    const frameType = FrameDescriptor.frameType(buffer, offset - DataHeaderFlyweight.HEADER_LENGTH);
    if (frameType !== HeaderFlyweight.HDR_TYPE_PAD) {
      this.#add(this.#claimId, buffer, offset + SESSION_HEADER_LENGTH, this.#claimLength - SESSION_HEADER_LENGTH);
    }
  }

  /** @param deadline -1 for a cancelled timer */
  onTimer(correlationId: bigint, deadline: bigint): void {
    bigints[0] = correlationId;
    bigints[1] = deadline;
    this.#timers = mix(mix(mix(mix(this.#timers + 1, words[0]!), words[1]!), words[2]!), words[3]!);
  }

  /** Returns the hash of the last reply to the sender. Call it before `take`. */
  senderReply(): number {
    this.settleClaim();
    const { senderId } = this;
    const isUnknown = senderId !== undefined && (this.#isUnknown || (this.#mayDiffer && this.#affected.has(senderId)));
    return isUnknown ? UNKNOWN_RESULTS : this.#senderReply;
  }

  /** Returns the hash of the entry, and begins the next one. */
  take(): number {
    this.settleClaim();
    if (this.#refusedId !== undefined) {
      this.onLocalFact(this.#refusedId);
    }
    const isUnknown = this.#isUnknown || this.#mayDiffer;
    this.#mayDiffer &&= this.#affected.size > 0 || this.#isUnknown || this.#replies === NO_RESULTS;
    const hash = mix(mix(this.#replies, this.#timers), this.#messages);
    this.#replies = this.#lastReply = this.#timers = this.#messages = NO_RESULTS;
    this.#senderReply = NO_RESULTS;
    this.ignoresLogBytes = this.#isUnknown = false;
    this.senderId = this.#refusedId = undefined;
    return isUnknown ? UNKNOWN_RESULTS : hash;
  }

  #add(sessionId: number | undefined, buffer: AtomicBuffer, offset: number, length: number): void {
    if (sessionId === undefined) {
      this.onLogMessage(buffer, offset, length);
    } else {
      this.onReply(sessionId, buffer, offset, length);
    }
  }
}

/** Leaves a range outside the buffer to the publication, which refuses it. */
export function hashOf(seed: number, { i32, view, capacity }: AtomicBuffer, offset: number, length: number): number {
  let hash = mix(mix(0x1b87_3593, seed), length);
  const end = Math.min(offset + length, capacity);
  let at = Math.max(offset, 0);
  if ((at & 3) === 0) {
    // Faster than the view.
    for (let word = at >> 2, endWord = Math.min(end >> 2, i32.length); word < endWord; word++, at += 4) {
      hash = mix(hash, i32[word]!);
    }
  }
  for (; at + 4 <= end; at += 4) {
    hash = mix(hash, view.getInt32(at, true));
  }
  for (; at < end; at++) {
    hash = mix(hash, view.getUint8(at));
  }
  return hash;
}
