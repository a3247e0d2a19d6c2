import { createInterface } from 'node:readline';
import type { Child } from '../interop/child.ts';
import { PATIENCE_MS } from './site.ts';

let lastId = 0;

/** Runs a function that `child` has passed to `answerRequests`. */
export async function request<Result>(child: Child, name: string): Promise<Result> {
  const prefix = `DONE ${++lastId} `;
  child.type(`${lastId} ${name}\n`);
  const line = await child.line(new RegExp(`^${prefix}`), 2 * PATIENCE_MS);
  return JSON.parse(line.slice(prefix.length));
}

/** Answers the requests on standard input, concurrently. Exits when it closes or a request fails. */
export async function answerRequests(functions: Record<string, () => unknown>): Promise<never> {
  for await (const line of createInterface(process.stdin)) {
    const [id, name] = line.split(' ');
    void Promise.resolve(functions[name!]!()).then((result) =>
      console.log(`DONE ${id} ${JSON.stringify(result ?? null)}`),
    );
  }
  process.exit();
}
