import { AeronError, AtomicBuffer, type IdleStrategy } from '../../../agrona/internal.ts';
import { BufferClaim, type ExclusivePublication, Publication } from '../../../client/internal.ts';
import {
  ClientSessionEncoder,
  MessageHeaderEncoder,
  type SnapshotMark,
  SnapshotMarkerEncoder,
} from '../../codecs/mod.ts';
import { encodeSnapshotMark, type SnapshotMarks, SnapshotType } from '../../protocol/mod.ts';
import type { ClientSession } from '../api/client-session.ts';

const ENCODED_MARKER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + SnapshotMarkerEncoder.BLOCK_LENGTH;

/** The length of two length fields, of the channel and of the principal. */
const VARIABLE_HEADERS_LENGTH = 8;
const FIXED_SESSION_LENGTH =
  MessageHeaderEncoder.ENCODED_LENGTH + ClientSessionEncoder.BLOCK_LENGTH + VARIABLE_HEADERS_LENGTH;

/**
 * Writes the container's part of a service's snapshot: the open sessions between two markers. Upstream:
 * `io.aeron.cluster.service.ServiceSnapshotTaker`.
 */
export class ServiceSnapshotTaker {
  private readonly publication: ExclusivePublication;
  private readonly bufferClaim = new BufferClaim();
  private readonly messageHeader = new MessageHeaderEncoder();
  private readonly idleStrategy: IdleStrategy;
  private readonly markerEncoder = new SnapshotMarkerEncoder();
  private readonly clientSessionEncoder = new ClientSessionEncoder();

  /** @param idleStrategy an idle strategy that keeps the Aeron client alive */
  constructor(publication: ExclusivePublication, idleStrategy: IdleStrategy) {
    this.publication = publication;
    this.idleStrategy = idleStrategy;
  }

  /**
   * Writes the marker at the beginning or at the end, and waits until that is possible.
   * @throws AeronError SNAPSHOT_NOT_CONNECTED
   */
  mark(mark: SnapshotMark, marks: SnapshotMarks, reservedValue = 0n): void {
    const { bufferClaim } = this;
    sendToSnapshot(this.publication, this.idleStrategy, () =>
      this.publication.tryClaim(ENCODED_MARKER_LENGTH, bufferClaim),
    );
    const encoder = this.markerEncoder.wrapAndApplyHeader(bufferClaim.buffer, bufferClaim.offset, this.messageHeader);
    encodeSnapshotMark(encoder, SnapshotType.SERVICE, mark, marks);
    bufferClaim.reservedValue = reservedValue;
    bufferClaim.commit();
  }

  /** Writes a session, and waits until that is possible. @throws AeronError SNAPSHOT_NOT_CONNECTED */
  session(session: ClientSession): void {
    const channelLength = AtomicBuffer.ofString(session.responseChannel).capacity;
    const buffer = AtomicBuffer.allocate(FIXED_SESSION_LENGTH + channelLength + session.encodedPrincipal.length);
    this.clientSessionEncoder
      .wrapAndApplyHeader(buffer, 0, this.messageHeader)
      .clusterSessionId(session.id)
      .responseStreamId(session.responseStreamId)
      .responseChannel(session.responseChannel)
      .putEncodedPrincipal(session.encodedPrincipal);
    sendToSnapshot(this.publication, this.idleStrategy, () => this.publication.offer(buffer));
  }
}

/** Repeats `send` while it is back-pressured. @throws AeronError SNAPSHOT_NOT_CONNECTED */
export function sendToSnapshot(
  publication: ExclusivePublication,
  idleStrategy: IdleStrategy,
  send: () => number,
): void {
  idleStrategy.reset();
  for (;;) {
    const position = send();
    if (position > 0) {
      return;
    }
    if (position !== Publication.BACK_PRESSURED && position !== Publication.ADMIN_ACTION) {
      throw new AeronError(
        'SNAPSHOT_NOT_CONNECTED',
        `publication of the snapshot (snapshotChannel ${publication.channel}, snapshotStreamId ` +
          `${publication.streamId}): ${Publication.errorString(position)}`,
      );
    }
    idleStrategy.idle(0);
  }
}
