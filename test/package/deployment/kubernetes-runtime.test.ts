import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, afterEach, before, describe, it } from 'node:test';
import { addressesOf, kubernetesFiles } from '../../../src/cli/deployment/kubernetes.ts';
import { planOf } from '../../../src/cli/deployment/plan.ts';
import { KubernetesRuntime } from '../../../src/deployment/kubernetes/kubernetes-runtime.ts';
import { runProgram } from '../../../src/deployment/program.ts';
import { type Deployment, type Instance, TASK_COMMAND, type Version } from '../../../src/deployment/runtime.ts';
import { Hosts } from '../../network/hosts.ts';
import { Place, until } from '../../robustness/place.ts';
import { KUBERNETES_PROGRAMS } from './control-plane.ts';
import { eventually } from './https.ts';
import { Kubelet } from './kubelet.ts';
import { without } from './programs.ts';
import { Project } from './project.ts';
import { World } from './world.ts';

const PLAN = planOf('tickets', { member: { command: 'node build/server.js' } }, 'production', {
  members: ['a:9000', 'b:9000', 'c:9000'],
  backup: 's3://backups/tickets',
});
const MEMBERS: Instance[] = [0, 1, 2].map((id) => ({ name: `member-${id}`, process: 'member', memberId: id }));
const BACKUP: Instance = { name: 'backup', process: 'backup' };
const DEPLOYMENT: Deployment = {
  name: PLAN.name,
  target: PLAN.target,
  members: addressesOf(PLAN),
  instances: [...MEMBERS, BACKUP],
  workers: [],
  timeoutMs: 120_000,
};
const DOCKERFILE = 'deploy/production/Dockerfile';

const SERVER = `#!/usr/bin/env node
for (const port of [7421, 7429, 8080]) require('node:http').createServer((_, response) => response.end()).listen(port);`;
const BROKEN = "#!/usr/bin/env node\nconsole.error('no such table'); process.exit(1);";
/** Runs its input as a shell command. */
const TASK = `require('node:readline').createInterface({ input: process.stdin }).on('line', (line) =>
  process.exit(require('node:child_process').spawnSync('sh', ['-c', line], { stdio: 'inherit' }).status));`;

const skip = Hosts.obstacle ?? without('curl', ...KUBERNETES_PROGRAMS);

// Small programs stand in for the processes. Each test continues with the namespace of the one before.
describe('The Kubernetes runtime, with a real API server and controllers', { skip }, () => {
  const place = new Place();
  const opened: KubernetesRuntime[] = [];
  const reports: string[] = [];
  let world: World;
  let kubelet: Kubelet;

  before(async () => {
    world = new World(place, await Project.create(place, 'ledger'));
    kubelet = await new Kubelet(world).start();
    world.toleratesCrashes = true;
    Object.assign(process.env, kubelet.variables, { PATH: `${world.tools}:${process.env['PATH']}` });
  });
  afterEach(async () => {
    await Promise.all(opened.splice(0).map((runtime) => runtime[Symbol.asyncDispose]()));
    await Promise.race([world.failure, undefined]);
    kubelet.disruptions.length = 0;
  });
  after(() => place.clear());

  async function lock(owner = 'ada', signal = new AbortController().signal) {
    const runtime = await KubernetesRuntime.open(DEPLOYMENT, {
      configuration: kubernetesFiles(PLAN),
      report: (text) => void reports.push(text),
      signal,
    });
    opened.push(runtime);
    return { runtime, inventory: await runtime.lock(owner) };
  }

  function versionWith(id: string, program: string, edit = (yaml: string) => yaml): Version {
    const folder = world.newFolder();
    const files = {
      [DOCKERFILE]: 'FROM node\nWORKDIR /app\nCOPY build build\nCOPY node_modules node_modules\nUSER 1000:1000\n',
      'build/server.js': program,
      'node_modules/.bin/aeron': program,
      [TASK_COMMAND[1]!]: TASK,
    };
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text, { mode: 0o755 });
    }
    execFileSync('tar', ['-czf', `${folder}.tgz`, '-C', folder, '.']);
    const secrets = (name: string) => ({ keys: { [`${name}.key`]: Buffer.from(`${name} key ${id}`) }, variables: {} });
    return {
      id,
      archive: `${folder}.tgz`,
      configuration: { 'kubernetes/processes.yaml': edit(kubernetesFiles(PLAN)['kubernetes/processes.yaml']!) },
      secrets: { member: secrets('member'), backup: secrets('backup') },
    };
  }

  async function start(runtime: KubernetesRuntime, instances: Instance[], version: string): Promise<void> {
    for (const instance of instances) {
      await runtime.start(instance, version);
      const { runId } = await runtime.state(instance);
      await eventually(async () => assert.deepEqual(await runtime.state(instance), { version, runId, isReady: true }));
    }
  }

  async function run(runtime: KubernetesRuntime, version: string, input: string, member?: Instance): Promise<string> {
    const lines: string[] = [];
    await runtime.run({ version, name: 'the task', input, member, onLine: (line) => lines.push(line) });
    return lines.join('\n');
  }

  const stoppedMembers = () => kubelet.disruptions.map(({ name }) => name);
  const tags = async () => (await kubelet.pods('member')).map(({ spec }) => spec.containers[0].image.split(':')[1]);
  const expectTags = (...expected: string[]) => eventually(async () => assert.deepEqual(await tags(), expected));
  const expectReady = (count: number) =>
    eventually(async () => assert.equal((await kubelet.readyMembers()).length, count));

  it('starts each member of a new cluster once, and remembers versions and the record', async () => {
    const { runtime, inventory } = await lock();
    assert.deepEqual(inventory, {
      unreachable: new Map(),
      architectures: [process.arch],
      versions: [],
      records: [],
      obsolete: [],
    });
    await runtime.install(versionWith('one', SERVER));
    assert.deepEqual(await runtime.state(MEMBERS[0]!), { version: undefined, runId: undefined, isReady: false });
    await start(runtime, [...MEMBERS, BACKUP], 'one');
    assert.deepEqual(stoppedMembers(), []);
    assert.equal((await kubelet.pods('backup')).length, 2);
    assert.equal(`${await runtime.readFile(MEMBERS[1]!, 'build/server.js')}`, SERVER);
    assert.equal(await runtime.readFile(MEMBERS[1]!, 'absent'), undefined);
    await runtime.writeRecord('{"a":1}');
    await runtime[Symbol.asyncDispose]();
    assert.deepEqual((await lock()).inventory, { ...inventory, versions: ['one'], records: ['{"a":1}'] });
  });

  it('reports a crash, and restarts with the same version when told to', async () => {
    const { runtime } = await lock();
    for (const instance of [MEMBERS[0]!, BACKUP]) {
      const runIds = new Set([undefined, (await runtime.state(instance)).runId]);
      await kubelet.crash((await kubelet.pods(instance.process))[0]!.metadata.name);
      await eventually(async () => assert.equal(runIds.add((await runtime.state(instance)).runId).size, 3));
      await start(runtime, [instance], 'one');
      assert(!runIds.has((await runtime.state(instance)).runId));
    }
  });

  it('keeps a broken version from members that are evicted during or after its start, and goes back', async () => {
    const { runtime } = await lock();
    await runtime.install(versionWith('broken', BROKEN));
    kubelet.lingering.add('member-0');
    const starting = runtime.start(MEMBERS[0]!, 'broken');
    await until('member 0 stops', () => stoppedMembers().length > 0);
    await kubelet.kubectl('delete pod member-1');
    kubelet.lingering.clear();
    await starting;
    await kubelet.kubectl('delete pod member-2');
    await expectTags('broken', 'one', 'one');
    await expectReady(2);
    assert.equal(`${await runtime.readFile(MEMBERS[2]!, '/keys/member.key')}`, 'member key one');
    await runtime.start(BACKUP, 'broken');
    for (const instance of [MEMBERS[0]!, BACKUP]) {
      await eventually(async () => assert.equal((await runtime.state(instance)).runId, undefined));
      await eventually(async () => assert.match(await runtime.logs(instance), /no such table.*CrashLoopBackOff/s));
      await start(runtime, [instance], 'one');
    }
  });

  it('puts the template back and releases the lock when it is interrupted', async () => {
    const interruption = new AbortController();
    const { runtime } = await lock('ada', interruption.signal);
    kubelet.lingering.add('member-0');
    const starting = runtime.start(MEMBERS[0]!, 'broken');
    await until('member 0 stops', () => stoppedMembers().length > 0);
    interruption.abort(new Error('interrupted'));
    await assert.rejects(starting, /interrupted/);
    await runtime[Symbol.asyncDispose]();
    kubelet.lingering.clear();
    await expectReady(3);
    assert.doesNotMatch(await kubelet.kubectl('get lease'), /ada/);
  });

  it('refuses a second run, stops when it loses the lock, and repairs what a dead run has left', async () => {
    const { runtime } = await lock('ada');
    await assert.rejects(lock('bob'), /tickets-production is locked by ada .*wait until that run ends/);
    kubelet.lingering.add('member-0');
    const lost = assert.rejects(runtime.start(MEMBERS[0]!, 'broken'), /lock of tickets-production was lost to dead/);
    await until('member 0 stops', () => stoppedMembers().length > 0);
    await kubelet.kubectl(
      'patch lease aeron-deployment -p {"spec":{"holderIdentity":"dead","leaseDurationSeconds":2}}',
    );
    await lost;
    await lock('bob');
    await runtime[Symbol.asyncDispose]();
    assert.match(await kubelet.kubectl('get lease'), /bob/);
    kubelet.lingering.clear();
    await expectReady(3);
  });

  it('refuses invalid manifests, and an image that cannot be pulled until it is pushed again', async () => {
    const { runtime } = await lock();
    const install = (from: string, to: string) =>
      runtime.install(versionWith('two', SERVER, (it) => it.replaceAll(from, to)));
    await assert.rejects(install('minReady', 'minRedy'), /unknown field "spec.minRedySeconds"/);
    await assert.rejects(install('app: backup', 'app: other'), /processes.yaml has no workload 'backup'/);
    await assert.rejects(runtime.start(MEMBERS[0]!, 'two'), /version two is not installed/);
    await install('# annotations', 'annotations');
    kubelet.registry.delete('registry.example.com/tickets:two');
    await assert.rejects(run(runtime, 'two', 'true'), /cannot run .*tickets:two.*ErrImagePull: manifest unknown/);
    await install('# annotations', 'annotations');
    await run(runtime, 'two', 'true');
    assert.match(await kubelet.kubectl('get serviceaccount backup -o yaml'), /role-arn/);
  });

  it('runs tasks in one pod that meets the restricted standard, and deletes it', async () => {
    await kubelet.kubectl('label namespace tickets-production pod-security.kubernetes.io/enforce=restricted');
    const { runtime } = await lock();
    await run(runtime, 'two', 'cp $AERON_CREDENTIALS data/seen');
    assert.equal(await run(runtime, 'two', 'cat data/seen'), 'member key two');
    await assert.rejects(run(runtime, 'two', 'echo wrong key >&2; exit 3'), /the task failed: wrong key/);
    assert.equal((await kubelet.pods('admin'))[0]!.spec.serviceAccountName, 'backup');
    await runtime[Symbol.asyncDispose]();
    await eventually(async () => assert.deepEqual(await kubelet.pods('admin'), []));
  });

  it('gives tasks the volumes of stopped members, and removes versions that are not kept', async () => {
    const { runtime } = await lock();
    await runtime.stop([BACKUP]);
    await runtime.stop(MEMBERS);
    assert.deepEqual(await kubelet.pods(), []);
    assert.deepEqual(await runtime.state(MEMBERS[0]!), { version: 'one', runId: undefined, isReady: false });
    await kubelet.kubectl('delete pvc data-member-1');
    await Promise.all(MEMBERS.map((member) => run(runtime, 'two', `printf ${member.name} > data/name`, member)));
    await start(runtime, [...MEMBERS, BACKUP], 'two');
    assert.equal(stoppedMembers().length, 3);
    for (const member of MEMBERS) {
      assert.equal(`${await runtime.readFile(member, 'data/name')}`, member.name);
    }
    await runtime.finish('two', ['one', 'two']);
    assert.deepEqual(new Set((await kubelet.secretNames()).map((it) => it.split('-').at(-1))), new Set(['one', 'two']));
  });

  it('deploys as the admin of a namespace that somebody else has created', async (test) => {
    await kubelet.kubectl('annotate namespace tickets-production kubectl.kubernetes.io/last-applied-configuration-');
    await kubelet.kubectl('create rolebinding eve --clusterrole=admin --user=eve');
    const config = JSON.parse(readFileSync(kubelet.variables['KUBECONFIG']!, 'utf8'));
    config.users[0].user.as = 'eve';
    process.env['KUBECONFIG'] += '-eve';
    test.after(() => Object.assign(process.env, kubelet.variables));
    writeFileSync(process.env['KUBECONFIG']!, JSON.stringify(config));
    const { runtime } = await lock('eve');
    assert.match(reports.at(-1)!, /may not create or change the Namespace tickets-production/);
    await runtime.install(versionWith('eve', SERVER));
    await start(runtime, [MEMBERS[0]!, BACKUP], 'eve');
    await runtime.finish('eve', ['one', 'two']);
  });

  it('keeps pods on the nodes that can run the image', async (test) => {
    test.after(() => delete process.env['DOCKER_DEFAULT_PLATFORM']);
    const selectorFor = async (id: string, platform: string, edit?: (yaml: string) => string) => {
      process.env['DOCKER_DEFAULT_PLATFORM'] = platform;
      await using runtime = (await lock()).runtime;
      await runtime.install(versionWith(id, SERVER, edit));
      await start(runtime, [MEMBERS[0]!], id);
      return (await kubelet.pods('member'))[0]!.spec.nodeSelector;
    };
    const addNode = (architecture: string) => {
      const node = {
        apiVersion: 'v1',
        kind: 'Node',
        metadata: { name: architecture },
        status: { nodeInfo: { architecture } },
      };
      return runProgram(['kubectl', 'create', '--filename=-'], { input: JSON.stringify(node) });
    };
    await addNode('arm64');
    assert.equal(await selectorFor('emulated', 'linux/amd64'), undefined);
    await addNode('amd64');
    const own = process.arch.replace('x64', 'amd64');
    assert.deepEqual(await selectorFor('mixed', ''), { 'kubernetes.io/arch': own });
    const withDisk = (yaml: string) => yaml.replaceAll(/^( +)containers:/gm, '$1nodeSelector: { disk: ssd }\n$&');
    assert.deepEqual(await selectorFor('chosen', 'linux/arm64', withDisk), {
      'kubernetes.io/arch': 'arm64',
      disk: 'ssd',
    });
  });
});
