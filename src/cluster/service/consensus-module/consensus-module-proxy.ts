import { AeronError, AtomicBuffer } from '../../../agrona/internal.ts';
import { BufferClaim, type DirectBufferVector, Publication } from '../../../client/internal.ts';
import {
  AcceptReadsEncoder,
  CancelTimerEncoder,
  CloseSessionEncoder,
  MessageHeaderEncoder,
  ScheduleTimerEncoder,
  ServiceAckEncoder,
  ServiceHealthEncoder,
} from '../../codecs/mod.ts';
import { claimLengthOf, putTimerOrigin, SESSION_HEADER_LENGTH, TIMER_ORIGIN_LENGTH } from '../../protocol/mod.ts';

const HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;

/**
 * Sends the messages of the container and its service to the consensus module. Methods with a boolean result return
 * false when the message could not be sent yet.
 *
 * Upstream: `io.aeron.cluster.service.ConsensusModuleProxy`.
 */
export class ConsensusModuleProxy {
  private readonly publication: Publication;
  private readonly bufferClaim = new BufferClaim();
  private readonly messageHeader = new MessageHeaderEncoder();
  private readonly scheduleTimerEncoder = new ScheduleTimerEncoder();
  private readonly cancelTimerEncoder = new CancelTimerEncoder();
  private readonly serviceAckEncoder = new ServiceAckEncoder();
  private readonly closeSessionEncoder = new CloseSessionEncoder();

  constructor(publication: Publication) {
    this.publication = publication;
  }

  close(): void {
    this.publication.close();
  }

  /** @throws AeronError CONSENSUS_MODULE_NOT_CONNECTED, like all methods below */
  scheduleTimer(correlationId: bigint, deadline: bigint, logPosition: number, serviceId: number): boolean {
    const { BLOCK_LENGTH } = ScheduleTimerEncoder;
    if (!this.claim(BLOCK_LENGTH + TIMER_ORIGIN_LENGTH)) {
      return false;
    }
    const { bufferClaim } = this;
    this.scheduleTimerEncoder
      .wrapAndApplyHeader(bufferClaim.buffer, bufferClaim.offset, this.messageHeader)
      .correlationId(correlationId)
      .deadline(deadline);
    putTimerOrigin(bufferClaim.buffer, bufferClaim.offset + HEADER_LENGTH + BLOCK_LENGTH, logPosition, serviceId);
    bufferClaim.commit();
    return true;
  }

  cancelTimer(correlationId: bigint): boolean {
    if (!this.claim(CancelTimerEncoder.BLOCK_LENGTH)) {
      return false;
    }
    const { bufferClaim } = this;
    this.cancelTimerEncoder
      .wrapAndApplyHeader(bufferClaim.buffer, bufferClaim.offset, this.messageHeader)
      .correlationId(correlationId);
    bufferClaim.commit();
    return true;
  }

  acceptReads(leadershipTermId: number, kind: number): boolean {
    if (!this.claim(AcceptReadsEncoder.BLOCK_LENGTH)) {
      return false;
    }
    const { bufferClaim } = this;
    new AcceptReadsEncoder()
      .wrapAndApplyHeader(bufferClaim.buffer, bufferClaim.offset, this.messageHeader)
      .leadershipTermId(leadershipTermId)
      .kind(kind);
    bufferClaim.commit();
    return true;
  }

  /** Does not throw: a consensus module that has gone needs no report. */
  serviceHealth(serviceId: number, reason: string): boolean {
    const bytes = new TextEncoder().encode(reason);
    const length = HEADER_LENGTH + ServiceHealthEncoder.BLOCK_LENGTH + 4 + bytes.length;
    const buffer = AtomicBuffer.allocate(length);
    new ServiceHealthEncoder().wrapAndApplyHeader(buffer, 0, this.messageHeader).serviceId(serviceId).putReason(bytes);
    return this.publication.offer(buffer, 0, length) > 0;
  }

  /** Sends a message that may be lost. */
  tryOffer(message: AtomicBuffer): void {
    this.publication.offer(message, 0, message.capacity);
  }

  closeSession(clusterSessionId: number): boolean {
    if (!this.claim(CloseSessionEncoder.BLOCK_LENGTH)) {
      return false;
    }
    const { bufferClaim } = this;
    this.closeSessionEncoder
      .wrapAndApplyHeader(bufferClaim.buffer, bufferClaim.offset, this.messageHeader)
      .clusterSessionId(clusterSessionId);
    bufferClaim.commit();
    return true;
  }

  /**
   * @param relevantId the recording id of a snapshot, or the client id at the start; -1 for failures and for all other
   *   acks
   */
  ack(logPosition: number, timestamp: bigint, ackId: number, relevantId: number, serviceId: number): boolean {
    if (!this.claim(ServiceAckEncoder.BLOCK_LENGTH)) {
      return false;
    }
    const { bufferClaim } = this;
    this.serviceAckEncoder
      .wrapAndApplyHeader(bufferClaim.buffer, bufferClaim.offset, this.messageHeader)
      .logPosition(logPosition)
      .timestamp(timestamp)
      .ackId(ackId)
      .relevantId(relevantId)
      .serviceId(serviceId);
    bufferClaim.commit();
    return true;
  }

  offer(sessionHeader: AtomicBuffer, buffer: AtomicBuffer, offset: number, length: number): number {
    return checked(
      this.publication,
      this.publication.offerTwo(sessionHeader, 0, SESSION_HEADER_LENGTH, buffer, offset, length),
    );
  }

  offerVector(vectors: readonly DirectBufferVector[]): number {
    return checked(this.publication, this.publication.offerVector(vectors));
  }

  tryClaim(length: number, bufferClaim: BufferClaim, sessionHeader: AtomicBuffer): number {
    const position = this.publication.tryClaim(claimLengthOf(length), bufferClaim);
    if (position > 0) {
      bufferClaim.putBytes(0, sessionHeader, 0, SESSION_HEADER_LENGTH);
    }
    return checked(this.publication, position);
  }

  private claim(blockLength: number): boolean {
    return checked(this.publication, this.publication.tryClaim(HEADER_LENGTH + blockLength, this.bufferClaim)) > 0;
  }
}

/** Returns the position. Throws when a retry would not help. */
function checked(publication: Publication, position: number): number {
  switch (position) {
    case Publication.NOT_CONNECTED:
    case Publication.CLOSED:
    case Publication.MAX_POSITION_EXCEEDED:
      throw new AeronError(
        'CONSENSUS_MODULE_NOT_CONNECTED',
        `publication to the consensus module (controlChannel ${publication.channel}, consensusModuleStreamId ` +
          `${publication.streamId}): ${Publication.errorString(position)}`,
      );
    default:
      return position;
  }
}
