/**
 * Starts members on this machine, each in a process of its own: all of members.ts, or the first ones, as in
 * `node build/start.js 1`. Where each has its own machine, run server.js there.
 */
import { fork } from 'node:child_process';
import { members } from './members.js';
import { stopWithNpm } from './stop-with-npm.js';

stopWithNpm();

const started = members.slice(0, Number(process.argv[2] ?? members.length));
const processes = started.map((_, member) =>
  fork(new URL('./server.js', import.meta.url), [String(member)], { env: { ...process.env, MEMBERS: started.join() } }),
);
for (const each of processes) {
  each.on('exit', (code) => {
    if (code) process.exitCode = code;
  });
}
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.on(signal, () => {
    for (const each of processes) each.kill(signal);
  });
}
