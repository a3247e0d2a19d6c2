/**
 * Stores what a released state leaves when it is killed, once and for ever:
 *
 *     node build/test/earlier/store-main.js <commit> <a clone of that commit, built with `npm run bundle` or `npm run build`>
 *
 * Clone it to a path that may be read by everybody, such as /tmp/aeron-ts: it is in the files.
 *
 * They come into test/earlier/<commit>/data, each with the answers that its clients had. Nobody edits them.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../../scripts/run.ts';
import { ownPorts } from '../ports.ts';
import { pack } from './packed.ts';

const [commit, checkout] = process.argv.slice(2);
if (commit === undefined || checkout === undefined) {
  throw new Error('needs a commit, and a built clone of it');
}
const target = join(ROOT, 'test', 'earlier', commit, 'data');
mkdirSync(target, { recursive: true });
const hasKit = existsSync(join(checkout, 'build/dist/kit.js'));
const url = (path: string) => pathToFileURL(join(checkout, path)).href;
const index = url(hasKit ? 'build/dist/index.js' : 'build/src/mod.js');
const tool = join(checkout, hasKit ? 'build/dist/aeron.js' : 'build/src/cli/main.js');
const port = String(ownPorts());

/** Runs a program that stores something in a directory and kills itself. */
function store(name: string, program: string, words: (directory: string, answers: string) => readonly string[]): void {
  const work = mkdtempSync(join(tmpdir(), 'aeron-store-'));
  const data = join(work, 'data');
  // Errors that are stored name the programs by their paths.
  cpSync(join(ROOT, 'test', 'earlier', 'store'), work, { recursive: true });
  const path = join(work, program);
  const { signal } = spawnSync(process.execPath, [path, ...words(data, join(target, `${name}.json`))], {
    stdio: 'inherit',
  });
  if (signal !== 'SIGKILL') {
    throw new Error(`${program} has not come to its end`);
  }
  pack(data, join(target, `${name}.gz`));
  rmSync(work, { recursive: true, force: true });
}

store('archive', 'store-archive.mjs', (data, answers) => [index, data, port, answers]);
store('counter', 'store-counter.mjs', (data, answers) => [
  index,
  url('build/samples/counter/counter-service.js'),
  data,
  port,
  answers,
  tool,
]);
if (hasKit) {
  store('book', 'store-book.mjs', (data, answers) => [checkout, data, port, answers]);
  store('book-with-snapshot', 'store-book.mjs', (data, answers) => [checkout, data, port, answers, 'snapshot']);
}
if (existsSync(join(checkout, 'src/operations'))) {
  store('cluster', 'store-cluster.mjs', (data, answers) => [checkout, data, port, answers]);
}
if (['src/kit/release', 'src/kit/code/release'].some((path) => existsSync(join(checkout, path)))) {
  store('releases', 'store-releases.mjs', (data, answers) => [checkout, data, port, answers]);
}
if (existsSync(join(checkout, 'src/kit/table'))) {
  const fakeS3 = new URL('../operations/store/fake-s3.js', import.meta.url).href;
  store('tables', 'store-tables.mjs', (data, answers) => [checkout, data, port, answers, fakeS3]);
}
if (existsSync(join(checkout, 'src/cluster/service/replay/replay-check.ts'))) {
  store('results', 'store-results.mjs', (data, answers) => [checkout, data, port, answers]);
}
if (existsSync(join(checkout, 'src/cluster/files/term-mark.ts'))) {
  store('seats', 'store-seats.mjs', (data, answers) => [checkout, data, port, answers]);
}
process.exit();
