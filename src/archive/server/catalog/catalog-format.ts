import {
  AeronError,
  AtomicBuffer,
  BitUtil,
  type Checksum,
  NULL_POSITION,
  SemanticVersion,
} from '../../../agrona/internal.ts';
import {
  CatalogHeaderDecoder,
  CatalogHeaderEncoder,
  RecordingDescriptorEncoder,
  RecordingDescriptorHeaderEncoder,
  RecordingState,
} from '../../codecs/mod.ts';
import { ARCHIVE_MAJOR_VERSION, ARCHIVE_SEMANTIC_VERSION } from '../archive-version.ts';
import { readInteger } from '../wire-integer.ts';
import { DESCRIPTOR_HEADER_LENGTH } from './catalog-entry.ts';
import { CATALOG_ADVICE, CATALOG_FILE_NAME, type CatalogFile } from './catalog-file.ts';

export const NULL_TIMESTAMP = -1;
export const CATALOG_HEADER_LENGTH = CatalogHeaderDecoder.BLOCK_LENGTH;

/** Alignment of entries since version 3. In older catalogs the header and each entry take 1024 bytes. */
const ALIGNMENT = 64;
const LEGACY_ALIGNMENT = 1024;

export const NEXT_RECORDING_ID_OFFSET = 8;
const ALIGNMENT_OFFSET = 16;
/** Offsets in an entry. */
export const STATE_OFFSET = 4;
export const CHECKSUM_OFFSET = 8;
export const CONTROL_SESSION_ID_OFFSET = DESCRIPTOR_HEADER_LENGTH;
export const STOP_TIMESTAMP_OFFSET = DESCRIPTOR_HEADER_LENGTH + 32;
export const START_POSITION_OFFSET = DESCRIPTOR_HEADER_LENGTH + 40;
export const STOP_POSITION_OFFSET = DESCRIPTOR_HEADER_LENGTH + 48;
export const SESSION_ID_OFFSET = DESCRIPTOR_HEADER_LENGTH + 72;
/** The length of an entry without its texts. */
export const FIXED_LENGTH = DESCRIPTOR_HEADER_LENGTH + 80;

const utf8 = new TextEncoder();

/** The descriptor of a new recording. Positions are in bytes, times in epoch milliseconds; -1 means none. */
export interface NewRecording {
  readonly startPosition: number;
  /** -1, the default, while the recording is active. */
  readonly stopPosition?: number;
  readonly startTimestamp: number;
  readonly stopTimestamp?: number;
  readonly initialTermId: number;
  readonly segmentFileLength: number;
  readonly termBufferLength: number;
  readonly mtuLength: number;
  readonly sessionId: number;
  readonly streamId: number;
  /** The channel without the parameters that do not identify the stream. */
  readonly strippedChannel: string;
  readonly originalChannel: string;
  readonly sourceIdentity: string;
}

/** Encodes an entry: header, descriptor and padding, with at least `minLength` bytes. */
export function encodeEntry(
  recordingId: number,
  recording: NewRecording,
  alignment: number,
  minLength: number,
  checksum: Checksum | undefined,
): Uint8Array {
  const texts = [recording.strippedChannel, recording.originalChannel, recording.sourceIdentity];
  const textLength = texts.reduce((length, text) => length + 4 + utf8.encode(text).length, 0);
  const needed = BitUtil.alignLong(FIXED_LENGTH + textLength, alignment);
  const frame = AtomicBuffer.allocate(Math.max(needed, minLength));
  new RecordingDescriptorEncoder()
    .wrap(frame, DESCRIPTOR_HEADER_LENGTH)
    .recordingId(recordingId)
    .startTimestamp(recording.startTimestamp)
    .stopTimestamp(recording.stopTimestamp ?? NULL_TIMESTAMP)
    .startPosition(recording.startPosition)
    .stopPosition(recording.stopPosition ?? NULL_POSITION)
    .initialTermId(recording.initialTermId)
    .segmentFileLength(recording.segmentFileLength)
    .termBufferLength(recording.termBufferLength)
    .mtuLength(recording.mtuLength)
    .sessionId(recording.sessionId)
    .streamId(recording.streamId)
    .strippedChannel(recording.strippedChannel)
    .originalChannel(recording.originalChannel)
    .sourceIdentity(recording.sourceIdentity);
  const length = frame.capacity - DESCRIPTOR_HEADER_LENGTH;
  new RecordingDescriptorHeaderEncoder()
    .wrap(frame, 0)
    .length(length)
    .checksum(checksum?.compute(frame, DESCRIPTOR_HEADER_LENGTH, length) ?? 0)
    .state(RecordingState.VALID);
  return frame.u8;
}

/** The header of a new catalog. */
export function newHeader(nextRecordingId: number): Uint8Array {
  const header = AtomicBuffer.allocate(CATALOG_HEADER_LENGTH);
  new CatalogHeaderEncoder()
    .wrap(header, 0)
    .version(ARCHIVE_SEMANTIC_VERSION)
    .length(CATALOG_HEADER_LENGTH)
    .nextRecordingId(nextRecordingId)
    .alignment(ALIGNMENT);
  return header.u8;
}

/** The layout of a catalog file, as its header describes it. */
export interface CatalogLayout {
  readonly alignment: number;
  /** The offset of the first entry. */
  readonly firstOffset: number;
  /** 0 in old catalogs, which do not store it. */
  readonly nextRecordingId: number;
}

/** @throws AeronError INVALID_CATALOG; what `versionCheck` throws, by default CATALOG_VERSION for another major version */
export function readHeader(
  file: CatalogFile,
  archiveDir: string,
  versionCheck = (version: number): void => refuseOtherVersions(archiveDir, version),
): CatalogLayout {
  if (!file.load(CATALOG_HEADER_LENGTH)) {
    throw new AeronError(
      'INVALID_CATALOG',
      `${archiveDir}/${CATALOG_FILE_NAME} has ${file.length} bytes, but needs at least ${CATALOG_HEADER_LENGTH}; ` +
        CATALOG_ADVICE,
    );
  }
  versionCheck(file.image.getInt32(0));
  const nextRecordingId = readInteger(file.image, NEXT_RECORDING_ID_OFFSET);
  const alignment = file.image.getInt32(ALIGNMENT_OFFSET);
  const isAlignment = alignment === 0 || (BitUtil.isPowerOfTwo(alignment) && alignment <= LEGACY_ALIGNMENT);
  if (typeof nextRecordingId === 'bigint' || !isAlignment) {
    throw new AeronError(
      'INVALID_CATALOG',
      `the header of ${archiveDir}/${CATALOG_FILE_NAME} is damaged: nextRecordingId=${nextRecordingId}, ` +
        `alignment=${alignment}; ${CATALOG_ADVICE}`,
    );
  }
  return alignment === 0
    ? { alignment: LEGACY_ALIGNMENT, firstOffset: LEGACY_ALIGNMENT, nextRecordingId: 0 }
    : { alignment, firstOffset: CATALOG_HEADER_LENGTH, nextRecordingId };
}

function refuseOtherVersions(archiveDir: string, version: number): void {
  if (SemanticVersion.major(version) !== ARCHIVE_MAJOR_VERSION) {
    const ours = SemanticVersion.format(ARCHIVE_SEMANTIC_VERSION);
    throw new AeronError(
      'CATALOG_VERSION',
      `incompatible catalog file version ${SemanticVersion.format(version)} in ${archiveDir}/${CATALOG_FILE_NAME}, archive ` +
        `software is ${ours}; for an older one run 'aeron archive-tool ${archiveDir} migrate'; if it is damaged, ${CATALOG_ADVICE}`,
    );
  }
}

export function bytesOfInt64(value: number): Uint8Array {
  const buffer = AtomicBuffer.allocate(8);
  buffer.putInt64(0, value);
  return buffer.u8;
}
