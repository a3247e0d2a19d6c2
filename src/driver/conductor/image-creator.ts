import { AeronEvent } from '../../agrona/internal.ts';
import { ChannelEndpointStatus, LogBufferDescriptor, SetupFlyweight } from '../../protocol/internal.ts';
import {
  getSubscriptionParams,
  type InferableBoolean,
  type SubscriptionParams,
} from '../channel/subscription-params.ts';
import { NetworkSubscriptionLink } from '../clients/subscription-link.ts';
import { validateInitialWindowLength, validateMtuLength } from '../configuration-checks.ts';
import { AdaptiveCongestionControl } from '../congestion-control/adaptive-congestion-control.ts';
import { selectCongestionControl } from '../congestion-control/custom-congestion-control.ts';
import {
  allocatePerImage,
  allocateReceiverHwm,
  allocateReceiverNaksSent,
  allocateReceiverPosition,
} from '../counters/stream-counters.ts';
import { initialiseImageLog } from '../logs/log-initialiser.ts';
import type { RawLog } from '../logs/raw-log.ts';
import { isAdaptiveChannel, isCopyChannel } from '../media/adaptive-channel.ts';
import type { UdpChannel } from '../media/udp-channel.ts';
import type { ImageRequest } from '../receiver/data-packet-dispatcher.ts';
import {
  type FeedbackDelayGenerator,
  OptimalMulticastDelayGenerator,
  StaticDelayGenerator,
} from '../streams/feedback-delay.ts';
import { PublicationImage } from '../streams/image/publication-image.ts';
import type { ConductorContext } from './conductor-context.ts';
import type { DriverResources } from './driver-resources.ts';
import { makeOrClose } from './make-or-close.ts';
import type { SubscriptionLinker } from './subscription-linker.ts';

const NAK_DELAY_MIN_NS = 1000;
/** The maximum number of pending requests for images. */
const MAX_REQUESTS = 1024;

/** Creates images of remote publications. Upstream: `DriverConductor.CreatePublicationImageCommand`. */
export class ImageCreator {
  readonly #ctx: ConductorContext;
  readonly #resources: DriverResources;
  readonly #linker: SubscriptionLinker;
  readonly #unicastDelayGenerator: FeedbackDelayGenerator;
  readonly #multicastDelayGenerator: FeedbackDelayGenerator;
  readonly #requests: ImageRequest[] = [];

  constructor(ctx: ConductorContext, resources: DriverResources, linker: SubscriptionLinker) {
    this.#ctx = ctx;
    this.#resources = resources;
    this.#linker = linker;
    const nakUnicastDelayNs = Math.max(ctx.nakUnicastDelayNs, NAK_DELAY_MIN_NS);
    this.#unicastDelayGenerator = new StaticDelayGenerator(
      nakUnicastDelayNs,
      nakUnicastDelayNs * ctx.nakUnicastRetryDelayRatio,
    );
    this.#multicastDelayGenerator = new OptimalMulticastDelayGenerator(
      Math.max(ctx.nakMulticastMaxBackoffNs, NAK_DELAY_MIN_NS),
      ctx.nakMulticastGroupSize,
      ctx.platform.random,
    );
  }

  /**
   * Adds a request, unless too many are pending: the sender repeats its setup frame, and the receiver then sends a new
   * request.
   */
  add(request: ImageRequest): void {
    if (this.#requests.length < MAX_REQUESTS) {
      this.#requests.push(request);
    } else {
      this.#forget(request);
    }
  }

  /**
   * Creates the next image. Requests without a subscription are dropped. Returns the number of requests processed.
   * @throws AeronError CONFIGURATION, INVALID_TERM_LENGTH, STORAGE_SPACE, COUNTERS_EXHAUSTED, ...; the receiver sends a
   *   new request at the next setup frame
   */
  createNext(): number {
    const request = this.#requests.shift();
    if (request === undefined) {
      return 0;
    }
    try {
      if (!this.#tryCreate(request)) {
        this.#forget(request);
      }
    } catch (error) {
      this.#forget(request);
      throw error;
    }
    return 1;
  }

  #tryCreate(request: ImageRequest): boolean {
    validateMtuLength(request.mtuLength);
    LogBufferDescriptor.checkTermLength(request.termLength);
    const { channelEndpoint } = request;
    const params = getSubscriptionParams(channelEndpoint.udpChannel.channelUri, this.#ctx, request.termLength);
    validateInitialWindowLength(params.receiverWindowLength, request.mtuLength);
    const links = this.#findSubscribers(request);
    if (links.length === 0) {
      return false;
    }
    this.#checkLimits(request);
    const image = this.#newImage(request, params, links);
    if (!this.#linker.linkImage(image, links)) {
      image.close();
      image.rawLog.free();
      return false;
    }
    channelEndpoint.references.addImage();
    this.#resources.publicationImages.push(image);
    this.#resources.readyImages.add(image, image.hint);
    this.#ctx.receiver.onNewPublicationImage(channelEndpoint, image);
    return true;
  }

  /**
   * Limits the memory that a sender can make this driver allocate by setup frames of 40 bytes.
   * @throws AeronEvent IMAGE_LIMIT
   */
  #checkLimits({ termLength, streamId, sourceAddress, channelEndpoint }: ImageRequest): void {
    const { filePageSize, imageTermLengthLimit, imagesLengthLimit, logFactory } = this.#ctx;
    const refused = (reason: string) =>
      new AeronEvent(
        'IMAGE_LIMIT',
        `refused to receive a stream: ${reason}: source=${sourceAddress.host} streamId=${streamId}` +
          ` channel=${channelEndpoint.originalUriString}`,
      );
    if (termLength > imageTermLengthLimit) {
      throw refused(`term-length=${termLength} is above aeron.driver.image.term.length.limit=${imageTermLengthLimit}`);
    }
    const logLength = LogBufferDescriptor.computeLogLength(termLength, filePageSize);
    if (logFactory.imagesLength + logLength > imagesLengthLimit) {
      throw refused(`${logLength} more bytes would exceed aeron.driver.images.length.limit=${imagesLengthLimit}`);
    }
  }

  #forget({ channelEndpoint, sessionId, streamId }: ImageRequest): void {
    this.#ctx.receiver.onRemoveInitInProgress(channelEndpoint, sessionId, streamId);
  }

  #findSubscribers({ channelEndpoint, sessionId, streamId }: ImageRequest): NetworkSubscriptionLink[] {
    return channelEndpoint.status === ChannelEndpointStatus.ACTIVE
      ? this.#resources.subscriptionLinks.filter(
          (link): link is NetworkSubscriptionLink =>
            link instanceof NetworkSubscriptionLink && link.matchesStream(channelEndpoint, streamId, sessionId),
        )
      : [];
  }

  #newImage(
    request: ImageRequest,
    params: SubscriptionParams,
    links: readonly NetworkSubscriptionLink[],
  ): PublicationImage {
    const ctx = this.#ctx;
    const { channelEndpoint } = request;
    const first = links[0]!;
    const hasGroupSemantics = isMulticastSemantics(channelEndpoint.udpChannel, first.params.group, request.flags);
    const isSparse =
      request.termLength > ctx.publicationTermBufferLength ||
      links.reduce((a, b) => (b.registrationId < a.registrationId ? b : a)).params.isSparse;
    const correlationId = ctx.toDriverCommands.nextCorrelationId();
    const rawLog = ctx.logFactory.newImage(correlationId, request.termLength, isSparse);
    try {
      initialiseImageLog(ctx, rawLog, {
        ...request,
        correlationId,
        isReliable: first.params.isReliable,
        isSparse,
        hasGroupSemantics,
        socketRcvbufLength: channelEndpoint.socketRcvbufLength,
        socketSndbufLength: channelEndpoint.socketSndbufLength,
        params,
      });
      return this.#newImageOver(rawLog, correlationId, request, params, first, hasGroupSemantics);
    } catch (error) {
      rawLog.free();
      throw error;
    }
  }

  #newImageOver(
    rawLog: RawLog,
    correlationId: number,
    request: ImageRequest,
    params: SubscriptionParams,
    first: NetworkSubscriptionLink,
    hasGroupSemantics: boolean,
  ): PublicationImage {
    const ctx = this.#ctx;
    const { countersManager } = ctx;
    const { udpChannel } = request.channelEndpoint;
    const scope = {
      clientId: first.client.clientId,
      registrationId: correlationId,
      sessionId: request.sessionId,
      streamId: request.streamId,
      channel: first.channel,
    };
    return makeOrClose((own) => {
      const congestionControl = own(
        selectCongestionControl(ctx, scope, {
          name: udpChannel.channelUri.get('cc'),
          defaults: ctx,
          isAdaptive:
            isAdaptiveChannel(ctx, udpChannel) &&
            first.params.isReliable &&
            !request.sourceAddress.isLoopback &&
            !request.controlAddress.isMulticast,
          yields: isCopyChannel(first.channel),
          termLength: request.termLength,
          mtuLength: request.mtuLength,
          windowLength: udpChannel.receiverWindowLengthOrDefault(ctx.initialWindowLength),
          nowNs: ctx.cachedNanoClock.nanoTime(),
          newCounter: (name) => own(allocatePerImage(countersManager, name, scope)),
        }),
      );
      if (congestionControl instanceof AdaptiveCongestionControl) {
        congestionControl.mayGrow = !hasGroupSemantics;
      }
      return new PublicationImage({
        ...request,
        context: ctx,
        registrationId: correlationId,
        isReliable: first.params.isReliable,
        untetheredTimeouts: params,
        rawLog,
        delayGenerator: this.#delayGenerator(udpChannel, hasGroupSemantics, first.params.isReliable),
        hwmPosition: own(allocateReceiverHwm(countersManager, scope)),
        rebuildPosition: own(allocateReceiverPosition(countersManager, scope)),
        receiverNaksSent: own(allocateReceiverNaksSent(countersManager, scope)),
        sourceIdentity: request.sourceAddress.key,
        congestionControl,
      });
    });
  }

  #delayGenerator(udpChannel: UdpChannel, hasGroupSemantics: boolean, isReliable: boolean): FeedbackDelayGenerator {
    if (!isReliable) {
      return new StaticDelayGenerator(0);
    }
    if (hasGroupSemantics) {
      return this.#multicastDelayGenerator;
    }
    const { nakDelayNs } = udpChannel;
    if (nakDelayNs === undefined) {
      return this.#unicastDelayGenerator;
    }
    const retryDelayNs = Math.max(nakDelayNs, NAK_DELAY_MIN_NS) * this.#ctx.nakUnicastRetryDelayRatio;
    return new StaticDelayGenerator(nakDelayNs, retryDelayNs);
  }
}

function isMulticastSemantics(udpChannel: UdpChannel, group: InferableBoolean, setupFlags: number): boolean {
  if (group !== 'infer') {
    return group === 'true';
  }
  return udpChannel.isMulticast || (setupFlags & SetupFlyweight.GROUP_FLAG) !== 0;
}
