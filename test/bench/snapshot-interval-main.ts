/**
 * Measures what the default interval of snapshots costs one member, in writes and in the replay after a crash:
 *
 *     node snapshot-interval-main.js rows [MB]        while a table of long rows grows to 2,000 MB
 *     node snapshot-interval-main.js tpcc [seconds]   the replay of the TPC-C mix, after running it for 20 s
 */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { lastEntry, MemberFiles } from '../../src/replay/mod.ts';
import { Place } from '../robustness/place.ts';
import { Site } from './maintenance/site.ts';
import { kitDatabase } from './tpcc/kit.ts';
import { Terminal } from './tpcc/phases.ts';
import { FULL_SCALE } from './tpcc/schema.ts';

const MIB = 1024 ** 2;
const TEXT = 'x'.repeat(16_000);

const [workload, size] = process.argv.slice(2);
assert(workload === 'rows' || workload === 'tpcc', `the workload is '${workload}'; use rows or tpcc`);
const place = new Place();
const site = new Site(place, 1);
try {
  await (workload === 'rows' ? growRows(Number(size ?? 2000)) : runMix(Number(size ?? 20)));
} finally {
  await place.clear();
}

function ownFiles(): MemberFiles {
  return new MemberFiles(nativePlatform(), join(site.dir, readdirSync(site.dir).find((name) => name.endsWith('-0'))!));
}

/** Returns the lengths of the stored snapshots, by their log position. */
function snapshots(): Array<[position: number, length: number]> {
  using files = ownFiles();
  return files
    .snapshotsOf(0)
    .map(({ logPosition, recordingId }) => [logPosition, files.catalog.recordingSummary(recordingId).stopPosition]);
}

function logPosition(): number {
  using files = ownFiles();
  return lastEntry(files, () => true)!.position;
}

/** Returns the seconds from the start of the process to its first answer. */
async function restart(signal: NodeJS.Signals, call: () => Promise<unknown>): Promise<number> {
  await site.processes[0]!.kill(signal);
  const startMs = performance.now();
  await site.start(0);
  await call();
  return (performance.now() - startMs) / 1000;
}

async function growRows(megabytes: number): Promise<void> {
  const { client } = await site.open();
  const written = new Map<number, number>();
  const count = (megabytes * 1e6) / TEXT.length;
  for (let done = 0; done < count; done += 1000) {
    await Promise.all(Array.from({ length: 8 }, () => site.repeat(125, () => client['note']!(TEXT))));
    for (const [position, length] of snapshots()) {
      written.set(position, length);
    }
  }
  let total = 0;
  for (const [position, length] of written) {
    total += length;
    const ratio = (total / position).toFixed(2);
    console.log(
      `Snapshot of ${Math.round(length / MIB)} MiB at ${Math.round(position / MIB)} MiB: all are ${ratio} times the log`,
    );
  }
  const end = logPosition();
  const [last = 0] = snapshots().at(-1) ?? [];
  console.log(
    `At ${Math.round(end / MIB)} MiB: ${(total / end).toFixed(2)} times the log, and ${Math.round(site.memoryOf(0))} MiB of memory`,
  );
  const seconds = await restart('SIGKILL', () => client['sizes']!());
  console.log(`Restart after a crash, with a replay of ${Math.round((end - last) / MIB)} MiB: ${seconds.toFixed(1)} s`);
}

async function runMix(seconds: number): Promise<void> {
  const { admin, client } = await site.open(fileURLToPath(new URL('./tpcc/service.js', import.meta.url)));
  const database = kitDatabase((name, input) => client[name]!(input));
  const terminal = await Terminal.load(database, FULL_SCALE);
  await admin.snapshot();
  const withoutLog = await restart('SIGKILL', terminal.runNext);
  const start = logPosition();
  const endMs = performance.now() + 1000 * seconds;
  const lane = async (): Promise<void> => {
    while (performance.now() < endMs) {
      await terminal.runNext();
    }
  };
  await Promise.all(Array.from({ length: 256 }, lane));
  const length = (logPosition() - start) / MIB;
  const replay = (await restart('SIGKILL', terminal.runNext)) - withoutLog;
  console.log(
    `The snapshot has ${Math.round(snapshots().at(-1)![1] / MIB)} MiB, and a restart from it takes ${withoutLog.toFixed(1)} s`,
  );
  console.log(
    `Replay of ${length.toFixed(1)} MiB: ${replay.toFixed(1)} s, or ${Math.round((256 * replay) / length)} s for 256 MiB`,
  );
}
