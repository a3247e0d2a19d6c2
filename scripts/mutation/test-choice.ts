import { dirname } from 'node:path';
import type { RecordedCase, RecordedTest, TestRecords } from './test-records.ts';

/** Cases of one test file that run in one process. */
export interface Choice {
  readonly test: RecordedTest;
  readonly ids: string[];
  /** The time that this takes without a fault. */
  durationMs: number;
}

/**
 * Returns some cases that execute the code at an offset of a built file. First come those that are near it, are fast, execute little
 * else, and have found faults in this file before. Together they take no longer than the budget, unless there are only slower ones.
 */
export function chooseTests(records: TestRecords, file: string, offset: number, budgetMs: number): Choice[] {
  const atPlace = records.casesAt(file, offset);
  // Code that runs when its file is loaded, such as a constant, matters to all cases that use the file.
  const cases = atPlace.some(({ testCase }) => testCase.id === '') ? records.casesAt(file) : atPlace;
  const ranked = cases
    .map(({ test, testCase }) => {
      const costMs = durationOf(test, testCase);
      const promise = (1 + 4 * (test.finds[file] ?? 0)) * nearness(test.file, file);
      return { test, id: testCase.id, costMs, rank: ((costMs + loadingOf(test)) * (testCase.length + 1)) / promise };
    })
    .sort((a, b) => a.rank - b.rank);
  const chosen = new Map<RecordedTest, Choice>();
  let restMs = budgetMs;
  for (const { test, id, costMs } of ranked) {
    const choice = chosen.get(test) ?? { test, ids: [], durationMs: 0 };
    const moreMs = costMs + (choice.ids.length === 0 ? loadingOf(test) : 0);
    if (moreMs <= restMs || chosen.size === 0) {
      restMs -= moreMs;
      choice.durationMs += moreMs;
      choice.ids.push(id);
      chosen.set(test, choice);
    }
  }
  return [...chosen.values()];
}

function loadingOf(test: RecordedTest): number {
  return test.cases[0]!.durationMs;
}

/** The time of a case with the hooks before it, or of a suite with its cases. */
function durationOf(test: RecordedTest, { id }: RecordedCase): number {
  return test.cases
    .slice(1)
    .filter((other) => other.id.startsWith(id) || id.startsWith(other.id))
    .reduce((sum, { durationMs }) => sum + durationMs, 0);
}

/** How much more a test file promises than others because of its path. */
function nearness(test: string, file: string): number {
  const own = file.replace(/^src\//, 'test/').replace(/\.js$/, '.test.js');
  return test === own ? 1000 : own.startsWith(`${dirname(test)}/`) ? 4 : 1;
}
