import { NULL_POSITION, NULL_VALUE } from '../../../agrona/internal.ts';
import type { Image } from '../../../client/internal.ts';
import { ChannelUri } from '../../../protocol/internal.ts';
import { type SbeBuffer, SbeError } from '../../../sbe/mod.ts';
import { ArchiveError, ArchiveErrorCode } from '../../client/mod.ts';
import {
  ArchiveIdRequestDecoder,
  AttachSegmentsRequestDecoder,
  BooleanType,
  BoundedReplayRequestDecoder,
  DeleteDetachedSegmentsRequestDecoder,
  DetachSegmentsRequestDecoder,
  ExtendRecordingRequest2Decoder,
  ExtendRecordingRequestDecoder,
  FindLastMatchingRecordingRequestDecoder,
  KeepAliveRequestDecoder,
  ListRecordingRequestDecoder,
  ListRecordingSubscriptionsRequestDecoder,
  ListRecordingsForUriRequestDecoder,
  ListRecordingsRequestDecoder,
  MaxRecordedPositionRequestDecoder,
  MessageHeaderDecoder,
  MigrateSegmentsRequestDecoder,
  PurgeRecordingRequestDecoder,
  PurgeSegmentsRequestDecoder,
  RecordingPositionRequestDecoder,
  ReplayRequestDecoder,
  ReplayTokenRequestDecoder,
  ReplicateRequest2Decoder,
  ReplicateRequestDecoder,
  type SourceLocation,
  StartPositionRequestDecoder,
  StartRecordingRequest2Decoder,
  StartRecordingRequestDecoder,
  StopAllReplaysRequestDecoder,
  StopPositionRequestDecoder,
  StopRecordingByIdentityRequestDecoder,
  StopRecordingRequestDecoder,
  StopRecordingSubscriptionRequestDecoder,
  StopReplayRequestDecoder,
  StopReplicationRequestDecoder,
  TaggedReplicateRequestDecoder,
  TruncateRecordingRequestDecoder,
  UpdateChannelRequestDecoder,
} from '../../codecs/mod.ts';
import type { RecordingAdministration } from '../administration/recording-administration.ts';
import type { SegmentAdministration } from '../administration/segment-administration.ts';
import type { RecordingRequest, Recordings } from '../recording/recordings.ts';
import type { Replays } from '../replay/replays.ts';
import type { Replications } from '../replication/replications.ts';
import type { ControlSession } from '../sessions/control-session.ts';
import { readInteger, type WireInteger } from '../wire-integer.ts';
import type { Listings } from './listings.ts';

const NO_TOKEN = -1n;
const NO_CREDENTIALS = new Uint8Array(0);
const { ENCODED_LENGTH: HEADER_LENGTH } = MessageHeaderDecoder;
/**
 * All requests begin with control session id and correlation id. Requests about a recording or a session have its id
 * next.
 */
const CONTROL_SESSION_ID_OFFSET = HEADER_LENGTH;
const CORRELATION_ID_OFFSET = HEADER_LENGTH + 8;
const SUBJECT_ID_OFFSET = HEADER_LENGTH + 16;

/** The parts of the archive that carry out the requests. */
export interface ControlRequestHandlers {
  readonly archiveId: bigint;
  readonly administration: RecordingAdministration;
  readonly listings: Listings;
  readonly recordings: Recordings;
  readonly replays: Replays;
  readonly replications: Replications;
  readonly segments: SegmentAdministration;
}

/** A request, decoded as far as needed to find its control session. */
export interface ControlRequest {
  readonly controlSessionId: WireInteger;
  readonly correlationId: WireInteger;
  /**
   * The control session that created the replay token of the request. It carries the request out, regardless of the
   * control session id.
   */
  readonly delegate: ControlSession | undefined;
  /** Decodes the rest of the request and carries it out. */
  act(session: ControlSession): void;
}

interface RequestDecoder {
  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): unknown;
}

type DecoderClass<D extends RequestDecoder> = (new () => D) & { readonly TEMPLATE_ID: number };

type Decode = (header: MessageHeaderDecoder, message: SbeBuffer, image: Image) => ControlRequest;

/**
 * Decodes every request of the control protocol, by template id and schema version of the client, and passes it to the
 * part of the archive that carries it out. Does not check whether the session is authorised.
 */
export class ControlRequests {
  private readonly decodes = new Map<number, Decode>();

  constructor(handlers: ControlRequestHandlers) {
    this.addSessionRequests(handlers);
    this.addRecordingRequests(handlers);
    this.addReplayRequests(handlers);
    this.addListingRequests(handlers);
    this.addSegmentRequests(handlers);
    this.addReplicationRequests(handlers);
  }

  /**
   * Returns undefined for a request that this version does not know.
   * @throws SbeError, ControlProtocolError, ArchiveError
   */
  decode(
    templateId: number,
    header: MessageHeaderDecoder,
    message: SbeBuffer,
    image: Image,
  ): ControlRequest | undefined {
    return this.decodes.get(templateId)?.(header, message, image);
  }

  private on<D extends RequestDecoder>(
    type: DecoderClass<D>,
    act: (request: D, session: ControlSession, correlationId: WireInteger, message: SbeBuffer) => void,
    unknownIdCode: number = ArchiveErrorCode.UNKNOWN_RECORDING,
  ): void {
    const decoder = new type();
    this.decodes.set(type.TEMPLATE_ID, (header, message) => {
      decoder.wrap(message, HEADER_LENGTH, header.blockLength(), header.version());
      const correlationId = readInteger(message, CORRELATION_ID_OFFSET);
      return {
        controlSessionId: readInteger(message, CONTROL_SESSION_ID_OFFSET),
        correlationId,
        delegate: undefined,
        act: (session) =>
          rejectingUnsafeIntegers(message, unknownIdCode, () => act(decoder, session, correlationId, message)),
      };
    });
  }

  /** Registers a request that responds with RECORDING_UNKNOWN when its recording id cannot exist. */
  private onListing<D extends RequestDecoder>(
    type: DecoderClass<D>,
    act: (request: D, session: ControlSession, correlationId: WireInteger) => void,
  ): void {
    this.on(type, (request, session, correlationId, message) => {
      const recordingId = readInteger(message, SUBJECT_ID_OFFSET);
      if (typeof recordingId === 'bigint') {
        session.sendRecordingUnknown(correlationId, recordingId);
      } else {
        act(request, session, correlationId);
      }
    });
  }

  /** Registers a replay request, which may carry a token and then come from another publication than the session's. */
  private onReplay<D extends RequestDecoder & { replayToken(): bigint; replayChannel(): string }>(
    type: DecoderClass<D>,
    replays: Replays,
    act: (request: D, session: ControlSession, correlationId: WireInteger, channel: ChannelUri) => void,
  ): void {
    const decoder = new type();
    this.decodes.set(type.TEMPLATE_ID, (header, message, image) => {
      decoder.wrap(message, HEADER_LENGTH, header.blockLength(), header.version());
      const correlationId = readInteger(message, CORRELATION_ID_OFFSET);
      const token = decoder.replayToken();
      const channelText = decoder.replayChannel();
      let delegate: ControlSession | undefined;
      let channel: ChannelUri | undefined;
      if (token !== NO_TOKEN && token !== ReplayRequestDecoder.REPLAY_TOKEN_NULL) {
        channel = ChannelUri.parse(channelText);
        if (channel.hasControlModeResponse) {
          delegate = replays.sessionOfToken(token, readInteger(message, SUBJECT_ID_OFFSET));
          channel.put('response-correlation-id', String(image.correlationId));
        }
      }
      return {
        controlSessionId: readInteger(message, CONTROL_SESSION_ID_OFFSET),
        correlationId,
        delegate,
        act: (session) =>
          rejectingUnsafeIntegers(message, ArchiveErrorCode.UNKNOWN_RECORDING, () =>
            act(decoder, session, correlationId, channel ?? ChannelUri.parse(channelText)),
          ),
      };
    });
  }

  private addSessionRequests({ archiveId, replays }: ControlRequestHandlers): void {
    this.on(KeepAliveRequestDecoder, () => {});
    this.on(ArchiveIdRequestDecoder, (_request, session, correlationId) => {
      session.sendOk(correlationId, archiveId);
    });
    this.on(ReplayTokenRequestDecoder, (request, session, correlationId) => {
      session.sendOk(correlationId, replays.newToken(request.recordingId(), session));
    });
  }

  private addRecordingRequests({ administration, recordings }: ControlRequestHandlers): void {
    this.on(StartRecordingRequestDecoder, (request, session, correlationId) => {
      recordings.start(recordingRequest(request, session, correlationId), request.channel());
    });
    this.on(StartRecordingRequest2Decoder, (request, session, correlationId) => {
      recordings.start(
        recordingRequest(request, session, correlationId, request.autoStop() === BooleanType.TRUE),
        request.channel(),
      );
    });
    this.on(ExtendRecordingRequestDecoder, (request, session, correlationId) => {
      recordings.extend(request.recordingId(), recordingRequest(request, session, correlationId), request.channel());
    });
    this.on(ExtendRecordingRequest2Decoder, (request, session, correlationId) => {
      recordings.extend(
        request.recordingId(),
        recordingRequest(request, session, correlationId, request.autoStop() === BooleanType.TRUE),
        request.channel(),
      );
    });
    this.on(StopRecordingRequestDecoder, (request, session, correlationId) => {
      recordings.stop(correlationId, request.streamId(), request.channel(), session);
    });
    this.on(
      StopRecordingSubscriptionRequestDecoder,
      (request, session, correlationId) => {
        recordings.stopSubscription(correlationId, request.subscriptionId(), session);
      },
      ArchiveErrorCode.UNKNOWN_SUBSCRIPTION,
    );
    this.on(StopRecordingByIdentityRequestDecoder, (request, session, correlationId) => {
      recordings.stopByIdentity(correlationId, request.recordingId(), session);
    });
    this.on(StartPositionRequestDecoder, (request, session, correlationId) => {
      administration.startPosition(correlationId, request.recordingId(), session);
    });
    this.on(StopPositionRequestDecoder, (request, session, correlationId) => {
      administration.stopPosition(correlationId, request.recordingId(), session);
    });
    this.on(RecordingPositionRequestDecoder, (request, session, correlationId) => {
      administration.recordingPosition(correlationId, request.recordingId(), session);
    });
    this.on(MaxRecordedPositionRequestDecoder, (request, session, correlationId) => {
      administration.maxRecordedPosition(correlationId, request.recordingId(), session);
    });
    this.on(TruncateRecordingRequestDecoder, (request, session, correlationId) => {
      administration.truncate(correlationId, request.recordingId(), request.position(), session);
    });
    this.on(PurgeRecordingRequestDecoder, (request, session, correlationId) => {
      administration.purge(correlationId, request.recordingId(), session);
    });
  }

  private addReplayRequests({ replays }: ControlRequestHandlers): void {
    for (const Decoder of [ReplayRequestDecoder, BoundedReplayRequestDecoder]) {
      this.onReplay<ReplayRequestDecoder | BoundedReplayRequestDecoder>(
        Decoder,
        replays,
        (request, session, correlationId, channel) => {
          replays.start({
            session,
            correlationId,
            recordingId: request.recordingId(),
            position: request.position(),
            length: clampToSafe(request.length()),
            fileIoMaxLength: request.fileIoMaxLength(),
            streamId: request.replayStreamId(),
            channel,
            limitCounterId: request instanceof BoundedReplayRequestDecoder ? request.limitCounterId() : undefined,
          });
        },
      );
    }
    this.on(StopReplayRequestDecoder, (request, session, correlationId) => {
      replays.stop(correlationId, Number(request.replaySessionId()), session);
    });
    this.on(StopAllReplaysRequestDecoder, (_request, session, correlationId, message) => {
      replays.stopAll(readInteger(message, SUBJECT_ID_OFFSET));
      session.sendOk(correlationId);
    });
  }

  private addListingRequests({ listings }: ControlRequestHandlers): void {
    this.onListing(ListRecordingsRequestDecoder, (request, session, correlationId) => {
      listings.list(correlationId, request.fromRecordingId(), request.recordCount(), session);
    });
    this.onListing(ListRecordingsForUriRequestDecoder, (request, session, correlationId) => {
      listings.listForUri(
        correlationId,
        request.fromRecordingId(),
        request.recordCount(),
        request.streamId(),
        request.channel(),
        session,
      );
    });
    this.onListing(ListRecordingRequestDecoder, (request, session, correlationId) => {
      listings.listById(correlationId, request.recordingId(), session);
    });
    this.on(ListRecordingSubscriptionsRequestDecoder, (request, session, correlationId) => {
      const streamId = request.applyStreamId() === BooleanType.TRUE ? request.streamId() : undefined;
      listings.listSubscriptions(
        correlationId,
        request.pseudoIndex(),
        request.subscriptionCount(),
        streamId,
        request.channel(),
        session,
      );
    });
    this.on(FindLastMatchingRecordingRequestDecoder, (request, session, correlationId, message) => {
      listings.findLast(
        correlationId,
        Number(readInteger(message, SUBJECT_ID_OFFSET)),
        request.sessionId(),
        request.streamId(),
        request.channel(),
        session,
      );
    });
    this.onListing(UpdateChannelRequestDecoder, (request, session, correlationId) => {
      listings.updateChannel(correlationId, request.recordingId(), request.channel(), session);
    });
  }

  private addSegmentRequests({ segments }: ControlRequestHandlers): void {
    this.on(DetachSegmentsRequestDecoder, (request, session, correlationId) => {
      segments.detach(correlationId, request.recordingId(), request.newStartPosition(), session);
    });
    this.on(DeleteDetachedSegmentsRequestDecoder, (request, session, correlationId) => {
      segments.deleteDetached(correlationId, request.recordingId(), session);
    });
    this.on(PurgeSegmentsRequestDecoder, (request, session, correlationId) => {
      segments.purge(correlationId, request.recordingId(), request.newStartPosition(), session);
    });
    this.on(AttachSegmentsRequestDecoder, (request, session, correlationId) => {
      segments.attach(correlationId, request.recordingId(), session);
    });
    this.on(MigrateSegmentsRequestDecoder, (request, session, correlationId) => {
      segments.migrate(correlationId, request.srcRecordingId(), request.dstRecordingId(), session);
    });
  }

  private addReplicationRequests({ replications }: ControlRequestHandlers): void {
    const plain = {
      stopPosition: NULL_POSITION,
      channelTagId: BigInt(NULL_VALUE),
      subscriptionTagId: BigInt(NULL_VALUE),
      fileIoMaxLength: NULL_VALUE,
      replicationSessionId: NULL_VALUE,
      replicationChannel: '',
      encodedCredentials: NO_CREDENTIALS,
      srcResponseChannel: '',
    };
    this.on(ReplicateRequestDecoder, (request, session, correlationId) => {
      replications.start(correlationId, session, {
        ...plain,
        srcRecordingId: request.srcRecordingId(),
        dstRecordingId: request.dstRecordingId(),
        srcControlStreamId: request.srcControlStreamId(),
        srcControlChannel: request.srcControlChannel(),
        liveDestination: request.liveDestination(),
      });
    });
    this.on(TaggedReplicateRequestDecoder, (request, session, correlationId) => {
      replications.start(correlationId, session, {
        ...plain,
        srcRecordingId: request.srcRecordingId(),
        dstRecordingId: request.dstRecordingId(),
        channelTagId: request.channelTagId(),
        subscriptionTagId: request.subscriptionTagId(),
        srcControlStreamId: request.srcControlStreamId(),
        srcControlChannel: request.srcControlChannel(),
        liveDestination: request.liveDestination(),
      });
    });
    this.on(ReplicateRequest2Decoder, (request, session, correlationId, message) => {
      replications.start(correlationId, session, {
        srcRecordingId: request.srcRecordingId(),
        dstRecordingId: request.dstRecordingId(),
        stopPosition: request.stopPosition(),
        channelTagId: request.channelTagId(),
        subscriptionTagId: request.subscriptionTagId(),
        srcControlStreamId: request.srcControlStreamId(),
        fileIoMaxLength: request.fileIoMaxLength(),
        replicationSessionId: orNullValue(
          request.replicationSessionId(),
          ReplicateRequest2Decoder.REPLICATION_SESSION_ID_NULL,
        ),
        srcControlChannel: request.srcControlChannel(),
        liveDestination: request.liveDestination(),
        replicationChannel: request.replicationChannel(),
        encodedCredentials: readBytes(message, request.encodedCredentialsLength(), (target) =>
          request.getEncodedCredentials(target),
        ),
        srcResponseChannel: request.srcResponseChannel(),
      });
    });
    this.on(
      StopReplicationRequestDecoder,
      (request, session, correlationId) => {
        replications.stop(correlationId, request.replicationId(), session);
      },
      ArchiveErrorCode.UNKNOWN_REPLICATION,
    );
  }
}

/** Calls `act`. An id or a position that is not a safe integer does not exist in any archive. @throws ArchiveError */
function rejectingUnsafeIntegers(message: SbeBuffer, unknownIdCode: number, act: () => void): void {
  try {
    act();
  } catch (error) {
    if (!(error instanceof SbeError && error.code === 'SBE_RANGE')) {
      throw error;
    }
    const id = readInteger(message, SUBJECT_ID_OFFSET);
    throw typeof id === 'bigint'
      ? new ArchiveError(`unknown id: ${id}`, unknownIdCode)
      : new ArchiveError(`invalid id or position: ${error.message}`, ArchiveErrorCode.INVALID_POSITION);
  }
}

/** Creates the request to record a stream for a control session. Requests of older clients have no `isAutoStop`. */
function recordingRequest(
  request: { streamId(): number; sourceLocation(): SourceLocation },
  session: ControlSession,
  correlationId: WireInteger,
  isAutoStop = false,
): RecordingRequest {
  const streamId = request.streamId();
  return { session, correlationId, streamId, sourceLocation: request.sourceLocation(), isAutoStop };
}

/** A replay length may be up to 2^63 - 1, which means everything. */
function clampToSafe(length: bigint): number {
  return length > Number.MAX_SAFE_INTEGER ? Number.MAX_SAFE_INTEGER : Number(length);
}

/** Replaces the value of a field that the schema version of the client does not have. */
function orNullValue(value: number, absent: number): number {
  return value === absent ? NULL_VALUE : value;
}

/** Copies variable-length data. @throws ArchiveError when the length exceeds the message */
export function readBytes(message: SbeBuffer, length: number, get: (target: Uint8Array) => void): Uint8Array {
  if (length > message.u8.length) {
    throw new ArchiveError(`data of ${length} bytes exceeds its message of ${message.u8.length} bytes`);
  }
  const bytes = new Uint8Array(length);
  get(bytes);
  return bytes;
}
