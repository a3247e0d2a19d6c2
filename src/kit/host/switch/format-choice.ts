import {
  hasNewestRules,
  isFirstFormat,
  isReplayOnly,
  type LogFormat,
  NEWEST_FORMAT,
  PREVIOUS_FORMAT,
} from '../../encoding/mod.ts';
import type { Role } from '../roles.ts';
import type { Switch } from './switch.ts';

/** How long all members must support the newest format before the log leaves the previous one. Until then, they can be downgraded. */
const REST_MS = 3_600_000;
/** How long clients wait for all members to show that they support the newest format, if the log has an older one than the previous. */
const ROLL_CALL_MS = 3000;

type Progress = Pick<Switch, 'phase' | 'isNew' | 'awaitsRelease'> & { readonly core: { readonly format: LogFormat } };

/**
 * Decides when the leader's service switches the log to another format:
 *
 *     a new log ── at once ──────────────────────────────────────────────────────────────▶ newest
 *     an older format ── all members support the newest ─────────────────────────────────▶ newest
 *                     └─ one does not say so ─▶ previous ── all have supported it for an hour ─▶ newest
 *
 * A silent member may run the previous aeron-ts, which would exit at the newest format.
 */
export class FormatChoice {
  readonly #upgrade: Progress;
  readonly #role: Pick<Role, 'isMember' | 'proposesCode'>;
  #knownSinceMs: number | undefined;
  #askedSinceMs: number | undefined;
  #waiting: Array<() => void> = [];

  constructor(upgrade: Progress, role: Pick<Role, 'isMember' | 'proposesCode'>) {
    this.#upgrade = upgrade;
    this.#role = role;
  }

  /** Whether the log of this member must leave its format before anything else happens. */
  get isOverdue(): boolean {
    return isReplayOnly(this.#upgrade.core.format) && !this.#isNewLog && this.#role.isMember;
  }

  /**
   * Answers a client only when the log has left a format that is only replayed. Clients send no calls before the first answer,
   * so none is applied by the rules of that format, even if the leader changes. The same holds for the first release.
   */
  whenChosen(format: number, answer: () => void): void {
    if (this.#upgrade.awaitsRelease || (isReplayOnly(format) && (this.#isNewLog || this.#role.isMember))) {
      this.#waiting.push(answer);
    } else {
      answer();
    }
  }

  onChosen(): void {
    for (const answer of this.#waiting.splice(0)) {
      this.whenChosen(this.#upgrade.core.format, answer);
    }
  }

  /** Clients that have no answer ask the new leader again. */
  onTerm(): void {
    this.#waiting = [];
    this.#askedSinceMs = undefined;
  }

  /**
   * Returns the format to offer now, if there is one.
   * @param nowMs cluster time
   * @param knownFormat the newest format that all members support
   * @param isNeeded whether other code is waiting to be deployed
   */
  next(nowMs: number, knownFormat: number, isNeeded: boolean): LogFormat | undefined {
    if (this.#upgrade.phase === 'paused') {
      return undefined; // A member that starts from a snapshot of the pause would prepare the next code by other rules.
    }
    if (this.#isNewLog) {
      return NEWEST_FORMAT;
    }
    const isKnown = hasNewestRules(knownFormat);
    if (this.isOverdue) {
      this.#askedSinceMs ??= nowMs;
      // Without the list of members, there is nobody to ask.
      if (!this.#role.proposesCode || (!isKnown && nowMs - this.#askedSinceMs >= ROLL_CALL_MS)) {
        return PREVIOUS_FORMAT;
      }
      return isKnown ? NEWEST_FORMAT : undefined;
    }
    if (!isKnown) {
      this.#knownSinceMs = undefined;
      return undefined;
    }
    this.#knownSinceMs ??= nowMs;
    return isNeeded || nowMs - this.#knownSinceMs >= REST_MS ? NEWEST_FORMAT : undefined;
  }

  get #isNewLog(): boolean {
    return this.#upgrade.isNew && isFirstFormat(this.#upgrade.core.format);
  }
}
