import assert from 'node:assert/strict';
import { SECOND_NS } from '../../../src/agrona/internal.ts';
import { StoppedLog } from '../../../src/launch/member/repair-files.ts';
import type { SimulatedProcess } from '../../../src/platform/simulated/mod.ts';
import { Draw, type SimulatedMember as Member } from '../../../src/simulation/internal.ts';
import { USUAL_CAPACITY } from '../../simulation/suites/cluster/operated-member.ts';
import type { SuiteOptions } from '../../simulation/suites/suite.ts';
import { LastCopies } from './last-copies.ts';
import { NoteSite, onMachineOf } from './note-site.ts';
import { chooseBit, imageOf } from './storage-mistakes.ts';

/** What can happen to the data of one member. */
export const HARMS = [
  'flipped entry',
  'flipped entry without a hash',
  'flipped bit in any file',
  'cut file',
  'empty disk',
  'rollback',
  'clone',
  'aeron repair',
] as const;
export const CIRCUMSTANCES = [
  'member behind',
  'member away',
  'purge while away',
  'purge afterwards',
  'full disk',
  'hung disk',
  'crash during the repair',
  'crash instead of kill',
] as const;
type Harm = (typeof HARMS)[number];
type Circumstance = (typeof CIRCUMSTANCES)[number];

export interface RepairIncident {
  /** One for each member that is hit. */
  readonly harms: readonly Harm[];
  readonly circumstances: readonly Circumstance[];
}

export interface RepairScenario {
  readonly seed: number;
  readonly members: number;
  readonly incidents: readonly RepairIncident[];
}

/** These matter only in rare combinations, so they are drawn more often. */
const SUBTLE: readonly Harm[] = ['rollback', 'rollback', 'flipped entry', 'flipped entry without a hash'];
/** One member copies from a damaged one. Most other circumstances prevent that, so these are also drawn with few of them. */
const SPREADING: readonly RepairIncident[] = [
  { harms: ['flipped entry without a hash'], circumstances: ['member behind', 'member away'] },
  { harms: ['flipped entry', 'empty disk'], circumstances: [] },
];
const REFUSAL = /lacks what is committed here|have committed different logs|another log than a majority|lacks entries/;
/** A run lasts a few minutes at most, so this many reports of one kind are retries that do not back off. */
const MAX_REPEATS = 1000;
const FILES = ['/cluster/node-state.dat', '/cluster/recording.log', '/archive/archive.catalog'];

export function drawRepairScenario(seed: number): RepairScenario {
  const draw = Draw.seeded(seed, 'repairs');
  const incidents: RepairIncident[] = Array.from({ length: draw.pick([1, 1, 2]) }, () => ({
    harms: Array.from({ length: draw.between(1, 2) }, () => draw.pick([...HARMS, ...SUBTLE])),
    circumstances: CIRCUMSTANCES.filter((each) => draw.chance(each.endsWith('disk') ? 0.2 : 0.6)),
  }));
  const members = draw.pick([3, 3, 5]);
  if (draw.chance(0.25)) {
    const { harms, circumstances } = draw.pick(SPREADING);
    incidents[0] = {
      harms,
      circumstances: CIRCUMSTANCES.filter((it) => circumstances.includes(it) || draw.chance(0.15)),
    };
  }
  return { seed, members, incidents };
}

/**
 * Lets all remedies run together. Whatever happens, no member deletes the last copy of an acknowledged note. If a majority has kept its
 * data, or the damaged one has a leader, all members heal once the faults end. Only one that holds notes which the others have lost may
 * wait for the operator.
 */
export class RepairRun {
  readonly site: NoteSite;
  readonly #scenario: RepairScenario;
  readonly #draw: Draw;
  readonly #copies: LastCopies;
  /** Whether the faults so far can have made the cluster continue with another past. */
  #mayHaveForked = false;
  #crashesLeft = 0;
  readonly #repeats = new Map<string, number>();

  constructor(scenario: RepairScenario, options: SuiteOptions) {
    this.#scenario = scenario;
    this.#draw = Draw.seeded(scenario.seed, 'harms');
    this.site = new NoteSite(scenario.seed, scenario.members, options);
    this.#copies = new LastCopies(this.site);
    this.site.supervisor.onRepair = (member, process) => this.#crashSoon(member, process);
    this.site.onReport = (member, text) => {
      const kind = `member ${member.id} has reported "${text.replace(/\d+/g, 'N')}"`;
      this.#repeats.set(kind, (this.#repeats.get(kind) ?? 0) + 1);
      /a leader to copy from/.test(text) && this.#crashSoon(member, member.processes[0]!);
      /has copied log and snapshots/.test(text) && this.site.story.visit('repair: copied');
      /keeps its old log/.test(text) && this.site.story.visit('repair: old log kept');
    };
  }

  async play(): Promise<void> {
    await this.#playIncidents();
    for (const [kind, count] of this.#repeats) {
      assert(count < MAX_REPEATS, `${kind} ${count} times`);
    }
  }

  async #playIncidents(): Promise<void> {
    const { site } = this;
    await site.begin();
    for (const incident of this.#scenario.incidents) {
      if (incident !== this.#scenario.incidents[0]) {
        // Damage that nobody has noticed yet would add to that of the next incident.
        await site.purge();
        await this.#heal();
      }
      await this.#cause(incident);
      if (2 * incident.harms.length > this.#scenario.members) {
        await site.pass(20_000, () => this.#isHealed);
        this.#copies.check();
        // An empty majority that reaches no member with data founds a cluster of its own.
        const isFounded =
          incident.harms.every((harm) => harm === 'empty disk') &&
          site.supervisor.reports.some((text) => /IDENTITY_MISMATCH/.test(text));
        if (this.#mayHaveForked || isFounded || site.cluster.leader === undefined) {
          return;
        }
      }
      await this.#heal();
    }
  }

  async #cause({ circumstances, harms }: RepairIncident): Promise<void> {
    const { site } = this;
    const { members } = site.cluster;
    const draw = this.#draw;
    const has = (what: Circumstance) => circumstances.includes(what);
    const order = draw.some(members, members.length).sort((a, b) => Number(b.isLeader) - Number(a.isLeader));
    const shuffled = draw.chance(0.4) ? order : draw.some(order, order.length);
    const victims = shuffled.slice(0, harms.length);
    const intact = shuffled.slice(harms.length);
    const spare = (members.length - 1) / 2;
    const [behind, away] = [intact.slice(0, spare), intact.slice(-spare)];
    const hit = victims.map(({ id }, i) => `${harms[i]} on member ${id}`).join(', ');
    site.story.tell(`${hit}; ${circumstances.join(', ')}`);
    [...harms, ...circumstances].forEach((what) => void site.story.visit(`fault: ${what}`));
    const stop = (...stopped: Member[]) => {
      site.stop(...stopped);
      has('crash instead of kill') && stopped.forEach((member) => void member.crash());
    };

    const old = await site.mustWrite(draw.pick([1, 20, 30]), 7000);
    await site.pass(1200);
    const images = victims.map((victim, i) => (harms[i] === 'rollback' ? imageOf(site, victim) : undefined));
    has('member behind') && this.#copies.around(() => stop(...behind));
    const [newest] = await site.mustWrite(draw.between(1, 3));
    const isUnhashed = harms.includes('flipped entry without a hash');
    // The archive writes its hashes once a second, but its last write always has one.
    isUnhashed && draw.chance(0.7) && (await site.mustWrite());
    await site.pass(isUnhashed ? 30 : 1200);
    this.#crashesLeft = has('crash during the repair') ? 2 : 0;
    this.#mayHaveForked ||= isUnhashed || harms.includes('rollback');
    if (isUnhashed && (harms.length > 1 || has('purge while away'))) {
      // Only a member that applies the note can notice that the others have a damaged one. It may have to copy before that.
      this.#copies.excused.add(newest!);
    }
    this.#copies.around(() => {
      isUnhashed && stop(...members);
      has('member away') && stop(...away);
      victims.forEach((victim, i) => {
        const harm = harms[i]!;
        (!harm.startsWith('flipped') || draw.chance(0.3)) && stop(victim);
        images[i]?.(victim);
        this.#harm(victim, harm, harm === 'flipped entry' ? draw.pick(old) : newest!, draw.pick(intact));
      });
    });
    // Two clones of a lagging member overwrite every copy.
    this.#mayHaveForked ||=
      harms.includes('clone') && !members.some((member) => site.notesOn(member).live.has(newest!));

    has('full disk') && draw.pick(victims).disk.setCapacity(draw.pick([0, 4, 17]) * 1024 * 1024);
    has('hung disk') && draw.pick(members).disk.set({ syncLatencyNs: draw.between(2, 8) * SECOND_NS });
    for (const member of draw
      .some(members, members.length)
      .filter((each) => !(has('member away') && away.includes(each)))) {
      site.start(member);
      await site.pass(draw.magnitude(1, 500));
    }
    // Members that have just started wait five seconds for the others.
    await site.write(2, 0, draw.pick([500, 8000, 8000]));
    has('purge while away') && (await site.purge());
    site.start(...members);
    await site.pass(draw.pick([500, 3000]));
    has('purge afterwards') && (await site.purge());
    has('full disk') && (await site.pass(draw.pick([500, 15_000])));

    site.story.tell('the faults end');
    for (const { disk } of members) {
      disk.setCapacity(USUAL_CAPACITY);
      disk.set({ syncLatencyNs: 0 });
    }
  }

  #harm(victim: Member, harm: Harm, note: string, other: Member): void {
    const { site } = this;
    const draw = this.#draw;
    if (harm === 'flipped entry' || harm === 'flipped entry without a hash') {
      site.flip(victim, note);
    } else if (harm === 'flipped bit in any file') {
      chooseBit(site, victim, draw)();
    } else if (harm === 'cut file') {
      const path = draw.pick(FILES);
      site.story.tell(`${path} of member ${victim.id} is cut short`);
      onMachineOf(victim, ({ files }) => files.writeWhole(path, files.readWhole(path).slice(0, draw.pick([0, 20]))));
    } else if (harm === 'empty disk') {
      victim.wipe();
    } else if (harm === 'clone') {
      imageOf(site, other)(victim);
    } else if (harm === 'aeron repair') {
      onMachineOf(victim, (platform, directory) => new StoppedLog(platform, directory).setAside('a test', false));
    }
  }

  #crashSoon(member: Member, process: SimulatedProcess): void {
    if (this.#crashesLeft-- > 0) {
      const isPowerCut = this.#draw.chance(0.5);
      process.killAfter(this.#draw.between(0, 25), this.#draw.pick(['rename', 'sync', 'sync']), () => {
        this.site.story.tell(`member ${member.id} ${isPowerCut ? 'loses power' : 'is killed'}`);
        this.site.story.visit('repair: interrupted');
        isPowerCut ? member.host.crash() : process.kill();
      });
    }
  }

  get #isHealed(): boolean {
    const { applied, cluster } = this.site;
    const state = [...(applied[cluster.leader?.id ?? 0] ?? [])].join();
    return cluster.members.every((member) => this.site.follows(member) && [...applied[member.id]!].join() === state);
  }

  async #heal(): Promise<void> {
    const { site } = this;
    const { supervisor } = site;
    const refusing = new Set<Member>();
    const { onReport } = site;
    const note = (member: Member, text: string) => {
      REFUSAL.test(text) && refusing.add(member);
      // Only the leader reports a member whose log is of a later term.
      for (const [, id] of text.matchAll(/member (\d) cannot follow/g)) {
        refusing.add(site.cluster.members[Number(id)]!);
      }
    };
    site.onReport = (member, text) => {
      onReport(member, text);
      note(member, text);
    };
    site.cluster.members.forEach((member) => void note(member, supervisor.reports[member.id] ?? ''));
    const isStable = () => site.cluster.members.every((member) => refusing.has(member) || site.follows(member));
    await site.until('all members follow or refuse to', () => site.cluster.leader !== undefined && isStable());
    await site.mustWrite();
    if (!(await site.pass(refusing.size > 0 ? 10_000 : 0, () => this.#isHealed))) {
      this.#copies.check();
      for (const member of [...refusing].filter((each) => !site.follows(each))) {
        assert(this.#mayHaveForked, `member ${member.id} refuses to follow, although no acknowledged note was lost`);
        site.story.visit('repair: by the operator');
        site.stop(member);
        onMachineOf(member, (platform, directory) => new StoppedLog(platform, directory).setAside('a test', true));
        site.start(member);
      }
    }
    site.onReport = onReport;
    await site.until('all members are healed', () => this.#isHealed);
    // Old logs are released once a second.
    await site.pass(2500);
    await site.until('all members stay healed', () => this.#isHealed);
    this.#copies.check();
    const state = site.applied[site.cluster.leader!.id]!;
    const missing = [...site.acknowledged.keys()].filter((note) => !state.has(note));
    assert(this.#mayHaveForked || missing.length === 0, `the cluster has lost ${missing}`);
  }
}
