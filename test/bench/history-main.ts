/*
 * How long the history of one account takes over a long log, beside a plain replay, and what the member notices of it:
 *
 *     npm run bundle && node build/test/bench/history-main.js [number of calls]
 *
 * A single member makes the log, with the snapshots that `serve` takes by itself, and keeps running. The library is loaded from
 * single files here, which takes longer than from the bundle; one row is for the real command.
 */

import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { connect, serve } from 'aeron-ts/kit';
import { ROOT } from '../../scripts/run.ts';
import { historyOf, openState, whatIf } from '../../src/kit/history/mod.ts';
import { describeLog, temporaryDirectory } from '../kit/history/served.ts';
import { ownPorts } from '../ports.ts';
import { Place } from '../robustness/place.ts';
import { ledger } from './ledger.ts';
import { findProgram } from './peers.ts';

const CALLS = Number(process.argv[2] ?? 10_000_000);
const ACCOUNTS = 10_000;
const IN_FLIGHT = 2000;
const CALM_MS = 3000;
const TURN_MS = 500;

const place = new Place();
try {
  const dir = temporaryDirectory(place);
  const members = [`localhost:${ownPorts()}`];
  const module = new URL('./ledger.js', import.meta.url);
  const node = { consensusModule: { purgeLog: false } };
  const member = await serve(ledger, { member: 0, members, dir, module, fileSyncLevel: 0, node });
  place.undoWhateverHappens(() => rmSync(member.aeronDirectoryName, { recursive: true, force: true }));
  place.onClear(member.close);
  const client = await connect<typeof ledger>({ members });
  place.onClear(client.close);
  const source = { directory: join(dir, 'ledger-0') };

  let sent = 0;
  const fill = async () => {
    while (sent < CALLS) {
      await client.deposit({ account: `account ${sent++ % ACCOUNTS}`, amount: 1n });
    }
  };
  const madeMs = await timeOf(() => Promise.all(Array.from({ length: IN_FLIGHT }, fill)));
  const to = { position: describeLog(source).last.position };
  console.log(`${CALLS} calls, ${Math.round(to.position / 2 ** 20)} MiB of log, made in ${madeMs} ms`);

  const history = async (title: string, path: string, limit: number) => {
    const startMs = performance.now();
    const first: { preview?: number; calls?: number } = {};
    const elapsedMs = () => Math.round(performance.now() - startMs);
    const { calls } = await historyOf(source, {
      path,
      to,
      limit,
      onProgress(progress) {
        for (const kind of ['preview', 'calls'] as const) {
          if (progress[kind].length > 0) {
            first[kind] ??= elapsedMs();
          }
        }
      },
    });
    const endMs = elapsedMs();
    const finalMs = first.calls ?? endMs;
    console.log(
      `${title}: first lines after ${Math.min(first.preview ?? endMs, finalMs)} ms, first final ones after ${finalMs} ms, ` +
        `all ${calls.length} after ${endMs} ms`,
    );
  };
  await sleep(CALM_MS); // A snapshot may still be under way.
  for (let round = 0; round < 3; round++) {
    console.log(`plain replay: ${await timeOf(() => replay(source.directory, to.position))} ms`);
    await history('history of one account', 'accounts.get("account 7")', 1_000_000);
  }
  const firstLines: number[] = [];
  while (firstLines.length < 5) {
    firstLines.push(await firstLineOfCommand(source.directory));
  }
  console.log(`aeron history on a terminal, from its start to its first call: ${firstLines.join(', ')} ms`);
  const call = () => client.deposit({ account: 'another', amount: 1n });
  await compareCalls('on the same cores', source.directory, call);
  const cores = availableParallelism();
  if (cores > 1 && findProgram('taskset') !== undefined) {
    pin(process.pid, `0-${cores - 2}`);
    await compareCalls('on a core of its own', source.directory, call, ['taskset', '--cpu-list', `${cores - 1}`]);
    pin(process.pid, `0-${cores - 1}`);
  } else {
    console.log('not measured: aeron history on a core of its own, which needs two cores and taskset');
  }
  await history('last changes of all accounts', 'accounts', 100);
  console.log(`latest state: ${await timeOf(async () => (await openState(source)).close())} ms`);
  console.log(`what if, with the same code: ${await timeOf(() => whatIf(source, { other: module.href, to }))} ms`);
} finally {
  await place.clear();
}
process.exit();

/** Times calls while `aeron history` runs. It is paused for every other half second, so that both figures are of the same minute. */
async function compareCalls(
  where: string,
  directory: string,
  call: () => Promise<unknown>,
  prefix: readonly string[] = [],
): Promise<void> {
  const [program, ...words] = [...prefix, process.execPath, ...historyCommand(directory), '--limit', '1000000'];
  const child = spawn(program!, words, { detached: true, stdio: 'ignore' });
  const isRunning = () => child.exitCode === null && child.signalCode === null;
  place.undoWhateverHappens(() => isRunning() && process.kill(-child.pid!, 'SIGKILL'));
  const times = { SIGSTOP: [] as number[], SIGCONT: [] as number[] };
  for (let turn = 0; isRunning(); turn++) {
    const signal = turn % 2 === 0 ? 'SIGCONT' : 'SIGSTOP';
    process.kill(-child.pid!, signal);
    for (const endMs = performance.now() + TURN_MS; performance.now() < endMs; await sleep(1)) {
      const startMs = performance.now();
      await call();
      times[signal].push(performance.now() - startMs);
    }
  }
  for (const [signal, each] of Object.entries(times)) {
    each.sort((a, b) => a - b);
    const at = (share: number) => each[Math.floor(share * (each.length - 1))]!.toFixed(2);
    const when = signal === 'SIGCONT' ? 'runs' : 'is paused';
    console.log(
      `aeron history ${where}, calls while it ${when}: p50 ${at(0.5)} ms, p99 ${at(0.99)} ms, longest ${at(1)} ms`,
    );
  }
}

function pin(pid: number, cores: string): void {
  execFileSync('taskset', ['--all-tasks', '--cpu-list', '--pid', cores, `${pid}`]);
}

function historyCommand(directory: string): string[] {
  return [join(ROOT, 'build/dist/aeron.js'), 'history', directory, 'accounts.get("account 7")'];
}

/** Returns the time until `aeron history` shows a call. It shows provisional ones only on a terminal. */
async function firstLineOfCommand(directory: string): Promise<number> {
  const startMs = performance.now();
  const asTerminal = '--import=data:text/javascript,process.stderr.isTTY=true';
  const child = spawn(process.execPath, [asTerminal, ...historyCommand(directory)]);
  let timeMs = Number.NaN;
  for (const output of [child.stdout, child.stderr]) {
    output.on('data', (text) => {
      if (Number.isNaN(timeMs) && String(text).includes('deposit(')) {
        timeMs = Math.round(performance.now() - startMs);
        child.kill();
      }
    });
  }
  await once(child, 'close');
  await sleep(CALM_MS);
  return timeMs;
}

/** Runs a plain replay in a new process, as a history does: in this one, the code of the service is already compiled. */
async function replay(directory: string, position: number): Promise<void> {
  await promisify(execFile)(process.execPath, [
    join(ROOT, 'build/test/bench/replay-main.js'),
    directory,
    String(position),
  ]);
}

async function timeOf(work: () => unknown): Promise<number> {
  const startMs = performance.now();
  await work();
  return Math.round(performance.now() - startMs);
}
