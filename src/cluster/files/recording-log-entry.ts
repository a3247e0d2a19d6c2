import { AtomicBuffer, crc32c, NULL_VALUE } from '../../agrona/internal.ts';
import { AeronError } from '../../platform/mod.ts';

/** The types of entries in a recording log. */
export const EntryType = {
  /** A leadership term. */
  TERM: 0,
  /** A snapshot of the consensus module or of one service, in the archive of this member. */
  SNAPSHOT: 1,
  /** A snapshot in the archive of a standby node. */
  STANDBY_SNAPSHOT: 2,
} as const;
export type EntryType = (typeof EntryType)[keyof typeof EntryType];

/** The service id of the snapshots of the consensus module. */
export const CONSENSUS_MODULE_SERVICE_ID = -1;

/** The content of an entry, given when it is appended. */
export interface EntryFields {
  readonly type: EntryType;
  /** The recording in the archive: of the log for a term, otherwise of the snapshot. */
  readonly recordingId: number;
  readonly leadershipTermId: number;
  /** The position of the log at which the term began. */
  readonly termBaseLogPosition: number;
  /** The position of the log at which the term ended (-1 while it is open), or at which the snapshot was taken. */
  readonly logPosition: number;
  /** The time at which the entry was created, in the time unit of the cluster clock. */
  readonly timestamp: bigint;
  /** The id of the service whose snapshot it is; -1 for the consensus module, and for a term. */
  readonly serviceId: number;
  /** The endpoint of the archive that has a standby's snapshot; undefined for other entries. */
  readonly archiveEndpoint: string | undefined;
}

/** An entry of the recording log. It is immutable: a change replaces it. */
export interface Entry extends EntryFields {
  /** Whether the entry is valid. False after it was invalidated. */
  readonly isValid: boolean;
  /** The number of entries that were written to the file before this one. */
  readonly entryIndex: number;
  /** The offset of the entry in the file, in bytes. */
  readonly filePosition: number;
}

/*
 *   0       8       16      24      32      40  44  48  52
 *   +-------+-------+-------+-------+-------+---+---+---+--- - - - --+ - - - +
 *   |recor- |leader-|term   |log    |time-  |ser|ty-|len|archive     | up to |
 *   |ding id|ship   |base   |posi-  |stamp  |vi-|pe |gth|endpoint    | 64 n  |
 *   |       |term id|log pos|tion   |       |ce |   |   |(ASCII)     |       |
 *   +-------+-------+-------+-------+-------+---+---+---+--- - - - --+ - - - +
 *                                                    `-- standby snapshots only
 *
 * All fields are little-endian. The highest bit of the type marks an invalid entry, the type -1 a removed one.
 *
 * Terms and snapshots have a checksum at 56, which counts only if the complement of their position in the file is at 60. Upstream
 * ignores both, and fills the padding with what its buffer held before, which may be that of another entry.
 */
const RECORDING_ID_OFFSET = 0;
const LEADERSHIP_TERM_ID_OFFSET = 8;
const TERM_BASE_LOG_POSITION_OFFSET = 16;
export const LOG_POSITION_OFFSET = 24;
const TIMESTAMP_OFFSET = 32;
const SERVICE_ID_OFFSET = 40;
export const ENTRY_TYPE_OFFSET = 44;
const ENDPOINT_OFFSET = 48;
const CHECKSUM_OFFSET: number = 56;
const TAG_OFFSET: number = 60;

export const RECORD_ALIGNMENT = 64;
export const MAX_ENTRY_LENGTH = 4096;
export const MAX_ENDPOINT_LENGTH = MAX_ENTRY_LENGTH - ENDPOINT_OFFSET - 4;

export const INVALID_FLAG = 0x8000_0000 | 0;
const REMOVED = -1;

const checked: AtomicBuffer = AtomicBuffer.allocate(ENDPOINT_OFFSET);

const TYPE_NAMES = ['TERM', 'SNAPSHOT', 'STANDBY_SNAPSHOT'];

/** Length of an entry in the file, in bytes. */
function entryLength({ type, archiveEndpoint }: EntryFields): number {
  return type === EntryType.STANDBY_SNAPSHOT ? standbyLength(archiveEndpoint?.length ?? 0) : RECORD_ALIGNMENT;
}

export function isValidTerm({ isValid, type }: Entry): boolean {
  return isValid && type === EntryType.TERM;
}

/** Whether the entry is a valid snapshot that this member can load. Those of standby nodes are not. */
export function isValidSnapshot({ isValid, type }: Entry): boolean {
  return isValid && type === EntryType.SNAPSHOT;
}

export function isAnySnapshot({ type }: Entry): boolean {
  return type === EntryType.SNAPSHOT || type === EntryType.STANDBY_SNAPSHOT;
}

/**
 * Compares entries by the order of the log. Entries of one term are adjacent: first the term, then the snapshots of
 * standby nodes, then the other snapshots. Snapshots are ordered by position, and those of one position by descending
 * service id, so that the one of the consensus module is last.
 */
export function compareEntries(a: Entry, b: Entry): number {
  return (
    a.leadershipTermId - b.leadershipTermId ||
    a.termBaseLogPosition - b.termBaseLogPosition ||
    rank(a) - rank(b) ||
    (a.type === EntryType.TERM
      ? a.entryIndex - b.entryIndex
      : a.logPosition - b.logPosition || b.serviceId - a.serviceId)
  );
}

/** Formats an entry like upstream's cluster tool. */
export function formatEntry(entry: Entry): string {
  const endpoint = entry.type === EntryType.STANDBY_SNAPSHOT ? `, archiveEndpoint=${entry.archiveEndpoint}` : '';
  return (
    `Entry{recordingId=${entry.recordingId}, leadershipTermId=${entry.leadershipTermId}, ` +
    `termBaseLogPosition=${entry.termBaseLogPosition}, logPosition=${entry.logPosition}, ` +
    `timestamp=${entry.timestamp}, serviceId=${entry.serviceId}, type=${TYPE_NAMES[entry.type]}, ` +
    `isValid=${entry.isValid}, entryIndex=${entry.entryIndex}${endpoint}}`
  );
}

/** Writes the entry to the start of the buffer, and returns its length in bytes. */
export function encodeEntry(entry: Entry, buffer: AtomicBuffer): number {
  const length = entryLength(entry);
  buffer.setMemory(0, length, 0);
  buffer.putInt64(RECORDING_ID_OFFSET, entry.recordingId);
  buffer.putInt64(LEADERSHIP_TERM_ID_OFFSET, entry.leadershipTermId);
  buffer.putInt64(TERM_BASE_LOG_POSITION_OFFSET, entry.termBaseLogPosition);
  buffer.putInt64(LOG_POSITION_OFFSET, entry.logPosition);
  buffer.putBigInt64(TIMESTAMP_OFFSET, entry.timestamp);
  buffer.putInt32(SERVICE_ID_OFFSET, entry.serviceId);
  buffer.putInt32(ENTRY_TYPE_OFFSET, entry.isValid ? entry.type : entry.type | INVALID_FLAG);
  if (entry.archiveEndpoint !== undefined) {
    buffer.putString(ENDPOINT_OFFSET, entry.archiveEndpoint);
  } else {
    buffer.putInt32(CHECKSUM_OFFSET, checksumOf(buffer, 0));
    buffer.putInt32(TAG_OFFSET, ~entry.filePosition);
  }
  return length;
}

/** Compares the entry at a position of the file with its checksum, if it has one, and corrects a single flipped bit. */
export function checkEntry(buffer: AtomicBuffer, filePosition: number): 'unchanged' | 'corrected' | 'damaged' {
  const matches = (): boolean => checksumOf(buffer, filePosition) === buffer.getInt32(filePosition + CHECKSUM_OFFSET);
  const isWhole = filePosition + RECORD_ALIGNMENT <= buffer.capacity;
  if (!isWhole || buffer.getInt32(filePosition + TAG_OFFSET) !== ~filePosition || matches()) {
    return 'unchanged';
  }
  for (let bit = 0; bit < 8 * TAG_OFFSET; bit++) {
    const at = filePosition + (bit >> 3);
    buffer.u8[at]! ^= 1 << (bit & 7);
    if (matches()) {
      return 'corrected';
    }
    buffer.u8[at]! ^= 1 << (bit & 7);
  }
  // Upstream removes an entry in place, and a crash may interrupt the overwriting of an invalid one.
  return buffer.getInt32(filePosition + ENTRY_TYPE_OFFSET) < 0 ? 'unchanged' : 'damaged';
}

/** The CRC-32C of an entry, without what is changed in place: the invalid flag, and the end of a term. */
function checksumOf(buffer: AtomicBuffer, offset: number): number {
  const type = buffer.getInt32(offset + ENTRY_TYPE_OFFSET) & ~INVALID_FLAG;
  checked.putBytes(0, buffer, offset, ENDPOINT_OFFSET);
  checked.putInt32(ENTRY_TYPE_OFFSET, type);
  if (type === EntryType.TERM) {
    checked.putInt64(LOG_POSITION_OFFSET, NULL_VALUE);
  }
  return crc32c().compute(checked, 0, ENDPOINT_OFFSET);
}

/** The content at a position of the file. */
export type Decoded =
  | { readonly kind: 'entry'; readonly entry: Entry; readonly length: number }
  /** An entry that was removed. */
  | { readonly kind: 'removed'; readonly length: number }
  /** An entry that was not written completely. */
  | { readonly kind: 'torn'; readonly why: string };

/** Decodes the entry at a position of the file. */
export function decodeEntry(buffer: AtomicBuffer, filePosition: number, entryIndex: number): Decoded {
  if (filePosition + RECORD_ALIGNMENT > buffer.capacity) {
    return { kind: 'torn', why: `${buffer.capacity - filePosition} bytes are too few for an entry` };
  }
  const typeWord = buffer.getInt32(filePosition + ENTRY_TYPE_OFFSET);
  if (typeWord === REMOVED) {
    return { kind: 'removed', length: RECORD_ALIGNMENT };
  }
  const type = (typeWord & ~INVALID_FLAG) as EntryType;
  const serviceId = buffer.getInt32(filePosition + SERVICE_ID_OFFSET);
  if (type > EntryType.STANDBY_SNAPSHOT) {
    return { kind: 'torn', why: `its type ${typeWord} is unknown` };
  }
  if (type === EntryType.TERM ? serviceId !== NULL_VALUE : serviceId < CONSENSUS_MODULE_SERVICE_ID) {
    return { kind: 'torn', why: `a ${TYPE_NAMES[type]} cannot have serviceId=${serviceId}` };
  }
  const length = decodedLength(buffer, filePosition, type);
  if (length === undefined) {
    return { kind: 'torn', why: 'its archive endpoint is too long' };
  }
  try {
    const entry: Entry = {
      type,
      recordingId: buffer.getInt64(filePosition + RECORDING_ID_OFFSET),
      leadershipTermId: buffer.getInt64(filePosition + LEADERSHIP_TERM_ID_OFFSET),
      termBaseLogPosition: buffer.getInt64(filePosition + TERM_BASE_LOG_POSITION_OFFSET),
      // A value below -1 is torn: half of it is the -1 of an open term, and half is the position at which it ended.
      logPosition: Math.max(NULL_VALUE, Number(buffer.getBigInt64(filePosition + LOG_POSITION_OFFSET))),
      timestamp: buffer.getBigInt64(filePosition + TIMESTAMP_OFFSET),
      serviceId,
      archiveEndpoint:
        type === EntryType.STANDBY_SNAPSHOT ? buffer.getString(filePosition + ENDPOINT_OFFSET) : undefined,
      isValid: (typeWord & INVALID_FLAG) === 0,
      entryIndex,
      filePosition,
    };
    return { kind: 'entry', entry, length };
  } catch (error) {
    if (AeronError.is(error) && error.code === 'UNSAFE_INTEGER') {
      return { kind: 'torn', why: error.message };
    }
    throw error;
  }
}

/** Returns undefined when the entry would exceed the maximum length of an entry, or the end of the file. */
function decodedLength(buffer: AtomicBuffer, filePosition: number, type: EntryType): number | undefined {
  if (type !== EntryType.STANDBY_SNAPSHOT) {
    return RECORD_ALIGNMENT;
  }
  const endpointLength = buffer.getInt32(filePosition + ENDPOINT_OFFSET);
  const length = standbyLength(endpointLength);
  const isWhole =
    endpointLength > 0 && endpointLength <= MAX_ENDPOINT_LENGTH && filePosition + length <= buffer.capacity;
  return isWhole ? length : undefined;
}

function standbyLength(endpointLength: number): number {
  return Math.ceil((ENDPOINT_OFFSET + 4 + endpointLength) / RECORD_ALIGNMENT) * RECORD_ALIGNMENT;
}

function rank({ type }: Entry): number {
  return type === EntryType.TERM ? 0 : type === EntryType.STANDBY_SNAPSHOT ? 1 : 2;
}

/**
 * Converts a timestamp to milliseconds since 1970. The file does not contain the time unit of the cluster's clock, so it
 * is derived from the magnitude: 1e14 is the year 5138 in milliseconds, but 1973 in microseconds.
 */
export function timestampMs(timestamp: bigint): number {
  const value = Number(timestamp);
  return Math.floor(value < 1e14 ? value : value < 1e17 ? value / 1e3 : value / 1e6);
}
