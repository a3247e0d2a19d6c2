import { AtomicBuffer, BitUtil, NULL_VALUE, SemanticVersion } from '../../agrona/internal.ts';
import { AeronError, type MappedFile, type Platform } from '../../platform/mod.ts';
import {
  CandidateTermDecoder,
  CandidateTermEncoder,
  MessageHeaderDecoder,
  MessageHeaderEncoder,
  NodeStateFooterDecoder,
  NodeStateFooterEncoder,
  NodeStateHeaderDecoder,
  NodeStateHeaderEncoder,
} from '../node-state-codecs/mod.ts';
import { SEMANTIC_VERSION } from './cluster-mark-file.ts';
import { REPLACEMENT_ADVICE } from './replacement-advice.ts';

const DAMAGE_ADVICE = `If this is the only member, delete the file. ${REPLACEMENT_ADVICE}`;

const FILE_LENGTH = 1 << 20;
/** Between the term and its copy, which a Java member leaves behind. */
const MAX_TERM_DIFFERENCE: number = 100_000;
const ALIGNMENT = 8;
const MESSAGE_HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;

const CANDIDATE_TERM_ID_OFFSET = 0;
const TIMESTAMP_OFFSET = 8;
const LOG_POSITION_OFFSET = 16;
/**
 * The offset of the copy. It has a page of its own, so that one lost or damaged page does not affect both. Upstream's
 * members leave it unchanged.
 */
const COPY_OFFSET = 4096;
/** The offset of the highest known commit position, in a page of its own. Upstream's members leave it unchanged. */
const COMMIT_POSITION_OFFSET = 8192;
/** That position plus 1, or 0 in an older file. The lower one is used, so that a flipped bit invents no entries. */
const COMMIT_COPY_OFFSET: number = COMMIT_POSITION_OFFSET + 8;

/**
 * The state that a member must keep outside of the log and its snapshots: the last term in which it voted.
 *
 *     0                 8                                 48
 *     +--------+--------+----------------+----------------+----------------+
 *     | node state      | message header | candidate term | message header | zero up to 1 MiB ...
 *     | header: version | with length    | 24 bytes       | of the footer  |
 *     +--------+--------+----------------+----------------+----------------+
 *
 * Every message begins at a multiple of 8 bytes. Unknown messages are skipped. At offset 4096 is a copy of the
 * candidate term, plus 1. The later one of the two is used: a member that forgets a vote could vote again in the same
 * term.
 *
 * One thread uses an instance; other processes may read the file.
 *
 * Upstream: `io.aeron.cluster.NodeStateFile`.
 */
export class NodeStateFile {
  static readonly FILENAME = 'node-state.dat';

  private readonly mapping: MappedFile;
  private readonly buffer: AtomicBuffer;
  private readonly fileSyncLevel: number;
  private readonly candidateTermOffset: number;

  /**
   * Opens the file in a cluster directory.
   * @param createNew whether to make the file if it does not exist
   * @param fileSyncLevel if above 0, each change is on the device before the method returns
   * @throws AeronError INVALID_NODE_STATE, NODE_STATE_VERSION; PlatformError ENOENT and others
   */
  constructor(platform: Platform, clusterDir: string, createNew: boolean, fileSyncLevel: number) {
    const path = `${clusterDir}/${NodeStateFile.FILENAME}`;
    this.fileSyncLevel = fileSyncLevel;
    const isNew = createNew && !platform.files.exists(path);
    if (!isNew) {
      checkLength(path, platform.files.stat(path)?.length ?? FILE_LENGTH);
    }
    this.mapping = isNew ? create(platform, clusterDir, path) : platform.files.map(path);
    this.buffer = AtomicBuffer.over(this.mapping);
    try {
      this.candidateTermOffset = findCandidateTerm(path, this.buffer);
      checkTerms(path, this.buffer, this.candidateTermOffset);
    } catch (error) {
      this.close();
      throw error;
    }
    this.sync();
  }

  /** Returns undefined without a file, as for a standby or a backup, and 0 for one that is damaged or read-only. */
  static commitPositionIn(platform: Platform, clusterDir: string): number | undefined {
    if (!platform.files.exists(`${clusterDir}/${NodeStateFile.FILENAME}`)) {
      return undefined;
    }
    try {
      const state = new NodeStateFile(platform, clusterDir, false, 0);
      const position = state.commitPosition();
      state.close();
      return position;
    } catch {
      return 0;
    }
  }

  /** The last term in which the member voted or was a candidate; -1 for none. */
  candidateTermId(): number {
    const termId = this.buffer.getInt64Volatile(this.candidateTermOffset + CANDIDATE_TERM_ID_OFFSET);
    return Math.max(termId, this.buffer.getInt64Volatile(COPY_OFFSET) - 1);
  }

  /** The time of that vote, in milliseconds since 1970-01-01T00:00Z; -1 when there was none. */
  candidateTermTimestampMs(): number {
    return this.buffer.getInt64(this.candidateTermOffset + TIMESTAMP_OFFSET);
  }

  /** The position of the member's log at that time, in bytes; -1 when it is unknown. */
  candidateTermLogPosition(): number {
    return this.buffer.getInt64(this.candidateTermOffset + LOG_POSITION_OFFSET);
  }

  /** Writes the term in which the member votes or is a candidate. */
  updateCandidateTermId(candidateTermId: number, logPosition: number, timestampMs: number): void {
    this.buffer.putInt64Release(COPY_OFFSET, candidateTermId + 1);
    this.buffer.putInt64(this.candidateTermOffset + LOG_POSITION_OFFSET, logPosition);
    this.buffer.putInt64(this.candidateTermOffset + TIMESTAMP_OFFSET, timestampMs);
    this.buffer.putInt64Release(this.candidateTermOffset + CANDIDATE_TERM_ID_OFFSET, candidateTermId);
    this.sync();
  }

  /** Writes the term if it is later than the last one. Returns the last term after that. */
  proposeMaxCandidateTermId(candidateTermId: number, logPosition: number, timestampMs: number): number {
    const last = this.candidateTermId();
    if (candidateTermId <= last) {
      return last;
    }
    this.updateCandidateTermId(candidateTermId, logPosition, timestampMs);
    return candidateTermId;
  }

  /** The highest position that the member knew to be committed; 0 for none. */
  commitPosition(): number {
    const position = numberAt(this.buffer, COMMIT_POSITION_OFFSET);
    const copy = numberAt(this.buffer, COMMIT_COPY_OFFSET);
    return Math.max(0, copy === 0 ? position : Math.min(position, copy - 1));
  }

  /** Does not wait for the device: the position survives the process, but a power cut may leave an earlier one. */
  setCommitPosition(position: number): void {
    this.buffer.putInt64Release(COMMIT_POSITION_OFFSET, position);
    this.buffer.putInt64(COMMIT_COPY_OFFSET, position + 1);
  }

  close(): void {
    this.buffer.release();
    this.mapping.unmap();
  }

  private sync(): void {
    if (this.fileSyncLevel > 0) {
      this.mapping.sync();
    }
  }
}

/** Creates the file. It has another name until it is complete, so that a crash leaves either no file or a valid one. */
function create(platform: Platform, clusterDir: string, path: string): MappedFile {
  const temporaryPath = `${path}.new`;
  platform.files.remove(temporaryPath);
  const mapping = platform.files.createMapped(temporaryPath, FILE_LENGTH);
  try {
    const buffer = AtomicBuffer.over(mapping);
    initialise(buffer);
    buffer.release();
    mapping.sync();
  } finally {
    mapping.unmap();
  }
  platform.files.rename(temporaryPath, path);
  platform.files.syncDirectory(clusterDir);
  return platform.files.map(path);
}

function initialise(buffer: AtomicBuffer): void {
  const header = new MessageHeaderEncoder();
  new NodeStateHeaderEncoder().wrap(buffer, 0).version(SEMANTIC_VERSION);
  let offset = NodeStateHeaderEncoder.BLOCK_LENGTH;
  new CandidateTermEncoder()
    .wrapAndApplyHeader(buffer, offset, header)
    .candidateTermId(NULL_VALUE)
    .timestamp(NULL_VALUE)
    .logPosition(NULL_VALUE);
  const candidateTermLength = MESSAGE_HEADER_LENGTH + CandidateTermEncoder.BLOCK_LENGTH;
  header.frameLength(candidateTermLength);
  offset += BitUtil.align(candidateTermLength, ALIGNMENT);
  new NodeStateFooterEncoder().wrapAndApplyHeader(buffer, offset, header);
  header.frameLength(MESSAGE_HEADER_LENGTH + NodeStateFooterEncoder.BLOCK_LENGTH);
}

/** Finds the candidate term, and checks that the footer exists. Returns the offset of its block. */
function findCandidateTerm(path: string, buffer: AtomicBuffer): number {
  checkLength(path, buffer.capacity);
  const major = SemanticVersion.major(buffer.getInt32(0));
  if (major !== SemanticVersion.major(SEMANTIC_VERSION)) {
    throw new AeronError(
      'NODE_STATE_VERSION',
      `node state major version ${major} does not match software: 0: ${path}. Use the version that wrote it; if none did, it is damaged. ${DAMAGE_ADVICE}`,
    );
  }
  const header = new MessageHeaderDecoder();
  let candidateTermOffset: number | undefined;
  let offset = NodeStateHeaderDecoder.BLOCK_LENGTH;
  while (offset + MESSAGE_HEADER_LENGTH <= buffer.capacity) {
    header.wrap(buffer, offset);
    const frameLength = header.frameLength();
    if (header.templateId() === NodeStateFooterDecoder.TEMPLATE_ID) {
      if (candidateTermOffset === undefined) {
        throw invalid(path, 'failed to find CandidateTerm entry');
      }
      return candidateTermOffset;
    }
    if (frameLength < MESSAGE_HEADER_LENGTH) {
      throw invalid(path, `message at ${offset} has length ${frameLength}`);
    }
    if (header.templateId() === CandidateTermDecoder.TEMPLATE_ID) {
      candidateTermOffset = offset + MESSAGE_HEADER_LENGTH;
    }
    offset += BitUtil.align(frameLength, ALIGNMENT);
  }
  throw invalid(path, 'failed to find NodeStateFooter entry');
}

/** Unlike `getInt64`, this rounds a damaged value instead of throwing. It allocates nothing, because each commit calls it. */
function numberAt(buffer: AtomicBuffer, offset: number): number {
  return buffer.getInt32(offset + 4) * 2 ** 32 + (buffer.getInt32(offset) >>> 0);
}

/** A term that is far too high would spread to the others, or keep this member out for good. */
function checkTerms(path: string, buffer: AtomicBuffer, offset: number): void {
  const term = numberAt(buffer, offset + CANDIDATE_TERM_ID_OFFSET);
  const copy = numberAt(buffer, COPY_OFFSET);
  if (!Number.isSafeInteger(term) || (copy !== 0 && Math.abs(term - copy) > MAX_TERM_DIFFERENCE)) {
    throw invalid(path, `it has term ${term}, and its copy has ${copy - 1}`);
  }
}

/** Checks the length before the file is mapped: an empty file cannot be mapped. */
function checkLength(path: string, length: number): void {
  if (length < FILE_LENGTH) {
    throw invalid(path, `it has only ${length} bytes`);
  }
}

function invalid(path: string, why: string): AeronError {
  return new AeronError(
    'INVALID_NODE_STATE',
    `${path} is damaged: ${why}; a member that does not know how it has voted cannot start. ${DAMAGE_ADVICE}`,
  );
}
