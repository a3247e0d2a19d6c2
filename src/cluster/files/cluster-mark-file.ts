import {
  AtomicBuffer,
  ComponentMarkFile,
  enumName,
  type MarkFile,
  NULL_VALUE,
  type OpenMarkFile,
  readMarkFileHeader,
  resolveMarkFileDir,
  SemanticVersion,
  unlessRefused,
} from '../../agrona/internal.ts';
import { AeronError, type Platform } from '../../platform/mod.ts';
import {
  ClusterComponentType,
  MarkFileHeaderDecoder,
  MarkFileHeaderEncoder,
  MessageHeaderDecoder,
  MessageHeaderEncoder,
} from '../mark-codecs/mod.ts';

/** Version of the layout of mark files and of the node state file. */
export const SEMANTIC_VERSION: number = SemanticVersion.compose(0, 3, 0);
const MAJOR_VERSION = 0;

/** Written in place of the version when the component failed to start. */
const VERSION_FAILED = -1;

const MESSAGE_HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
const ACTIVITY_TIMESTAMP_OFFSET = 8;
const CANDIDATE_TERM_ID_OFFSET = 32;

/** Options of `ClusterMarkFile.claim`. */
export interface ClusterMarkFileOptions {
  readonly platform: Platform;
  /** The directory of the file. */
  readonly markFileDir: string;
  readonly filename: string;
  readonly type: ClusterComponentType;
  readonly clusterId: number;
  /** Length of the error log in bytes; at least 1 MiB. */
  readonly errorBufferLength: number;
  /** The time without a heartbeat after which an owner counts as dead, in milliseconds. */
  readonly timeoutMs: number;
  /**
   * Called with a message when the previous owner failed to start, and with the path to which its errors were saved.
   */
  readonly logger: (text: string) => void;
}

/** The configuration of a component and its channels, for tools that inspect it. Texts are ASCII. */
export interface ClusterMarkFileDetails {
  readonly archiveStreamId: number;
  readonly serviceStreamId: number;
  readonly consensusModuleStreamId: number;
  readonly ingressStreamId: number;
  readonly memberId: number;
  /** The id of the service; -1 for the consensus module. */
  readonly serviceId: number;
  readonly clusterId: number;
  readonly aeronDirectory: string;
  readonly controlChannel: string;
  readonly ingressChannel: string;
  readonly serviceName: string;
  readonly authenticator: string;
  /** The directory of the mark files of the services. */
  readonly servicesClusterDir: string;
}

/** The content of a mark file. */
export interface ClusterMarkFileHeader extends ClusterMarkFileDetails {
  /** The schema version of the header; the latest one for files without a message header. */
  readonly schemaVersion: number;
  readonly blockLength: number;
  readonly version: number;
  readonly componentType: ClusterComponentType;
  /** The time of the last heartbeat of the component, in milliseconds since 1970-01-01T00:00Z; -1 when it has ended. */
  readonly activityTimestamp: number;
  /** The time at which the component started, in milliseconds since 1970-01-01T00:00Z. */
  readonly startTimestamp: number;
  readonly pid: number;
  readonly candidateTermId: number;
  readonly headerLength: number;
  readonly errorBufferLength: number;
}

/**
 * Shows that a component of a cluster runs in a directory, and has its configuration and its error log. The file has
 * one owner at a time.
 *
 * Files of versions before 1.46 have no message header. They can be read, and the next owner writes them in the new
 * form.
 *
 *     const markFile = ClusterMarkFile.claim({ platform, markFileDir, filename: ClusterMarkFile.FILENAME, ... });
 *     markFile.fill({ memberId: 0, ... });
 *     markFile.signalReady(clock.epochTimeMs());
 *     ... markFile.keepAlive(nowMs) ... markFile.signalTerminated(); markFile.close();
 *
 * One thread uses an instance; other threads and processes open their own. After `close`, writes are ignored and ids
 * read as -1.
 *
 * Upstream: `io.aeron.cluster.service.ClusterMarkFile`.
 */
export class ClusterMarkFile extends ComponentMarkFile {
  static readonly FILENAME = 'cluster-mark.dat';
  static readonly LINK_FILENAME = 'cluster-mark.lnk';
  static readonly ERROR_BUFFER_MIN_LENGTH: number = 1024 * 1024;

  private readonly encoder = new MarkFileHeaderEncoder();

  private constructor(open: OpenMarkFile, errorBuffer: AtomicBuffer) {
    super(open, errorBuffer);
    this.encoder.wrap(open.markFile.buffer, open.headerOffset);
  }

  /** The name of the mark file of a service: `cluster-mark-service-N.dat`. */
  static filenameForService(serviceId: number): string {
    return `cluster-mark-service-${serviceId}.dat`;
  }

  /** The name of the link file, which has the directory of a service's mark file: `cluster-mark-service-N.lnk`. */
  static linkFilenameForService(serviceId: number): string {
    return `cluster-mark-service-${serviceId}.lnk`;
  }

  /**
   * The paths of the services' mark files, in the order of the service ids. Includes files in other directories to which
   * the cluster directory has a link. Empty when the directory does not exist.
   */
  static findServiceMarkFiles(platform: Platform, directory: string): string[] {
    if (!platform.files.exists(directory)) {
      return [];
    }
    const ids = new Set<number>();
    for (const name of platform.files.list(directory)) {
      const id = /^cluster-mark-service-(\d+)\.(?:dat|lnk)$/.exec(name)?.[1];
      if (id !== undefined) {
        ids.add(Number(id));
      }
    }
    return [...ids]
      .sort((a, b) => a - b)
      .map((id) => {
        const place = resolveMarkFileDir(platform, directory, ClusterMarkFile.linkFilenameForService(id));
        return `${place}/${ClusterMarkFile.filenameForService(id)}`;
      });
  }

  /**
   * Creates the file, or takes over the file of a dead owner, whose errors are saved beside it.
   * @throws AeronError ACTIVE_MARK_FILE when the owner is alive, MARK_FILE_VERSION, MARK_FILE_TYPE when it belongs to
   *   another type of component, MARK_FILE_CLUSTER when it belongs to another cluster, INVALID_MARK_FILE; PlatformError
   */
  static claim(options: ClusterMarkFileOptions): ClusterMarkFile {
    const { platform, errorBufferLength, timeoutMs } = options;
    if (errorBufferLength < ClusterMarkFile.ERROR_BUFFER_MIN_LENGTH) {
      throw new AeronError(
        'CONFIGURATION',
        `errorBufferLength=${errorBufferLength} must be at least ${ClusterMarkFile.ERROR_BUFFER_MIN_LENGTH}`,
      );
    }
    const path = `${options.markFileDir}/${options.filename}`;
    let candidateTermId = NULL_VALUE;
    const open = ComponentMarkFile.claimFile({
      platform,
      path,
      codec: MarkFileHeaderDecoder,
      timeoutMs,
      versionCheck: (version) => checkVersionOfPredecessor(path, version, options.logger),
      errorBufferLength,
      inherit: (markFile, headerOffset) => {
        const header = decoderOf(markFile, headerOffset);
        if (headerOffset > 0 && header.headerLength() === 0) {
          // The power failed while the file was created, so its numbers are missing or incomplete.
          return;
        }
        checkPredecessor(path, header, options);
        const errorBuffer = ComponentMarkFile.errorLogOf(markFile, {
          headerLength: header.headerLength(),
          errorBufferLength: header.errorBufferLength(),
        });
        ComponentMarkFile.saveErrors(errorBuffer, enumName(ClusterComponentType, options.type), options);
        candidateTermId = header.candidateTermId();
      },
    });
    new MarkFileHeaderEncoder()
      .wrapAndApplyHeader(open.markFile.buffer, 0, new MessageHeaderEncoder())
      .componentType(options.type)
      .candidateTermId(candidateTermId)
      .headerLength(ClusterMarkFile.HEADER_LENGTH)
      .errorBufferLength(errorBufferLength);
    return new ClusterMarkFile(open, open.errorBuffer);
  }

  /**
   * Opens the file of another component to read it. Waits up to `timeoutMs` until the file exists and is ready.
   * @throws AeronError INVALID_MARK_FILE, MARK_FILE_VERSION; PlatformError
   */
  static openExisting(platform: Platform, path: string, timeoutMs: number): ClusterMarkFile {
    const versionCheck = (version: number) => checkVersion(path, version);
    const open = ComponentMarkFile.openFile({ platform, path, codec: MarkFileHeaderDecoder, timeoutMs, versionCheck });
    const { markFile, headerOffset } = open;
    const header = headerOf(markFile, headerOffset);
    const errorBuffer = ComponentMarkFile.errorLogOf(markFile, header);
    if (errorBuffer === undefined) {
      markFile.close();
      throw new AeronError(
        'INVALID_MARK_FILE',
        `mark file ${path} is damaged: it has no room for its error log of ${header.errorBufferLength} bytes; delete it if its component does not run`,
      );
    }
    return new ClusterMarkFile(open, errorBuffer);
  }

  /**
   * Decodes the header from a copy of the first `HEADER_LENGTH` bytes of a file, for observers, who do not map it.
   * @throws AeronError INVALID_MARK_FILE when it is damaged or not ready, MARK_FILE_VERSION
   */
  static headerIn(path: string, buffer: AtomicBuffer): ClusterMarkFileHeader {
    const versionCheck = (version: number) => {
      if (version !== VERSION_FAILED) {
        checkVersion(path, version);
      }
    };
    return headerOf(
      { path, buffer },
      ComponentMarkFile.headerOffsetIn(buffer, { path, codec: MarkFileHeaderDecoder, versionCheck }),
    );
  }

  /** Writes the configuration. @throws AeronError MARK_FILE_HEADER_LENGTH when the texts are too long */
  fill(details: ClusterMarkFileDetails): void {
    checkHeaderLength(details);
    this.encoder
      .wrap(this.markFile.buffer, this.headerOffset)
      .archiveStreamId(details.archiveStreamId)
      .serviceStreamId(details.serviceStreamId)
      .consensusModuleStreamId(details.consensusModuleStreamId)
      .ingressStreamId(details.ingressStreamId)
      .memberId(details.memberId)
      .serviceId(details.serviceId)
      .clusterId(details.clusterId)
      .aeronDirectory(details.aeronDirectory)
      .controlChannel(details.controlChannel)
      .ingressChannel(details.ingressChannel)
      .serviceName(details.serviceName)
      .authenticator(details.authenticator)
      .servicesClusterDir(details.servicesClusterDir);
  }

  /** Reads the content of the file. Must not be called after `close`. */
  header(): ClusterMarkFileHeader {
    return headerOf(this.markFile, this.headerOffset);
  }

  /** Declares the file complete, so that others may read it. */
  signalReady(activityTimestampMs: number): void {
    this.signal(SEMANTIC_VERSION, activityTimestampMs);
  }

  /** Declares that the component failed to start. */
  signalFailedStart(): void {
    this.signal(VERSION_FAILED, NULL_VALUE);
  }

  /** The last term in which the member voted, in files that are older than the node state file; otherwise -1. */
  candidateTermId(): number {
    return this.isClosed
      ? NULL_VALUE
      : this.markFile.buffer.getInt64Volatile(this.headerOffset + CANDIDATE_TERM_ID_OFFSET);
  }

  memberId(): number {
    return this.isClosed ? NULL_VALUE : this.header().memberId;
  }

  setMemberId(memberId: number): void {
    if (!this.isClosed) {
      this.encoder.memberId(memberId);
    }
  }

  clusterId(): number {
    return this.isClosed ? NULL_VALUE : this.header().clusterId;
  }

  setClusterId(clusterId: number): void {
    if (!this.isClosed) {
      this.encoder.clusterId(clusterId);
    }
  }
}

/** Checks that the new owner may take over the directory from the previous one. */
function checkPredecessor(
  path: string,
  header: MarkFileHeaderDecoder,
  { type, clusterId }: ClusterMarkFileOptions,
): void {
  const componentType = header.componentType();
  const takesOverBackup =
    componentType === ClusterComponentType.BACKUP && type === ClusterComponentType.CONSENSUS_MODULE;
  if (componentType !== ClusterComponentType.UNKNOWN && componentType !== type && !takesOverBackup) {
    throw new AeronError(
      'MARK_FILE_TYPE',
      `existing Mark file type ${enumName(ClusterComponentType, componentType)} not same as required type ${enumName(ClusterComponentType, type)}: ${path}; ` +
        'give each component its own directory, or delete the file if no other component has used this one',
    );
  }
  // A component that failed to start may not have written the cluster id. If the text after it is missing, the power
  // failed before all of it was on the disk.
  const wasReady = header.version() !== VERSION_FAILED && header.version() !== 0 && header.aeronDirectoryLength() > 0;
  if (wasReady && header.clusterId() !== clusterId) {
    throw new AeronError(
      'MARK_FILE_CLUSTER',
      `the directory belongs to clusterId=${header.clusterId()}, not to clusterId=${clusterId} (aeron.cluster.id): ${path}; ` +
        'give each cluster its own directories (aeron.cluster.dir), or delete the file to use this one',
    );
  }
}

/**
 * Reads the header with which a component last started. Returns undefined if the file is missing or damaged, or if the start failed
 * before the header was filled, so that its ids are 0.
 */
export function readFilledHeader({ files }: Platform, path: string): ClusterMarkFileHeader | undefined {
  const header = unlessRefused(() => ClusterMarkFile.headerIn(path, AtomicBuffer.copyOf(files.readWhole(path))));
  return header?.aeronDirectory ? header : undefined;
}

/** The content of a mark file that is mapped, or of a copy. */
type Content = Pick<MarkFile, 'path' | 'buffer'>;

function headerOf(markFile: Content, headerOffset: number): ClusterMarkFileHeader {
  return readMarkFileHeader(markFile.path, () => decodeHeader(markFile, headerOffset));
}

/** Returns a decoder for the numeric fields of a header. In a damaged file, its texts may extend beyond the header. */
function decoderOf({ buffer }: Content, headerOffset: number): MarkFileHeaderDecoder {
  const decoder = new MarkFileHeaderDecoder();
  if (headerOffset === 0) {
    decoder.wrap(buffer, 0, MarkFileHeaderDecoder.BLOCK_LENGTH, MarkFileHeaderDecoder.SCHEMA_VERSION);
  } else {
    decoder.wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
  }
  return decoder;
}

function decodeHeader(content: Content, headerOffset: number): ClusterMarkFileHeader {
  const { buffer } = content;
  const decoder = decoderOf(content, headerOffset);
  return {
    schemaVersion: decoder.actingVersion,
    blockLength: decoder.actingBlockLength,
    version: decoder.version(),
    componentType: decoder.componentType(),
    // A component that takes over the file writes a time there that is not a safe integer.
    activityTimestamp: Number(buffer.getBigInt64Volatile(headerOffset + ACTIVITY_TIMESTAMP_OFFSET)),
    startTimestamp: decoder.startTimestamp(),
    pid: decoder.pid(),
    candidateTermId: decoder.candidateTermId(),
    archiveStreamId: decoder.archiveStreamId(),
    serviceStreamId: decoder.serviceStreamId(),
    consensusModuleStreamId: decoder.consensusModuleStreamId(),
    ingressStreamId: decoder.ingressStreamId(),
    memberId: decoder.memberId(),
    serviceId: decoder.serviceId(),
    headerLength: decoder.headerLength(),
    errorBufferLength: decoder.errorBufferLength(),
    clusterId: decoder.clusterId(),
    aeronDirectory: decoder.aeronDirectory(),
    controlChannel: decoder.controlChannel(),
    ingressChannel: decoder.ingressChannel(),
    serviceName: decoder.serviceName(),
    authenticator: decoder.authenticator(),
    servicesClusterDir: decoder.servicesClusterDir(),
  };
}

function checkVersionOfPredecessor(path: string, version: number, logger: (text: string) => void): void {
  if (version === VERSION_FAILED) {
    logger('mark file version -1 indicates error on previous startup.');
  } else {
    checkVersion(path, version);
  }
}

function checkVersion(path: string, version: number): void {
  const major = SemanticVersion.major(version);
  if (major !== MAJOR_VERSION) {
    throw new AeronError(
      'MARK_FILE_VERSION',
      `mark file major version ${major} does not match software: ${MAJOR_VERSION}: ${path}; use the version that wrote it, or delete the file if it is damaged`,
    );
  }
}

function checkHeaderLength(details: ClusterMarkFileDetails): void {
  const texts = [
    details.aeronDirectory,
    details.controlChannel,
    details.ingressChannel,
    details.serviceName,
    details.authenticator,
    details.servicesClusterDir,
  ];
  const length =
    MESSAGE_HEADER_LENGTH +
    MarkFileHeaderEncoder.BLOCK_LENGTH +
    texts.reduce((sum, text) => sum + 4 + new TextEncoder().encode(text).length, 0);
  if (length > ClusterMarkFile.HEADER_LENGTH) {
    throw new AeronError(
      'MARK_FILE_HEADER_LENGTH',
      `ClusterMarkFile headerLength=${length} > headerLengthCapacity=${ClusterMarkFile.HEADER_LENGTH}; ` +
        'shorten aeronDirectoryName, the channels or the service name',
    );
  }
}
