import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { httpClient } from '../../../src/kit/remote/mod.ts';
import { LOGINS, type Orders, play } from './scene.ts';

for (const kind of ['httpClient', 'socketClient'] as const) {
  describe(`the login of ${kind}`, () => {
    it('fails a pending call when another user logs in, and moves its watches to that user', () =>
      play(1, 1, async ({ device, direct, sleep, shows }) => {
        for (const login of LOGINS) {
          const shared = await device(kind, { login });
          const me = shared.watch('me');
          await shows(me, 'ada');
          shared.setFault('offline');
          const refused = assert.rejects(shared.buy('tea'), { code: 'UNAUTHENTICATED', message: /user changed/ });
          await sleep(300);
          shared.logIn('bob');
          shared.setFault(undefined);
          await refused;
          await shows(me, 'bob');
          await shared.buy(login);
        }
        assert.deepEqual(
          await direct.orders(),
          LOGINS.map((login) => `bob: ${login}`),
        );
      }));

    it('sends a call with its own token if the gateway has never seen that, and shows the next user only their data', () =>
      play(2, 1, async ({ device, direct, sleep, shows }) => {
        const shared = await device(kind);
        shared.setFault('offline');
        const bought = shared.buy('tea');
        await sleep(300);
        shared.logIn('bob');
        const first = shared.watch('me');
        shared.setFault(undefined);
        await Promise.all([bought, shows(first, 'bob')]);
        shared.logIn('eve');
        const second = shared.watch('me');
        await Promise.all([shows(first, 'eve'), shows(second, 'eve')]);
        assert.deepEqual([await direct.orders(), first.values, second.values], [['ada: tea'], ['bob', 'eve'], ['eve']]);
      }));

    it('continues calls and watches when a token is renewed late', () =>
      play(3, 1, async ({ device, issuer, sleep, shows, direct }) => {
        issuer.lifetimeMs = 3000;
        for (const login of ['opaque token', 'JWT'] as const) {
          const ada = await device(kind, { login });
          const orders = ada.watch('orders');
          await sleep(3100);
          await ada.buy(login);
          await shows(orders, await direct.orders());
        }
      }));

    it('works with a token function that returns a new token each time', () =>
      play(4, 1, async ({ device, issue, sleep, shows, direct }) => {
        for (const login of ['opaque token', 'JWT'] as const) {
          const ada = await device(kind, { token: () => issue('ada', login).text });
          const orders = ada.watch('orders');
          ada.setFault(521);
          const bought = Promise.all(['a', 'b', 'c'].map((item) => ada.buy(item)));
          await sleep(300);
          ada.setFault(undefined);
          await bought;
          await shows(orders, await direct.orders());
          await sleep(1000);
          const { opened } = ada.web;
          await sleep(3000);
          assert.equal(ada.web.opened, opened);
        }
        assert.equal((await direct.orders()).length, 6);
      }));

    it('asks for one refresh of a refused token, and gives up if the next one is refused too', () =>
      play(5, 1, async ({ device, issue, issuer, sleep, ends }) => {
        let [text, refreshes] = [issue('ada', 'opaque token').text, 0];
        const ada = await device(kind, {
          async token(how) {
            if (how?.refresh) {
              await sleep(200);
              text = ++refreshes === 1 ? issue('ada', 'opaque token').text : 'revoked';
            }
            return text;
          },
        });
        const me = ada.watch('me');
        await ada.orders();
        issuer.sessions.clear();
        ada.web.cut();
        await Promise.all(['a', 'b', 'c'].map((item) => ada.buy(item)));
        assert.deepEqual([refreshes, me.end], [1, undefined]);
        await sleep(1000);
        issuer.sessions.clear();
        ada.web.cut();
        await ends(me, 'UNAUTHENTICATED');
        await assert.rejects(ada.buy('d'), {
          code: 'UNAUTHENTICATED',
          outcome: 'not applied',
          message: 'unknown token',
        });
      }));

    it('replaces a first JWT that has expired, only by one of the same user', () =>
      play(14, 1, async ({ device, issue, direct }) => {
        const stale = `header.${Buffer.from('{"sub":"ada","nonce":1}').toString('base64url')}.signature`;
        for (const user of ['ada', 'bob']) {
          let text = stale;
          const shared = await device(kind, { token: (how) => (text = how?.refresh ? issue(user, 'JWT').text : text) });
          await Promise.allSettled([shared.buy('tea'), shared.buy('tea')]);
        }
        assert.deepEqual(await direct.orders(), ['ada: tea', 'ada: tea']);
      }));

    it('keeps its watches when the tokens of several queued calls have expired', () =>
      play(15, 1, async ({ device, issue, issuer, sleep, shows }) => {
        issuer.lifetimeMs = -10_000;
        const ada = await device(kind, { token: () => issue('ada', 'JWT').text });
        ada.setFault('offline');
        const [stop, me] = [new AbortController(), ada.watch('me')];
        const cancelled = assert.rejects(ada.buy('tea', { signal: stop.signal }), { code: 'CANCELLED' });
        const bought = ada.buy('cake');
        await sleep(30);
        issuer.lifetimeMs = 60_000;
        issuer.onAuthenticate = () => stop.abort();
        ada.setFault(undefined);
        await Promise.all([cancelled, bought, shows(me, 'ada')]);
      }));

    it('reports at once a token that expired long ago and is never renewed', () =>
      play(6, 1, async ({ device, issue, issuer }) => {
        issuer.lifetimeMs = -10_000;
        const { text } = issue('ada', 'JWT');
        const ada = await device(kind, { token: () => text });
        await assert.rejects(ada.buy('tea'), { code: 'UNAUTHENTICATED', message: /expired/ });
        assert.equal(ada.web.opened, 2);
      }));

    it('ends calls while the token function hangs, and recovers afterwards', () =>
      play(7, 1, async ({ device, issue, shows }) => {
        let answer: string | Promise<string> = new Promise(() => {});
        const ada = await device(kind, { token: () => answer, giveUpAfter: '1s' });
        const me = ada.watch('me');
        const stop = new AbortController();
        const cancelled = ada.buy('tea', { signal: stop.signal });
        stop.abort();
        await assert.rejects(cancelled, { code: 'CANCELLED', outcome: 'not applied' });
        await assert.rejects(ada.buy('tea'), {
          outcome: 'not applied',
          message: /token has not returned within 1000 ms/,
        });
        answer = issue('ada', 'JWT').text;
        assert.equal(await ada.buy('tea'), 1);
        await shows(me, 'ada');
      }));

    it('repeats a failing token function for a first call only while nobody else can have logged in', () =>
      play(10, 1, async ({ device, issue, sleep, direct }) => {
        for (const wasVisitor of [false, true]) {
          for (const [user, failingMs] of [
            ['ada', 300],
            ['bob', 1500],
          ] as const) {
            let token = (): string | undefined => undefined;
            const shared = await device(kind, { token: () => token() });
            if (wasVisitor) await shared.orders();
            token = () => assert.fail('no network');
            const bought = shared.buy('tea');
            const ended =
              user === 'ada' ? bought : assert.rejects(bought, { message: /no network/, outcome: 'not applied' });
            await sleep(failingMs);
            token = () => issue(user, 'JWT').text;
            await ended;
          }
        }
        assert.deepEqual(await direct.orders(), ['ada: tea', 'ada: tea']);
      }));

    it('takes the promise of a token, and names the type of any other value', () =>
      play(11, 1, async ({ device, issue }) => {
        const token = issue('ada', 'JWT');
        assert.equal(await (await device(kind, { token: Promise.resolve(token.text) as never })).buy('tea'), 1);
        await assert.rejects(
          (await device(kind, { token: token as never })).buy('tea'),
          /must be a string.* type object/,
        );
      }));

    it('keeps its watches while a hook of the gateway fails', (test) =>
      play(8, 1, async ({ device, issuer, sleep, shows }) => {
        test.mock.method(console, 'error', () => {});
        const ada = await device(kind);
        Object.assign(issuer, { isDown: true, brokenName: 'fee' });
        const [me, fee] = [ada.watch('me'), ada.watch('fee')];
        await sleep(1000);
        issuer.isDown = false;
        await shows(me, 'ada');
        assert.deepEqual(fee, { values: [] });
        issuer.brokenName = '';
        await shows(fee, 1);
      }));
  });
}

describe('the first call of httpClient with a cookie', () => {
  it('works behind a wrapper that throws at error statuses, and for guests with a new id for each request', () =>
    play(12, 1, async ({ device, direct }) => {
      const { web } = await device('httpClient', { login: 'cookie' });
      let cookie = () => 'ada';
      const client = httpClient<Orders>('http://localhost', {
        async fetch(url, init) {
          web.cookie = cookie();
          const response = await web.fetch(url, init);
          return response.ok ? response : assert.fail(`status ${response.status}`);
        },
      });
      await client.buy('tea');
      cookie = () => 'bob';
      await client.buy('cake');
      cookie = () => `guest ${web.opened}`;
      await client.buy('jam');
      assert.match((await direct.orders()).join(), /^ada: tea,bob: cake,guest \d+: jam$/);
    }));

  it('is not applied for a user who logs in between its two requests', () =>
    play(13, 1, async ({ device, direct }) => {
      const shared = await device('httpClient', { login: 'cookie' });
      const bought = shared.buy('tea');
      shared.logIn('bob');
      await assert.rejects(bought, { message: /user changed/, outcome: 'not applied' });
      assert.deepEqual(await direct.orders(), []);
    }));

  it('is applied once, although its reply is lost and the cookie changes', () =>
    play(9, 1, async ({ device, direct, sleep }) => {
      const shared = await device('httpClient', { login: 'cookie' });
      shared.setFault('lost replies');
      const bought = shared.buy('tea');
      await sleep(500);
      shared.logIn('bob');
      shared.setFault(undefined);
      await bought;
      assert.equal((await direct.orders()).length, 1);
    }));
});
