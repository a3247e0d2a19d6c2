import type { Sources } from './test-sources.ts';
import { suiteOf } from './test-suites.ts';
import { secondsOf, type Times } from './test-times.ts';

/** Test files that run one after the other. */
export interface Group {
  readonly names: readonly string[];
  /** Whether each file gets a new process. */
  readonly isIsolated?: boolean;
  /** Whether its files start no real components, and so may run with `SIMULATION_FLAGS`. */
  readonly isSimulated?: boolean;
}

/** Simulations make much garbage, and the other cores are busy with other tests. */
export const SIMULATION_FLAGS: readonly string[] = [
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--single-threaded-gc',
];

/** Files share a process for at most this many seconds, so that no group is much longer than the others. */
const MAX_SHARED_SECONDS = 90;

/**
 * The quick test files that cannot share a process: they start real components, change the process, depend on what it did before,
 * or have hooks outside their suites.
 */
const OWN_PROCESS: Readonly<Record<string, string>> = {
  agrona: 'concurrent',
  archive: 'event-log tool/golden',
  cli: 'cluster-commands doctor/doctor doctor/facts json monitoring observed service-commands targets',
  client: 'concurrent-publishers',
  cluster: 'consensus/event-log-of-three',
  console: 'requests',
  driver: 'receive-buffer',
  events: 'shared-file',
  kit: 'defaults host/snapshot-memory host/table-memory http/node-listener shared-driver smoke state/later-calls testing/mock-cluster',
  launch: 'node-loop smoke',
  observe: 'liveness',
  platform: 'determinism-guard doorbell guard-advice memory native time-slice',
  protocol: 'files',
  replay: 'stored-member',
  sbe: 'generated-code',
};

/** A slow test that has any of this, or whose helpers have, is not a pure simulation, or measures its whole process. */
const REAL =
  /'node:(child_process|worker_threads|dgram|net|https?)'|\/ports\.ts'|\/native\/|\.rss\b|process\.env\[.+\] = |^(before|after)(Each)?\(/m;

/** These helpers import the native platform, but start nothing with it. */
const HARMLESS = /^test\/(security\/(keys|capture)|cluster\/consensus\/core\/core-peers)\.ts$/;

/**
 * Returns the groups, longest first. The quick files of a module share processes, and so do all slow simulations, because loading
 * and optimizing the code takes longer than many of their tests. Browsers need a whole core, so only one runs at a time.
 */
export function groupTests(tests: readonly string[], times: Times, sources: Sources): Group[] {
  const groups: (Group & { names: string[] })[] = [];
  const open = new Map<string, (typeof groups)[number]>();
  for (const name of tests) {
    const isIsolated = suiteOf(name) === 'browser';
    const key = sharingKey(name, sources);
    let group = open.get(key);
    if (group === undefined || (!isIsolated && lengthOf([...group.names, name], times) > MAX_SHARED_SECONDS)) {
      group = { names: [], isIsolated, isSimulated: !isIsolated && key.endsWith('/') };
      groups.push(group);
      open.set(key, group);
    }
    group.names.push(name);
  }
  return groups.sort((a, b) => lengthOf(b.names, times) - lengthOf(a.names, times));
}

/** Deals the groups, longest first, to `count` shards of about equal length. Returns shard `number`, which starts at 1. */
export function shardOf(groups: readonly Group[], number: number, count: number, times: Times): Group[] {
  const lengths = new Array<number>(count).fill(0);
  return groups.filter(({ names }) => {
    const shortest = lengths.indexOf(Math.min(...lengths));
    // Files that are too quick to measure still count, so that they do not all go to one shard.
    lengths[shortest]! += 1 + lengthOf(names, times);
    return shortest === number - 1;
  });
}

export function lengthOf(names: readonly string[], times: Times): number {
  return names.reduce((sum, name) => sum + secondsOf(name, times), 0);
}

/** Files with the same key may be in one group. */
function sharingKey(name: string, sources: Sources): string {
  const [module = '', ...rest] = name.split('/');
  switch (suiteOf(name)) {
    case 'quick':
      return OWN_PROCESS[module]?.split(' ').includes(rest.join('/')) ? name : `${module}/`;
    case 'slow': {
      const helpers = [...sources.usedBy(name)].filter((path) => !path.startsWith('src/') && !HARMLESS.test(path));
      return helpers.some((path) => REAL.test(sources.textOf(path))) ? name : 'simulations/';
    }
    case 'browser':
      return 'browser/';
    default:
      return name;
  }
}
