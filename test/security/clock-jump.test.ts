import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { requestChange } from '../../src/cluster/admin/mod.ts';
import { defineService } from '../../src/kit/mod.ts';
import { readMaterial } from '../../src/observe/mod.ts';
import { issue, MEMBER } from './keys.ts';
import { SecuredCluster } from './secured-cluster.ts';

const YEAR_MS = 365 * 86_400_000;

const calendar = defineService({
  name: 'calendar',
  state: () => ({}),
  commands: { now: (_state, _input: undefined, ctx) => ctx.now },
});

describe('A secured cluster whose clocks jump', () => {
  it("follows them only on an operator's confirmation, which survives a failover and covers no later jump", async () => {
    const site = new SecuredCluster(MEMBER, 3, { agreedClusterTime: true }, calendar);
    const startMs = site.cluster.leader!.host.nowMs();
    const yearsPassed = async (): Promise<number> => {
      const client = await site.host(issue('client:ada')).connect<typeof calendar>();
      return Math.round(((await site.settled(client.now())) - startMs) / YEAR_MS);
    };
    const jumpTo = async (years: number): Promise<void> => {
      for (const { host } of site.cluster.members) {
        host.setClockOffset(years * YEAR_MS);
      }
      await site.pass(2);
    };
    const confirmAs = (name: string): string => {
      const { asking, run } = site.host(issue(name));
      return run(requestChange(asking, asking.context.endpoints, { kind: 'CONFIRM_TIME' }, () => {}));
    };
    const pendingYears = (): number => {
      const { observation } = readMaterial(site.cluster.leader!.host.process('doctor').platform, ['/cluster']);
      return Math.round((observation!.members[0]!.clockJumpMs ?? 0) / YEAR_MS);
    };
    await jumpTo(1);
    assert.equal(pendingYears(), 1);
    assert.throws(() => confirmAs('client:ada'), { code: 'CHANGE_REFUSED' });
    assert.equal(await yearsPassed(), 0);
    assert.match(confirmAs('operator:ops'), /follows the clocks/);
    assert.equal(pendingYears(), 0);
    site.cluster.leader!.kill();
    site.awaitActive();
    assert.equal(await yearsPassed(), 1);
    await jumpTo(2);
    assert.equal(await yearsPassed(), 1);
  });
});
