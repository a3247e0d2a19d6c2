import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AnyService } from '../../src/kit/definition/mod.ts';
import { watch } from '../../src/kit/definition/mod.ts';
import { subscriptionName } from '../../src/kit/encoding/mod.ts';
import { defineService, topic } from '../../src/kit/mod.ts';
import { simulate } from '../../src/kit/testing/mod.ts';
import { UpgradedCluster } from '../kit/upgrade/upgraded-cluster.ts';
import { issue, MEMBER } from './keys.ts';
import { SecuredCluster } from './secured-cluster.ts';
import { ADA, BOB, VISITOR, wallets } from './wallets.ts';

async function take<T>(count: number, messages: AsyncIterable<T>): Promise<T[]> {
  const taken: T[] = [];
  for await (const message of messages) {
    if (taken.push(message) === count) {
      break;
    }
  }
  return taken;
}

describe('end users in a secured cluster', () => {
  it('lets only gateways speak for users', async () => {
    const site = new SecuredCluster(MEMBER, 1, {}, wallets);
    const gateway = await site.host(issue('gateway:web')).connect<typeof wallets>();
    const client = await site.host(issue('client:shop')).connect<typeof wallets>();
    const refusal = { code: 'FORBIDDEN_CALL', message: /may not speak for users.*--role gateway/ };
    assert.equal(await site.settled(gateway.deposit(5, ADA)), 5);
    await assert.rejects(site.settled(client.deposit(5, ADA)), refusal);
    await assert.rejects(site.settled(client.balance('ada', ADA)), refusal);
    await assert.rejects(site.settled(take(1, client.follow('deposits', { ...ADA, after: 0 }))), refusal);
    assert.deepEqual(await site.settled(take(1, client.follow('audit', { after: 0 }))), ['ada']);
    await assert.rejects(site.settled(gateway.settle()), { code: 'FORBIDDEN_CALL' });
    assert.deepEqual(
      site.errors.filter((error) => error.includes('wallets')),
      [],
    );
  });

  it('refuses subscriptions without access, and goes on serving others', async () => {
    const site = new SecuredCluster(MEMBER, 1, {}, wallets);
    const gateway = await site.host(issue('gateway:web')).connect<typeof wallets & AnyService>();
    const first = (name: string, options: object) => site.settled(take(1, gateway.follow(name, options)));
    await assert.rejects(first('deposits', VISITOR), { code: 'UNAUTHENTICATED' });
    for (const name of ['audit', 'forgotten', 'undeclared', subscriptionName('deposits', ADA.user)]) {
      await assert.rejects(first(name, BOB), { code: 'FORBIDDEN_CALL' });
    }
    const broken = assert.rejects(take(1, gateway.follow('broken', ADA)), { code: 'HANDLER_FAILED' });
    await site.settled(Promise.all([broken, gateway.deposit(1, ADA)]));
    assert.deepEqual(await first('news', { ...VISITOR, after: 0 }), ['ada']);
  });

  it('sends each user only their own messages, through a failover', async () => {
    const site = new SecuredCluster(MEMBER, 3, {}, wallets);
    const gateway = await site.host(issue('gateway:web')).connect<typeof wallets>();
    const ofAda = take(2, gateway.follow('deposits', ADA));
    const ofBob = take(60, gateway.follow('deposits', BOB));
    // More messages than the history holds. Those of others must not become a gap.
    const crowd = async () => {
      for (let i = 0; i < 30; i++) {
        await gateway.deposit(1, BOB);
      }
    };
    await site.settled(crowd());
    await site.settled(gateway.deposit(5, { ...ADA, idempotencyKey: 'k' }));
    await site.settled(crowd());
    site.cluster.leader!.kill();
    assert.equal(await site.settled(gateway.deposit(5, { ...ADA, idempotencyKey: 'k' })), 5);
    await site.settled(gateway.deposit(2, ADA));
    assert.deepEqual(
      await site.settled(ofAda),
      [5, 7].map((balance) => ({ owner: 'ada', balance })),
    );
    assert.deepEqual(
      await site.settled(ofBob),
      Array.from({ length: 60 }, (_, i) => ({ owner: 'bob', balance: i + 1 })),
    );
  });

  it('keeps the live queries of users apart', async () => {
    const site = new SecuredCluster(MEMBER, 1, {}, wallets);
    const live = watch(await site.host(issue('gateway:web')).connect<typeof wallets>());
    const watches = [ADA, BOB, VISITOR].map((options) => live.me(undefined, options));
    const results = await site.settled(Promise.all(watches.map((each) => each.next())));
    assert.deepEqual(
      results.map(({ value }) => value?.id),
      ['ada', 'bob', undefined],
    );
    assert.equal((await site.settled(live.balance('ada', ADA).next())).value, 0);
    await assert.rejects(site.settled(live.balance('ada', BOB).next()), { code: 'FORBIDDEN_CALL' });
  });
});

describe('end users', () => {
  it('get the rules of a new version on their open subscriptions', async () => {
    const first = defineService({
      name: 'mail',
      state: () => ({}),
      commands: { send: (_state, to: string, ctx) => ctx.publish('mail', to) },
    });
    const second = defineService({
      name: 'mail',
      version: 2,
      previous: first,
      state: () => ({}),
      topics: { mail: topic<string>({ access: 'user', when: (_state, to, ctx) => to === ctx.user?.id }) },
      commands: { send: { access: 'client', handle: first.commands.send } },
    });
    const cluster = new UpgradedCluster(first);
    const client = await cluster.simulated.connect<typeof first>();
    const ofAda = take(2, client.follow('mail', ADA));
    const ofVisitor = assert.rejects(take(2, client.follow('mail', VISITOR)), { code: 'UNAUTHENTICATED' });
    await cluster.simulated.settled(client.send('all'));
    await cluster.replace(second);
    await cluster.untilVersion(2);
    await cluster.simulated.settled(Promise.all([client.send('bob'), client.send('ada'), ofVisitor]));
    assert.deepEqual(await cluster.simulated.settled(ofAda), ['all', 'ada']);
  });

  it('are subject to the rules in a simulation with slow queries', () =>
    simulate(wallets, {
      seeds: 1,
      steps: 6,
      faults: ['slow queries'],
      async workload(client, draw) {
        const as = draw.pick([ADA, BOB]);
        const balance = await client.deposit(1, as);
        assert((await client.balance(as.user.id, as)) >= balance);
        await assert.rejects(client.balance('root', as), { code: 'FORBIDDEN_CALL' });
        await client.ban({ owner: 'ada' }, as);
      },
      invariant: ({ banned }) => banned.size === 0,
    }));
});
