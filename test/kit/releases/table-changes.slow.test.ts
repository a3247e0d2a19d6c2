import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { callerOf } from '../../../src/kit/client/mod.ts';
import type { MigrationReport } from '../../../src/kit/host/mod.ts';
import { pendingDeployWith } from '../../../src/operations/deploy.ts';
import { BY_OWNER, type OrdersEdit, ordersRelease } from './orders.ts';
import { releaseSite } from './release-site.ts';

const SIZE = 1000;
const WITH_DEFAULT: OrdersEdit = { refuses: "!(row.currency ??= 'EUR')" };
const stepping = (step: string, parts = ''): OrdersEdit => ({ version: 2, parts: `migrate: { 1: ${step} }, ${parts}` });
const RENAMING = stepping('{ orders: ({ qty, ...row }) => ({ ...row, amount: qty }) }');

type Setup = Parameters<typeof releaseSite>[0] & { readonly size?: number };

async function operate(cluster: ReturnType<typeof releaseSite>, size: number) {
  const { site, services } = cluster;
  const operator = await cluster.open();
  const run = (...call: unknown[]) => callerOf(operator.client).call('run', call);
  await callerOf(operator.client).call('fill', [0, size]);
  const upgradeOf = (id = site.cluster.leader!.id) => services[id]!.upgrade;
  return {
    ...cluster,
    operator,
    run,
    upgradeOf,
    change: (edit: OrdersEdit, plan?: Parameters<typeof operator.deploy>[1]) =>
      operator.deploy(ordersRelease(edit), plan),
    /** Holds the pause back until the result is called. */
    holdFollowers: (): (() => void) => {
      const held = services.filter(({ upgrade }) => upgrade !== upgradeOf()).map(({ upgrade }) => upgrade);
      for (const upgrade of held) {
        upgrade.runWithin = () => true as never;
      }
      return () => held.forEach((upgrade) => void Reflect.deleteProperty(upgrade, 'runWithin'));
    },
    untilPlanned: () =>
      site.until('the leader has converted', () => upgradeOf().core.releases.pending?.plan !== undefined),
  };
}

/** Ends with a member that replays the log. */
function play({ size = SIZE, ...setup }: Setup, script: (tools: Awaited<ReturnType<typeof operate>>) => Promise<void>) {
  const cluster = releaseSite({ members: 1, image: ordersRelease(), ...setup });
  const { site, agree } = cluster;
  return site.play(async () => {
    await script(await operate(cluster, size));
    site.restart(site.cluster.members[0]!);
    await agree();
  });
}

describe('A deploy that changes a table', () => {
  it('leaves no member a row to convert in the pause, and says so', () =>
    play({ members: 3, isSlow: true }, async ({ services, change, run }) => {
      const leftInPause: boolean[] = [];
      for (const { upgrade } of services) {
        const apply = upgrade.apply.bind(upgrade);
        upgrade.apply = (event, entry) => {
          event.kind === 'pause' && leftInPause.push(upgrade.conversions?.hasWork ?? true);
          apply(event, entry);
        };
      }
      const lines: string[] = [];
      const plan = { review: async () => {}, onProgress: (line: string) => void lines.push(line) };
      await change(WITH_DEFAULT, plan);
      await change({ ...WITH_DEFAULT, options: BY_OWNER }, plan);
      await change({ ...RENAMING, options: BY_OWNER }, plan);
      assert.deepEqual(leftInPause, new Array(9).fill(false));
      assert.equal(lines.filter((line) => line.startsWith('Calls will pause only while the code loads')).length, 3);
      const { note: _, ...row } = Object(await run('orders.byOwner.get', 'user1'));
      assert.deepEqual(row, { id: 1, owner: 'user1', currency: 'EUR', amount: 1 });
    }));

  it('says that calls will wait for a function of the whole state', () =>
    play({}, async ({ change }) => {
      const lines: string[] = [];
      const whole = stepping(
        '(old) => ({ ...old, orders: orders.from(old.orders, (row) => ({ ...row, total: old.total })) })',
      );
      await change(whole, { dryRun: true, onProgress: (line) => lines.push(line) });
      assert.match(lines.join(), /Calls will pause for about [\d.]+ s, while the state is migrated/);
    }));

  it('gives a default to a row that is written to an empty table after the trial', () =>
    play({ size: 0 }, async ({ change, run }) => {
      await change(WITH_DEFAULT, { review: async () => void (await run('orders.insert', { id: 1 })) });
      assert.deepEqual(await run('orders.range'), [{ id: 1, currency: 'EUR' }]);
    }));

  for (const size of [3, SIZE]) {
    it(`refuses a faulty step for ${size} rows, and names the row`, () =>
      play({ size }, async ({ change, run }) => {
        const last = size - 1;
        const refuse = (edit: OrdersEdit, code: string, message: RegExp) =>
          assert.rejects(change(edit), { code, message });
        const forLast = (result: string) => `{ orders: (row) => row.id === ${last} ? ${result} : row }`;
        await refuse(
          stepping(forLast('row.no.field')),
          'UPGRADE_FAILED',
          new RegExp(`orders\\.get\\(${last}\\) has failed`),
        );
        await refuse(stepping(forLast('row.no.field'), "hidden: ['id']"), 'UPGRADE_FAILED', /get\(\(hidden\)\)/);
        await refuse(stepping(forLast('undefined')), 'STATE_MISMATCH', /has not returned a row/);
        await refuse(stepping(forLast('{ ...row, id: 0 }')), 'STATE_MISMATCH', /already has a row with id = 0/);
        await refuse(stepping(forLast('{ ...row, at: Date.now() }')), 'UPGRADE_FAILED', /Date\.now/);
        await refuse(
          { ...stepping(forLast('{ ...row, qty: 0 }')), refuses: '!row.qty' },
          'STATE_MISMATCH',
          /field 'qty': is 0/,
        );
        await refuse(stepping('{ ordres: (row) => row }'), 'STATE_MISMATCH', /'ordres'.*name one of: orders/);
        const quoting = stepping(forLast('{ ...row, qty: BigInt(row.note) }'), "hidden: ['note']");
        await refuse(quoting, 'UPGRADE_FAILED', /^(?!.*nnn).*may quote a hidden value/s);
        await refuse(stepping(forLast('{ ...row, qty: orders.size }')), 'UPGRADE_FAILED', /reads the declaration/);
        const misspelled = stepping(forLast('{ ...row, qyt: 2 }'));
        await refuse({ ...misspelled, refuses: '!(row = { id: row.id })' }, 'STATE_MISMATCH', /adds the field 'qyt'/);
        const counting = stepping(`((count) => (${forLast('{ ...row, number: ++count }')}))(0)`);
        await refuse(counting, 'UPGRADE_FAILED', /twice gives different rows.*function of the whole state/);
        await refuse({ refuses: '!(row.qty += 1) || !(row.extra ??= 1)' }, 'STATE_MISMATCH', /changes field 'qty'/);
        assert.equal(await run('orders.count'), size);
      }));
  }

  for (const size of [3, SIZE]) {
    it(`gives ${size} rows the default that a new index or key needs, unless it differs each time`, () =>
      play({ size }, async ({ change, run }) => {
        const indexes = "indexes: { byCurrency: 'currency' }";
        const counting = {
          refuses: '!(row.currency ??= ++globalThis.count)',
          parts: 'hidden: (globalThis.count = 0, [])',
        };
        await assert.rejects(change({ ...counting, options: `key: 'id', ${indexes}` }), /another default each time/);
        await change({ ...WITH_DEFAULT, options: `key: 'id', ${indexes}` });
        await change({ refuses: "!(row.tenant ??= 'main')", options: `key: ['tenant', 'id'], ${indexes}` });
        assert.equal(await run('orders.byCurrency.count', { prefix: ['EUR'] }), size);
        assert.equal(Object(await run('orders.get', ['main', 2])).currency, 'EUR');
      }));

    it(`reports a step that changes a date of ${size} rows in place, and runs it once`, () =>
      play({ size }, async ({ change, run }) => {
        const options = "key: 'id', indexes: { byEnd: 'ends' }";
        await change({ refuses: '!(row.ends ??= new Date(1000))', options });
        const step = '{ orders: (row) => (row.ends.setTime(+row.ends + 30), row) }';
        await assert.rejects(change({ ...stepping(step), options }), new RegExp(`loses ${size} values of orders.ends`));
        await change({ ...stepping(step, "drops: { 1: ['orders.ends'] }"), options });
        assert.deepEqual(Object(await run('orders.get', 1)).ends, new Date(1030));
        assert.equal(await run('orders.byEnd.count', { prefix: [new Date(1030)] }), size);
      }));
  }

  it('finds a duplicate and a lost value in rows that are written after the leader has converted the table', () =>
    play({ members: 3 }, async ({ change, run, holdFollowers, untilPlanned }) => {
      const attempt = async (edit: OrdersEdit, late: object, plan?: Parameters<typeof change>[1]) => {
        const release = holdFollowers();
        const outcome = change(edit, plan).then(() => 'deployed', String);
        await untilPlanned();
        await run('orders.update', 7, late);
        release();
        return outcome;
      };
      const unique = { refuses: '(row.code ??= null)  && false', options: "key: 'id', unique: { byCode: 'code' }" };
      await run('orders.update', 900, { code: 'A' });
      assert.match(await attempt(unique, { code: 'A' }), /already has a row with code = 'A'/);
      const dropping = stepping('{ orders: ({ coupon, ...row }) => row }');
      assert.match(await attempt(dropping, { coupon: 'spring' }), /loses 1 value of orders\.coupon/);
      const reports: MigrationReport[] = [];
      const confirmMigration = (report: MigrationReport) => reports.push(report) > 0;
      assert.equal(await attempt(dropping, { coupon: 'summer' }, { confirmMigration }), 'deployed');
      assert.deepEqual(
        reports.map(({ losses }) => losses),
        [[{ path: 'orders.coupon', count: 1, unit: 'values', isDeclared: false }]],
      );
    }));

  it('is not refused for a loss that was corrected after its dry run', () =>
    play({ size: 3 }, async ({ change, run }) => {
      const dropping = stepping('{ orders: ({ coupon, ...row }) => row }');
      await run('orders.update', 1, { coupon: 'spring' });
      await change(dropping, { dryRun: true, confirmMigration: () => true });
      await run('orders.delete', 1);
      assert.equal((await change(dropping)).changed, true);
    }));

  it('shows its progress, and can be cancelled by another operator', () =>
    play({ members: 3 }, async ({ site, services, open, change, run, holdFollowers }) => {
      const other = await open('operator:other');
      assert.equal(await other.cancel(), 'none');
      const release = holdFollowers();
      const lines: string[] = [];
      const outcome = change(RENAMING, { onProgress: (line) => lines.push(line) }).then(() => 'deployed', String);
      await site.until('there is progress', () => lines.some((line) => line.startsWith('Converting')));
      assert.match(lines.at(-1)!, /^Converting table 'orders' on member \d \(0 %\) and member \d \(0 %\)/);
      assert.equal((await pendingDeployWith(other.client))?.progress, lines.at(-1));
      assert.equal(await other.cancel(), 'cancelled');
      assert.match(await outcome, /was cancelled/);
      assert.equal(Object(await run('orders.get', 1)).qty, 1);
      await site.until('all have dropped their work', () => services.every(({ upgrade }) => !upgrade.conversions));
      release();
      await change(RENAMING);
    }));

  it('keeps the converted table only for a deploy that may follow its review', () =>
    play({}, async ({ site, change, upgradeOf }) => {
      await change(RENAMING, { dryRun: true });
      assert.equal(upgradeOf().conversions, undefined);
      await assert.rejects(change(RENAMING, { confirmMigration: () => false }), { code: 'DEPLOY_REFUSED' });
      await site.until('the leader has dropped it', () => upgradeOf().conversions === undefined);
      const { newConversions } = upgradeOf();
      let count = 0;
      upgradeOf().newConversions = function (...given) {
        count++;
        return newConversions.apply(this, given);
      };
      await change(RENAMING, { confirmMigration: () => true });
      assert.equal(count, 1);
    }));

  it('is refused with the numbers if a member lacks the memory', () => {
    let short: number | undefined;
    const lackOfMemory = (member: number) =>
      member === short ? 'it needs about 33 MiB, and 5 MiB are free' : undefined;
    return play({ members: 3, lackOfMemory }, async ({ site, warnings, change, run }) => {
      short = site.cluster.leader!.id;
      await assert.rejects(change(RENAMING), { code: 'UPGRADE_FAILED', message: /no memory .* 5 MiB are free/ });
      short = (short + 1) % 3;
      await assert.rejects(change(RENAMING), {
        code: 'UPGRADE_FAILED',
        message: new RegExp(`member ${short} could not`),
      });
      assert.match(warnings.join(), /cannot be prepared .* 5 MiB are free/);
      assert.equal(Object(await run('orders.get', 1)).qty, 1);
      short = undefined;
      await change(RENAMING);
    });
  });

  it('does not wait for a member that is down, which converts the table when it catches up', () =>
    play({ members: 3 }, async ({ site, change, agree }) => {
      const follower = site.cluster.members.find((member) => member !== site.cluster.leader)!;
      follower.kill();
      await change({ ...RENAMING, options: BY_OWNER });
      site.restart(follower);
      await agree();
    }));

  it('runs several steps without the declarations between them', () =>
    play({}, async ({ change, run }) => {
      const steps = `migrate: {
        1: { orders: ({ id, ...row }) => ({ ...row, number: id }) },
        2: (old) => ({ ...old, total: old.orders.get(7).number }),
        3: { orders: ({ qty, ...row }) => ({ ...row, amount: qty }) },
        4: { orders: ({ note, ...row }) => ({ ...row, amount: BigInt(row.amount) }) },
      }, drops: { 2: ['total'], 4: ['orders.note'] }`;
      await change({ version: 5, options: "key: 'number', indexes: { byAmount: 'amount' }", parts: steps });
      assert.deepEqual(await run('orders.byAmount.get', 1n), { owner: 'user0', number: 0, amount: 1n });
      assert.equal(await run('total.valueOf'), 7);
    }));
});
