import { AeronEvent, AtomicBuffer } from '../../agrona/internal.ts';
import { type Memory, type ReceiveBatch, SocketAddress } from '../../platform/mod.ts';
import {
  ResolutionEntryFlyweight as Entry,
  HeaderFlyweight as Header,
  NO_DATAGRAM,
  SystemCounterDescriptor,
} from '../../protocol/internal.ts';
import type { DriverContext } from '../driver-context.ts';
import { UdpChannel } from '../media/udp-channel.ts';
import { UdpChannelTransport } from '../media/udp-channel-transport.ts';

const MAX_DATAGRAM_LENGTH = 65_536;
const RECEIVE_SLOTS = 4;

/** Upstream encodes names as ASCII. */
export const DRIVER_NAME = /^[ -~]{1,512}$/;

/** The name of a driver, and the address of its resolver. */
export interface Announcement {
  readonly name: string;
  readonly address: SocketAddress;
  /** The time since that driver was last heard. */
  readonly ageMs: number;
  /** Whether the sender describes itself. */
  readonly isSelf: boolean;
}

/** @param peer the 'role:name' of the sender's credential; undefined for plain text */
export type AnnouncementHandler = (announcement: Announcement, source: SocketAddress, peer: string | undefined) => void;

/** Sends and receives resolution frames, which are encrypted if the driver has credentials. */
export class GossipTransport extends UdpChannelTransport {
  readonly localAddress: SocketAddress;
  readonly #batch: ReceiveBatch;
  readonly #received: AtomicBuffer;
  readonly #frameMemory: Memory;
  readonly #frame: AtomicBuffer;
  #hasReportedInvalid = false;

  /** @throws AeronError CHANNEL_ENDPOINT_ERROR */
  constructor(context: DriverContext, bindAddress: SocketAddress) {
    const { network } = context.platform;
    super(
      UdpChannel.parse(`aeron:udp?endpoint=${bindAddress}|admit=any`, { network, addressOf: () => bindAddress }, true),
      { endPointAddress: bindAddress, bindAddress, connectAddress: undefined },
      context.receiverPortManager,
      context,
    );
    this.#batch = network.createReceiveBatch(RECEIVE_SLOTS, MAX_DATAGRAM_LENGTH);
    this.#received = AtomicBuffer.over(this.#batch.memory);
    this.#frameMemory = context.platform.allocate(MAX_DATAGRAM_LENGTH);
    this.#frame = AtomicBuffer.over(this.#frameMemory);
    this.openDatagramChannel(undefined);
    this.localAddress = this.receiveSocket!.localAddress;
    context.readableSockets.add(this.receiveSocket!);
  }

  /** Returns the number of datagrams. */
  poll(handler: AnnouncementHandler): number {
    const batch = this.#batch;
    const socket = this.receiveSocket;
    const count = socket !== undefined && this.context.readableSockets.isReadable(socket) ? this.receive(batch) : 0;
    for (let slot = 0; slot < count; slot++) {
      const offset = slot * batch.slotLength;
      const length = batch.lengths[slot]!;
      const source = batch.source(slot);
      if (length !== NO_DATAGRAM && this.isValidFrame(this.#received, offset, length, source)) {
        this.#onFrame(offset, source, this.sealedSocket?.peers[slot], handler);
      }
    }
    return count;
  }

  /** Sends frames that fit the MTU, or that have a single entry. */
  send(announcements: readonly Announcement[], to: SocketAddress): void {
    let length = Header.MIN_HEADER_LENGTH;
    for (const { name, address, ageMs, isSelf } of announcements) {
      if (length + Entry.entryLengthRequired(address.bytes.length, name.length) > this.context.mtuLength) {
        this.#flush(length, to);
        length = Header.MIN_HEADER_LENGTH;
      }
      const flags = isSelf ? Entry.SELF_FLAG : 0;
      const entry = { flags, udpPort: address.port, ageInMs: ageMs, address: address.bytes, name };
      length += Entry.encode(this.#frame, length, entry);
    }
    this.#flush(length, to);
  }

  override close(): void {
    if (this.receiveSocket !== undefined) {
      this.context.readableSockets.remove(this.receiveSocket);
    }
    super.close();
  }

  #flush(length: number, to: SocketAddress): void {
    Header.encodeHeader(this.#frame, 0, length, 0, Header.HDR_TYPE_RES);
    if (length > Header.MIN_HEADER_LENGTH && !this.sendTo(this.#frameMemory, 0, length, to)) {
      this.context.systemCounters.get(SystemCounterDescriptor.SHORT_SENDS).increment();
    }
  }

  #onFrame(offset: number, source: SocketAddress, peer: string | undefined, handler: AnnouncementHandler): void {
    const buffer = this.#received;
    const type = Header.headerType(buffer, offset);
    if (type !== Header.HDR_TYPE_RES) {
      this.#onInvalid(`a ${Header.typeName(type)} frame, which belongs on the port of a channel,`, source);
      return;
    }
    const end = offset + Header.frameLength(buffer, offset);
    for (let at = offset + Header.MIN_HEADER_LENGTH; at < end; at += Entry.entryLength(buffer, at, end - at)) {
      const entry = Entry.decode(buffer, at, end - at);
      if (entry === undefined) {
        this.#onInvalid('a truncated or malformed resolution entry', source);
        return;
      }
      const isSelf = (entry.flags & Entry.SELF_FLAG) !== 0;
      const named = SocketAddress.fromBytes(entry.address, entry.udpPort);
      const address = isSelf && named.isAny ? source.withPort(named.port) : named;
      if (address.port === 0 || address.isAny || address.isMulticast || !DRIVER_NAME.test(entry.name)) {
        this.#onInvalid('a resolution entry without an ASCII name, a unicast address or a port', source);
      } else {
        // Java computes ages from a clock that can be set back.
        handler({ name: entry.name, address, ageMs: Math.max(0, entry.ageInMs), isSelf }, source, peer);
      }
    }
  }

  #onInvalid(what: string, source: SocketAddress): void {
    this.invalidPackets.increment();
    if (!this.#hasReportedInvalid) {
      this.#hasReportedInvalid = true;
      const message = `the name resolver on ${this.localAddress} ignored ${what} from ${source}`;
      this.context.errorHandler(new AeronEvent('INVALID_FRAME', message));
    }
  }
}
