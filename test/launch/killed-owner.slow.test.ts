import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { Child } from '../interop/child.ts';
import { freePort } from '../ports.ts';
import { Place } from '../robustness/place.ts';

const PATIENCE_MS = 120_000;
/** Runs a program with process ids of its own, as a container does. */
const CONTAINER = ['--fork', '--pid', '--mount-proc', '--kill-child'];
const canContain = spawnSync('unshare', [...CONTAINER, 'true']).status === 0;

describe('The directories of a killed process', () => {
  let place: Place;
  beforeEach(() => {
    place = new Place();
  });
  afterEach(() => place.clear());

  it('can be used at once by the next driver, and not before', async () => {
    const directory = place.directory();
    const killed = await place.driverProcess(directory);
    const second = place.aeron(['media-driver'], { AERON_DIR: directory });
    assert.notEqual(await second.exit(PATIENCE_MS), 0);
    assert.match(second.output, /Active media driver detected/);
    await killed.kill('SIGKILL');
    // This one would be refused, too.
    await place.driverProcess(directory);
  });

  for (const isContained of [false, true]) {
    const where = isContained ? ', though each runs in a container and cannot see the other' : '';
    const skip = isContained && !canContain ? 'needs root on Linux' : false;
    it(`can be used at once by the next member, and not before${where}`, { skip }, async () => {
      const [ingress, consensus, log, catchup, archive] = Array.from({ length: 5 }, freePort);
      const ports = [ingress, consensus, log, catchup, archive].map((port) => `localhost:${port}`);
      const home = join(place.directory(), '..');
      const start = () => {
        const words = [`memberId=0`, `home=${home}`, `members=0,${ports}`, `archivePort=${archive}`];
        const program = [join(ROOT, 'build/test/cluster/node-main.js'), `dir=${place.directory()}`, ...words];
        const member = isContained
          ? new Child('a member in a container', 'unshare', [...CONTAINER, process.execPath, ...program])
          : new Child('a member', process.execPath, program);
        place.onClear(() => (member.ended ? undefined : member.kill('SIGKILL')));
        return member;
      };
      const killed = start();
      await killed.line(/^STARTED/, PATIENCE_MS);
      const second = start();
      assert.notEqual(await second.exit(PATIENCE_MS), 0);
      assert.match(second.output, /process \d+ has locked .*archive-mark\.dat; stop it first/);
      await killed.kill('SIGKILL');
      await start().line(/^STARTED/, PATIENCE_MS);
    });
  }
});
