/**
 * Stores what a release leaves when it is killed, once and for ever:
 *
 *     node build/test/earlier/store-main.js <commit> <a built clone of it> [names of the data]
 *
 * Clone it to a path that may be read by everybody, such as /tmp/aeron-ts: it is in the files.
 * The data comes into test/earlier/<commit>/data, each with the answers that its clients had.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { ownPorts } from '../ports.ts';
import { pack } from './packed.ts';
import { EARLIER } from './states.ts';

const { values, positionals } = parseArgs({ allowPositionals: true, options: { first: { type: 'string' } } });
const [commit, checkout, ...names] = positionals;
if (commit === undefined || checkout === undefined) {
  throw new Error('needs a commit, and a built clone of it');
}
const target = join(EARLIER, commit, 'data');
const url = (path: string): string => pathToFileURL(join(checkout, path)).href;
const [index, port] = [url('build/dist/index.js'), String(ownPorts())];
const fakeS3 = new URL('../operations/store/fake-s3.js', import.meta.url).href;

/** Returns the arguments of Node.js for each run of a program in store/, which ends by killing itself. */
type Runs = (directory: string, answers: string) => string[][];

const run =
  (program: string, ...more: string[]): Runs =>
  (directory, answers) => [[program, checkout, directory, port, answers, ...more]];

/** The built clone that `--first` names begins the data. */
const upgraded =
  (program: string): Runs =>
  (directory, answers) =>
    [values.first!, checkout].map((version) => [program, version, directory, port, answers]);

const OF_EACH_RELEASE: Readonly<Record<string, Runs>> = {
  archive: (directory, answers) => [['store-archive.mjs', index, directory, port, answers]],
  counter(directory, answers) {
    const [sample, tool] = [url('build/samples/counter/counter-service.js'), join(checkout, 'build/dist/aeron.js')];
    return [['store-counter.mjs', index, sample, directory, port, answers, tool]];
  },
  book: run('store-book.mjs'),
  'book-with-snapshot': run('store-book.mjs', 'snapshot'),
  cluster: run('store-cluster.mjs'),
  releases: run('store-releases.mjs'),
  tables: run('store-tables.mjs', fakeS3),
  results: run('store-results.mjs'),
  seats: run('store-seats.mjs'),
  plans: run('store-plans.mjs'),
};

/** The first lines of their programs say what these need. */
const ON_REQUEST: Readonly<Record<string, Runs>> = {
  math: run('store-math.mjs'),
  rules: run('store-rules.mjs'),
  tolerated: upgraded('store-tolerated.mjs'),
  'unrecorded-results': run('store-results.mjs'),
  'results-upgraded': upgraded('store-results.mjs'),
  'results-stated': run('store-results.mjs', '--rules', '0.4'),
  mistakes(directory, answers) {
    const [words] = run('store-mistakes.mjs')(directory, answers);
    return [['--require', './earlier-clock.cjs', ...words!], words!];
  },
};

function store(name: string, runs: Runs): void {
  const work = mkdtempSync(join(tmpdir(), 'aeron-store-'));
  const data = join(work, 'data');
  // Errors that are stored name the programs by their paths.
  cpSync(join(EARLIER, 'store'), work, { recursive: true });
  for (const words of runs(data, join(target, `${name}.json`))) {
    if (spawnSync('node', words, { cwd: work, stdio: 'inherit' }).signal !== 'SIGKILL') {
      throw new Error(`the program for '${name}' has not come to its end`);
    }
  }
  pack(data, join(target, `${name}.gz`));
  rmSync(work, { recursive: true, force: true });
}

mkdirSync(target, { recursive: true });
for (const name of names.length > 0 ? names : Object.keys(OF_EACH_RELEASE)) {
  store(name, OF_EACH_RELEASE[name] ?? ON_REQUEST[name]!);
}
if (names.length === 0) {
  const program = join(checkout, 'build/test/operations/continuous/record-format-main.js');
  execFileSync('node', [program, join(target, 'continuous.gz')], { stdio: 'inherit' });
}
process.exit();
