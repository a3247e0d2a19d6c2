import { MIB, resolveOptions } from '../../../src/agrona/internal.ts';
import type { Facts } from '../../../src/cli/doctor/facts.ts';
import { createConsensusModuleContext } from '../../../src/cluster/consensus/mod.ts';
import { DRIVER_OPTIONS } from '../../../src/driver/internal.ts';
import { SocketAddress } from '../../../src/platform/mod.ts';
import { nativePlatform } from '../../../src/platform/native/mod.ts';

const GIB = 1024 * MIB;

/** The facts of a healthy machine, on which a member of a cluster is about to be started with the default options. */
export const HEALTHY: Facts = {
  machine: {
    system: 'linux',
    isContainer: false,
    cores: 4,
    memoryLimit: undefined,
    maxOpenFiles: 1024,
    clockReadNs: 50,
    clockSource: { current: 'tsc', available: ['tsc', 'hpet'] },
    socketBuffers: {
      osDefaultSocketSndbufLength: 212_992,
      osMaxSocketSndbufLength: 212_992,
      osDefaultSocketRcvbufLength: 212_992,
      osMaxSocketRcvbufLength: 212_992,
    },
    temporaryPorts: { first: 32_768, last: 60_999, reserved: '' },
  },
  options: {
    driver: resolveOptions(DRIVER_OPTIONS),
    archive: undefined,
    consensusModule: newModule(),
    refusals: [],
    warnings: [],
    busyThreads: [],
  },
  addresses: {
    hosts: [
      { host: 'host0', isOwn: true, address: SocketAddress.of('10.0.0.1', 0), lookUpMs: 2 },
      { host: 'host1', isOwn: false, address: SocketAddress.of('10.0.0.2', 0), lookUpMs: 2 },
    ],
    endpoints: [{ endpoint: 'host0:9002', port: 9002, refusal: undefined }],
    paths: [{ host: 'host1', family: 4, datagramLength: 1408, mtu: 1500 }],
  },
  running: {
    observation: { host: 'host0', timeMs: 0, drivers: [], archives: [], members: [], problems: [] },
    processes: [],
    unseen: [],
    lossySockets: [],
  },
  space: {
    forLaunch: { directory: '/dev/shm/aeron', totalLength: 8 * GIB, freeLength: 8 * GIB, isInMemory: true },
    logs: [],
    remains: [],
  },
};

export function newModule(options: { readonly leaderHeartbeatTimeoutNs?: string } = {}) {
  return createConsensusModuleContext(
    {
      platform: nativePlatform(),
      clusterMembers: '0,host0:9002,host0:9003,host0:9004,host0:9005,host0:9001',
      ingressChannel: 'aeron:udp',
      replicationChannel: 'aeron:udp?endpoint=host0:0',
      ...options,
    },
    {},
  );
}
