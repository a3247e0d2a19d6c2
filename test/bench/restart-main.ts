/*
 * What three idle members and an idle client cost, and how long members with 200,000 rows take from their start to the first answer:
 *
 *     npm run bundle && BENCH_BASELINE=<clone> node build/test/bench/restart-main.js [idle | restart] [seconds to settle]
 */
import assert from 'node:assert/strict';
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { ownPorts } from '../ports.ts';
import { cpuTimeNs } from './cpu-time.ts';
import { DISK, prepareBaseline } from './start-program.ts';

const ROWS = 200_000;
const ROWS_IN_CALL = 10_000;
const IDLE_MS = 5000;
const CALLS = 41;
const PAUSE_MS = 37;

type Figures = Record<string, number>;

/** Three members and a client, each in its own process. */
class Processes {
  members: ChildProcess[] = [];
  readonly client: ChildProcess;
  readonly #program: string;
  readonly #addresses = [0, 5, 10].map((offset) => `127.0.0.1:${ownPorts() + offset}`).join();
  readonly #dir = mkdtempSync(join(DISK, 'restart-'));

  constructor(folder: string) {
    this.#program = join(folder, 'customers-main.js');
    this.client = fork(this.#program, [this.#addresses]);
    this.start();
  }

  start(): void {
    this.members = ['0', '1', '2'].map((member) => fork(this.#program, [this.#addresses, member, this.#dir]));
  }

  async add(count: number): Promise<{ rows: number; callMs: number }> {
    this.client.send(count);
    return (await once(this.client, 'message'))[0];
  }

  async stop(signal: NodeJS.Signals): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill(signal) && once(member, 'exit')));
  }

  async close(): Promise<void> {
    this.client.disconnect();
    await this.stop('SIGTERM');
    rmSync(this.#dir, { recursive: true });
  }
}

const cpuMs = (children: ChildProcess[]) => cpuTimeNs(children.map(({ pid }) => pid!)) / 1e6 / children.length;

async function idle(processes: Processes): Promise<Figures> {
  const { members, client } = processes;
  const startMs = cpuMs(members);
  await sleep(1000 * Number(process.argv[3] ?? 7));
  const [memberMs, clientMs] = [cpuMs(members), cpuMs([client])];
  await sleep(IDLE_MS);
  const figures = {
    'first start, CPU ms per member': startMs,
    'idle member, % of a core': (100 * (cpuMs(members) - memberMs)) / IDLE_MS,
    'idle client, % of a core': (100 * (cpuMs([client]) - clientMs)) / IDLE_MS,
  };
  const timesMs: number[] = [];
  while (timesMs.length < CALLS) {
    await sleep(PAUSE_MS);
    timesMs.push((await processes.add(1)).callMs);
  }
  timesMs.sort((a, b) => a - b);
  return {
    ...figures,
    'call after a pause, p50 ms': timesMs[CALLS >> 1]!,
    'call after a pause, p90 ms': timesMs[Math.floor(0.9 * CALLS)]!,
  };
}

async function restart(processes: Processes): Promise<Figures> {
  const figures: Figures = {};
  while ((await processes.add(ROWS_IN_CALL)).rows < ROWS) {}
  for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
    // Lets the slowest member catch up.
    await sleep(1000);
    const stopMs = performance.now();
    await processes.stop(signal);
    const startMs = performance.now();
    figures[`exit after ${signal}, ms`] = startMs - stopMs;
    processes.start();
    assert.equal((await processes.add(0)).rows, ROWS);
    figures[`restart after ${signal}, ms`] = performance.now() - startMs;
    figures[`restart after ${signal}, CPU ms per member`] = cpuMs(processes.members);
  }
  return figures;
}

const baseline = process.env['BENCH_BASELINE'];
const folders = new Map([['this clone', fileURLToPath(new URL('.', import.meta.url))]]);
mkdirSync(DISK, { recursive: true });
if (baseline !== undefined) {
  prepareBaseline(baseline);
  folders.set('baseline', join(DISK, 'baseline', 'test', 'bench'));
}
const chosen = [idle, restart].filter(({ name }) => name === (process.argv[2] ?? name));
assert(chosen.length > 0, `'${process.argv[2]}' must be idle or restart`);
for (const measure of chosen) {
  const table: Record<string, Figures> = {};
  for (const [side, folder] of folders) {
    const processes = new Processes(folder);
    try {
      await once(processes.client, 'message');
      for (const [row, value] of Object.entries(await measure(processes))) {
        table[row] = { ...table[row], [side]: Number(value.toPrecision(3)) };
      }
    } finally {
      await processes.close();
    }
  }
  console.table(table);
}
