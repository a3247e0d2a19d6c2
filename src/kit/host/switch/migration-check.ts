import { AeronError } from '../../../agrona/internal.ts';
import type { AnyService } from '../../definition/mod.ts';
import { hashOf } from '../../encoding/mod.ts';
import { copyState } from '../../table/mod.ts';
import { initialStateOf } from '../machine/handlers.ts';
import { type Deploy, type DeployFailure, INTERRUPTED } from '../machine/releases.ts';
import type { ServiceCore } from '../machine/service-core.ts';
import { convertersOf, hasStateStep } from '../machine/table-conversions.ts';
import { type Fields, isFields } from './collections.ts';
import { type Comparison, compareStates } from './compare-states.ts';
import type { Conversions } from './conversions.ts';
import {
  asFailure,
  covers,
  declarationOf,
  isAccepted,
  lossSentence,
  type MigrationReport,
  reportLines,
  shortened,
  undeclaredIn,
} from './migration-report.ts';
import type { Work } from './row-pairs.ts';
import { switchFailure } from './state-check.ts';

const ROWS_PER_PAGE = 128;

/** The state from which a migration starts. */
interface Stored {
  readonly service: Pick<AnyService, 'version' | 'hidden'>;
  readonly state: unknown;
  readonly initial: unknown;
}

/** Compares the state of a service with that of its next version, at once. */
export function migrationReportOf(old: ServiceCore, next: ServiceCore): MigrationReport {
  return finished(compare(storedIn(old), next));
}

/**
 * Decides whether a switch may lose what it loses. Only leaders ask, and log their decision:
 *
 *     an operator who has sent a list of accepted losses   gets the report after a dry run, and instead of another loss
 *     anybody else                                         is refused a loss that `drops` does not declare
 */
export class MigrationCheck {
  #work: Work<MigrationReport> | undefined;
  /** The last report, unless an operator has seen it. */
  #report: MigrationReport | undefined;

  get isComparing(): boolean {
    return this.#work !== undefined;
  }

  /** Begins the comparison of a trial. Calls may change the old state meanwhile. */
  begin(old: ServiceCore, next: ServiceCore): void {
    this.#work = next.service.version > old.service.version ? compare(storedIn(old), next, true) : undefined;
  }

  /** Returns the report as a failure, or else whether there is nothing left to compare. */
  step(pageCount: number): DeployFailure | boolean {
    for (let i = 0; i < pageCount * ROWS_PER_PAGE && this.#work !== undefined; i++) {
      const { done, value } = this.#work.next();
      if (done) {
        this.#work = undefined;
        return asFailure(value);
      }
    }
    return this.#work === undefined;
  }

  cancel(): void {
    this.#work = undefined;
  }

  /** Returns why the switch must end. For an operator who reviews it, that may be the report itself. */
  verdictOn(report: MigrationReport, { releases }: ServiceCore, deploy: Deploy | undefined): DeployFailure | undefined {
    const accepted = releases.reviewOf(deploy)?.acceptedLosses;
    this.#report = accepted === undefined ? report : undefined;
    if (accepted !== undefined) {
      return deploy!.dryRun || !isAccepted(report, accepted) ? asFailure(shortened(report)) : undefined;
    }
    return undeclaredIn(report).length > 0 ? { ...switchFailure(refusalOf(report)), code: 'DATA_LOSS' } : undefined;
  }

  /**
   * Like `verdictOn`, for the state in the pause. It compares all that a function of the state has changed, and not only the rows
   * written since the trial: one write, such as a new cutoff date, can change what it does to every other row.
   * @param conversions those that have made tables of `next`. They have compared their rows already.
   */
  *verdictInPause(
    old: ServiceCore,
    next: ServiceCore,
    hadTrial: boolean,
    conversions: Conversions | undefined,
  ): Work<DeployFailure | undefined> {
    const deploy = old.releases.prepared;
    if (deploy?.isFirst || next.service.version <= old.service.version) {
      return undefined;
    }
    const known = conversions?.comparisons ?? new Map<string, Comparison>();
    const report = withComparisons(yield* compare(storedIn(old), next, false, known), known, next.service);
    // Snapshots lack the accepted losses, so a new leader may need the operator to send them again.
    const mayLackAnswer = !hadTrial && deploy?.operator !== undefined && old.releases.reviewOf(deploy) === undefined;
    return mayLackAnswer && undeclaredIn(report).length > 0 ? INTERRUPTED : this.verdictOn(report, old, deploy);
  }

  /** After a switch that no operator has reviewed: returns the lines for the log of the leader. */
  takeNotices({ service }: ServiceCore): string[] {
    const report = this.#report;
    this.#report = undefined;
    return report?.toVersion === service.version && report.collections.length > 0
      ? reportLines(shortened(report), false)
      : [];
  }
}

/** Returns the report of a deploy that has no migration. */
export function emptyReport({ version }: AnyService): MigrationReport {
  return { fromVersion: version, toVersion: version, collections: [], losses: [] };
}

/** Adds the tables that were compared during their conversion, by their fields. */
export function withComparisons(
  report: MigrationReport,
  known: ReadonlyMap<string, Comparison>,
  next: AnyService,
): MigrationReport {
  const added = [...known.values()];
  const others = report.collections.filter(({ before }) => before?.kind !== 'table' || !known.has(before.path));
  const comparison = {
    collections: [...added.flatMap(({ collections }) => collections), ...others],
    losses: [...added.flatMap(({ losses }) => losses), ...report.losses],
  };
  return added.length === 0 ? report : reportOf(comparison, report.fromVersion, next);
}

/**
 * Checks a start from the snapshot of an earlier version, where no leader can decide.
 * @throws AeronError DATA_LOSS
 */
export function checkLosses(old: Stored, next: ServiceCore): void {
  const report = finished(compare(old, next));
  if (undeclaredIn(report).length > 0) {
    throw new AeronError(
      'DATA_LOSS',
      `${refusalOf(report).message}. The data is unchanged, and version ${old.service.version} can still run`,
    );
  }
}

function refusalOf(report: MigrationReport): AeronError {
  return new AeronError(
    'DATA_LOSS',
    `${lossSentence(report)}. Correct it, or if that is intended, add ${declarationOf(report)} to the definition`,
  );
}

function storedIn({ service, state }: ServiceCore): Stored {
  return { service, state: state.raw, initial: initialStateOf(service) };
}

/**
 * @param mayChange whether the old state has to be copied, which is done before this returns
 * @param known the tables to leave out
 */
function compare(
  old: Stored,
  next: ServiceCore,
  mayChange: boolean = false,
  known?: ReadonlyMap<string, unknown>,
): Work<MigrationReport> {
  const { service } = next;
  const initial = initialStateOf(service);
  const isWhole = hasStateStep(old.service, service);
  const converted = convertersOf(service, old.service.version);
  const isMigrated = (field: string): boolean => (isWhole || converted.has(field)) && !known?.has(field);
  const [before, after] = comparedParts(old, next.state.raw, initial, isWhole, isMigrated);
  const hidden = [...old.service.hidden, ...service.hidden];
  const work = compareStates(
    { state: mayChange ? copyState(before) : before, initial: old.initial },
    { state: after, initial },
    hidden,
  );
  return (function* () {
    return reportOf(yield* work, old.service.version, service);
  })();
}

/**
 * A field that the next code no longer declares is out of its reach, even if it is still stored. It is no loss if it has its
 * initial value. Without a step, nothing else can differ.
 */
function comparedParts(
  old: Stored,
  state: unknown,
  initial: unknown,
  isWhole: boolean,
  isMigrated: (field: string) => boolean,
): [unknown, unknown] {
  const { state: stored, initial: declared = {} } = old;
  if (!isFields(stored) || !isFields(state) || !isFields(declared) || !isFields(initial)) {
    return isWhole ? [stored, state] : [{}, {}];
  }
  const isRemoved = (field: string): boolean => Object.hasOwn(declared, field) && !Object.hasOwn(initial, field);
  const isUnused = (field: string): boolean => hashOf(stored[field], 0) === hashOf(declared[field], 0);
  const only = (fields: Fields, isKept: (field: string) => boolean): Fields =>
    Object.fromEntries(Object.entries(fields).filter(([field]) => isKept(field)));
  return [
    only(stored, (field) => (isRemoved(field) ? !isUnused(field) : isMigrated(field))),
    only(state, (field) => isMigrated(field) && !isRemoved(field)),
  ];
}

function reportOf(
  { collections, losses }: Comparison,
  fromVersion: number,
  { version: toVersion, drops }: AnyService,
): MigrationReport {
  const declared = Object.entries(drops ?? {}).flatMap(([step, paths]) => (Number(step) >= fromVersion ? paths : []));
  return {
    fromVersion,
    toVersion,
    collections,
    losses: losses
      .map((loss) => ({ ...loss, isDeclared: covers(declared, loss.path) }))
      .sort((a, b) => Number(a.isDeclared) - Number(b.isDeclared)),
  };
}

function finished<Result>(work: Work<Result>): Result {
  for (;;) {
    const { done, value } = work.next();
    if (done) {
      return value;
    }
  }
}
