import type { ConsensusAction } from '../../../../src/cluster/consensus/core/actions.ts';
import { electionStateName } from '../../../../src/cluster/protocol/mod.ts';
import type { Node } from '../core/core-node.ts';
import { Story } from '../core/core-script.ts';
import type { CoreWorld } from '../core/core-world.ts';

/** A member has entered a state of its election. */
export interface Transition {
  readonly id: number;
  readonly state: string;
}

/** A script that runs while it is written. Playing its lines again gives the same run. */
export class Schedule {
  readonly lines: string[] = [];
  /** The member that has changed its state last. */
  changedId = 0;
  #transitions: Transition[] = [];
  readonly #story = new Story((node, action) => this.#onAction(node, action));

  get world(): CoreWorld {
    return this.#story.world;
  }

  /** @throws AssertionError, AgentTerminationError when a rule is broken */
  play(lines: readonly string[]): void {
    for (const line of lines) {
      this.lines.push(line);
      this.#story.run(line);
    }
  }

  /** Runs up to a transition that is wanted, but no longer than the limit. @throws like `play` */
  runUntil(isWanted: (transition: Transition) => boolean, limitNs: number): void {
    const { world } = this;
    const startNs = world.nowNs;
    const passed: Transition[] = [];
    let found: Transition | undefined;
    try {
      while (found === undefined && world.nowNs < startNs + limitNs) {
        this.#transitions = [];
        world.round();
        // `until` stops at the first transition of its kind.
        found = this.#transitions.find(
          (each) => !passed.some(({ id, state }) => id === each.id && state === each.state) && isWanted(each),
        );
        passed.push(...this.#transitions);
      }
    } finally {
      this.changedId = found?.id ?? this.changedId;
      this.lines.push(found ? `until ${found.id} ${found.state}` : `run ${(world.nowNs - startNs) / 1e9}`);
    }
  }

  #onAction({ id }: Node, action: ConsensusAction): void {
    if (action.type === 'electionStateChanged') {
      this.#transitions.push({ id, state: electionStateName(action.to) });
    }
  }
}
