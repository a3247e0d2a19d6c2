import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { it } from 'node:test';
import { ROOT } from '../../../scripts/run.ts';
import { packageAt, TestProject } from '../../deployment/artifact/test-project.ts';
import { Hosts } from '../../network/hosts.ts';

const BUILDAH = 'buildah --root $HOME/storage --runroot $HOME/run --storage-driver vfs';
const lacksBuildah = !process.env['CI'] && spawnSync('buildah', ['--version']).status !== 0;

const SERVICE = `import { defineService } from 'aeron-ts/kit';
  export const shop = defineService({ name: 'shop', state: () => ({ sum: 40 }), commands: { add: (state, n) => (state.sum += n) } });`;
const SERVER = `import { connect, serve } from 'aeron-ts/kit';
  import { fee } from 'pricing';
  const members = ['127.0.0.1:9000'];
  const member = await serve(new URL('./shop.release', import.meta.url), { member: 0, members, dir: 'data' });
  const client = await connect({ members });
  console.log('user', process.getuid(), 'got', await client.add(fee));
  await client.close();
  await member.close();`;

/** `up` ends at the push, once the image is built. */
const DOCKER = `#!/bin/sh
  [ $1 = build ] || { echo no registry >&2; exit 1; }
  shift
  exec ${BUILDAH} build --pull-never --tag shop "$@"`;

/** Commits this machine's Node.js, with its libraries and without npm, under the name of the base image. */
const CREATE_BASE = `
  base=$(${BUILDAH} mount $(${BUILDAH} from --name base scratch))
  install -D ${process.execPath} $base/usr/local/bin/node
  install -D /usr/bin/env $base/usr/bin/env
  install -d -m 1777 $base/tmp
  # Node.js comes last, because it may bring newer libraries.
  for file in $(ldd /usr/bin/env ${ROOT}/node_modules/@koromix/*/linux_${process.arch}/*.node ${process.execPath} | grep -o '/[^ ]* '); do
    case $file in */ld-linux*) install -D $file $base$file ;; *) install -D -t $base/usr/lib $file ;; esac
  done
  ${BUILDAH} config --env PATH=/usr/local/bin:/usr/bin base
  ${BUILDAH} commit --quiet --rm base docker.io/library/$(sed -n 's/^FROM //p' deploy/production/Dockerfile)`;

it('builds and runs the generated Dockerfile, for a project with a workspace and a prepare script', {
  skip: Hosts.obstacle ?? (lacksBuildah && 'needs buildah'),
}, async (t) => {
  const aeron = `node ${ROOT}/build/dist/aeron.js`;
  const project = new TestProject(
    t,
    {
      workspaces: ['packages/*'],
      scripts: { prepare: 'hooks', build: `${aeron} build shop.js --out build/shop.release` },
      devDependencies: { hooks: 'file:hooks' },
      aeron: { processes: { member: { command: 'node build/server.js' } } },
    },
    {
      ...packageAt('hooks', { bin: 'index.js' }, '#!/bin/sh\n'),
      ...packageAt('packages/pricing', {}, 'exports.fee = 2;'),
      '../bin/kubectl': '#!/bin/sh\n[ $1 != config ] || echo test',
      '../bin/docker': DOCKER,
      'shop.js': SERVICE,
      'build/server.js': SERVER,
    },
  );
  const withoutNetwork = (script: string): Promise<string> => {
    project.write({ '../step.sh': `ip link set lo up; umask 022; export BUILDAH_ISOLATION=chroot\n${script}` });
    return project.sh('unshare --net --mount sh -e ../step.sh');
  };
  await withoutNetwork(`npm install --offline
    ln -s ${ROOT} node_modules/aeron-ts
    ${aeron} credentials init
    ${aeron} target add production 127.0.0.1:9000
    ${CREATE_BASE}`);
  await assert.rejects(
    withoutNetwork('chmod +x ../bin/*; PATH=$PWD/../bin:$PATH IMAGE=localhost/shop deploy/production/up kubernetes'),
    /docker push failed: no registry/,
  );

  const output = await withoutNetwork(`install -d -o 1000 ../data ../shm
    ${BUILDAH} from --pull-never --name member shop
    ${BUILDAH} run member aeron --version
    ${BUILDAH} run --volume $PWD/../data:/app/data --volume $PWD/../shm:/dev/shm member node build/server.js`);
  assert.match(output, /^aeron-ts \d/m);
  assert.match(output, /^user 1000 got 42$/m);
  assert.equal(await project.sh("find $HOME/storage -name '*.key' -o -name '*.env' -o -name hooks"), '');
});
