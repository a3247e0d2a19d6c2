import { AtomicBuffer, type Checksum, crc32c } from '../../../agrona/internal.ts';
import type { OpenFile } from '../../../platform/mod.ts';

/*
 * While a segment file is being written, it is a little longer than a segment: after the segment there is a note about
 * the last blocks, which tells recovery where the recording ends. Other readers, including upstream's archive and tools,
 * read only the segment; closing the file removes the note.
 *
 *     |<-------------------- segment -------------------->|<------ note ----->|
 *     | frames on the device | a group of blocks | 0 0 0 .| slot A | slot B   |
 *                             ^ from              ^ end
 *
 * The two slots are written alternately, so that one of them is complete even if a write is interrupted:
 *
 *      0   int32   0: no frame starts here
 *      4   int32   magic
 *      8   int64   sequence number; the slot with the higher one is newer
 *     16   int32   from
 *     20   int32   number of bytes written
 *     24   int32   end; after a padding frame, of which only the header is written
 *     28   int32   hash of these bytes (`block-hash.ts`)
 *     32   int32   1: everything before `from` was synced to the device; 0: not necessarily
 *     36   int32   CRC-32C of the slot up to here
 *     40   int32   CRC-32C of the machine's boot id; 0 when it has none
 *     44   int32   CRC-32C of the name of the frames' checksum; 0 when they have none
 *     48   int32   offset from which the frames have this checksum: where the writer began in this file
 *
 * ## With a sync level above 0
 *
 * Blocks are synced in groups (`group-sync.ts`), each of which follows the same steps:
 *
 *     1. its blocks are written, while the sync of the group before it may be in progress
 *     2. that sync ends; everything up to `from` is on the device and acknowledged
 *     3. its note is written, into the slot that does not have the note of the group before it
 *     4. its sync begins, which covers blocks and note
 *
 * Between 2 and the end of 4, pages reach the device in any order, also those of later blocks. If the power fails, the
 * device has one of these:
 *
 * - this note, and all bytes that it describes: the recording ends at `end`. The group may have been acknowledged.
 * - this note, and not all of its bytes: the sync has not ended, so the group was not acknowledged. The recording ends
 *   at `from`.
 * - only a part of this note: the other slot still has the note of the group before it, which is on the device with all
 *   of its bytes. The recording ends at its `end`, which is `from`.
 *
 * The next note overwrites that other slot only after this sync has ended. Whatever lies after the end is cut off. When
 * only the process was killed, all of this holds as well, and the blocks of a note are always complete.
 *
 * A file takes its first block when the device has its name, its length and a note without blocks. It is created when
 * the device has the whole segment before it, because recovery looks only at the last file.
 *
 * ## At level 0
 *
 * A block becomes visible as a whole, because the length of its first frame is written last. Notes are then needed only
 * for frames that look torn because one of their pages contains only zeros.
 *
 * The boot id tells whether only the process was killed or the machine stopped. While the machine runs, everything that
 * a process wrote is in the file, even without a sync; invalid data then means damage, not an interrupted write.
 */
export const NOTE_LENGTH = 128;
/**
 * A writer that fails cuts its file after the last acknowledged frame, which also removes the note. The disk may accept no
 * new one, so the file instead stays this much longer than a segment, until the catalog has the stop position.
 */
export const CUT_MARK_LENGTH = 32;
const SLOT_LENGTH = 64;
/** Notes of earlier versions have another magic, and are ignored, since their hashes are different. */
const MAGIC = 0x3374_6f6e;
const MAGIC_OFFSET = 4;
const SEQUENCE_OFFSET = 8;
const FROM_OFFSET = 16;
const LENGTH_OFFSET = 20;
const END_OFFSET = 24;
const HASH_OFFSET = 28;
const SYNCED_OFFSET = 32;
const SLOT_CRC_OFFSET = 36;
const BOOT_OFFSET = 40;
const CHECKSUM_OFFSET = 44;
const BEGIN_OFFSET = 48;

/** A note about the last blocks of a segment file. Offsets are relative to the beginning of the file. */
export interface SegmentNote {
  readonly sequence: number;
  readonly from: number;
  readonly length: number;
  readonly end: number;
  readonly hash: number;
  readonly isSynced: boolean;
  /** Whether the machine has not stopped since the note was written. */
  readonly isOfThisBoot: boolean;
  /** Frames from `begin` on have the checksum whose name has this hash (see `hashOf`). */
  readonly checksumHash: number;
  readonly begin: number;
}

/** Writes the notes of one segment file. */
export class SegmentNoteWriter {
  private readonly slot = AtomicBuffer.allocate(SLOT_LENGTH);
  private sequence = 0;

  constructor(bootId: string, checksum: Checksum | undefined) {
    this.slot.putInt32(BOOT_OFFSET, hashOf(bootId));
    this.slot.putInt32(CHECKSUM_OFFSET, hashOf(checksum?.name ?? ''));
  }

  /** Starts the notes of another file, which is written starting at `offset`. */
  begin(offset: number): void {
    this.sequence = 0;
    this.slot.putInt32(BEGIN_OFFSET, offset);
  }

  /** Writes the next note. @throws PlatformError */
  write(
    file: OpenFile,
    segmentLength: number,
    from: number,
    length: number,
    end: number,
    hash: number,
    isSynced: boolean,
  ): void {
    const { slot } = this;
    this.sequence++;
    slot.putInt32(MAGIC_OFFSET, MAGIC);
    slot.putInt64(SEQUENCE_OFFSET, this.sequence);
    slot.putInt32(FROM_OFFSET, from);
    slot.putInt32(LENGTH_OFFSET, length);
    slot.putInt32(END_OFFSET, end);
    slot.putInt32(HASH_OFFSET, hash);
    slot.putInt32(SYNCED_OFFSET, isSynced ? 1 : 0);
    slot.putInt32(SLOT_CRC_OFFSET, crc32c().compute(slot, 0, SLOT_CRC_OFFSET));
    file.write(slot.u8, 0, SLOT_LENGTH, segmentLength + (this.sequence & 1) * SLOT_LENGTH);
  }
}

/**
 * Reads the notes of a segment file, the newest first; none when the file was closed or was written by upstream's
 * archive. The newest may be about a block that never became visible; the one before it is then about the last visible
 * block.
 * @throws PlatformError
 */
export function readSegmentNotes(file: OpenFile, segmentLength: number, bootId: string): SegmentNote[] {
  const bytes = AtomicBuffer.allocate(NOTE_LENGTH);
  file.read(bytes.u8, 0, NOTE_LENGTH, segmentLength);
  const bootHash = hashOf(bootId);
  return [readSlot(bytes, 0, segmentLength, bootHash), readSlot(bytes, SLOT_LENGTH, segmentLength, bootHash)]
    .filter((note) => note !== undefined)
    .sort((a, b) => b.sequence - a.sequence);
}

function readSlot(
  buffer: AtomicBuffer,
  offset: number,
  segmentLength: number,
  bootHash: number,
): SegmentNote | undefined {
  const isWhole =
    buffer.getInt32(offset + MAGIC_OFFSET) === MAGIC &&
    buffer.getInt32(offset + SLOT_CRC_OFFSET) === crc32c().compute(buffer, offset, SLOT_CRC_OFFSET);
  if (!isWhole) {
    return undefined;
  }
  const note: SegmentNote = {
    sequence: buffer.getInt64(offset + SEQUENCE_OFFSET),
    from: buffer.getInt32(offset + FROM_OFFSET),
    length: buffer.getInt32(offset + LENGTH_OFFSET),
    end: buffer.getInt32(offset + END_OFFSET),
    hash: buffer.getInt32(offset + HASH_OFFSET),
    isSynced: buffer.getInt32(offset + SYNCED_OFFSET) === 1,
    isOfThisBoot: bootHash !== 0 && buffer.getInt32(offset + BOOT_OFFSET) === bootHash,
    checksumHash: buffer.getInt32(offset + CHECKSUM_OFFSET),
    begin: buffer.getInt32(offset + BEGIN_OFFSET),
  };
  const { from, length, end } = note;
  return from >= 0 && length >= 0 && from + length <= end && end <= segmentLength ? note : undefined;
}

/** Hash of a boot id or of the name of a checksum; 0 for an empty text. */
export function hashOf(text: string): number {
  const bytes = AtomicBuffer.ofString(text);
  return crc32c().compute(bytes, 0, bytes.capacity);
}
