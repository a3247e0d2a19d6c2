import { guardedPart, inTimeZone } from '../../../platform/guard/mod.ts';
import type { AnyService } from '../../definition/mod.ts';
import { type LogRules, NEWEST_LOG_RULES } from '../../encoding/mod.ts';
import { rewritesRows, type TableChange, TableConversion, type TableStore, tablesIn } from '../../table/mod.ts';
import { initialStateOf } from '../machine/handlers.ts';
import type { TablePlan } from '../machine/releases.ts';
import type { ServiceCore } from '../machine/service-core.ts';
import type { TableWork } from '../machine/table-changes.ts';
import { changeOf, convertersOf, converting } from '../machine/table-conversions.ts';
import { type Comparison, ConvertedRows } from './compare-states.ts';

const ROWS_PER_STEP = 32;
/** The written rows that the pause may have to convert. */
const MAX_BACKLOG = 256;

interface Early {
  readonly conversion: TableConversion<ConvertedRows>;
  /** Returns false if there was nothing to do. */
  readonly step: () => boolean;
}

/** The tables that a member converts for a deploy before its pause. They follow the writes of calls until `close`. */
export class Conversions implements TableWork {
  readonly hash: string;
  readonly plan: TablePlan;
  readonly next: AnyService;
  readonly #core: ServiceCore;
  readonly #rules: LogRules;
  readonly #tables = new Map<string, Early>();

  /** @param isCompared whether to count what the rows lose, which only the leader needs */
  constructor(
    core: ServiceCore,
    next: AnyService,
    hash: string,
    plan: TablePlan,
    isCompared: boolean,
    rules: LogRules = NEWEST_LOG_RULES,
  ) {
    this.hash = hash;
    this.plan = plan;
    this.next = next;
    this.#core = core;
    this.#rules = rules;
    const old = core.service;
    const declared = tablesIn(inTimeZone(core.timeZone, () => initialStateOf(next)));
    const converters = convertersOf(next, old.version);
    for (const field of plan.early) {
      const source = core.state.tables.get(field)!;
      const change = changeOf(declared.get(field)!, rules, converters.get(field), plan.filled.includes(field));
      const newObserver = (): ConvertedRows => new ConvertedRows(source, [...old.hidden, ...next.hidden]);
      const mayLose = isCompared && next.version > old.version && rewritesRows(change);
      const conversion = new TableConversion(source, change, mayLose ? newObserver : undefined);
      const step = converting(old, next, conversion, () => conversion.step(ROWS_PER_STEP));
      source.conversion = conversion;
      this.#tables.set(field, { conversion, step: guardedPart('migrate', () => inTimeZone(core.timeZone, step)) });
    }
  }

  get filled(): readonly string[] {
    return this.plan.filled;
  }

  /** Whether the rest of the work fits into a pause. */
  get isReady(): boolean {
    return this.#sum(({ backlog }) => backlog) <= MAX_BACKLOG;
  }

  get hasWork(): boolean {
    return this.#sum(({ backlog }) => backlog) > 0;
  }

  /** From 0 to 99. */
  get percent(): number {
    const total = this.#sum(({ source }) => source.size);
    return Math.min(99, Math.floor((100 * this.#sum(({ scannedCount }) => scannedCount)) / Math.max(1, total)));
  }

  /** This and the next three are the sums of those of `TableConversion`. */
  get staleCount(): number {
    return this.#sum(({ staleCount }) => staleCount);
  }

  get length(): number {
    return this.#sum(({ length }) => length);
  }

  get neededLength(): number {
    return this.#sum(({ neededLength }) => neededLength);
  }

  get growth(): number {
    return this.#sum(({ growth }) => growth);
  }

  /** Whether the pause has to convert a table again. */
  get dependsOnOrder(): boolean {
    return this.#sum(({ dependsOnOrder }) => Number(dependsOnOrder)) > 0;
  }

  /** What has become of each table whose rows were compared, by its field. */
  get comparisons(): Map<string, Comparison> {
    const compared = [...this.#tables].flatMap(([field, { conversion }]) =>
      conversion.observer ? [[field, conversion.observer.comparison(conversion.rows!)] as const] : [],
    );
    return new Map(compared);
  }

  /**
   * Converts a few rows of each table. Returns false if there was nothing to do.
   * @throws as `converting`
   */
  step(): boolean {
    let hasWorked = false;
    for (const { step } of this.#tables.values()) {
      hasWorked = step() || hasWorked;
    }
    return hasWorked;
  }

  /** Ends the following of writes. Only in the pause can the steps continue afterwards. */
  close(): void {
    for (const { conversion } of this.#tables.values()) {
      conversion.endWrites();
      conversion.source.conversion = undefined;
    }
  }

  /** Unlike in the trial, a function of the state may have changed the table. Its conversion is then useless. */
  prepared(stored: TableStore, { schema }: TableChange): TableStore | undefined {
    const { conversion } = this.#tables.get(stored.field!) ?? {};
    if (conversion?.source.sharesRowsWith(stored)) {
      return conversion.finish(schema);
    }
    this.#tables.delete(stored.field!);
    return undefined;
  }

  isFor(core: ServiceCore, hash: string, plan: TablePlan): boolean {
    const hasSameRules = core.format === this.#rules.format;
    return (
      core === this.#core && hasSameRules && hash === this.hash && JSON.stringify(plan) === JSON.stringify(this.plan)
    );
  }

  #sum(numberOf: (conversion: TableConversion) => number): number {
    return [...this.#tables.values()].reduce((sum, { conversion }) => sum + numberOf(conversion), 0);
  }
}
