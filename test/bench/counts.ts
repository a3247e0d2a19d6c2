import { setTimeout as sleep } from 'node:timers/promises';
import type { Child } from '../interop/child.ts';
import type { Stage } from '../interop/stage.ts';
import { findPerfProblem, Perf, SYSTEM_CALLS } from './calls/perf.ts';
import { floor, kits, type Processes } from './calls/processes.ts';
import { request } from './calls/requests.ts';
import { HAS_SCHEDULER_COUNTS, trackScheduling } from './calls/scheduler.ts';
import { selectSystems } from './calls/systems.ts';
import { type Benchmark, inTurn } from './compare.ts';
import type { Measure } from './measurement.ts';
import { headingOf, median, rowOf, sortedValues } from './table.ts';

const NAME = 'counts';
const UNITS = ['command', 'query', 'idle second'] as const;
const ROLES = ['leader', 'follower', 'client'] as const;
const COLUMNS = [
  'function-calls',
  'duty-cycles',
  'agent-polls',
  'datagrams-sent',
  'thread-switches',
  'wake-ups',
  'system-calls',
];
const TOP_SYSTEM_CALLS = 6;

/**
 * What one call and one idle second cost each process, in all its threads. A follower is the mean of both. A duty cycle is
 * a call of `AgentLoop.doWork`, and an agent poll one of `AgentInvoker.invoke`. Loops that spin count less on a busy machine.
 */
export const counts: Benchmark = {
  names: [NAME],
  defaults: { rounds: 1, seconds: 4 },
  reportedSides: [floor, ...kits(['typescript'])].map(({ name }) => name),
  run: async ({ only, sides, rounds, seconds }, onResult) => {
    const systems = selectSystems([floor, ...kits(sides, true)], only);
    const problem = findPerfProblem();
    if (problem !== undefined) {
      console.error(`System calls and datagrams are unavailable (${problem}): install Linux's perf, and run as root.`);
    }
    if (!HAS_SCHEDULER_COUNTS) {
      console.error("Thread switches and wake-ups are unavailable: they need Linux's /proc/<pid>/schedstat.");
    }
    const measures = await inTurn(NAME, [...systems.keys()], rounds, async (stage, name) =>
      countAll(stage, await systems.get(name)!.start(stage), seconds, problem === undefined),
    );
    onResult({ name: NAME, sides: measures });
    return 0;
  },
  heading: () =>
    headingOf(['per', 'process', 'system', ...COLUMNS.map((key) => key.replace(/-(?!ups)/, ' ')), 'most frequent']),
  rows: ({ sides }) =>
    UNITS.flatMap((unit) =>
      ROLES.flatMap((role) =>
        Object.entries(sides).map(([name, rounds]) => rowOf([unit, role, name, ...cellsOf(rounds, `${unit} ${role}`)])),
      ),
    ).join('\n'),
};

async function countAll(
  stage: Stage,
  { members, client }: Processes,
  seconds: number,
  hasPerf: boolean,
): Promise<Measure> {
  const children = [...members, client];
  const measure: Record<string, number> = {};
  const { leader } = await request(client, { kind: 'command', count: 1 });
  /** Returns how many units have passed. */
  const run = async (unit: (typeof UNITS)[number]): Promise<number> => {
    if (unit === 'idle second') {
      const startMs = performance.now();
      await sleep(seconds * 500);
      return (performance.now() - startMs) / 1000;
    }
    const result = await request(client, { kind: unit, seconds });
    if (result['leader'] !== leader) {
      throw new Error(`the leader changed from ${leader} to ${result['leader']}: count again on a quieter machine`);
    }
    return result['calls']!;
  };
  for (const unit of UNITS) {
    await run(unit);
    const stop = await startCounting(stage, children, hasPerf);
    const units = await run(unit);
    for (const [id, totals] of (await stop()).entries()) {
      const role = children[id] === client ? 'client' : id === leader ? 'leader' : 'follower';
      for (const [name, total] of Object.entries(totals)) {
        const key = `${unit} ${role} ${name}`;
        measure[key] = (measure[key] ?? 0) + total / units / (role === 'follower' ? members.length - 1 : 1);
      }
    }
  }
  await client.finish();
  return measure;
}

/** Returns a function that stops, and gives the totals of each process. */
async function startCounting(
  stage: Stage,
  children: readonly Child[],
  hasPerf: boolean,
): Promise<() => Promise<Measure[]>> {
  const perfs = hasPerf ? children.map(({ pid }) => new Perf(stage, pid)) : [];
  await Promise.all(perfs.map((perf) => perf.attached()));
  // Asking for the cycles wakes a process, so the other counts start later and stop earlier.
  const readCycles = (): Promise<Measure[]> => Promise.all(children.map((child) => request(child, { kind: 'cycles' })));
  const before = await readCycles();
  await Promise.all(perfs.map((perf) => perf.start()));
  const trackers = HAS_SCHEDULER_COUNTS ? children.map(({ pid }) => trackScheduling([pid])) : [];
  return async () => {
    const scheduled = trackers
      .map((since) => since())
      .map(({ switches, wakeUps }) => ({ 'thread-switches': switches, 'wake-ups': wakeUps }));
    await Promise.all(perfs.map((perf) => perf.stop()));
    const after = await readCycles();
    const traced = await Promise.all(perfs.map((perf) => perf.detach()));
    return after.map((cycles, id) => {
      // A counter that has never moved does not apply to this process.
      const used = Object.entries(cycles).filter(([, count]) => count > 0);
      const passed = Object.fromEntries(used.map(([name, count]) => [name, count - before[id]![name]!]));
      return { ...passed, ...scheduled[id], ...traced[id] };
    });
  };
}

function cellsOf(rounds: readonly Measure[], prefix: string): string[] {
  const countOf = (name: string): number | undefined => median(sortedValues(rounds, `${prefix} ${name}`));
  const named = SYSTEM_CALLS.map((name) => ({ name, count: countOf(name) ?? 0 }));
  const unnamed = named.reduce((rest, { count }) => rest - count, countOf('system-calls') ?? 0);
  const top = [...named, { name: 'unnamed', count: unnamed }]
    .filter(({ count }) => count >= 0.05)
    .sort((a, b) => b.count - a.count)
    .slice(0, TOP_SYSTEM_CALLS);
  return [
    ...COLUMNS.map((name) => countOf(name)?.toFixed(1) ?? 'n/a'),
    top.map(({ name, count }) => `${name} ${count.toFixed(1)}`).join(', '),
  ];
}
