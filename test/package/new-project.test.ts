import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, linkSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { Child } from '../interop/child.ts';
import { ownPorts } from '../ports.ts';
import { consoleBlocks, patternOf } from '../samples/console-blocks.ts';
import { PACKAGE, PackedProject } from './packed-project.ts';
import { runReadmePrograms } from './readme-programs.ts';

const LONG_MS = 120_000;
const DEFAULT_MEMBERS = 'localhost:9000,localhost:9010,localhost:9020';
const guide = readFileSync(join(ROOT, 'docs/start/quick-start.md'), 'utf8');

describe('`aeron new`, from the package', () => {
  let place: PackedProject;
  const children: Child[] = [];
  before(() => {
    place = new PackedProject();
    const installed = join(place.directory, 'node_modules');
    mkdirSync(join(installed, '.bin'));
    symlinkSync(join(place.folder, PACKAGE.bin.aeron), join(installed, '.bin', 'aeron'));
    for (const name of ['esbuild', 'zod']) {
      symlinkSync(join(ROOT, 'node_modules', name), join(installed, name));
    }
  });
  after(async () => {
    await Promise.allSettled(children.map((child) => (child.ended ? undefined : child.kill('SIGTERM'))));
    place.remove();
  });

  const members = () => [0, 10, 20].map((offset) => `localhost:${ownPorts() + offset}`).join();
  const start = (folder: string, command: string, ...words: readonly string[]): Child => {
    const environment = {
      MEMBERS: members(),
      // Otherwise Node.js runs no tests in a process of a test.
      NODE_TEST_CONTEXT: undefined,
      PATH: [...[place.directory, ROOT].map((root) => join(root, 'node_modules', '.bin')), process.env['PATH']].join(
        delimiter,
      ),
    };
    const child = new Child([command, ...words].join(' '), command, words, environment, join(place.directory, folder));
    children.push(child);
    return child;
  };
  const aeron = (...words: string[]) =>
    start('.', process.execPath, join(place.folder, PACKAGE.bin.aeron), 'new', ...words);

  it('writes the files that docs/start/quick-start.md shows', () => {
    const source = join(place.folder, 'samples', 'ledger', 'src');
    const code = readdirSync(source).map((file) => readFileSync(join(source, file), 'utf8'));
    const quotes = [...guide.matchAll(/^```ts\n([\s\S]*?)^```$/gm)].map(([, quote]) => quote!);
    assert(quotes.length >= 4);
    assert.deepEqual(
      quotes.filter((quote) => !code.some((text) => text.includes(quote))),
      [],
    );
  });

  it('writes a project in which the commands of docs/start/quick-start.md work', async () => {
    mkdirSync(join(place.directory, 'clone'));
    const running = new Map<string, Child>();
    const source = (file: string) => join(place.directory, 'my-service', 'src', file);
    const original = readFileSync(join(place.folder, 'samples/ledger/src/ledger.ts'), 'utf8');
    let gateway = '';
    const shell = (command: string) => {
      const local = command
        .replace(DEFAULT_MEMBERS, members())
        .replace(/^npx /, '')
        .replace(/^npm run deploy .*/, '$& -- --yes')
        .replace(/^curl localhost:8080/, `curl --silent --write-out '\\n' ${gateway}`)
        .replace(/^npm run dev$/, `$& -- --port ${ownPorts()} --listen 0 --console 0`);
      return start(command.includes('aeron new') ? 'clone' : 'my-service', 'sh', '-c', `exec ${local}`);
    };
    /** What the text between the blocks tells the reader to do. */
    const prepare = async (next: string) => {
      const dev = running.get('dev')!;
      if (next.startsWith('curl')) {
        gateway = /http:\S+/.exec(await dev.line(/Gateway/))![0];
      } else if (next === 'npm test') {
        // `npm start` checks its types later.
        const text = "new Map<Temporal.Instant, string>().getOrInsert(Temporal.Now.instant(), 'own tests run')";
        writeFileSync(source('own.test.ts'), `console.log(${text});\n`);
      } else if (next.includes('is down')) {
        dev.type('k\n');
      } else if (next.includes('Deployed')) {
        const [, context, added] = /^```diff\n (.*\n)\+(.*\n)/m.exec(guide)!;
        writeFileSync(source('ledger.ts'), original.replace(context!, context! + added));
      } else if (next === 'npm start') {
        dev.type('q\n');
        assert.equal(await dev.exit(LONG_MS), 0);
      } else if (next.startsWith('npm run deploy')) {
        writeFileSync(source('ledger.ts'), original);
        const unconfirmed = shell(`aeron deploy ${DEFAULT_MEMBERS} --credentials credentials/operator.key`);
        assert.equal(await unconfirmed.exit(LONG_MS), 1);
        assert.match(unconfirmed.output, /nothing was deployed; .* add --yes/);
      }
    };
    for (const { label, command, output } of consoleBlocks(guide)) {
      if (/^npm ci|npm install$/.test(command ?? '')) {
        continue; // `PackedProject` has done the same.
      }
      await prepare(command ?? output[0]!);
      const child = command === undefined ? running.get(label.replace('of ', ''))! : shell(command);
      running.set(label || command!, child);
      for (const line of output) {
        const found = await child.line(new RegExp(patternOf(line).source.replace('\\.\\.\\.', '\\w+')), LONG_MS);
        assert(!line.startsWith('{') || found === line, `${found} instead of ${line}`);
      }
      if (label === '') {
        assert.equal(await child.exit(LONG_MS), 0, child.output);
      }
    }
    assert.match(running.get('npm test')!.output, /own tests run/);
    assert.match(running.get('client')!.output, /^member \d is lost$.*^(\d+) transfers of 1, and bob has \1 more$/ms);

    const http = readFileSync(join(ROOT, 'docs/build/http-gateway.md'), 'utf8');
    const server = shell(`${/^ {4}(npx aeron gateway .*)$/m.exec(http)![1]} --listen localhost:0`);
    gateway = /http:\S+/.exec(await server.line(/The gateway is at/))![0];
    const calls = [...http.matchAll(/^ {4}(curl localhost.*)\n {4}(.*)$/gm)];
    assert.equal(calls.length, 2);
    // The second time, the key of the deposit keeps it from being applied.
    for (const [, command, answer] of [...calls, ...calls]) {
      assert.equal(await shell(command!).line(/./, LONG_MS), answer);
    }
    assert.equal(await server.kill('SIGTERM', LONG_MS), 0);
    const started = running.get('members')!;
    for (const member of [0, 1, 2]) {
      process.kill(Number((await started.nthLine(/has started: process/, member)).split(' ').at(-1)), 'SIGTERM');
    }
    assert.equal(await started.exit(LONG_MS), 0, started.output);
  });

  it('comes with a README.md whose programs run', () => runReadmePrograms(place.directory));

  it('writes a shop that passes its tests', async () => {
    const created = aeron('shop', '--template', 'shop');
    assert.equal(await created.exit(LONG_MS), 0, created.output);
    const tests = start('shop', 'npm', 'test');
    assert.equal(await tests.exit(LONG_MS), 0, tests.output);
    assert.match(tests.output, /\bpass [1-9]/);
  });

  it('writes a project that uses the installed version, from the registry or as a tarball', async () => {
    // pnpm installs files with the same content like this, and npm cannot pack them.
    linkSync(join(place.folder, 'README.md'), join(place.folder, 'docs', 'same.md'));
    const write = async (project: string, installed: string) => {
      const dependencies = { 'aeron-ts': installed };
      writeFileSync(join(place.directory, 'package.json'), JSON.stringify({ type: 'module', dependencies }));
      const command = aeron(project);
      assert.equal(await command.exit(LONG_MS), 0, command.output);
      const manifest = JSON.parse(readFileSync(join(place.directory, project, 'package.json'), 'utf8'));
      assert.equal(manifest.name, project);
      assert.doesNotMatch(Object.values(manifest.scripts).join('\n'), /^exec|&& exec/m, "Yarn's shell has no exec");
      const tarballs = readdirSync(join(place.directory, project)).filter((file) => file.endsWith('.tgz'));
      return [manifest.dependencies['aeron-ts'], ...tarballs];
    };
    const tarball = `aeron-ts-${PACKAGE.version}.tgz`;
    assert.deepEqual(await write('from-git', 'git+file:///srv/aeron-ts'), [`file:${tarball}`, tarball]);
    assert.deepEqual(await write('from-registry', '^0.1.0'), [`^${PACKAGE.version}`]);
    const files = execFileSync('tar', ['-tf', join(place.directory, 'from-git', tarball)], { encoding: 'utf8' });
    assert(files.includes('package/build/dist/aeron.js'), files);
  });

  it('is also available as the package create-aeron-ts, in the same version', async () => {
    const create = join(place.directory, 'node_modules', 'create-aeron-ts');
    cpSync(join(ROOT, 'create'), create, { recursive: true });
    const manifest = JSON.parse(readFileSync(join(create, 'package.json'), 'utf8'));
    assert.deepEqual([manifest.version, manifest.dependencies['aeron-ts']], [PACKAGE.version, PACKAGE.version]);
    const command = start('.', process.execPath, join(create, manifest.bin['create-aeron-ts']), 'created');
    assert.equal(await command.exit(LONG_MS), 0, command.output);
    assert(readdirSync(join(place.directory, 'created')).includes('package.json'));
  });

  it('refuses folders that are not empty, and invalid package names', async () => {
    const refuses = async (words: readonly string[], text: RegExp) => {
      const command = aeron(...words);
      assert.equal(await command.exit(LONG_MS), 1);
      assert.match(command.output, text);
    };
    mkdirSync(join(place.directory, 'full', 'src'), { recursive: true });
    await refuses(['full'], /^aeron new: full is not empty; name a new folder$/m);
    await refuses(['My Bank'], /^aeron new: 'My Bank' cannot be the name of a package; use small letters, /m);
    await refuses(['aeron-ts'], /^aeron new: 'aeron-ts' cannot be the name of a package/m);
    await refuses(
      ['a', '--template', 'blog'],
      /^aeron new: there is no template 'blog'; choose one of ledger, shop, clustered-service$/m,
    );
    await refuses([], /^aeron new: needs one <folder>, as in `aeron new my-service`$/m);
    await refuses(['a', 'b'], /^aeron new: needs one <folder>/m);
    assert(!readdirSync(place.directory).includes('My Bank'));
  });
});
