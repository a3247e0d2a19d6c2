import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import type { Child } from '../../interop/child.ts';
import type { Stage } from '../../interop/stage.ts';
import type { Measure } from '../measurement.ts';

const PERF = 'perf';
/** Datagrams that are sent together with UDP_SEGMENT count as one. */
const TOTALS: Readonly<Record<string, string>> = {
  'raw_syscalls:sys_enter': 'system-calls',
  'net:net_dev_queue': 'datagrams-sent',
};
/** Those that are also counted by name. The kernel takes about 50 ms to release each tracepoint, too long for all. */
export const SYSTEM_CALLS: readonly string[] = [
  ...[
    'read',
    'write',
    'pwrite64',
    'fdatasync',
    'fsync',
    'msync',
    'statfs',
    'openat',
    'io_submit',
    'io_getevents',
    'io_uring_enter',
  ],
  ...['sendto', 'sendmsg', 'sendmmsg', 'recvfrom', 'recvmsg', 'recvmmsg'],
  ...['futex', 'poll', 'ppoll', 'epoll_wait', 'epoll_pwait', 'epoll_ctl', 'sched_yield', 'clock_nanosleep'],
  ...['getpid', 'mprotect', 'madvise', 'rt_sigaction', 'rt_sigprocmask'],
];

/** Why `Perf` does not work here; undefined if it does. */
export function findPerfProblem(): string | undefined {
  const { error, status, stderr } = spawnSync(PERF, ['stat', '-e', Object.keys(TOTALS).join(), 'true'], {
    encoding: 'utf8',
  });
  return status === 0 ? undefined : (error?.message ?? stderr.trim().split('\n')[0]);
}

/** Counts system calls and datagrams of all threads of a process. The kernel counts, and never stops the process. */
export class Perf {
  readonly #child: Child;
  readonly #names = new Map(Object.entries(TOTALS));

  constructor(stage: Stage, pid: number) {
    for (const name of SYSTEM_CALLS) {
      if (existsSync(`/sys/kernel/tracing/events/syscalls/sys_enter_${name}`)) {
        this.#names.set(`syscalls:sys_enter_${name}`, name);
      }
    }
    const events = [...this.#names.keys()].join();
    this.#child = stage.program(PERF, PERF, [
      'stat',
      '-x,',
      '--delay=-1',
      '--control=fd:0',
      '-e',
      events,
      '-p',
      `${pid}`,
    ]);
  }

  async attached(): Promise<void> {
    await this.#child.line(/^Events disabled/);
  }

  async start(): Promise<void> {
    this.#child.type('enable\n');
    await this.#child.line(/^Events enabled/);
  }

  async stop(): Promise<void> {
    this.#child.type('disable\n');
    await this.#child.nthLine(/^Events disabled/, 1);
  }

  /** Returns the counts between `start` and `stop`. */
  async detach(): Promise<Measure> {
    await this.#child.kill('SIGINT');
    const counts: Record<string, number> = {};
    for (const [event, name] of this.#names) {
      // A process that never ran is "not counted".
      const line = await this.#child.line(new RegExp(`^(\\d+|<not counted>),,${event},`));
      counts[name] = Number.parseInt(line, 10) || 0;
    }
    return counts;
  }
}
