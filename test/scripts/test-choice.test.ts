import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { untestedGuarantees } from '../../scripts/check/guarantees.ts';
import { ROOT } from '../../scripts/run.ts';
import { affectedTests } from '../../scripts/test/changed-tests.ts';
import { groupTests, lengthOf, shardOf } from '../../scripts/test/test-groups.ts';
import { Sources } from '../../scripts/test/test-sources.ts';
import { allTests, ciRunsOf, isInDefaultCi } from '../../scripts/test/test-suites.ts';
import { readTimes } from '../../scripts/test/test-times.ts';

const tests = allTests();
const sources = new Sources();

describe('The queue of CI', () => {
  const times = readTimes();
  const groups = groupTests(tests.flatMap(ciRunsOf), times, sources);
  const groupOf = (name: string) => groups.find(({ names }) => names.includes(name))!;

  it('has every test file, and starts with the longest groups', () => {
    assert.deepEqual(new Set(groups.flatMap(({ names }) => names)), new Set(tests));
    const lengths = groups.map(({ names }) => lengthOf(names, times));
    assert.ok(lengths.every((length, i) => i === 0 || length <= lengths[i - 1]!));
  });

  it('lets slow simulations share a process, but not tests with real processes', () => {
    const runs = ['kit/reads.slow', 'kit/serve.slow', 'kit/retention.slow', 'kit/purge.slow'].map((name) => ({ name }));
    assert.deepEqual(
      groupTests(runs, new Map(), sources).map(({ names }) => names),
      [['kit/reads.slow', 'kit/retention.slow'], ['kit/serve.slow'], ['kit/purge.slow']],
    );
  });

  it('runs one browser at a time', () => {
    assert.deepEqual(
      groupOf('browser/site').names,
      tests.filter((name) => name.startsWith('browser/')),
    );
  });

  it('can be cut into shards of about equal length, which together have each group once', () => {
    const shards = [1, 2, 3].map((number) => shardOf(groups, number, 3, times));
    assert.equal(shards.flat().length, groups.length);
    assert.deepEqual(new Set(shards.flat()), new Set(groups));
    const lengths = shards.map((shard) => shard.reduce((sum, { names }) => sum + lengthOf(names, times), 0));
    assert.ok(Math.max(...lengths) < 1.1 * Math.min(...lengths), `${lengths}`);
  });
});

describe('A change', () => {
  for (const [path, affected, unaffected] of [
    ['src/kit/client/mod.ts', ['kit/client/connect', 'package/package'], ['driver/stand-in']],
    ['src/cli/main.ts', ['cli/backup.slow', 'docs/tutorial.slow'], ['kit/host/timers']],
    ['src/launch/thread/node-thread.ts', ['kit/smoke', 'kit/defaults'], ['driver/stand-in']],
    ['src/agrona/mod.ts', ['driver/stand-in'], []],
    ['test/ports.ts', ['kit/serve.slow'], ['driver/stand-in']],
    ['test/kit/releases/member-main.ts', ['interop/node-versions'], ['driver/stand-in']],
    ['test/kit/host/timers.test.ts', ['kit/host/timers'], ['kit/host/calls', 'kit/serve.slow']],
    ['test/security/driver.test.ts', ['docs/paths', 'docs/threat-model'], ['docs/tutorial.slow']],
    ['test/cluster/consensus/core/scripts/new.txt', ['cluster/consensus/core/election-scripts'], ['driver/stand-in']],
    ['test/earlier/65bcaec4/programs/samples/hello.ts', ['earlier/programs.slow'], ['driver/stand-in']],
    ['docs/concepts/failover.md', ['docs/code-blocks.slow'], ['driver/stand-in', 'kit/serve.slow']],
    ['package-lock.json', tests, []],
  ] as [string, string[], string[]][]) {
    it(`of ${path} selects the tests that it can affect`, () => {
      const named = [...affected, ...unaffected];
      assert.ok(
        named.every((name) => tests.includes(name)),
        `${named}`,
      );
      assert.deepEqual(affectedTests(named, [path], sources), affected);
    });
  }
});

describe('The check of the guarantees', () => {
  const page = readFileSync(join(ROOT, 'docs/concepts/guarantees.md'), 'utf8');
  const omitted = tests.find((name) => !isInDefaultCi(name))!;

  for (const [what, cell, problem] of [
    ['no test', 'Careful reading', /names no test/],
    ['a test that is gone', '`test/kit/gone.test.ts`', /neither a test file/],
    ['a program that no test is', '`test/faults/faults-main.ts`', /neither a test file/],
    ['an unknown suite', 'Suite `weather`', /ten seeds/],
    ['a test that CI leaves out', `Suite \`kit\`, \`test/${omitted}.test.ts\``, /default CI leaves out/],
  ] as const) {
    it(`fails for a row that names ${what}`, () => {
      const problems = untestedGuarantees(`${page}| It rains. | ${cell} |\n`, tests, sources);
      assert.equal(problems.length, 1, problems.join('\n'));
      assert.match(problems[0]!, problem);
    });
  }

  it('fails without the table', () => {
    assert.match(untestedGuarantees('# Guarantees', tests, sources)[0]!, /no table/);
  });
});
