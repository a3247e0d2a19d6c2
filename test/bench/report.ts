import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../scripts/run.ts';
import type { Benchmark } from './compare.ts';
import { type KeptResult, readResults } from './results.ts';

/** Fills the tables of docs/reference/benchmarks.md, and draws its plots. Returns the names of the benchmarks that had results. */
export function report(benchmarks: Readonly<Record<string, Benchmark>>): string[] {
  const docs = join(ROOT, 'docs/reference');
  const page = join(docs, 'benchmarks.md');
  const text = readFileSync(page, 'utf8');
  const shown = Object.entries(benchmarks).filter(
    ([name, { picture }]) => picture !== undefined || text.includes(`<!-- results of ${name} -->`),
  );
  const sections = new Map<string, string>();
  for (const [name, benchmark] of shown) {
    const results =
      benchmark.reportedSides === undefined
        ? latestResults(readResults(), name, benchmark.names)
        : latestRun(readResults(), name, benchmark);
    if (results.length > 0) {
      sections.set(name, [sourceOf(results), tableOf(benchmark, results)].join('\n\n'));
      if (benchmark.picture !== undefined) {
        writeFileSync(join(ROOT, 'docs/pictures', `${name}.svg`), benchmark.picture(...results));
      }
    }
  }
  writeFileSync(page, fillPage(text, sections));
  return [...sections.keys()];
}

/** Replaces what is between `<!-- results of NAME -->` and `<!-- end -->`, for each name that the page has. */
function fillPage(page: string, sections: ReadonlyMap<string, string>): string {
  return page.replace(
    /(<!-- results of (\w+) -->\n)[\s\S]*?(<!-- end -->)/g,
    (whole, begin: string, name: string, end: string) => {
      const section = sections.get(name);
      return section === undefined ? whole : `${begin}\n${section}\n\n${end}`;
    },
  );
}

/**
 * The latest results of a benchmark; none while a row lacks them. A row needs three rounds of at least four seconds, all at one
 * commit. They may come from several runs, so that a long benchmark can be measured in pieces. Runs with one side alone or beside a
 * baseline do not count.
 */
function latestResults(all: readonly KeptResult[], benchmark: string, names: readonly string[]): KeptResult[] {
  const valid = all.filter(
    (each) =>
      each.benchmark === benchmark &&
      each.seconds >= 4 &&
      (benchmark === 'peers' ||
        ['java', 'c', 'echo', 'etcd', 'postgres', 'unwatched'].some((side) => side in each.sides)),
  );
  const latest = names.map((name) => {
    const byCommit = new Map<string, KeptResult>();
    for (const result of valid.filter((each) => each.name === name)) {
      const before = byCommit.get(result.commit);
      byCommit.delete(result.commit);
      byCommit.set(
        result.commit,
        before === undefined ? result : { ...result, sides: joined(before.sides, result.sides) },
      );
    }
    return [...byCommit.values()].findLast(({ sides }) => Object.values(sides).every((rounds) => rounds.length >= 3));
  });
  return latest.every((each) => each !== undefined) ? latest : [];
}

/** The latest complete run of each row, without the sides of a baseline; by default none while a row lacks one. */
function latestRun(
  all: readonly KeptResult[],
  name: string,
  { names, reportedSides, defaults, allowsMissingRows }: Benchmark,
): KeptResult[] {
  const complete = all
    .filter(({ benchmark, seconds }) => benchmark === name && seconds >= defaults!.seconds)
    .map((result) => ({
      ...result,
      sides: Object.fromEntries(reportedSides!.map((side) => [side, result.sides[side] ?? []])),
    }))
    .filter(({ sides }) => Object.values(sides).every((rounds) => rounds.length >= defaults!.rounds));
  const latest = names.flatMap((row) => complete.findLast((result) => result.name === row) ?? []);
  return allowsMissingRows || latest.length === names.length ? latest : [];
}

/** The rounds of two runs, for the sides of the second one. */
function joined(before: KeptResult['sides'], sides: KeptResult['sides']): KeptResult['sides'] {
  return Object.fromEntries(
    Object.entries(sides).map(([side, rounds]) => [side, [...(before[side] ?? []), ...rounds]]),
  );
}

function sourceOf(results: readonly KeptResult[]): string {
  const { benchmark, node, java, cores } = results[0]!;
  const listed = (values: readonly string[]) => [...new Set(values)].sort().join(', ');
  return (
    `Measured on ${listed(results.map(({ date }) => date.slice(0, 10)))} at commit ` +
    `${listed(results.map(({ commit }) => commit))}, with Node.js ${node} and Aeron ${java} for Java, on ${cores} cores: ` +
    `\`npm run bench -- ${benchmark}\``
  );
}

function tableOf({ heading, rows }: Benchmark, results: readonly KeptResult[]): string {
  return [heading(Object.keys(results[0]!.sides)), ...results.map(rows)].join('\n');
}
