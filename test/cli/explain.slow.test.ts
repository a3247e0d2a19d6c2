import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';

const MAIN = join(ROOT, 'build', AERON_MAIN);
const ENDED = '[9.500000000] CLUSTER: STATE_CHANGE memberId=1 oldState=ACTIVE newState=CLOSED reason="no space"';

describe('aeron explain', () => {
  const folder = mkdtempSync(join(tmpdir(), 'aeron-explain-'));
  after(() => rmSync(folder, { recursive: true }));
  const log = join(folder, 'events.log');
  writeFileSync(log, `[7.000000000] log started 2026-11-22 01:22:47.500+0000\n${ENDED}\n`);

  function run(...words: string[]) {
    const env = { ...process.env, TZ: 'UTC' };
    return spawnSync(process.execPath, [MAIN, 'explain', ...words], { encoding: 'utf8', env, timeout: 60_000 });
  }

  it('prints sentences, each with the log lines that prove it', () => {
    const [leadership, finding, ...rest] = run(log).stdout.split('\n\n');
    assert.equal(leadership, 'It is not known whether there is a leader.');
    assert.deepEqual(finding?.split('\n').slice(0, 2), [
      'Member 1 has no space left on its disk.',
      `  ${log}:2 (2026-11-22 01:22:50): ${ENDED}`,
    ]);
    assert.match(rest.at(-1)!, /^Not known: There are no files of member 1: /);
  });

  it('reads the output of a member that has not started', () => {
    const output = join(folder, 'output.log');
    writeFileSync(output, "clusterMembers '0' is invalid: '0' has no ingress endpoint\n");
    const { stdout } = run(output);
    assert.match(stdout, /^A member has an invalid list of members, /m);
    assert.doesNotMatch(stdout, /this file has no event/);
    writeFileSync(output, 'no such file: service.js\n');
    assert.match(run(output).stderr, /output\.log: this file has no event .* ends with 'no such file: service\.js'; /);
  });

  it('refuses files of members that cannot be in one cluster', () => {
    const members = ['a', 'b'].map((name) => join(folder, name));
    for (const member of members) {
      cpSync(join(ROOT, 'test', 'fixtures', 'cluster', '1.51.0'), member, { recursive: true });
    }
    assert.match(run(members[0]!).stdout, /^Member 2 is (not running|suspended or blocked): /m);
    assert.match(
      run(...members).stderr,
      /member 2 of cluster \d+ in \S+a and member 2 of cluster \d+ in \S+b cannot be in one .*'aeron explain \S+a'/,
    );
  });

  it('reports files that cannot be read', () => {
    assert.match(run(log, join(folder, 'nothing')).stdout, /^Not known: \S+nothing: cannot list /m);
    const { status, stderr } = run(join(folder, 'nothing'), MAIN);
    assert.equal(status, 1);
    assert.match(stderr, /^aeron explain: no member of a cluster was found; .*\n {2}\S+nothing: .*\n {2}\S+\.js: /);
  });
});
