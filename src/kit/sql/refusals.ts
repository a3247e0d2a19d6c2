import { didYouMean, MIB, printable } from '../../agrona/internal.ts';
import { AeronError } from '../../platform/mod.ts';
import type { EngineError, EngineOptions } from './engine.ts';
import { listOf, type Relation } from './relations.ts';
import type { Use } from './used-columns.ts';

/** Result codes of SQLite. */
const NOMEM = 7;
const TOOBIG = 18;
const AUTH = 23;

export const ONLY_READS = 'SQL can only read; write a SELECT, and change data with a command of the service';

/** What a statement could have named, and its limits. */
export interface Circumstances extends EngineOptions {
  readonly relations: readonly Relation[];
  readonly uses: readonly Use[];
  readonly hidden: ReadonlySet<unknown>;
}

export function refusal(message: string): AeronError {
  return new AeronError('SQL_FAILED', printable(message));
}

export function inMib(length: number): string {
  return `${Math.floor(length / MIB)} MiB`;
}

/** Adds to an error of SQLite what to do about it. */
export function explain({ code, message }: EngineError, circumstances: Circumstances): string {
  const { relations, uses, hidden, maxMemoryLength, maxValueLength } = circumstances;
  if (code === NOMEM) {
    return `the statement needs more memory than the limit of ${inMib(maxMemoryLength)}; name fewer columns, or sort and group fewer rows`;
  }
  if (code === TOOBIG) {
    return `a value or a row is longer than the limit of ${inMib(maxValueLength)}; name fewer columns, or concatenate fewer rows`;
  }
  const tables = `The tables are: ${listOf(relations) || 'none at this position of the log'}.`;
  if (message.startsWith('access to sqlite_master')) {
    return `there is no table 'sqlite_master'. ${tables}`;
  }
  if (code === AUTH || /^not authorized|may not be (modified|altered|dropped|indexed)$/.test(message)) {
    return ONLY_READS;
  }
  if (message === 'integer overflow') {
    return 'an integer exceeds the limit of 64 bits; use decimal_sum() for an exact sum, or total() for a rounded one';
  }
  const [, what, given = ''] = /^no such (table|column): "?(.*?)(?:" - should this be .*)?$/s.exec(message) ?? [];
  if (what === undefined) {
    return /^near "\w+": syntax/.test(message)
      ? `${message}. Check the spelling there. A name that is also a keyword needs double quotes.`
      : message;
  }
  const name = given.split('.').at(-1)!;
  if ([...hidden].some((each) => String(each).toLowerCase() === name.toLowerCase())) {
    return `'${name}' is hidden by the definition of the service, so SQL cannot read it`;
  }
  const known = (what === 'table' ? relations : uses.flatMap(({ columns }) => columns)).map((each) => each.name);
  // With the right name, it is the table or the alias before it that is wrong.
  const guess = (known.includes(name) ? '' : didYouMean(name, known)) || '.';
  if (what === 'table') {
    return `there is no table '${given}'${guess} ${tables}`;
  }
  const lists = uses.map(({ relation, columns }) => ` The columns of ${relation.name} are: ${listOf(columns)}.`);
  return `there is no column '${given}'${guess}${lists.join('')}${message.includes('" - should') ? ' Put text in single quotes.' : ''}`;
}
