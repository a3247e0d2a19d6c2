import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import type { Child } from '../../interop/child.ts';
import { Hosts } from '../../network/hosts.ts';
import { FakeS3 } from '../../operations/store/fake-s3.ts';
import { Place, until } from '../../robustness/place.ts';
import { eventually } from './https.ts';
import { type Fault, Machines, type Step } from './machines.ts';
import { outputOf, without } from './programs.ts';
import { Project } from './project.ts';
import { TicketProject } from './ticket-project.ts';
import { World } from './world.ts';

const COMMAND_MS = 540_000;

interface TargetOptions {
  readonly format: 'systemd' | 'compose';
  /** Besides the members. */
  readonly processes: readonly ('backup' | 'worker' | 'idler')[];
  readonly members?: string;
  /** What else the test needs. */
  readonly programs?: readonly string[];
}

/** What the targets of one project have in common. */
interface Surroundings extends TargetOptions {
  readonly world: World;
  readonly machines: Machines;
  readonly store: FakeS3;
  readonly endpoint: string;
  readonly source: TicketProject;
}

/** Declares a test with the target 'production', by default on the machines a, b and c. Nothing is deployed yet. */
export function testTarget(
  title: string,
  options: TargetOptions,
  run: (target: TestTarget, test: TestContext) => Promise<void>,
): void {
  const { format, programs = [] } = options;
  const skip = Hosts.obstacle ?? without('curl', ...programs, ...(format === 'compose' ? ['docker-compose'] : []));
  it(`with ${format}, ${title}`, { skip }, async (test) => {
    const place = new Place();
    test.after(() => place.clear());
    const store = await FakeS3.start();
    place.onClear(() => store[Symbol.asyncDispose]());
    const world = new World(place, Project.createEmpty(place));
    world.toleratesCrashes = true;
    const source = new TicketProject(world.project, options.processes);
    const [machines, endpoint] = await Promise.all([
      new Machines(world).start(),
      world.expose(store.env['AWS_ENDPOINT_URL']!),
      outputOf(world.project.start('aeron credentials init')),
    ]);
    const target = new TestTarget({ ...options, world, machines, store, endpoint, source }, 'production');
    await target.add(options.members ?? 'a:9000,b:9000,c:9000');
    await Promise.race([run(target, test), world.failure]);
  });
}

/** A target of the ticket project, with its operator and its customers. Its access key and its prefix in the store are its name. */
export class TestTarget {
  readonly surroundings: Surroundings;
  /** The number of acknowledged sales. */
  sold: number = 0;
  readonly #name: string;
  #members: string = '';
  #crashes: number = 0;

  constructor(surroundings: Surroundings, name: string) {
    this.surroundings = surroundings;
    this.#name = name;
  }

  async add(members: string): Promise<void> {
    const { world, store, endpoint, processes } = this.surroundings;
    const name = this.#name;
    this.#members = members;
    const backup = processes.includes('backup') ? `--backup ${store.url}/${name}` : '';
    await outputOf(world.project.start(`aeron target add ${name} ${members} ${backup}`));
    const variables = { ...store.env, AWS_ENDPOINT_URL: endpoint, AWS_ACCESS_KEY_ID: name };
    world.project.writeVariables(`credentials/env/${name}/backup.env`, variables);
  }

  /** @param line a script of the target and its flags, as in 'up --yes' */
  start(line: string): Child {
    const { world, format } = this.surroundings;
    const variables = { PATH: `${world.tools}:${process.env['PATH']}`, TMPDIR: world.newFolder() };
    return world.project.start(`deploy/${this.#name}/${line.replace(/^\w+/, `$& ${format}`)}`, variables);
  }

  async run(line: string, exitCode: number = 0): Promise<string> {
    const command = this.start(line);
    assert.equal(await command.exit(COMMAND_MS), exitCode, command.output);
    return command.output;
  }

  /** Runs a command that succeeds, and returns its steps. */
  async record(line: string): Promise<Step[]> {
    const steps: Step[] = [];
    using _hook = this.#onStep(async (step) => void steps.push(step));
    await this.run(line);
    return steps;
  }

  /** Runs a command whose first chosen step fails. With 'kill', the command is killed as that step begins. */
  async runWithFault(
    line: string,
    fault: Fault | 'kill',
    isChosen: (step: Step) => boolean,
    exitCode: number = 1,
  ): Promise<string> {
    const command = this.start(line);
    let isReached = false;
    using _hook = this.#onStep(async (step) => {
      if (isReached || !isChosen(step)) {
        return undefined;
      }
      isReached = true;
      if (fault !== 'kill') {
        return fault;
      }
      await command.kill();
      return undefined;
    });
    const actual = await command.exit(COMMAND_MS);
    assert(isReached, `the step was not reached:\n${command.output}`);
    if (fault !== 'kill') {
      assert.equal(actual, exitCode, command.output);
      assert.match(command.output, /injected fault/);
    }
    return command.output;
  }

  aeron(words: string): Promise<string> {
    return outputOf(this.startAeron(words));
  }

  startAeron(words: string): Child {
    return this.#onLaptop(`aeron ${words} --target ${this.#name}`);
  }

  /** Sells tickets until the work is done, and one more. No earlier sale may be missing. Returns the build that answered last. */
  async sell(work?: () => Promise<unknown>): Promise<number> {
    const customer = this.#onLaptop(`node customer.js ${this.#members}`);
    try {
      await work?.();
    } finally {
      await customer.finish();
      for (const [, number] of customer.output.matchAll(/^sold (\d+)/gm)) {
        assert.equal(Number(number), ++this.sold);
      }
    }
    return Number(/^build (\d+)/m.exec(await outputOf(customer))![1]);
  }

  /** Kills another member each time. The cluster must serve, and the member must come back. Returns the build that answers. */
  async survivesCrash(): Promise<number> {
    const { world } = this.surroundings;
    const members = world.servicesOf('member').sort((a, b) => a.sandbox.host.name.localeCompare(b.sandbox.host.name));
    const { child, sandbox } = members[this.#crashes++ % members.length]!;
    await child.kill('SIGKILL');
    const build = await this.sell();
    const url = `http://${sandbox.variables!['AERON_MONITOR']!.replace('0.0.0.0', sandbox.host.address)}/readyz`;
    await outputOf(this.#onLaptop(`curl -sSf --noproxy '*' --retry 120 --retry-delay 1 --retry-all-errors ${url}`));
    return build;
  }

  /** Keeps selling until the store has all earlier sales. */
  async untilBackedUp(): Promise<void> {
    const { objects } = this.surroundings.store;
    const stored = (): number => [...objects.keys()].filter((key) => key.startsWith(`${this.#name}/`)).length;
    // A chunk is two objects, and one may be under way.
    const goal = stored() + 4;
    await this.sell(() => until('the backup uploads', () => stored() >= goal));
  }

  /** The builds of the running members, which need not be that of the service. */
  programs(): Promise<number[]> {
    const buildOf = ({ output }: Child): number => Number(/^program (\d+)/m.exec(output)![1]);
    return eventually(async () => this.surroundings.world.servicesOf('member').map(({ child }) => buildOf(child)));
  }

  #onStep(hook: Machines['onStep']): Disposable {
    const { machines } = this.surroundings;
    const usual = machines.onStep;
    machines.onStep = hook;
    return {
      [Symbol.dispose]: () => {
        machines.onStep = usual;
      },
    };
  }

  #onLaptop(command: string): Child {
    const { project, laptop } = this.surroundings.world;
    return project.start(`ip netns exec ${laptop.namespace} ${command}`);
  }
}
