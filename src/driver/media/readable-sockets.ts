import type { SocketPoller, UdpSocket } from '../../platform/mod.ts';

/** The number of sockets up to which trying to read them is as cheap as asking the system which are readable. */
const FEW_SOCKETS = 4;

/**
 * Determines which sockets of a thread are readable, with one system call in each duty cycle instead of one for each
 * socket. Until `refresh` is called for the first time, which never happens when a sender or receiver runs alone, every
 * socket is considered readable.
 *
 * The thread also sleeps on `poller` when it has nothing to do.
 */
export class ReadableSockets {
  readonly poller: SocketPoller;
  /** Whether the sender has sent data in this duty cycle. Only the sender changes this. */
  hasSent = false;
  /** Whether the thread has just woken from a wait on `poller`, whose result saves the next system call. */
  hasWaited = false;
  /** Whether `poller` knows which sockets are readable. */
  isKnown = false;
  private socketCount = 0;
  private isHopeful = false;

  constructor(poller: SocketPoller) {
    this.poller = poller;
  }

  add(socket: UdpSocket): void {
    this.poller.add(socket);
    this.socketCount++;
  }

  remove(socket: UdpSocket): void {
    this.poller.remove(socket);
    this.socketCount--;
  }

  /**
   * Updates the state from the system; called once in each duty cycle. With a single socket, trying to read it is
   * cheaper.
   *
   * When data was sent, and there are few sockets, the receiver tries to read them without asking first: data for
   * another client of this driver has already arrived. The next call then always asks, because only that shows the
   * sender the feedback of receivers.
   */
  refresh(): void {
    this.isKnown = this.socketCount > 1;
    this.isHopeful = this.hasSent && !this.isHopeful && this.socketCount <= FEW_SOCKETS;
    if (this.isKnown && !this.isHopeful && !this.hasWaited) {
      this.poller.wait(0);
    }
    this.hasWaited = false;
  }

  /** Whether the receiver should try to read a socket. */
  isWorthReading(socket: UdpSocket): boolean {
    return this.isHopeful || this.isReadable(socket);
  }

  /** Returns false when the socket was not readable at the last `refresh`. */
  isReadable(socket: UdpSocket): boolean {
    return !this.isKnown || this.poller.isReadable(socket);
  }
}
