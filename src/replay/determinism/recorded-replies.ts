import { type AtomicBuffer, crc32c, NULL_POSITION, rethrowingErrorHandler } from '../../agrona/internal.ts';
import { CATALOG_FILE_NAME, Catalog } from '../../archive/server/mod.ts';
import { ImageFragmentAssembler } from '../../client/internal.ts';
import { MessageHeaderDecoder, SessionMessageHeaderDecoder } from '../../cluster/codecs/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import { directoryWith, RecordedStream } from '../mod.ts';

/** What is kept of a reply, to show it. */
const MAX_KEPT_LENGTH = 4096;
const FRAGMENT_LIMIT = 100;

const header = new MessageHeaderDecoder();
const sessionHeader = new SessionMessageHeaderDecoder();

export interface Reply {
  readonly sessionId: number;
  /** The cluster time of the entry that has caused it. */
  readonly timestamp: bigint;
  readonly checksum: number;
  readonly bytes: Uint8Array;
  /** The end of that entry; undefined for a recorded reply. */
  readonly logPosition?: number;
}

/** How the replies of a replay compare with recorded ones. */
export interface ReplyReport {
  readonly sameCount: number;
  /** Replies of the replay that no recording has. */
  readonly unrecordedCount: number;
  /** Recorded replies from before or after the log that was replayed. */
  readonly outsideCount: number;
  /** The earliest difference. */
  readonly difference?: { readonly recorded: Reply; readonly replayed: Reply | undefined } | undefined;
}

/** Collects the replies of a replay, and compares them with the egress that an archive has recorded. */
export class ReplyComparison {
  /** The egress streams of the sessions in the log. */
  readonly #streamIds = new Set<number>();
  readonly #replayed = new Map<number, Reply[]>();

  /** Called after each entry, so only the newest session can be unknown, except at the start. */
  noteStreams(sessions: readonly { readonly responseStreamId: number }[]): void {
    for (const { responseStreamId } of this.#streamIds.size === 0 ? sessions : sessions.slice(-1)) {
      this.#streamIds.add(responseStreamId);
    }
  }

  add(logPosition: number, buffer: AtomicBuffer, offset: number, length: number): void {
    addReply(this.#replayed, buffer, offset, length, logPosition);
  }

  /**
   * @param directories each has an archive, or is one
   * @param times the replay has all entries after the first of them, and before the second
   * @throws AeronError CONFIGURATION, MISSING_SEGMENT
   */
  compare(platform: Platform, directories: readonly string[], [from, to]: readonly [bigint, bigint]): ReplyReport {
    const matched = new Set<Reply>();
    let outsideCount = 0;
    let difference: ReplyReport['difference'];
    for (const all of recordedRuns(platform, directories, this.#streamIds)) {
      const recorded = all.filter(({ timestamp }) => timestamp > from && timestamp <= to);
      const replayed = this.#replayed.get(all[0]!.sessionId) ?? [];
      const start = startOf(recorded, replayed);
      let count = 0;
      while (count < recorded.length && isSame(recorded[count], replayed[start + count])) {
        matched.add(replayed[start + count++]!);
      }
      const [next, own] = [recorded[count], replayed[start + count]];
      // The log may end between two entries of the same millisecond.
      const isCut = next === undefined || (own === undefined && next.timestamp === to);
      outsideCount += all.length - (isCut ? count : recorded.length);
      if (!isCut && (difference === undefined || next.timestamp < difference.recorded.timestamp)) {
        difference = {
          recorded: next,
          replayed: own !== undefined && own.timestamp <= next.timestamp ? own : undefined,
        };
      }
    }
    const total = [...this.#replayed.values()].reduce((sum, { length }) => sum + length, 0);
    return { sameCount: matched.size, unrecordedCount: total - matched.size, outsideCount, difference };
  }
}

/** Returns the index of the replayed reply at which a recording begins. That may be amid the replies of one millisecond. */
function startOf(recorded: readonly Reply[], replayed: readonly Reply[]): number {
  const time = recorded[0]?.timestamp ?? 0n;
  const countUpTo = (replies: readonly Reply[], last: bigint): number =>
    replies.findLastIndex(({ timestamp }) => timestamp <= last) + 1;
  const first = countUpTo(replayed, time - 1n);
  const count = countUpTo(recorded, time);
  const last = Math.max(first, countUpTo(replayed, time) - count);
  for (let start = first; count === recorded.length && start < last; start++) {
    if (recorded.every((reply, i) => isSame(reply, replayed[start + i]))) {
      return start; // It also ends there.
    }
  }
  return last;
}

function isSame(a: Reply | undefined, b: Reply | undefined): boolean {
  return a?.timestamp === b?.timestamp && a?.checksum === b?.checksum;
}

/** Yields the replies to one session in one recording. They have no gaps, whereas a failover loses some between recordings. */
function* recordedRuns(
  platform: Platform,
  directories: readonly string[],
  streamIds: ReadonlySet<number>,
): Generator<Reply[]> {
  for (const directory of directories) {
    const archiveDir = directoryWith(platform, directory, CATALOG_FILE_NAME);
    const catalog = Catalog.openForTool({ platform, archiveDir, isWritable: false });
    try {
      const ids: number[] = [];
      catalog.forEachValidFrom(0, ({ recordingId }) => ids.push(recordingId));
      for (const id of ids.filter((each) => streamIds.has(catalog.recordingSummary(each).streamId))) {
        const archive = { platform, archiveDir, catalog };
        yield* read(new RecordedStream(archive, id, NULL_POSITION, rethrowingErrorHandler)).values();
      }
    } finally {
      catalog.close();
    }
  }
}

function read(stream: RecordedStream): Map<number, Reply[]> {
  const replies = new Map<number, Reply[]>();
  const { onFragment } = new ImageFragmentAssembler((buffer, offset, length) =>
    addReply(replies, buffer, offset, length),
  );
  try {
    while (stream.feed(FRAGMENT_LIMIT) + stream.image.poll(onFragment, FRAGMENT_LIMIT) > 0) {
      // Both move on by themselves.
    }
  } finally {
    stream.close();
  }
  return replies;
}

/** Ignores the events of a session, which share the stream. */
function addReply(
  bySession: Map<number, Reply[]>,
  buffer: AtomicBuffer,
  offset: number,
  length: number,
  logPosition?: number,
): void {
  const headerLength = MessageHeaderDecoder.ENCODED_LENGTH + SessionMessageHeaderDecoder.BLOCK_LENGTH;
  if (length < headerLength || !sessionHeader.wrapAndApplyHeader(buffer, offset, header)) {
    return;
  }
  const [start, rest] = [offset + headerLength, length - headerLength];
  const sessionId = Number(sessionHeader.clusterSessionId());
  const replies = bySession.get(sessionId) ?? [];
  bySession.set(sessionId, replies);
  replies.push({
    sessionId,
    timestamp: sessionHeader.timestamp(),
    checksum: crc32c().compute(buffer, start, rest, rest),
    bytes: buffer.copyBytes(start, Math.min(rest, MAX_KEPT_LENGTH)),
    ...(logPosition !== undefined && { logPosition }),
  });
}
