/**
 * Measures the time from saving a file under `aeron dev` until the gateway answers with the new code, for a service that imports zod.
 *
 *     node build/test/bench/reload-main.js [saves] [members]
 */
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ROOT } from '../../scripts/run.ts';
import { SourceProject } from '../dev/source-project.ts';
import { Child } from '../interop/child.ts';
import { ownPorts } from '../ports.ts';

const [saves = 20, members = 3] = process.argv.slice(2).map(Number);
const sourceWith = (fee: number) => `import { defineService } from 'aeron-ts/kit';
import { z } from 'zod';
export const shop = defineService({
  name: 'shop',
  state: () => ({ orders: Array.from({ length: 1000 }, (_, id) => ({ id })) }),
  commands: { fee: { input: z.undefined(), handle: () => ${fee} } },
});`;

using project = new SourceProject({ 'src/shop.ts': sourceWith(0) });
const words = `dev --members ${members} --port ${ownPorts()} --listen 0 --console 0`.split(' ');
const dev = new Child(
  'aeron dev',
  process.execPath,
  [join(ROOT, 'build/dist/aeron.js'), ...words],
  {},
  project.directory,
);
const url = /http:\S+/.exec(await dev.line(/Gateway/))![0];
const timesMs: number[] = [];
for (let fee = 1; fee <= saves; fee++) {
  const beginMs = performance.now();
  project.write('src/shop.ts', sourceWith(fee));
  while ((await (await fetch(`${url}/fee`, { method: 'POST' })).json()) !== fee) {
    if (dev.output.includes('Not deployed')) {
      throw new Error(dev.output);
    }
    await delay(10);
  }
  timesMs.push(Math.round(performance.now() - beginMs));
  await dev.nthLine(/Deployed/, fee - 1);
}
await dev.kill('SIGTERM');
timesMs.sort((a, b) => a - b);
console.log(`${saves} saves on ${members} members: median ${timesMs[saves >> 1]} ms, max ${timesMs.at(-1)} ms`);
