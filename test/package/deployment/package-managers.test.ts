import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { it } from 'node:test';
import { extraCertificates } from '../../../scripts/extra-certificates.ts';
import { ROOT } from '../../../scripts/run.ts';
import { packageAt, TestProject } from '../../deployment/artifact/test-project.ts';

const AERON = `node ${ROOT}/build/dist/aeron.js`;
const BUN = `@oven/bun-${process.platform}-${process.arch.replace('arm64', 'aarch64')}`;
const MANAGERS: readonly [name: string, download: string | undefined, range: string, json?: object][] = [
  ['npm', undefined, '*'],
  ['pnpm', 'pnpm@10.34.9', 'workspace:*'],
  ['pnpm', 'pnpm@12.26.0', 'workspace:*', { devEngines: { packageManager: { name: 'pnpm', onFail: 'error' } } }],
  ['yarn', 'yarn@1.22.22', '*'],
  ['yarn', '@yarnpkg/cli-dist@4.18.1', 'workspace:*', { packageManager: 'yarn@4.18.1' }],
  ['bun', `${BUN}@1.4.4`, 'workspace:*'],
];

for (const [name, download, range, json] of MANAGERS) {
  it(`builds and packs a project with ${download ?? name}, and shows its errors`, async (t) => {
    const manifest = {
      name: 'shop',
      type: 'module',
      private: true,
      workspaces: ['packages/*'],
      dependencies: { pricing: range, tax: 'file:../tax' },
      aeron: { processes: { member: { command: 'node build/server.js' } } },
      ...json,
    };
    const project = new TestProject(t, manifest, {
      ...packageAt('packages/pricing', { main: 'out/index.js' }),
      ...packageAt('packages/infra'),
      ...packageAt('../tax'),
      '../tax/ssh.pem': '',
      '../.gitignore': '*.pem',
      'packages/pricing/ssh.pem': '',
      'packages/infra/ssh.pem': '',
      '.gitignore': 'build\nout\n*.pem',
      '.yarnrc.yml': 'nodeLinker: node-modules\nenableTelemetry: false',
      '.yarnrc': 'disable-self-update-check true',
      'pnpm-workspace.yaml': 'packages: [packages/*]\nupdateNotifier: false\noffline: true',
      'build.sh': `cd packages/pricing; mkdir out; echo "console.log('$npm_config_user_agent')" > out/index.js`,
      'build/server.js': "import 'pricing'; import 'tax';",
      '../bin/kubectl': '#!/bin/sh\n[ $1 != config ] || echo test',
      // `up` ends once it has handed over the files of the image.
      '../bin/docker': '#!/bin/sh\nmkdir $HOME/image; tar -xzf - -C $HOME/image; exit 1',
    });
    if (download !== undefined) {
      execFileSync(
        'npm',
        ['install', '--prefix', `${project.parent}/tools`, '--ignore-scripts', '--no-audit', download],
        {
          env: { ...process.env, ...extraCertificates() },
        },
      );
    }
    const sh = (script: string): Promise<string> =>
      project.sh(`tools=$HOME/tools/node_modules; PATH=$PWD/../bin:$tools/.bin:$tools/${BUN}/bin:$PATH
        export DO_NOT_TRACK=1 IMAGE=localhost/shop; ${script}`);
    await sh(`chmod +x ../bin/*; ${name} install
      rm -r ../node_modules/aeron-ts; ln -s ${ROOT} ../node_modules/aeron-ts
      ${AERON} credentials init; ${AERON} target add production 127.0.0.1:9000`);
    const up = (): Promise<string> => sh('deploy/production/up kubernetes 2>&1 || true');

    assert.match(await up(), new RegExp(`(Missing script|not found|find a script).*\`${name} run build\` failed`, 's'));
    project.write({
      'package.json': { ...JSON.parse(`${project.read('package.json')}`), scripts: { build: 'sh build.sh' } },
    });
    assert.match(await up(), /Left out packages\/pricing\/ssh.pem.*docker build failed/s);
    assert.match(await sh('node $HOME/image/build/server.js'), new RegExp(`^${name}/`));
    assert.equal(await sh('find $HOME/image -name ssh.pem -o -name infra'), '');
  });
}
