import { readFileSync, writeSync } from 'node:fs';
import type { TestEvent } from 'node:test/reporters';
import { inspect } from 'node:util';

/** The name of the empty test that separates the files of a process. */
export const NEXT_FILE = '(next file)';

/** What a test process tells the runner, as lines of JSON on file descriptor 3. */
export interface Report {
  readonly kind: 'start' | 'pass' | 'fail' | 'skipped' | 'next-file' | 'end';
  readonly text: string;
  /** The processor time so far, in seconds. Only the last report of each file has it. */
  readonly cpu?: number;
}

/** Writes synchronously, because a simulation may not return to the event loop for minutes. */
export function send(kind: Report['kind'], text = ''): void {
  const cpu = kind === 'next-file' || kind === 'end' ? cpuSeconds() : undefined;
  writeSync(3, `${JSON.stringify({ kind, text, cpu })}\n`);
}

/** Linux also tells the time of the children that have ended, in hundredths of a second. */
function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  const stat = process.platform === 'linux' ? readFileSync('/proc/self/stat', 'utf8') : '';
  const [childUser = 0, childSystem = 0] = stat.slice(stat.lastIndexOf(')')).split(' ').slice(14, 16).map(Number);
  return (user + system) / 1e6 + (childUser + childSystem) / 100;
}

/** A reporter for `node:test` that sends the results to the runner, and prints only diagnostics. */
export default async function* report(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const titles: string[] = [];
  for await (const { type, data } of events) {
    if (type === 'test:diagnostic') {
      yield `${data.message}\n`;
    } else if (type === 'test:start') {
      titles[data.nesting] = data.name;
    } else if (type === 'test:fail') {
      const error: Error & { failureType?: string } = data.details.error;
      if (error.failureType !== 'subtestsFailed') {
        send(
          'fail',
          `${[...titles.slice(0, data.nesting), data.name].join(' > ')}\n${inspect(error.cause ?? error, { depth: 5 })}`,
        );
      }
    } else if (type === 'test:pass' && data.skip) {
      send('skipped', data.skip === true ? data.name : `${data.name} (${data.skip})`);
    } else if (type === 'test:pass' && data.details.type !== 'suite') {
      send(data.name === NEXT_FILE ? 'next-file' : 'pass');
    }
  }
  send('end');
}
