/*
 * The gateway beside a plain node:http server that makes the same call, in alternating rounds of wrk with 64 connections.
 *
 *     npm run bundle && node build/test/bench/http/throughput-main.js [rounds=5] [seconds=3] [warmUp=8]
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { Place } from '../../robustness/place.ts';
import { cpuTimeNs } from '../cpu-time.ts';
import { options } from '../program.ts';
import { type Server, startProcesses } from './processes.ts';

const KINDS = ['gateway', 'plain'] as const;
const REQUEST = `wrk.method = 'POST'; wrk.body = '{"amount":1}'; wrk.headers['Content-Type'] = 'application/json'`;

const { rounds = '5', seconds = '3', warmUp = '8' } = options;
const place = new Place();
const script = `${place.directory()}.lua`;
try {
  writeFileSync(script, REQUEST);
  const { servers } = await startProcesses(place, KINDS);
  for (const server of servers) {
    await load(server, warmUp);
  }
  console.log('| gateway per second | plain per second | ratio | gateway CPU µs each | plain CPU µs each |');
  console.log('|---|---|---|---|---|');
  const ratios = [];
  for (let round = 0; round < Number(rounds); round++) {
    const gateway = await load(servers[0]!, seconds);
    const plain = await load(servers[1]!, seconds);
    const ratio = gateway.rate / plain.rate;
    ratios.push(ratio);
    console.log(`| ${gateway.rate} | ${plain.rate} | ${ratio.toFixed(2)} | ${gateway.cpuUs} | ${plain.cpuUs} |`);
  }
  console.log(`Median ratio: ${ratios.sort((a, b) => a - b)[ratios.length >> 1]!.toFixed(2)}`);
} finally {
  await place.clear();
}

async function load({ child, url }: Server, duration: string): Promise<{ rate: number; cpuUs: number }> {
  const beforeNs = cpuTimeNs([child.pid]);
  const args = ['-t1', '-c64', `-d${duration}s`, '--timeout=30s', '-s', script, `${url}/add`];
  const { stdout } = await promisify(execFile)('wrk', args);
  assert.doesNotMatch(stdout, /Non-2xx|Socket errors/);
  return {
    rate: Math.round(Number(/Requests\/sec:\s*(\S+)/.exec(stdout)![1])),
    cpuUs: Math.round((cpuTimeNs([child.pid]) - beforeNs) / 1000 / Number(/(\d+) requests in/.exec(stdout)![1])),
  };
}
