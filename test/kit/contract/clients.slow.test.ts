import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CLIENTS, play } from './scene.ts';

for (const kind of CLIENTS) {
  describe(`the contract of ${kind}`, () => {
    it('applies a command once although its replies are lost', () =>
      play(1, 1, async ({ device, direct, sleep }) => {
        const ada = await device(kind);
        await ada.orders();
        ada.setFault('lost replies');
        const bought = ada.buy('tea');
        await sleep(1000);
        assert.deepEqual(await direct.orders(), ['ada: tea']);
        ada.setFault(undefined);
        assert.deepEqual([await bought, await ada.orders()], [1, ['ada: tea']]);
      }));

    it('applies a command for the user who made it, or not at all', () =>
      play(2, 1, async ({ device, direct, sleep }) => {
        const shared = await device(kind);
        for (const fault of [undefined, 'offline', 'lost replies'] as const) {
          shared.logIn('ada');
          const { length } = await shared.orders();
          shared.setFault(fault);
          const first = shared.buy('tea').catch((error) => assert.equal(error.code, 'UNAUTHENTICATED'));
          if (fault) await sleep(500);
          shared.logIn('bob');
          const second = shared.buy('cake');
          shared.setFault(undefined);
          const isApplied = (await first) !== undefined || fault === 'lost replies';
          await second;
          assert.deepEqual((await direct.orders()).slice(length).sort(), [
            ...(isApplied ? ['ada: tea'] : []),
            'bob: cake',
          ]);
        }
      }));

    it('ends a call at its signal and at giveUpAfter, and says whether it may have been applied', () =>
      play(3, 1, async ({ device, sleep }) => {
        const ada = await device(kind, { giveUpAfter: '3s' });
        await ada.orders();
        ada.setFault('lost replies');
        const stop = new AbortController();
        const [cancelled, late, startMs] = [ada.buy('tea', { signal: stop.signal }), ada.buy('cake'), Date.now()];
        await sleep(1000);
        stop.abort();
        await assert.rejects(cancelled, { code: 'CANCELLED', outcome: 'unknown' });
        await assert.rejects(ada.buy('jam', { signal: stop.signal }), { code: 'CANCELLED', outcome: 'not applied' });
        assert.equal(Math.round((Date.now() - startMs) / 1000), 1);
        await assert.rejects(late, { outcome: 'unknown' });
        // `connect` limits an outage, not a call: it counts from when it has noticed the silence, and adds a second for the reason.
        assert.equal(Math.round((Date.now() - (ada.lostAtMs() ?? startMs)) / 1000), kind === 'connect' ? 4 : 3);
      }));

    it('moves its cursor over the messages of other users, so that it resumes without a gap', () =>
      play(5, 1, async ({ device, direct, sleep }) => {
        const ada = await device(kind);
        const inbox = ada.follow();
        const first = inbox[Symbol.asyncIterator]().next();
        await sleep(200);
        for (let i = 0; i < 20; i++) {
          await direct.notify('bob');
        }
        await sleep(200);
        const resumed = ada.follow(inbox.cursor)[Symbol.asyncIterator]().next();
        ada.web.cut();
        await sleep(200);
        await direct.notify('ada');
        assert.deepEqual([(await first).value, (await resumed).value], ['ada', 'ada']);
      }));

    it('keeps a watch through outages, a failover and a deploy, and ends it when access is refused', () =>
      play(4, 3, async ({ device, deploy, failOver, sleep, shows, ends }) => {
        const ada = await device(kind, { giveUpAfter: '5s' });
        const [fee, me] = [ada.watch('fee'), ada.watch('me')];
        await shows(me, 'ada');
        for (const fault of [500, 521, 404, 200, 'offline'] as const) {
          ada.setFault(fault);
          await sleep(fault === 500 ? 300 : 4000);
        }
        await failOver();
        ada.setFault(undefined);
        await deploy(2);
        await shows(fee, 2);
        await shows(me, 'ada');
        await ada.ban();
        await ends(me, 'FORBIDDEN_CALL');
        assert.deepEqual(fee, { values: [1, 2] });
      }));
  });
}

// The concurrent calls of httpClient have no order.
for (const kind of ['connect', 'socketClient'] as const) {
  describe(`the order of ${kind}`, () => {
    it('shows a query the earlier commands and none of the later ones, although its reply is lost in a failover', () =>
      play(5, 3, async ({ device, failOver, sleep }) => {
        const ada = await device(kind);
        await ada.orders();
        ada.setFault('lost replies');
        const results = Promise.all([
          ada.buy('tea'),
          ada.orders().catch(({ code }) => code),
          ada.buy('cake'),
          ada.orders(),
        ]);
        await sleep(500);
        await failOver();
        ada.setFault(undefined);
        // `connect` holds a command back only briefly, and then fails the query that it has overtaken.
        assert.deepEqual(await results, [
          1,
          kind === 'connect' ? 'QUERY_FAILED' : ['ada: tea'],
          2,
          ['ada: tea', 'ada: cake'],
        ]);
      }));
  });
}
