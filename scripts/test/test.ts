import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { withSlashes } from '../../src/platform/paths/mod.ts';
import { setExtraCertificatesAside } from '../extra-certificates.ts';
import { ROOT } from '../run.ts';
import { affectedTests, changedFiles } from './changed-tests.ts';
import { prepare } from './prepare.ts';
import { runTests } from './run-tests.ts';
import { type Group, groupTests, lengthOf, shardOf } from './test-groups.ts';
import { Sources } from './test-sources.ts';
import { allTests, suiteOf } from './test-suites.ts';
import { tierOf } from './test-tiers.ts';
import { readTimes, type Time, type Times, writeTimes } from './test-times.ts';

const USAGE = `usage: npm test -- [option ...] [part of a path ...]

Runs the fastest tests and two real failovers. With arguments, runs all quick tests whose paths contain one of them.

  --quick        all quick tests
  --slow         the slow tests instead
  --all          the quick and the slow tests; with --ci, every test
  --interop      the tests with Java instead
  --browser      the tests in a browser instead
  --ci           the tests of .ci/run, which installs what they need
  --except       the files that the arguments do not name
  --changed      only the tests that the uncommitted changes can affect
  --since REF    the same, with the commits since a branch or commit
  --shard 2/3    only the second of three parts of about equal length
  --list         prints the groups of files, and runs nothing
  --prepare      downloads and builds what the tests need, and runs nothing
  --record       writes the times of the files that pass into test/times.tsv`;

const FLAG = { type: 'boolean' } as const;
const TEXT = { type: 'string' } as const;
const OPTIONS = {
  quick: FLAG,
  slow: FLAG,
  all: FLAG,
  interop: FLAG,
  browser: FLAG,
  ci: FLAG,
  except: FLAG,
  changed: FLAG,
  since: TEXT,
  shard: TEXT,
  list: FLAG,
  prepare: FLAG,
  record: FLAG,
  help: { ...FLAG, short: 'h' },
};

/** The options that choose other tests than those of a plain `npm test`. */
const SELECTING = ['quick', 'slow', 'all', 'interop', 'browser', 'ci', 'changed', 'since'] as const;

type Options = ReturnType<typeof parseArgs<{ options: typeof OPTIONS }>>['values'];

process.exitCode = await main().catch((error: Error) => {
  console.error(`${error.message}\nSee \`npm test -- --help\`.`);
  return 1;
});

async function main(): Promise<number> {
  const { values: options, positionals: filters } = parseArgs({ allowPositionals: true, options: OPTIONS });
  if (options.help) {
    console.log(USAGE);
    return 0;
  }
  refuseOptionsOfNpm();
  const sources = new Sources();
  const times = new Map(readTimes());
  const tests = allTests();
  const isFirstTier = filters.length === 0 && SELECTING.every((name) => options[name] === undefined);
  const isChosen = isFirstTier ? (name: string) => tierOf(name, times) === 'npm test' : isInSuite(options, times);
  let names = filter(tests.filter(isChosen), filters.map(sourcePathOf), options);
  if (options.changed || options.since !== undefined) {
    const changed = changedFiles(options.since ?? 'HEAD');
    const affected = affectedTests(names, changed, sources);
    const minutes = Math.ceil(lengthOf(affected, times) / 60);
    console.log(
      `changed files: ${changed.length}. They can affect ${affected.length} of ${names.length} test files, whose times add up to ${minutes} min.`,
    );
    for (const name of tests.filter((each) => changed.includes(`test/${each}.test.ts`) && !isChosen(each))) {
      console.log(`a changed test is left out: ${adviceFor(name, options)}`);
    }
    names = affected;
  }
  const groups = shard(groupTests(names, times, sources), options.shard ?? '1/1', times);
  if (groups.length === 0) {
    console.log(`nothing to run: ${names.length === 0 ? 'no test file is chosen' : `shard ${options.shard} is empty`}`);
    return 0;
  }
  if (options.list) {
    for (const { names } of groups) {
      console.log(`${lengthOf(names, times).toFixed(0).padStart(4)} s  ${names.join(' ')}`);
    }
    return 0;
  }

  prepare(groups);
  if (options.prepare) {
    return 0;
  }
  setExtraCertificatesAside();
  // A store without an access key must not look for the role of this machine.
  process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
  // The first test that installs the package packs it for all.
  const shared = mkdtempSync(join(tmpdir(), 'aeron-packed-'));
  process.env['PACKED_TARBALL'] = join(shared, 'package.tgz');
  if (groups.some((group) => group.names.includes('ci/fresh-seeds'))) {
    process.env['FRESH_SEED'] ||= String(randomInt(1e6, 1e8));
    console.log(`The search with fresh seeds starts at FRESH_SEED=${process.env['FRESH_SEED']}.`);
  }
  const record = (name: string, time: Time): void => writeTimes(times.set(name, time), tests);
  const code = await runTests(groups, options.record ? { onTime: record } : {});
  rmSync(shared, { recursive: true });
  if (isFirstTier) {
    console.log('For the rest, run `npm test -- --quick`, `npm run test:all` or `.ci/run --all`: see CONTRIBUTING.md.');
  }
  return code;
}

/** npm keeps the options that come before `--`, and passes them as variables. Other tests than the intended ones would pass. */
function refuseOptionsOfNpm(): void {
  // These two are also settings of npm, which an .npmrc may have.
  const names = Object.keys(OPTIONS).filter((name) => name !== 'all' && name !== 'browser');
  const name = names.find((each) => process.env[`npm_config_${each}`] !== undefined);
  if (name !== undefined) {
    throw new Error(`npm has taken --${name} for itself; put -- before it, as in \`npm test -- --${name}\``);
  }
}

/** Accepts what a shell completes: an absolute path, one with './', or that of the built file. */
function sourcePathOf(part: string): string {
  return withSlashes(part.replace(join(ROOT, '/'), ''))
    .replace(/^(\.\/)?(build\/(?=test\/))?/, '')
    .replace(/\.test\.js$/, '.test.ts');
}

function adviceFor(name: string, { ci: isCi }: Options): string {
  const suite = suiteOf(name);
  const options = suite === 'ci' || isCi ? 'ci --all' : suite;
  return `${name} is in the ${suite} suite, which --${options} runs`;
}

function isInSuite(options: Options, times: Times): (name: string) => boolean {
  if (options.ci) {
    return (name) => options.all === true || tierOf(name, times) !== '--all';
  }
  const named = (['quick', 'slow', 'interop', 'browser'] as const).filter((suite) => options[suite]);
  const suites = options.all ? ['quick', 'slow', ...named] : named;
  return (name) => (suites.length === 0 ? suiteOf(name) === 'quick' : suites.includes(suiteOf(name)));
}

function filter(names: readonly string[], parts: readonly string[], options: Options): string[] {
  const isExcept = options.except === true;
  const matches = (name: string, part: string): boolean => `test/${name}.test.ts`.includes(part);
  const unknown = parts.find((part) => !names.some((name) => matches(name, part)));
  if (unknown !== undefined) {
    const other = allTests().find((name) => matches(name, unknown));
    const hint = other === undefined ? '' : `; ${adviceFor(other, options)}`;
    throw new Error(`no test of this suite has '${unknown}' in its path${hint}`);
  }
  return names.filter((name) => parts.length === 0 || parts.some((part) => matches(name, part)) !== isExcept);
}

function shard(groups: readonly Group[], text: string, times: Times): Group[] {
  const [number = 0, count = 0] = /^(\d{1,3})\/(\d{1,3})$/.exec(text)?.slice(1).map(Number) ?? [];
  if (number < 1 || number > count) {
    throw new Error(`--shard takes a part and the number of parts, from 1/1 to 999/999, not '${text}'`);
  }
  return shardOf(groups, number, count, times);
}
