import type { SystemInterface } from '../system-interface.ts';

/** Windows 10 and later. The socket options are those of Winsock; `windowsLibc` needs no flags for the other calls. */
export const windows: SystemInterface = {
  errnoLocation: '',
  hostIsDown: -10_064,
  hasBatchCalls: false,
  hasBackgroundSync: false,

  setTimerSlackOption: 0,
  schedulerCalls: undefined,

  mapShared: 0,
  mapAnonymous: 0,
  syncSynchronously: 0,
  isMappedSyncFull: true,
  pageSizeName: 0,
  populateWrite: 0,

  familyIpv6: 23,
  addressHasLength: false,
  scopeInsideAddress: false,
  socketCloseOnExec: 0,
  doNotWait: 0,
  socketNonBlocking: 0,

  udpLevel: 17,
  udpSegment: 0,
  udpGro: 0,

  socketLevel: 0xffff,
  reuseAddress: 0x4,
  reusePortForMulticast: 0,
  sendBuffer: 0x1001,
  receiveBuffer: 0x1002,
  bufferLengthFactor: 1,
  defaultSendBufferLength: 128 * 1024,

  ipMtu: 73,
  ipv6Mtu: 72,
  ipMulticastInterface: 9,
  ipTypeOfService: 3,
  ipv6TrafficClass: 39,
  ipMulticastTtl: 10,
  ipMulticastLoop: 11,
  ipAddMembership: 12,
  ipDropMembership: 13,
  ipMulticastAll: 0,
  ipv6MulticastAll: 0,
  ipv6MulticastInterface: 9,
  ipv6MulticastHops: 10,
  ipv6MulticastLoop: 11,
  ipv6JoinGroup: 12,
  ipv6LeaveGroup: 13,
  ipv6Only: 27,

  interfaceSupportsMulticast: 0,
};
