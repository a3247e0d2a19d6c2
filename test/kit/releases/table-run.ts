import assert from 'node:assert/strict';
import { AeronError } from '../../../src/agrona/internal.ts';
import { callerOf } from '../../../src/kit/client/mod.ts';
import type { KitService } from '../../../src/kit/host/mod.ts';
import { copyState, readState, writeMember } from '../../../src/operations/backup/mod.ts';
import { Draw, type SimulatedMember } from '../../../src/simulation/internal.ts';
import { SimulatedStandby } from '../../simulation/suites/standby/simulated-standby.ts';
import { type SeedOutcome, type SuiteOptions, withoutOne } from '../../simulation/suites/suite.ts';
import { Operator } from '../simulation/operator.ts';
import { ChangingTable, RARE_CHANGES, TABLE_CHANGES, type TableChange } from './changing-table.ts';
import { releaseSite } from './release-site.ts';

const FAULTS = [
  ...(['kill the leader', 'kill a follower', 'kill all', 'hand over', 'snapshot', 'snapshot and kill all'] as const),
  ...(['new member', 'restart the standby', 'backup and restore', 'second deploy', 'other dry run', 'cancel'] as const),
];
const STAGES = ['trial', 'leader converts', 'review', 'others convert', 'pause', 'after the switch'] as const;
/** Enough for a table that is converted before the pause. */
const ROWS = 400;
/** What the faults may do to a deploy. The operator then repeats it. */
const REPEATED = /^(DEPLOY_INTERRUPTED|DEPLOY_IN_PROGRESS|CLOSED|CLIENT_FORGOTTEN)$/;

interface Step {
  readonly change: TableChange;
  readonly fault: (typeof FAULTS)[number];
  readonly stage: (typeof STAGES)[number];
}

export interface TableScenario {
  readonly seed: number;
  readonly loss: number;
  readonly hasCopies: boolean;
  readonly steps: readonly Step[];
}

export const TABLE_VISITS: readonly string[] = [
  ...[...TABLE_CHANGES, ...RARE_CHANGES].map((change) => `table: ${change}`),
  ...FAULTS.flatMap((fault) => STAGES.map((stage) => `table: ${fault} at ${stage}`)),
];

export function drawTableScenario(seed: number): TableScenario {
  const draw = Draw.seeded(seed, 'table changes');
  const rare = Draw.seeded(seed, 'rare table changes');
  const orRare = (change: TableChange): TableChange => (rare.chance(0.3) ? rare.pick(RARE_CHANGES) : change);
  const drawStep = (): Step => ({
    change: orRare(draw.pick(TABLE_CHANGES)),
    fault: draw.pick(FAULTS),
    stage: draw.pick(STAGES),
  });
  return {
    seed,
    loss: draw.pick([0, 0, 0.01]),
    hasCopies: draw.chance(0.5),
    steps: Array.from({ length: 3 }, drawStep),
  };
}

export function simplerTableScenarios(scenario: TableScenario): TableScenario[] {
  return withoutOne(scenario.steps).map((steps) => ({ ...scenario, steps }));
}

export async function playTableScenario(scenario: TableScenario, options: SuiteOptions): Promise<SeedOutcome> {
  const run = new TableRun(scenario, options);
  const { site } = run.cluster;
  const failure = await site.play(() => run.play()).catch((error: Error) => error);
  return {
    seed: scenario.seed,
    scenario: [JSON.stringify(scenario)],
    story: site.story.lines,
    visits: site.story.visits,
    traceHash: site.world.traceHash,
    durationNs: site.world.now,
    deliveredMessages: run.acknowledged.size,
    failure: failure ?? undefined,
  };
}

type Peer = Awaited<ReturnType<ReturnType<typeof releaseSite>['open']>>;

/** Three members and a standby change a table under writes, with a fault at some stage of each deploy. */
class TableRun {
  readonly cluster: ReturnType<typeof releaseSite>;
  /** The numbers of the rows whose writes were answered, and belong to the present timeline. */
  acknowledged = new Set<number>();
  readonly #scenario: TableScenario;
  readonly #draw: Draw;
  readonly #table = new ChangingTable();
  readonly #operator: Operator;
  readonly #standby: SimulatedStandby;
  #standbyService!: KitService;
  #peers!: { readonly writer: Peer; readonly first: Peer; readonly second: Peer };
  #lastNumber = 0;
  #isReviewing = false;
  /** Set while the members are restored, and the peers replaced. */
  #isDown = false;

  constructor(scenario: TableScenario, options: SuiteOptions) {
    const { seed, loss, hasCopies, steps } = scenario;
    this.#scenario = scenario;
    this.#draw = Draw.seeded(seed, 'table run');
    for (const { change } of steps) {
      this.#table.add(change, (names) => this.#draw.pick(names));
    }
    this.cluster = releaseSite({ seed, loss, hasCopies, isSlow: true, image: this.#table.release(0), ...options });
    const { world, cluster, story } = this.cluster.site;
    this.#operator = new Operator(world, cluster, story);
    this.#standby = new SimulatedStandby(world);
  }

  async play(): Promise<void> {
    const { site, services, agree } = this.cluster;
    const { steps } = this.#scenario;
    await this.#connect();
    for (let id = 0; id < ROWS; id += 100) {
      await this.#write(Array.from({ length: 100 }, (_, i) => [id + i, ++this.#lastNumber]));
    }
    this.#startStandby();
    let isOver = false;
    const load = this.#writeUntil(() => isOver);
    site.beside(load);
    for (const [index, step] of steps.entries()) {
      site.story.visit(`table: ${step.change}`);
      let isLate = false;
      const struck = this.#strike(step, index + 1, () => isLate);
      site.beside(struck);
      await this.#deployUpTo(index + 1);
      isLate = true;
      await struck;
      // A restore may have undone the deploy.
      await this.#deployUpTo(index + 1);
    }
    isOver = true;
    await load;
    await agree();
    const standby = (): KitService => this.#standbyService;
    const hasCaughtUp = () =>
      standby().upgrade?.core && Buffer.compare(standby().replicated, services[0]!.replicated) === 0;
    await site.until('the standby agrees', () => hasCaughtUp() === true);
    assert.doesNotMatch(this.#standby.errors.join(), /differ|TypeError/i);
    for (const { core } of [...services, standby()]) {
      const numbers = this.#table.check(core, steps.length).flatMap(([, , number]) => (number < 0 ? [] : number));
      const applied = new Set(numbers);
      assert.equal(applied.size, numbers.length, 'a write was applied twice');
      assert.deepEqual(
        [...this.acknowledged].filter((number) => !applied.has(number)),
        [],
      );
    }
  }

  async #connect(): Promise<void> {
    const { open, site } = this.cluster;
    const suffix = site.world.hosts.size;
    const [writer, first, second] = [
      await open(`client:w${suffix}`),
      await open(`operator:a${suffix}`),
      await open(`operator:b${suffix}`),
    ];
    this.#peers = { writer, first, second };
  }

  async #write(writes: ReadonlyArray<readonly [id: number, number: number]>): Promise<void> {
    const { acknowledged } = this;
    await callerOf(this.#peers.writer.client).call('write', writes);
    for (const [, number] of writes.filter(([, each]) => each >= 0)) {
      acknowledged.add(number);
    }
  }

  /** Writes often only while a member converts, because each call takes real time. */
  async #writeUntil(isOver: () => boolean): Promise<void> {
    const { site, services } = this.cluster;
    const draw = this.#draw.fork('writes');
    const isScanning = () => services.some(({ upgrade }) => upgrade?.conversions?.isReady === false);
    while (!isOver()) {
      const writes = Array.from(
        { length: draw.between(1, 4) },
        () => [draw.between(0, ROWS), draw.chance(0.1) ? -1 : ++this.#lastNumber] as const,
      );
      if (!this.#isDown) {
        await this.#write(writes).catch((error) => assert(AeronError.hasCode(error, 'CLOSED'), error));
      }
      for (let ms = 0; ms === 0 || (ms < 100 && !isScanning()); ms += 4) {
        await site.sleep(4);
      }
    }
  }

  async #deployUpTo(last: number): Promise<void> {
    const { site } = this.cluster;
    const hashes = Array.from({ length: last + 1 }, (_, number) => this.#table.release(number).hash);
    for (let attempt = 1; ; attempt++) {
      assert(attempt < 100, `release ${last} does not become active`);
      await site.until('the restore has ended', () => !this.#isDown);
      const { first } = this.#peers;
      try {
        const next = hashes.indexOf((await first.list())[0]!.hash) + 1;
        if (next > last) {
          return;
        }
        await first.deploy(this.#table.release(next), { review: () => this.#review() });
      } catch (error) {
        this.#tolerate(error);
        await site.sleep(200);
      }
    }
  }

  async #review(): Promise<void> {
    this.#isReviewing = true;
    await this.cluster.site.sleep(this.#draw.between(20, 200));
    this.#isReviewing = false;
  }

  #tolerate(error: unknown): void {
    if (!AeronError.is(error) || !(REPEATED.test(error.code) || error.message.includes('was cancelled'))) {
      throw error;
    }
    this.cluster.site.story.tell(`a deploy has ended with ${error.code}`);
  }

  #stageOf(leader: SimulatedMember, number: number): Step['stage'] | undefined {
    const { services } = this.cluster;
    const { core, conversions } = services[leader.id]!.upgrade;
    const { active, pending } = core.releases;
    if (active?.hash === this.#table.release(number).hash) {
      return 'after the switch';
    }
    if (pending?.stage === 'prepared' || pending === undefined) {
      return pending ? 'pause' : this.#isReviewing ? 'review' : undefined;
    }
    if (pending.plan !== undefined) {
      return services.some(({ upgrade }) => upgrade?.conversions?.percent && !upgrade.conversions.isReady)
        ? 'others convert'
        : undefined;
    }
    return conversions
      ? conversions.percent > 0
        ? 'leader converts'
        : undefined
      : pending.received === pending.length
        ? 'trial'
        : undefined;
  }

  /** A deploy that drops an index has no conversion, so its fault may come late. */
  async #strike({ fault, stage }: Step, number: number, isLate: () => boolean): Promise<void> {
    const { site } = this.cluster;
    const { cluster, story } = site;
    let reached: Step['stage'] | undefined;
    while (cluster.leader === undefined || ((reached = this.#stageOf(cluster.leader, number)) !== stage && !isLate())) {
      await site.sleep(0.3);
    }
    story.visit(`table: ${fault} at ${reached}`);
    story.tell(`${fault} at ${reached}`);
    const { leader, members } = cluster;
    const follower = this.#draw.pick(members.filter((member) => member !== leader));
    const restart = (victims: readonly SimulatedMember[]): void => {
      victims.forEach((member) => void member.kill());
      victims.forEach((member) => void site.restart(member));
    };
    const { second } = this.#peers;
    const tolerate = (error: unknown): void => this.#tolerate(error);
    const faults: Record<Step['fault'], () => unknown> = {
      'kill the leader': () => restart([leader]),
      'kill a follower': () => restart([follower]),
      'kill all': () => restart(members),
      'hand over': () => this.#operator.handOver(follower.id),
      snapshot: () => leader.takeSnapshot(),
      'snapshot and kill all': async () => {
        leader.takeSnapshot();
        await site.sleep(this.#draw.magnitude(5, 500));
        restart(members);
      },
      'new member': async () => {
        (await this.#operator.remove([follower]))();
        await site.until('the member is added', () => this.#operator.outside.size === 0);
      },
      'restart the standby': () => this.#startStandby(),
      'backup and restore': () => this.#restoreFrom(leader),
      'second deploy': () => second.deploy(this.#table.release(number)).catch(tolerate),
      'other dry run': () => second.deploy(this.#table.release(number - 1), { dryRun: true }).catch(() => {}),
      cancel: () => second.cancel(),
    };
    await faults[fault]();
  }

  #startStandby(): void {
    const addresses = this.cluster.site.cluster.members.map(({ id }) => `10.0.0.${id + 1}`);
    this.#standbyService = this.cluster.newStandbyService();
    this.#standby.start(addresses, [this.#standbyService]);
  }

  /** Backs up a member as it is now, lets the others continue for a while, and restores all from that. */
  async #restoreFrom(source: SimulatedMember): Promise<void> {
    const { site } = this.cluster;
    const { members } = site.cluster;
    const kept = new Set(this.acknowledged);
    const vault = site.world.hosts.get('clients')!.process('backup').platform;
    const folder = `/backup-${site.world.hosts.size}`;
    source.kill();
    source.removeMarkFiles();
    const live = readState(source.host.process('backup').platform, '/.');
    copyState(vault, live, folder);
    live.files.close();
    await site.sleep(this.#draw.magnitude(10, 2000));
    this.#isDown = true;
    this.#standby.kill();
    members.forEach((member) => void member.kill());
    await Promise.all(Object.values(this.#peers).map(({ client }) => client.close()));
    this.acknowledged = kept;
    this.#standby.asMember.wipe();
    for (const member of members) {
      member.wipe();
      member.joinsCluster = false;
      const state = readState(vault, folder);
      writeMember(member.host.process('restore').platform, state, '/.');
      state.files.close();
    }
    members.forEach((member) => void site.restart(member));
    await this.#connect();
    this.#startStandby();
    this.#isDown = false;
  }
}
