import { createInterface } from 'node:readline';
import { type Measure, measureOf } from '../measurement.ts';
import { wordsOf } from '../program.ts';

/** Prints READY, and answers each `request` with the handler that its `kind` names. Exits when the input ends. */
export async function answer(
  handlers: Readonly<Record<string, (request: Measure) => Promise<Measure>>>,
): Promise<never> {
  console.log('READY');
  for await (const line of createInterface({ input: process.stdin })) {
    const result = await handlers[/kind=(\w+)/.exec(line)![1]!]!(measureOf(`REQUEST ${line}`));
    console.log(['RESULT', ...wordsOf(result)].join(' '));
  }
  process.exit();
}
