import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { BID_LENGTH, decodeBidResult, encodeBid } from '../../../samples/basic-auction/auction-messages.ts';
import { BasicAuctionClusteredService } from '../../../samples/basic-auction/service.ts';
import { AtomicBuffer } from '../../../src/mod.ts';
import { type SimulateOptions, simulate } from '../../../src/simulation/mod.ts';
import { ForgetsField, Tally } from './tally.ts';

describe('simulate, for a clustered service', () => {
  it('raises no false alarm for the auction while leaders change', async () => {
    let terms = 0;
    let replies = 0;
    const onNewLeadershipTermEvent = ({ leadershipTermId }: { leadershipTermId: number }): void => {
      terms = Math.max(terms, leadershipTermId);
    };
    await simulate(() => Object.assign(new BasicAuctionClusteredService(), { onNewLeadershipTermEvent }), {
      seeds: 1,
      steps: 8,
      async workload(client, draw) {
        const bid = AtomicBuffer.allocate(BID_LENGTH);
        const price = BigInt(draw.between(1, 1000));
        encodeBid(bid, { correlationId: price, customerId: 1n, price });
        assert.equal(decodeBidResult(await client.request(bid), 0).correlationId, price);
        replies++;
      },
    });
    assert.ok(terms > 0 && replies > 12, `${terms} terms, ${replies} replies`);
  });

  it('shrinks a failure, and repeats it with the options that it prints', async () => {
    const options: SimulateOptions = {
      members: 1,
      clients: 1,
      steps: 3,
      faults: ['kill'],
      workload: (client, draw) => client.send(`add ${draw.between(1, 99)}`),
    };
    const message = await simulate(ForgetsField, options).then(
      () => '',
      (error: Error) => error.message,
    );
    assert.match(
      message,
      /^seed 1: state is missing.*client-1 sends 'add \d+'.*seeds: \[1\], clients: 1, steps: 2, faults: \[\] /s,
    );
    await assert.rejects(simulate(ForgetsField, { ...options, seeds: [1], steps: 2, faults: [] }), { message });
  });

  it('reaches distant timers, and lets a workload await the event loop', async () => {
    class FailsLater extends Tally {
      override onSessionMessage(): void {
        this.cluster.scheduleTimer(7n, this.cluster.time + 86_400_000n);
      }

      override onTimerEvent(): void {
        throw new Error('planted');
      }
    }
    const workload: SimulateOptions['workload'] = (client) => setImmediate().then(() => client.send('start'));
    await assert.rejects(
      simulate(FailsLater, { members: 1, clients: 1, steps: 1, faults: ['clock jump'], workload }),
      /timer 7: planted/,
    );
  });

  it('refuses options with which it would test nothing', async () => {
    const workload = (): void => {};
    await assert.rejects(simulate(Tally, { workload, seeds: [] }), /number of seeds must be an integer of at least 1/);
    await assert.rejects(simulate(Tally, { workload, faults: JSON.parse('["crash"]') }), /unknown fault 'crash'/);
  });
});
