import type { Procedure } from '../../agrona/internal.ts';
import { ArchiveError, ArchiveErrorCode } from '../../archive/client/mod.ts';
import type { RecordingWriter } from '../../archive/server/mod.ts';
import type { BlockHandler } from '../../client/internal.ts';
import { describeRecording, type MemberArchive } from '../../cluster/admin/mod.ts';
import type { ArchiveCopy } from './archive-copy.ts';

const BLOCK_LENGTH = 1024 * 1024;
/** Enough for the log and two snapshots of two services. An archive allows 20 by default, and its member needs some. */
const MAX_REPLAYS = 7;

export interface RecordingRange {
  readonly recordingId: number;
  readonly from: number;
  readonly to: number;
  /** The replay of the log does not go beyond the member's commit position. */
  readonly isLog?: boolean;
}

interface RangeCopy extends RecordingRange {
  writer?: RecordingWriter;
  isComplete?: boolean;
}

/**
 * Copies recordings at the same time, because a member purges whatever no replay is reading. Returns the ids of the copies.
 * When a replay breaks off, each copy continues from its position.
 */
export function* copyRecordings(
  member: MemberArchive,
  copy: ArchiveCopy,
  ranges: readonly RecordingRange[],
): Procedure<number[]> {
  const copies = ranges.map((range): RangeCopy => ({ ...range }));
  try {
    yield* member.resuming(
      () =>
        copyRest(
          member,
          copy,
          copies.filter(({ isComplete }) => !isComplete),
        ),
      () => copies.reduce((sum, { writer, from }) => sum + (writer?.position ?? from), 0),
    );
    return copies.map(({ writer }) => writer!.recordingId);
  } finally {
    for (const { writer } of copies) {
      writer?.close();
    }
  }
}

/** The replays start one after the other: a connection to an archive has one request at a time. */
function* copyRest(member: MemberArchive, copy: ArchiveCopy, ranges: readonly RangeCopy[]): Procedure {
  let startedCount = 0;
  const running = new Set<Procedure>();
  function* runWhile(condition: () => boolean): Procedure {
    while (condition()) {
      let workCount = 0;
      for (const procedure of running) {
        const step = procedure.next();
        if (step.done) {
          running.delete(procedure);
        }
        workCount += step.value || 0;
      }
      yield workCount;
    }
  }
  try {
    for (const [index, range] of ranges.entries()) {
      running.add(copyRange(member, copy, range, running, () => startedCount++));
      yield* runWhile(() => startedCount === index || running.size >= MAX_REPLAYS);
    }
    yield* runWhile(() => running.size > 0);
  } finally {
    for (const procedure of running) {
      procedure.return();
    }
  }
}

/** @param onStarted called once the connection to the archive is free again */
function* copyRange(
  member: MemberArchive,
  copy: ArchiveCopy,
  range: RangeCopy,
  running: ReadonlySet<Procedure>,
  onStarted: () => void,
): Procedure {
  const { recordingId, to, isLog } = range;
  const recording = yield* describeRecording(member.archive, recordingId);
  range.writer ??= copy.begin({ ...recording, startPosition: range.from });
  const { writer } = range;
  const from = writer.position;
  const limit = isLog ? { boundingLimitCounterId: member.offer.commitPositionCounterId } : {};
  const onBlock: BlockHandler = (buffer, offset, length) => writer.onBlock(buffer, offset, length);
  const replay = (): Procedure =>
    member.replay(recording, { position: from, length: to - from, ...limit }, (image) => {
      onStarted();
      return member.read(image, to, () => image.blockPoll(onBlock, BLOCK_LENGTH));
    });
  if (from < to) {
    yield* whenAllowed(replay, running);
  } else {
    onStarted();
  }
  copy.end(writer);
  range.isComplete = true;
}

/** At the archive's limit of replays, waits until another of this backup has ended. */
function* whenAllowed(replay: () => Procedure, running: ReadonlySet<Procedure>): Procedure {
  for (;;) {
    const count = running.size;
    try {
      return yield* replay();
    } catch (error) {
      if (count === 1 || !(error instanceof ArchiveError) || error.errorCode !== ArchiveErrorCode.MAX_REPLAYS) {
        throw error;
      }
    }
    while (running.size === count) {
      yield;
    }
  }
}
