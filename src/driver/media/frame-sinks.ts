import type { AtomicBuffer } from '../../agrona/internal.ts';
import type { SocketAddress } from '../../platform/mod.ts';

/**
 * Receives the frames that senders have sent to one receive channel endpoint. Each frame is well-formed and starts at
 * an 8-aligned `offset`; `transportIndex` identifies the transport of the endpoint that has received it.
 */
export interface DataFrameSink {
  /**
   * Processes a datagram of data, padding or a heartbeat. Returns false when this driver has no subscription for the
   * stream.
   */
  onDataPacket(
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    source: SocketAddress,
    transportIndex: number,
  ): boolean;
  /** Returns false when this driver has no subscription for the stream. */
  onSetupMessage(buffer: AtomicBuffer, offset: number, source: SocketAddress, transportIndex: number): boolean;
  onRttMeasurement(buffer: AtomicBuffer, offset: number, source: SocketAddress, transportIndex: number): void;
}

/** Receives the frames that the receivers of one publication have sent to its send channel endpoint. */
export interface ControlFrameSink {
  readonly sessionId: number;
  readonly streamId: number;
  /** Length of a term of the stream, in bytes. */
  readonly termLength: number;
  /** The arrival time of the last frame of a receiver, on the monotonic clock. */
  readonly timeOfLastStatusMessageNs: number;
  /** Whether the position in a status message is possible for a receiver of this stream. */
  isValidStatusMessage(buffer: AtomicBuffer, offset: number): boolean;
  /** Processes a valid status message. */
  onStatusMessage(buffer: AtomicBuffer, offset: number, source: SocketAddress): void;
  /** Processes a status message that requests a setup frame. */
  onSetupRequest(buffer: AtomicBuffer, offset: number, source: SocketAddress): void;
  /** Processes a NAK whose offset and length are possible in a term of this stream. */
  onNak(buffer: AtomicBuffer, offset: number, source: SocketAddress): void;
  onRttMeasurement(buffer: AtomicBuffer, offset: number, source: SocketAddress): void;
  /** @param destinationRegistrationId the destination from which the frame came, or -1 when it is unknown. */
  onError(buffer: AtomicBuffer, offset: number, source: SocketAddress, destinationRegistrationId: number): void;
  onResponseSetup(buffer: AtomicBuffer, offset: number): void;
  /** Called when the host of the only receiver has reported that its port is closed. */
  onRefused(): void;
}
