import { AeronError, AeronEvent, type AtomicBuffer, type ErrorHandler } from '../../agrona/internal.ts';
import type { SocketAddress } from '../../platform/mod.ts';
import {
  DataHeaderFlyweight,
  HeaderFlyweight,
  RttMeasurementFlyweight,
  SetupFlyweight,
} from '../../protocol/internal.ts';
import type { DataFrameSink } from '../media/frame-sinks.ts';
import type { ReceiveChannelEndpoint } from '../media/receive-channel-endpoint.ts';
import type { PublicationImage } from '../streams/image/publication-image.ts';

/** The states of a session without an image. A session without an entry is unknown. */
export const SessionState = {
  /** Data has arrived, and a setup frame was requested from the sender. */
  PENDING_SETUP_FRAME: 'pending setup frame',
  /** A setup frame has arrived, and an image was requested from the conductor. */
  INIT_IN_PROGRESS: 'init in progress',
  /** The image has ended without an end of stream. A late frame must not create a new one immediately. */
  ON_COOL_DOWN: 'on cool down',
} as const;
export type SessionState = (typeof SessionState)[keyof typeof SessionState];

/**
 * The maximum number of sessions of a stream that are on cool down. Further sessions can get a new image immediately.
 */
const COOL_DOWN_LIMIT = 64 * 1024;

/** A setup frame received for a session with a subscription. */
export interface ImageRequest {
  readonly sessionId: number;
  readonly streamId: number;
  readonly initialTermId: number;
  readonly activeTermId: number;
  readonly termOffset: number;
  readonly termLength: number;
  readonly mtuLength: number;
  readonly transportIndex: number;
  readonly flags: number;
  readonly controlAddress: SocketAddress;
  readonly sourceAddress: SocketAddress;
  readonly peer?: string | undefined;
  readonly channelEndpoint: ReceiveChannelEndpoint;
}

/** Creates images. The image must not exist before `createImage` returns. */
export interface ImageRequests {
  createImage(request: ImageRequest): void;
}

/** Tracks the sessions whose setup was requested. */
export interface PendingSetups {
  /** Returns false when too many requests are unanswered. */
  addPendingSetupMessage(
    sessionId: number,
    streamId: number,
    transportIndex: number,
    channelEndpoint: ReceiveChannelEndpoint,
    periodic: boolean,
    controlAddress: SocketAddress,
  ): boolean;
}

/** The subscriptions to one stream, and the known sessions of it. */
class StreamInterest {
  isAllSessions = false;
  readonly subscribedSessionIds = new Set<number>();
  readonly activeImages = new Map<number, PublicationImage>();
  readonly sessionStates = new Map<number, SessionState>();

  isInterestedIn(sessionId: number): boolean {
    return this.isAllSessions || this.subscribedSessionIds.has(sessionId);
  }

  /** Returns the number of sessions with an existing or requested image. */
  sessionCount(): number {
    let count = this.activeImages.size;
    for (const state of this.sessionStates.values()) {
      count += state === SessionState.INIT_IN_PROGRESS ? 1 : 0;
    }
    return count;
  }

  removeNonSessionSpecificInterest(): void {
    for (const [sessionId, image] of this.activeImages) {
      if (!this.subscribedSessionIds.has(sessionId)) {
        image.deactivate();
        this.activeImages.delete(sessionId);
      }
    }
    for (const sessionId of this.sessionStates.keys()) {
      if (!this.subscribedSessionIds.has(sessionId)) {
        this.sessionStates.delete(sessionId);
      }
    }
  }
}

/**
 * Passes the frames of one receive channel endpoint to their images, requests the setup of unknown sessions from their
 * senders, and requests new images from the conductor. Only the receiver uses it.
 *
 *     (no entry) --data--> PENDING_SETUP_FRAME --setup--> INIT_IN_PROGRESS --image--> active
 *         ^  \_____________________setup_________________________/  |                  | |
 *         |                                                       refused              | |
 *         +----------------------------------------------------------+------- EOS -----+ |
 *         +--- cooled down --- ON_COOL_DOWN <--------------- image ended without EOS ----+
 *
 * A session without a subscription gets no entry, so that frames with forged ids cannot fill the tables: entries are
 * limited by the pending setups of the receiver and by `streamSessionLimit`.
 *
 * Upstream: `io.aeron.driver.DataPacketDispatcher`.
 */
export class DataPacketDispatcher implements DataFrameSink {
  private readonly channelEndpoint: ReceiveChannelEndpoint;
  private readonly imageRequests: ImageRequests;
  private readonly pendingSetups: PendingSetups;
  private readonly streamSessionLimit: number;
  private readonly errorHandler: ErrorHandler;
  private readonly streamInterests = new Map<number, StreamInterest>();

  /**
   * @param streamSessionLimit the maximum number of images of one stream on this endpoint:
   *   `aeron.driver.stream.session.limit`
   */
  constructor(
    channelEndpoint: ReceiveChannelEndpoint,
    imageRequests: ImageRequests,
    pendingSetups: PendingSetups,
    streamSessionLimit: number,
    errorHandler: ErrorHandler,
  ) {
    this.channelEndpoint = channelEndpoint;
    this.imageRequests = imageRequests;
    this.pendingSetups = pendingSetups;
    this.streamSessionLimit = streamSessionLimit;
    this.errorHandler = errorHandler;
  }

  /** Subscribes to one session of a stream, or to all of them. */
  addSubscription(streamId: number, sessionId?: number): void {
    let interest = this.streamInterests.get(streamId);
    if (interest === undefined) {
      interest = new StreamInterest();
      this.streamInterests.set(streamId, interest);
    }
    if (sessionId === undefined) {
      interest.isAllSessions = true;
    } else {
      interest.subscribedSessionIds.add(sessionId);
    }
  }

  /** @throws AeronError UNKNOWN_SUBSCRIPTION */
  removeSubscription(streamId: number, sessionId?: number): void {
    const interest = this.streamInterests.get(streamId);
    if (interest === undefined) {
      throw new AeronError('UNKNOWN_SUBSCRIPTION', `there is no subscription for stream ${streamId}`);
    }
    if (sessionId === undefined) {
      interest.removeNonSessionSpecificInterest();
      interest.isAllSessions = false;
    } else {
      interest.subscribedSessionIds.delete(sessionId);
      if (!interest.isAllSessions) {
        interest.activeImages.get(sessionId)?.deactivate();
        interest.activeImages.delete(sessionId);
        interest.sessionStates.delete(sessionId);
      }
    }
    if (!interest.isAllSessions && interest.subscribedSessionIds.size === 0) {
      this.streamInterests.delete(streamId);
    }
  }

  addPublicationImage(image: PublicationImage): void {
    const interest = this.streamInterests.get(image.streamId);
    if (interest !== undefined) {
      interest.sessionStates.delete(image.sessionId);
      interest.activeImages.set(image.sessionId, image);
    }
  }

  removePublicationImage(image: PublicationImage): void {
    const interest = this.streamInterests.get(image.streamId);
    if (interest?.activeImages.get(image.sessionId) === image) {
      interest.activeImages.delete(image.sessionId);
      if (!image.sources.isEndOfStream && interest.sessionStates.size < COOL_DOWN_LIMIT) {
        interest.sessionStates.set(image.sessionId, SessionState.ON_COOL_DOWN);
      }
    }
    image.deactivate();
  }

  onDataPacket(
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    source: SocketAddress,
    transportIndex: number,
  ): boolean {
    const streamId = DataHeaderFlyweight.streamId(buffer, offset);
    const interest = this.streamInterests.get(streamId);
    if (interest === undefined) {
      return false;
    }
    const sessionId = DataHeaderFlyweight.sessionId(buffer, offset);
    const image = interest.activeImages.get(sessionId);
    if (image !== undefined) {
      if (this.isFromOwner(image)) {
        image.insertPacket(buffer, offset, length, transportIndex, source);
      }
    } else if (
      !interest.sessionStates.has(sessionId) &&
      !DataHeaderFlyweight.isEndOfStream(buffer, offset) &&
      interest.isInterestedIn(sessionId)
    ) {
      this.elicitSetupMessage(interest, transportIndex, source, streamId, sessionId);
    }
    return true;
  }

  onSetupMessage(buffer: AtomicBuffer, offset: number, source: SocketAddress, transportIndex: number): boolean {
    const streamId = SetupFlyweight.streamId(buffer, offset);
    const interest = this.streamInterests.get(streamId);
    if (interest === undefined) {
      return false;
    }
    const sessionId = SetupFlyweight.sessionId(buffer, offset);
    const image = interest.activeImages.get(sessionId);
    if (image !== undefined) {
      if (this.isFromOwner(image)) {
        image.sources.onOtherFrame(transportIndex, source);
      }
      return true;
    }
    const state = interest.sessionStates.get(sessionId);
    const isWanted =
      state === SessionState.PENDING_SETUP_FRAME || (state === undefined && interest.isInterestedIn(sessionId));
    if (isWanted && !this.isSessionLimitExceeded(interest, streamId, source)) {
      interest.sessionStates.set(sessionId, SessionState.INIT_IN_PROGRESS);
      this.createImage(buffer, offset, source, transportIndex, streamId, sessionId);
    }
    return true;
  }

  onRttMeasurement(buffer: AtomicBuffer, offset: number, source: SocketAddress, transportIndex: number): void {
    const streamId = RttMeasurementFlyweight.streamId(buffer, offset);
    const sessionId = RttMeasurementFlyweight.sessionId(buffer, offset);
    const image = this.streamInterests.get(streamId)?.activeImages.get(sessionId);
    if (image === undefined || !this.isFromOwner(image)) {
      return;
    }
    if ((HeaderFlyweight.flags(buffer, offset) & RttMeasurementFlyweight.REPLY_FLAG) !== 0) {
      const controlAddress = this.channelEndpoint.controlAddressFor(transportIndex, source);
      this.channelEndpoint.replyToRttMeasurement(transportIndex, controlAddress, buffer, offset);
      if ((HeaderFlyweight.flags(buffer, offset) & RttMeasurementFlyweight.PROBE_FLAG) === 0) {
        image.onRttRequest();
      }
    } else {
      image.onRttMeasurement(buffer, offset, source);
    }
  }

  /** Whether there is any subscription, so that requesting a setup from the senders at a control address is useful. */
  shouldElicitSetupMessage(): boolean {
    return this.streamInterests.size > 0;
  }

  /** Removes a session that is in the given state. */
  removeSessionInterestByState(sessionId: number, streamId: number, state: SessionState): void {
    const interest = this.streamInterests.get(streamId);
    if (interest?.sessionStates.get(sessionId) === state) {
      interest.sessionStates.delete(sessionId);
    }
  }

  /**
   * Whether the current frame has the credential of the image, so that no client can write into the stream of another.
   * An image that began as plain text belongs to the first credential that continues it.
   */
  private isFromOwner(image: PublicationImage): boolean {
    const { framePeer } = this.channelEndpoint;
    image.peer ??= framePeer;
    return image.peer === framePeer;
  }

  private elicitSetupMessage(
    interest: StreamInterest,
    transportIndex: number,
    source: SocketAddress,
    streamId: number,
    sessionId: number,
  ): void {
    const channelEndpoint = this.channelEndpoint;
    const controlAddress = channelEndpoint.controlAddressFor(transportIndex, source);
    if (
      this.pendingSetups.addPendingSetupMessage(
        sessionId,
        streamId,
        transportIndex,
        channelEndpoint,
        false,
        controlAddress,
      )
    ) {
      interest.sessionStates.set(sessionId, SessionState.PENDING_SETUP_FRAME);
      channelEndpoint.sendSetupElicitingStatusMessage(transportIndex, controlAddress, sessionId, streamId);
    }
  }

  private isSessionLimitExceeded(interest: StreamInterest, streamId: number, source: SocketAddress): boolean {
    if (interest.activeImages.size < this.streamSessionLimit && interest.sessionCount() < this.streamSessionLimit) {
      return false;
    }
    this.errorHandler(
      new AeronEvent(
        'SESSION_LIMIT',
        `exceeded session limit, a publisher is not received: streamId=${streamId} sourceAddress=${source}: ` +
          `aeron.driver.stream.session.limit=${this.streamSessionLimit}`,
      ),
    );
    return true;
  }

  private createImage(
    buffer: AtomicBuffer,
    offset: number,
    source: SocketAddress,
    transportIndex: number,
    streamId: number,
    sessionId: number,
  ): void {
    const channelEndpoint = this.channelEndpoint;
    channelEndpoint.checkTtl(transportIndex, SetupFlyweight.ttl(buffer, offset));
    this.imageRequests.createImage({
      sessionId,
      streamId,
      initialTermId: SetupFlyweight.initialTermId(buffer, offset),
      activeTermId: SetupFlyweight.activeTermId(buffer, offset),
      termOffset: SetupFlyweight.termOffset(buffer, offset),
      termLength: SetupFlyweight.termLength(buffer, offset),
      mtuLength: SetupFlyweight.mtuLength(buffer, offset),
      transportIndex,
      flags: HeaderFlyweight.flags(buffer, offset),
      controlAddress: channelEndpoint.controlAddressFor(transportIndex, source),
      sourceAddress: source,
      peer: channelEndpoint.framePeer,
      channelEndpoint,
    });
  }
}
