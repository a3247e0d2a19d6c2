import { openApiGenerator, pythonGenerator, skipWithout } from '../client-generators.ts';
import { earlierRelease } from '../earlier-release.ts';
import { prepareJava } from '../java.ts';
import type { Group } from './test-groups.ts';
import { suiteOf } from './test-suites.ts';

/** Downloads and builds what these groups need and `.cache` lacks, before tests that run at the same time would each do it. */
export function prepare(groups: readonly Group[]): void {
  const names = groups.flatMap((group) => group.names);
  if (names.includes('kit/http/clients/python.slow') && !skipWithout('python')) {
    pythonGenerator();
  }
  // Before `prepareJava` chooses a JDK that may not trust the certificates of this machine.
  if (names.some((name) => /^kit\/http\/clients\/(go|java)\./.test(name)) && !skipWithout('java')) {
    openApiGenerator();
  }
  if (names.some((name) => suiteOf(name) === 'interop')) {
    prepareJava();
  }
  if (
    names.some((name) =>
      /^(earlier\/comparison|package\/upgrade|kit\/releases?\/(fingerprint|rebuilt-image)|security\/server-rule)/.test(
        name,
      ),
    )
  ) {
    earlierRelease();
  }
}
