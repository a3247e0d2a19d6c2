/** The benchmark controls a program with lines of `name=value ...`, and gets a RESULT line for each. */
import { createInterface } from 'node:readline';
import type { Child } from '../../interop/child.ts';
import type { Options } from '../../interop/stage.ts';
import { type Measure, measureOf } from '../measurement.ts';
import { wordsOf } from '../program.ts';
import { AGENT_POLLS, cycles, DUTY_CYCLES, FUNCTION_CALLS } from './cycles.ts';
import type { Phase } from './phase.ts';

const requestCounts = new WeakMap<Child, number>();

export async function request(child: Child, options: Options): Promise<Measure> {
  const index = requestCounts.get(child) ?? 0;
  requestCounts.set(child, index + 1);
  child.type(`${wordsOf(options).join(' ')}\n`);
  return measureOf(await child.nthLine(/^RESULT/, index));
}

/** Prints READY, and answers `kind=cycles` and, in a client, phases. Resolves when the input ends. */
export async function answerRequests(run?: (phase: Phase) => Promise<Measure>): Promise<void> {
  console.log('READY');
  for await (const line of createInterface({ input: process.stdin })) {
    const kind = /kind=(\w+)/.exec(line)![1];
    const result =
      kind === 'cycles'
        ? {
            'duty-cycles': Atomics.load(cycles, DUTY_CYCLES),
            'agent-polls': Atomics.load(cycles, AGENT_POLLS),
            'function-calls': cycles.subarray(FUNCTION_CALLS).reduce((a, b) => a + b),
          }
        : await run!({ ...measureOf(`PHASE ${line}`), kind } as Phase);
    console.log(['RESULT', ...wordsOf(result)].join(' '));
  }
}
