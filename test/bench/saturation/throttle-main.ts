/** Lets the process `pid` run for 20 of every 100 ms until it exits, like a CPU quota. The turns of the members do not overlap. */
import { holdThread } from '../overload/work.ts';
import { options } from '../program.ts';

const PERIOD_MS: number = 100;
const RUNNING_MS: number = 20;

const pid: number = Number(options['pid']);
const phaseMs: number = (Number(options['member']) * PERIOD_MS) / 3;
try {
  for (;;) {
    process.kill(pid, 'SIGSTOP');
    holdThread(PERIOD_MS - ((Date.now() - phaseMs) % PERIOD_MS));
    process.kill(pid, 'SIGCONT');
    holdThread(RUNNING_MS);
  }
} catch (error) {
  if ((error as NodeJS.ErrnoException).code !== 'ESRCH') {
    throw error;
  }
}
