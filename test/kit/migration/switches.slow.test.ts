import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { callerOf } from '../../../src/kit/client/mod.ts';
import type { MigrationReport } from '../../../src/operations/mod.ts';
import { ordersRelease } from '../releases/orders.ts';
import { releaseSite } from '../releases/release-site.ts';

/** Renames the table. With `orders`, the step returns the empty declaration. */
const renaming = (rows: 'orders' | 'rows', parts = '') =>
  ordersRelease({
    version: 2,
    fields: 'sales: orders',
    parts: `migrate: { 1: ({ orders: rows, ...old }) => ({ ...old, sales: ${rows} }) }, ${parts}`,
  });

async function operate(cluster: ReturnType<typeof releaseSite>, size: number) {
  const { client, deploy } = await cluster.open();
  const fill = (count: number) => callerOf(client).call('fill', [0, count]);
  await fill(size);
  return { ...cluster, deploy, fill, count: (name: string) => callerOf(client).call('run', [`${name}.count`]) };
}

function play(size: number, script: (tools: Awaited<ReturnType<typeof operate>>) => Promise<void>, members = 1) {
  const cluster = releaseSite({ members, image: ordersRelease() });
  return cluster.site.play(async () => {
    await script(await operate(cluster, size));
    await cluster.agree();
  });
}

describe('A deploy that loses a table', () => {
  it('changes nothing unless it is confirmed, and the corrected one has nothing to confirm', () =>
    play(
      1000,
      async ({ deploy, count }) => {
        const losses: unknown[] = [];
        const confirmMigration = (report: MigrationReport) => losses.push(report.losses) > 2;
        await deploy(renaming('orders'), { confirmMigration, dryRun: true });
        await assert.rejects(deploy(renaming('orders'), { confirmMigration }), { code: 'DATA_LOSS' });
        assert.equal(await count('orders'), 1000);
        await deploy(renaming('rows'), { confirmMigration });
        assert.equal(await count('sales'), 1000);
        const lost = [{ path: 'orders', count: 1000, unit: 'rows', isDeclared: false }];
        assert.deepEqual(losses, [lost, lost, []]);
      },
      3,
    ));

  it('asks again if the rows were written after the question', () =>
    play(0, async ({ deploy, fill, count }) => {
      const confirmMigration = async ({ losses }: MigrationReport) => losses.length === 0 && fill(5).then(() => true);
      await assert.rejects(deploy(renaming('orders'), { confirmMigration }), /loses all 5 rows of orders/);
      assert.equal(await count('orders'), 5);
    }));

  it('from a program that does not ask is refused', () =>
    play(5, async ({ deploy, count }) => {
      await assert.rejects(deploy(renaming('orders')), { code: 'DATA_LOSS' });
      assert.equal(await count('orders'), 5);
    }));
});

describe('An image that loses a table', () => {
  it('is refused until drops has what the refusal quotes', () =>
    play(5, async ({ site, ship, count, warnings }) => {
      await ship(renaming('orders'));
      assert.equal(await count('orders'), 5);
      const [, advice] = /previous code keeps serving: .* all 5 rows of orders.*?`(.*?)`/.exec(site.reports.join())!;
      await ship(renaming('orders', advice));
      assert.equal(await count('sales'), 0);
      assert.match(warnings.join(), /Dropped, as declared: all 5 rows of orders/);
    }));
});
