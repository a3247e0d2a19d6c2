import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';

function list(args: string[], variables = {}) {
  const { status, stdout, stderr } = spawnSync(process.execPath, ['build/scripts/test/test.js', '--list', ...args], {
    cwd: ROOT,
    env: { ...process.env, ...variables },
    encoding: 'utf8',
  });
  return `${status} ${stdout}${stderr}`;
}

describe('npm test', () => {
  it('takes paths as a shell completes them', () => {
    const paths = ['./test/docs/logo.test.ts', join(ROOT, 'test/docs/links.test.ts'), 'build/test/docs/paths.test.js'];
    const [status, ...words] = list(paths).trim().split(/\s+/);
    assert.equal(status, '0');
    assert.deepEqual(words.filter((word) => word.includes('/')).sort(), ['docs/links', 'docs/logo', 'docs/paths']);
  });

  it('refuses to run when npm has kept an option for itself', () => {
    assert.match(list([], { npm_config_slow: 'true' }), /^1 npm has taken --slow .*`npm test -- --slow`/);
  });

  it('runs with settings of npm that have the names of its options', () => {
    assert.match(list(['docs/logo'], { npm_config_browser: 'true', npm_config_all: 'true' }), /^0 .*docs\/logo/);
  });

  it('leaves out expensive quick tests, unless a path or --quick asks for them', () => {
    const runs = (args: string[]) => list(args).includes('simulation/testing/upgrade');
    assert.deepEqual([[], ['simulation/testing'], ['--quick']].map(runs), [false, true, true]);
  });

  it('says that a shard is empty', () => {
    assert.equal(list(['docs/logo', '--shard', '2/2']), '0 nothing to run: shard 2/2 is empty\n');
  });

  for (const name of ['kit/reads.slow', 'interop/sbe', 'ci/other-mutants']) {
    it(`names the options that run ${name}`, () => {
      const [, options] = /^1 no test .* which (.*) runs$/m.exec(list([name]))!;
      assert.match(list([...options!.split(' '), name]), new RegExp(`^0 .* ${name}`));
    });
  }
});
