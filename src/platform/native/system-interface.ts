/** The numbers of one operating system's C interface, for 64-bit little-endian machines. */
export interface SystemInterface {
  /** Name of the function that returns the address of the calling thread's errno. */
  readonly errnoLocation: string;
  /** EHOSTDOWN, which node:os does not list. */
  readonly hostIsDown: number;
  /** Whether sendmmsg, recvmmsg and ppoll exist. */
  readonly hasBatchCalls: boolean;
  /** Whether aio_fsync is as good as fsync. On macOS, it leaves data in the cache of the device. */
  readonly hasBackgroundSync: boolean;

  /** PR_SET_TIMERSLACK for prctl; 0 when it does not exist. */
  readonly setTimerSlackOption: number;
  /** Numbers of the system calls sched_getattr and sched_setattr; undefined when they do not exist. */
  readonly schedulerCalls: { readonly get: number; readonly set: number } | undefined;

  readonly mapShared: number;
  readonly mapAnonymous: number;
  readonly syncSynchronously: number;
  /** Whether msync also flushes the cache of the device. On macOS only F_FULLFSYNC does, which is the fsync of Node.js. */
  readonly isMappedSyncFull: boolean;
  readonly pageSizeName: number;
  /** MADV_POPULATE_WRITE for madvise; 0 when it does not exist. */
  readonly populateWrite: number;

  readonly familyIpv6: number;
  /** Whether struct sockaddr starts with a length byte and a family byte instead of a 16-bit family. */
  readonly addressHasLength: boolean;
  /** Whether getifaddrs puts the scope of a link-local address into its third and fourth byte. */
  readonly scopeInsideAddress: boolean;
  /** Flag for socket() that keeps child processes from inheriting the socket; 0 when only fcntl can do that. */
  readonly socketCloseOnExec: number;
  readonly doNotWait: number;
  /** O_NONBLOCK; 0 when `doNotWait` is enough. On macOS, a send would still wait for a content filter (XNU: `sosendcheck`). */
  readonly socketNonBlocking: number;

  readonly udpLevel: number;
  /** Type of the control message that makes the system split a message into datagrams; 0 when it does not exist. */
  readonly udpSegment: number;
  /** The option, and the type of the control message, for receiving several datagrams as one message; 0 when it does not exist. */
  readonly udpGro: number;

  readonly socketLevel: number;
  readonly reuseAddress: number;
  /** Option that several sockets on one port need in addition, as for multicast; 0 when SO_REUSEADDR is enough. */
  readonly reusePortForMulticast: number;
  readonly sendBuffer: number;
  readonly receiveBuffer: number;
  /** Factor by which getsockopt overstates the length of a buffer. */
  readonly bufferLengthFactor: number;
  /**
   * The send buffer of a socket that asks for none; 0 keeps the system's default. That of macOS has 9216 bytes, and a longer
   * datagram is refused (XNU: `sosendcheck`).
   */
  readonly defaultSendBufferLength: number;

  /** IP_MTU and its IPv6 equivalent; 0 when the system does not tell. */
  readonly ipMtu: number;
  readonly ipv6Mtu: number;
  readonly ipMulticastInterface: number;
  readonly ipTypeOfService: number;
  readonly ipv6TrafficClass: number;
  readonly ipMulticastTtl: number;
  readonly ipMulticastLoop: number;
  readonly ipAddMembership: number;
  readonly ipDropMembership: number;
  /** IP_MULTICAST_ALL and its IPv6 equivalent; 0 when a socket never receives from groups that only others joined. */
  readonly ipMulticastAll: number;
  readonly ipv6MulticastAll: number;
  readonly ipv6MulticastInterface: number;
  readonly ipv6MulticastHops: number;
  readonly ipv6MulticastLoop: number;
  readonly ipv6JoinGroup: number;
  readonly ipv6LeaveGroup: number;
  readonly ipv6Only: number;

  readonly interfaceSupportsMulticast: number;
}
