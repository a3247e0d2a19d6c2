import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { runTests } from '../../scripts/test/run-tests.ts';
import type { Time } from '../../scripts/test/test-times.ts';

const PASSES = "describe('suite', () => { it('passes', () => {}); });";

/** Runs test files with these sources as one group. */
async function run(sources: readonly string[], { hangMs, isIsolated }: { hangMs?: number; isIsolated?: boolean } = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-runner-'));
  writeFileSync(join(directory, 'package.json'), '{ "type": "module" }');
  const names = sources.map((source, index) => {
    writeFileSync(join(directory, `${index}.test.js`), `import { after, describe, it } from 'node:test';\n${source}`);
    return relative(join(ROOT, 'build', 'test'), join(directory, `${index}`));
  });
  let output = '';
  const times: Time[] = [];
  const code = await runTests([{ names, isIsolated }], {
    hangMs,
    print: (text) => (output += `${text}\n`),
    onTime: (_, time) => times.push(time),
  });
  rmSync(directory, { recursive: true });
  return { code, output, times, marks: output.match(/(?<=\] )[✔✖]/g)?.join('') };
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
    const { code, output } = await run(["it('spins', () => { for (;;); });"], { hangMs: 500 });
    assert.equal(code, 1);
    assert.match(output, /no progress for 0.5 s/);
  });

  it('gives each file of an isolated group a new process', async () => {
    const first = "it('is first', () => { if (globalThis.seen) throw Error('second'); globalThis.seen = true; });";
    assert.equal((await run([first, first])).marks, '✔✖');
    assert.equal((await run([first, first], { isIsolated: true })).marks, '✔✔');
  });

  it('tells the processor time of each file from its wall time', async () => {
    const spin =
      'for (const start = process.cpuUsage(); process.cpuUsage(start).user < 1e6; ) for (let i = 0; i < 1e6; i++);';
    const inChild = `import { execFileSync } from 'node:child_process';
      it('computes', () => { execFileSync(process.execPath, ['-e', '${spin}']); });`;
    const computes = process.platform === 'linux' ? inChild : `it('computes', () => { ${spin} });`;
    const { times } = await run([computes, "it('waits', () => new Promise((done) => setTimeout(done, 1100)));"]);
    assert.ok(times[0]!.cpu >= 1 && times[1]!.cpu < 1 && times[1]!.wall >= 1, JSON.stringify(times));
  });

  it('fails when there are no tests', async () => {
    assert.equal((await run([])).code, 1);
  });
});
