/** Starts all members on this machine, each in a process of its own. Where each has its own machine, run server.ts there. */
import { fork } from 'node:child_process';
import { isatty } from 'node:tty';
import { requireJava } from './java-member.ts';
import { flags, members } from './settings.ts';
import { stopWithNpm } from './stop-with-npm.ts';

stopWithNpm();

if (flags.java) requireJava();
const server = new URL('./server.ts', import.meta.url);
const processes = members.map((_, id) => fork(server, [String(id), ...process.argv.slice(2)]));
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
