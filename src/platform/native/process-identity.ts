import { execFileSync, readFileSync, readlinkSync } from './originals.ts';
import { isWindows } from './system.ts';
import { processStartTime } from './windows/start-times.ts';

/** Identifies a process uniquely, even if its pid is reused later. */
export interface ProcessIdentity {
  readonly pid: number;
  /** The boot of the machine and the container, within which a pid is valid. */
  readonly place: string;
  readonly startedAt: string;
}

/** Indexes of fields in /proc/<pid>/stat, starting with the field after the name. */
const STATE = 0;
const START = 19;

/** Returns the identity of a process; undefined if there is none, or if it is a zombie. */
export function processIdentity(pid: number, bootId: string): ProcessIdentity | undefined {
  try {
    if (isWindows) {
      const startedAt = processStartTime(pid);
      return startedAt === undefined ? undefined : { pid, place: bootId, startedAt };
    }
    if (process.platform !== 'linux') {
      const [, state, startedAt] = /^(\S+)\s+(.+)/.exec(stateByPs(pid)) ?? [];
      return startedAt === undefined || state!.startsWith('Z') ? undefined : { pid, place: bootId, startedAt };
    }
    // The fields follow the name of the program, which is in parentheses and may contain any character.
    const status = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = status.slice(status.lastIndexOf(')') + 2).split(' ');
    const isDead = fields[STATE] === 'Z' || fields[STATE] === 'X';
    return isDead
      ? undefined
      : { pid, place: `${bootId} ${readlinkSync('/proc/self/ns/pid')}`, startedAt: fields[START]! };
  } catch {
    return undefined;
  }
}

/** The text depends on the zone and the locale. With those of the caller, a running owner would look like another process. */
function stateByPs(pid: number): string {
  const words = ['-o', 'state=', '-o', 'lstart=', '-p', String(pid)];
  return execFileSync('/bin/ps', words, { encoding: 'utf8', env: { TZ: 'UTC', LC_ALL: 'C' }, stdio: 'pipe' }).trim();
}
