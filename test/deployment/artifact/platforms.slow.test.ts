import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, it, type TestContext } from 'node:test';
import { packageAt, TestProject } from './test-project.ts';

const OTHER = process.arch === 'x64' ? 'arm64' : 'x64';
const [LOCAL, FOREIGN] = [`@corp/fast-${process.platform}-${process.arch}`, `@corp/fast-linux-${OTHER}`];
const PUBLISHED: Record<string, object> = {
  '@corp/fast': { optionalDependencies: { [LOCAL]: '1.0.0', [FOREIGN]: '1.0.0' } },
  [LOCAL]: { os: [process.platform], cpu: [process.arch] },
  [FOREIGN]: { os: ['linux'], cpu: [OTHER], optionalDependencies: { '@corp/library': '^1.0.0' } },
  '@corp/library': { os: ['linux'], cpu: [OTHER] },
};

/** Serves `PUBLISHED` to those who have the token in the project's .npmrc. Returns the requests so far. */
async function startRegistry(test: TestContext, project: TestProject): Promise<string[]> {
  const requests: string[] = [];
  const answers = new Map<string, string | Buffer>();
  const server = createServer(({ url = '', headers }, response) => {
    requests.push(url);
    const answer = headers.authorization === 'Bearer token' ? answers.get(decodeURIComponent(url)) : undefined;
    response.writeHead(answer ? 200 : 404, { 'cache-control': 'no-store' }).end(answer);
  }).listen(0, '127.0.0.1');
  test.after(() => server.close());
  await once(server, 'listening');
  const host = `//127.0.0.1:${(server.address() as AddressInfo).port}/`;
  for (const [name, json] of Object.entries(PUBLISHED)) {
    project.write(packageAt('package', { name, ...json }, name === '@corp/fast' ? `require('${LOCAL}');` : ''));
    await project.sh('tar -czf package.tgz package');
    const bytes = project.read('package.tgz');
    const dist = {
      tarball: `http:${host}${name}.tgz`,
      integrity: `sha512-${createHash('sha512').update(bytes).digest('base64')}`,
    };
    answers.set(`/${name}.tgz`, bytes);
    answers.set(`/${name}`, JSON.stringify({ name, versions: { '1.0.0': { name, version: '1.0.0', dist, ...json } } }));
  }
  const settings = [
    `@corp:registry=http:${host}`,
    `${host}:_authToken=token`,
    'noproxy=127.0.0.1',
    'update-notifier=false',
    `cache=${project.parent}/cache`,
  ];
  project.write({ '.npmrc': settings.join('\n') });
  return requests;
}

describe('an artifact for another platform', () => {
  it('gets the locked platform packages from a private registry, and checks them', async (t) => {
    const project = new TestProject(
      t,
      { dependencies: { '@corp/fast': '1.0.0' } },
      { 'build/server.js': "import '@corp/fast';" },
    );
    const requests = await startRegistry(t, project);
    await project.sh('npm install');
    requests.length = 0;
    await project.build();
    assert.deepEqual(requests, []);

    const build = () => project.build({ architectures: [OTHER] });
    const { paths } = await build();
    assert.deepEqual(
      paths.flatMap((path) => /(@corp.*)\/index.js/.exec(path)?.[1] ?? []),
      [FOREIGN, '@corp/fast', '@corp/library'],
    );

    const lock = JSON.parse(`${project.read('package-lock.json')}`);
    lock.packages[`node_modules/${FOREIGN}`].integrity = 'sha512-npm';
    project.write({ 'package-lock.json': lock });
    await assert.rejects(build(), /the download of @corp\/fast-linux.* but the lock file has sha512-npm/);

    lock.packages[`node_modules/${FOREIGN}`].version = '1.0.1';
    project.write({ 'package-lock.json': lock });
    await assert.rejects(build(), /the servers need @corp\/fast-linux-\w+@1.0.1; check that `npm pack/);

    project.write({
      'package-lock.json': {},
      'pnpm-lock.yaml': `packages:\n\n  '${FOREIGN}@1.0.0':\n    resolution: {integrity: sha512-pnpm}\n`,
    });
    await assert.rejects(build(), /but the lock file has sha512-pnpm/);
  });

  it('is refused with a compiled addon for this one, unless that is optional', async (t) => {
    const elf = (machine: number) =>
      Buffer.from('\x7fELF'.padEnd(18, '\0') + String.fromCharCode(machine, 0), 'latin1');
    const project = new TestProject(
      t,
      { dependencies: { a: '*' } },
      { ...packageAt('node_modules/a'), 'node_modules/a/a.node': elf(183) },
    );
    const build = () => project.build({ architectures: ['arm64', 'x64'] });
    await assert.rejects(build(), /a has the addon node_modules\/a\/a.node, .* Install and deploy on linux-x64/);
    project.write({ 'package.json': { optionalDependencies: { a: '*' } } });
    await build();
    assert.match(project.reports.join(), /WARNING: the optional package a has the addon/);
    project.write({ 'package.json': { dependencies: { a: '*' } }, 'node_modules/a/prebuilds/a.node': elf(62) });
    await build();
    project.write(packageAt('node_modules/a', { os: ['darwin'] }));
    await assert.rejects(build(), /"os" or "cpu" of a excludes the servers/);
  });
});
