import type { Platform } from './platform.ts';

/** Returns a copy of the platform with some members replaced by `changes`, such as the clock. */
export function derivedPlatform(platform: Platform, changes: Partial<Platform>): Platform {
  return {
    name: platform.name,
    nodeVersion: platform.nodeVersion,
    clock: platform.clock,
    files: platform.files,
    network: platform.network,
    processes: platform.processes,
    random: platform.random,
    environment: platform.environment,
    scheduler: platform.scheduler,
    cryptography: platform.cryptography,
    standIn: platform.standIn,
    serviceLog: platform.serviceLog,
    workHints: platform.workHints,
    allocate: (length) => platform.allocate(length),
    park: (durationNs) => platform.park(durationNs),
    doorbell: (aeronDirectoryName) => platform.doorbell(aeronDirectoryName),
    ...changes,
  };
}
