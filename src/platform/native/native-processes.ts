import type { Processes } from '../mod.ts';
import { execFileSync, readFileSync } from './originals.ts';
import { isWindows } from './system.ts';
import { bootTime } from './windows/start-times.ts';

const LARGEST_PID = 0x7fff_ffff;

export class NativeProcesses implements Processes {
  readonly pid = process.pid;
  private knownBootId: string | undefined;

  get bootId(): string {
    this.knownBootId ??= isWindows ? bootTime() : readBootId();
    return this.knownBootId;
  }

  /** Whether the process exists. A process of another user counts as alive, although it cannot be signalled. */
  isAlive(pid: number): boolean {
    if (!Number.isInteger(pid) || pid <= 0 || pid > LARGEST_PID) {
      return false;
    }
    try {
      return process.kill(pid, 0);
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === 'EPERM';
    }
  }
}

function readBootId(): string {
  try {
    const text =
      process.platform === 'darwin'
        ? execFileSync('/usr/sbin/sysctl', ['-n', 'kern.bootsessionuuid'], { encoding: 'utf8' })
        : readFileSync('/proc/sys/kernel/random/boot_id', 'utf8');
    return text.trim();
  } catch {
    return '';
  }
}
