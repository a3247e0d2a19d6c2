import { AeronError, AtomicBuffer, checkInt32, NULL_VALUE } from '../../agrona/internal.ts';
import { type ExclusivePublication, SendAttempts, type SendErrors } from '../../client/internal.ts';
import {
  ArchiveIdRequestEncoder,
  AttachSegmentsRequestEncoder,
  AuthConnectRequestEncoder,
  BooleanType,
  BoundedReplayRequestEncoder,
  ChallengeResponseEncoder,
  CloseSessionRequestEncoder,
  DeleteDetachedSegmentsRequestEncoder,
  DetachSegmentsRequestEncoder,
  ExtendRecordingRequest2Encoder,
  FindLastMatchingRecordingRequestEncoder,
  KeepAliveRequestEncoder,
  ListRecordingRequestEncoder,
  ListRecordingSubscriptionsRequestEncoder,
  ListRecordingsForUriRequestEncoder,
  ListRecordingsRequestEncoder,
  MaxRecordedPositionRequestEncoder,
  MessageHeaderEncoder,
  MigrateSegmentsRequestEncoder,
  PurgeRecordingRequestEncoder,
  PurgeSegmentsRequestEncoder,
  RecordingPositionRequestEncoder,
  ReplayRequestEncoder,
  ReplayTokenRequestEncoder,
  ReplicateRequest2Encoder,
  type SourceLocation,
  StartPositionRequestEncoder,
  StartRecordingRequest2Encoder,
  StopAllReplaysRequestEncoder,
  StopPositionRequestEncoder,
  StopRecordingByIdentityRequestEncoder,
  StopRecordingRequestEncoder,
  StopRecordingSubscriptionRequestEncoder,
  StopReplayRequestEncoder,
  StopReplicationRequestEncoder,
  TruncateRecordingRequestEncoder,
  UpdateChannelRequestEncoder,
} from '../codecs/mod.ts';
import { ArchiveError } from './errors.ts';
import { REPLAY_ALL_AND_FOLLOW, type ReplayParams } from './replay-params.ts';
import type { ReplicationParams } from './replication-params.ts';

const NO_CREDENTIALS = new Uint8Array(0);
/** The length of the longest request: four channels of 4 KiB, and credentials. */
const MAX_REQUEST_LENGTH = 64 * 1024;

const ERRORS: SendErrors = {
  NOT_CONNECTED: () => new ArchiveError('connection to the archive is no longer available'),
  CLOSED: () => new ArchiveError('connection to the archive has been closed'),
  MAX_POSITION_EXCEEDED: ({ termBufferLength }) =>
    new ArchiveError(`offer failed due to max position being reached: term-length=${termBufferLength}; connect again`),
};

/** A request that is being encoded. */
interface Request {
  encodedLength(): number;
}

/** A request of a control session. All of them begin with the same fields. */
interface SessionRequest extends Request {
  wrapAndApplyHeader(buffer: AtomicBuffer, offset: number, header: MessageHeaderEncoder): unknown;
  controlSessionId(value: number): unknown;
  correlationId(value: number): unknown;
}

/**
 * Sends requests to an archive without waiting. Each method returns whether the request was sent; false means that the
 * request was back-pressured, and that the caller may try again later. The answer arrives on the response stream of the
 * control session, with the correlation id that the caller has chosen (`aeron.nextCorrelationId()`).
 *
 * All methods throw an ArchiveError GENERIC when the connection to the archive is lost, and AeronError MESSAGE_TOO_LONG
 * when the request is too long for the term length of the publication. Upstream:
 * `io.aeron.archive.client.ArchiveProxy`.
 */
export class ArchiveProxy {
  readonly publication: ExclusivePublication;
  readonly #attempts: SendAttempts;
  readonly #header = new MessageHeaderEncoder();
  readonly #buffer = AtomicBuffer.allocate(MAX_REQUEST_LENGTH);

  constructor(publication: ExclusivePublication, retryAttempts = 3) {
    this.publication = publication;
    this.#attempts = new SendAttempts(ERRORS, retryAttempts);
  }

  /** Opens a control session. @param version the version of the control protocol, a `SemanticVersion` */
  tryConnect(
    responseChannel: string,
    responseStreamId: number,
    version: number,
    encodedCredentials: Uint8Array,
    clientInfo: string,
    correlationId: number,
  ): boolean {
    const request = new AuthConnectRequestEncoder()
      .wrapAndApplyHeader(this.#buffer, 0, this.#header)
      .correlationId(correlationId)
      .responseStreamId(responseStreamId)
      .version(version)
      .responseChannel(responseChannel)
      .putEncodedCredentials(encodedCredentials)
      .clientInfo(clientInfo);
    return this.#offerOnce(request);
  }

  tryChallengeResponse(encodedCredentials: Uint8Array, correlationId: number, controlSessionId: number): boolean {
    const request = this.#begin(new ChallengeResponseEncoder(), correlationId, controlSessionId);
    return this.#offerOnce(request.putEncodedCredentials(encodedCredentials));
  }

  keepAlive(correlationId: number, controlSessionId: number): boolean {
    return this.#offer(this.#begin(new KeepAliveRequestEncoder(), correlationId, controlSessionId));
  }

  closeSession(controlSessionId: number): boolean {
    return this.#offer(
      new CloseSessionRequestEncoder()
        .wrapAndApplyHeader(this.#buffer, 0, this.#header)
        .controlSessionId(controlSessionId),
    );
  }

  archiveId(correlationId: number, controlSessionId: number): boolean {
    return this.#offer(this.#begin(new ArchiveIdRequestEncoder(), correlationId, controlSessionId));
  }

  startRecording(
    channel: string,
    streamId: number,
    sourceLocation: SourceLocation,
    autoStop: boolean,
    correlationId: number,
    controlSessionId: number,
  ): boolean {
    return this.#offer(
      this.#begin(new StartRecordingRequest2Encoder(), correlationId, controlSessionId)
        .streamId(checkInt32('streamId', streamId))
        .sourceLocation(sourceLocation)
        .autoStop(booleanType(autoStop))
        .channel(channel),
    );
  }

  extendRecording(
    channel: string,
    streamId: number,
    sourceLocation: SourceLocation,
    autoStop: boolean,
    recordingId: number,
    correlationId: number,
    controlSessionId: number,
  ): boolean {
    return this.#offer(
      this.#begin(new ExtendRecordingRequest2Encoder(), correlationId, controlSessionId)
        .recordingId(recordingId)
        .streamId(checkInt32('streamId', streamId))
        .sourceLocation(sourceLocation)
        .autoStop(booleanType(autoStop))
        .channel(channel),
    );
  }

  /** Stops a recording. The answer is the error UNKNOWN_SUBSCRIPTION when the channel and stream are not recorded. */
  stopRecording(channel: string, streamId: number, correlationId: number, controlSessionId: number): boolean {
    return this.#offer(
      this.#begin(new StopRecordingRequestEncoder(), correlationId, controlSessionId)
        .streamId(checkInt32('streamId', streamId))
        .channel(channel),
    );
  }

  stopRecordingSubscription(subscriptionId: number, correlationId: number, controlSessionId: number): boolean {
    const request = this.#begin(new StopRecordingSubscriptionRequestEncoder(), correlationId, controlSessionId);
    return this.#offer(request.subscriptionId(subscriptionId));
  }

  stopRecordingByIdentity(recordingId: number, correlationId: number, controlSessionId: number): boolean {
    return this.#offerFor(new StopRecordingByIdentityRequestEncoder(), recordingId, correlationId, controlSessionId);
  }

  /** Starts a replay, which follows the value of a counter when the parameters name one. */
  replay(
    recordingId: number,
    replayChannel: string,
    replayStreamId: number,
    params: ReplayParams,
    correlationId: number,
    controlSessionId: number,
  ): boolean {
    const {
      position = NULL_VALUE,
      length = REPLAY_ALL_AND_FOLLOW,
      boundingLimitCounterId = NULL_VALUE,
      fileIoMaxLength = NULL_VALUE,
      replayToken = BigInt(NULL_VALUE),
    } = params;
    const encoder =
      boundingLimitCounterId === NULL_VALUE ? new ReplayRequestEncoder() : new BoundedReplayRequestEncoder();
    const request = this.#begin(encoder, correlationId, controlSessionId);
    if (request instanceof BoundedReplayRequestEncoder) {
      request.limitCounterId(boundingLimitCounterId);
    }
    return this.#offer(
      request
        .recordingId(recordingId)
        .position(position)
        .length(BigInt(length))
        .replayStreamId(checkInt32('replayStreamId', replayStreamId))
        .fileIoMaxLength(fileIoMaxLength)
        .replayToken(replayToken)
        .replayChannel(replayChannel),
    );
  }

  /** Requests the token that a replay on a response channel needs. */
  requestReplayToken(recordingId: number, correlationId: number, controlSessionId: number): boolean {
    return this.#offerFor(new ReplayTokenRequestEncoder(), recordingId, correlationId, controlSessionId);
  }

  stopReplay(replaySessionId: bigint, correlationId: number, controlSessionId: number): boolean {
    return this.#offer(
      this.#begin(new StopReplayRequestEncoder(), correlationId, controlSessionId).replaySessionId(replaySessionId),
    );
  }

  /** Stops all replays of a recording. @param recordingId -1 for all recordings */
  stopAllReplays(recordingId: number, correlationId: number, controlSessionId: number): boolean {
    return this.#offerFor(new StopAllReplaysRequestEncoder(), recordingId, correlationId, controlSessionId);
  }

  listRecordings(
    fromRecordingId: number,
    recordCount: number,
    correlationId: number,
    controlSessionId: number,
  ): boolean {
    return this.#offer(
      this.#begin(new ListRecordingsRequestEncoder(), correlationId, controlSessionId)
        .fromRecordingId(fromRecordingId)
        .recordCount(checkInt32('recordCount', recordCount)),
    );
  }

  listRecordingsForUri(
    fromRecordingId: number,
    recordCount: number,
    channelFragment: string,
    streamId: number,
    correlationId: number,
    controlSessionId: number,
  ): boolean {
    return this.#offer(
      this.#begin(new ListRecordingsForUriRequestEncoder(), correlationId, controlSessionId)
        .fromRecordingId(fromRecordingId)
        .recordCount(checkInt32('recordCount', recordCount))
        .streamId(checkInt32('streamId', streamId))
        .channel(channelFragment),
    );
  }

  listRecording(recordingId: number, correlationId: number, controlSessionId: number): boolean {
    return this.#offerFor(new ListRecordingRequestEncoder(), recordingId, correlationId, controlSessionId);
  }

  listRecordingSubscriptions(
    pseudoIndex: number,
    subscriptionCount: number,
    channelFragment: string,
    streamId: number,
    applyStreamId: boolean,
    correlationId: number,
    controlSessionId: number,
  ): boolean {
    return this.#offer(
      this.#begin(new ListRecordingSubscriptionsRequestEncoder(), correlationId, controlSessionId)
        .pseudoIndex(pseudoIndex)
        .subscriptionCount(checkInt32('subscriptionCount', subscriptionCount))
        .applyStreamId(booleanType(applyStreamId))
        .streamId(checkInt32('streamId', streamId))
        .channel(channelFragment),
    );
  }

  findLastMatchingRecording(
    minRecordingId: number,
    channelFragment: string,
    streamId: number,
    sessionId: number,
    correlationId: number,
    controlSessionId: number,
  ): boolean {
    return this.#offer(
      this.#begin(new FindLastMatchingRecordingRequestEncoder(), correlationId, controlSessionId)
        .minRecordingId(minRecordingId)
        .sessionId(checkInt32('sessionId', sessionId))
        .streamId(checkInt32('streamId', streamId))
        .channel(channelFragment),
    );
  }

  getStartPosition(recordingId: number, correlationId: number, controlSessionId: number): boolean {
    return this.#offerFor(new StartPositionRequestEncoder(), recordingId, correlationId, controlSessionId);
  }

  getRecordingPosition(recordingId: number, correlationId: number, controlSessionId: number): boolean {
    return this.#offerFor(new RecordingPositionRequestEncoder(), recordingId, correlationId, controlSessionId);
  }

  getStopPosition(recordingId: number, correlationId: number, controlSessionId: number): boolean {
    return this.#offerFor(new StopPositionRequestEncoder(), recordingId, correlationId, controlSessionId);
  }

  getMaxRecordedPosition(recordingId: number, correlationId: number, controlSessionId: number): boolean {
    return this.#offerFor(new MaxRecordedPositionRequestEncoder(), recordingId, correlationId, controlSessionId);
  }

  truncateRecording(recordingId: number, position: number, correlationId: number, controlSessionId: number): boolean {
    return this.#offer(
      this.#begin(new TruncateRecordingRequestEncoder(), correlationId, controlSessionId)
        .recordingId(recordingId)
        .position(position),
    );
  }

  purgeRecording(recordingId: number, correlationId: number, controlSessionId: number): boolean {
    return this.#offerFor(new PurgeRecordingRequestEncoder(), recordingId, correlationId, controlSessionId);
  }

  updateChannel(recordingId: number, channel: string, correlationId: number, controlSessionId: number): boolean {
    return this.#offer(
      this.#begin(new UpdateChannelRequestEncoder(), correlationId, controlSessionId)
        .recordingId(recordingId)
        .channel(channel),
    );
  }

  /** Starts a replication. @throws AeronError CONFIGURATION when both a live destination and a session id are given */
  replicate(
    srcRecordingId: number,
    srcControlStreamId: number,
    srcControlChannel: string,
    params: ReplicationParams,
    correlationId: number,
    controlSessionId: number,
  ): boolean {
    const { liveDestination, replicationSessionId = NULL_VALUE } = params;
    if (liveDestination !== undefined && replicationSessionId !== NULL_VALUE) {
      throw new AeronError(
        'CONFIGURATION',
        `a replication can have a liveDestination (${liveDestination}) or a replicationSessionId (${replicationSessionId}), not both`,
      );
    }
    return this.#offer(
      this.#begin(new ReplicateRequest2Encoder(), correlationId, controlSessionId)
        .srcRecordingId(srcRecordingId)
        .dstRecordingId(params.dstRecordingId ?? NULL_VALUE)
        .stopPosition(params.stopPosition ?? NULL_VALUE)
        .channelTagId(params.channelTagId ?? BigInt(NULL_VALUE))
        .subscriptionTagId(params.subscriptionTagId ?? BigInt(NULL_VALUE))
        .srcControlStreamId(checkInt32('srcControlStreamId', srcControlStreamId))
        .fileIoMaxLength(params.fileIoMaxLength ?? NULL_VALUE)
        .replicationSessionId(replicationSessionId)
        .srcControlChannel(srcControlChannel)
        .liveDestination(liveDestination ?? '')
        .replicationChannel(params.replicationChannel ?? '')
        .putEncodedCredentials(params.encodedCredentials ?? NO_CREDENTIALS)
        .srcResponseChannel(params.srcResponseChannel ?? ''),
    );
  }

  stopReplication(replicationId: number, correlationId: number, controlSessionId: number): boolean {
    return this.#offer(
      this.#begin(new StopReplicationRequestEncoder(), correlationId, controlSessionId).replicationId(replicationId),
    );
  }

  detachSegments(
    recordingId: number,
    newStartPosition: number,
    correlationId: number,
    controlSessionId: number,
  ): boolean {
    return this.#offer(
      this.#begin(new DetachSegmentsRequestEncoder(), correlationId, controlSessionId)
        .recordingId(recordingId)
        .newStartPosition(newStartPosition),
    );
  }

  deleteDetachedSegments(recordingId: number, correlationId: number, controlSessionId: number): boolean {
    return this.#offerFor(new DeleteDetachedSegmentsRequestEncoder(), recordingId, correlationId, controlSessionId);
  }

  purgeSegments(
    recordingId: number,
    newStartPosition: number,
    correlationId: number,
    controlSessionId: number,
  ): boolean {
    return this.#offer(
      this.#begin(new PurgeSegmentsRequestEncoder(), correlationId, controlSessionId)
        .recordingId(recordingId)
        .newStartPosition(newStartPosition),
    );
  }

  attachSegments(recordingId: number, correlationId: number, controlSessionId: number): boolean {
    return this.#offerFor(new AttachSegmentsRequestEncoder(), recordingId, correlationId, controlSessionId);
  }

  migrateSegments(
    srcRecordingId: number,
    dstRecordingId: number,
    correlationId: number,
    controlSessionId: number,
  ): boolean {
    return this.#offer(
      this.#begin(new MigrateSegmentsRequestEncoder(), correlationId, controlSessionId)
        .srcRecordingId(srcRecordingId)
        .dstRecordingId(dstRecordingId),
    );
  }

  /** Encodes the fields that all requests have. Returns the request, for the others. */
  #begin<R extends SessionRequest>(request: R, correlationId: number, controlSessionId: number): R {
    request.wrapAndApplyHeader(this.#buffer, 0, this.#header);
    request.controlSessionId(controlSessionId);
    request.correlationId(correlationId);
    return request;
  }

  /** Sends a request that has only a recording id. */
  #offerFor(
    request: SessionRequest & { recordingId(value: number): unknown },
    recordingId: number,
    correlationId: number,
    controlSessionId: number,
  ): boolean {
    this.#begin(request, correlationId, controlSessionId).recordingId(recordingId);
    return this.#offer(request);
  }

  #offer(request: Request): boolean {
    return this.#attempts.offer(this.publication, this.#buffer, 0, lengthOf(request)) > 0;
  }

  /**
   * Sends a request while the client connects. A lost connection is not an error yet, because the client retries until
   * its timeout.
   */
  #offerOnce(request: Request): boolean {
    return this.publication.offer(this.#buffer, 0, lengthOf(request)) > 0;
  }
}

function lengthOf(request: Request): number {
  return MessageHeaderEncoder.ENCODED_LENGTH + request.encodedLength();
}

function booleanType(value: boolean): BooleanType {
  return value ? BooleanType.TRUE : BooleanType.FALSE;
}
