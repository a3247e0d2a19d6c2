import { kindOf, propertyStep } from '../encoding/mod.ts';
import { Reads } from '../state/mod.ts';
import { differingRows, storeOf, type TableStore } from '../table/mod.ts';

const MAX_PROBLEMS = 10;
/** The number of rows at each end of a table that stand for its unchanged part. */
const SAMPLE = 1000;
/** A migration may change millions. */
const MAX_CHANGED_ROWS = 50_000;

/** The words in the source of a version. Only these count as fields; other keys are data. */
type Words = ReadonlySet<string>;

interface Place {
  readonly source: object;
  readonly parent: Place | undefined;
  readonly key?: unknown;
}

/** Names a field by the top-level field that contains it, at any depth. */
function nameOf(top: unknown, field: unknown, words: Words): string {
  const isKnown = (key: unknown): key is string => typeof key === 'string' && words.has(key);
  const root = isKnown(top) ? `state${propertyStep(top)}` : 'state';
  return isKnown(field) ? `'${field}' in ${root}` : root;
}

/** Records the fields of rows that handlers read. */
export class FieldReads extends Reads {
  readonly names = new Set<string>();
  readonly #words: Words;

  constructor(words: Words) {
    super();
    this.#words = words;
  }

  override add(place: Place, key: unknown): void {
    if (
      typeof key === 'string' &&
      this.#words.has(key) &&
      !(key in {}) &&
      place.parent &&
      kindOf(place.source) === 'object'
    ) {
      let top = place;
      while (top.parent?.parent) {
        top = top.parent;
      }
      this.names.add(nameOf(top.key, key, this.#words));
    }
  }
}

interface Shape {
  /** The fields that some row has, by their `nameOf`. */
  readonly fields: Map<string, string>;
  readonly notNumbers: Set<string>;
  /** The fields that are undefined wherever they exist. */
  readonly blanks: Set<string>;
}

/** Yields a sample of a table, and the rows that are different in other versions of it. */
function* checkedRows(store: TableStore, versions: readonly unknown[]): Generator<unknown> {
  const isConverted = versions.some((version) => version !== undefined && storeOf(version) === undefined);
  if (isConverted || store.size <= 2 * SAMPLE) {
    yield* store.rows();
    return;
  }
  for (let i = 0, rows = store.rows(); i < SAMPLE; i++) {
    yield rows.next().value;
  }
  yield* store.rows(store.size - SAMPLE);
  for (const version of versions) {
    let count = 0;
    for (const [row] of differingRows(store, storeOf(version) ?? store)) {
      if (count++ === MAX_CHANGED_ROWS) {
        break;
      }
      yield row;
    }
  }
}

/** @param others the states with which the result is compared */
function shapeOf(state: unknown, words: Words, others: readonly unknown[]): Shape {
  const shape: Shape = { fields: new Map(), notNumbers: new Set(), blanks: new Set() };
  for (const [top, content] of entriesOf(state)) {
    const hasValues = new Map<string, boolean>();
    const visit = (value: unknown, field?: string): void => {
      if (Number.isNaN(value)) {
        shape.notNumbers.add(nameOf(top, field, words));
      }
      for (const [key, child] of entriesOf(value)) {
        const isField = typeof key === 'string' && words.has(key) && kindOf(value as object) === 'object';
        if (isField) {
          hasValues.set(key, child !== undefined || hasValues.get(key) === true);
        }
        visit(child, isField ? key : field);
      }
    };
    const store = storeOf(content);
    const versions = others.map((other) => (other as Record<string, unknown>)[top as string]);
    for (const part of store ? checkedRows(store, versions) : [content]) {
      visit(part);
    }
    for (const [field, hasValue] of hasValues) {
      if (!hasValue) {
        shape.blanks.add(nameOf(top, field, words));
      }
      shape.fields.set(nameOf(top, field, words), field);
    }
  }
  return shape;
}

function entriesOf(value: unknown): Iterable<readonly [unknown, unknown]> {
  if (value instanceof Map || value instanceof Set || Array.isArray(value)) {
    return value.entries();
  }
  return typeof value === 'object' && value !== null && kindOf(value) === 'object' ? Object.entries(value) : [];
}

/** Looks for signs that new code expects other rows than those that are stored. */
export class RowChecks {
  readonly oldReads: FieldReads;
  readonly newReads: FieldReads;
  readonly #words: Words;
  readonly #newWords: Words;

  constructor(oldWords: Words, newWords: Words) {
    this.#words = new Set([...oldWords, ...newWords]);
    this.#newWords = newWords;
    this.oldReads = new FieldReads(this.#words);
    this.newReads = new FieldReads(this.#words);
  }

  /**
   * @param stored the state that the old code has produced
   * @param inherited that state after the migrations
   * @param replayed the state that the new code has produced from the recent calls
   * @param isDeclared whether a `stateSchema` has checked the fields
   */
  findProblems(stored: unknown, inherited: unknown, replayed: unknown, isDeclared: boolean): string[] {
    const before = shapeOf(stored, this.#words, [inherited, replayed]);
    const { fields, notNumbers, blanks } = inherited === stored ? before : shapeOf(inherited, this.#words, [stored]);
    const collectionOf = (name: string): string => name.slice(name.indexOf(' in '));
    const withRows = new Set([...fields.keys()].map(collectionOf));
    const missing = [...this.newReads.names].filter(
      (name) =>
        !fields.has(name) &&
        withRows.has(collectionOf(name)) &&
        (before.fields.has(name) || !this.oldReads.names.has(name)),
    );
    const unused = [...fields].filter(([, field]) => !this.#newWords.has(field));
    const invalid = new Set([...notNumbers, ...shapeOf(replayed, this.#words, [inherited]).notNumbers]);
    return [
      ...[...invalid].filter((name) => !before.notNumbers.has(name)).map((name) => `The new code stores NaN: ${name}.`),
      ...[...blanks]
        .filter((name) => !before.blanks.has(name))
        .map((name) => `The migration leaves ${name} undefined in every row.`),
      ...(isDeclared ? [] : missing).map((name) => `The new code reads ${name}, which no stored row has.`),
      ...(isDeclared ? [] : unused).map(([name]) => `Rows have ${name}, which the new code no longer mentions.`),
    ].slice(0, MAX_PROBLEMS);
  }
}
