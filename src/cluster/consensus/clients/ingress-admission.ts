import { MILLISECOND_NS } from '../../../agrona/internal.ts';
import type { Hold } from '../../protocol/mod.ts';
import { IngressWindow, type Progress } from './ingress-window.ts';

/** The work that a session may add in one round, apart from the message that exceeds it. */
const QUANTUM_NS = 2 * MILLISECOND_NS;

/** What `IngressAdmission` knows about a session. */
export class SessionTurn {
  round: number = 0;
  spentNs: number = 0;
  /** The last duty cycle in which the session had to wait, and since when it had to in every one. */
  heldCycle: number = -1;
  heldSinceNs: number = 0;
}

/**
 * Decides which messages of clients a leader takes now. The others stay in their streams, so nothing is lost, and connects and
 * keep-alives of other clients pass them. While the window has room, sessions are served in rounds. A session that sends little
 * therefore waits for one round at most, however much the others send.
 */
export class IngressAdmission {
  /** Whether a message was held back in the last pass over the sessions. */
  isHolding: boolean = false;
  /** The total time for which messages were held back because the cluster was saturated. */
  heldNs: number = 0;
  /** undefined while everything is admitted. */
  #window: IngressWindow | undefined;
  #round = 0;
  #cycle = 0;
  #nowNs = 0;

  get isOverloaded(): boolean {
    return this.isHolding && this.#window?.isSaturated === true;
  }

  /** Whether a duty cycle may leave out `begin`. Old measurements understate the progress, which matters only to a held message. */
  isCurrent(nowNs: number): boolean {
    return !this.isHolding && this.#window !== undefined && nowNs - this.#nowNs < MILLISECOND_NS;
  }

  /** Begins a duty cycle. Without `progress`, everything is admitted. */
  begin(nowNs: number, progress: Progress | undefined): void {
    this.heldNs += this.isOverloaded ? nowNs - this.#nowNs : 0;
    this.isHolding = false;
    this.#nowNs = nowNs;
    this.#cycle++;
    if (progress === undefined) {
      this.#window = undefined;
    } else {
      this.#window ??= new IngressWindow();
      this.#window.update(nowNs, progress);
    }
  }

  /** Returns why the next message of a session has to wait. */
  check(turn: SessionTurn): Hold {
    if (turn.round !== this.#round) {
      turn.round = this.#round;
      turn.spentNs = 0;
    }
    const hold = this.#window?.hold ?? 'none';
    if (hold === 'none' && (this.#window === undefined || turn.spentNs < QUANTUM_NS)) {
      return hold;
    }
    turn.heldSinceNs = this.#nowNs - this.waitedNs(turn);
    turn.heldCycle = this.#cycle;
    this.isHolding = true;
    return hold === 'none' ? 'turn' : hold;
  }

  onTaken(turn: SessionTurn, length: number): void {
    turn.spentNs += this.#window?.take(length) ?? 0;
  }

  /** Called after a pass over all sessions. Begins the next round if sessions wait only for that, and returns whether it did. */
  nextRound(): boolean {
    if (!this.isHolding || this.#window?.hold !== 'none') {
      return false;
    }
    this.isHolding = false;
    this.#round++;
    return true;
  }

  /** The time since a session last had nothing waiting. */
  waitedNs(turn: SessionTurn): number {
    return turn.heldCycle >= this.#cycle - 1 ? this.#nowNs - turn.heldSinceNs : 0;
  }
}
