import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { codeBlocksOf } from '../../scripts/site/code-blocks.ts';
import { brokenLinks } from '../../scripts/site/links.ts';
import { PACKAGE, PackedProject } from './packed-project.ts';

const { exports, name, version } = PACKAGE;
const ENTRIES = Object.keys(exports)
  .filter((path) => !path.endsWith('.json'))
  .map((path) => name + path.slice(1));
/** The source maps of the bundles stay in the clone. */
const MAPS = join(ROOT, 'build/dist');
const MAX_UNPACKED_LENGTH = 14_000_000;

describe('the package in an empty project', () => {
  let project: PackedProject;
  let dist: string;
  before(() => {
    project = new PackedProject();
    dist = join(project.folder, 'build/dist');
  });
  after(() => project.remove());

  const node = (...args: string[]) =>
    execFileSync(process.execPath, args, { cwd: project.directory, encoding: 'utf8', timeout: 240_000 });
  const sourcesOf = (map: string): string[] => JSON.parse(readFileSync(join(MAPS, map), 'utf8')).sources;

  it('has every file that its pages link to, except the source that the internals explain', () => {
    const pages = readdirSync(project.folder, { recursive: true, encoding: 'utf8' }).filter(
      (path) => path.endsWith('.md') && !path.includes('node_modules'),
    );
    assert(pages.includes('README.md'));
    assert.deepEqual(
      brokenLinks(project.folder, pages).filter((link) => !/^docs\/internals\/\S+ \.\.\/\.\.\/src\//.test(link)),
      [],
    );
  });

  it('has entry points that can be imported, and only the hooks need React', () => {
    const hooks = 'aeron-ts/kit/react';
    const program = ENTRIES.filter((entry) => entry !== hooks)
      .map((entry) => `await import('${entry}');`)
      .join('\n');
    node('--input-type=module', '--eval', `${program}\nprocess.exit(0);`);
    symlinkSync(join(ROOT, 'node_modules', 'react'), join(project.directory, 'node_modules', 'react'));
    node('--input-type=module', '--eval', `await import('${hooks}');`);
  });

  it('has types for every entry point, and for the complete programs in the guides', () => {
    writeFileSync(join(project.directory, 'entries.ts'), ENTRIES.map((entry) => `import '${entry}';`).join('\n'));
    const guides = [
      'README.md',
      ...readdirSync(join(project.folder, 'docs'), { recursive: true, encoding: 'utf8' })
        .filter((name) => name.endsWith('.md'))
        .map((name) => join('docs', name)),
    ];
    const programs = guides.flatMap(codeBlocksOf).filter(({ kind }) => kind === 'program');
    assert.ok(programs.length >= 5, `${programs.length} programs`);
    programs.forEach(({ code }, i) => {
      writeFileSync(join(project.directory, `program-${i}.ts`), code);
    });
    assert.equal(project.checkTypes('*.ts', { skipLibCheck: false }), '');
  });

  it('installs the command aeron, which prints its version', () => {
    assert.equal(node(join(project.folder, PACKAGE.bin.aeron), '--version'), `${name} ${version}\n`);
  });

  it('has an executable command after each build, since npx sets the mode only when it first links a clone', () => {
    assert.equal(
      execFileSync(join(ROOT, PACKAGE.bin.aeron), ['--version'], { encoding: 'utf8' }),
      `${name} ${version}\n`,
    );
  });

  it('unpacks to at most 14 MB, without sources, source maps, compiled samples or internal declarations', () => {
    const files = readdirSync(project.folder, { recursive: true, encoding: 'utf8' })
      .map((path) => ({ path, stats: statSync(join(project.folder, path)) }))
      .filter(({ stats }) => stats.isFile());
    const length = files.reduce((sum, { stats }) => sum + stats.size, 0);
    assert(length <= MAX_UNPACKED_LENGTH, `${length} bytes`);
    const product =
      /^([^/]+|build\/dist\/[^/]+\.c?js|build\/src\/(?!cli\/).*\.(d\.ts|cjs)|(docs|samples|schemas)\/.*)$/;
    assert.deepEqual(
      files.map(({ path }) => path).filter((path) => !product.test(path)),
      [],
    );
    assert.doesNotMatch(readFileSync(join(dist, 'index.js'), 'utf8'), /sourceMappingURL/);
  });

  it('contains the licences of the packages in the console page', () => {
    const page = join(ROOT, 'src/console/page');
    const sources = readdirSync(page, { recursive: true, encoding: 'utf8' })
      .filter((path) => /\.tsx?$/.test(path))
      .map((path) => readFileSync(join(page, path), 'utf8'));
    const bundled = new Set(
      sources.flatMap((text) => [...text.matchAll(/from '([a-z][^/']*)/g)].map(([, name]) => name!)),
    );
    assert.deepEqual([...bundled].sort(), ['preact', 'uplot']);
    const served = readFileSync(join(project.folder, 'build/dist/console-page.js'), 'utf8');
    for (const name of bundled) {
      const licence = readFileSync(join(ROOT, 'node_modules', name, 'LICENSE'), 'utf8').trim();
      assert(served.includes(licence), name);
    }
  });

  it('contains the licence and the notice of the Math of releases', () => {
    const math = readFileSync(join(dist, 'portable-math.cjs'), 'utf8');
    const notice = readFileSync(join(ROOT, 'node_modules/@stdlib/math-base-special-acos/NOTICE'), 'utf8').trim();
    assert(math.includes('Apache License'));
    assert(math.includes(`\n\n${notice}\n*/`));
  });

  it('contains code of other packages nowhere else', () => {
    const foreign = readdirSync(MAPS)
      .filter((name) => name.endsWith('.map'))
      .flatMap(sourcesOf)
      .filter((source) => source.includes('node_modules'));
    assert.deepEqual(foreign, []);
  });

  it('loads the media driver, the archive and the consensus module only in threads that run or read them', () => {
    const loads = (folders: RegExp) => (entry: string) => {
      const files = new Set([entry]);
      for (const file of files) {
        for (const [, name] of readFileSync(join(dist, file), 'utf8').matchAll(/^import (?:.* from )?"\.\/(.+)";$/gm)) {
          files.add(name!);
        }
      }
      const sources = [...files].flatMap((file) =>
        existsSync(join(MAPS, `${file}.map`)) ? sourcesOf(`${file}.map`) : [],
      );
      return sources.some((source) => folders.test(source));
    };
    const entries = ['index.js', 'kit.js', 'launch.js', 'history-thread.js', 'copy-thread.js', 'cluster.js'];
    assert.deepEqual(entries.filter(loads(/\/src\/(driver|cluster\/consensus)\//)), ['cluster.js']);
    assert.deepEqual(entries.filter(loads(/\/src\/archive\/server\//)), ['history-thread.js', 'copy-thread.js']);
  });

  it('names its functions in stack traces', () => {
    const program = `import { ChannelUri } from 'aeron-ts'; try { ChannelUri.parse('x'); } catch (e) { console.log(e.stack); }`;
    assert.match(node('--input-type=module', '--eval', program), /at ChannelUri\.parse \(.*aeron-ts\/build\/dist\//);
  });

  it('needs its FFI library only for the native platform, and reports when it is missing', () => {
    rmSync(join(project.directory, 'node_modules', '@koromix'));
    assert.equal(project.checkTypes('entries.ts', { target: 'es2025', skipLibCheck: false }), '');
    const program = `
      const { MediaDriver } = await import('aeron-ts');
      await MediaDriver.launch({ threadingMode: 'INVOKER' }).catch(({ code, message }) => console.log(code, message));`;
    assert.match(
      node('--input-type=module', '--eval', program),
      /^NO_NATIVE_PLATFORM cannot load the package @koromix\/koffi-\w+-\w+, .* install again on this machine, with optional dependencies$/m,
    );
  });
});
