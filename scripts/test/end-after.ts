import { Worker } from 'node:worker_threads';

/**
 * Ends this process after `limitMs` and prints `words`, unless the process ends before. The event loop does it if it
 * can, so that exit handlers run and end the child processes; a thread that blocks the event loop is killed `graceMs`
 * later.
 */
export function endAfter(limitMs: number, graceMs: number, words: string): void {
  setTimeout(() => {
    console.error(words);
    process.exit(1);
  }, limitMs).unref();
  const program = `
    setTimeout(() => {
      require('node:fs').writeSync(2, ${JSON.stringify(`${words}, and blocks the event loop\n`)});
      process.kill(process.pid, 'SIGKILL');
    }, ${limitMs + graceMs});`;
  new Worker(program, { eval: true, execArgv: [] }).unref();
}
