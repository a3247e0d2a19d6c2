import { AtomicBuffer, crc32c } from '../../../agrona/internal.ts';
import { ControlledFragmentAction, type Image, ImageControlledFragmentAssembler } from '../../../client/internal.ts';
import { isMalformed, sbeBuffer } from '../../../sbe/mod.ts';
import {
  type CloseReason,
  ClusterSessionDecoder,
  type ClusterTimeUnit,
  ConsensusModuleDecoder,
  MemberListDecoder,
  MessageHeaderDecoder,
  PendingMessageTrackerDecoder,
  SessionMessageHeaderDecoder,
  SnapshotChecksumsDecoder,
  SnapshotMark,
  SnapshotMarkerDecoder,
  TimerDecoder,
} from '../../codecs/mod.ts';
import { ClusterError, SnapshotMarkReader, SnapshotType } from '../../protocol/mod.ts';
import type { MemberList } from '../core/member-list.ts';
import { readMemberList } from '../log/member-list-entry.ts';
import { serviceIdOfLogMessage } from '../replicated/pending-service-messages.ts';
import { EXTENSION_CHECKSUM_ID, type ServiceChecksum } from './snapshot-encoder.ts';

const { BREAK, CONTINUE } = ControlledFragmentAction;
const FRAGMENT_LIMIT = 10;
const HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
const SCHEMA_ID = SnapshotMarkerDecoder.SCHEMA_ID;

/**
 * Receives the content of a snapshot, in the order in which it was written. Upstream:
 * `io.aeron.cluster.ConsensusModuleSnapshotListener`.
 */
export interface SnapshotListener {
  /** @param logPosition the position up to which the log was applied when the snapshot was taken */
  onLoadBegin(appVersion: number, timeUnit: ClusterTimeUnit, logPosition: number): void;
  onLoadState(state: {
    readonly nextSessionId: number;
    readonly nextServiceSessionId: bigint;
    readonly logServiceSessionId: bigint;
  }): void;
  onLoadClusterSession(session: {
    readonly clusterSessionId: number;
    readonly correlationId: bigint;
    readonly openedLogPosition: number;
    readonly closeReason: CloseReason;
    readonly responseStreamId: number;
    readonly responseChannel: string;
  }): void;
  onLoadTimer(correlationId: bigint, deadline: bigint): void;
  onMemberList?(list: MemberList): void;
  onLoadPendingMessageTracker(tracker: {
    readonly serviceId: number;
    readonly nextServiceSessionId: bigint;
    readonly logServiceSessionId: bigint;
  }): void;
  onLoadPendingMessage(serviceId: number, buffer: AtomicBuffer, offset: number, length: number): void;
}

/** Reads a snapshot from its replay. Upstream: `io.aeron.cluster.ConsensusModuleSnapshotAdapter`. */
export class SnapshotLoader {
  /**
   * The checksums of the services' snapshots; undefined when another implementation or release has taken the snapshot.
   */
  services: readonly ServiceChecksum[] | undefined;
  readonly #image: Image;
  readonly #listener: SnapshotListener;
  readonly #header = new MessageHeaderDecoder();
  readonly #assembler: ImageControlledFragmentAssembler;
  readonly #marks = new SnapshotMarkReader(SnapshotType.CONSENSUS_MODULE);
  /** The checksum of the messages that were read so far. */
  #checksum = 0;
  readonly #extensionMessages: AtomicBuffer[] | undefined;
  /** The number and the checksum of the messages after the end marker, which are those of an extension. */
  readonly #extension = { length: 0, checksum: 0 };

  /** @param extensionMessages receives copies of the extension's messages */
  constructor(image: Image, listener: SnapshotListener, extensionMessages?: AtomicBuffer[]) {
    this.#extensionMessages = extensionMessages;
    this.#image = image;
    this.#listener = listener;
    this.#assembler = new ImageControlledFragmentAssembler((buffer, offset, length) => {
      try {
        return this.isDone ? this.#onExtensionMessage(buffer, offset, length) : this.#onMessage(buffer, offset, length);
      } catch (error) {
        throw isMalformed(error) ? invalid(`it is damaged: ${error.message}`, error) : error;
      }
    });
  }

  /** Whether the state of the consensus module was read. That of an extension follows, up to the end of the recording. */
  get isDone(): boolean {
    return this.#marks.isDone;
  }

  /** The checksum that the extension's messages must have; undefined without an extension, and in Java's snapshots. */
  get extensionChecksum(): ServiceChecksum | undefined {
    return this.services?.find(({ serviceId }) => serviceId === EXTENSION_CHECKSUM_ID);
  }

  /** Called at the end of the recording. @throws ClusterError INVALID_SNAPSHOT */
  verifyExtension(): void {
    const { length, checksum } = this.#extension;
    const expected = this.extensionChecksum;
    if (expected !== undefined && (expected.length !== length || expected.checksum !== checksum)) {
      throw invalid(
        `the extension's state in the snapshot is damaged: it has ${length} messages with checksum=${checksum}, ` +
          `instead of ${expected.length} with checksum=${expected.checksum}`,
      );
    }
  }

  /**
   * Reads some messages. Returns the number of fragments that were read.
   * @throws ClusterError INVALID_SNAPSHOT, and what the listener throws
   */
  poll(): number {
    return this.#image.controlledPoll(this.#assembler.onFragment, FRAGMENT_LIMIT);
  }

  #onMessage(buffer: AtomicBuffer, offset: number, length: number): ControlledFragmentAction {
    // With this buffer, reading beyond the end of the message throws.
    const entry = sbeBuffer(buffer.u8.subarray(offset, offset + length));
    const header = this.#header.wrap(entry, 0);
    if (header.schemaId() !== SCHEMA_ID) {
      throw invalid(`expected schemaId=${SCHEMA_ID}, actual=${header.schemaId()}`);
    }
    const blockLength = header.blockLength();
    const version = header.version();
    if (header.templateId() === SnapshotChecksumsDecoder.TEMPLATE_ID) {
      this.#onChecksums(new SnapshotChecksumsDecoder().wrap(entry, HEADER_LENGTH, blockLength, version));
      return CONTINUE;
    }
    this.#checksum = crc32c().compute(buffer, offset, length, this.#checksum);
    switch (header.templateId()) {
      case SnapshotMarkerDecoder.TEMPLATE_ID:
        return this.#onMarker(new SnapshotMarkerDecoder().wrap(entry, HEADER_LENGTH, blockLength, version));
      case ConsensusModuleDecoder.TEMPLATE_ID: {
        const state = new ConsensusModuleDecoder().wrap(entry, HEADER_LENGTH, blockLength, version);
        this.#listener.onLoadState({
          nextSessionId: state.nextSessionId(),
          nextServiceSessionId: state.nextServiceSessionId(),
          logServiceSessionId: state.logServiceSessionId(),
        });
        return CONTINUE;
      }
      case ClusterSessionDecoder.TEMPLATE_ID: {
        const session = new ClusterSessionDecoder().wrap(entry, HEADER_LENGTH, blockLength, version);
        this.#listener.onLoadClusterSession({
          clusterSessionId: session.clusterSessionId(),
          correlationId: session.correlationId(),
          openedLogPosition: session.openedLogPosition(),
          closeReason: session.closeReason(),
          responseStreamId: session.responseStreamId(),
          responseChannel: session.responseChannel(),
        });
        return CONTINUE;
      }
      case MemberListDecoder.TEMPLATE_ID:
        this.#listener.onMemberList?.(
          readMemberList(new MemberListDecoder().wrap(entry, HEADER_LENGTH, blockLength, version)),
        );
        return CONTINUE;
      case TimerDecoder.TEMPLATE_ID: {
        const timer = new TimerDecoder().wrap(entry, HEADER_LENGTH, blockLength, version);
        this.#listener.onLoadTimer(timer.correlationId(), timer.deadline());
        return CONTINUE;
      }
      case PendingMessageTrackerDecoder.TEMPLATE_ID: {
        const tracker = new PendingMessageTrackerDecoder().wrap(entry, HEADER_LENGTH, blockLength, version);
        this.#listener.onLoadPendingMessageTracker({
          serviceId: tracker.serviceId(),
          nextServiceSessionId: tracker.nextServiceSessionId(),
          logServiceSessionId: tracker.logServiceSessionId(),
        });
        return CONTINUE;
      }
      case SessionMessageHeaderDecoder.TEMPLATE_ID: {
        const message = new SessionMessageHeaderDecoder().wrap(entry, HEADER_LENGTH, blockLength, version);
        const serviceId = serviceIdOfLogMessage(message.clusterSessionId());
        this.#listener.onLoadPendingMessage(serviceId, buffer, offset, length);
        return CONTINUE;
      }
      default:
        return CONTINUE;
    }
  }

  #onExtensionMessage(buffer: AtomicBuffer, offset: number, length: number): ControlledFragmentAction {
    this.#extension.length++;
    this.#extension.checksum = crc32c().compute(buffer, offset, length, this.#extension.checksum);
    if (this.#extensionMessages !== undefined) {
      const copy = AtomicBuffer.allocate(length);
      copy.putBytes(0, buffer, offset, length);
      this.#extensionMessages.push(copy);
    }
    return CONTINUE;
  }

  #onChecksums(message: SnapshotChecksumsDecoder): void {
    if (message.checksum() !== this.#checksum) {
      throw invalid(`it is damaged: its checksum is ${this.#checksum} instead of ${message.checksum()}`);
    }
    const group = message.services();
    this.services = Array.from({ length: group.count }, () => {
      group.next();
      return { serviceId: group.serviceId(), length: group.length(), checksum: group.checksum() };
    });
  }

  #onMarker(marker: SnapshotMarkerDecoder): ControlledFragmentAction {
    switch (this.#marks.onMarker(marker)) {
      case SnapshotMark.BEGIN:
        this.#listener.onLoadBegin(marker.appVersion(), marker.timeUnit(), marker.logPosition());
        return CONTINUE;
      case SnapshotMark.END:
        return BREAK;
      default:
        return CONTINUE;
    }
  }
}

function invalid(what: string, cause?: unknown): ClusterError {
  return new ClusterError('INVALID_SNAPSHOT', what, { cause });
}
