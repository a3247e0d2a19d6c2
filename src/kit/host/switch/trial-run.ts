import type { AnyService } from '../../definition/mod.ts';
import type { DeployFailure, TablePlan } from '../machine/releases.ts';
import type { ServiceCore } from '../machine/service-core.ts';
import { convertersOf } from '../machine/table-conversions.ts';
import { hasLargeTable, RowScan } from './row-check.ts';
import { switchFailure } from './state-check.ts';
import { isLarge, type TablePlanner } from './table-planner.ts';

/** A failure, or a report in its place. Otherwise true at the end, and false while the states are compared. */
export type TrialProgress = DeployFailure | boolean | 'scanning';

/** What a successful trial tells the leader, besides a report. */
export interface Findings {
  readonly plan: TablePlan;
  /** The tables whose conversion checks each row. */
  readonly rewritten: readonly string[];
  /** Whether the pause has work that grows with the state. */
  readonly isBlocking: boolean;
  /** Whether the pause repeats all checks but those of rows, so that a deploy after this dry run needs no further trial. */
  readonly isLasting: boolean;
}

/** The rest of a trial, in the thread that has loaded the next code and migrated the state. */
export class TrialRun {
  readonly #old: ServiceCore;
  readonly #next: AnyService;
  readonly #planner: TablePlanner | undefined;
  readonly #isShared: boolean;
  readonly #changesKey: boolean;
  #rowScan: RowScan | undefined;
  #hasScanned: boolean = false;

  /**
   * @param isShared see `sharesState`
   * @param areRowsChecked whether a dry run has scanned the rows for this release
   */
  constructor(
    old: ServiceCore,
    next: ServiceCore,
    planner: TablePlanner | undefined,
    isShared: boolean,
    areRowsChecked: boolean,
  ) {
    this.#old = old;
    this.#next = next.service;
    this.#planner = planner;
    this.#isShared = isShared;
    this.#changesKey = [...old.state.tables].some(
      ([field, store]) => isLarge(store) && next.state.tables.get(field)?.indexFor(store.primary) === undefined,
    );
    this.#rowScan = hasLargeTable(old) && !(areRowsChecked && isShared) ? new RowScan(old, next, planner) : undefined;
  }

  /** Whether it holds pages that the state may have replaced. */
  get isScanning(): boolean {
    return this.#rowScan !== undefined;
  }

  get findings(): Findings {
    const plan = this.#planner?.plan ?? { filled: [], early: [] };
    return {
      plan,
      rewritten: [...plan.filled, ...convertersOf(this.#next, this.#old.service.version).keys()],
      isBlocking: !this.#isShared || this.#changesKey,
      isLasting: this.#isShared && this.#next.stateSchema === undefined,
    };
  }

  /** Checks further pages of large tables. Returns undefined if none were left. */
  scan(pageCount: number): DeployFailure | 'scanning' | undefined {
    const rowScan = this.#rowScan;
    if (rowScan !== undefined) {
      const problem = rowScan.step(pageCount);
      this.#rowScan = problem !== undefined || rowScan.isDone ? undefined : rowScan;
      return problem === undefined ? 'scanning' : { code: 'STATE_MISMATCH', message: problem };
    }
    if (this.#hasScanned || !this.#planner?.plan.early.length) {
      return undefined;
    }
    this.#hasScanned = true;
    try {
      this.#planner.trySamples(this.#next);
      return 'scanning';
    } catch (error) {
      return switchFailure(error);
    }
  }
}
