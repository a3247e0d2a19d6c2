import assert from 'node:assert/strict';
import { Draw } from '../../../src/simulation/internal.ts';
import { type SeedOutcome, type SuiteOptions, withoutOne } from '../../simulation/suites/suite.ts';
import { simplest } from '../simulation/kit-suite.ts';
import { checkReceipts, feesRelease, type Receipt } from './fees.ts';
import { releaseSite } from './release-site.ts';

const CHANGES = ['deploy', 'rollback', 'failing migration'] as const;
const FAULTS = ['none', 'kill the leader', 'kill a follower', 'kill all', 'snapshot and kill all'] as const;
const STAGES = ['requested', 'accepted', 'prepared'] as const;

interface Step {
  readonly change: (typeof CHANGES)[number];
  readonly fault: (typeof FAULTS)[number];
  /** The stage of the deploy at which the fault strikes. */
  readonly stage: (typeof STAGES)[number];
}

interface Scenario {
  readonly seed: number;
  readonly members: number;
  readonly loss: number;
  readonly steps: readonly Step[];
}

export const deploySuite = {
  name: 'deploy',
  description: 'deploys and rollbacks under load, with kills and snapshots at each stage',
  visitable: [...CHANGES, ...FAULTS.map((fault) => `fault: ${fault}`)],
  run: (seed: number, options: SuiteOptions = {}) => play(drawScenario(seed), options),
  simplify: (seed: number) =>
    simplest(drawScenario(seed), play, (scenario) =>
      withoutOne(scenario.steps).map((steps) => ({ ...scenario, steps })),
    ),
};

function drawScenario(seed: number): Scenario {
  const draw = Draw.seeded(seed, 'deploy');
  const steps = Array.from({ length: 6 }, () => ({
    change: draw.pick(CHANGES),
    fault: draw.pick(FAULTS),
    stage: draw.pick(STAGES),
  }));
  return { seed, members: draw.chance(0.15) ? 1 : 3, loss: draw.pick([0, 0.01]), steps };
}

async function play(scenario: Scenario, options: SuiteOptions): Promise<SeedOutcome> {
  const { steps, ...setup } = scenario;
  const run = releaseSite({ ...setup, ...options });
  const receipts: Receipt[] = [];
  const failure = await run.site.play(() => script(run, steps, receipts)).catch((error: Error) => error);
  const { story, world } = run.site;
  return {
    seed: scenario.seed,
    scenario: [JSON.stringify(scenario)],
    story: story.lines,
    visits: story.visits,
    traceHash: world.traceHash,
    durationNs: world.now,
    deliveredMessages: receipts.length,
    failure: failure ?? undefined,
  };
}

async function script(run: ReturnType<typeof releaseSite>, steps: readonly Step[], receipts: Receipt[]): Promise<void> {
  const { site, open, agree } = run;
  const operator = await open();
  const { client } = await open('client:shop');
  receipts.push(await client.pay());
  let isOver = false;
  const load = (async () => {
    for (; !isOver; await site.sleep(10)) {
      receipts.push(...(await Promise.all([client.pay(), client.pay()])));
    }
  })();
  site.beside(load);
  const fees = [1];
  for (const [index, step] of steps.entries()) {
    site.story.visit(step.change);
    const fault = strike(run, step);
    if (step.change === 'failing migration') {
      const parts = 'migrate: { 1(state) { state.total = 0; throw new Error("no"); } }';
      await assert.rejects(operator.deploy(feesRelease(0, { version: 2, parts })), { code: 'UPGRADE_FAILED' });
    } else if (step.change === 'rollback' && fees.length > 1) {
      await operator.rollback();
      fees.push(fees.at(-2)!);
    } else {
      await operator.deploy(feesRelease(index + 2));
      fees.push(index + 2);
    }
    await fault();
    receipts.push(await client.pay());
  }
  isOver = true;
  await load;
  assert.deepEqual(await checkReceipts(client, receipts), fees);
  await agree();
}

/** Starts to wait for the stage. The result ends the wait, and resolves after the fault. */
function strike({ site, services }: ReturnType<typeof releaseSite>, { fault, stage }: Step): () => Promise<void> {
  let isLate = false;
  const struck = (async () => {
    const { cluster } = site;
    const isDue = (id: number) => isLate || services[id]!.core.releases.pending?.stage === stage;
    while (cluster.leader === undefined || !isDue(cluster.leader.id)) {
      await site.sleep(0.3);
    }
    const { leader, members } = cluster;
    site.story.visit(`fault: ${fault}`);
    site.story.tell(`${fault} at ${isLate ? 'the end' : stage}`);
    if (fault === 'snapshot and kill all') {
      leader.takeSnapshot();
      await site.sleep(300);
    }
    const follower = members.filter((member) => member !== leader).slice(0, 1);
    const victims = {
      none: [],
      'kill the leader': [leader],
      'kill a follower': follower,
      'kill all': members,
      'snapshot and kill all': members,
    };
    for (const member of victims[fault]) {
      member.kill();
    }
    for (const member of victims[fault]) {
      site.restart(member);
    }
  })();
  site.beside(struck);
  return () => {
    isLate = true;
    return struck;
  };
}
