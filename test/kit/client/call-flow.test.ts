import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Ending, LoadModel, ModelClient, type Request } from './load-model.ts';

const TINY: Request = { name: 'tiny', costMs: 0.002 };

const only = (how: Ending['how'], endings: Ending[]): Ending[] => endings.filter((each) => each.how === how);
const longestMs = (endings: Ending[]): number => Math.max(...endings.map(({ tookMs }) => tookMs));

function within(value: number, least: number, most: number): void {
  assert.ok(value >= least && value <= most, `${value} is not between ${least} and ${most}`);
}

function connected(count = 1, roundTripMs = 1): [LoadModel, ModelClient, ...ModelClient[]] {
  const model = new LoadModel(roundTripMs);
  const [first, ...others] = Array.from({ length: count }, () => new ModelClient(model));
  model.run(roundTripMs + 1);
  return [model, first!, ...others];
}

/** Returns a function that makes the calls of one millisecond, each from a random client. */
function offering(clients: ModelClient[], perMs: number, request: Request): () => void {
  let due = 0;
  let random = 1;
  return () => {
    for (due += perMs; due >= 1; due--) {
      random = (random * 48271) % 0x7fffffff;
      clients[random % clients.length]!.call(request);
    }
  };
}

describe('the window of a client', () => {
  it('keeps the service busy with 100 ms of work, in messages of 10 ms', () => {
    const [model, client] = connected();
    client.loop(1000, () => ({ costMs: 3 }));
    model.run(1000);
    model.longestMessageMs = 0;
    within(model.run(3000).length, 990, 1010);
    within(model.backlogMs, 70, 120);
    within(model.longestMessageMs, 3, 10);
  });

  it('opens fully for tiny calls at 60 ms, and stays open between bursts', () => {
    const [model, client] = connected(1, 60);
    const burstMs = (count: number): number => {
      offering([client], count, TINY)();
      return longestMs(model.run(1000));
    };
    within(burstMs(1000), 60, 185);
    burstMs(1);
    within(burstMs(1000), 60, 65);
  });

  it('opens again when the round trip has become much longer', () => {
    const [model, client] = connected();
    model.roundTripMs = 200;
    client.loop(500, () => TINY);
    model.run(6000);
    within(model.run(2000).length, 4500, 5000);
  });

  it('stays open if the usual round trip is far longer than the shortest', () => {
    const [model, client] = connected();
    const stall = (): void => {
      model.roundTripMs = 50 + ((Math.floor(model.nowMs / 50) * 137) % 300);
    };
    client.loop(1000, () => ({ costMs: 5 }));
    model.run(3000, stall);
    within(model.run(5000, stall).length, 800, 1100);
  });

  it('does not trust a handler because another one was cheap', () => {
    const [model, client] = connected();
    offering([client], 3000, TINY)();
    model.run(100);
    client.loop(1000, () => ({ costMs: 3 }));
    model.run(1000, () => assert.ok(model.backlogMs < 250, `${model.backlogMs}`));
  });

  it('closes when the same handler becomes expensive', () => {
    const [model, client] = connected();
    client.loop(1000, () => ({ costMs: model.nowMs < 20 ? 0.002 : 1 }));
    model.run(1500);
    within(model.backlogMs, 70, 400);
    model.run(3500);
    within(model.backlogMs, 70, 120);
  });

  it('bounds the backlog although 50 clients have measured their round trip under load', () => {
    const model = new LoadModel();
    for (let i = 0; i < 50; i++) {
      new ModelClient(model).loop(200, () => ({ costMs: 1 }));
      model.run(100);
    }
    model.run(20_000);
    within(model.backlogMs, 50, 600);
  });

  it('lets a command pass slow queries', () => {
    const [model, client] = connected();
    const slow: Request = { name: 'report', costMs: 0, slowMs: 2000 };
    client.call(slow);
    model.run(3000);
    offering([client], 200, slow)();
    client.call(TINY);
    within(longestMs(model.run(1000)), 0, 20);
  });
});

describe('an overloaded client', () => {
  for (const limit of ['timeoutMs', 'deadlineMs']) {
    for (const [count, load] of [
      [4, 2],
      [4, 5],
      [50, 2],
      [50, 5],
    ] as const) {
      it(`is answered in time with ${limit}, as one of ${count} at ${load} times the capacity, and recovers`, () => {
        const [model, ...clients] = connected(count);
        const request: Request = { costMs: 2, [limit]: 1000 };
        const overload = offering(clients, load / 2, request);
        // The first timeouts are the price of finding out.
        within(only('answered', model.run(5000, overload)).length / 2500, 0.85, 1.01);
        within(only('answered', model.run(5000, overload)).length / 2500, 0.95, 1.01);
        const calm = offering(clients, 0.25, request);
        model.run(2000, calm);
        const later = model.run(1000, calm);
        assert.deepEqual(only('answered', later), later);
        within(longestMs(later), 0, 20);
      });
    }
  }

  it('refuses most calls with a deadline at once', () => {
    const [model, client] = connected();
    const offer = offering([client], 1, { costMs: 5, deadlineMs: 1000 });
    model.run(5000, offer);
    const endings = model.run(1000, offer);
    within(only('refused', endings).filter(({ tookMs }) => tookMs === 0).length, 600, 850);
    assert.deepEqual(only('timed out', endings), []);
  });

  it('never sheds calls without a signal, or with a generous deadline', () => {
    const [model, client] = connected();
    const endings = model.run(6000, () => {
      client.call({ costMs: 5, ...([{}, { deadlineMs: 60_000 }][model.nowMs % 100] ?? { timeoutMs: 1000 }) });
    });
    within(only('refused', endings).length, 2000, 5000);
    assert.ok(only('refused', endings).every(({ request }) => request.timeoutMs === 1000));
  });

  it('completes a burst with generous signals in order, soon after an overload and beside an impatient caller', () => {
    const [model, client] = connected();
    model.run(3000, offering([client], 1, { costMs: 5, timeoutMs: 1000 }));
    model.run(2000);
    const burst = Array.from({ length: 2000 }, (_, id) => ({ id, costMs: 5, timeoutMs: 60_000 }));
    const unsent = [...burst];
    const impatient = offering([client], 0.05, { costMs: 5, timeoutMs: 500 });
    const endings = model.run(12_000, () => {
      impatient();
      if (model.nowMs % 4 === 0 && unsent.length > 0) {
        client.call(unsent.shift()!);
      }
    });
    assert.deepEqual(
      only('answered', endings)
        .map(({ request }) => request)
        .filter((each) => 'id' in each),
      burst,
    );
  });

  it('does not take the cancellation of a job for timeouts', () => {
    const [model, client] = connected();
    offering([client], 500, { costMs: 5, timeoutMs: 1000 })();
    offering([client], 500, { costMs: 5, timeoutMs: 60_000 })();
    assert.deepEqual(only('refused', model.run(5000)), []);
  });

  it('does not take a failover for overload', () => {
    const [model, client] = connected();
    const offer = offering([client], 0.15, { costMs: 5, timeoutMs: 1000 });
    model.run(1000, offer);
    model.serve(3000, () => {});
    model.run(1000, offer);
    client.flow.onInterruption(model.nowMs * 1e6);
    offering([client], 20, { costMs: 5, timeoutMs: 60_000 })();
    assert.deepEqual(only('refused', model.run(2900, offer)), []);
  });
});
