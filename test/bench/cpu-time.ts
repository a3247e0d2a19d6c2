import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

/** The length of a tick in /proc, which is the same on all architectures. */
const TICK_NS = 1e7;

/**
 * The CPU time of running processes in nanoseconds, user and system time together, to a hundredth of a second.
 * @throws Error when one of them has ended
 */
export function cpuTimeNs(pids: readonly number[]): number {
  return pids.map(existsSync('/proc/self/stat') ? fromProc : fromPs).reduce((sum, each) => sum + each, 0);
}

/** The time for which the host of this virtual machine has given its cores to others, in nanoseconds; 0 where that is unknown. */
export function stolenTimeNs(): number {
  return existsSync('/proc/stat') ? Number(readFileSync('/proc/stat', 'utf8').split(/\s+/)[8]) * TICK_NS : 0;
}

function fromProc(pid: number): number {
  // The second field is the name of the program in parentheses, which may contain anything.
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ');
  return (Number(fields[11]) + Number(fields[12])) * TICK_NS;
}

/** macOS has no /proc, and its `ps` prints minutes:seconds.hundredths. */
function fromPs(pid: number): number {
  const { stdout } = spawnSync('ps', ['-o', 'time=', '-p', `${pid}`], { encoding: 'utf8' });
  const [seconds, minutes = 0, hours = 0] = stdout.trim().split(':').reverse().map(Number);
  return ((hours * 60 + minutes) * 60 + seconds!) * 1e9;
}
