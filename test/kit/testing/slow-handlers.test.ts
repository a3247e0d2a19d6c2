import { it } from 'node:test';
import { defineService } from '../../../src/kit/mod.ts';
import { simulate } from '../../../src/kit/testing/mod.ts';

it('In simulated clusters, slow queries see all earlier commands, and a leader whose service is busy stays', async () => {
  const bank = defineService({
    name: 'bank',
    state: () => ({ accounts: new Map<string, number>() }),
    commands: {
      deposit({ accounts }, { to, amount }: { to: string; amount: number }) {
        const balance = (accounts.get(to) ?? 0) + amount;
        accounts.set(to, balance);
        return balance;
      },
    },
    queries: {
      balance: ({ accounts }, of: string) => accounts.get(of) ?? 0,
      time: (_state, _input: undefined, { now }) => now,
    },
  });
  await simulate(bank, {
    seeds: 2,
    faults: ['busy', 'slow queries', 'kill', 'reconnect'],
    workload: async (client, draw) => {
      const account = draw.pick(['ada', 'bob']);
      if (draw.chance(0.4)) {
        await client.deposit({ to: account, amount: draw.between(1, 9) });
      } else {
        await (draw.chance(0.8) ? client.balance(account) : client.time());
      }
    },
  });
});
