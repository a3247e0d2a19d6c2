import { equal } from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Child } from '../interop/child.ts';
import type { Stage } from '../interop/stage.ts';
import { type Benchmark, comparison, forEachWanted, onStage } from './compare.ts';
import type { Measure, Side } from './measurement.ts';
import { aeron } from './peers/aeron.ts';
import { etcd } from './peers/etcd.ts';
import { underLoad } from './peers/load.ts';
import type { Peer, PeerCluster, ReadableCluster } from './peers/peer.ts';
import { postgres } from './peers/postgres.ts';
import { redis } from './peers/redis.ts';
import { restate } from './peers/restate.ts';
import { checkTotal, OPENING_BALANCE, Workload } from './peers/workload.ts';
import { median, spread } from './table.ts';

const PEERS: readonly Peer[] = [aeron(1), postgres, etcd, restate, redis(true), aeron(0), redis(false)];
const READS_IN_FLIGHT = 1000;
const FAIL_OVER_LIMIT_MS = 60_000;
const ATTEMPT_INTERVAL_MS = 10;
/** A write may have been lost with the leader. */
const ATTEMPT_LIMIT_MS = 100;

/** The columns of the table, by the names of what is measured. */
const COLUMNS: Readonly<Record<string, string>> = {
  'loaded-rate': 'rate',
  'loaded-p50': 'p50',
  'loaded-p99': 'p99',
  'loaded-cpu': 'server CPU',
  'loaded-client': 'client CPU',
  p50: 'one at a time: p50',
  p99: 'p99',
  cpu: 'server CPU',
  'fail-over': 'leader killed to next transfer',
};

/** Transfers between accounts, in the kit and in the other systems that are on the PATH, each with its own client in this process. */
export const peers: Benchmark = {
  names: PEERS.map(({ name }) => name),
  defaults: { rounds: 1, seconds: 4 },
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
        rounds.push(
          await onStage((stage) =>
            withCluster(stage, peer, (cluster) => measureTransfers(cluster, peer.window, settings.seconds)),
          ),
        );
      }
      onResult({ name: peer.name, sides: { [peer.name]: rounds } });
    });
  },
  heading: () => {
    const titles = ['system', 'synced', 'in flight', ...Object.values(COLUMNS)];
    return `| ${titles.join(' | ')} |\n|${'---|'.repeat(titles.length)}`;
  },
  rows: ({ name, sides }) => {
    const peer = PEERS.find((each) => each.name === name)!;
    const cells = Object.keys(COLUMNS).map((key) => {
      const sorted = sides[name]!.map((each) => each[key]!).sort((a, b) => a - b);
      return sorted[0] === undefined ? '' : spread(key, [median(sorted)]);
    });
    return `| ${[name, peer.isSynced ? 'yes' : 'no', peer.window, ...cells].join(' | ')} |`;
  },
};

/** Durable transfers, one at a time, in the kit and in Postgres. */
export const commits = versus('durable transfer, one at a time,', 'postgres', postgres, async (cluster, seconds) => {
  const workload = new Workload();
  const { p50, p99, cpu } = await underLoad(cluster, () => cluster.transfer(workload.transfer()), 1, seconds);
  workload.check(await cluster.balances());
  return { p50, p99, cpu };
});

/** Linearizable reads of a balance, in the kit and in etcd. */
export const reads = versus('linearizable read,', 'etcd', etcd, async (cluster, seconds) => {
  const workload = new Workload();
  const read = async () => equal(await cluster.balance(workload.account()), OPENING_BALANCE);
  const loaded = await underLoad(cluster, read, READS_IN_FLIGHT, seconds / 2);
  const one = await underLoad(cluster, read, 1, seconds / 2);
  return {
    [`window-${READS_IN_FLIGHT}-rate`]: loaded.rate,
    [`window-${READS_IN_FLIGHT}-cpu`]: loaded.cpu,
    'one-at-a-time-p50': one.p50,
    'one-at-a-time-p99': one.p99,
    'one-at-a-time-client-CPU-time': one.clientCpu,
    'one-at-a-time-log-bytes': one.logBytes,
    cpu: one.cpu,
  };
});

/** Compares the kit at sync level 1 with one other system, which takes the place of Java. */
function versus<Cluster extends PeerCluster>(
  name: string,
  other: Side,
  peer: Peer<Cluster>,
  measure: (cluster: Cluster | ReadableCluster, seconds: number) => Promise<Measure>,
): Benchmark {
  const run = (stage: Stage, side: Side, seconds: number) =>
    withCluster<Cluster | ReadableCluster>(stage, side === other ? peer : aeron(1, side), (cluster) =>
      measure(cluster, seconds),
    );
  const inTurn = comparison([{ name, run }]);
  const instead: Partial<Record<Side, Side>> = { typescript: 'kit', java: other };
  return {
    ...inTurn,
    defaults: { rounds: 1, seconds: 12 },
    run: (settings, onResult) =>
      inTurn.run({ ...settings, sides: settings.sides.map((side) => instead[side] ?? side) }, onResult),
  };
}

export function findProgram(name: string): string | undefined {
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  return folders.map((folder) => join(folder, name)).find(existsSync);
}

async function withCluster<Cluster extends PeerCluster>(
  stage: Stage,
  peer: Peer<Cluster>,
  measure: (cluster: Cluster) => Promise<Measure>,
): Promise<Measure> {
  const program = peer.program === undefined ? '' : findProgram(peer.program);
  if (program === undefined) {
    throw new Error(`${peer.program} is not on the PATH: install it, or measure the kit alone with --side typescript`);
  }
  const cluster = await peer.start(stage, program);
  try {
    return await measure(cluster);
  } finally {
    await cluster.close();
  }
}

async function measureTransfers(cluster: PeerCluster, window: number, seconds: number): Promise<Measure> {
  const workload = new Workload();
  const transfer = () => cluster.transfer(workload.transfer());
  const loaded = await underLoad(cluster, transfer, window, seconds);
  const { p50, p99, cpu } = await underLoad(cluster, transfer, 1, seconds);
  workload.check(await cluster.balances());
  const measure: Record<string, number> = {
    'loaded-rate': loaded.rate,
    'loaded-p50': loaded.p50,
    'loaded-p99': loaded.p99,
    'loaded-cpu': loaded.cpu,
    'loaded-client': loaded.clientCpu,
    p50,
    p99,
    cpu,
  };
  if (cluster.leader !== undefined) {
    measure['fail-over'] = await failOver(transfer, await cluster.leader());
    // A failed attempt may or may not have been applied, so only the total is known.
    checkTotal(await cluster.balances());
  }
  return measure;
}

/** Kills the leader. Returns the time until a write succeeds that began later, with one attempt after another. */
async function failOver(write: () => Promise<unknown>, leader: Child): Promise<number> {
  const killedMs = performance.now();
  await leader.kill('SIGKILL');
  let answeredMs: number | undefined;
  while (answeredMs === undefined) {
    if (performance.now() - killedMs > FAIL_OVER_LIMIT_MS) {
      throw new Error(`no write succeeded in ${FAIL_OVER_LIMIT_MS} ms after the leader was killed`);
    }
    const attempt = write().then(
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
