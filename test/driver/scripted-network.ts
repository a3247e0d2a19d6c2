import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import {
  type Memory,
  type Network,
  type Platform,
  type ReceiveBatch,
  SocketAddress,
  type UdpSocket,
  type UdpSocketOptions,
} from '../../src/platform/mod.ts';
import { decodeFrame, encodeFrame, type Frame } from './frames.ts';

type Batch = ReceiveBatch & { readonly sources: SocketAddress[] };

/** A socket that notes what it sends, and receives what a test gives it. A simulated socket holds its port. */
export class ScriptedSocket implements UdpSocket {
  readonly options: UdpSocketOptions;
  readonly descriptor: number;
  readonly localAddress: SocketAddress;
  readonly receiveBufferLength: number;
  readonly sendBufferLength: number;
  readonly inbox: Frame[] = [];
  /** The number of datagrams that the system still accepts. */
  room = Number.POSITIVE_INFINITY;
  /** What the system throws when the socket sends, or has something to receive. */
  sendError: Error | undefined;
  receiveError: Error | undefined;
  isRefused = false;
  peer: string | undefined;
  readonly #port: UdpSocket;
  readonly #network: ScriptedNetwork;

  constructor(network: ScriptedNetwork, port: UdpSocket, options: UdpSocketOptions) {
    this.#network = network;
    this.#port = port;
    this.options = options;
    this.descriptor = port.descriptor;
    this.localAddress = port.localAddress;
    this.receiveBufferLength = port.receiveBufferLength;
    this.sendBufferLength = port.sendBufferLength;
  }

  send(memory: Memory, offset: number, length: number, to: SocketAddress): boolean {
    if (this.sendError !== undefined) {
      throw this.sendError;
    }
    if (this.room === 0) {
      return false;
    }
    this.room--;
    this.#network.sent.push(decodeFrame(Buffer.from(memory.arrayBuffer, memory.byteOffset + offset, length), to.key));
    return true;
  }

  sendBatch(memory: Memory, offsets: Float64Array, lengths: Int32Array, count: number, to: SocketAddress): number {
    return [...offsets.subarray(0, count)].filter((offset, i) => this.send(memory, offset, lengths[i]!, to)).length;
  }

  receive({ memory, slots, slotLength, lengths, sources }: Batch): number {
    const frames = this.inbox.splice(0, slots);
    if (frames.length > 0 && this.receiveError !== undefined) {
      throw this.receiveError;
    }
    for (const [i, frame] of frames.entries()) {
      new Uint8Array(memory.arrayBuffer, memory.byteOffset + i * slotLength).set(encodeFrame(frame));
      lengths[i] = frame.bytes;
      sources[i] = this.#network.addressOf(frame.peer);
    }
    return frames.length;
  }

  connect(peer: SocketAddress): boolean {
    this.peer = peer.key;
    return true;
  }

  takeRefusal(): boolean {
    const { isRefused } = this;
    this.isRefused = false;
    return isRefused;
  }

  joinGroup(): void {}

  leaveGroup(): void {}

  close(): void {
    assert(!this.#network.polled.has(this), 'a socket leaves the poller before it is closed');
    this.#network.sockets = this.#network.sockets.filter((socket) => socket !== this);
    this.#port.close();
  }
}

/** The network of a simulated platform, with scripted sockets. */
export class ScriptedNetwork {
  /** The open sockets, the oldest first. */
  sockets: ScriptedSocket[] = [];
  readonly sent: Frame[] = [];
  readonly polled = new Set<UdpSocket>();
  /** The names that were looked up, without numeric addresses. */
  readonly lookUps: string[] = [];
  lastWaitNs = 0;
  pollerCount = 0;
  readonly forPlatform: Network;
  readonly #addresses = new Map<string, SocketAddress>();

  constructor(platform: Platform) {
    const { network } = platform;
    this.forPlatform = {
      ...network,
      lookUp: (host) => {
        if (/^[a-z]+$/.test(host)) {
          this.lookUps.push(host);
        }
        return network.lookUp(host);
      },
      openUdp: (options) => {
        this.sockets.push(new ScriptedSocket(this, network.openUdp(options), options));
        return this.sockets.at(-1)!;
      },
      createReceiveBatch: (slots, slotLength): Batch => {
        const sources: SocketAddress[] = [];
        const memory = platform.allocate(slots * slotLength);
        return { memory, slots, slotLength, sources, lengths: new Int32Array(slots), source: (i) => sources[i]! };
      },
      createPoller: () => {
        this.pollerCount++;
        return {
          add: (socket) => this.polled.add(socket),
          remove: (socket) => this.polled.delete(socket),
          isReadable: (socket) => this.polled.has(socket),
          wait: (timeoutNs) => {
            this.lastWaitNs = timeoutNs;
            return 0;
          },
          close: () => this.pollerCount--,
        };
      },
    };
  }

  /** Returns the same object for the same 'host:port', as real sockets usually do. */
  addressOf(peer: string): SocketAddress {
    const [host, port] = peer.split(':');
    const address = this.#addresses.get(peer) ?? SocketAddress.of(host!, Number(port));
    this.#addresses.set(peer, address);
    return address;
  }
}
