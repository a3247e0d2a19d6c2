import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { callerOf } from '../../../src/kit/client/mod.ts';
import { loadRelease, type Release } from '../../../src/kit/code/release/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { unguarded } from '../../../src/platform/guard/mod.ts';
import { ScriptedService } from '../host/core-script.ts';
import { feesRelease } from './fees.ts';
import { releaseSite } from './release-site.ts';

/** Each run of the timer adds the fee to the total, and counts if it comes in order. */
function sweeping(fee: number): Release {
  return feesRelease(fee, {
    parts: `commands: {
      pay: (state) => ({ number: ++state.count, fee: fee() }),
      many(_, count, ctx) { for (let i = 0; i < count; i++) ctx.after(100 + (i >> 7), 'sweep', i, { key: 'k' + i }); },
      cancel: (_, i, ctx) => void ctx.cancel('k' + i),
      repeat(_, __, ctx) { ctx.every(100, 'sweep'); },
    },
    timers: { sweep(state, i) { state.total += fee(); state.count += i === state.count ? 1 : 0; } },`,
  });
}

type Site = ReturnType<typeof releaseSite>;
type Scene = Site & Awaited<ReturnType<Site['open']>> & { call(name: string, input?: number): Promise<unknown> };

/** Plays a script on a cluster whose members skip the first run of a handler of `sweeping(1000)`. */
function skipping(title: string, members: number, script: (scene: Scene) => Promise<void>): Promise<void> {
  const cluster = releaseSite({ members });
  return cluster.site.play(async () => {
    const operator = await cluster.open();
    await operator.client.totals();
    await operator.deploy(sweeping(1000));
    await cluster.agree();
    for (const { core, cluster: member } of cluster.services) {
      const { files } = member.aeron.context.platform;
      files.makeDirectories('/fees');
      const onBegin = (begun: string, _input: unknown, position: number, run: number) => {
        if (begun === title && core.skipped.size === 0) {
          core.skipped = new Set([`${position}.${run}`]);
          unguarded(() => files.writeWhole('/fees/skipped-calls', new TextEncoder().encode(`${position}.${run}`)));
        }
      };
      core.observers = [...core.observers, { onBegin }];
    }
    await script({ ...cluster, ...operator, call: (name, input) => callerOf(operator.client).call(name, input) });
    await cluster.agree();
  });
}

describe('A skip in a release', () => {
  it('keeps all timers of the handler for the fix, in order, through a replay and a snapshot', () =>
    skipping("timer 'sweep'", 3, async ({ site, client, call, deploy, list, agree }) => {
      await call('many', 250);
      await site.sleep(500);
      assert.deepEqual((await list())[0]!.suspended, ["timer 'sweep'"]);
      await call('cancel', 249);
      site.restart(site.cluster.members[0]!);
      await agree();
      await site.until('a snapshot begins', () => site.cluster.leader?.takeSnapshot() === true);
      await site.sleep(1000);
      site.restart(site.cluster.members[1]!);
      await agree();
      assert.deepEqual(await client.totals(), { count: 0, total: 0 });
      await deploy(sweeping(2));
      await site.sleep(500);
      assert.deepEqual(await client.totals(), { count: 249, total: 498 });
    }));

  it('drops only the skipped timer if the same release is deployed again', () =>
    skipping("timer 'sweep'", 1, async ({ site, client, call, deploy }) => {
      await call('many', 3);
      await site.sleep(500);
      await deploy(sweeping(1000));
      await site.sleep(100);
      assert.equal((await client.totals()).total, 2000);
    }));

  it('allows a rollback to a release without that timer', () =>
    skipping("timer 'sweep'", 1, async ({ site, client, call, rollback }) => {
      await call('repeat');
      await site.sleep(500);
      await rollback();
      await site.sleep(500);
      assert.deepEqual(await client.totals(), { count: 0, total: 0 });
      assert.doesNotMatch(site.reports.join(), /UNKNOWN_TIMER|not defined any more/);
    }));

  it('refuses a second rollback, which would return to that release, unless it names it', () =>
    skipping("command 'pay'", 1, async ({ client, rollback }) => {
      await assert.rejects(client.pay(), { code: 'CALL_SKIPPED' });
      await rollback();
      const refusal = await rollback().then(() => 'done', String);
      assert.match(refusal, /command 'pay' hung or crashed/);
      await rollback(/--to (\w+)/.exec(refusal)![1]);
      assert.deepEqual(await client.pay(), { number: 1, fee: 1000 });
    }));

  it('refuses further calls of that command alone, until a deploy', () =>
    skipping("command 'pay'", 1, async ({ client, call, deploy }) => {
      const refusal = { code: 'CALL_SKIPPED', outcome: 'not applied', message: /deploy release \w+ again/ };
      await assert.rejects(client.pay(), refusal);
      await call('cancel', 0);
      await deploy(sweeping(1000), { dryRun: true });
      await assert.rejects(client.pay(), refusal);
      await deploy(sweeping(1000));
      assert.deepEqual(await client.pay(), { number: 1, fee: 1000 });
    }));

  it('follows the newest format in an upgraded cluster, which a deploy adopts, unlike a dry run', () => {
    const { site, services, open, agree } = releaseSite();
    return site.play(async () => {
      const { client, deploy } = await open();
      await client.pay();
      await site.sleep(2000);
      for (const { core } of services) {
        core.resolveRules(9, undefined);
      }
      await deploy(sweeping(2), { dryRun: true });
      assert.equal(services[0]!.format, 9);
      await deploy(sweeping(2));
      assert.equal(services[site.cluster.leader!.id]!.format, 10);
      await agree();
    });
  });

  it('affects one run in a log of format 5', () => {
    const release = sweeping(1);
    const service = new ScriptedService(loadRelease(release) as AnyService);
    service.core.useFormat(5);
    service.core.releases.table.activations = [{ hash: release.hash, version: 1, position: 0, timeMs: 0, by: 'ops' }];
    service.core.skipped = new Set(['128.0']);
    const answers = service.call(service.open(), 1, [['pay'], ['pay']]);
    assert.match(JSON.stringify(answers), /CALL_SKIPPED.*"number":1/);
  });
});
