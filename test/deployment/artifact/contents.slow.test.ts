import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Files, packageAt, TestProject } from './test-project.ts';

const needs = (...names: string[]) => ({ dependencies: Object.fromEntries(names.map((name) => [name, '*'])) });

describe('an artifact', () => {
  it('has what npm installed from workspaces, folders and git, without running prepare', async (t) => {
    const project = new TestProject(
      t,
      { workspaces: ['packages/*'], scripts: { prepare: 'hooks' }, devDependencies: { hooks: '*' } },
      {
        ...packageAt('packages/hooks', { bin: 'index.js' }, '#!/bin/sh\necho ran >> prepared'),
        ...packageAt('packages/pricing', { name: '@shop/pricing' }),
        ...packageAt('../linked', { version: '2.0.0' }),
        ...packageAt('../cloned', { version: '3.0.0' }),
        'build/server.js': `import a from '@shop/pricing'; import b from 'linked'; import c from 'cloned';
          console.log(a.version, b.version, c.version);`,
      },
    );
    await project.sh(
      'cd ../cloned; git init -q; git add .; git -c user.name=a -c user.email=a@example.com commit -qm a',
    );
    await project.sh(
      `npm install --offline ../linked git+file://${project.parent}/repository/cloned; npm run prepare; rm prepared`,
    );
    const artifact = await project.build();
    await project.sh('[ ! -e prepared ]');
    project.write({ 'package-lock.json': `${project.read('package-lock.json')}`.replace(/#\w{40}/, '#abc') });
    await assert.rejects(project.build(), /cloned \w{40} is installed, but package-lock.json has abc; run: npm ci/);
    await project.sh('rm -r repository', project.parent);
    assert.equal(await artifact.start(), '1.0.0 2.0.0 3.0.0');
    assert.doesNotMatch(artifact.paths.join(), /hooks/);
  });

  it('has hoisted and nested packages and required peers, but no other package of a monorepo', async (t) => {
    const peers = { peerDependencies: { peer: '*', tool: '*' }, peerDependenciesMeta: { tool: { optional: true } } };
    const { paths, start } = await new TestProject(
      t,
      { ...needs('a', 'b'), optionalDependencies: { extra: '*', absent: '*' } },
      {
        ...packageAt(
          '../node_modules/a',
          { ...needs('b'), ...peers },
          "require('peer'); module.exports = require('b');",
        ),
        ...packageAt('../node_modules/a/node_modules/b', { version: '2.0.0' }),
        ...Object.assign({}, ...['b', 'peer', 'tool', 'extra'].map((name) => packageAt(`../node_modules/${name}`))),
        'package-lock.json': {},
        'build/server.js': "import a from 'a'; import b from 'b'; import 'extra'; console.log(a.version, b.version);",
      },
    ).build();
    assert.equal(await start(), '2.0.0 1.0.0');
    assert.doesNotMatch(paths.join(), /tool/);
  });

  it("keeps every instance and edge of a cyclic graph in pnpm's layout", async (t) => {
    const names = ['a', 'b', '@scope/c', 'd'.repeat(60)];
    const storeOf = (name: string, version: number) =>
      `node_modules/.pnpm/${name.replace('/', '+')}@${version}/node_modules`;
    const project = new TestProject(t, needs('a'), {
      'node_modules/a': '-> .pnpm/a@0/node_modules/a',
      'build/server.js': `import a from 'a'; const all = new Set([a]);
        for (const { id, edges } of all) console.log(id, edges.map((each) => all.add(each) && each.id).join());`,
    });
    let seed = 1;
    for (const [name, version] of names.flatMap((each) => [0, 1, 2, 3, 4].map((n) => [each, n] as const))) {
      const others = names.filter((each) => each !== name);
      const code = `exports.id = '${name}${version}'; exports.edges = ${JSON.stringify(others)}.map(require);`;
      project.write(packageAt(`${storeOf(name, version)}/${name}`, needs(...others), code));
      for (const other of others) {
        seed = (seed * 48271) % 0x7fffffff;
        project.write({
          [`${storeOf(name, version)}/${other}`]: `-> ${project.root}/${storeOf(other, seed % 5)}/${other}`,
        });
      }
    }
    const expected = await project.sh('node build/server.js');
    assert.ok(expected.split('\n').length > 12);
    const { start } = await project.build();
    await project.sh('rm -r node_modules');
    assert.equal(await start(), expected);
  });

  it('has no keys, data or outward links, and is readable by everyone', async (t) => {
    const secrets = [
      '.env',
      '.env.local',
      '.npmrc',
      '.git/config',
      '.aeron/a',
      'credentials/a',
      'data/a',
      'keys/member.key',
      'keys/metrics.token',
      'deploy/staging/up',
      'deploy/production/tls.key',
      'state/archive.catalog',
    ];
    const project = new TestProject(
      t,
      { workspaces: ['lib', 'listed'] },
      {
        ...Object.fromEntries(secrets.flatMap((path) => [path, `lib/${path}`]).map((path) => [path, 'secret'])),
        ...packageAt('lib'),
        ...packageAt('listed', { files: ['{dist,data}/', '!**/*.test.js'] }),
        'build/server.js': "import 'lib'; import 'listed';",
        'listed/notes': '',
        'listed/data/a': 'secret',
        'listed/dist/a.js': '',
        'listed/dist/a.test.js': '',
        'lib/src/data/a.js': '',
        'node_modules/lib': '-> ../lib',
        'node_modules/listed': '-> ../listed',
        'assets/.well-known/a': '',
        'assets/loop': '-> .',
        'build/.env': 'secret',
        'build/keys': '-> ../credentials',
        'build/project': '-> ..',
        'build/dangling': '-> nowhere',
        'build/public': '-> ../assets',
        'deploy/production/Dockerfile': '',
        'deploy/production/ca.pem': '',
      },
    );
    const { paths, folder } = await project.build();
    assert.deepEqual(
      paths.filter((path) => !/(package\.json|index\.js)$/.test(path)),
      [
        'artifact.json',
        'build/public/.well-known/a',
        'build/server.js',
        'deploy/production/Dockerfile',
        'deploy/production/ca.pem',
        'node_modules/lib/src/data/a.js',
        'node_modules/listed/dist/a.js',
      ],
    );
    assert.match(project.reports.join(), /deploy\/production\/tls.key is not shipped/);
    assert.equal(await project.sh('find * -type l -o ! -perm -444 -o -type d ! -perm -111', folder), '');
  });

  it('has a hash that only its contents change', async (t) => {
    const hashOf = async (files: Files) =>
      (await new TestProject(t, needs('a'), { ...packageAt('node_modules/a'), ...files }).build()).hash;
    const first = await hashOf({});
    assert.equal(await hashOf({ 'README.md': '', 'build/.tsbuildinfo': '' }), first);
    assert.notEqual(await hashOf({ 'node_modules/a/index.js': '' }), first);
    assert.notEqual(await hashOf({ 'build/empty': '' }), first);
  });

  it('is refused until what is declared, locked and installed agrees', async (t) => {
    const project = new TestProject(t, { dependencies: { a: 'file:a.tgz' } }, { ...packageAt('a'), ...packageAt('b') });
    await assert.rejects(project.build(), /the project depends on a, which is not installed; run: npm install/);
    await project.sh('tar -czf a.tgz a; npm install --offline');
    project.write(packageAt('node_modules/a', { version: '1.1.0' }));
    await assert.rejects(project.build(), /a 1.1.0 is installed, but package-lock.json has 1.0.0; run: npm ci/);
    await project.sh('npm ci --offline');
    project.write({ 'package.json': { dependencies: { a: './a.tgz', b: './b/' } } });
    await assert.rejects(project.build(), /package.json asks for .*; run: npm install/);
    await project.sh('npm install --offline');
    await project.build();
  });
});
