import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { callerOf, EffectRunner } from '../../../src/kit/client/mod.ts';
import { feesRelease } from '../releases/fees.ts';
import { releaseSite } from '../releases/release-site.ts';

const release = (concurrency: number, handler: string) =>
  feesRelease(1, {
    parts: `
  effects: { charge: require('aeron-ts/kit').effect({ timeout: '1h', attempts: 1, concurrency: ${concurrency} }) },
  commands: { pay(state, input, ctx) { ctx.effect('charge', ++state.count); } },
  outcomes: { charge(state, { result }) { ${handler} } }`,
  });

describe('A deploy with pending effects', () => {
  it('raises their concurrency at once, and gives a fixed handler the outcome from before a failover', () => {
    const { site, services, open, agree } = releaseSite();
    return site.play(async () => {
      const { client, deploy } = await open();
      await deploy(release(1, 'throw new Error("bug");'));
      const answers: Array<(cents: number) => void> = [];
      const charge = () => new Promise((resolve) => answers.push(resolve));
      const worker = callerOf((await open('worker:a')).client);
      const { platform } = site.world.hosts.get('worker:a')!.process('runner');
      const warnings: string[] = [];
      new EffectRunner(worker, { charge }, platform, (text) => warnings.push(text));
      await Promise.all([client.pay(), client.pay(), client.pay()]);
      await site.until('one runs', () => answers.length === 1);
      await deploy(release(3, 'throw new Error("bug");'));
      await site.until('all run', () => answers.length === 3);

      answers[0]!(500);
      await site.until('it gives up', () => /gave up: its outcome handler failed/.test(warnings.join()));
      site.restart(site.cluster.leader!);
      await agree();
      await deploy(release(3, 'state.total += result;'));
      await site.until('the outcome is applied', () =>
        services.every(({ core }) => core.outbox.countOf('charge') === 2),
      );
      assert.deepEqual([await client.totals(), answers.length], [{ count: 3, total: 500 }, 3]);
      await agree();
    });
  });
});
