import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { runTests } from '../../scripts/test/run-tests.ts';

const PASSES = "describe('suite', () => { it('passes', () => {}); });";

/** Runs test files with these sources as one group. */
async function run(sources: readonly string[], hangMs?: number) {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-runner-'));
  const files = sources.map((source, index) => {
    const file = join(directory, `${index}.test.mjs`);
    writeFileSync(file, `import { after, describe, it } from 'node:test';\n${source}`);
    return file;
  });
  let output = '';
  const code = await runTests([files], { hangMs, print: (text: string) => (output += `${text}\n`) });
  rmSync(directory, { recursive: true });
  return { code, output, marks: output.match(/(?<=\] )[✔✖]/g)?.join('') };
}

describe('The test runner', () => {
  it('reports each file, counts the tests, and says why one was skipped', async () => {
    const { code, output, marks } = await run([PASSES, "it('mounts', { skip: 'needs root' });", PASSES]);
    assert.deepEqual([code, marks], [0, '✔✔✔']);
    assert.match(output, /skipped: mounts \(needs root\).*tests 3\n. pass 2\n. fail 0\n. skipped 1/s);
  });

  for (const [what, source, message] of [
    ['a failed test', "describe('a', () => { it('b', () => { throw Error('boom'); }); });", /a > b\nError: boom/],
    ['a failed hook', "describe('a', () => { it('b'); after(() => { throw Error('boom'); }); });", /boom/],
    ['an error at load', "throw Error('boom');", /loads\nError: boom/],
    ['an early exit with code 0', "it('a', () => process.exit(0));", /exited with 0 in or after 'a'/],
    ['a promise that never settles', "it('a', () => new Promise(() => {}));", /FAILED/],
  ] as const) {
    it(`fails the file with ${what}, and still runs the next one`, async () => {
      const { code, output, marks } = await run([PASSES, source, PASSES]);
      assert.deepEqual([code, marks], [1, '✔✖✔'], output);
      assert.match(output, message);
    });
  }

  it('fails on an error that is thrown after its test has passed', async () => {
    const { code, output } = await run(["it('a', () => { setTimeout(() => { throw Error('boom'); }, 20); });"]);
    assert.equal(code, 1);
    assert.match(output, /boom/);
  });

  it('stops a process that makes no progress', async () => {
    const { code, output } = await run(["it('spins', () => { for (;;); });"], 500);
    assert.equal(code, 1);
    assert.match(output, /no progress for 0.5 s/);
  });

  it('fails when there are no tests', async () => {
    assert.equal((await run([])).code, 1);
  });
});
