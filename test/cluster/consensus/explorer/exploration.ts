import { createHash } from 'node:crypto';
import { Draw } from '../../../../src/simulation/mod.ts';
import { Story } from '../../../../src/simulation/story.ts';
import { ROUND_NS } from '../core/core-node.ts';
import { drawLastingFault, drawRepair, drawStrike, FAULT_KINDS, type FaultKind } from './draw-faults.ts';
import { Schedule, type Transition } from './schedule.ts';
import { failureOf, shrinkScript } from './shrink-script.ts';
import { Situations } from './situations.ts';

const KINDS = Object.keys(FAULT_KINDS) as FaultKind[];

export interface ExplorationOptions {
  readonly seed: number;
  readonly size: number;
  readonly runs: number;
}

/**
 * Searches for a schedule with which the real core breaks one of the `RaftRules`, or makes no progress.
 *
 *     replay the way to a rare situation ─▶ draw a few kinds of fault ─▶ wait for a transition, strike or repair; repeat
 *                       ▲                                                          │
 *                       └──────────────────── new situations ◀─────────────────────┘
 *
 * Some runs end with all faults repaired, and some with a minority broken for good. A failing run is shrunk to a script.
 */
export class Exploration {
  /** The virtual time of all runs. */
  now = 0;
  readonly story = new Story(() => this.now);
  readonly world = this;
  deliveredMessages = 0;
  readonly #options: ExplorationOptions;
  readonly #draw: Draw;
  readonly #situations = new Situations();
  /** How often runs have stopped at each state, so that they prefer the others. */
  readonly #stops = new Map<string, number>();
  readonly #hash = createHash('sha256');

  constructor(options: ExplorationOptions) {
    this.#options = options;
    this.#draw = Draw.seeded(options.seed, 'exploration');
  }

  get traceHash(): string {
    return this.#hash.copy().digest('hex');
  }

  /** @throws Error with a script that breaks a rule */
  play(): void {
    for (let run = 1; run <= this.#options.runs; run++) {
      const schedule = new Schedule();
      try {
        this.#run(schedule);
      } catch (error) {
        const lines = shrinkScript(schedule.lines, error as Error);
        const { message } = failureOf(lines) ?? new Error(`${error} (the script does not repeat this)`);
        throw new Error(`${message}\nRun ${run} shrinks to this script:\n\n${lines.join('\n')}\nshow\n----\n`);
      }
      this.now += schedule.world.nowNs;
      this.deliveredMessages += schedule.world.committed.length;
      this.#hash.update(schedule.world.describe());
    }
    this.story.tell(`${this.#situations.size} situations`);
  }

  #run(schedule: Schedule): void {
    const draw = this.#draw;
    schedule.play((draw.chance(0.9) ? this.#situations.drawRare(draw) : undefined) ?? this.#drawCluster());
    const { world } = schedule;
    const isChanging = world.founders.length < world.nodes.length;
    const possible = KINDS.filter((kind) => kind !== 'member change' && (kind !== 'lost disk' || world.hasPeers));
    const kinds = [...draw.some(possible, draw.between(1, 4)), ...(isChanging ? (['member change'] as const) : [])];
    for (let steps = draw.between(3, 12); steps > 0; steps--) {
      this.#step(schedule, kinds);
    }
    const ending = draw.real(1);
    if (ending < 0.05) {
      this.story.visit('ending: recovery');
      schedule.play(['recover']);
    } else if (ending < 0.1 && !isChanging) {
      this.story.visit('ending: broken minority');
      schedule.play([drawLastingFault(drawStrike(draw, world, schedule.changedId))]);
    }
  }

  #drawCluster(): string[] {
    const draw = this.#draw;
    const { size } = this.#options;
    const ids = Array.from({ length: size }, (_, id) => id);
    const isSlow = draw.chance(0.15);
    const timeout = isSlow ? 1 : draw.pick([0.2, 0.2, 0.3, 1]);
    const founders = draw.chance(0.15) ? ` founders=${draw.between(2, size - 1)}` : '';
    const someIds = () => draw.some(ids, draw.between(1, size)).join(' ');
    return [
      `cluster ${size}${draw.chance(0.5) ? ' peers' : ''} timeout=${timeout} seed=${draw.between(1, 9999)}${founders}`,
      'quiet',
      ...(isSlow ? [`latency ${draw.between(0, 14) / 100}`, `sync ${draw.magnitude(1, 100) / 100} ${someIds()}`] : []),
      ...(draw.chance(0.4) ? [`lag ${draw.between(1, 5) / 100} ${someIds()}`] : []),
      `start ${ids.join(' ')}`,
      ...(draw.chance(0.8) ? ['recover'] : []),
    ];
  }

  #step(schedule: Schedule, kinds: readonly FaultKind[]): void {
    const draw = this.#draw;
    const { world } = schedule;
    if (draw.chance(0.5)) {
      const kind = draw.pick(kinds);
      this.story.visit(`fault: ${kind}`);
      schedule.play(FAULT_KINDS[kind](drawStrike(draw, world, schedule.changedId)));
    }
    if (draw.chance(0.35)) {
      schedule.play(drawRepair(draw, world));
    }
    for (const { id, isTaking } of world.nodes) {
      if (isTaking && world.isRunning(id) && draw.chance(0.5)) {
        schedule.play([`offer ${draw.pick([1, 1, 2, 10])} ${id}`]);
      }
    }
    if (draw.chance(0.8)) {
      schedule.runUntil((transition) => this.#stopsAt(transition), 1.5 * world.heartbeatTimeoutNs);
    } else {
      schedule.play([`run ${draw.magnitude(1, (2 * world.heartbeatTimeoutNs) / ROUND_NS) / 100}`]);
    }
    this.#situations.note(world, schedule.lines);
  }

  #stopsAt({ state }: Transition): boolean {
    const stops = this.#stops.get(state) ?? 0;
    const isRare = stops <= Math.max(...this.#stops.values()) / 2;
    if (!this.#draw.chance(isRare ? 0.6 : 0.15)) {
      return false;
    }
    this.#stops.set(state, stops + 1);
    this.story.visit(`election: ${state}`);
    return true;
  }
}
