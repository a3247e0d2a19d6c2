import type { Facts, Finding } from './facts.ts';

/** The minimum limit of open files. A member uses about fifty, and more for each recording, replay and socket. */
const MIN_OPEN_FILES = 256;
/** The time above which reading the clock is slow. Without a system call, it takes a tenth of this. */
const SLOW_CLOCK_NS = 500;

export function checkOpenFiles({ machine: { maxOpenFiles } }: Facts): Finding[] {
  if (maxOpenFiles >= MIN_OPEN_FILES) {
    return [];
  }
  const what = `a process may have ${maxOpenFiles} files open, and a member of a cluster may need more`;
  return [{ severity: 'warning', what, advice: 'ulimit -n 65536' }];
}

export function checkClock({ machine: { clockReadNs, clockSource } }: Facts): Finding[] {
  if (clockReadNs < SLOW_CLOCK_NS) {
    return [];
  }
  const source = clockSource === undefined ? '' : ` from the clock source ${clockSource.current}`;
  const isTscAvailable = clockSource?.available.includes('tsc') && clockSource.current !== 'tsc';
  return [
    {
      severity: clockSource?.current === 'tsc' ? 'note' : 'warning',
      what: `reading the time${source} takes ${clockReadNs} ns, and each duty cycle does it several times`,
      advice: isTscAvailable
        ? 'echo tsc | sudo tee /sys/devices/system/clocksource/clocksource0/current_clocksource'
        : 'sudo dmesg | grep -i -e clocksource -e tsc   # says why the kernel uses no faster one',
    },
  ];
}
