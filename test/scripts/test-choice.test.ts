import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { untestedGuarantees } from '../../scripts/check/guarantees.ts';
import { ROOT } from '../../scripts/run.ts';
import { affectedTests } from '../../scripts/test/changed-tests.ts';
import { groupTests, lengthOf, shardOf } from '../../scripts/test/test-groups.ts';
import { Sources } from '../../scripts/test/test-sources.ts';
import { allTests } from '../../scripts/test/test-suites.ts';
import { tierCosts, tierOf, tierProblems } from '../../scripts/test/test-tiers.ts';
import { readTimes } from '../../scripts/test/test-times.ts';

const tests = allTests();
const sources = new Sources();
const times = readTimes();

describe('The queue of CI', () => {
  const groups = groupTests(tests, times, sources);
  const groupOf = (name: string) => groups.find(({ names }) => names.includes(name))!;

  it('has every test file, and starts with the longest groups', () => {
    assert.deepEqual(new Set(groups.flatMap(({ names }) => names)), new Set(tests));
    const lengths = groups.map(({ names }) => lengthOf(names, times));
    assert.ok(lengths.every((length, i) => i === 0 || length <= lengths[i - 1]!));
  });

  it('lets slow simulations share a process, but not tests with real processes', () => {
    const runs = ['kit/reads.slow', 'kit/serve.slow', 'kit/retention.slow', 'kit/purge.slow'];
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

describe('The tiers', () => {
  const costing = (costs: Record<string, number>) =>
    new Map(tests.map((name) => [name, { wall: 0, cpu: costs[name] ?? 0 }]));

  it('give `npm test` tests of every module', () => {
    const modules = readdirSync(join(ROOT, 'src')).filter((name) => !name.includes('.'));
    const tested = tests.filter((name) => tierOf(name, times) === 'npm test').map((name) => name.split('/')[0]);
    assert.deepEqual(
      modules.filter((name) => !tested.includes(name)),
      [],
    );
  });

  it('move a file that has become expensive, unless the table names it', () => {
    const tiers = (name: string) => [1, 100].map((cost) => tierOf(name, costing({ [name]: cost })));
    assert.deepEqual(tiers('docs/logo'), ['npm test', 'default CI']);
    assert.deepEqual(tiers('kit/retention.slow'), ['default CI', '--all']);
    assert.deepEqual(tiers('kit/reads.slow'), ['default CI', 'default CI']);
  });

  it('count a file in its own tier and in the later one', () => {
    assert.deepEqual(tierCosts(tests, costing({ 'kit/smoke': 10 })), { 'npm test': 10, 'default CI': 10 });
  });

  it('pass the check at their budget, and fail it above', () => {
    assert.deepEqual(tierProblems(tests, costing({ 'launch/smoke': 250 })), []);
    assert.match(tierProblems(tests, costing({ 'launch/smoke': 251 })).join(), /^npm test costs 251 .* is 250\./);
    assert.match(tierProblems(tests, costing({ 'kit/reads.slow': 6001 })).join(), /^default CI costs 6001 /);
  });

  it('fail the check for a file without a recorded cost, in any suite', () => {
    for (const name of ['kit/new', 'kit/new.slow', 'interop/new']) {
      assert.match(tierProblems([...tests, name], costing({})).join(), new RegExp(`^${name} has no recorded cost`));
    }
  });

  it('fail the check when a file of the table is gone', () => {
    const others = tests.filter((name) => name !== 'kit/smoke');
    assert.match(tierProblems(others, costing({})).join(), /names kit\/smoke, which is not a test file/);
  });
});

describe('A change', () => {
  for (const [path, affected, unaffected] of [
    ['src/kit/client/mod.ts', ['kit/client/connect', 'package/package'], ['driver/stand-in']],
    ['src/cli/main.ts', ['cli/backup.slow', 'docs/tutorial.slow'], ['kit/host/timers']],
    ['src/launch/thread/node-thread.ts', ['kit/smoke', 'kit/defaults'], ['driver/stand-in']],
    ['src/agrona/internal.ts', ['driver/stand-in'], []],
    ['test/ports.ts', ['kit/serve.slow'], ['driver/stand-in']],
    ['test/kit/releases/member-main.ts', ['kit/releases/rows.slow'], ['driver/stand-in']],
    ['test/kit/host/timers.test.ts', ['kit/host/timers'], ['kit/host/calls', 'kit/serve.slow']],
    ['test/security/driver.test.ts', ['docs/paths', 'docs/threat-model'], ['docs/tutorial.slow']],
    ['test/cluster/consensus/core/scripts/new.txt', ['cluster/consensus/core/election-scripts'], ['driver/stand-in']],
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
  const omitted = tests.find((name) => tierOf(name, times) === '--all')!;

  for (const [what, cell, problem] of [
    ['no test', 'Careful reading', /names no test/],
    ['a test that is gone', '`test/kit/gone.test.ts`', /neither a test file/],
    ['a program that no test is', '`test/faults/faults-main.ts`', /neither a test file/],
    ['an unknown suite', 'Suite `weather`', /nor a suite/],
    ['a test that CI leaves out', `Suite \`kit\`, \`test/${omitted}.test.ts\``, /default CI leaves out/],
  ] as const) {
    it(`fails for a row that names ${what}`, () => {
      const problems = untestedGuarantees(`${page}| It rains. | ${cell} |\n`, tests, sources, times);
      assert.equal(problems.length, 1, problems.join('\n'));
      assert.match(problems[0]!, problem);
    });
  }

  it('fails without the table', () => {
    assert.match(untestedGuarantees('# Guarantees', tests, sources, times)[0]!, /no table/);
  });
});
