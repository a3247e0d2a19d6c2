/*
 * The time and the memory that `aeron sql` takes to name the ten authors with the most favorites of last week. It needs Linux:
 *
 *     npm run bundle && node build/test/bench/sql-main.js [number of articles ...]
 *
 * Three members run on this machine. There are as many favorites as articles, whose bodies have 600 bytes. The last hundredth of
 * the rows comes after the snapshot. Memory is the sum of the peaks of the command and of its replay process.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../scripts/run.ts';
import { QUESTION } from '../kit/sql/conduit.ts';
import { startConduit } from '../kit/sql/conduit-cluster.ts';
import { Place } from '../robustness/place.ts';

const SIZES = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [100_000, 1_000_000];
const ROUNDS = 3;
const SAMPLE_MS = 20;

for (const size of SIZES) {
  const place = new Place();
  try {
    const { cluster, directory, remotely, grow } = await startConduit(place, 3);
    await grow(0.99 * size);
    await cluster.takeSnapshot();
    const past = new Date().toISOString();
    await grow(0.01 * size);
    console.log(`${size} articles and favorites, median of ${ROUNDS}:`);
    await report("from a member's directory", [directory, QUESTION]);
    await report('over the network', [QUESTION, ...remotely]);
    await report('over the network, at a past moment', [QUESTION, ...remotely, '--at', past]);
    await report("only the copy of the state (select 1), from a member's directory", [directory, 'select 1']);
  } finally {
    await place.clear();
  }
}

async function report(title: string, words: readonly string[]): Promise<void> {
  const runs: Array<{ timeMs: number; peakKib: number }> = [];
  while (runs.length < ROUNDS) {
    runs.push(await measure(words));
  }
  const { timeMs, peakKib } = runs.sort((a, b) => a.timeMs - b.timeMs)[ROUNDS >> 1]!;
  console.log(`    ${title}: ${(timeMs / 1000).toFixed(1)} s, ${Math.round(peakKib / 1024)} MiB`);
}

async function measure(words: readonly string[]): Promise<{ timeMs: number; peakKib: number }> {
  const startMs = performance.now();
  const child = spawn(process.execPath, [join(ROOT, 'build/dist/aeron.js'), 'sql', ...words]);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (text) => (output += text));
  }
  const peaks = new Map<string, number>();
  const timer = setInterval(() => {
    for (const pid of [`${child.pid}`, ...(procFile(`${child.pid}/task/${child.pid}/children`).match(/\d+/g) ?? [])]) {
      peaks.set(pid, Number(/VmHWM:\s*(\d+)/.exec(procFile(`${pid}/status`))?.[1] ?? peaks.get(pid) ?? 0));
    }
  }, SAMPLE_MS);
  const [code] = await once(child, 'close');
  clearInterval(timer);
  if (code !== 0 || peaks.size < 2) {
    throw new Error(`aeron sql has failed, or /proc does not list its replay process: ${output}`);
  }
  return { timeMs: performance.now() - startMs, peakKib: [...peaks.values()].reduce((sum, each) => sum + each) };
}

/** Returns '' for a process that has ended. */
function procFile(path: string): string {
  try {
    return readFileSync(`/proc/${path}`, 'utf8');
  } catch {
    return '';
  }
}
