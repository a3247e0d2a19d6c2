import {
  AeronError,
  type AtomicBuffer,
  BitUtil,
  BroadcastBufferDescriptor,
  type OwnerFields,
  RingBufferDescriptor,
} from '../agrona/internal.ts';

/*
 * The command and control file `cnc.dat`, which the driver creates and all its clients map:
 *
 *   +----------------------------+ 0
 *   |         meta data          |
 *   +----------------------------+ 128
 *   |  to-driver ring buffer     |
 *   +----------------------------+
 *   |  to-clients broadcast      |
 *   +----------------------------+
 *   |  counters meta data        |
 *   +----------------------------+
 *   |  counters values           |
 *   +----------------------------+
 *   |  error log                 |
 *   +----------------------------+ (padded to a whole number of pages)
 *
 * Metadata, version 0.2.0:
 *
 *      0        1        2        3        4        5        6        7        8
 *      +--------+--------+--------+--------+--------+--------+--------+--------+
 *    0 |            cnc version            |      to-driver buffer length      |
 *      +--------+--------+--------+--------+--------+--------+--------+--------+
 *    8 |      to-clients buffer length     |     counters meta data length     |
 *      +--------+--------+--------+--------+--------+--------+--------+--------+
 *   16 |       counters values length      |         error log length          |
 *      +--------+--------+--------+--------+--------+--------+--------+--------+
 *   24 |                      client liveness timeout, ns                      |
 *      +--------+--------+--------+--------+--------+--------+--------+--------+
 *   32 |                     driver start timestamp, epoch ms                  |
 *      +--------+--------+--------+--------+--------+--------+--------+--------+
 *   40 |                            driver process id                          |
 *      +--------+--------+--------+--------+--------+--------+--------+--------+
 *   48 |          file page size           |
 *      +--------+--------+--------+--------+
 *                                      ...
 *                                          +--------+--------+--------+--------+
 *  120                                     | seal of an owner with a lock      |
 *                                          +--------+--------+--------+--------+
 *
 * The version is written last, which marks the file as ready. It has one byte each for major, minor and patch. Drivers
 * before Aeron 1.47 leave the file page size 0, which means 4096.
 */
export const CNC_FILE = 'cnc.dat';
export const CNC_VERSION = 0x000200;

export const CNC_VERSION_FIELD_OFFSET = 0;
const TO_DRIVER_BUFFER_LENGTH_FIELD_OFFSET = 4;
const TO_CLIENTS_BUFFER_LENGTH_FIELD_OFFSET = 8;
const COUNTERS_METADATA_BUFFER_LENGTH_FIELD_OFFSET = 12;
const COUNTERS_VALUES_BUFFER_LENGTH_FIELD_OFFSET = 16;
const ERROR_LOG_BUFFER_LENGTH_FIELD_OFFSET = 20;
const CLIENT_LIVENESS_TIMEOUT_FIELD_OFFSET = 24;
export const START_TIMESTAMP_FIELD_OFFSET = 32;
export const PID_FIELD_OFFSET = 40;
const FILE_PAGE_SIZE_FIELD_OFFSET = 48;
export const META_DATA_LENGTH = 128;

/** Upstream's drivers do not write a seal: see `lockFile`. */
export const OWNER_FIELDS: OwnerFields = {
  startTimestampOffset: START_TIMESTAMP_FIELD_OFFSET,
  pidOffset: PID_FIELD_OFFSET,
  sealOffset: META_DATA_LENGTH - 4,
};

/** The contents of the metadata. Lengths are in bytes. */
export interface CncMetaData {
  /** Including the trailer. */
  readonly toDriverBufferLength: number;
  /** Including the trailer. */
  readonly toClientsBufferLength: number;
  readonly countersMetaDataBufferLength: number;
  readonly countersValuesBufferLength: number;
  readonly errorLogBufferLength: number;
  readonly clientLivenessTimeoutNs: number;
  readonly startTimestampMs: number;
  readonly pid: number;
  readonly filePageSize: number;
}

/** Total length of the metadata and all buffers in bytes. */
function computeUsedLength(metaData: CncMetaData): number {
  return (
    META_DATA_LENGTH +
    metaData.toDriverBufferLength +
    metaData.toClientsBufferLength +
    metaData.countersMetaDataBufferLength +
    metaData.countersValuesBufferLength +
    metaData.errorLogBufferLength
  );
}

/** Length of the file in bytes, rounded up to a whole number of pages. */
export function computeCncFileLength(metaData: CncMetaData): number {
  return Math.ceil(computeUsedLength(metaData) / metaData.filePageSize) * metaData.filePageSize;
}

/** Writes everything except the version. */
export function fillMetaData(buffer: AtomicBuffer, metaData: CncMetaData): void {
  buffer.putInt32(TO_DRIVER_BUFFER_LENGTH_FIELD_OFFSET, metaData.toDriverBufferLength);
  buffer.putInt32(TO_CLIENTS_BUFFER_LENGTH_FIELD_OFFSET, metaData.toClientsBufferLength);
  buffer.putInt32(COUNTERS_METADATA_BUFFER_LENGTH_FIELD_OFFSET, metaData.countersMetaDataBufferLength);
  buffer.putInt32(COUNTERS_VALUES_BUFFER_LENGTH_FIELD_OFFSET, metaData.countersValuesBufferLength);
  buffer.putInt32(ERROR_LOG_BUFFER_LENGTH_FIELD_OFFSET, metaData.errorLogBufferLength);
  buffer.putInt64(CLIENT_LIVENESS_TIMEOUT_FIELD_OFFSET, metaData.clientLivenessTimeoutNs);
  buffer.putInt64(START_TIMESTAMP_FIELD_OFFSET, metaData.startTimestampMs);
  buffer.putInt64(PID_FIELD_OFFSET, metaData.pid);
  buffer.putInt32(FILE_PAGE_SIZE_FIELD_OFFSET, metaData.filePageSize);
}

export function readMetaData(buffer: AtomicBuffer): CncMetaData {
  return {
    toDriverBufferLength: buffer.getInt32(TO_DRIVER_BUFFER_LENGTH_FIELD_OFFSET),
    toClientsBufferLength: buffer.getInt32(TO_CLIENTS_BUFFER_LENGTH_FIELD_OFFSET),
    countersMetaDataBufferLength: buffer.getInt32(COUNTERS_METADATA_BUFFER_LENGTH_FIELD_OFFSET),
    countersValuesBufferLength: buffer.getInt32(COUNTERS_VALUES_BUFFER_LENGTH_FIELD_OFFSET),
    errorLogBufferLength: buffer.getInt32(ERROR_LOG_BUFFER_LENGTH_FIELD_OFFSET),
    clientLivenessTimeoutNs: buffer.getInt64(CLIENT_LIVENESS_TIMEOUT_FIELD_OFFSET),
    startTimestampMs: buffer.getInt64(START_TIMESTAMP_FIELD_OFFSET),
    pid: buffer.getInt64(PID_FIELD_OFFSET),
    filePageSize: buffer.getInt32(FILE_PAGE_SIZE_FIELD_OFFSET) || DEFAULT_FILE_PAGE_SIZE,
  };
}

/**
 * Reads the metadata of a file that may be damaged.
 * @param path for the message of the error
 * @param fileLength the length of the whole file in bytes
 * @throws AeronError INVALID_CNC
 */
export function readCheckedMetaData(buffer: AtomicBuffer, path: string, fileLength: number): CncMetaData {
  const metaData = readSane(buffer, path);
  const lengths = [
    metaData.toDriverBufferLength,
    metaData.toClientsBufferLength,
    metaData.countersMetaDataBufferLength,
    metaData.countersValuesBufferLength,
    metaData.errorLogBufferLength,
  ];
  const isPossible =
    lengths.every((length) => length >= 0 && (length & 7) === 0) &&
    BitUtil.isPowerOfTwo(metaData.toDriverBufferLength - RingBufferDescriptor.TRAILER_LENGTH) &&
    BitUtil.isPowerOfTwo(metaData.toClientsBufferLength - BroadcastBufferDescriptor.TRAILER_LENGTH);
  if (!isPossible) {
    throw new AeronError('INVALID_CNC', `${path} has impossible buffer lengths: ${lengths.join(', ')}`);
  }
  const usedLength = computeUsedLength(metaData);
  if (fileLength < usedLength) {
    throw new AeronError('INVALID_CNC', `${path} is truncated: it has ${fileLength} of ${usedLength} bytes`);
  }
  return metaData;
}

/** The version of the file; 0 until it is ready. */
export function cncVersionVolatile(buffer: AtomicBuffer): number {
  return buffer.getInt32Volatile(CNC_VERSION_FIELD_OFFSET);
}

/** Marks the file as ready for clients. */
export function signalCncReady(buffer: AtomicBuffer): void {
  buffer.putInt32Release(CNC_VERSION_FIELD_OFFSET, CNC_VERSION);
}

/**
 * Checks that this client can use the file: it needs the same major version, and at least the same minor version.
 * @throws AeronError CNC_VERSION
 */
export function checkVersion(version: number): void {
  const isSameMajor = version >>> 16 === CNC_VERSION >>> 16;
  if (!isSameMajor || ((version >>> 8) & 0xff) < ((CNC_VERSION >>> 8) & 0xff)) {
    throw new AeronError(
      'CNC_VERSION',
      `CnC version not compatible: app=${versionToString(CNC_VERSION)} file=${versionToString(version)}`,
    );
  }
}

function readSane(buffer: AtomicBuffer, path: string): CncMetaData {
  try {
    return readMetaData(buffer);
  } catch (cause) {
    throw new AeronError('INVALID_CNC', `${path} has impossible times or process id`, { cause });
  }
}

function versionToString(version: number): string {
  return `${version >>> 16}.${(version >>> 8) & 0xff}.${version & 0xff}`;
}

const DEFAULT_FILE_PAGE_SIZE = 4096;
