import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { basename } from 'node:path';
import { it, type TestContext } from 'node:test';
import type { Child } from '../../interop/child.ts';
import { Hosts } from '../../network/hosts.ts';
import { startSeaweed, WITHOUT_SEAWEED } from '../../operations/store/seaweed.ts';
import { Place } from '../../robustness/place.ts';
import { KUBERNETES_PROGRAMS } from './control-plane.ts';
import { eventually } from './https.ts';
import { Kubelet } from './kubelet.ts';
import { Machines } from './machines.ts';
import { outputOf, without } from './programs.ts';
import { Project, STEPS, type Template } from './project.ts';
import { StoreGate } from './store-gate.ts';
import { type Runtime, World } from './world.ts';

const PROGRAMS = { systemd: [], compose: ['docker-compose'], kubernetes: KUBERNETES_PROGRAMS };
const LOCAL_DATA = 'data of a rehearsal';

type Format = keyof typeof PROGRAMS;

export interface Scenario {
  readonly title: string;
  run(deployment: Deployment, test: TestContext): Promise<void>;
}

/** Declares a test that follows docs/operate/going-to-production.md up to its last command, and then runs a scenario. */
export function testDeployment(template: Template, format: Format, { title, run }: Scenario): void {
  const skip = Hosts.obstacle ?? (WITHOUT_SEAWEED || without('nginx', 'curl', 'openssl', ...PROGRAMS[format]));
  it(`the ${template} template, deployed with ${format}, ${title}`, { skip }, async (test) => {
    const place = new Place();
    test.after(() => place.clear());
    const [store, project] = await Promise.all([startSeaweed(), Project.create(place, template)]);
    place.onClear(() => store[Symbol.asyncDispose]());
    const world = new World(place, project);
    project.write('data/local', LOCAL_DATA);
    project.write('.aeron/local', LOCAL_DATA);
    await project.addTarget();
    const gate = new StoreGate();
    const endpoint = await gate.listen(place, store.env['AWS_ENDPOINT_URL']!);
    const variables = { ...store.env, AWS_ENDPOINT_URL: await world.expose(endpoint) };
    project.writeVariables(STEPS[4]!.split(' ')[1]!, variables);
    const runtime = await (format === 'kubernetes' ? new Kubelet(world) : new Machines(world)).start();
    await Promise.race([run(new Deployment(world, runtime, gate, template, format), test), world.failure]);
  });
}

/** A project and its machines, as an operator uses them. */
export class Deployment {
  readonly world: World;
  readonly runtime: Runtime;
  readonly gate: StoreGate;
  readonly template: Template;
  readonly #format: Format;

  constructor(world: World, runtime: Runtime, gate: StoreGate, template: Template, format: Format) {
    this.world = world;
    this.runtime = runtime;
    this.gate = gate;
    this.template = template;
    this.#format = format;
  }

  startUp(): Child {
    return this.#start(STEPS[5]!.replace('systemd', this.#format));
  }

  async up(): Promise<void> {
    const command = this.startUp();
    // On a busy machine, a rolling restart takes longer than `outputOf` waits.
    await command.exit(540_000);
    assert.match(await outputOf(command), /is running, and is backed up/);
    // The production checklist advises this, so later updates and restores must work with it.
    this.world.project.write('credentials/env/production/member.env', 'AERON_CLUSTER_JOIN=true\n');
    await this.checkSecrets();
    const { runtime } = this;
    if (runtime instanceof Machines && this.#format === 'compose') {
      await eventually(async () => assert.deepEqual(new Set(await runtime.checkHealth()), new Set([0])));
    }
  }

  startRestore(flags = ''): Child {
    return this.#start(`deploy/production/restore ${this.#format} --yes ${flags}`);
  }

  async restore(flags = ''): Promise<string> {
    const output = await outputOf(this.startRestore(flags));
    await this.checkSecrets();
    return output;
  }

  /** Runs a command in the project, on a machine that reaches the members. */
  onLaptop(command: string): Promise<string> {
    const { MEMBERS } = this.world.service('member').sandbox.variables!;
    return outputOf(this.#start(`ip netns exec ${this.world.laptop.namespace} ${command}`, { MEMBERS }));
  }

  /** Each process can read only its own keys. The restore key, the operator's key and local data are nowhere. */
  async checkSecrets(): Promise<void> {
    const { world, runtime } = this;
    for (const { name, sandbox } of world.services) {
      const find = "find /etc /keys /opt /app /run -readable '(' -name '*.key' -o -name '*.env' ')' 2> /dev/null; true";
      const paths = (await outputOf(world.run(sandbox, ['sh', '-c', find]))).trim().split('\n');
      const isBackup = name === 'backup';
      assert.deepEqual([...new Set(paths.map((path) => basename(path)))].sort(), [
        `${name}.key`,
        ...(isBackup ? ['upload.key'] : []),
      ]);
      assert.equal('AWS_SECRET_ACCESS_KEY' in sandbox.variables!, isBackup);
    }
    const holdersOf = (text: string) => spawnSync('grep', ['-rlF', '--exclude=*.rec', text.trim(), world.disks]).stdout;
    const { project } = world;
    const [restoreKey] = /AGE-SECRET-KEY-\S+/.exec(project.read('credentials/backup/restore.key'))!;
    assert.equal(`${holdersOf([restoreKey, LOCAL_DATA, project.read('credentials/operator.key')].join('\n'))}`, '');
    if (world.services.size > 0) {
      assert.notEqual(`${holdersOf(project.read('credentials/member.key'))}`, '');
    }
    if (runtime instanceof Kubelet) {
      assert.doesNotMatch((await runtime.secretNames()).join(), /restore/);
    }
  }

  #start(command: string, variables: NodeJS.ProcessEnv = {}): Child {
    const PATH = `${this.world.tools}:${process.env['PATH']}`;
    return this.world.project.start(command, { ...this.runtime.variables, ...variables, PATH });
  }
}
