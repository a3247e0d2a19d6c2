import { EARLIER_RELEASES, earlierRelease } from '../earlier-release.ts';
import { prepareJava } from '../java.ts';
import { nodeOf } from '../node-version.ts';
import type { Group } from './test-groups.ts';
import { suiteOf } from './test-suites.ts';

/** Downloads and builds what these groups need and `.cache` lacks, before tests that run at the same time would each do it. */
export function prepare(groups: readonly Group[]): void {
  const names = groups.flatMap((group) => group.names);
  for (const { node } of groups) {
    if (node !== undefined) {
      nodeOf(node);
    }
  }
  if (names.some((name) => suiteOf(name) === 'interop')) {
    prepareJava();
  }
  if (
    names.some((name) =>
      /^interop\/(earlier-|move-to-releases)|^earlier\/(types|comparison)|^package\/upgrade/.test(name),
    )
  ) {
    EARLIER_RELEASES.forEach(earlierRelease);
  }
}
