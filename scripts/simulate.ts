import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { enforceWindowsFileRules } from '../src/platform/simulated/windows-file-rules.ts';
import { formatStoryLine, type TraceEvent } from '../src/simulation/internal.ts';
import { ALL_SUITES } from '../test/simulation/all-suites.ts';
import type { SeedOutcome } from '../test/simulation/suites/suite.ts';

type Suite = (typeof ALL_SUITES)[number];

const USAGE = `usage: npm run simulate -- [--suite <name>] [--first <seed>] [--seeds <count> | --minutes <minutes>] [--until-failure] [--jobs <threads>] [--simplify]
       npm run simulate -- [--suite <name>] --seed <seed> [--trace] [--simplify]
       npm run simulate -- --story <address of the playground> [--trace] [--run-code]
--windows gives the disks the file rules of Windows.
suites: ${ALL_SUITES.map((suite) => `${suite.name} (${suite.description})`).join(', ')}`;

/** Number of lines of a story that are printed when a seed fails. With `--seed`, all are printed. */
const LAST_LINES = 40;
const USUAL_SEEDS = 20;

interface Arguments {
  readonly suite: Suite;
  readonly first: number;
  readonly count: number;
  /** No seed begins later than this. */
  readonly minutes: number;
  readonly isUntilFailure: boolean;
  readonly jobs: number;
  /** Whether to show the simplest scenario with which a seed still fails. */
  readonly isSimplified: boolean;
  /** Whether one seed was requested, whose whole story is printed. */
  readonly isSingle: boolean;
  readonly isTraced: boolean;
}

/** Plays the run of a seed, one at a time. */
type Player = (seed: number) => Promise<SeedOutcome>;

const RULES: string[] = process.argv.filter((arg) => arg === '--windows');
if (RULES.length > 0) {
  enforceWindowsFileRules();
}

/** `npm run simulate -- --suite transport --seeds 200`: runs a simulation for each seed, and checks its invariants. */
if (isMainThread) {
  process.exit(await main(process.argv.slice(2)));
} else {
  const suite = suiteOf(workerData);
  parentPort!.on('message', async (seed: number) => parentPort!.postMessage(await suite.run(seed)));
}

async function main(args: readonly string[]): Promise<number> {
  let parsed: Arguments;
  try {
    if (args.includes('--story')) {
      return await tellStory(args);
    }
    parsed = parse(args);
  } catch (error) {
    console.error((error as Error).message);
    return 2;
  }
  return simulate(parsed);
}

/** Plays the story of an address of the playground. */
async function tellStory(args: readonly string[]): Promise<number> {
  const [option, address, ...others] = args.filter((arg) => arg !== '--trace' && arg !== '--run-code');
  if (option !== '--story' || address === undefined || others.length > 0) {
    throw new Error(`--story takes an address in quotes, and no other options but --trace and --run-code\n${USAGE}`);
  }
  const { printStory } = await import('./site/playground-story.ts');
  return printStory(address, args.includes('--run-code'), args.includes('--trace') ? printEvent : undefined);
}

async function simulate(args: Arguments): Promise<number> {
  const { suite, isSingle, isSimplified, isUntilFailure, jobs } = args;
  const startMs = performance.now();
  const traces = createHash('sha256');
  let passed = 0;
  let failed = 0;
  let virtualNs = 0;
  let messages = 0;
  const visits = new Map(suite.visitable.map((what) => [what, 0]));
  const players = Array.from({ length: jobs }, () => (jobs === 1 ? newPlayer(args) : newPlayerInThread(suite)));
  for await (const outcome of inOrder(seedsOf(args), players)) {
    virtualNs += outcome.durationNs;
    messages += outcome.deliveredMessages;
    traces.update(outcome.traceHash);
    for (const [what, count] of outcome.visits) {
      visits.set(what, (visits.get(what) ?? 0) + count);
    }
    outcome.failure === undefined ? passed++ : failed++;
    if (isSingle || outcome.failure !== undefined) {
      report(suite, outcome, isSingle);
    }
    if (isSimplified && outcome.failure !== undefined) {
      console.log(`--- the simplest scenario with which seed ${outcome.seed} fails`);
      report(suite, await suite.simplify(outcome.seed), isSingle, '--simplify');
    }
    if (isUntilFailure && failed > 0) {
      break;
    }
  }
  const { user, system } = process.cpuUsage();
  const seconds = (performance.now() - startMs) / 1000;
  console.log(`${messages} messages checked in ${(virtualNs / 1e9).toFixed(0)} s of virtual time`);
  console.log(
    `${(virtualNs / 3600e9 / ((user + system) / 60e6)).toFixed(2)} simulated hours a minute of processor time; ` +
      `${seconds.toFixed(1)} s, ${((passed + failed) / seconds).toFixed(1)} seeds per second`,
  );
  reportVisits(visits);
  console.log(`trace hash of all seeds ${traces.digest('hex').slice(0, 16)}`);
  console.log(`${passed} passed, ${failed} failed`);
  return failed === 0 ? 0 : 1;
}

function* seedsOf({ first, count, minutes }: Arguments): Generator<number> {
  const endMs = performance.now() + minutes * 60_000;
  for (let seed = first; seed < first + count && performance.now() < endMs; seed++) {
    yield seed;
  }
}

/** Has each player play one seed after the other. Yields the outcomes in the order of the seeds. */
async function* inOrder(seeds: Iterator<number>, players: readonly Player[]): AsyncGenerator<SeedOutcome> {
  const outcomes: Promise<SeedOutcome>[] = [];
  const playNext = (player: Player): void => {
    const next = seeds.next();
    if (next.done !== true) {
      const outcome = player(next.value);
      outcomes.push(outcome);
      outcome.then(
        () => playNext(player),
        () => {},
      );
    }
  };
  players.forEach(playNext);
  for (let outcome = outcomes.shift(); outcome !== undefined; outcome = outcomes.shift()) {
    yield await outcome;
  }
}

function printEvent({ timeNs, host, kind, detail }: TraceEvent): void {
  console.log(formatStoryLine({ timeNs, text: `  ${host} ${kind} ${detail}` }));
}

function newPlayer({ suite, isTraced }: Arguments): Player {
  const options = isTraced ? { onTrace: printEvent } : {};
  // The outcome of the seed before is reported first.
  return (seed) => new Promise((resolve) => setImmediate(() => resolve(suite.run(seed, options))));
}

function newPlayerInThread(suite: Suite): Player {
  const worker = new Worker(new URL(import.meta.url), { workerData: suite.name, argv: RULES });
  return async (seed) => {
    worker.postMessage(seed);
    const [outcome] = await once(worker, 'message');
    return outcome;
  };
}

/** Prints what the runs went through, and what none of them did: 'fault: crash 12, kill 30; never wipe'. */
function reportVisits(visits: ReadonlyMap<string, number>): void {
  const kinds = new Set([...visits.keys()].map((what) => what.split(': ')[0]!));
  for (const kind of kinds) {
    const ofKind = [...visits].filter(([what]) => what.startsWith(`${kind}: `));
    const named = ofKind.map(([what, count]) => ({ name: what.slice(kind.length + 2), count }));
    const seen = named.filter(({ count }) => count > 0).map(({ name, count }) => `${name} ${count}`);
    const never = named.filter(({ count }) => count === 0).map(({ name }) => name);
    console.log(`${kind}: ${seen.join(', ')}${never.length === 0 ? '' : `; never ${never.join(', ')}`}`);
  }
}

function report(suite: Suite, outcome: SeedOutcome, isWhole: boolean, option = ''): void {
  const { seed, scenario, story, failure } = outcome;
  console.log(`--- ${suite.name} seed ${seed} ${failure === undefined ? 'passed' : 'FAILED'}`);
  for (const line of scenario) {
    console.log(`    ${line}`);
  }
  const shown = isWhole ? story : story.slice(-LAST_LINES);
  if (shown.length < story.length) {
    console.log(`    ... ${story.length - shown.length} earlier lines; --seed ${seed} shows all`);
  }
  for (const line of shown) {
    console.log(formatStoryLine(line));
  }
  if (failure !== undefined) {
    console.log(failure.stack ?? String(failure));
    console.log(`replay: npm run simulate -- --suite ${suite.name} --seed ${seed} ${[...RULES, option].join(' ')}`);
  }
  console.log(`--- trace hash ${outcome.traceHash}`);
}

function parse(args: readonly string[]): Arguments {
  const options = new Map<string, string>();
  for (let i = 0; i < args.length; i++) {
    const name = args[i]!;
    if (['--trace', '--simplify', '--until-failure', '--windows'].includes(name)) {
      options.set(name, '');
    } else if (
      ['--suite', '--seeds', '--seed', '--first', '--minutes', '--jobs'].includes(name) &&
      i + 1 < args.length
    ) {
      options.set(name, args[++i]!);
    } else {
      throw new Error(`unknown option or missing value: '${name}'\n${USAGE}`);
    }
  }
  const isSingle = options.has('--seed');
  const isUnlimited = options.has('--minutes') || options.has('--until-failure');
  const isTraced = options.has('--trace');
  return {
    suite: suiteOf(options.get('--suite') ?? 'transport'),
    first: integer(options, isSingle ? '--seed' : '--first', 1),
    count: isSingle ? 1 : integer(options, '--seeds', isUnlimited ? Number.POSITIVE_INFINITY : USUAL_SEEDS),
    minutes: integer(options, '--minutes', Number.POSITIVE_INFINITY),
    isSimplified: options.has('--simplify'),
    isUntilFailure: options.has('--until-failure'),
    // Only one thread prints what happens.
    jobs: isTraced ? 1 : Math.max(1, integer(options, '--jobs', 1)),
    isSingle,
    isTraced,
  };
}

function integer(options: ReadonlyMap<string, string>, name: string, byDefault: number): number {
  const text = options.get(name);
  if (text === undefined) {
    return byDefault;
  }
  if (!/^\d{1,9}$/.test(text)) {
    throw new Error(`${name} takes a whole number from 0 to 999999999, not '${text}'\n${USAGE}`);
  }
  return Number(text);
}

function suiteOf(name: string): Suite {
  const suite = ALL_SUITES.find((each) => each.name === name);
  if (suite === undefined) {
    throw new Error(`there is no suite '${name}'; the suites are: ${ALL_SUITES.map((each) => each.name).join(', ')}`);
  }
  return suite;
}
