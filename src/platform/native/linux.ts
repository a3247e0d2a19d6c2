import type { SystemInterface } from './system-interface.ts';

/** Linux on x64 and arm64, glibc and musl. */
export const linux: SystemInterface = {
  errnoLocation: '__errno_location',
  hostIsDown: 112,
  hasBatchCalls: true,
  hasBackgroundSync: true,

  setTimerSlackOption: 29,
  schedulerCalls: process.arch === 'arm64' ? { get: 275, set: 274 } : { get: 315, set: 314 },

  mapShared: 0x1,
  mapAnonymous: 0x20,
  syncSynchronously: 0x4,
  isMappedSyncFull: true,
  pageSizeName: 30,
  populateWrite: 23,

  familyIpv6: 10,
  addressHasLength: false,
  scopeInsideAddress: false,
  socketCloseOnExec: 0x80000,
  doNotWait: 0x40,
  socketNonBlocking: 0,

  udpLevel: 17,
  udpSegment: 103,
  udpGro: 104,

  socketLevel: 1,
  reuseAddress: 2,
  reusePortForMulticast: 0,
  sendBuffer: 7,
  receiveBuffer: 8,
  bufferLengthFactor: 2,
  defaultSendBufferLength: 0,

  ipMtu: 14,
  ipv6Mtu: 24,
  ipMulticastInterface: 32,
  ipTypeOfService: 1,
  ipv6TrafficClass: 67,
  ipMulticastTtl: 33,
  ipMulticastLoop: 34,
  ipAddMembership: 35,
  ipDropMembership: 36,
  ipMulticastAll: 49,
  ipv6MulticastAll: 29,
  ipv6MulticastInterface: 17,
  ipv6MulticastHops: 18,
  ipv6MulticastLoop: 19,
  ipv6JoinGroup: 20,
  ipv6LeaveGroup: 21,
  ipv6Only: 26,

  interfaceSupportsMulticast: 0x1000,
};
