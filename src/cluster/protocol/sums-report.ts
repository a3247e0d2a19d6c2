import { AtomicBuffer } from '../../agrona/internal.ts';
import { type MemberSumsDecoder, MemberSumsEncoder, MessageHeaderEncoder } from '../codecs/mod.ts';

/** A report with more is cut. Its message then fits into the shortest term. */
export const MAX_REPORTED_SUMS: number = 128;
const SUMS_LENGTH: number = 32;
/** Without the sums of replies: in 0.6.0, and for a service whose results are not compared. */
const SHORT_SUMS_LENGTH: number = 24;
const GROUP_HEADER_LENGTH: number = 4;

/** The sums, modulo 2^32, over the entries that a service has applied between its start and a position. */
export interface Sums {
  readonly position: number;
  /** Of the hashes of the entries. */
  readonly log: number;
  /** Of the hashes of their results. */
  readonly results: number;
  /** The number of entries whose results cannot be compared. */
  readonly gaps: number;
  /** The number of entries whose replies the service has sent, as the leader. */
  readonly answers: number;
  /** Of the hashes of the replies to their senders. These can be compared while a service reacts to other, slow clients. */
  readonly replies: number;
  /** The number of entries for which that reply cannot be compared. */
  readonly replyGaps: number;
}

/** What a service tells those of the other members. Java members and earlier versions neither send nor read it. */
export interface SumsReport {
  readonly memberId: number;
  /** The number of voters. The consensus module that receives the report fills it in. */
  readonly memberCount: number;
  /** A hash of the scripts of the service; 0 if its results are not compared. */
  readonly program: number;
  /** A range of the log for which the sender wants more sums; both are 0 for none. */
  readonly askFrom: number;
  readonly askTo: number;
  /** In ascending order of their positions. */
  readonly sums: readonly Sums[];
}

/** Returns a buffer with exactly the message. */
export function encodeSumsReport(report: SumsReport): AtomicBuffer {
  const fixedLength = MessageHeaderEncoder.ENCODED_LENGTH + MemberSumsEncoder.BLOCK_LENGTH + GROUP_HEADER_LENGTH;
  const sumsLength = report.program === 0 ? SHORT_SUMS_LENGTH : SUMS_LENGTH;
  const buffer = AtomicBuffer.allocate(fixedLength + report.sums.length * sumsLength);
  const encoder = new MemberSumsEncoder();
  const group = encoder
    .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
    .askFrom(report.askFrom)
    .askTo(report.askTo)
    .memberId(report.memberId)
    .memberCount(report.memberCount)
    .program(report.program)
    .sumsCount(report.sums.length);
  buffer.view.setUint16(fixedLength - GROUP_HEADER_LENGTH, sumsLength, true);
  for (const { position, log, results, gaps, answers, replies, replyGaps } of report.sums) {
    const each = group.next().logPosition(position).log(log).results(results).gaps(gaps).answers(answers);
    if (sumsLength === SUMS_LENGTH) {
      each.replies(replies).replyGaps(replyGaps);
    }
    encoder.limit -= SUMS_LENGTH - sumsLength;
  }
  return buffer;
}

export function decodeSumsReport(message: MemberSumsDecoder): SumsReport {
  const sums: Sums[] = [];
  for (const group = message.sums(); group.hasNext() && sums.length < MAX_REPORTED_SUMS;) {
    const each = group.next();
    const [position, log, results] = [each.logPosition(), each.log(), each.results()];
    // Without them, each range has a gap.
    const [replies, replyGaps] =
      each.actingBlockLength < SUMS_LENGTH ? [0, position | 0] : [each.replies(), each.replyGaps()];
    sums.push({ position, log, results, gaps: each.gaps(), answers: each.answers(), replies, replyGaps });
  }
  return {
    askFrom: message.askFrom(),
    askTo: message.askTo(),
    memberId: message.memberId(),
    memberCount: message.memberCount(),
    program: message.program(),
    sums: sums.sort((a, b) => a.position - b.position),
  };
}
