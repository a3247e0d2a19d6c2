import { equal } from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Stage } from '../interop/stage.ts';
import { type Calls, type Phase, runPhase } from './calls/phase.ts';
import { floor, kits, type Processes, startEcho } from './calls/processes.ts';
import { request } from './calls/requests.ts';
import { HAS_SCHEDULER_COUNTS, trackCpuTime, trackScheduling } from './calls/scheduler.ts';
import { FLOOR, type System, selectSystems } from './calls/systems.ts';
import { type Benchmark, inTurn } from './compare.ts';
import type { Measure, Side } from './measurement.ts';
import type { CounterCluster, Peer } from './peers/peer.ts';
import { postgres } from './peers/postgres.ts';
import { redis } from './peers/redis.ts';
import { OPENING_BALANCE } from './peers/workload.ts';
import { findProgram } from './peers.ts';
import { headingOf, median, rowOf, sortedValues, spread } from './table.ts';

const NAME = 'latency';
const MEMBERS = 3;
const COLD_COMMANDS = 2000;
/** A count, because compilers optimize a function after a number of calls, however slow the machine is. */
const WARM_UP_CALLS: number = 3000;
const LIGHT_RATE = 100;
/** For the start of a system and its first commands. */
const START_LIMIT_SECONDS: number = 100;

interface Row {
  readonly title: string;
  readonly key: string;
  /** The floor's value that the row is divided by. The floor does nothing when idle, so shares have no ratio. */
  readonly base?: string;
  /** Shows the lowest and the highest round instead of the median. */
  readonly isRange?: boolean;
}

const ROWS: readonly Row[] = [
  { title: 'Durable command, p50', key: 'p50', base: 'p50' },
  { title: 'Range of the rounds', key: 'p50', isRange: true },
  { title: 'Durable command, p99', key: 'p99', base: 'p99' },
  { title: 'CPU time of the members per command', key: 'cpu', base: 'cpu' },
  { title: 'Query, p50', key: 'query-p50', base: 'query-p50' },
  { title: 'Range of the rounds', key: 'query-p50', isRange: true },
  { title: 'CPU time of the members per query', key: 'query-cpu', base: 'query-cpu' },
  { title: `First ${COLD_COMMANDS} commands, p99 (× the warm floor)`, key: 'cold-p99', base: 'p99' },
  { title: 'Share of a core per member, idle', key: 'idle-share' },
  { title: `The same at ${LIGHT_RATE} commands/s`, key: 'light-share' },
  { title: 'Wake-ups per second and member, idle', key: 'idle-wake-ups' },
];

/** Running members with a connected client. */
interface Target {
  readonly hasQueries: boolean;
  pids(): number[];
  run(phase: Phase): Promise<Measure>;
  close?(): Promise<unknown>;
}

/** `program` must be on the PATH. */
type Candidate = System<Target> & { readonly program?: string };

/**
 * Single calls of a counter. Java runs an echo service, which has no queries. Postgres and Redis answer a query from the
 * primary alone, while the kit and the floor confirm it with a follower.
 */
export const latency: Benchmark = {
  names: [NAME],
  defaults: { rounds: 5, seconds: 2 },
  reportedSides: candidates(['typescript', 'java']).map(({ name }) => name),
  run: async ({ only, sides, rounds, seconds }, onResult) => {
    const systems = selectSystems(candidates(sides), only);
    for (const { name, program } of systems.values()) {
      if (program !== undefined && findProgram(program) === undefined) {
        console.error(`${program} is not on the PATH, so ${name} is left out`);
        systems.delete(name);
      }
    }
    let failed = 0;
    const measures = await inTurn(NAME, [...systems.keys()], rounds, async (stage, name) => {
      try {
        return await withinLimit(takeTurn(systems.get(name)!, stage, seconds), seconds);
      } catch (error) {
        failed++;
        console.error(`a round of ${name} failed:`, error);
        return {};
      }
    });
    const completed = Object.entries(measures).map(([name, all]) => [name, all.filter((round) => 'p50' in round)]);
    onResult({ name: NAME, sides: Object.fromEntries(completed) });
    return failed;
  },
  heading: (sides) => headingOf(['median (× floor)', ...sides]),
  rows: ({ sides }) =>
    ROWS.map((row) => {
      const cells = Object.entries(sides).map(([name, rounds]) =>
        cellOf(row, rounds, name === FLOOR ? [] : sides[FLOOR]!),
      );
      return rowOf([row.title, ...cells]);
    }).join('\n'),
};

function cellOf({ key, base, isRange }: Row, rounds: readonly Measure[], floorRounds: readonly Measure[]): string {
  const show = (value: number): string => (key === 'idle-wake-ups' ? value.toFixed(0) : spread(key, [value]));
  const values = sortedValues(rounds, key);
  if (values.length === 0) {
    return 'n/a';
  }
  if (isRange) {
    return `${show(values[0]!)} to ${show(values.at(-1)!)}`;
  }
  const ofFloor = base === undefined ? [] : sortedValues(floorRounds, base);
  return show(median(values)) + (ofFloor.length === 0 ? '' : ` (${(median(values) / median(ofFloor)).toFixed(1)} ×)`);
}

/** One side alone is measured without the other systems. */
function candidates(sides: readonly Side[]): Candidate[] {
  const java: Candidate = {
    name: 'Java, echo',
    program: 'java',
    start: async (stage) => ({ ...targetOf(await startEcho(stage, 'java')), hasQueries: false }),
  };
  const ours = [floor, ...kits(sides)].map(
    ({ name, start }): Candidate => ({
      name,
      start: async (stage) => {
        const processes = await start(stage);
        return { ...targetOf(processes), close: () => processes.client.finish() };
      },
    }),
  );
  if (sides.length > 1) {
    return [...ours, java, candidateOf(postgres), candidateOf(redis(true))];
  }
  return sides.includes('java') ? [...ours, java] : ours;
}

function targetOf({ members, client }: Processes): Target {
  return { hasQueries: true, pids: () => members.map(({ pid }) => pid), run: (phase) => request(client, phase) };
}

/** Its client runs in this process, and so is only cold in the first round. */
function candidateOf({ name, program, start }: Peer<CounterCluster>): Candidate {
  return {
    name,
    program,
    start: async (stage) => {
      const cluster = await start(stage, findProgram(program!)!);
      let expected = OPENING_BALANCE;
      const calls: Calls = {
        command: async () => equal(await cluster.increment(), ++expected),
        query: async () => equal(await cluster.count(), expected),
      };
      return {
        hasQueries: true,
        pids: () => cluster.pids?.() ?? cluster.members.map(({ pid }) => pid),
        run: (phase) => runPhase(calls, phase),
        close: () => cluster.close(),
      };
    },
  };
}

async function takeTurn({ start }: Candidate, stage: Stage, seconds: number): Promise<Measure> {
  const target = await start(stage);
  return measure(target, seconds).finally(() => target.close?.());
}

/** A client in this process can wait forever, as that of Postgres does without a standby. */
function withinLimit(turn: Promise<Measure>, seconds: number): Promise<Measure> {
  const limitSeconds = START_LIMIT_SECONDS + 10 * seconds;
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`it took more than ${limitSeconds} s`)), limitSeconds * 1000);
    turn.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

async function measure({ run, pids, hasQueries }: Target, seconds: number): Promise<Measure> {
  const shareDuring = async (action: () => Promise<unknown>): Promise<number> => {
    const [cpuNs, startMs] = [trackCpuTime(pids()), performance.now()];
    await action();
    return cpuNs() / MEMBERS / ((performance.now() - startMs) * 1e6);
  };
  const result: Record<string, number> = {};
  result['cold-p99'] = (await run({ kind: 'command', count: COLD_COMMANDS }))['p99']!;
  // Both kinds warm up first: the first queries make V8 recompile code that commands use too.
  if (hasQueries) {
    await run({ kind: 'query', count: WARM_UP_CALLS });
  }
  await run({ kind: 'command', count: WARM_UP_CALLS });
  const cpuNs = trackCpuTime(pids());
  const { p50, p99, calls } = await run({ kind: 'command', seconds });
  Object.assign(result, { p50, p99, cpu: cpuNs() / calls! });
  if (hasQueries) {
    const queryCpuNs = trackCpuTime(pids());
    const queries = await run({ kind: 'query', seconds: seconds / 2 });
    Object.assign(result, { 'query-p50': queries['p50'], 'query-cpu': queryCpuNs() / queries['calls']! });
  }
  result['light-share'] = await shareDuring(() => run({ kind: 'command', rate: LIGHT_RATE, seconds }));
  await sleep(seconds * 250);
  const scheduled = HAS_SCHEDULER_COUNTS ? trackScheduling(pids()) : undefined;
  result['idle-share'] = await shareDuring(() => sleep(seconds * 1000));
  if (scheduled !== undefined) {
    result['idle-wake-ups'] = scheduled().wakeUps / MEMBERS / seconds;
  }
  return result;
}
