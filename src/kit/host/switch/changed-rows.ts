import { hashOf, setProperty, show } from '../../encoding/mod.ts';
import type { Collection, Entry, Fields } from './collections.ts';
import { ColumnTally, type Fate } from './column-tally.ts';
import { type Cells, type Column, type Columns, changedColumns, countShared, tokensOf } from './row-cells.ts';

const MAX_EXAMPLES = 3;
const MAX_SHOWN_COLUMNS = 8;
const MAX_SHOWN_VALUES = 3;
const MAX_VALUE_LENGTH = 40;
/** A shorter secret would be found in any text. */
const MIN_CONTAINED_LENGTH = 4;
const HIDDEN = '(hidden)';

interface Example {
  readonly key: unknown;
  readonly before: Cells;
  readonly after: Cells | undefined;
}

/** Counts what has become of the rows of an old collection, and keeps a few as examples. */
export class ChangedRows {
  changedCount: number = 0;
  lostCount: number = 0;
  /** The columns that were seen in changed rows. */
  readonly before: Set<Column> = new Set();
  readonly after: Set<Column> = new Set();
  readonly #old: Collection;
  readonly #target: Collection | undefined;
  readonly #columns: Columns;
  readonly #tally: ColumnTally;
  readonly #examples: Record<'lost' | 'harmed' | 'changed', Example[]> = { lost: [], harmed: [], changed: [] };
  /** Whether a hidden value has changed or moved, so that any other changed value may be made of it. */
  #hasMovedSecret: boolean = false;

  constructor(old: Collection, target: Collection | undefined, columns: Columns) {
    this.#old = old;
    this.#target = target;
    this.#columns = columns;
    this.#tally = new ColumnTally(columns.key);
  }

  add(entry: Entry, next: Entry | undefined): void {
    const { lost } = this.#examples;
    const { key } = entry;
    if (next === undefined) {
      if (this.lostCount++ < MAX_EXAMPLES) {
        lost.push({ key, before: this.#columns.cellsOf(this.#old, entry), after: undefined });
      }
      return;
    }
    if (this.#isCopy(entry, next)) {
      this.#columns.addRow(this.#old, entry);
      return;
    }
    this.#addParts(entry, next, entry, next, 1);
  }

  /**
   * Like `add` for two rows of tables, and faster, because it passes over the fields that have the same value in both.
   * @param weight -1 takes back a pair that was added before. It may remain an example.
   */
  addRows(row: Fields, next: Fields, weight: number): void {
    const entryOf = (value: Fields): Entry => ({ key: undefined, value });
    const [own, others] = [otherFields(row, next), otherFields(next, row)];
    this.#addParts(entryOf(own), entryOf(others), entryOf(row), entryOf(next), weight);
  }

  #addParts(part: Entry, nextPart: Entry, entry: Entry, next: Entry, weight: number): void {
    const { harmed, changed } = this.#examples;
    const before = this.#columns.cellsOf(this.#old, part);
    const after = this.#columns.cellsOf(this.#target!, nextPart);
    const differing = changedColumns(before, after);
    if (differing.length === 0) {
      return;
    }
    this.changedCount += weight;
    this.#tally.add(before, after, weight);
    for (const column of differing) {
      this.#hasMovedSecret ||= column.isHidden;
      if (before.has(column)) {
        this.before.add(column);
      }
      if (after.has(column)) {
        this.after.add(column);
      }
    }
    if (harmed.length < MAX_EXAMPLES && weight > 0) {
      const tokens = tokensOf(before, differing);
      const list = countShared(tokens, tokensOf(after, differing)) < tokens.length ? harmed : changed;
      if (list.length < MAX_EXAMPLES) {
        const [all, allAfter] = [this.#columns.cellsOf(this.#old, entry), this.#columns.cellsOf(this.#target!, next)];
        list.push({ key: entry.key, before: all, after: allAfter });
      }
    }
  }

  get fates(): Fate[] {
    return this.#tally.fates;
  }

  /** Rows that lose something come first. */
  get examples(): string[] {
    const { lost, harmed, changed } = this.#examples;
    if (this.#old.isHidden || this.#target?.isHidden) {
      return [];
    }
    const chosen = [...lost.slice(0, 1), ...harmed, ...lost.slice(1), ...changed].slice(0, MAX_EXAMPLES);
    return chosen.map((example) => this.#describe(example));
  }

  /** Tables have already passed over their equal rows. */
  #isCopy(entry: Entry, next: Entry): boolean {
    const { kind } = this.#old;
    const isComparable = kind !== 'table' && kind === this.#target!.kind && entry.key === next.key;
    return isComparable && hashOf(entry.value, 0) === hashOf(next.value, 0);
  }

  #describe({ key, before, after }: Example): string {
    const secrets = [...before, ...(after ?? [])].flatMap(([{ isHidden }, { tokens }]) => (isHidden ? tokens : []));
    const isSecret = (token: string): boolean =>
      secrets.some((secret) => (secret.length < MIN_CONTAINED_LENGTH ? token === secret : token.includes(secret)));
    const cellText = (cells: Cells, column: Column): string => {
      const { values = [], tokens = [] } = cells.get(column) ?? {};
      const isChanged = this.before.has(column) || this.after.has(column);
      if (column.isHidden || (this.#hasMovedSecret && isChanged) || tokens.slice(0, MAX_SHOWN_VALUES).some(isSecret)) {
        return HIDDEN;
      }
      const shown = values.slice(0, MAX_SHOWN_VALUES).map((value) => shortened(show(value)));
      return values.length === 1 ? shown[0]! : `[${listOf(shown, values.length)}]`;
    };
    const differing = after === undefined ? [...before.keys()] : changedColumns(before, after);
    const rowText = (cells: Cells): string => {
      const own = differing.filter((column) => cells.has(column));
      const shown = own.slice(0, MAX_SHOWN_COLUMNS).map((column) => `${column.path}: ${cellText(cells, column)}`);
      return own.length === 0 ? '{}' : `{ ${listOf(shown, own.length)} }`;
    };
    const keyText = this.#columns.keyOf(this.#old).map((column) => cellText(before, column));
    const label = this.#old.kind === 'array' ? `[${key}]: ` : keyText.length > 0 ? `${keyText.join(', ')}: ` : '';
    return `${label}${rowText(before)} -> ${after === undefined ? '(none)' : rowText(after)}`;
  }
}

/** Returns the fields of a row that another one lacks, or has with another value. */
function otherFields(row: Fields, other: Fields): Fields {
  const fields = {};
  for (const name in row) {
    const value = row[name];
    const isSame = value === other[name] || (typeof value === 'object' && hashOf(value, 0) === hashOf(other[name], 0));
    if (!isSame) {
      setProperty(fields, name, value);
    }
  }
  return fields;
}

function shortened(text: string): string {
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text;
}

function listOf(shown: readonly string[], count: number): string {
  return [...shown, ...(count > shown.length ? ['…'] : [])].join(', ');
}
