import { constants } from 'node:os';
import type {
  Memory,
  NameLookUp,
  Network,
  NetworkInterface,
  ReceiveBatch,
  SocketAddress,
  SocketPoller,
  UdpSocket,
  UdpSocketOptions,
} from '../mod.ts';
import { EpollPoller } from './epoll-poller.ts';
import { libc } from './libc.ts';
import { MessageTransfer } from './message-transfer.ts';
import { lookUpHost } from './name-resolution.ts';
import { NativeReceiveBatch } from './native-receive-batch.ts';
import { NativeSocketPoller } from './native-socket-poller.ts';
import { NativeUdpSocket } from './native-udp-socket.ts';
import { listInterfaces } from './network-interfaces.ts';
import { findSource } from './route.ts';
import { SourceCache } from './source-cache.ts';
import { isWindows } from './system.ts';
import { listAdapters } from './windows/adapters.ts';

export class NativeNetwork implements Network {
  private readonly sources = new SourceCache();
  private readonly hasBatchCalls: boolean;
  private transfer: MessageTransfer | undefined;

  constructor(hasBatchCalls: boolean) {
    this.hasBatchCalls = hasBatchCalls;
  }

  lookUp(host: string): NameLookUp {
    return lookUpHost(host, this.hasBatchCalls);
  }

  sourceTowards(to: SocketAddress): SocketAddress | undefined {
    return findSource(to);
  }

  interfaces(): NetworkInterface[] {
    return isWindows ? listAdapters() : listInterfaces();
  }

  openUdp(options: UdpSocketOptions): UdpSocket {
    this.transfer ??= new MessageTransfer(this.hasBatchCalls);
    return new NativeUdpSocket(options, this.transfer);
  }

  sendFrom(
    descriptor: number,
    family: 4 | 6,
    memory: Memory,
    offset: number,
    length: number,
    to: SocketAddress,
  ): boolean {
    this.transfer ??= new MessageTransfer(this.hasBatchCalls);
    const { transfer } = this;
    const send = (address: SocketAddress | undefined) => {
      transfer.address(address, family);
      transfer.setMessage(0, memory, offset, length);
      return transfer.send(descriptor, 1) === 1;
    };
    // On macOS, sending from a connected socket must not specify an address.
    return send(to) || (libc().errno[0] === constants.errno.EISCONN && send(undefined));
  }

  createPoller(): SocketPoller {
    return (this.hasBatchCalls && EpollPoller.open()) || new NativeSocketPoller(this.hasBatchCalls);
  }

  createReceiveBatch(slots: number, slotLength: number): ReceiveBatch {
    return new NativeReceiveBatch(slots, slotLength, this.sources);
  }
}
