import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { planOf } from '../../src/cli/deployment/plan.ts';
import { systemdFiles } from '../../src/cli/deployment/systemd.ts';
import { ServiceLines } from '../../src/cluster/service/mod.ts';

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
});
