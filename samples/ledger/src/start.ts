/**
 * Starts members on this machine, each in a process of its own: all of members.ts, or the first ones, as in
 * `node src/start.ts 1`. Where each has its own machine, run server.ts there.
 */
import { fork } from 'node:child_process';
import { isatty } from 'node:tty';
import { members } from './members.ts';
import { stopWithNpm } from './stop-with-npm.ts';

stopWithNpm();

const started = members.slice(0, Number(process.argv[2] ?? members.length));
const processes = started.map((_, member) =>
  fork(new URL('./server.ts', import.meta.url), [String(member)], { env: { ...process.env, MEMBERS: started.join() } }),
);
for (const each of processes) {
  each.on('exit', (code) => {
    if (code) process.exitCode = code;
  });
}
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.on(signal, () => {
    // A terminal sends Ctrl-C to all processes itself. On Windows, `kill` would end them before they have shut down.
    const delayMs = signal === 'SIGINT' && isatty(0) ? 10_000 : 0;
    for (const each of processes) setTimeout(() => each.kill(signal), delayMs).unref();
  });
}
