import assert from 'node:assert/strict';
import { copyState, readState, writeMember } from '../../../src/operations/backup/mod.ts';
import type { SimulatedHost } from '../../../src/platform/simulated/mod.ts';
import { Draw, type SimulatedMember } from '../../../src/simulation/internal.ts';
import { copyMember } from '../../simulation/suites/cluster/copy-member.ts';
import type { SuiteOptions } from '../../simulation/suites/suite.ts';
import { Customers } from './customers.ts';
import { Site } from './site.ts';
import { chooseBit, imageOf, type STORAGE_MISTAKES } from './storage-mistakes.ts';

export const MISTAKES = ['lost disk', 'foreign volume', 'edited code', 'rebuild', 'restore'] as const;
export const FAULTS = ['lagging member', 'snapshot', 'reboot', 'power cut', 'partition'] as const;
const ELECTION_CLOSED = 17;
/** How long a process takes to start. After an instant restart, clients would wait for a timeout and miss the incident. */
const START_MS = 300;

/** Mistakes and faults that overlap. */
export interface Incident {
  readonly mistakes: readonly ((typeof MISTAKES)[number] | keyof typeof STORAGE_MISTAKES)[];
  readonly faults: readonly (typeof FAULTS)[number][];
}

export interface OperatorScenario {
  readonly seed: number;
  readonly members: number;
  readonly loss: number;
  readonly incidents: readonly Incident[];
}

/**
 * During an incident the cluster may refuse to serve, but never contradict what it has acknowledged. A member that exits has to say
 * why. Once the mistakes are corrected, all members serve again with every acknowledged call.
 */
export class OperatorRun {
  readonly site: Site;
  readonly customers: Customers;
  readonly #scenario: OperatorScenario;
  readonly #draw: Draw;
  /** Members whose disks hold another cluster or timeline. */
  readonly #foreign = new Set<SimulatedMember>();
  #backups = 0;
  #damaged: SimulatedMember | undefined;

  constructor(scenario: OperatorScenario, options: SuiteOptions) {
    const { seed, members, loss } = scenario;
    this.#scenario = scenario;
    this.#draw = Draw.seeded(seed, 'mistakes');
    this.site = new Site(seed, members, loss, options);
    this.customers = new Customers(this.site, Draw.seeded(seed, 'customers'));
  }

  async play(): Promise<void> {
    staging ??= stagingVolume();
    const volume = await staging;
    await this.site.play(async () => {
      await this.#untilHealthy();
      for (const incident of this.#scenario.incidents) {
        await this.#cause(incident, volume);
        await this.#correct();
      }
      // A wrong snapshot shows only when it is loaded.
      this.site.cluster.members.forEach((member) => void member.kill());
      await this.site.sleep(START_MS);
      this.site.cluster.members.forEach((member) => void this.site.restart(member));
      await this.#untilHealthy();
    });
  }

  async #cause({ mistakes, faults }: Incident, volume: SimulatedHost): Promise<void> {
    const { site } = this;
    const { members } = site.cluster;
    const draw = this.#draw;
    const has = (what: Incident['mistakes' | 'faults'][number]) => [...mistakes, ...faults].includes(what);
    const [victim, lagging = victim, intact = victim] = draw.some(members, members.length) as [
      SimulatedMember,
      ...SimulatedMember[],
    ];
    const past = this.customers.acknowledged.last;
    site.story.tell(`${[...mistakes, ...faults].join(', ')}: member ${victim.id} is hit, ${lagging.id} may lag`);
    for (const what of [...mistakes, ...faults]) {
      site.story.visit(`fault: ${what}`);
    }
    const rollBack = has('rolled-back disk') ? imageOf(site, victim) : undefined;
    const flip = has('flipped bit') ? chooseBit(site, victim, draw) : undefined;
    // The archive writes its hashes once a second.
    await site.sleep(flip === undefined ? 600 : 1200);

    const restore = has('restore') ? await this.#backUp() : undefined;
    const down = new Set<SimulatedMember>();
    const stop = (member: SimulatedMember) => {
      down.add(member);
      has('power cut') ? member.crash() : member.kill();
    };
    if (has('lagging member')) {
      stop(lagging);
    }
    if (has('rebuild')) {
      site.builds.fill(past);
    }
    if (has('rebuild') || has('snapshot')) {
      site.cluster.leader?.takeSnapshot();
    }
    await site.sleep(draw.between(50, 1500));
    site.builds.fill(0);

    if (restore !== undefined) {
      members.forEach(stop);
      // Answers that are on their way still belong to the old timeline.
      await site.sleep(500);
      const isForgotten = members.length > 1 && draw.chance(0.4);
      members.filter((member) => !isForgotten || member !== victim).forEach(restore);
      isForgotten && this.#foreign.add(victim);
    }
    const replace = has('cloned volume') ? imageOf(site, draw.pick([lagging, intact])) : rollBack;
    if (replace !== undefined) {
      stop(victim);
      replace(victim);
    }
    if (flip !== undefined) {
      draw.chance(0.5) && stop(victim);
      flip();
      this.#damaged = victim;
    }
    if (has('lost disk') || has('foreign volume')) {
      stop(victim);
      victim.wipe();
      this.#foreign.delete(victim);
    }
    if (has('foreign volume')) {
      copyMember(volume, victim.host);
      this.#foreign.add(victim);
    }
    for (const member of has('edited code') ? draw.some(members, draw.between(1, members.length)) : []) {
      site.story.tell(`member ${member.id} gets code that changes the first ${past} sales`);
      site.builds[member.id] = past;
      stop(member);
    }
    if (has('reboot')) {
      stop(intact);
    }
    if (has('partition')) {
      const others = members.filter((member) => member !== intact);
      site.world.partition(
        [intact.host.name],
        others.map(({ host }) => host.name),
      );
    }
    await site.sleep(START_MS);
    for (const member of draw.some([...down], down.size)) {
      site.restart(member);
      await site.sleep(draw.magnitude(1, 2000));
    }
    // Members that have just started wait five seconds for the others.
    await site.sleep(draw.pick([500, 2000, 7000]));
  }

  /** Backs up a stopped leader. Returns a function that restores a member from that backup. */
  async #backUp(): Promise<(member: SimulatedMember) => void> {
    const { site, customers } = this;
    await site.until('a member leads', () => site.cluster.leader !== undefined);
    const source = site.cluster.leader!;
    const kept = customers.acknowledged.upTo(customers.acknowledged.last);
    const vault = site.world.hosts.get('clients')!.process('backup').platform;
    const folder = `/backup-${++this.#backups}`;
    source.kill();
    source.removeMarkFiles();
    const live = readState(source.host.process('backup').platform, '/.');
    copyState(vault, live, folder);
    live.files.close();
    await site.sleep(START_MS);
    site.restart(source);
    await this.#untilHealthy();
    return (member) => {
      site.story.tell(`member ${member.id} is restored to sale ${kept.last}`);
      member.wipe();
      const state = readState(vault, folder);
      writeMember(member.host.process('restore').platform, state, '/.');
      state.files.close();
      if (customers.acknowledged !== kept) {
        customers.onRestore(kept);
      }
    };
  }

  /** Does what the error messages advise: the old code, and an empty directory instead of a foreign one. */
  async #correct(): Promise<void> {
    const { site } = this;
    site.story.tell('the mistakes are corrected');
    site.world.heal();
    for (const member of site.cluster.members) {
      const isEdited = site.builds[member.id] !== 0;
      const isForeign = this.#foreign.delete(member);
      if (!member.isRunning && member === this.#damaged) {
        // Without a leader, it exits with a damaged snapshot, and its supervisor starts it again.
        assert.match(site.reports[member.id]!, /damaged|not what was recorded|cannot be loaded|catalog|version/);
        member.kill();
      } else if (!member.isRunning) {
        assert(isEdited || isForeign, `member ${member.id} has exited although nothing is wrong with it`);
        assert.match(site.reports[member.id]!, /ANSWERS_CHANGED|IDENTITY_MISMATCH/);
      }
      site.builds[member.id] = 0;
      isForeign && member.wipe();
      (isEdited || isForeign) && member.kill();
    }
    await site.sleep(START_MS);
    for (const member of site.cluster.members.filter(({ isThere }) => !isThere)) {
      site.restart(member);
    }
    await this.#untilHealthy();
  }

  async #untilHealthy(): Promise<void> {
    const { site, customers } = this;
    const before = [...customers.sales];
    await site.until('all clients are served', () => customers.sales.every((count, i) => count > before[i]! + 1));
    const { last } = customers.acknowledged;
    await site.until('the subscriber has caught up', () => (customers.heard?.number ?? 0) >= last);
    await site.until('all members have caught up', () =>
      site.cluster.members.every(
        (member) =>
          member.isRunning &&
          member.isActive &&
          member.electionState === ELECTION_CLOSED &&
          member.commitPosition === site.cluster.leader?.commitPosition,
      ),
    );
  }
}

let staging: Promise<SimulatedHost> | undefined;

/** A disk of another cluster of the same service, whose higher term and longer log would win an election. */
async function stagingVolume(): Promise<SimulatedHost> {
  const site = new Site(0x57a6e, 3);
  await site.play(async () => {
    const client = await site.connect();
    for (let order = 1; order <= 240; order++) {
      await client.sell(-order);
      if (order % 40 === 20) {
        site.restart(site.cluster.leader!);
      }
    }
  });
  const member = site.cluster.leader!;
  member.kill();
  return member.host;
}
