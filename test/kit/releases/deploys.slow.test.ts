import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { callerOf } from '../../../src/kit/client/mod.ts';
import { RELEASE_CALL } from '../../../src/kit/host/mod.ts';
import { Switch } from '../../../src/kit/host/switch/switch.ts';
import { MEMBER } from '../../security/keys.ts';
import { feesRelease } from './fees.ts';
import { releaseSite } from './release-site.ts';

const RENAMED = 'state: () => ({ count: 0, sum: 0 })';

describe('A deploy', () => {
  it('of a bad release is refused with the reason, and leaves the old one serving', () => {
    const { site, open, agree } = releaseSite();
    return site.play(async () => {
      const { client, deploy, list } = await open();
      await client.pay();
      await client.remind();
      const good = feesRelease(2);
      const failing = (step: string) => feesRelease(2, { version: 2, parts: `migrate: { 1(state) { ${step} } }` });
      for (const [release, code, message] of [
        [feesRelease(2, { before: 'throw new Error("at load");' }), 'RELEASE_LOAD_FAILED', /at load/],
        [feesRelease(2, { before: 'require("./addon.node");' }), 'RELEASE_LOAD_FAILED', /addon\.node/],
        [feesRelease(2, { before: 'require("node:fs").statSync(".");' }), 'RELEASE_LOAD_FAILED', /fs\.statSync/],
        [{ ...good, bytes: good.bytes.with(9000, 33) }, 'INVALID_RELEASE', /damaged/],
        [{ ...good, bytes: feesRelease(3).bytes }, 'INVALID_RELEASE', /contains/],
        [{ ...good, bytes: new Uint8Array() }, 'MISSING_RELEASE', /missing/],
        [{ ...good, name: 'shop' }, 'WRONG_SERVICE', /'shop'/],
        [failing('state.total = 0; throw new Error("half done");'), 'UPGRADE_FAILED', /migrate\[1\].*half done/],
        [failing('throw new Error("€".repeat(50000));'), 'UPGRADE_FAILED', /€/],
        [failing('return { count: state.count };'), 'STATE_MISMATCH', /state\.total/],
        [failing('return { ...state, totl: state.total };'), 'STATE_MISMATCH', /state\.totl comes from/],
        [feesRelease(2, { parts: RENAMED }), 'STATE_MISMATCH', /state\.total/],
        [feesRelease(2, { parts: 'timers: {}' }), 'STATE_MISMATCH', /timers\.reminder/],
      ] as const) {
        await assert.rejects(deploy(release), { code, message });
        assert.equal((await client.pay()).fee, 1);
      }
      assert.equal((await deploy(good, { dryRun: true })).changed, false);
      assert.deepEqual(await client.totals(), { count: 14, total: 14 });
      assert.equal((await list()).length, 1);
      await agree();
    });
  });

  it('without a migration keeps the stored objects, and checks a large state once, on a copy', () => {
    const { site, services, open, agree } = releaseSite();
    return site.play(async () => {
      const { client, deploy } = await open();
      const state = 'state: () => ({ count: 0, total: 0, rows: new Array(20_000).fill("a row") })';
      await deploy(feesRelease(2, { parts: state }));
      const rowsOf = () => (services[0]!.core.state.raw as { rows: string[] }).rows;
      await agree();
      const rows = rowsOf();
      const schema = (result: string) =>
        `${state}, stateSchema: { '~standard': { version: 1, validate(value) { value.rows.pop(); return ${result}; } } }`;
      await assert.rejects(deploy(feesRelease(3, { parts: schema("{ issues: [{ message: 'no' }] }") })), {
        code: 'STATE_MISMATCH',
      });
      await deploy(feesRelease(3, { parts: schema('{ value }') }));
      assert.equal((await client.pay()).fee, 3);
      site.restart(site.cluster.members[1]!);
      await agree();
      assert(rowsOf() === rows);
      assert.equal(rows.length, 20_000);
    });
  });

  it('is refused at the switch if the state has stopped fitting since the trial', () => {
    const { site, open, agree } = releaseSite();
    return site.play(async () => {
      const { client, deploy } = await open();
      const before = 'const isTrial = !process.feesTried; process.feesTried = true;';
      try {
        await client.remind();
        await assert.rejects(deploy(feesRelease(2, { before, parts: '...(!isTrial && { timers: {} })' })), {
          code: 'STATE_MISMATCH',
        });
      } finally {
        Reflect.deleteProperty(process, 'feesTried');
      }
      assert.equal((await client.pay()).fee, 1);
      await agree();
    });
  });

  for (const deadlyTrials of [1, 5]) {
    it(`is repeated only once if its first ${deadlyTrials} trials end the leader`, (test) => {
      const { site, open, agree } = releaseSite();
      return site.play(async () => {
        const { client, deploy } = await open();
        await client.pay();
        const ended = new Set<Switch>();
        test.mock.method(Switch.prototype, 'checkRows', function (this: Switch) {
          if (!ended.has(this) && ended.size < deadlyTrials) {
            const leader = site.cluster.leader!;
            ended.add(this);
            site.beside(site.sleep(0).then(() => site.restart(leader)));
          }
          return !ended.has(this);
        });
        const outcome = await deploy(feesRelease(2)).then(() => 'deployed', String);
        assert.match(outcome, deadlyTrials === 1 ? /^deployed$/ : /two trials .* were interrupted/);
        assert.deepEqual([ended.size, (await client.pay()).fee], deadlyTrials === 1 ? [1, 2] : [2, 1]);
        await agree();
      });
    });
  }

  it('can be rolled back to a stored release, unless a migration has run', () => {
    const { site, open } = releaseSite({ members: 1 });
    return site.play(async () => {
      const { client, deploy, rollback, list } = await open();
      await assert.rejects(rollback(), { code: 'MISSING_RELEASE' });
      await deploy(feesRelease(2, { version: 2, parts: 'state: () => ({ count: 0, total: 0, unused: [] })' }));
      await rollback();
      assert.equal((await client.pay()).fee, 1);
      for (const fee of [3, 4, 5, 6]) {
        await deploy(feesRelease(fee));
      }
      await assert.rejects(rollback(feesRelease(1).hash), { code: 'MISSING_RELEASE' });
      await rollback(feesRelease(3).hash.slice(0, 8));
      assert.equal((await deploy(feesRelease(3))).changed, false);
      await deploy(feesRelease(700, { version: 2, parts: 'migrate: { 1(state) { state.total *= 100; } }' }));
      await assert.rejects(rollback(), { code: 'STATE_MISMATCH', message: /migrate\[1\]/ });
      assert.deepEqual(await client.totals(), { count: 1, total: 100 });
      assert.deepEqual(
        (await list()).map(({ by }) => by),
        [...new Array(8).fill('ops'), 'members'],
      );
    });
  });

  it('excludes a second one, until it has ended or its operator has gone', () => {
    const { site, open } = releaseSite({ members: 1 });
    return site.play(async () => {
      const [ada, bob] = [await open('operator:ada'), await open('operator:bob')];
      const results = await Promise.allSettled([ada.deploy(feesRelease(2)), bob.deploy(feesRelease(3))]);
      const codes = results.map((each) => (each.status === 'rejected' ? each.reason.code : 'ok'));
      assert.deepEqual(codes.toSorted(), ['DEPLOY_IN_PROGRESS', 'ok']);
      assert.equal((await ada.client.pay()).fee, 2 + codes.indexOf('ok'));

      const begin = { kind: 'begin', hash: feesRelease(4).hash, length: 5000, replaces: (await ada.list())[0]!.hash };
      await callerOf(ada.client).call(RELEASE_CALL, begin);
      await assert.rejects(bob.deploy(feesRelease(5)), { code: 'DEPLOY_IN_PROGRESS', message: /'ada'/ });
      await site.sleep(16_000);
      assert.equal((await bob.deploy(feesRelease(5))).changed, true);
    });
  });

  it('reaches a member that has missed three, unless that member accepts plain text', () => {
    const { site, open, agree, hasKey, services } = releaseSite();
    return site.play(async () => {
      const { client, deploy } = await open();
      const absent = site.cluster.members.find((member) => member !== site.cluster.leader)!;
      absent.kill();
      for (const fee of [2, 3, 4]) {
        await deploy(feesRelease(fee));
        await client.pay();
      }
      hasKey[absent.id] = false;
      site.restart(absent);
      await site.until('it refuses the code', () => site.reports[absent.id]!.includes('MISSING_RELEASE'));
      hasKey[absent.id] = true;
      site.restart(absent);
      await agree();
      assert.deepEqual(services[absent.id]!.core.state.raw, { count: 3, total: 9 });
    });
  });

  for (const [who, key, peer] of [
    ['a client', MEMBER, 'client:eve'],
    ['a gateway', MEMBER, 'gateway:web'],
    ['anybody in an unsecured cluster', null, 'operator:ops'],
    ['an operator while plain text is allowed', { ...MEMBER, allowPlaintext: true }, 'operator:ops'],
  ] as const) {
    it(`from ${who} is refused by the members`, () => {
      const { site, open } = releaseSite({ members: 1, key });
      return site.play(async () => {
        const { client, deploy } = await open(peer);
        const { hash, bytes } = feesRelease(2);
        await assert.rejects(deploy(feesRelease(2)), { code: 'DEPLOY_REFUSED' });
        const send = (request: object) => callerOf(client).call(RELEASE_CALL, request);
        await assert.rejects(
          async () => {
            const begun = await send({ kind: 'begin', hash, length: bytes.length, replaces: feesRelease(1).hash });
            await site.sleep(100);
            await send({ ...Object(begun), kind: 'chunk', offset: 0, bytes: bytes.slice(0, 4096) });
          },
          { code: 'DEPLOY_REFUSED' },
        );
        assert.equal((await client.pay()).fee, 1);
      });
    });
  }
});

describe('Members that are replaced one by one', () => {
  for (const key of [MEMBER, null]) {
    it(`switch when all have the release, and keep the old one if it does not fit (${key ? '' : 'un'}secured)`, () => {
      const { site, open, replace, services } = releaseSite({ key });
      return site.play(async () => {
        const { client, list } = await open();
        const next = feesRelease(2, { version: 2, parts: 'migrate: { 1(state) { state.total *= 100; } }' });
        for (const id of [0, 1, 2]) {
          await site.sleep(1000);
          assert.equal((await client.pay()).fee, 1);
          await replace(id, next);
        }
        await site.until('the switch', () => services.every(({ version }) => version === 2));
        assert.deepEqual(
          (await list()).map(({ stored }) => stored),
          [key !== null, key !== null],
        );

        for (const id of [0, 1, 2]) {
          await replace(id, feesRelease(3, { version: 2, parts: RENAMED }));
        }
        await site.until('the refusal', () => /was refused.*state\.total/.test(site.reports.join()));
        await client.pay();
        assert.deepEqual(await client.totals(), { count: 4, total: 302 });
      });
    });
  }
});
