import { AeronError } from '../../src/agrona/mod.ts';
import { type Report, serveTasks } from '../../src/threads/mod.ts';

export const tasks = {
  double(value: number, report: Report<string>) {
    report(() => `doubling ${value}`);
    return 2 * value;
  },
  refuse() {
    throw new AeronError('CONFIGURATION', 'wrong');
  },
  die: (signal: string) => new Promise(() => process.kill(process.pid, signal)),
  wait: () => new Promise(() => {}),
};

serveTasks(tasks);
