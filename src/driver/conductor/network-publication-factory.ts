import type { AtomicCounter } from '../../agrona/internal.ts';
import { type PublicationMessage, SystemCounterDescriptor } from '../../protocol/internal.ts';
import type { PublicationParams } from '../channel/publication-params.ts';
import {
  allocateFlowControlReceivers,
  allocatePublisherLimit,
  allocatePublisherPosition,
  allocateSenderBpe,
  allocateSenderLimit,
  allocateSenderNaksReceived,
  allocateSenderPosition,
  type StreamCounterScope,
} from '../counters/stream-counters.ts';
import { AdaptiveMulticastFlowControl } from '../flow-control/adaptive-multicast-flow-control.ts';
import { newCustomFlowControl } from '../flow-control/custom-flow-control.ts';
import type { FlowControl, FlowControlSupplier } from '../flow-control/flow-control.ts';
import {
  defaultUnicastFlowControlSupplier,
  multicastFlowControlSupplier,
} from '../flow-control/flow-control-suppliers.ts';
import type { RawLog } from '../logs/raw-log.ts';
import { isAdaptiveChannel } from '../media/adaptive-channel.ts';
import type { SendChannelEndpoint } from '../media/send-channel-endpoint.ts';
import type { UdpChannel } from '../media/udp-channel.ts';
import { StaticDelayGenerator } from '../streams/feedback-delay.ts';
import { NetworkPublication } from '../streams/network/network-publication.ts';
import { TransmitBuffers } from '../streams/network/publication-transmitter.ts';
import { RetransmitHandler } from '../streams/network/retransmit-handler.ts';
import type { ConductorContext } from './conductor-context.ts';
import type { DriverResources } from './driver-resources.ts';
import { startingPosition } from './ipc-publication-adder.ts';
import { makeOrClose, type Own } from './make-or-close.ts';

/** Parameters for creating a network publication. Its log is already initialised. */
export interface NetworkPublicationSpec {
  readonly command: PublicationMessage;
  readonly isExclusive: boolean;
  readonly udpChannel: UdpChannel;
  readonly endpoint: SendChannelEndpoint;
  readonly rawLog: RawLog;
  readonly params: PublicationParams;
}

/** Creates network publications with their counters and flow control, and registers them with the sender. */
export class NetworkPublicationFactory {
  readonly #ctx: ConductorContext;
  readonly #resources: DriverResources;
  readonly #transmitBuffers: TransmitBuffers;
  readonly #multicastFlowControl: FlowControlSupplier;

  constructor(ctx: ConductorContext, resources: DriverResources) {
    this.#ctx = ctx;
    this.#resources = resources;
    this.#transmitBuffers = new TransmitBuffers(ctx.platform, ctx.networkPublicationMaxMessagesPerSend);
    this.#multicastFlowControl = multicastFlowControlSupplier(strategyOf(ctx.multicastFlowControlStrategy));
  }

  /** @throws AeronError INVALID_CHANNEL, COUNTERS_EXHAUSTED; the caller must then free the log */
  create(spec: NetworkPublicationSpec): NetworkPublication {
    const ctx = this.#ctx;
    const resources = this.#resources;
    const { command, endpoint, params, udpChannel } = spec;
    const scope = scopeOf(command, params);
    const { sessionId, termLength, mtuLength } = params;
    const stream = { channel: command.channel, streamId: command.streamId, sessionId, termLength, mtuLength };
    const publication: NetworkPublication = makeOrClose((own) => {
      const flowControl = own(newCustomFlowControl(ctx, udpChannel, stream) ?? this.#newFlowControl(udpChannel, scope));
      return new NetworkPublication({
        registrationId: command.correlationId,
        context: ctx,
        params,
        channelEndpoint: endpoint,
        rawLog: spec.rawLog,
        ...this.#newCounters(own, scope, spec.isExclusive, startingPosition(params)),
        streamId: command.streamId,
        flowControl,
        isAdaptive: isAdaptiveChannel(ctx, udpChannel),
        retransmitHandler: this.#newRetransmitHandler(udpChannel, params),
        transmitBuffers: this.#transmitBuffers,
        isExclusive: spec.isExclusive,
        events: ctx.requests,
        hasForeignPublisher: () =>
          resources.publicationLinks.some((link) => link.isTo(publication) && !link.client.isOwn),
      });
    });
    endpoint.incRef();
    resources.networkPublications.push(publication);
    resources.readyPublications.add(publication, publication.hint);
    resources.sessionIds.add(params.sessionId, command.streamId, endpoint.udpChannel.canonicalForm);
    ctx.sender.onNewPublication(publication.streamSender);
    return publication;
  }

  #newFlowControl(udpChannel: UdpChannel, scope: StreamCounterScope): FlowControl {
    const ctx = this.#ctx;
    const isMaxByDefault =
      udpChannel.channelUri.get('fc') === undefined && strategyOf(ctx.multicastFlowControlStrategy) === 'max';
    if (udpChannel.hasGroupSemantics && isMaxByDefault && isAdaptiveChannel(ctx, udpChannel)) {
      return new AdaptiveMulticastFlowControl(
        ctx.multicastFlowControlRetransmitReceiverWindowMultiple,
        ctx.initialWindowLength,
      );
    }
    const supplier = udpChannel.hasGroupSemantics ? this.#multicastFlowControl : defaultUnicastFlowControlSupplier;
    return supplier({
      udpChannel,
      streamId: scope.streamId,
      sessionId: scope.sessionId,
      registrationId: scope.registrationId,
      defaults: ctx,
      eventLog: ctx.eventLog,
      newReceiversCounter: () => allocateFlowControlReceivers(ctx.countersManager, { ...scope, clientId: -1 }),
      onError: ctx.errorHandler,
    });
  }

  #newCounters(own: Own, scope: StreamCounterScope, isExclusive: boolean, position: number) {
    const { countersManager } = this.#ctx;
    const at = (counter: AtomicCounter) => {
      counter.setRelease(position);
      return own(counter);
    };
    return {
      publisherPosition: at(allocatePublisherPosition(countersManager, scope, isExclusive)),
      publisherLimit: at(allocatePublisherLimit(countersManager, scope)),
      senderPosition: at(allocateSenderPosition(countersManager, scope)),
      senderLimit: at(allocateSenderLimit(countersManager, scope)),
      senderBpe: own(allocateSenderBpe(countersManager, scope)),
      senderNaksReceived: own(allocateSenderNaksReceived(countersManager, scope)),
    };
  }

  #newRetransmitHandler(udpChannel: UdpChannel, params: PublicationParams): RetransmitHandler {
    const ctx = this.#ctx;
    return new RetransmitHandler(
      new StaticDelayGenerator(ctx.retransmitUnicastDelayNs),
      new StaticDelayGenerator(ctx.retransmitUnicastLingerNs),
      udpChannel.hasGroupSemantics,
      params.maxResend,
      ctx.systemCounters.get(SystemCounterDescriptor.RETRANSMIT_OVERFLOW),
    );
  }
}

function scopeOf(command: PublicationMessage, params: PublicationParams): StreamCounterScope {
  return {
    clientId: command.clientId,
    registrationId: command.correlationId,
    sessionId: params.sessionId,
    streamId: command.streamId,
    channel: command.channel,
  };
}

/** Returns the strategy for any of its names in Java, in C and here. */
function strategyOf(name: string): 'max' | 'min' | 'tagged' {
  if (/tagged/i.test(name)) {
    return 'tagged';
  }
  return /min/i.test(name) ? 'min' : 'max';
}
