import { ignoringRejections } from '../../../platform/guard/mod.ts';
import type { ValidationIssue } from '../../definition/mod.ts';
import { decode, encode } from '../../encoding/mod.ts';
import type { Row, TableStore } from '../../table/mod.ts';
import { lossesOf, type Path, type Problem, typeOf } from './row-values.ts';

/*
 * A validator cannot be asked for its types, so an importer sends what each value may be, and the members take the first
 * readings that the schema accepts and keeps unchanged. What a cell may mean is decided in `kit/transfer`, where it can change
 * without a new log format. This file and `row-values.ts` belong to the rule `checkedImports`, and cannot.
 *
 *     { id: [42, '42'], name: 'Ada', tags: [[[1, '1'], 'b'], '{1,b}'] }
 *
 * In the place of a value, an array lists its readings. The fields and elements of a reading are such places again, and the
 * reading `undefined` omits its field. Anything else is the value itself.
 */
export type OpenRow = Readonly<Record<string, unknown>>;

export type Choice = { readonly row: Row } | { readonly problems: readonly Problem[] };

type Readings = readonly unknown[];
/** The index of the reading that is taken; 0 if there is no entry. */
type Picks = ReadonlyMap<Readings, number>;
/** The places that go on to their next reading. */
type Move = readonly Readings[];

interface Issue extends Problem {
  /** For a union: the issues of each variant. */
  readonly variants?: ReadonlyArray<readonly Issue[]>;
}

interface LibraryIssue extends ValidationIssue {
  /** The variants of a union. Zod has a list for each, with relative paths, and ArkType one issue. */
  readonly errors?: ReadonlyArray<LibraryIssue | LibraryIssue[]>;
  /** The fields that a strict object of Zod does not know. */
  readonly keys?: readonly string[];
}

const MAX_ATTEMPTS = 256;
const MAX_PROBLEMS = 40;

/**
 * Returns the row to give to the table, or why there is none.
 * @param base has the values of the fields that `open` lacks
 * @param convert the fields that the schema may change: see `lossesOf`
 */
export function chooseRow({ schema }: TableStore, open: OpenRow, base: Row, convert: readonly string[]): Choice {
  const findings = new Findings();
  const ids = new Map<Readings, number>();
  const queued = new Set<string>();
  // Breadth first, so that no place leaves a reading without need.
  const attempts = [{ picks: new Map() as Picks, isGuess: false }];
  for (const { picks, isGuess } of attempts) {
    const attempt = new Attempt(open, picks);
    const result = ignoringRejections(resultOf, schema, attempt.inputOver(base), undefined);
    const issues = result.issues ?? lossesOf(attempt.given, result.value, [], (field) => convert.includes(field));
    if (issues.length === 0) {
      return { row: attempt.inputOver(base) };
    }
    const moves = attempt.movesFor(issues);
    if (!isGuess) {
      findings.add(issues, attempt);
    }
    for (const move of moves.length > 0 ? moves : attempt.guessesFor(issues)) {
      if (attempts.length === MAX_ATTEMPTS) {
        break;
      }
      const next = new Map(picks);
      for (const place of move) {
        next.set(place, (picks.get(place) ?? 0) + 1);
        ids.set(place, ids.get(place) ?? ids.size);
      }
      const name = Array.from(next, ([place, index]) => `${ids.get(place)}:${index}`)
        .sort()
        .join();
      if (!queued.has(name)) {
        queued.add(name);
        attempts.push({ picks: next, isGuess: isGuess || moves.length === 0 });
      }
    }
  }
  return { problems: findings.problems };
}

/** Returns what stands for exactly this value in a list of readings. */
export function readingOf(value: unknown): unknown {
  return mapped(value, (part) => (Array.isArray(part) ? [readingOf(part)] : part));
}

/** One reading for each place of a row. */
class Attempt {
  /** Has `undefined` for omitted fields. */
  readonly given: unknown;
  readonly #open: OpenRow;
  readonly #picks: Picks;
  /** The places that have further readings, by `nameOf` their path. */
  readonly #movable = new Map<string, Readings>();

  constructor(open: OpenRow, picks: Picks) {
    this.#open = open;
    this.#picks = picks;
    this.given = this.#valueOf(open, '');
  }

  /** Returns a new copy, because a schema may change its argument. */
  inputOver(base: Row): Row {
    const copyOf = (value: unknown): unknown => (typeof value === 'object' ? decode(encode(value)) : value);
    const inputOf = (reading: unknown, start?: Row): unknown => {
      if (!/^(?:array|object)$/.test(typeOf(reading))) {
        return copyOf(reading);
      }
      const parts = mapped(reading, (part) => (Array.isArray(part) ? inputOf(this.#pickOf(part)) : copyOf(part)));
      const whole = start === undefined ? parts : { ...start, ...(parts as Row) };
      for (const [name, part] of Array.isArray(reading) ? [] : Object.entries(reading as Row)) {
        if (Array.isArray(part) && this.#pickOf(part) === undefined) {
          Reflect.deleteProperty(whole as Row, name);
        }
      }
      return whole;
    };
    return inputOf(
      this.#open,
      mapped(base, (part, name) => (Object.hasOwn(this.#open, name) ? null : copyOf(part))) as Row,
    ) as Row;
  }

  isMovable(path: Path): boolean {
    return this.#movable.has(nameOf(path));
  }

  /** Returns the alternative ways to address all the issues; none if one of them has no way. */
  movesFor(issues: readonly Issue[]): Move[] {
    const ways = issues.map(
      ({ path, variants }) => variants?.flatMap((each) => this.movesFor(each)) ?? this.#around(path),
    );
    if (ways.some((moves) => moves.length === 0)) {
      return [];
    }
    const forced = ways.filter((moves) => moves.length === 1).flat(2);
    return forced.length > 0 ? [forced] : (ways[0] ?? []);
  }

  /** For a validator that only names a container: any place in it may be the cause. */
  guessesFor(issues: readonly Issue[]): Move[] {
    const { path, variants } = issues.find((issue) => this.movesFor([issue]).length === 0)!;
    const start = nameOf(path);
    return [...this.#movable].filter(([name]) => !variants && name.startsWith(start)).map(([, place]) => [place]);
  }

  #around(path: Path): Move[] {
    const place = path.map((_, i) => this.#movable.get(nameOf(path.slice(0, i + 1)))).findLast(Boolean);
    return place === undefined ? [] : [[place]];
  }

  #pickOf(place: Readings): unknown {
    return place[this.#picks.get(place) ?? 0];
  }

  #valueOf(reading: unknown, name: string): unknown {
    return mapped(reading, (part, step) => {
      if (!Array.isArray(part)) {
        return part;
      }
      const inner = name + nameOf([step]);
      if ((this.#picks.get(part) ?? 0) + 1 < part.length) {
        this.#movable.set(inner, part);
      }
      return this.#valueOf(this.#pickOf(part), inner);
    });
  }
}

/** Separates the problems that explain a failure from those that another reading has solved. */
class Findings {
  readonly #all = new Map<string, Problem>();
  /** The paths whose last reading has failed. */
  readonly #exhausted = new Set<string>();
  readonly #failedFields = new Set<string | undefined>();

  get problems(): Problem[] {
    const all = [...this.#all.values()];
    const causes = all.filter(({ path }) => this.#failedFields.has(path[0]) && this.#exhausted.has(nameOf(path)));
    return (causes.length > 0 ? causes : all).slice(0, MAX_PROBLEMS);
  }

  add(issues: readonly Issue[], attempt: Attempt): void {
    const problemsIn = (issue: Issue): Problem[] => issue.variants?.flat().flatMap(problemsIn) ?? [issue];
    for (const issue of issues) {
      const isStuck = attempt.movesFor([issue]).length === 0;
      for (const problem of problemsIn(issue)) {
        const name = nameOf(problem.path);
        this.#all.set(name + problem.text, problem);
        if (!attempt.isMovable(problem.path)) {
          this.#exhausted.add(name);
        }
        if (isStuck) {
          this.#failedFields.add(problem.path[0]);
        }
      }
    }
  }
}

function resultOf(schema: TableStore['schema'], row: Row): { readonly value?: unknown; readonly issues?: Issue[] } {
  if (schema === undefined || !('~standard' in schema)) {
    return { value: schema === undefined ? row : schema(row as never) };
  }
  // As for an insert: Zod's `validate` turns errors into promises.
  const isZod = schema['~standard'].vendor === 'zod' && 'safeParse' in schema;
  const result = isZod ? (schema.safeParse as (row: Row) => unknown)(row) : schema['~standard'].validate(row);
  if (result instanceof Promise) {
    result.catch(() => {});
    return { issues: [] }; // The insert refuses such a schema.
  }
  const { data, error, value = data, issues = error?.issues } = Object(result);
  return issues === undefined ? { value } : { issues: issuesOf(issues, [], 'refused') };
}

function issuesOf(issues: readonly LibraryIssue[], start: Path, kind: Problem['kind']): Issue[] {
  return [...issues].flatMap(({ message, path: steps = [], errors, keys }): Issue[] => {
    const path = [...start, ...Array.from(steps, (step) => String(typeof step === 'object' ? step?.key : step))];
    if (Array.isArray(keys)) {
      return keys.map((key) => ({ path: [...path, key], kind: 'dropped', text: '' }));
    }
    const variants = Array.from(Array.isArray(errors) ? errors : [], (each) =>
      Array.isArray(each) ? issuesOf(each, path, 'unfit') : issuesOf([each], [], 'unfit'),
    );
    return [{ path, kind, text: message.slice(0, 250), ...(variants.length > 0 && { variants }) }];
  });
}

/** Copies an array or a plain object with other parts, and returns any other value as it is. */
function mapped(value: unknown, convert: (part: unknown, step: string) => unknown): unknown {
  if (Array.isArray(value)) {
    return value.map((part, i) => convert(part, `${i}`));
  }
  return typeOf(value) === 'object'
    ? Object.fromEntries(Object.entries(value as object).map(([step, part]) => [step, convert(part, step)]))
    : value;
}

/** The name of a path begins with those of the paths around it. */
function nameOf(path: Path): string {
  return path.map((step) => `${step.length}:${step}`).join('');
}
