import { printable } from '../../../agrona/internal.ts';
import type { DeployFailure } from '../machine/releases.ts';

/** A failure has to fit into one message of a service. */
const MAX_ENCODED_LENGTH = 6800;
const MAX_SHOWN_FIELDS = 20;
/** In a list of accepted losses: also those that a report has left out. */
const ANY_LOSS = '*';

/** What the migrations of a release do to the present state. It has no values of `hidden` fields. */
export interface MigrationReport {
  readonly fromVersion: number;
  readonly toVersion: number;
  /** Each table, each other collection of 100 rows or more, and whatever changes. */
  readonly collections: readonly CollectionChange[];
  /** Those that are not declared come first. */
  readonly losses: readonly DataLoss[];
  /** In the review of a deploy: the estimated time for which its switch pauses calls, in milliseconds. */
  readonly pauseMs?: number;
  /** In the review of a deploy: whether that time grows with the state. */
  readonly isBlocking?: boolean;
  /** Set if a long report lacks some of its examples, collections or losses. */
  readonly isShortened?: true;
}

export interface CollectionChange {
  /** Missing for a new collection. */
  readonly before?: CollectionShape;
  /** Missing if it is gone. */
  readonly after?: CollectionShape;
  readonly changedRows: number;
  /** The fields whose values are all kept, under another name or multiplied by a power of ten. */
  readonly conversions: ReadonlyArray<{ readonly from: string; readonly to: string; readonly factor?: number }>;
  /** A few changed rows, as text. */
  readonly examples: readonly string[];
}

export interface CollectionShape {
  readonly path: string;
  /** 'fields' is one row, with everything in the state that is in no collection. Its path is empty. */
  readonly kind: 'table' | 'Map' | 'Set' | 'array' | 'object' | 'fields';
  readonly rows: number;
  /** Those that have a value in a sample of the rows, or in a changed one. */
  readonly fields: readonly string[];
}

export interface DataLoss {
  /** As `drops` names it: `orders` for all rows, `orders[]` for some, and `orders.note` for the values of a field. */
  readonly path: string;
  readonly count: number;
  readonly unit: 'rows' | 'values';
  /** Whether `drops` names it. */
  readonly isDeclared: boolean;
}

export function undeclaredIn({ losses }: MigrationReport): DataLoss[] {
  return losses.filter(({ isDeclared }) => !isDeclared);
}

/** Returns what an operator accepts by confirming a report. */
export function acceptedBy(report: MigrationReport): string[] {
  const paths = undeclaredIn(report).map(({ path }) => path);
  const mayLackLosses = report.isShortened && report.collections.length === 0 && paths.length === report.losses.length;
  return mayLackLosses ? [ANY_LOSS] : paths;
}

/** Whether one of these entries of `drops` covers a loss. `orders[]` does not cover the fields of the rows that stay. */
export function covers(drops: readonly string[], path: string): boolean {
  return drops.some((each) => path === each || path === `${each}[]` || path.startsWith(`${each}.`));
}

export function isAccepted(report: MigrationReport, accepted: readonly string[]): boolean {
  return accepted.includes(ANY_LOSS) || undeclaredIn(report).every(({ path }) => covers(accepted, path));
}

/**
 * A report travels as the failure of a deploy, which members of every version store and answer alike. Only an operator who has
 * sent a list of accepted losses gets one.
 */
export function asFailure(report: MigrationReport): DeployFailure {
  return { code: 'DATA_LOSS', message: JSON.stringify(report) };
}

/** Returns undefined for any other failure. */
export function reportIn(failure: unknown): MigrationReport | undefined {
  const { code, message } = Object(failure) as Partial<DeployFailure>;
  return code === 'DATA_LOSS' && message?.startsWith('{') ? JSON.parse(message) : undefined;
}

/** Leaves out what matters least, until the report fits into a message. */
export function shortened(report: MigrationReport): MigrationReport {
  const fits = (each: MigrationReport): boolean =>
    new TextEncoder().encode(JSON.stringify(each)).length <= MAX_ENCODED_LENGTH;
  if (fits(report)) {
    return report;
  }
  const brief = (shape: CollectionShape): CollectionShape => ({
    ...shape,
    fields: shape.fields.slice(0, MAX_SHOWN_FIELDS + 1),
  });
  const collections = report.collections
    .map(({ before, after, examples, ...rest }) => ({
      ...(before && { before: brief(before) }),
      ...(after && { after: brief(after) }),
      ...rest,
      examples: examples.slice(0, 1),
    }))
    .sort((a, b) => Number(isUnchanged(a)) - Number(isUnchanged(b)));
  const short = { ...report, collections, losses: [...report.losses], isShortened: true as const };
  while (!fits(short)) {
    const list = collections.length > 0 ? collections : short.losses;
    list.length -= Math.ceil(list.length / 8);
  }
  return short;
}

/** @param hasExamples false for a log, which should not keep the data of users */
export function reportLines(report: MigrationReport, hasExamples: boolean = true): string[] {
  const { fromVersion, toVersion, collections, losses, isShortened } = report;
  return [
    `Migration from version ${fromVersion} to ${toVersion}:`,
    ...collections.flatMap((change) => changeLines(change, hasExamples)),
    ...(isShortened ? ['  The report is shortened. `aeron what-if` prints all of it.'] : []),
    ...losses.map((loss) => `${loss.isDeclared ? 'Dropped, as declared' : 'Lost'}: ${lossText(loss)}`),
    ...(losses.length === 0 ? ['No data is lost.'] : []),
  ].map((line) => printable(line));
}

/** Says whether calls will wait for a migration; undefined if the leader has not estimated that. */
export function pauseSentence({ pauseMs, isBlocking }: MigrationReport): string | undefined {
  if (pauseMs === undefined) {
    return undefined;
  }
  const time = pauseMs < 950 ? `${Math.max(1, Math.round(pauseMs / 100)) / 10} s` : `${Math.round(pauseMs / 1000)} s`;
  return isBlocking
    ? `Calls will pause for about ${time}, while the state is migrated and checked. To change a large table without that, see docs/build/tables.md#change-a-table.`
    : `Calls will pause only while the code loads, for about ${time}.`;
}

/** Names the losses that are not declared, as in "the migration to version 2 loses all 20 rows of orders". */
export function lossSentence(report: MigrationReport): string {
  const losses = undeclaredIn(report).map(lossText);
  return printable(`the migration to version ${report.toVersion} loses ${listed(losses, 5)}`);
}

/** Returns the code with which a definition declares the losses. */
export function declarationOf(report: MigrationReport): string {
  const paths = undeclaredIn(report).map(({ path }) => `'${path.replace(/['\\]/g, '\\$&')}'`);
  return printable(`\`drops: { ${report.toVersion - 1}: [${listed(paths, MAX_SHOWN_FIELDS)}] }\``);
}

function lossText({ path, count, unit }: DataLoss): string {
  const amount = `${count} ${count === 1 ? unit.slice(0, -1) : unit}`;
  return unit === 'rows' && !path.endsWith('[]')
    ? `${count === 1 ? 'the only row' : `all ${amount}`} of ${path}`
    : `${amount} of ${path.replace(/\[\]$/, '')}`;
}

function isUnchanged({ before, after, changedRows, examples }: CollectionChange): boolean {
  return changedRows + examples.length === 0 && JSON.stringify(before) === JSON.stringify(after);
}

function changeLines(change: CollectionChange, hasExamples: boolean): string[] {
  const { before, after, changedRows, conversions, examples } = change;
  const [oldFields, newFields] = [before, after].map((shape) => listed(shape?.fields ?? [], MAX_SHOWN_FIELDS));
  const renames = conversions.map(({ from, to, factor }) => `${from}${factor ? ` * ${factor}` : ''} -> ${to}`);
  const counts = before && after ? `${before.rows} -> ${after.rows}` : (before ?? after)!.rows;
  const state = !before ? ', new' : !after ? ', removed' : changedRows > 0 ? `, ${changedRows} changed` : '';
  const title = fromTo(...([before, after].map((it) => it && `${it.path} (${it.kind})`) as [string, string]));
  return [
    before?.kind === 'fields'
      ? '  Other fields of the state:'
      : `  ${title}: ${isUnchanged(change) ? `${before!.rows} rows, unchanged` : `${counts} rows${state}`}`,
    ...(oldFields || newFields ? [`    fields: ${fromTo(oldFields, newFields)}`] : []),
    ...(renames.length > 0 ? [`    kept: ${listed(renames, MAX_SHOWN_FIELDS)}`] : []),
    ...(hasExamples ? examples.map((example) => `    ${example}`) : []),
  ];
}

function fromTo(before: string | undefined, after: string | undefined): string {
  return [...new Set([before, after])].filter(Boolean).join(' -> ');
}

function listed(items: readonly string[], max: number): string {
  return [...items.slice(0, max), ...(items.length > max ? ['…'] : [])].join(', ');
}
