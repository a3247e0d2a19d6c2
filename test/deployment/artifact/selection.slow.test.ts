import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { writeDeployment } from '../../../src/cli/deployment/write-deployment.ts';
import { IgnoreRules } from '../../../src/deployment/artifact/ignore-rules.ts';
import type { ArtifactOptions } from '../../../src/deployment/artifact/options.ts';
import { CredentialFolder } from '../../../src/operations/internal.ts';
import { Draw } from '../../../src/simulation/internal.ts';
import { type Files, packageAt, TestProject } from './test-project.ts';

const SERVER = 'build/server.js';
const filled = (paths: string[], content = ''): Files => Object.fromEntries(paths.map((path) => [path, content]));
const linked = (name: string, json: object = {}, code = ''): Files => ({
  ...packageAt(name, json, code),
  [`node_modules/${name}`]: `-> ../${name}`,
});

/** Leaves out the load check, for speed. */
async function shipped(project: TestProject, options: Partial<ArtifactOptions> = {}): Promise<string[]> {
  return (await project.build({ commands: {}, ...options })).paths.map((path) => path.replace('node_modules/', ''));
}

describe('what git ignores', () => {
  for (const setting of ['in a repository', 'outside a repository', 'without git']) {
    it(`is left out of the project, workspaces and linked packages ${setting}`, async (t) => {
      const homes = ['deploy/production', 'lib', 'lib/out', '../linked'];
      const secrets = homes.flatMap((home) => ['a.tfstate', 'ssh.pem', 'vault/a.js'].map((name) => `${home}/${name}`));
      const project = new TestProject(
        t,
        { workspaces: ['lib'], dependencies: { linked: '*' } },
        {
          '../.gitignore': 'build/\nout/\n*.tfstate\n*.pem\nvault/\nlogin.json',
          ...filled([...secrets, 'lib/login.json'], '"hunter2"'),
          ...linked('lib', { main: 'out/main' }),
          ...packageAt('../linked', { files: ['**/*'], exports: { '.': './index.js', './*': './*' } }),
          'node_modules/linked': '-> ../../linked',
          'lib/alias': '-> ../../linked/ssh.pem',
          'lib/unused.js': "require('./login.json');",
          'lib/out/main.js':
            "for (const up of ['', '/..']) console.log('' + require('fs').readFileSync(__dirname + up + '/page'));",
          'lib/out/page': 'built',
          'lib/page': 'source',
          [SERVER]: "import 'lib'; import 'linked';",
        },
      );
      if (setting === 'in a repository') {
        await project.sh('git init -q ..; git add ..');
      } else if (setting === 'without git') {
        await project.sh(
          'mkdir ../bin; for each in sh tar gzip find cut grep; do ln -s $(command -v $each) ../bin; done',
        );
        project.usePath(t, join(project.root, '../bin'));
      }
      const { folder, start } = await project.build();
      assert.equal(await start(), 'built\nsource');
      assert.equal(await project.sh('grep -rl hunter2 . || true', folder), '');
      assert.deepEqual(
        secrets.filter((path) => !project.reports.join().includes(path)),
        [],
      );
    });
  }

  it("is left out of a package manager's copies of folders", async (t) => {
    const folders = (parent: string): Files => ({
      ...packageAt(`${parent}/a`, { dependencies: { b: 'file:../b' } }, "require('b');"),
      ...packageAt(`${parent}/b`, { main: 'out/b.js' }),
      ...filled(['a/ssh.pem', 'a/data/page', 'b/out/b.js', 'b/out/ssh.pem'].map((path) => `${parent}/${path}`)),
    });
    const project = new TestProject(
      t,
      { dependencies: { a: 'file:../a' } },
      { '../.gitignore': 'node_modules\nout\n*.pem', ...folders('..'), ...folders('node_modules') },
    );
    assert.deepEqual(
      (await shipped(project)).filter((path) => /pem|page|out/.test(path)),
      ['a/data/page', 'b/out/b.js'],
    );
    assert.match(project.reports.join(), /Left out \.\.\/a\/ssh.pem.*Left out \.\.\/b\/out\/ssh.pem/);
  });

  const outputs: [what: string, ignored: string, paths: string[], json: object, code?: string][] = [
    [
      'conditional exports',
      'out',
      ['out/esm/a.js', 'out/a.css'],
      { exports: { import: ['./out/esm/a.js'], default: null } },
    ],
    ['wildcard exports', 'out/**', ['out/css/a.css'], { exports: { './*': './out/*' } }],
    ['files', 'out/*\n*.wasm', ['out/a/b', 'a.wasm'], { files: ['./out/**', '*.wasm', 'src'] }],
    ['convention', 'dist\nbuild', ['dist/index.html', 'build/Release/a.so'], {}],
    ['an import', 'generated/', ['src/generated/index.js', 'src/generated/engine'], {}, "require('./src/generated');"],
    ['a deep import', 'out', ['out/a.js'], {}, "import('lib/out/a.js');"],
    ['a path', '*.wasm', ['a.wasm'], {}, "read(join(__dirname, 'a.wasm'));"],
    [
      'paths from __dirname',
      '*.wasm\nout',
      ['a.wasm', 'src/b.wasm', 'out/1.sql'],
      {},
      `read(__dirname + '/a.wasm', join(import.meta.dirname, 'src', 'b.wasm'), \`\${__dirname}/out\`, url + '/src/keys', './src');`,
    ],
    ['a computed import', 'out', ['out/de.json'], {}, "require('./out/' + language);"],
    ['main, beside its source', '*.js', ['src/a.js', 'src/locales/de.js'], { main: 'src/a.js' }],
    ['main, despite an allowlist', '/*\n!package.json', ['out/a.js', 'out/b'], { main: 'out/a.js' }],
  ];
  for (const [what, ignored, paths, json, code] of outputs) {
    it(`is shipped if it is named by ${what}`, async (t) => {
      const wanted = paths.map((path) => `lib/${path}`);
      const project = new TestProject(
        t,
        { dependencies: { lib: '*' } },
        {
          ...linked('lib', json, code),
          ...filled([...wanted, 'lib/out/secret.pem', 'lib/src/keys/secret', 'lib/src/secret.js']),
          'lib/.gitignore': `*.pem\nsrc/keys/*\nsecret.js\n${ignored}`,
        },
      );
      assert.deepEqual(
        (await shipped(project)).filter((path) => wanted.includes(path) || /secret/.test(path)),
        wanted.sort(),
      );
    });
  }

  it('is shipped with a warning if it is in build/, or if a setting names it', async (t) => {
    const named = ['build/a.pem', 'deploy/production/b.pem', 'deploy/production/c.pem'];
    const project = new TestProject(
      t,
      {},
      {
        '.gitignore': 'build\ndeploy\nlib\n*.pem',
        ...filled([...named, 'deploy/production/ssh.pem', 'deploy/production/lib/probe.sh']),
        'deploy/production/Dockerfile': 'COPY deploy/production/b.pem /etc/ssl',
        'deploy/production/main.tf': 'file("deploy/production/ssh.pem")',
      },
    );
    const paths = await shipped(project, { variables: ['/app/deploy/production/c.pem'] });
    assert.deepEqual(
      paths.filter((path) => /\.(pem|sh)$/.test(path)),
      [...named, 'deploy/production/lib/probe.sh'],
    );
    assert.ok(project.reports[0]!.startsWith(`WARNING: the program includes ${named.join(', ')}, which git ignores`));
  });

  it('is shipped with a warning if only an import names its folder, until that is listed', async (t) => {
    const project = new TestProject(
      t,
      { dependencies: { lib: '*' } },
      {
        '.gitignore': 'build\nout\nlocal',
        ...linked('lib', { main: 'out/a' }),
        ...filled(['lib/local/a.js', 'lib/local/b']),
        'lib/out/a.js': "require('../local/a');",
      },
    );
    await shipped(project);
    assert.match(
      project.reports.splice(0).join(),
      /^WARNING: the program includes lib\/local\/a.js, lib\/local\/b, which/,
    );
    project.write(packageAt('lib', { main: 'out/a', files: ['out', 'local'] }));
    assert.ok((await shipped(project)).includes('lib/local/b'));
    assert.deepEqual(project.reports, []);
  });

  it('is shipped once the advice is followed', async (t) => {
    const maps = Array.from({ length: 30 }, (_, index) => `lib/maps/${index}`);
    const wanted = ['deploy/production/ca.pem', 'lib/ca.pem', 'lib/page', ...maps];
    const project = new TestProject(
      t,
      { workspaces: ['lib'] },
      { '.gitignore': '*.pem\nmaps', ...linked('lib'), ...filled(wanted) },
    );
    await shipped(project);
    assert.deepEqual(project.reports.splice(0), [
      'Left out the workspace lib, because the program does not refer to it. To ship it, add it to "dependencies" in package.json',
      'Left out deploy/production/ca.pem, which git ignores. To ship a path, list it in "files" of package.json',
    ]);
    project.write({
      'package.json': { workspaces: ['lib'], dependencies: { lib: '*' }, files: ['deploy/production/ca.pem'] },
    });
    await shipped(project);
    assert.deepEqual(project.reports.splice(0), [
      'Left out lib/ca.pem, lib/maps, which git ignores. To ship a path, list it in "files" of lib/package.json, with everything else that the package needs',
    ]);
    project.write(packageAt('lib', { files: ['ca.pem', 'maps', 'page'] }));
    const paths = await shipped(project);
    assert.deepEqual([wanted.filter((path) => !paths.includes(path)), project.reports], [[], []]);
  });

  it('is the same as for git check-ignore with random patterns', async (t) => {
    const draw = Draw.seeded(Number(process.env['PROPERTY_SEED'] ?? 1), 'gitignore');
    const some = (most: number, make: () => string): string[] => Array.from({ length: draw.between(1, most) }, make);
    const letters = [...'aaaaabbb1A-_ !#[]\té'];
    const tokens = [
      ...letters,
      ...'////******??\\',
      ...String.raw`**/ /** [a-b] [!a] [^1] [b-a] []a] [a!] [_-] [\]] [[:digit:]] [![:upper:]]`.split(' '),
    ];
    // git can let `a**` cross folders, contrary to gitignore(5).
    const line = (): string =>
      draw.pick(['', '', '', '!']) +
      some(4, () => draw.pick(tokens))
        .join('')
        .replace(/(?<=[^/*]\*)\*+/g, '');
    const name = (): string => some(2, () => draw.pick(letters)).join('');
    const texts = Array.from({ length: 75 }, () => some(4, line).join(draw.pick(['\n', '\r\n'])));
    const paths = texts.flatMap((_, index) => some(20, () => [index, ...some(3, name)].join('/')));
    const project = new TestProject(
      t,
      {},
      { ...Object.fromEntries(texts.map((text, index) => [`${index}/.gitignore`, text])), paths: paths.join('\0') },
    );
    const ignored = new Set(
      (
        await project.sh(
          'git init -q; git config core.ignoreCase false; git config core.excludesFile none; git check-ignore -z --stdin < paths',
        )
      ).split('\0'),
    );
    const rules = new IgnoreRules(project.root);
    const wrong = paths.filter((path) => rules.reasonsFor(join(project.root, path)).length > 0 !== ignored.has(path));
    assert.deepEqual(
      wrong.map((path) => JSON.stringify([path, ignored.has(path), texts[Number.parseInt(path, 10)]])),
      [],
    );
  });

  it('is the same as for git itself', async (t) => {
    const names = [
      'x',
      'x.pem',
      'X.PEM',
      '#x',
      '!x',
      'x y',
      'é(1)',
      '{x,y}',
      '.x',
      'x[',
      'forced.pem',
      'mine',
      'local',
    ];
    const paths = ['', 'a/', 'a/b/', 'b/', 'b/c/a/'].flatMap((folder) => names.map((name) => folder + name));
    const patterns =
      String.raw`x|/x|x/|a|a/|/a/|a/b|a/*|a/**|a/*/|**/a/x|b/**/x|*/x|*.pem|?.pem|[w-y]|[!x].*|[z-a]|#x|\#x|\!x|x\ y|x  |é(1)|{x,y}|.*|x\[|x**`.split(
        '|',
      );
    const project = new TestProject(t, {}, { ...filled(paths), '../global': 'mine' });
    await project.sh(
      'git init -q; git add a/forced.pem; git config core.excludesFile $PWD/../global; echo /local > .git/info/exclude',
    );
    for (const [index, pattern] of patterns.entries()) {
      const other = (step: number): string => patterns[(index * step + 3) % patterns.length]!;
      project.write({ '.gitignore': `${pattern}\r\n!${other(5)}\n`, 'b/.gitignore': `${other(3)}\n!${other(11)}` });
      const expected = await project.sh(
        `git config core.ignoreCase ${index % 2}; git ls-files -zoi --exclude-standard`,
      );
      const rules = new IgnoreRules(project.root);
      assert.deepEqual(
        paths.filter((path) => rules.reasonsFor(join(project.root, path)).length > 0),
        paths.filter((path) => expected.split('\0').includes(path)),
      );
    }
  });
});

describe('a workspace that is not declared', () => {
  it('is left out, except for its hoisted packages that the program or a package imports', async (t) => {
    const project = new TestProject(
      t,
      { workspaces: ['infra'] },
      {
        ...linked('infra', { dependencies: { cloud: '*', b: '*' }, optionalDependencies: { mac: '*' } }),
        ...packageAt('node_modules/cloud', { dependencies: { a: '*' } }),
        ...packageAt('node_modules/a', {}, "require('b');"),
        ...packageAt('node_modules/b', {}, "console.log('b');"),
        ...packageAt('node_modules/mac', { os: ['darwin'] }),
        [SERVER]: "import 'a'; import('mac').catch(() => {});",
      },
    );
    const { paths, start } = await project.build();
    assert.equal(await start(), 'b');
    assert.doesNotMatch(paths.join(), /infra|cloud|mac/);
  });

  const cases: [what: string, isShipped: boolean, code: string, command?: string][] = [
    ['nothing refers to it', false, "import './infra/a.js'; import('./' + a); // import 'infra'"],
    ['another workspace imports it', true, "import 'lib';"],
    ['the program reads its files', true, "serve('../node_modules/infra/public');"],
    ['the program computes an import', true, 'await import(process.env.PLUGIN);'],
    ['the program cannot be parsed', true, "import { type A, b } from 'infra';"],
    ['a process runs its command', true, '', 'provision'],
  ];
  for (const [what, isShipped, code, command = 'true'] of cases) {
    it(`is ${isShipped ? 'shipped' : 'left out'} with its dependencies if ${what}`, async (t) => {
      const project = new TestProject(
        t,
        { workspaces: ['infra', 'lib'] },
        {
          ...linked('infra', { bin: { provision: 'index.js' }, dependencies: { cloud: '*' } }),
          ...linked('lib', {}, "require('infra');"),
          ...packageAt('node_modules/cloud'),
          [SERVER]: code,
        },
      );
      const paths = await shipped(project, { commands: { worker: [command] } });
      assert.deepEqual([paths.includes('infra/index.js'), paths.includes('cloud/index.js')], [isShipped, isShipped]);
    });
  }
});

describe("the project's src/", () => {
  const files: Files = {
    '.gitignore': '*.pem',
    'src/server.ts': "import { port } from './settings.ts'; console.log(port);",
    'src/settings.ts': 'export const port: number = 9000;',
    ...filled(['src/ssh.pem', 'src/member.key']),
  };
  for (const [program, sources] of [
    ['src/server.ts', ['src/server.ts', 'src/settings.ts']],
    [SERVER, []],
  ] as const) {
    it(`is shipped and copied by the Dockerfile only if a process runs it: ${program}`, async (t) => {
      const project = new TestProject(t, { aeron: { processes: { member: { command: `node ${program}` } } } }, files);
      if (program !== SERVER) {
        await project.sh('rm -r build');
      }
      new CredentialFolder(join(project.root, 'credentials')).init();
      writeDeployment(project.root, 'production', { members: ['a:9000'] });
      const { folder, paths } = await project.build({ commands: { member: ['node', program] } });
      assert.deepEqual(
        paths.filter((path) => path.startsWith('src/')),
        sources,
      );
      const copied = `${project.read('deploy/production/Dockerfile')}`.matchAll(/^COPY (.*) \S+$/gm);
      assert.deepEqual([...copied].flatMap(([, names]) => names!.split(' ')).sort(), readdirSync(folder).sort());
      assert.equal(await project.sh(`node ${program}`, folder), program === SERVER ? '' : '9000');
    });
  }
});
