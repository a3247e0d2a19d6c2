/** Starts the production programs on this machine: the members of members.ts, the web server and a worker. */
import { execSync, fork } from 'node:child_process';
import { existsSync } from 'node:fs';
import { isatty } from 'node:tty';
import { keyOf, members } from './members.ts';
import { stopWithNpm } from './stop-with-npm.ts';

stopWithNpm();

if (!existsSync('credentials')) execSync('aeron credentials init');
for (const role of ['gateway', 'worker']) {
  if (!existsSync(keyOf(role))) execSync(`aeron credentials create ${role} --role ${role}`);
}

const env = { GATEWAY_URL: `http://127.0.0.1:${process.env['PORT'] ?? 8080}`, ...process.env };
const start = (program: string, ...words: string[]) => fork(new URL(program, import.meta.url), words, { env });
const processes = [...members.map((_, id) => start('server.ts', `${id}`)), start('web-server.ts'), start('worker.ts')];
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
