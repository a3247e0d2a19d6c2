import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { handler, openApi } from '../../src/kit/http/mod.ts';
import { type Access, type CallError, defineService, type ServiceClient, topic, watch } from '../../src/kit/mod.ts';
import { mockCluster } from '../../src/kit/testing/mod.ts';
import { SimulatedService } from '../kit/simulated-service.ts';
import { issue, MEMBER } from './keys.ts';
import { SecuredCluster } from './secured-cluster.ts';
import { ADA, VISITOR } from './wallets.ts';

const FORBIDDEN = { code: 'FORBIDDEN_CALL', outcome: 'not applied' };

function accountsWith(access: Exclude<Access, 'user'>) {
  return defineService({
    name: 'accounts',
    state: () => ({ hash: 'none' }),
    topics: { hashes: topic<string>({ access }) },
    commands: {
      setHash: {
        access,
        handle(state, hash: string, ctx) {
          state.hash = hash;
          ctx.publish('hashes', hash);
          return hash;
        },
      },
    },
    queries: {
      login: { access, handle: (state) => state.hash },
      motto: { access: 'anyone', handle: () => 'welcome' },
    },
  });
}

const accounts = accountsWith('server');

type Settled = <T>(promise: Promise<T>) => Promise<T>;

/** Uses one client for the server's own calls and for `handler`, as a web server does. */
async function assertServedOnlyToServer(client: ServiceClient<typeof accounts>, settled: Settled): Promise<void> {
  assert.equal(await settled(client.setHash('secret', { idempotencyKey: 'k' })), 'secret');
  assert.equal(await settled(client.login()), 'secret');
  // The server's own subscriptions stay open, so that those of the gateway could be mistaken for them.
  const own = [watch(client).login(), client.follow('hashes', { after: 0 })[Symbol.asyncIterator]()];
  for (const subscription of own) {
    assert.equal((await settled(subscription.next())).value, 'secret');
  }
  const headers = { 'Content-Type': 'application/json', 'Idempotency-Key': 'k' };
  const post = (body: unknown): RequestInit => ({ method: 'POST', headers, body: JSON.stringify(body) });
  const requests: Array<[string, RequestInit]> = [
    ['login', post(null)],
    ['setHash', post('secret')],
    ['topics/hashes?after=0', {}],
    ['topics/*', post([{ type: 'watch', id: 1, name: 'login' }])],
  ];
  for (const authenticate of [undefined, () => undefined, () => ({ id: 'web' })]) {
    const handle = handler(client, { deadline: '1h', ...(authenticate && { authenticate }) });
    for (const [path, init] of requests) {
      const response = await settled(handle(new Request(`http://localhost/${path}`, init)));
      let text = '';
      const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
      while (!/secret|"code"/.test(text)) {
        text += (await settled(reader.read())).value ?? assert.fail(text);
      }
      await reader.cancel();
      assert.match(text, /FORBIDDEN_CALL.*no gateway serves it/, path);
    }
    await handle.drain();
  }
  await Promise.all(own.map((subscription) => subscription.return!()));
}

describe("the access rule 'server'", () => {
  it('admits the keys of gateways and operators, and only without a user', () => {
    const mock = mockCluster(accounts);
    for (const credential of [undefined, 'gateway:web', 'operator:eve']) {
      assert.equal(mock.login(undefined, { credential }), 'none');
      for (const caller of [ADA, VISITOR]) {
        assert.throws(() => mock.login(undefined, { credential, ...caller }), FORBIDDEN);
        assert.throws(() => mock.published('hashes', { credential, ...caller }), FORBIDDEN);
      }
    }
    for (const credential of ['client:web', 'worker:mail', 'a custom principal']) {
      assert.throws(() => mock.login(undefined, { credential }), FORBIDDEN);
    }
  });

  it("serves a server with a gateway's key, but not the gateway in that server", async () => {
    const site = new SecuredCluster(MEMBER, 1, {}, accounts);
    const client = await site.host(issue('gateway:web')).connect<typeof accounts>();
    await assertServedOnlyToServer(client, (promise) => site.settled(promise));
  });

  it('does the same without security', async () => {
    const site = new SimulatedService(accounts, { seed: 1, memberCount: 1 });
    await assertServedOnlyToServer(await site.connect<typeof accounts>(), (promise) => site.settled(promise));
  });

  it('keeps calls and topics out of the OpenAPI document', () => {
    const document = openApi(accounts);
    assert.deepEqual(Object.keys(document['paths'] as object), ['/motto']);
    assert.doesNotMatch(JSON.stringify(document), /login|setHash|hashes/);
  });
});

describe('the advice of a refused call', () => {
  interface Attempt {
    readonly access: Exclude<Access, 'user'>;
    readonly credential: string | undefined;
    readonly user: { id: string } | null | undefined;
  }

  const call = ({ access, ...options }: Attempt): string => mockCluster(accountsWith(access)).login(undefined, options);

  function following(advice: string, attempt: Attempt): Attempt {
    const [, name, role] = /credentials create (\S+) --role (\w+)/.exec(advice) ?? [];
    // A name has one role, and a cluster without security accepts no key.
    assert.notEqual(name ?? '', attempt.credential?.split(':')[1], advice);
    assert.equal(advice.includes('secure the cluster'), role !== undefined && attempt.credential === undefined, advice);
    return {
      access: advice.includes("use access: 'server'") ? 'server' : attempt.access,
      credential: role === undefined ? attempt.credential : `${role}:${name!.replace('<name>', 'new')}`,
      user: advice.includes('the option `user`') ? undefined : attempt.user,
    };
  }

  it('leads to a call that is admitted', () => {
    let refusals = 0;
    for (const access of ['server', 'client', 'client:web', 'operator'] as const) {
      for (const credential of [undefined, 'gateway:web', 'client:shop', 'operator:eve']) {
        for (const user of [undefined, null, ...(credential === 'client:shop' ? [] : [ADA.user])]) {
          const attempt = { access, credential, user };
          try {
            call(attempt);
          } catch (error) {
            refusals++;
            assert.equal(call(following((error as CallError).message, attempt)), 'none');
          }
        }
      }
    }
    assert.equal(refusals, 36);
  });
});
