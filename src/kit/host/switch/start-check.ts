import { AeronError, MIB } from '../../../agrona/internal.ts';
import type { AnyService } from '../../definition/mod.ts';
import { decode, type LogFormat, rulesOfFormat } from '../../encoding/mod.ts';
import { loadTables, type Page, type TableStore } from '../../table/mod.ts';
import type { ServiceCore } from '../machine/service-core.ts';
import type { Snapshot, SnapshotHeader } from '../machine/snapshot.ts';
import type { TableWork } from '../machine/table-changes.ts';
import type { Earlier } from '../machine/table-conversions.ts';
import { checkLosses } from './migration-check.ts';
import { scanStoredRows } from './row-check.ts';
import { effectProblems, forSharedState } from './state-check.ts';
import { migrationProblems, storedShapeProblems } from './state-shape.ts';

/** `stateSchema` needs two more copies of the state, for which an ordinary restart must not lack the memory. */
const MAX_VALIDATED_LENGTH = 16 * MIB;

interface Start {
  readonly header: SnapshotHeader;
  readonly bytes: Uint8Array;
  readonly pages: readonly Page[];
  /** The definition that loads the snapshot. */
  readonly service: AnyService;
  /** Whether the program has a later version, to which the log will switch. */
  readonly isPrevious: boolean;
  /** False for a process that only needs the same state as a member. */
  readonly refuses: boolean;
  /** Lets the other components of the thread run. */
  readonly idle: (() => void) | undefined;
}

/**
 * The checks of a deploy, for a definition that starts from a snapshot. No snapshot can tell whether the same code took it, so they
 * run at every start, and unchanged code has to pass them.
 *
 *     onDefinition ─▶ the steps of `migrate` ─▶ lacksDefaults, for each table ─▶ verify
 */
export class StartCheck implements TableWork {
  readonly filled: readonly string[] = [];
  readonly #start: Start;
  readonly #old: Earlier;
  readonly #isMigrated: boolean;
  /** Undefined if the snapshot names a release, which has passed a deploy. */
  #stored: Pick<Snapshot, 'initialFields' | 'initialShape'> | undefined;
  readonly #rowProblems: string[] = [];

  constructor(start: Start) {
    this.#start = start;
    this.#old = { version: start.header.serviceVersion, hidden: [] };
    this.#isMigrated = start.service.version > this.#old.version;
  }

  /** Called when the snapshot turns out to have no release. */
  onDefinition(snapshot: Snapshot): void {
    const { pages, refuses } = this.#start;
    this.#stored = snapshot;
    // The steps change the state that they get, so the comparison loads the pages a second time.
    for (const page of this.#isMigrated && refuses ? pages : []) {
      page.holders++;
    }
  }

  lacksDefaults(stored: TableStore, declared: TableStore): boolean {
    const { header, service, isPrevious, idle } = this.#start;
    const { checkedStarts } = rulesOfFormat(header.format as LogFormat);
    // Rows of an earlier format may never have been checked. A later version has to be able to convert them in a running cluster.
    if (this.#stored === undefined || (isPrevious && !checkedStarts)) {
      return false;
    }
    const isIndexed = declared.indexes.some((index) => stored.indexFor(index) === undefined);
    const mayBeSame = !this.#isMigrated && !isIndexed;
    const { lack, problem } = scanStoredRows(this.#old, service, stored, declared.schema, mayBeSame, idle);
    // In such a format, the other members may be running the same code with these rows as they are.
    const mayFill = this.#isMigrated || (checkedStarts && !isPrevious);
    const refusal = problem ?? (mayFill || isIndexed || isPrevious ? undefined : lack);
    if (refusal !== undefined) {
      this.#rowProblems.push(refusal);
    }
    return refusal === undefined && lack !== undefined && (mayFill || isIndexed);
  }

  /** @throws AeronError STATE_MISMATCH, DATA_LOSS */
  verify(next: ServiceCore): void {
    const { bytes, pages, refuses } = this.#start;
    if (this.#stored === undefined || !refuses) {
      return;
    }
    const { initialFields = [], initialShape } = this.#stored;
    const shape =
      initialShape ?? (initialFields.length > 0 ? new Map(initialFields.map((name) => [name, undefined])) : undefined);
    const snapshot = this.#isMigrated ? (decode(bytes) as Snapshot) : undefined;
    const stored = snapshot && loadTables(snapshot.state, snapshot.tables ?? [], pages);
    const { service, state } = forSharedState(next, this.#isMigrated || bytes.length <= MAX_VALIDATED_LENGTH);
    const timers = Array.from(next.timers, ({ name }) => name);
    const problems = [
      ...storedShapeProblems(this.#old, shape, service, state.raw, timers, !this.#isMigrated),
      ...migrationProblems(service, stored, state.raw),
      ...effectProblems(next, service),
      ...this.#rowProblems,
    ];
    if (problems.length > 0) {
      throw new AeronError(
        'STATE_MISMATCH',
        `this code does not fit the stored data of service '${service.name}'. The data is unchanged, and the previous code can still run: ${problems.join('. ')}`,
      );
    }
    if (this.#isMigrated) {
      // Of the old initial state, the snapshot lacks the values.
      const initial = snapshot!.initialFields && Object.fromEntries(initialFields.map((name) => [name, undefined]));
      checkLosses({ service: this.#old, state: stored, initial }, next);
    }
  }
}
