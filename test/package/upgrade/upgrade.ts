import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { earlierRelease, PREVIOUS_RELEASE, skipWithoutHistory } from '../../../scripts/earlier-release.ts';
import { ROOT } from '../../../scripts/run.ts';
import { ownPorts } from '../../ports.ts';
import { Place } from '../../robustness/place.ts';
import { eventually } from '../deployment/https.ts';
import { Installation, installOthers } from './installation.ts';
import { Machine } from './machine.ts';
import { AS_OPERATOR, ProjectCluster } from './project-cluster.ts';
import { repeatDuring, runStep } from './steps.ts';
import { type Client, TEMPLATES, type Template } from './templates.ts';

export interface Upgrade {
  readonly template: keyof typeof TEMPLATES;
  /** The code that answers when the upgrade begins. A template without releases runs its module. */
  readonly active: 'a deploy' | 'the image' | 'the module';
}

/** Sets the rate of the load. */
const CALL_INTERVAL_MS = 250;
const CALLS_AFTER_A_STEP = 2;
/** Enough for the comparisons of digests, four a second, after which a leader would begin to activate an image. */
const CALLS_OF_EACH_LEADER = 8;

/** Upgrades a project of the previous release to the current one, and downgrades it again. Its client is never upgraded. */
export function itUpgrades(upgrade: Upgrade): void {
  const { template, active } = upgrade;
  const skip = skipWithoutHistory();

  it(`the ${template} of ${PREVIOUS_RELEASE}, running ${active}, keeps its results and its code`, {
    skip,
  }, async (test) => {
    const place = new Place();
    test.after(() => place.clear());
    const current = Installation.current(place);
    const run = new UpgradeRun(test, place, upgrade, join(earlierRelease()!, '..', '..'));
    await run.start();
    await run.moveTo('upgrade', current);
    await run.moveTo('downgrade', run.earlier);
    await run.promoteStandby();
  });
}

class UpgradeRun {
  readonly earlier: Installation;
  readonly #test: TestContext;
  readonly #place: Place;
  readonly #upgrade: Upgrade;
  readonly #template: Template;
  readonly #checkout: string;
  readonly #root = mkdtempSync(join(tmpdir(), 'aeron-upgrade-'));
  readonly #addresses = [0, 10, 20].map((offset) => `localhost:${ownPorts() + offset}`);
  /** Where the project is built, and the operator runs commands. */
  readonly #project: Machine;
  readonly #cluster: ProjectCluster;
  readonly #connect: (members: readonly string[]) => Promise<Client>;
  #client!: Client;
  #isDeployed = false;
  /** What `aeron releases` listed before the upgrade. */
  #activations: Activation[] = [];

  constructor(test: TestContext, place: Place, upgrade: Upgrade, checkout: string) {
    place.undoWhateverHappens(() => rmSync(this.#root, { recursive: true, force: true }));
    this.#test = test;
    this.#place = place;
    this.#upgrade = upgrade;
    this.#template = TEMPLATES[upgrade.template];
    this.#checkout = checkout;
    this.earlier = Installation.earlier(checkout, join(this.#root, 'earlier'));
    this.#project = this.#machine('project');
    this.#cluster = new ProjectCluster(place, this.#project, this.#addresses, this.#template.module);
    this.#connect = this.#template.clients(join(this.#root, 'client'));
  }

  async start(): Promise<void> {
    const { template, active } = this.#upgrade;
    const project = this.#project;
    await this.#step(`each template of ${PREVIOUS_RELEASE} has such a test`, async () => {
      const refusal = await project.run(`sh -c '! node ${this.earlier.command} new . --template none'`);
      const offered = /choose (?:one of )?(.*)/.exec(refusal)![1]!.split(/, | or /);
      assert(offered.includes(template), refusal);
      const fileOf = (name: string) => join(ROOT, 'test/package/upgrade', `${name}.slow.test.ts`);
      assert.deepEqual(
        offered.filter((name) => !existsSync(fileOf(name))),
        [],
      );
    });
    await this.#step('its `aeron new` writes the project, which builds', async () => {
      await project.run(`node ${this.earlier.command} new . --template ${template}`);
      installOthers(project.folder, this.#checkout);
      await this.#build(this.earlier);
      for (const role of this.#template.roles) {
        await project.run(`aeron credentials create ${role} --role ${role}`);
      }
    });
    await this.#step('three members and a standby start', async () => {
      await this.#cluster.start(this.earlier);
      this.#machine('client').install(this.earlier, project);
      await this.#connectTo(this.#addresses);
      await this.#call(CALLS_AFTER_A_STEP);
    });
    await this.#step(`${active} is active`, async () => {
      if (active === 'a deploy') {
        await this.#deploy();
      }
      await this.#call(CALLS_AFTER_A_STEP);
      this.#activations = await this.#listActivations();
      const expected = { 'a deploy': ['operator', 'members'], 'the image': ['members'], 'the module': [] }[active];
      assert.deepEqual(
        this.#activations.map(({ by }) => by),
        expected,
      );
    });
  }

  /** Follows "Upgrade aeron-ts" in docs/reference/compatibility.md. */
  async moveTo(direction: string, version: Installation): Promise<void> {
    const cluster = this.#cluster;
    const step = (name: string, action: () => Promise<unknown>) =>
      this.#step(`${direction}: ${name}`, () => this.#underLoad(action));
    await step('the members take a snapshot', () => cluster.snapshot());
    await step('the unchanged source builds', () => this.#build(version));
    await step('the standby restarts', () => cluster.replaceStandby(version));
    for (const [index, id] of (await cluster.followersFirst()).entries()) {
      await step(`${index + 1} of 3 members have restarted`, () => cluster.replaceMember(id, version));
    }
    await this.#step(`${direction}: each member has all confirmed results when it leads`, async () => {
      for (const id of (await cluster.followersFirst()).reverse()) {
        await this.#underLoad(() => cluster.makeLeader(id));
        await this.#call(CALLS_OF_EACH_LEADER);
      }
    });
    await step('the standby follows', () => cluster.snapshotOnStandby());
    if (this.#template.edit === undefined) {
      this.#test.diagnostic(`${direction}: a plain service has no releases, so only its results show which code runs`);
      return;
    }
    await step('no release was activated, and the members agree', async () => {
      assert.deepEqual(await this.#listActivations(), this.#activations);
      // On a busy machine, it may time out, or begin by saying that it has not checked for divergence.
      await eventually(async () =>
        assert.match(await this.#project.run(`aeron rollout ${AS_OPERATOR} --check`), /^All members have the log/),
      );
    });
  }

  /** The state of the standby comes from the snapshots that it took with both versions. */
  async promoteStandby(): Promise<void> {
    await this.#step('the promoted standby has all confirmed results, and runs the same code', async () => {
      await this.#cluster.snapshotOnStandby();
      await this.#client.close();
      const members = [`localhost:${ownPorts() + 30}`];
      await this.#cluster.promoteStandby(this.#machine('site', members), this.earlier);
      await this.#connectTo(members);
      await this.#client.verify();
      await this.#call(CALLS_AFTER_A_STEP);
    });
  }

  #step(name: string, action: () => Promise<void>): Promise<void> {
    return runStep(this.#test, name, action);
  }

  /** Makes calls during an action and after it, and then checks the state. */
  async #underLoad(action: () => Promise<unknown>): Promise<void> {
    await repeatDuring(action, () => this.#call(1));
    await this.#call(CALLS_AFTER_A_STEP);
    await this.#client.verify();
  }

  async #call(count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      await this.#client.call(this.#isDeployed);
      await setTimeout(CALL_INTERVAL_MS);
    }
  }

  async #connectTo(members: readonly string[]): Promise<void> {
    const client = await this.#connect(members);
    this.#place.onClear(client.close);
    this.#client = client;
  }

  async #build(version: Installation): Promise<void> {
    version.installIn(this.#project.folder);
    rmSync(join(this.#project.folder, 'build'), { recursive: true, force: true });
    await this.#project.run('npm run build');
  }

  /** Deploys an edit, and takes it back: the source from which the images are built does not have it. */
  async #deploy(): Promise<void> {
    const { file, from, to } = this.#template.edit!;
    const path = join(this.#project.folder, file);
    const original = readFileSync(path, 'utf8');
    assert(original.includes(from));
    writeFileSync(path, original.replace(from, to));
    await this.#project.run(`aeron deploy ${AS_OPERATOR} --yes`);
    writeFileSync(path, original);
    this.#isDeployed = true;
  }

  async #listActivations(): Promise<Activation[]> {
    if (this.#template.edit === undefined) {
      assert.equal(
        JSON.parse(readFileSync(join(this.#project.folder, 'package.json'), 'utf8')).aeron.service,
        undefined,
      );
      return [];
    }
    const output = await this.#project.run(`aeron releases ${AS_OPERATOR} --json`);
    const { releases } = JSON.parse(/^\{.*/m.exec(output)![0]) as { releases: Activation[] };
    return releases.map(({ hash, position, by, active }) => ({ hash, position, by, active }));
  }

  #machine(name: string, members: readonly string[] = this.#addresses): Machine {
    return new Machine(this.#place, join(this.#root, name), members);
  }
}

interface Activation {
  readonly hash: string;
  readonly position: number;
  readonly by: string;
  readonly active: boolean;
}
