import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { earlierRelease } from '../../../../scripts/earlier-release.ts';
import { ROOT } from '../../../../scripts/run.ts';
import { ownPorts } from '../../../ports.ts';
import { Place } from '../../../robustness/place.ts';
import { Installation, installOthers } from '../installation.ts';
import { Machine } from '../machine.ts';
import { dataOf, ProjectCluster } from '../project-cluster.ts';
import { repeatDuring, runStep } from '../steps.ts';
import { keyIn } from '../templates.ts';

/** A project in JavaScript whose service does things that 0.4.0 allows and 0.5.0 refuses. */
export interface Program {
  readonly name: string;
  readonly files: Readonly<Record<string, string>>;
  /** The built service. */
  readonly module: string;
  build(project: Machine): Promise<unknown>;
  /** Connects with the aeron-ts in a folder. */
  connect(folder: string, options: ClientOptions, expected: Expected): Promise<Client>;
}

export interface ClientOptions {
  readonly members: readonly string[];
  readonly credentials?: string;
}

/** What a client knows of the service. Each result has the total, so a replay that changes any earlier result shows. */
export interface Expected {
  /** Whether the service refuses what 0.5.0 refuses. */
  isStrict: boolean;
  total: number;
}

export interface Client {
  /** Makes a call of each kind, and checks the results. */
  callAll(): Promise<void>;
  close(): Promise<unknown>;
}

export interface Origin {
  readonly commit: 'ab2abc82' | '96850643';
  readonly isStrict: boolean;
  readonly isSecured: boolean;
}

export const VERSION_0_4: Origin = { commit: 'ab2abc82', isStrict: false, isSecured: true };
export const VERSION_0_5: Origin = { commit: '96850643', isStrict: true, isSecured: false };

/** Sets the rate of the load. */
const ROUND_INTERVAL_MS = 2000;

/** The clocks of all threads jump by 61 minutes at the same moment, a second after the file `later` was written. */
const CLOCK = `const [now, { statSync }] = [Date.now, require('node:fs')];
let [jumpMs, checkedMs] = [Infinity, 0];
Date.now = () => {
  const nowMs = now();
  if (jumpMs === Infinity && nowMs > checkedMs + 200) {
    checkedMs = nowMs;
    jumpMs = (statSync(__dirname + '/later', { throwIfNoEntry: false })?.mtimeMs ?? Infinity) + 1000;
  }
  return nowMs < jumpMs ? nowMs : nowMs + 3_660_000;
};`;

/** Returns the source of a member, given the expression that launches it with `options`. */
export function serverSource(imports: string, launch: string): string {
  return `import { existsSync } from 'node:fs';
${imports}
const options = { member: Number(process.argv[2]), members: process.env.MEMBERS.split(','), dir: 'data' };
if (existsSync('credentials/member.key')) options.credentials = 'credentials/member.key';
const member = await ${launch};
console.log('The member has started');
await member.closed;`;
}

export function itKeepsResults(origin: Origin, program: Program, scenario: (run: RulesRun) => Promise<void>): void {
  const { commit } = origin;
  const dist = earlierRelease(commit);
  const skip =
    dist === undefined && `NOT TESTED: this clone does not have the commit ${commit}; fetch the whole history`;
  it(`${program.name} of ${commit} keeps its results after an upgrade`, { skip }, async (test) => {
    const place = new Place();
    test.after(() => place.clear());
    await scenario(new RulesRun(test, place, origin, program, join(dist!, '..', '..')));
  });
}

/** The steps of a scenario. The earlier version answers first, which shows that the client expects its results. */
export class RulesRun {
  readonly project: Machine;
  readonly cluster: ProjectCluster;
  readonly current: Installation;
  readonly expected: Expected;
  client!: Client;
  readonly #test: TestContext;
  readonly #place: Place;
  readonly #origin: Origin;
  readonly #program: Program;
  readonly #earlier: Installation;
  readonly #root = mkdtempSync(join(tmpdir(), 'aeron-upgrade-'));
  readonly #addresses = [0, 10, 20].map((offset) => `localhost:${ownPorts() + offset}`);
  /** The only member of a restored cluster. */
  readonly #restored = [`localhost:${ownPorts() + 30}`];
  readonly #backups = new Map<string, Expected>();

  constructor(test: TestContext, place: Place, origin: Origin, program: Program, checkout: string) {
    place.undoWhateverHappens(() => rmSync(this.#root, { recursive: true, force: true }));
    this.#test = test;
    this.#place = place;
    this.#origin = origin;
    this.#program = program;
    this.#earlier = Installation.bundleOf(checkout, join(this.#root, 'earlier'));
    this.current = Installation.bundleOf(ROOT, join(this.#root, 'current'));
    this.expected = { isStrict: origin.isStrict, total: 0 };
    const clock = join(this.#root, 'clock.cjs');
    writeFileSync(clock, CLOCK);
    const environment = { NODE_OPTIONS: `--require ${JSON.stringify(clock)}` };
    this.project = new Machine(place, join(this.#root, 'project'), this.#addresses, environment);
    this.cluster = new ProjectCluster(place, this.project, this.#addresses, program.module, origin.isSecured);
  }

  /** Follows "Upgrade aeron-ts" in docs/reference/compatibility.md. The client is never upgraded. */
  async upgrade(checkStandby?: (run: RulesRun) => Promise<void>): Promise<void> {
    const { cluster, current } = this;
    await this.step('three members and a standby run the earlier version', () => this.#start());
    await this.underLoad('the members take a snapshot', () => cluster.snapshot());
    await this.backUp('before');
    await this.underLoad('the unchanged source builds', () => this.#build(current));
    await this.underLoad('the standby is upgraded', async () => {
      await cluster.replaceStandby(current);
      await checkStandby?.(this);
    });
    for (const [index, id] of (await cluster.followersFirst()).entries()) {
      await this.underLoad(`${index + 1} of 3 members are upgraded`, () => cluster.replaceMember(id, current));
    }
  }

  /** @param settle waits for the consequences */
  passHour(settle?: () => Promise<unknown>): Promise<void> {
    return this.underLoad('an hour passes', async () => {
      writeFileSync(join(this.#root, 'later'), '');
      const laterMs = Date.now() + 3_600_000;
      await this.project.run(`node -e 'setInterval(() => Date.now() > ${laterMs} && process.exit(), 100)'`);
      await settle?.();
    });
  }

  async surviveFaults(): Promise<void> {
    const { cluster, current } = this;
    await this.underLoad('all members are killed, and replay', () => cluster.crash([0, 1, 2], current, 'kept'));
    await this.underLoad('the members take a snapshot', () => cluster.snapshot());
    const ids = await cluster.followersFirst();
    await this.underLoad('a follower gets an empty disk', () => cluster.crash([ids[0]!], current, 'lost'));
    for (const [index, id] of ids.reverse().entries()) {
      await this.underLoad(`${index + 1} of 3 members have led`, () => cluster.makeLeader(id));
    }
    await this.backUp('after');
  }

  backUp(name: string): Promise<void> {
    return this.step(`a backup is taken ${name} the upgrade`, async () => {
      await this.project.run(`aeron backup ${this.cluster.asOperator} --to ${name}`);
      this.#backups.set(name, { ...this.expected });
    });
  }

  /** Stops the cluster. The state of the new one comes from a snapshot of the standby's own service. */
  promoteStandby(): Promise<void> {
    return this.step('the promoted standby has the same results', async () => {
      await this.cluster.snapshotOnStandby();
      await this.client.close();
      const machine = this.project.sibling('promoted', this.#restored);
      await this.cluster.promoteStandby(machine, this.current);
      await this.#checkRestored(machine, this.expected);
    });
  }

  /** @param prepare runs between the restore and the start */
  restore(name: 'before' | 'after', prepare?: (machine: Machine) => Promise<void>): Promise<void> {
    return this.step(`the backup from ${name} the upgrade has the same results`, async () => {
      const machine = this.project.sibling(name, this.#restored);
      machine.install(this.current, this.project);
      await machine.run(`aeron restore ../project/${name} --to ${dataOf(this.cluster.members[0]!)} --members 1`);
      await prepare?.(machine);
      await machine.start('node build/server.js 0', /has started/);
      await this.#checkRestored(machine, this.#backups.get(name)!);
    });
  }

  step(name: string, action: () => Promise<unknown>): Promise<void> {
    return runStep(this.#test, name, action);
  }

  underLoad(name: string, action: () => Promise<unknown>): Promise<void> {
    return this.step(name, async () => {
      const acting = action();
      await repeatDuring(
        () => acting,
        async () => {
          await this.client.callAll();
          await Promise.race([acting, setTimeout(ROUND_INTERVAL_MS)]);
        },
      );
      await this.client.callAll();
    });
  }

  async #start(): Promise<void> {
    const { project } = this;
    for (const [path, text] of Object.entries({ 'package.json': '{"type":"module"}', ...this.#program.files })) {
      mkdirSync(dirname(join(project.folder, path)), { recursive: true });
      writeFileSync(join(project.folder, path), text);
    }
    installOthers(project.folder, ROOT);
    await this.#build(this.#earlier);
    await project.run(this.#origin.isSecured ? 'aeron credentials init' : 'mkdir credentials');
    await this.cluster.start(this.#earlier);
    project.sibling('client').install(this.#earlier, project);
    await this.#connect(this.#addresses, this.expected);
  }

  #build(version: Installation): Promise<unknown> {
    version.installIn(this.project.folder);
    return this.#program.build(this.project);
  }

  async #connect(members: readonly string[], expected: Expected): Promise<void> {
    const folder = join(this.#root, 'client');
    const options = { members, ...(this.#origin.isSecured && { credentials: keyIn(folder, 'client') }) };
    this.client = await this.#program.connect(folder, options, expected);
    this.#place.onClear(this.client.close);
    await this.client.callAll();
  }

  async #checkRestored(machine: Machine, expected: Expected): Promise<void> {
    await this.#connect(this.#restored, expected);
    await this.client.close();
    await machine.stop();
  }
}
