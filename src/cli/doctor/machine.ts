import { execFileSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { probeSocketBuffers, type SystemSocketBuffers } from '../../driver/internal.ts';
import type { Platform } from '../../platform/mod.ts';
import { hasUnixTools } from '../../platform/traits/mod.ts';
import { findMemoryLimit, MEMORY_LIMIT_VARIABLE } from '../../threads/mod.ts';

const CLOCK_SOURCES = '/sys/devices/system/clocksource/clocksource0';
const IP_SETTINGS = '/proc/sys/net/ipv4';
const CLOCK_SAMPLES = 20;
const READS_PER_SAMPLE = 100;

export interface MachineFacts {
  readonly system: 'linux' | 'darwin' | 'other';
  readonly isContainer: boolean;
  /** The number of threads that can run concurrently. */
  readonly cores: number;
  /** The memory limit for the processes of this container or service, in bytes; undefined without a limit. */
  readonly memoryLimit: number | undefined;
  /** The maximum number of open files for a process that is started here. */
  readonly maxOpenFiles: number;
  /** The time to read the clock, in nanoseconds. */
  readonly clockReadNs: number;
  /** The clock source, and the alternatives that the kernel supports; undefined if the system does not provide this. */
  readonly clockSource: { readonly current: string; readonly available: readonly string[] } | undefined;
  readonly socketBuffers: SystemSocketBuffers;
  /** The ephemeral port range, and exceptions such as '9000,9010-9019'; only on Linux. */
  readonly temporaryPorts: { readonly first: number; readonly last: number; readonly reserved: string } | undefined;
}

export function readMachine(platform: Platform): MachineFacts {
  const { environment, files, name } = platform;
  const current = readText(platform, `${CLOCK_SOURCES}/current_clocksource`);
  const available = readText(platform, `${CLOCK_SOURCES}/available_clocksource`);
  const [first, last] = (readText(platform, `${IP_SETTINGS}/ip_local_port_range`) ?? '').split(/\s+/).map(Number);
  return {
    system: !hasUnixTools() ? 'other' : name.startsWith('darwin') ? 'darwin' : 'linux',
    isContainer:
      environment.get('KUBERNETES_SERVICE_HOST') !== undefined ||
      ['/.dockerenv', '/run/.containerenv'].some((path) => files.exists(path)),
    cores: availableParallelism(),
    memoryLimit: findMemoryLimit(environment.get(MEMORY_LIMIT_VARIABLE) ?? '', (path) => readText(platform, path), 0),
    maxOpenFiles:
      (hasUnixTools() && Number(execFileSync('/bin/sh', ['-c', 'ulimit -n'], { encoding: 'utf8' }))) || Infinity,
    clockReadNs: measureClock(platform),
    clockSource: current === undefined ? undefined : { current, available: available?.split(' ') ?? [] },
    socketBuffers: probeSocketBuffers(platform),
    temporaryPorts:
      last === undefined
        ? undefined
        : { first: first!, last, reserved: readText(platform, `${IP_SETTINGS}/ip_local_reserved_ports`) ?? '' },
  };
}

/** Returns the trimmed text of a file; undefined if it cannot be read. */
export function readText({ files }: Platform, path: string): string | undefined {
  try {
    return new TextDecoder().decode(files.readWhole(path)).trim();
  } catch {
    return undefined;
  }
}

/** Returns the fastest of several samples, because other programs may interrupt some of them. */
function measureClock({ clock }: Platform): number {
  let fastestNs = Infinity;
  for (let sample = 0; sample < CLOCK_SAMPLES; sample++) {
    const beginNs = clock.nanoTime();
    for (let read = 1; read < READS_PER_SAMPLE; read++) {
      clock.nanoTime();
    }
    fastestNs = Math.min(fastestNs, (clock.nanoTime() - beginNs) / READS_PER_SAMPLE);
  }
  return Math.round(fastestNs);
}
