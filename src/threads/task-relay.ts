/** The main module of a `TaskProcess`. It runs the tasks in a thread, and passes messages on in both directions. */
import { writeFile } from 'node:fs';
import { Worker } from 'node:worker_threads';

/** The last message of a thread that has ended by itself. */
export interface ThreadFailure {
  readonly failure: string;
  readonly code?: string | undefined;
}

// When Linux runs out of memory, it ends this process before a member. Elsewhere, the file does not exist.
writeFile('/proc/self/oom_score_adj', '1000', { flag: 'r+' }, () => {});

const worker = new Worker(new URL(process.argv[2]!));
const say = (message: unknown) => process.send!(message, undefined, {}, () => {});
worker.on('message', say);
worker.once('error', (error: NodeJS.ErrnoException) =>
  say({ failure: `the thread of the replay has failed: ${error?.message}`, code: error?.code } satisfies ThreadFailure),
);
worker.once('exit', () => say({ failure: 'the service has called process.exit()' } satisfies ThreadFailure));
process.on('message', (message) => worker.postMessage(message));
// process.exit() would terminate the thread, which aborts with a stack trace if that is just loading the FFI library.
process.once('disconnect', () => process.kill(process.pid, 'SIGKILL'));
