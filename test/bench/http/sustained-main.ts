/*
 * Sustained commands of one `httpClient` at default limits: the rate, and the CPU time and memory of member, gateway and client.
 * It fails if any request is refused, or if a command is not applied exactly once. Linux only.
 *
 * Requests use `lightFetch`, because the global `fetch` would take most of the CPU time.
 *
 *     npm run bundle && node build/test/bench/http/sustained-main.js [commands=2000000] [window=128] [fetch=global]
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { httpClient } from '../../../src/kit/remote/mod.ts';
import { Place } from '../../robustness/place.ts';
import { cpuTimeNs } from '../cpu-time.ts';
import { options } from '../program.ts';
import { lightFetch } from './light-fetch.ts';
import { startProcesses } from './processes.ts';
import type { tally } from './tally.ts';

const REPORTS = 20;
const step = Math.ceil(Number(options['commands'] ?? 2_000_000) / REPORTS);
const place = new Place();
try {
  await measure();
} finally {
  await place.clear();
}

async function measure(): Promise<void> {
  const { member, servers } = await startProcesses(place, ['gateway']);
  const pids = [member.pid, servers[0]!.child.pid, process.pid];
  const send = options['fetch'] === 'global' ? fetch : lightFetch(servers[0]!.url);
  let requests = 0;
  let commands = 0;
  const client = httpClient<typeof tally>(servers[0]!.url, {
    fetch(url, init) {
      requests++;
      return send(url, init);
    },
  });
  console.log('| commands | retries | per second | CPU µs each: member · gateway · client | private MB: the same |');
  console.log('|---|---|---|---|---|');
  for (let end = step; end <= step * REPORTS; end += step) {
    const startMs = performance.now();
    const before = pids.map((pid) => cpuTimeNs([pid]));
    const work = async () => {
      while (commands < end) {
        commands++;
        await client.add({ amount: 1 });
      }
    };
    await Promise.all(Array.from({ length: Number(options['window'] ?? 128) }, work));
    const rate = Math.round((1000 * step) / (performance.now() - startMs));
    const cpu = pids.map((pid, i) => Math.round((cpuTimeNs([pid]) - before[i]!) / 1000 / step)).join(' · ');
    console.log(`| ${commands} | ${requests - commands} | ${rate} | ${cpu} | ${pids.map(privateMb).join(' · ')} |`);
  }
  assert.equal(await client.total(), commands, 'the total differs from the number of commands');
  console.log('Each command was applied once.');
  assert.equal(requests, commands + 1, 'requests were refused or lost');
}

/** The resident memory without mapped files, such as log buffers. */
function privateMb(pid: number): number {
  return Math.round(Number(/RssAnon:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]) * 0.001024);
}
