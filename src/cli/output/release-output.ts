import type { WhatIf } from '../../kit/history/mod.ts';
import { differenceLines, note, printLines } from './history-output.ts';

const SHORT_HASH_LENGTH = 12;
const MAX_CALLS = 5;

export function shortHash(hash: string): string {
  return hash.slice(0, SHORT_HASH_LENGTH);
}

export function releaseText({ hash, version }: { readonly hash: string; readonly version: number }): string {
  return `release ${shortHash(hash)} (version ${version})`;
}

/** Prints the result of a deploy or a rollback. */
export function printSwitch(
  result: {
    readonly hash: string;
    readonly version: number;
    readonly changed: boolean;
    readonly position?: number | undefined;
  },
  isDryRun: boolean | undefined,
): void {
  if (isDryRun) {
    console.log(`Dry run: ${releaseText(result)} loads and fits the state. The active release is unchanged.`);
  } else if (result.changed) {
    console.log(`Switched to ${releaseText(result)} at position ${result.position}.`);
  } else {
    console.log(`Nothing to do: ${releaseText(result)} is already active.`);
  }
}

export function printComparison({ calls, callCount, differentCallCount, rowProblems = [], warnings }: WhatIf): void {
  const shown = calls.slice(0, MAX_CALLS);
  const omitted = differentCallCount - shown.length;
  printLines([
    `${differentCallCount} of ${callCount} recent calls would have had a different result.`,
    ...shown.flatMap(differenceLines),
    ...(omitted > 0 ? [`and ${omitted} more; \`aeron what-if\` lists them`] : []),
    ...rowProblems,
    ...(rowProblems.length > 0
      ? ['Rows that change need a higher `version`, and a step of `migrate` that converts every field.']
      : []),
  ]);
  warnings.forEach(note);
}
