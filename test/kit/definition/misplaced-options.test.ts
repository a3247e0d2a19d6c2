import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { handler } from '../../../src/kit/http/mod.ts';
import { defineService, type ServiceClient, watch } from '../../../src/kit/mod.ts';
import { httpClient } from '../../../src/kit/remote/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';
import { SimulatedService } from '../simulated-service.ts';

const bonus = defineService({
  name: 'bonus',
  state: () => ({ paid: 0 }),
  commands: {
    claim: (_state, _, ctx) => ctx.now,
    pay: (state, _: unknown) => ++state.paid,
    echo: (_state, input) => input,
    invite: (_state, input: { user: { id: string } }) => input.user.id,
  },
  queries: { mine: (state, _, ctx) => (ctx.user ? state.paid : 0) },
});

/** Only has to compile. */
export function realInputs<Value, Row extends { id: string }>(
  client: ServiceClient<typeof bonus>,
  [value, row, anything, parsed]: [Value, Row, unknown, ReturnType<typeof JSON.parse>],
  [record, either]: [Record<string, string>, string | { amount: number } | undefined],
): void {
  const user = { id: 'ada' };
  void [client.echo(), client.echo(1), client.echo('a'), client.echo(null), client.echo([user]), client.echo({})];
  void [client.echo(value), client.echo(row), client.echo(anything), client.echo(parsed), client.echo({ value })];
  void [client.echo(record), client.echo(either), client.echo(new Map()), client.echo(new Date())];
  void [client.echo({ user: 'ada' }), client.echo({ deadline: 17 }), client.echo({ deadline: '2026-05-01' })];
  void [client.echo({ user, amount: 5 }), client.echo({ user }, {}), client.invite({ user }, {})];
  void [client.claim(undefined, { idempotencyKey: 'a' }), [1, 2].map(mockCluster(bonus).echo)];
  const input: Parameters<typeof client.echo>[0] = anything;
  void input.isStillAny;

  const options = { user, signal: AbortSignal.timeout(1) };
  // @ts-expect-error the options are in the place of the input
  void client.claim(options);
  // @ts-expect-error the same
  void client.claim({ deadline: '500ms' });
}

describe('Options that would have no effect', () => {
  it('fail in each kind of client before anything is sent, and the advice works', async () => {
    const service = new SimulatedService(bonus, { seed: 1, memberCount: 1 });
    const client = await service.connect<typeof bonus>();
    const handle = handler(client);
    const fetch = (url: string | URL | Request, init?: RequestInit) => handle(new Request(url, init));
    const remote = httpClient<typeof bonus>('http://localhost', { fetch });
    const mock = mockCluster(bonus);
    const key = { idempotencyKey: 'a' };
    const misplaced = { code: 'CONFIGURATION', message: /Write pay\(undefined, { idempotencyKey }\)/ };
    const unknown = { code: 'CONFIGURATION', message: /unknown option 'idempotency_key'.* idempotencyKey/ };
    for (const each of [client, remote]) {
      await assert.rejects(each.pay(key as never), misplaced);
      await assert.rejects(each.pay(1, { idempotency_key: 'a' } as never), unknown);
    }
    assert.throws(() => mock.pay(key as never), misplaced);
    assert.throws(() => mock.pay(1, { idempotency_key: 'a' } as never), unknown);
    for (const each of [client, remote, mock] as Array<typeof client>) {
      // @ts-expect-error the compiler refuses them too
      assert.throws(() => watch(each).mine({ user: null }), /Write mine\(undefined, { user }\)/);
      assert.throws(() => watch(each).mine(1, { usr: null } as never), /unknown option 'usr'/);
    }
    for (let attempt = 0; attempt < 2; attempt++) {
      assert.deepEqual([await service.settled(client.pay(undefined, key)), mock.pay(undefined, key)], [1, 1]);
    }
  });

  it('do not include those that a gateway passes to a wrapped client', async () => {
    const client = await new SimulatedService(bonus, { seed: 1, memberCount: 1 }).connect<typeof bonus>();
    const mock = mockCluster(bonus);
    const handle = handler({
      ...client,
      pay: async (input: unknown, how?: object) => mock.pay(input as 1, how),
    } as typeof client);
    const fetch = (url: string | URL | Request, init?: RequestInit) => handle(new Request(url, init));
    assert.equal(await httpClient<typeof bonus>('http://localhost', { fetch }).pay(1), 1);
  });

  it('are not suspected in a real input, or in the index that `map` passes', () => {
    const mock = mockCluster(bonus);
    const user = { id: 'ada' };
    for (const input of [{}, { user: 'ada' }, { deadline: 17 }, { user, amount: 5 }] as unknown[]) {
      assert.deepEqual(mock.echo(input), input);
    }
    assert.deepEqual(mock.echo({ user }, {}), { user });
    assert.deepEqual([1, 2].map(mock.echo), [1, 2]);
  });
});
