import type { AtomicBuffer } from '../../agrona/internal.ts';
import type { SocketAddress } from '../../platform/mod.ts';
import {
  ErrorFlyweight,
  HeaderFlyweight,
  LogBufferDescriptor,
  StatusMessageFlyweight as StatusMessage,
} from '../../protocol/internal.ts';
import type { DriverContext } from '../driver-context.ts';
import type { ControlledStream, FlowControl as Strategy } from '../driver-modules.ts';
import type { UdpChannel } from '../media/udp-channel.ts';
import { ModuleGuard, splitStrategy, supply } from '../module-guard.ts';
import { calculateRetransmissionLength, type FlowControl } from './flow-control.ts';

/** Returns undefined unless the option `customFlowControl` takes the publication. @throws AeronError MODULE_FAILED */
export function newCustomFlowControl(
  context: DriverContext,
  udpChannel: UdpChannel,
  stream: Omit<ControlledStream, 'name' | 'args'>,
): FlowControl | undefined {
  const subject = `the custom flow control of stream ${stream.streamId} on ${stream.channel}`;
  const strategy = supply<Strategy>(subject, ['onStatusMessage'], () =>
    context.customFlowControl?.({ ...stream, ...splitStrategy(udpChannel.channelUri.get('fc')) }),
  );
  const multiple = udpChannel.hasGroupSemantics
    ? context.multicastFlowControlRetransmitReceiverWindowMultiple
    : context.unicastFlowControlRetransmitReceiverWindowMultiple;
  return (
    strategy && new CustomFlowControl(strategy, new ModuleGuard(subject, strategy, context.errorHandler), multiple)
  );
}

/** Adapts a user's strategy. While it fails, the limit stays: another strategy might leave its receivers behind. */
class CustomFlowControl implements FlowControl {
  readonly #strategy: Strategy;
  readonly #guard: ModuleGuard;
  readonly #retransmitMultiple: number;
  readonly #status = {
    receiverId: 0n,
    address: '',
    position: 0,
    windowLength: 0,
    groupTag: undefined as bigint | undefined,
    isEndOfStream: false,
  };
  /** No receiver accepts data beyond this position. */
  #maxLimit = 0;

  constructor(strategy: Strategy, guard: ModuleGuard, retransmitMultiple: number) {
    this.#strategy = strategy;
    this.#guard = guard;
    this.#retransmitMultiple = retransmitMultiple;
  }

  get hasRequiredReceivers(): boolean {
    const method = this.#strategy.hasRequiredReceivers;
    return method === undefined || this.#guard.ask('boolean', method) === true;
  }

  onStatusMessage(
    buffer: AtomicBuffer,
    offset: number,
    receiverAddress: SocketAddress,
    senderLimit: number,
    initialTermId: number,
    positionBitsToShift: number,
    timeNs: number,
  ): number {
    const status = this.#status;
    status.receiverId = StatusMessage.receiverId(buffer, offset);
    status.address = receiverAddress.key;
    status.position = LogBufferDescriptor.computePosition(
      StatusMessage.consumptionTermId(buffer, offset),
      StatusMessage.consumptionTermOffset(buffer, offset),
      positionBitsToShift,
      initialTermId,
    );
    status.windowLength = StatusMessage.receiverWindowLength(buffer, offset);
    status.groupTag = StatusMessage.hasGroupTag(buffer, offset) ? StatusMessage.groupTag(buffer, offset) : undefined;
    status.isEndOfStream = (HeaderFlyweight.flags(buffer, offset) & StatusMessage.END_OF_STREAM_FLAG) !== 0;
    this.#maxLimit = Math.max(this.#maxLimit, status.position + status.windowLength);
    const limit = this.#guard.ask('number', this.#strategy.onStatusMessage, status, senderLimit, timeNs);
    return this.#capped(limit, senderLimit);
  }

  onTriggerSendSetup(): void {}

  onSetup(senderLimit: number, timeNs: number): void {
    this.#guard.tell(this.#strategy.onSetup, senderLimit, timeNs);
  }

  onError(buffer: AtomicBuffer, offset: number, _receiverAddress: SocketAddress, timeNs: number): void {
    this.#guard.tell(this.#strategy.onError, ErrorFlyweight.receiverId(buffer, offset), timeNs);
  }

  onIdle(timeNs: number, senderLimit: number, senderPosition: number, isEndOfStream: boolean): number {
    const limit = this.#guard.ask('number', this.#strategy.onIdle, timeNs, senderLimit, senderPosition, isEndOfStream);
    return this.#capped(limit, senderLimit);
  }

  maxRetransmissionLength(termOffset: number, resendLength: number, termBufferLength: number): number {
    return calculateRetransmissionLength(resendLength, termBufferLength, termOffset, this.#retransmitMultiple);
  }

  close(): void {
    this.#guard.tell(this.#strategy.close);
  }

  #capped(limit: number | undefined, before: number): number {
    return Math.min(Math.max(0, Math.floor(limit ?? before)), Math.max(before, this.#maxLimit));
  }
}
