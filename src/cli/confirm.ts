import { createInterface } from 'node:readline/promises';
import { UsageError } from './arguments.ts';

/** Asks a question on the terminal. @throws UsageError with `withoutTerminal` if there is none */
export async function confirmed(question: string, withoutTerminal: string, signal?: AbortSignal): Promise<boolean> {
  return /^y(es)?$/i.test(await answerTo(`${question} [y/N] `, withoutTerminal, signal));
}

export async function answerTo(prompt: string, withoutTerminal: string, signal?: AbortSignal): Promise<string> {
  if (!process.stdin.isTTY) {
    throw new UsageError(withoutTerminal);
  }
  process.stderr.write(prompt);
  const lines = createInterface({ input: process.stdin, signal });
  const { value = '' } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return value.trim();
}
