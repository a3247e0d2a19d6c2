import { AtomicBuffer } from '../../agrona/internal.ts';
import type { Memory, SocketAddress } from '../../platform/mod.ts';
import type { DriverContext } from '../driver-context.ts';
import { DatagramBatch } from '../media/datagram-batch.ts';
import type { DestinationSender } from '../media/multi-snd-destination.ts';
import { SendChannelEndpoint, type SendChannelEndpointCounters } from '../media/send-channel-endpoint.ts';
import type { UdpChannel } from '../media/udp-channel.ts';
import type { LossGenerator } from './loss-generator.ts';

/** The loss generators of a sending endpoint: for the frames that it sends, and for the feedback that it receives. */
export interface SendLossGenerators {
  readonly data: LossGenerator | undefined;
  readonly control: LossGenerator | undefined;
}

/**
 * A send channel endpoint that simulates a lossy network: it drops some of the frames, and reports them as sent.
 *
 * Upstream: `io.aeron.driver.ext.DebugSendChannelEndpoint`.
 */
export class DebugSendChannelEndpoint extends SendChannelEndpoint {
  readonly #lossGenerators: SendLossGenerators;
  #survivors: DatagramBatch | undefined;
  /** The index of each datagram of `survivors` in the original batch. */
  readonly #survivorIndexes: number[] = [];
  #inspectedMemory: Memory | undefined;
  #inspectedBuffer: AtomicBuffer | undefined;

  constructor(
    udpChannel: UdpChannel,
    counters: SendChannelEndpointCounters,
    context: DriverContext,
    lossGenerators: SendLossGenerators,
  ) {
    super(udpChannel, counters, context);
    this.#lossGenerators = lossGenerators;
  }

  override send(batch: DatagramBatch, to?: SocketAddress, via?: DestinationSender): number {
    const { data } = this.#lossGenerators;
    if (data === undefined) {
      return super.send(batch, to, via);
    }
    const survivors = this.#dropSome(batch, data, to);
    const sent = survivors.count === 0 ? 0 : super.send(survivors, to, via);
    return sent === survivors.count ? batch.count : this.#survivorIndexes[sent]!;
  }

  protected override onStatusMessage(buffer: AtomicBuffer, offset: number, source: SocketAddress): void {
    if (!this.#isControlLost(buffer, offset, source)) {
      super.onStatusMessage(buffer, offset, source);
    }
  }

  protected override onNakMessage(buffer: AtomicBuffer, offset: number, source: SocketAddress): void {
    if (!this.#isControlLost(buffer, offset, source)) {
      super.onNakMessage(buffer, offset, source);
    }
  }

  protected override onRttMeasurement(buffer: AtomicBuffer, offset: number, source: SocketAddress): void {
    if (!this.#isControlLost(buffer, offset, source)) {
      super.onRttMeasurement(buffer, offset, source);
    }
  }

  #isControlLost(buffer: AtomicBuffer, offset: number, source: SocketAddress): boolean {
    const { control } = this.#lossGenerators;
    return control?.shouldDropFrame(source, buffer, offset, buffer.getInt32(offset)) === true;
  }

  #dropSome(batch: DatagramBatch, data: LossGenerator, to: SocketAddress | undefined): DatagramBatch {
    const buffer = this.#bufferOver(batch.memory);
    this.#survivors ??= new DatagramBatch(batch.memory, batch.capacity);
    const survivors = this.#survivors;
    const survivorIndexes = this.#survivorIndexes;
    survivors.memory = batch.memory;
    survivors.clear();
    survivorIndexes.length = 0;
    for (let i = 0; i < batch.count; i++) {
      const offset = batch.offsets[i]!;
      const length = batch.lengths[i]!;
      if (!data.shouldDropFrame(to ?? this.connectAddress, buffer, offset, length)) {
        survivors.add(offset, length);
        survivorIndexes.push(i);
      }
    }
    return survivors;
  }

  #bufferOver(memory: Memory): AtomicBuffer {
    if (this.#inspectedBuffer === undefined || this.#inspectedMemory !== memory) {
      this.#inspectedMemory = memory;
      this.#inspectedBuffer = AtomicBuffer.over(memory);
    }
    return this.#inspectedBuffer;
  }
}
