import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { MemberDirectory } from '../../src/cluster/files/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { SimulatedOpenFile } from '../../src/platform/simulated/simulated-open-file.ts';
import { enforceWindowsFileRules } from '../../src/platform/simulated/windows-file-rules.ts';
import { passes } from './suite-seeds.ts';
import { findSuite } from './suites/suites.ts';

/** Returns a list that collects the refusals, including those that a component catches. */
function enforceRules(test: TestContext): string[] {
  const refusals: string[] = [];
  test.after(enforceWindowsFileRules(({ message }) => refusals.push(message)));
  return refusals;
}

describe("Windows' file rules", () => {
  it('refuse nothing to a cluster that restarts, purges its log and copies a snapshot', async (test) => {
    const refusals = enforceRules(test);
    const { story } = await passes(findSuite('cluster'), 39);
    assert.match(story.map(({ text }) => text).join('\n'), /has copied the latest snapshot/);
    assert.deepEqual(refusals, []);
  });

  it('leave the run of a seed as it is', async (test) => {
    const usual = await passes(findSuite('archive'), 1);
    enforceRules(test);
    assert.equal((await passes(findSuite('archive'), 1)).traceHash, usual.traceHash);
  });

  it('catch a planted fault that Linux tolerates: a file is still open when it is replaced', (test) => {
    const replaceTwice = (): void => {
      const { files } = new SimulatedWorld({ seed: 1 }).host('a').process('member').platform;
      const directory = new MemberDirectory(files, '/tmp', '/tmp', '/tmp');
      directory.replace('restored-members', '0');
      directory.replace('restored-members', '0,1');
    };
    const leak = test.mock.method(SimulatedOpenFile.prototype, 'close', () => {});
    replaceTwice();
    enforceRules(test);
    assert.throws(replaceTwice, /Windows cannot replace .*restored-members: it is open/);
    leak.mock.restore();
    replaceTwice();
  });
});
