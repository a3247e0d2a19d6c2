import { hasNewestRules } from '../../encoding/mod.ts';
import type { Switch } from './switch.ts';

/**
 * How long all members must support a format before the log switches to it. Until then, the members can be
 * downgraded to an earlier release.
 */
const REST_MS = 3_600_000;

type Progress = Pick<Switch, 'phase'> & { readonly awaitsRelease?: boolean };

/**
 * Decides when the leader's service switches the log to the newest format: at once if the log is new, otherwise an hour
 * after the last member was updated.
 */
export class FormatChoice {
  readonly #upgrade: Progress;
  #knownSinceMs: number | undefined;
  #waiting: Array<() => void> = [];

  constructor(upgrade: Progress) {
    this.#upgrade = upgrade;
  }

  /**
   * Answers a client that opens, but in a new log only when that has the newest format. Clients send no calls before this answer,
   * so none is applied by the rules of format 1, even if the leader changes. The same holds for the first release.
   */
  whenChosen(format: number, answer: () => void): void {
    if (!this.#upgrade.awaitsRelease && (this.#upgrade.phase !== 'new' || hasNewestRules(format))) {
      answer();
    } else {
      this.#waiting.push(answer);
    }
  }

  onChosen(): void {
    for (const answer of this.#upgrade.awaitsRelease ? [] : this.#waiting.splice(0)) {
      answer();
    }
  }

  /** Clients that have no answer ask the new leader again. */
  onTerm(): void {
    this.#waiting = [];
  }

  /**
   * @param nowMs cluster time
   * @param knownFormat the newest format that all members support
   * @param isNeeded whether an operator is waiting to deploy a release
   */
  isTimeForNewest(nowMs: number, knownFormat: number, isNeeded = false): boolean {
    if (this.#upgrade.phase === 'new') {
      return true;
    }
    if (!hasNewestRules(knownFormat)) {
      this.#knownSinceMs = undefined;
      return false;
    }
    this.#knownSinceMs ??= nowMs;
    return isNeeded || nowMs - this.#knownSinceMs >= REST_MS;
  }
}
