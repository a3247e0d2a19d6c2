import type { Doorbell, Memory, Platform } from '../mod.ts';
import { hasSyncEnded, longestSleepNs } from './background-sync.ts';
import { libc } from './libc.ts';
import { NativeClock } from './native-clock.ts';
import { NativeCryptography } from './native-cryptography.ts';
import { findDoorbell } from './native-doorbell.ts';
import { NativeEnvironment } from './native-environment.ts';
import { NativeFileSystem } from './native-file-system.ts';
import { NativeMemory } from './native-memory.ts';
import { NativeNetwork } from './native-network.ts';
import { NativeProcesses } from './native-processes.ts';
import { NativeRandomSource } from './native-random-source.ts';
import { NativeScheduler } from './native-scheduler.ts';
import { assertSystemIsSupported, isWindows, system } from './system.ts';
import { Timespec } from './timespec.ts';
import { WindowsFileSystem } from './windows/windows-file-system.ts';

export class NativePlatform implements Platform {
  readonly name = `${process.platform}-${process.arch}`;
  readonly nodeVersion = process.versions.node;
  readonly clock = new NativeClock();
  readonly files: NativeFileSystem = isWindows ? new WindowsFileSystem() : new NativeFileSystem();
  readonly network: NativeNetwork;
  readonly processes = new NativeProcesses();
  readonly random = new NativeRandomSource();
  readonly environment = new NativeEnvironment();
  readonly scheduler = new NativeScheduler();
  readonly cryptography = new NativeCryptography();
  private parkTime: Timespec | undefined;

  /**
   * @param hasBatchCalls false to avoid sendmmsg, recvmmsg and ppoll, as on systems that do not have them
   * @throws AeronError NO_NATIVE_PLATFORM on systems other than Linux, macOS and Windows, and on processors other than x64 and
   * arm64
   */
  constructor(hasBatchCalls = system.hasBatchCalls) {
    assertSystemIsSupported();
    this.network = new NativeNetwork(hasBatchCalls);
  }

  allocate(length: number): Memory {
    return new NativeMemory(length);
  }

  park(durationNs: number): void {
    if (durationNs > 0) {
      this.parkTime ??= new Timespec();
      for (let leftNs = durationNs; leftNs > 0 && !hasSyncEnded();) {
        const sleepNs = Math.min(leftNs, longestSleepNs());
        this.parkTime.set(sleepNs);
        libc().nanosleep(this.parkTime.address, 0);
        leftNs -= sleepNs;
      }
    } else {
      libc().sched_yield();
    }
  }

  doorbell(aeronDirectoryName: string): Doorbell | undefined {
    return findDoorbell(aeronDirectoryName);
  }
}
