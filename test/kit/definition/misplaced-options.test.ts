import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { handler } from '../../../src/kit/http/mod.ts';
import { defineService, type ServiceClient, watch } from '../../../src/kit/mod.ts';
import { httpClient } from '../../../src/kit/remote/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';
import { SimulatedMediaDriver } from '../../../src/simulation/mod.ts';
import { SimulatedService } from '../simulated-service.ts';

const bonus = defineService({
  name: 'bonus',
  state: () => ({ paid: 0 }),
  commands: {
    claim: (_state, _, ctx) => ctx.now,
    redeem: (_state, _: unknown, ctx) => ctx.now,
    renew: (_state, _, ctx) => ctx.now,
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
  void [client.echo({ user, amount: 5 }), client.echo({ user }, {}), client.invite({ user })];
  void [client.claim(undefined, { idempotencyKey: 'a' }), [1, 2].map(mockCluster(bonus).echo)];
  const input: Parameters<typeof client.echo>[0] = anything;
  void input.isStillAny;

  const options = { user, signal: AbortSignal.timeout(1) };
  // @ts-expect-error the options are in the place of the input
  void client.claim(options);
  // @ts-expect-error the same
  void client.claim({ deadline: '500ms' });
}

describe('Options in the place of an input', () => {
  it('are named in one warning by each kind of client', async (t) => {
    const warn = t.mock.method(console, 'warn', () => {});
    t.mock.method(console, 'log', warn);
    const service = new SimulatedService(bonus, { seed: 1, memberCount: 1 });
    const { host, aeronDirectoryName } = SimulatedMediaDriver.launch(
      service.world.host('own', { addresses: ['10.0.2.1'] }),
    );
    const { platform } = host.process('client');
    t.mock.method(platform.environment, 'warn', warn);
    const client = await service.connect<typeof bonus>({ platform, aeronDirectoryName });
    const handle = handler(client);
    const fetch = (url: string | URL | Request, init?: RequestInit) => handle(new Request(url, init));
    const remote = httpClient<typeof bonus>('http://localhost', { fetch });
    const mock = mockCluster(bonus);
    for (let attempt = 0; attempt < 2; attempt++) {
      // @ts-expect-error the compiler refuses them too
      await service.settled(client.claim({ idempotencyKey: 'a' }));
    }
    // @ts-expect-error the same
    mock.redeem({ user: { id: 'ada' }, idempotencyKey: 'a' });
    // @ts-expect-error the same
    watch(mock).mine({ user: null });
    // @ts-expect-error the same
    await service.settled(remote.renew({ deadline: '1s' }));
    assert.deepEqual(
      warn.mock.calls.map(({ arguments: [text] }) => /Write (.*)\. If/.exec(text)?.[1]),
      [
        'claim(undefined, { idempotencyKey })',
        'redeem(undefined, { user, idempotencyKey })',
        'mine(undefined, { user })',
        'renew(undefined, { deadline })',
      ],
    );
  });

  it('are not suspected in a real input', (t) => {
    const warn = t.mock.method(console, 'log', () => {});
    const mock = mockCluster(bonus);
    const user = { id: 'ada' };
    for (const input of [{}, { user: 'ada' }, { deadline: 17 }, { user, amount: 5 }] as unknown[]) {
      assert.deepEqual(mock.echo(input), input);
    }
    assert.deepEqual(mock.echo({ user }, {}), { user });
    assert.equal(warn.mock.callCount(), 0);
  });
});
