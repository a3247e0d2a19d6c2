import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { planOf } from '../../src/cli/deployment/plan.ts';
import { systemdFiles } from '../../src/cli/deployment/systemd.ts';
import { readConfiguration, readPlan } from '../../src/cli/deployment/write-deployment.ts';
import { ServiceLines } from '../../src/cluster/service/mod.ts';
import { copyTree, EARLIER } from '../earlier/states.ts';
import { Shell } from './shell.ts';

describe("A member's unit", () => {
  it("lets journald keep all that the service's log admits, and 10,000 other lines", () => {
    const plan = planOf('shop', { member: { command: 'node server.js' } }, 'production', { members: ['a:9000'] });
    const unit = systemdFiles(plan)['systemd/shop-production-member@.service']!;
    const [, seconds, burst] = /^LogRateLimitIntervalSec=(\d+)\nLogRateLimitBurst=(\d+)$/m.exec(unit)!.map(Number);
    let [nowNs, admitted] = [0, 0];
    const lines = new ServiceLines({ level: 'debug', write: () => true }, { nanoTime: () => nowNs });
    for (; nowNs <= seconds! * 1e9; nowNs += 1e8) {
      for (const rank of [0, 1, 2, 3]) {
        while (lines.admits(rank)) {
          admitted++;
        }
      }
    }
    assert.equal(burst, admitted + 10_000);
  });

  it('of an earlier aeron-ts is deployed as it is, with a warning whose advice adds the limit', async (context) => {
    const shell = new Shell(context);
    const path = 'systemd/tickets-production-member@.service';
    const manifest = readFileSync(join(EARLIER, '96850643/data/up-project.json'), 'utf8');
    shell.write('package.json', manifest);
    copyTree('96850643', 'deploy', join(shell.home, 'deploy'));
    shell.enter('.');
    await shell.lines('credentials init');
    await shell.lines('credentials backup-keys');
    const plan = readPlan(shell.home, 'production', JSON.parse(manifest).aeron.targets.production)!;
    const warnings: string[] = [];
    const deployed = (given = plan) => readConfiguration(shell.home, given, /^systemd/, (it) => warnings.push(it));

    assert.doesNotMatch(deployed()[path]!, /LogRateLimit/);
    assert.equal(warnings.length, 1);
    assert.throws(() => deployed({ ...plan, members: ['d:9000'] }), /member@\.service is out of date/);
    await shell.lines(/member@\.service, journald may drop .* Run: npx aeron (.*)/.exec(warnings.pop()!)![1]!);
    assert.match(deployed()[path]!, /^LogRateLimitBurst=630000$/m);
    assert.deepEqual(warnings, []);
  });
});
