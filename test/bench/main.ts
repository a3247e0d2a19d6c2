/**
 * `npm run bench`: measures this project and Java's Aeron in turn, or this clone and an earlier one, and keeps the
 * results.
 */
import { parseArgs } from 'node:util';
import { application, telemetry } from './application.ts';
import { archive } from './archive.ts';
import { cluster } from './cluster.ts';
import { type Benchmark, comparison, type Settings } from './compare.ts';
import { watching } from './console.ts';
import { counts } from './counts.ts';
import { drivers } from './drivers.ts';
import { growth } from './growth.ts';
import { kit, security } from './kit.ts';
import { latency } from './latency.ts';
import type { Side } from './measurement.ts';
import { network } from './network.ts';
import { overload } from './overload.ts';
import { overview } from './overview.ts';
import { commits, peers, reads } from './peers.ts';
import { beginProfiles, takeProfile } from './profile.ts';
import { rates } from './rates.ts';
import { report } from './report.ts';
import { keeper } from './results.ts';
import { saturation } from './saturation.ts';
import { prepareBaseline } from './start-program.ts';
import { summary } from './summary.ts';
import { tpcc } from './tpcc.ts';
import { ipc, udp } from './transport.ts';

const BENCHMARKS: Readonly<Record<string, Benchmark>> = {
  overview,
  application,
  tpcc,
  telemetry,
  summary: comparison(summary),
  ipc: comparison(ipc),
  udp: comparison(udp),
  drivers,
  archive: comparison(archive),
  cluster: comparison(cluster),
  growth: comparison(growth),
  kit,
  security,
  peers,
  commits,
  reads,
  counts,
  latency,
  rates,
  network,
  overload,
  saturation,
  console: watching,
};

const USAGE = `usage: npm run bench -- [benchmark ...] [options]
       npm run bench -- report    fills docs/reference/benchmarks.md with the latest results, which may come from several runs,
                                  and draws its plots in docs/pictures
benchmarks: ${Object.keys(BENCHMARKS).join(', ')}; the first by default, which takes about a minute
  --only <text>     only rows whose names contain this text; given several times, all of them
                    in counts and latency: the floor, and the systems whose names contain any of the texts
                    in application and tpcc: the systems whose names contain any of the texts
                    in network: a link, such as '30 ms, 1 %' or 'no loss', or a system, such as kit or TCP
  --rounds <count>  how often each side has its turn; 3 by default, 5 in latency, 1 in overview, counts, network, peers, commits,
                    reads, overload, saturation and tpcc
  --seconds <time>  how long to measure, after a warm-up of the same length; 4 by default, 1 in the overview, 2 in latency,
                    3 in rates and application, 12 in commits and reads; latency warms up with a fixed number of calls, and overload for 2 s;
                    in saturation: the load before each operation, 2 by default
  --side <side>     one side alone: typescript, java or baseline; in overload, java includes etcd
  --profile         our side alone, in one round, with the share of each component in its time
AERONMD=<path> names upstream's C driver
BENCH_BASELINE=<folder> compares with another clone of this project, which must be built, instead of Java's Aeron;
  application, counts, latency, rates, telemetry and tpcc measure it in addition`;

try {
  process.exit(await main(process.argv.slice(2)));
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exit(2);
}

/** Returns the exit code. */
async function main(args: string[]): Promise<number> {
  if (args[0] === 'report') {
    console.log(`docs/reference/benchmarks.md has the latest results of ${report(BENCHMARKS).join(', ') || 'nothing'}`);
    return 0;
  }
  const baseline = process.env['BENCH_BASELINE'];
  const { benchmarks, isProfiled, ...settings } = parse(args, baseline === undefined ? 'java' : 'baseline');
  if (baseline !== undefined) {
    prepareBaseline(baseline);
  }
  if (isProfiled) {
    beginProfiles();
  }
  const variable = baseline === undefined ? '' : `BENCH_BASELINE=${baseline} `;
  const keep = keeper(`${variable}npm run bench -- ${args.map(quoted).join(' ')}`, settings);
  let failed = 0;
  let measured = 0;
  for (const name of benchmarks) {
    const { run, heading, rows } = BENCHMARKS[name]!;
    let isFirst = true;
    failed += await run(settings, (result) => {
      console.log(isFirst ? `\n## ${name}\n\n${heading(Object.keys(result.sides))}\n${rows(result)}` : rows(result));
      isFirst = false;
      measured++;
      if (isProfiled) {
        console.log(takeProfile());
      } else {
        keep(name, result);
      }
    });
  }
  if (measured + failed === 0) {
    throw new Error(`no row of ${benchmarks.join(', ')} contains ${settings.only.join(' and ')}`);
  }
  return failed === 0 ? 0 : 1;
}

/** @throws Error when the command line has a mistake */
function parse(
  args: string[],
  second: Side,
): Settings & { readonly benchmarks: readonly string[]; readonly isProfiled: boolean } {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      only: { type: 'string', multiple: true, default: [] },
      rounds: { type: 'string' },
      seconds: { type: 'string' },
      side: { type: 'string' },
      profile: { type: 'boolean', default: false },
    },
  });
  const sides: readonly Side[] = ['typescript', second];
  const all = Object.keys(BENCHMARKS);
  const benchmarks =
    positionals.length === 0 ? all.slice(0, 1) : positionals.map((name) => oneOf('benchmark', name, all));
  const { rounds, seconds } = BENCHMARKS[benchmarks[0]!]!.defaults ?? { rounds: values.profile ? 1 : 3, seconds: 4 };
  const side = values.profile ? 'typescript' : values.side;
  return {
    benchmarks,
    isProfiled: values.profile,
    only: values.only,
    rounds: positive('--rounds', values.rounds ?? String(rounds)),
    seconds: positive('--seconds', values.seconds ?? String(seconds)),
    sides: side === undefined ? sides : [oneOf('--side', side, sides)],
  };
}

/** A word of a command line, as a shell needs it. */
function quoted(word: string): string {
  return /^[\w./=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

function oneOf<T extends string>(what: string, value: string, allowed: readonly T[]): T {
  const found = allowed.find((each) => each === value);
  if (found === undefined) {
    throw new Error(`${what} is '${value}', and must be one of ${allowed.join(', ')}\n${USAGE}`);
  }
  return found;
}

function positive(option: string, value: string): number {
  if (!(Number(value) > 0)) {
    throw new Error(`${option} is '${value}', and must be a number above 0\n${USAGE}`);
  }
  return Number(value);
}
