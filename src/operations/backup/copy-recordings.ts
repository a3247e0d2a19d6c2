import type { Procedure } from '../../agrona/internal.ts';
import { ArchiveError, ArchiveErrorCode } from '../../archive/client/mod.ts';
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
  /** The counter of the member's driver beyond whose value the replay does not go. */
  readonly limitCounterId?: number;
}

/**
 * Copies recordings at the same time, because a member purges whatever no replay is reading. Returns the ids of the copies.
 * The replays start one after the other: a connection to an archive has one request at a time.
 */
export function* copyRecordings(
  member: MemberArchive,
  copy: ArchiveCopy,
  ranges: readonly RecordingRange[],
): Procedure<number[]> {
  const ids: number[] = [];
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
      running.add(copyRange(member, copy, range, running, (id) => ids.push(id)));
      yield* runWhile(() => ids.length === index || running.size >= MAX_REPLAYS);
    }
    yield* runWhile(() => running.size > 0);
    return ids;
  } finally {
    for (const procedure of running) {
      procedure.return();
    }
  }
}

/** @param onStarted gets the id of the copy, once the connection to the archive is free again */
function* copyRange(
  member: MemberArchive,
  copy: ArchiveCopy,
  { recordingId, from, to, limitCounterId }: RecordingRange,
  running: ReadonlySet<Procedure>,
  onStarted: (copyId: number) => void,
): Procedure {
  const recording = yield* describeRecording(member.archive, recordingId);
  const writer = copy.begin({ ...recording, startPosition: from });
  const limit = limitCounterId === undefined ? {} : { boundingLimitCounterId: limitCounterId };
  const onBlock: BlockHandler = (buffer, offset, length) => writer.onBlock(buffer, offset, length);
  const replay = (): Procedure =>
    member.replay(recording, { position: from, length: to - from, ...limit }, (image) => {
      onStarted(writer.recordingId);
      return member.read(image, to, () => image.blockPoll(onBlock, BLOCK_LENGTH));
    });
  try {
    if (from < to) {
      yield* whenAllowed(replay, running);
    } else {
      onStarted(writer.recordingId);
    }
    copy.end(writer);
  } finally {
    writer.close();
  }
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
