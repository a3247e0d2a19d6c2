import { type AtomicBuffer, isClientPeer } from '../../agrona/internal.ts';
import type { Memory, SocketAddress } from '../../platform/mod.ts';
import type { DatagramBatch } from './datagram-batch.ts';
import type { ReceiveChannelEndpoint } from './receive-channel-endpoint.ts';
import { SendChannelEndpoint } from './send-channel-endpoint.ts';
import type { UdpChannel } from './udp-channel.ts';

/**
 * The sending end of a response channel whose `control` is the address at which the requests arrive. It uses the socket of the
 * requests, so a server needs only one open port. Upstream's drivers need a second one; the requester sees no difference.
 */
export class ResponseEndpoint extends SendChannelEndpoint {
  private requests: ReceiveChannelEndpoint | undefined;

  static isPossible(responses: UdpChannel, requests: ReceiveChannelEndpoint): boolean {
    return !requests.isMulticast && requests.receiveSocket?.localAddress.equals(responses.localControl) === true;
  }

  /** Called for each new publication, because the socket may have been closed and opened again. */
  attach(requests: ReceiveChannelEndpoint): void {
    this.requests?.responders.delete(this);
    this.requests = requests;
    requests.responders.add(this);
  }

  override get bindAddressAndPort(): string {
    return this.udpChannel.localControl.key;
  }

  override openDatagramChannel(): void {}

  override close(): void {
    this.requests?.responders.delete(this);
    super.close();
  }

  /** Processes a control frame that has arrived at the shared socket. */
  onControlFrame(buffer: AtomicBuffer, offset: number, length: number, source: SocketAddress): void {
    if (this.admits(this.requests!.framePeer)) {
      this.onDatagram(buffer, offset, length, source);
    }
  }

  override sendTo(memory: Memory, offset: number, length: number, to: SocketAddress): boolean {
    return this.maySendTo(to) && this.requests!.sendTo(memory, offset, length, to);
  }

  override sendBatchTo(batch: DatagramBatch, to: SocketAddress, ifRefused?: number): number {
    return this.maySendTo(to) ? this.requests!.sendBatchTo(batch, to, ifRefused) : 0;
  }

  /** A NAT may have given the address to another client in the meantime. */
  private maySendTo(to: SocketAddress): boolean {
    const { sealedSocket } = this.requests!;
    const peer = sealedSocket?.peerAt(to);
    return this.admits(peer) && (peer !== undefined || sealedSocket?.allowsPlaintext !== false);
  }

  /** The shared socket may admit more credentials than this channel does. */
  private admits(peer: string | undefined): boolean {
    const { admit } = this.udpChannel;
    const isOpen = admit === 'any' || this.context.security === undefined;
    return isOpen || (admit === undefined ? !isClientPeer(peer) : admit === peer);
  }
}
