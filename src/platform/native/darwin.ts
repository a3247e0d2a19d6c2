import type { SystemInterface } from './system-interface.ts';

/** macOS on x64 and arm64. */
export const darwin: SystemInterface = {
  errnoLocation: '__error',
  hostIsDown: 64,
  hasBatchCalls: false,
  hasBackgroundSync: false,

  setTimerSlackOption: 0,
  schedulerCalls: undefined,

  mapShared: 0x1,
  mapAnonymous: 0x1000,
  syncSynchronously: 0x10,
  isMappedSyncFull: false,
  pageSizeName: 29,
  populateWrite: 0,

  familyIpv6: 30,
  addressHasLength: true,
  scopeInsideAddress: true,
  socketCloseOnExec: 0,
  doNotWait: 0x80,
  socketNonBlocking: 0x4,

  udpLevel: 17,
  udpSegment: 0,
  udpGro: 0,

  socketLevel: 0xffff,
  reuseAddress: 0x4,
  reusePortForMulticast: 0x200,
  sendBuffer: 0x1001,
  receiveBuffer: 0x1002,
  bufferLengthFactor: 1,
  defaultSendBufferLength: 128 * 1024,

  ipMtu: 0,
  ipv6Mtu: 0,
  ipMulticastInterface: 9,
  ipTypeOfService: 3,
  ipv6TrafficClass: 36,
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

  interfaceSupportsMulticast: 0x8000,
};
