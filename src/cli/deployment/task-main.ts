/* `TASK_COMMAND`: runs one step of a deployment beside the members. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import type { TaskOutcome, TaskRequest } from '../../deployment/mod.ts';
import { exitProcess } from '../../threads/mod.ts';

const EXIT_MS = 5000;
/** These copy the whole state. */
const LARGE: readonly string[] = ['review', 'check'];

const lines = createInterface({ input: process.stdin });
const abandoned = new AbortController();
lines.on('close', () => {
  abandoned.abort();
  setTimeout(() => exitProcess(1), EXIT_MS).unref();
});
process.stdout.on('error', () => lines.close());
const { variables, ...request }: TaskRequest = JSON.parse((await once(lines, 'line'))[0]);
exitProcess(await (variables === undefined ? runHere(request) : runWith(variables, request)));

/** Node.js reads NODE_EXTRA_CA_CERTS only when it starts. */
async function runWith(more: NodeJS.ProcessEnv, task: TaskRequest): Promise<number> {
  const env = { ...process.env, ...more };
  const child = spawn(process.execPath, process.argv.slice(1), { env, stdio: ['pipe', 'inherit', 'inherit'] });
  child.stdin.write(`${JSON.stringify(task)}\n`);
  lines.on('close', () => child.stdin.end());
  return (await once(child, 'exit'))[0] ?? 1;
}

async function runHere({ name, members, input }: TaskRequest): Promise<number> {
  const { OUTCOME, TASKS } = await import('../../deployment/mod.ts');
  const { printComparison } = await import('../output/release-output.ts');
  process.umask(0o077);
  // Only standard output reaches the operator.
  console.error = console.log;
  const context = { members, signal: abandoned.signal, print: console.log, printComparison };
  let outcome: TaskOutcome;
  try {
    using _room = LARGE.includes(name) ? makeRoom() : undefined;
    outcome = { result: await TASKS[name](context, input as never) };
  } catch (error) {
    outcome = { error: (error as Error).message };
  }
  await new Promise((done) => process.stdout.write(`${OUTCOME}${JSON.stringify(outcome)}\n`, done));
  return 0;
}

/** /tmp may be in memory. If that runs out anyway, Linux must end this process instead of a member. */
function makeRoom(): Disposable {
  const folder = resolve('data/temporary');
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  remove();
  mkdirSync(folder);
  process.env['TMPDIR'] = folder;
  try {
    writeFileSync('/proc/self/oom_score_adj', '1000');
  } catch {
    // Some sandboxes mount /proc read-only.
  }
  return { [Symbol.dispose]: remove };
}
