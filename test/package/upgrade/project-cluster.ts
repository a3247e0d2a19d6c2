import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type AdminOptions, ClusterAdmin, ClusterHealth } from '../../../src/operations/internal.ts';
import type { Place } from '../../robustness/place.ts';
import { eventually } from '../deployment/https.ts';
import type { Installation } from './installation.ts';
import type { Machine } from './machine.ts';

export const AS_OPERATOR = '$MEMBERS --credentials credentials/operator.key';
const SNAPSHOT_TAKEN = /The standby has taken a snapshot at position (\d+)/;
/** After this time, the request counts as lost in an election. */
const SNAPSHOT_MS = 45_000;

/** Three members of a project and a standby that runs its service, each on its own machine. */
export class ProjectCluster {
  readonly #place: Place;
  readonly #project: Machine;
  readonly #module: string;
  readonly members: readonly Machine[];
  readonly standby: Machine;
  readonly #options: AdminOptions;
  #health!: ClusterHealth;

  /** @param module the built module of the service */
  constructor(place: Place, project: Machine, addresses: readonly string[], module: string) {
    this.#place = place;
    this.#project = project;
    this.#module = module;
    this.members = addresses.map((_, id) => project.sibling(`member-${id}`));
    this.standby = project.sibling('standby');
    this.#options = {
      members: addresses.join(),
      credentials: join(project.folder, 'credentials/operator.key'),
    };
  }

  async start(version: Installation): Promise<void> {
    await Promise.all(this.members.map((_, id) => this.#startMember(id, version)));
    this.#health = await ClusterHealth.open(this.#options);
    this.#place.onClear(() => this.#health[Symbol.asyncDispose]());
    await this.leader();
    await this.#startStandby(version);
  }

  /** Waits until all members have caught up, as `aeron rollout` does, and returns the id of the leader. */
  leader(): Promise<number> {
    return eventually(async () => {
      const health = await this.#health.check();
      return health.problem === undefined ? health.leaderMemberId : assert.fail(health.problem);
    });
  }

  /** The ids of the members, the leader's last. */
  async followersFirst(): Promise<number[]> {
    const leader = await this.leader();
    return [...[...this.members.keys()].filter((id) => id !== leader), leader];
  }

  async replaceMember(id: number, version: Installation): Promise<void> {
    this.#health.disconnect(this.#health.members.get(id)!);
    await this.members[id]!.stop();
    await this.#startMember(id, version);
    await this.leader();
  }

  async replaceStandby(version: Installation): Promise<void> {
    await this.standby.stop();
    await this.#startStandby(version);
  }

  /** A busy machine can cause an election at any time, so this and the other requests to the leader are repeated. */
  makeLeader(id: number): Promise<void> {
    return eventually(async () => {
      if ((await this.leader()) !== id) {
        await new ClusterAdmin(this.#options).transferLeadership(id);
        assert.equal(await this.leader(), id);
      }
    });
  }

  async snapshot(): Promise<void> {
    await eventually(() => new ClusterAdmin(this.#options).snapshot());
  }

  /** Appends a request for a standby snapshot to the log, and waits until the standby's service has reached it. */
  snapshotOnStandby(): Promise<void> {
    return eventually(async () => {
      const id = await this.leader();
      const { position } = (await this.#health.ask(this.#health.members.get(id)!))!;
      const leader = this.members[id]!;
      await leader.run(`aeron cluster-tool ${dataOf(leader)}/cluster standby-snapshot`);
      // It also takes the snapshots that the members took earlier.
      for (let index = 0, reached = 0; reached <= position; index++) {
        const line = await this.standby.program.nthLine(SNAPSHOT_TAKEN, index, SNAPSHOT_MS);
        reached = Number(SNAPSHOT_TAKEN.exec(line)![1]);
      }
    });
  }

  /** Stops everything, and restores the standby as the only member of a new cluster on `site`. */
  async promoteStandby(site: Machine, version: Installation): Promise<void> {
    await this.standby.stop();
    await Promise.all(this.members.map((member) => member.stop()));
    site.install(version, this.#project);
    await site.run(`aeron restore ../standby/standby --to ${dataOf(this.members[0]!)} --members 1`);
    await site.start('node build/server.js 0', /has started/);
  }

  #startMember(id: number, version: Installation): Promise<void> {
    this.members[id]!.install(version, this.#project);
    return this.members[id]!.start(`node build/server.js ${id}`, /has started/);
  }

  #startStandby(version: Installation): Promise<void> {
    this.standby.install(version, this.#project);
    const command = `aeron standby ${AS_OPERATOR} --dir standby --service ${this.#module}`;
    return this.standby.start(command, /The standby follows member/);
  }
}

/** The directory of a member, whose name depends on the template. */
function dataOf(member: Machine): string {
  const [name, ...others] = readdirSync(join(member.folder, 'data'), { withFileTypes: true }).filter((entry) =>
    entry.isDirectory(),
  );
  assert.deepEqual(others, []);
  return `data/${name!.name}`;
}
