import { closeSync, openSync, readSync, unlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32c, MIB, messageOf, type Procedure } from '../../agrona/internal.ts';
import type { BlockHandler } from '../../client/internal.ts';
import { describeRecording, type MemberArchive } from '../../cluster/admin/mod.ts';
import { awaitStopPosition, IGNORING_SNAPSHOT, SnapshotLoader } from '../../cluster/consensus/mod.ts';
import type { Snapshot } from '../../cluster/files/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import { DataHeaderFlyweight, FrameDescriptor } from '../../protocol/internal.ts';
import type { BackupEvents } from './events.ts';
import { copyBlock, forEachFrame } from './frames.ts';
import { randomId, type SnapshotPart } from './layout.ts';
import { storedRecording } from './leader-log.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;

/**
 * Holds one verified snapshot on the local disk, because a replay at the pace of a slow store would keep the member from
 * purging. The file has no name, so a killed process leaves nothing behind.
 */
export class SnapshotSpool implements Disposable {
  /** That of the consensus module comes first. */
  readonly parts: SnapshotPart[] = [];
  readonly #events: BackupEvents;
  #file: number;

  constructor(events: BackupEvents) {
    const path = join(tmpdir(), `aeron-snapshot-${randomId()}`);
    this.#events = events;
    this.#file = onDisk(() => openSync(path, 'wx+', 0o600));
    unlinkSync(path);
  }

  /** Copies the snapshots that a member has offered. @throws AeronError INVALID_SNAPSHOT, BACKUP_FAILED; ArchiveError */
  *fill(member: MemberArchive): Procedure {
    const { snapshots } = member.offer;
    const expected = yield* member.resuming(() => checksumsIn(member, snapshots.at(-1)!));
    for (const snapshot of snapshots.toReversed()) {
      const { length, checksum } = yield* this.#copy(member, snapshot);
      const wanted = expected?.find(({ serviceId }) => serviceId === snapshot.serviceId);
      if (wanted !== undefined && (wanted.length !== length || wanted.checksum !== checksum)) {
        throw damaged(member, snapshot);
      }
    }
  }

  *read(signal: AbortSignal): Generator<Uint8Array> {
    const total = this.parts.reduce((sum, { length }) => sum + length, 0);
    for (let done = 0; done < total;) {
      signal.throwIfAborted();
      const bytes = Buffer.allocUnsafe(MIB / 4);
      const length = readSync(this.#file, bytes, 0, bytes.length, done);
      done += length;
      yield bytes.subarray(0, length);
      this.#events.progress('Uploading the snapshot', done, total);
    }
  }

  [Symbol.dispose](): void {
    closeSync(this.#file);
    // A failed upload may still read ahead, and the number may belong to another file by then.
    this.#file = -1;
  }

  *#copy(
    member: MemberArchive,
    { recordingId, ...snapshot }: Snapshot,
  ): Procedure<{ length: number; checksum: number }> {
    const length = yield* awaitStopPosition(member.archive, recordingId);
    const recording = yield* describeRecording(member.archive, recordingId);
    let [checksum, done] = [0, 0];
    const onBlock: BlockHandler = (buffer, offset, blockLength) => {
      forEachFrame(buffer, offset, blockLength, (at, frameLength) => {
        checksum = crc32c().compute(buffer, at + HEADER_LENGTH, frameLength - HEADER_LENGTH, checksum);
      });
      const bytes = FrameDescriptor.isPaddingFrame(buffer, offset)
        ? copyBlock(buffer, offset, blockLength)
        : buffer.u8.subarray(offset, offset + blockLength);
      onDisk(() => writeFileSync(this.#file, bytes));
      done += blockLength;
      this.#events.progress('Copying the snapshot', done, length);
    };
    const copyRest = (): Procedure =>
      member.replay(recording, { position: done, length: length - done }, (image) =>
        member.read(image, length, () => image.blockPoll(onBlock, MIB)),
      );
    yield* member.resuming(copyRest, () => done);
    const timestamp = `${snapshot.timestamp}`;
    this.parts.push({ snapshot: { ...snapshot, timestamp }, recording: storedRecording(recording), length });
    return { length, checksum };
  }
}

/** Verifies the snapshot of the consensus module, which has the checksums of the others. */
function* checksumsIn(member: MemberArchive, snapshot: Snapshot): Procedure<SnapshotLoader['services']> {
  const length = yield* awaitStopPosition(member.archive, snapshot.recordingId);
  const recording = yield* describeRecording(member.archive, snapshot.recordingId);
  return yield* member.replay(recording, { position: 0, length }, function* (image) {
    const loader = new SnapshotLoader(image, IGNORING_SNAPSHOT);
    yield* member.read(image, length, () => loader.poll());
    if (!loader.isDone) {
      throw damaged(member, snapshot);
    }
    loader.verifyExtension();
    return loader.services;
  });
}

function damaged({ offer }: MemberArchive, { logPosition }: Snapshot): AeronError {
  return new AeronError(
    'INVALID_SNAPSHOT',
    `the snapshot at position ${logPosition} on member ${offer.memberId} is damaged: take a new one`,
  );
}

function onDisk<T>(use: () => T): T {
  try {
    return use();
  } catch (cause) {
    throw new AeronError(
      'BACKUP_FAILED',
      `${tmpdir()} cannot hold the snapshot (${messageOf(cause)}): set TMPDIR to a directory with room for one`,
      { cause },
    );
  }
}
