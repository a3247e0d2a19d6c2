import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Child } from '../interop/child.ts';
import type { Stage } from '../interop/stage.ts';
import { type Benchmark, forEachWanted, onStage } from './compare.ts';
import { cpuTimeNs } from './cpu-time.ts';
import type { Measure } from './measurement.ts';
import { aeronTs } from './peers/aeron.ts';
import { etcd } from './peers/etcd.ts';
import type { Peer, PeerCluster } from './peers/peer.ts';
import { postgres } from './peers/postgres.ts';
import { redis } from './peers/redis.ts';
import { cpuTimeOfMessage } from './program.ts';
import { median, spread } from './table.ts';

const PEERS: readonly Peer[] = [...aeronTs, etcd, postgres, redis];
const OUTSTANDING = 1000;
const FAIL_OVER_LIMIT_MS = 60_000;
const ATTEMPT_INTERVAL_MS = 10;
/** A write may have been lost with the leader. */
const ATTEMPT_LIMIT_MS = 100;

/** The columns of the table, by the names of what is measured. */
const COLUMNS: Readonly<Record<string, string>> = {
  p50: 'one outstanding, p50',
  p99: 'p99',
  cpu: 'CPU per write',
  'many-rate': `${OUTSTANDING} outstanding`,
  'many-cpu': 'CPU per write',
  'fail-over': 'leader killed to next write',
};

/** This project beside systems of the same kind that are on the PATH, each with its own client in this process. */
export const peers: Benchmark = {
  names: PEERS.map(({ name }) => name),
  run: (settings, onResult) => {
    const programs = new Map(PEERS.map(({ program }) => [program, program === undefined ? '' : findProgram(program)]));
    for (const [program, path] of programs) {
      if (path === undefined) {
        console.error(`${program} is not on the PATH, and is left out`);
      }
    }
    const found = PEERS.filter(({ program }) => programs.get(program) !== undefined);
    return forEachWanted(found, settings, async (peer) => {
      const rounds: Measure[] = [];
      for (let round = 0; round < settings.rounds; round++) {
        rounds.push(await onStage((stage) => measure(stage, peer, programs.get(peer.program)!, settings.seconds)));
      }
      onResult({ name: peer.name, sides: { [peer.name]: rounds } });
    });
  },
  heading: () => {
    const titles = ['system', 'on the disk before it answers', ...Object.values(COLUMNS), 'notices the dead after'];
    return `| ${titles.join(' | ')} |\n|${'---|'.repeat(titles.length)}`;
  },
  rows: ({ name, sides }) => {
    const peer = PEERS.find((each) => each.name === name);
    const cells = Object.keys(COLUMNS).map((key) => {
      const sorted = sides[name]!.map((each) => each[key]!).sort((a, b) => a - b);
      return sorted[0] === undefined ? '' : spread(key, [median(sorted)]);
    });
    return `| ${[name, peer?.syncs, ...cells, peer?.timeout].join(' | ')} |`;
  },
};

export function findProgram(name: string): string | undefined {
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  return folders.map((folder) => join(folder, name)).find(existsSync);
}

async function measure(stage: Stage, peer: Peer, program: string, seconds: number): Promise<Measure> {
  const cluster = await peer.start(stage, program);
  try {
    const { batch = 1 } = cluster;
    const one = await underLoad(cluster, 1, 1, seconds);
    const many = await underLoad(cluster, OUTSTANDING / batch, batch, seconds);
    const sorted = one.timesNs.sort();
    return {
      p50: median(sorted),
      p99: sorted[Math.floor(sorted.length * 0.99)]!,
      cpu: one.cpu,
      'many-rate': many.rate,
      'many-cpu': many.cpu,
      ...(cluster.leader && { 'fail-over': await failOver(cluster, await cluster.leader()) }),
    };
  } finally {
    await cluster.close();
  }
}

/**
 * Writes with `lanes` batches under way at any time, for `seconds` after a warm-up of the same length. `cpu` is the CPU time of
 * a write in the members, `clientCpu` that in this process.
 */
export async function underLoad(
  cluster: PeerCluster,
  lanes: number,
  batch: number,
  seconds: number,
): Promise<{ timesNs: Float64Array; rate: number; cpu: number; clientCpu: number }> {
  const writeFor = async (durationMs: number): Promise<number[]> => {
    const timesNs: number[] = [];
    const endMs = performance.now() + durationMs;
    const lane = async () => {
      for (let fromMs = performance.now(); fromMs < endMs; fromMs = performance.now()) {
        await cluster.write(batch);
        timesNs.push((performance.now() - fromMs) * 1e6);
      }
    };
    await Promise.all(Array.from({ length: lanes }, lane));
    return timesNs;
  };
  await writeFor(seconds * 1000);
  const pids = cluster.pids?.() ?? cluster.members.map(({ pid }) => pid);
  const before = cpuTimeNs(pids);
  const usage = process.cpuUsage();
  const fromMs = performance.now();
  const timesNs = Float64Array.from(await writeFor(seconds * 1000));
  const writes = timesNs.length * batch;
  const tookNs = (performance.now() - fromMs) * 1e6;
  return {
    timesNs,
    rate: (writes * 1e9) / tookNs,
    cpu: (cpuTimeNs(pids) - before) / writes,
    clientCpu: cpuTimeOfMessage(usage, writes),
  };
}

/** Kills the leader. Returns the time until a write succeeds that began later, with one attempt after another. */
async function failOver(cluster: PeerCluster, leader: Child): Promise<number> {
  const killedMs = performance.now();
  await leader.kill('SIGKILL');
  let answeredMs: number | undefined;
  while (answeredMs === undefined) {
    if (performance.now() - killedMs > FAIL_OVER_LIMIT_MS) {
      throw new Error(`no write succeeded in ${FAIL_OVER_LIMIT_MS} ms after the leader was killed`);
    }
    const attempt = cluster.write(1).then(
      () => {
        answeredMs ??= performance.now();
      },
      // There may be no leader yet. The next attempt follows.
      () => {},
    );
    await Promise.race([attempt, sleep(ATTEMPT_LIMIT_MS)]);
    await sleep(ATTEMPT_INTERVAL_MS);
  }
  return (answeredMs - killedMs) * 1e6;
}
