import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { decode } from '../../../src/kit/encoding/mod.ts';
import { rejectionOf, resultOf, WHOLE_STATE } from '../../../src/kit/host/mod.ts';
import type { ServiceClient } from '../../../src/kit/mod.ts';
import { defineService, Rejection } from '../../../src/kit/mod.ts';
import { checkHistory, type Operation } from '../../../src/kit/testing/history.ts';
import { mockCluster, simulate } from '../../../src/kit/testing/mod.ts';
import { Reference, type ReferenceOptions } from '../../../src/kit/testing/reference.ts';
import { play, type Scenario } from '../../../src/kit/testing/simulated-run.ts';
import { SimulatedThread } from '../../../src/kit/testing/simulated-thread.ts';
import { disturb } from '../../../src/simulation/disturb.ts';

const counter = defineService({
  name: 'counter',
  state: () => ({ count: 0 }),
  commands: {
    add(state, amount: number) {
      if (amount === 0) throw new Rejection('NOTHING', { amount });
      return (state.count += amount);
    },
    later: (_state, ms: number, context) => context.after(ms, 'add', ms),
    plan(_state, _input: undefined, context) {
      context.every(30, 'add', 1, { key: 'often' });
      context.at(context.now + 30, 'add', 2);
      context.at(0, 'add', 3);
    },
    draw: (_state, _input: undefined, context) => context.random(),
  },
  queries: { count: ({ count }) => count, now: () => 'of the service' },
  timers: {
    add(state, amount: number, context) {
      assert(amount !== 13, 'bad luck');
      state.count += amount;
      context.publish('times', context.now);
    },
  },
});
const define = () => counter as unknown as AnyService;
type State = ReturnType<typeof counter.state>;

describe('the checks of a simulation', () => {
  const SENDER = { id: 1, encodedPrincipal: new Uint8Array() };

  /** Returns a reference with the clients 1 and 2. */
  function referenceOf(options: Partial<ReferenceOptions> = {}) {
    const reference = new Reference({ define, invariant: undefined, ...options });
    for (const position of [1, 2]) {
      reference.after(position, 0, { kind: 'openClient', correlationId: 0 }, SENDER);
    }
    const call = (position: number, clientId: number, firstSequence: number, ...calls: unknown[]) =>
      reference.after(position, 0, { kind: 'calls', clientId, firstSequence, acknowledged: 0, calls }, SENDER);
    return { reference, call };
  }

  const operation = (name: string, invokedNs: number, returnedNs: number, result: number): Operation => ({
    name,
    text: name,
    isQuery: name === 'count',
    invokedNs,
    returnedNs,
    outcome: resultOf(result),
  });
  const check =
    (reference: Reference, ...ofClients: Operation[][]) =>
    () =>
      checkHistory(
        ofClients.map((operations, index) => ({ clientId: index + 1, operations })),
        reference,
      );

  it('accept an old answer to a query only if that began before the command had returned', () => {
    const { reference, call } = referenceOf();
    call(10, 1, 1, ['count']);
    call(20, 2, 1, ['add', 5]);
    call(30, 1, 1, ['count']);
    const add = operation('add', 1, 4, 5);
    assert.doesNotThrow(check(reference, [operation('count', 4, 9, 0)], [add]));
    assert.doesNotThrow(check(reference, [operation('count', 5, 9, 5)], [add, { ...add, outcome: undefined }]));
    assert.throws(check(reference, [operation('count', 5, 9, 0)], [add]), /count, and got 0, but .* was 0 or 5\./);
    assert.throws(
      check(reference, [], [add, { ...add, outcome: rejectionOf('NO', 1) }]),
      /add, and got the rejection \['NO', 1\], but the call is not in the log/,
    );
  });

  it('place a repeated command where it was applied', () => {
    const { reference, call } = referenceOf();
    call(10, 1, 1, ['add', 1]);
    call(20, 2, 1, ['add', 1]);
    call(30, 1, 1, ['add', 1]);
    assert.throws(check(reference, [operation('add', 3, 4, 1)], [operation('add', 1, 2, 2)]), /add, and got 1/);
  });

  it('place the answers of a copy in their order, between the calls around its position', () => {
    const { reference, call } = referenceOf();
    call(10, 1, 1, ['add', 1]);
    call(20, 1, 2, ['add', 1]);
    for (const [sequence, position] of [
      [1, 10],
      [2, 19],
    ] as const) {
      const caller = { clientId: 2, principal: SENDER.encodedPrincipal };
      reference.answerLater(
        position,
        { name: 'count', input: undefined, caller, sequence },
        { position, nowMs: 0, isLeader: true },
      );
    }
    assert.doesNotThrow(
      check(
        reference,
        [operation('add', 1, 2, 1), operation('add', 7, 8, 2)],
        [operation('count', 3, 4, 1), operation('count', 5, 6, 1)],
      ),
    );
  });

  it('ask the invariant once after each command and timer, also within one message', () => {
    const seen: number[] = [];
    const { reference, call } = referenceOf({ invariant: (state) => seen.push((state as State).count) });
    const state = call(10, 1, 1, ['add', 1], ['count'], ['add', 2], ['later', 4]);
    reference.after(20, 4, { kind: 'timers' });
    assert.deepEqual(call(10, 1, 1), state);
    assert.equal((decode(reference.after(30, 4, { kind: 'check' }).bytes) as { hash: number }).hash, 0);
    assert.deepEqual(seen, [1, 3, 3, 7]);
    const cause = new Error('too many');
    assert.throws(() => referenceOf({ invariant: () => assert.fail(cause) }).call(10, 1, 1, ['add', 1]), {
      message: /after command add: too many/,
      cause,
    });
  });

  it('ask it only about the new version, starting with the migration of a switch or a restart', () => {
    const upgrading = () => {
      const { reference, call } = referenceOf({ next: () => ({ ...define(), version: 2 }), invariant: () => false });
      call(10, 1, 1, ['add', 1]);
      return reference;
    };
    const broken = /after the migration to version 2: it returns false/;
    assert.throws(() => upgrading().upgrade(15), broken);
    const reference = upgrading();
    reference.after(20, 0, { kind: 'prepareVersion', version: 2 });
    reference.after(30, 0, { kind: 'useVersion', version: 2, preparedAt: 5 });
    assert.throws(() => reference.after(40, 0, { kind: 'useVersion', version: 2, preparedAt: 20 }), broken);
  });
});

describe('the faults of a simulation', () => {
  it('pause a member, or cut its links to the other members or to everybody, until they end', () => {
    const effects = (['pause', 'separate', 'cut off'] as const).map((fault) => {
      const seen: string[] = [];
      const note =
        (what: string) =>
        (...hosts: string[][]) =>
          seen.push([what, ...hosts].join(' '));
      const members = ['a', 'b'].map((name) => ({ host: { name }, pause: note('pause'), resume: note('resume') }));
      const world = { hosts: new Set(['a', 'b', 'clients']), partition: note('partition'), heal: note('heal') };
      disturb(world as never, { members } as never, members[0] as never, fault)();
      return seen;
    });
    assert.deepEqual(effects, [
      ['pause', 'resume'],
      ['partition a b', 'heal'],
      ['partition a b,clients', 'heal'],
    ]);
  });

  it('delay the answers of a copy by up to 100 ms, of which only a snapshot has the state of its question', () => {
    let nowMs = 5;
    const draw = { between: (_min: number, max: number) => max };
    const thread = new SimulatedThread(
      draw as never,
      () => nowMs * 1e6,
      () => ({ answer: () => nowMs as never }),
    );
    const copy = thread.openCopy();
    for (const question of [WHOLE_STATE, {}, {}]) {
      copy.ask({ position: 0, question });
    }
    nowMs = 104;
    assert.deepEqual([copy.take(), thread.lackOfMemory(), thread.heap.share], [undefined, undefined, 0]);
    nowMs = 105;
    for (const answer of [5, 105]) {
      assert.deepEqual(
        [copy.take(), copy.take()],
        [{ kind: 'begins' }, { kind: 'answer', answer, elapsedMs: 100, errors: [] }],
      );
    }
    copy.close();
    assert.equal(copy.take(), undefined);
  });
});

describe('the story of a simulation', () => {
  type Client = ServiceClient<typeof counter>;

  async function storyOf(scenario: Partial<Scenario>) {
    const { failure, story } = await play({
      seed: 1,
      members: 1,
      clients: 1,
      steps: 1,
      faults: [],
      define,
      previous: undefined,
      invariant: undefined,
      workload: (client: Client) => client.count(),
      ...scenario,
    });
    assert(story.every(({ timeNs }, index) => timeNs >= (story[index - 1]?.timeNs ?? 0)));
    return { failure, lines: story.map(({ text }) => text) };
  }

  it('has each call and answer of each step, which a rejection ends', async () => {
    const workload = async (client: Client) => {
      await client.add(9, { signal: AbortSignal.abort() }).catch(() => {});
      await client.add(2);
      await client.add(0);
      assert.fail();
    };
    const { failure, lines } = await storyOf({ steps: 2, workload });
    const step = (count: number) => [
      'calls add(9)',
      'gets an error from add',
      'calls add(2)',
      `gets ${count} from add`,
      'calls add(0)',
      'gets the rejection NOTHING {amount: 0} from add',
    ];
    assert.deepEqual(
      [failure, lines.map((line) => line.replace(/(from add):.*/, '$1'))],
      [undefined, [2, 4].flatMap(step).map((text) => `client-1 ${text}`)],
    );
  });

  it('continues for a second after the last call, and with a client that was closed', async () => {
    const workload = async (client: Client) => {
      await client.later(900);
      await client[Symbol.asyncDispose]();
      await client.count();
    };
    const { failure } = await storyOf({ steps: 2, workload, invariant: ({ count }: State) => count < 1800 });
    assert.match(`${failure}`, /does not hold after timer add/);
  });

  for (const [fault, expected] of [
    ['reconnect', /^client-1 loses its session/],
    ['busy', /^the service of member 0, the leader, computes for \d+ ms/],
    ['restart', /^a snapshot was taken; member 0, the leader, is hit: kill; member 0 is back, and member 0 leads/],
  ] as const) {
    it(`has the fault '${fault}'`, async () => {
      const { failure, lines } = await storyOf({ faults: [fault] });
      assert.ifError(failure);
      assert.match(lines.filter((line) => !line.includes('count')).join('; '), expected);
    });
  }

  it('is that of a smaller run that fails as well, with its last 50 lines and the options that repeat it', async () => {
    const cause = new Error('a fault');
    const workload = (client: Client) => {
      for (let call = 1; call <= 51; call++) client.add(call).catch(() => {});
      throw cause;
    };
    const error: Error = await simulate(counter, { workload, members: 1, clients: 2, steps: 4 }).catch(
      (failure) => failure,
    );
    const lines = error.message.split('\n');
    assert.deepEqual(
      [lines.slice(0, 3), lines.slice(53), error.cause],
      [
        ['seed 1: a fault', '', '(1 lines before)'],
        ['', 'To repeat it: simulate(service, { ...options, seeds: [1], clients: 1, steps: 1, faults: [] })'],
        cause,
      ],
    );
    assert.match(lines[3]!, /client-1 calls add\(2\)$/);
  });
});

describe('the time of a mock cluster', () => {
  const START = Date.parse('2026-01-01T00:00:00Z');

  it('begins in 2026, and runs the timers in the order in which it lists them, without going back', () => {
    const mock = mockCluster(counter);
    mock.plan();
    const once = { timer: 'add', key: undefined, every: undefined };
    assert.deepEqual(mock.timers, [
      { ...once, payload: 3, at: 0 },
      { timer: 'add', payload: 1, key: 'often', at: START + 30, every: 30 },
      { ...once, payload: 2, at: START + 30 },
    ]);
    mock.advance(60);
    assert.deepEqual(
      mock.published('times'),
      [0, 30, 30, 60].map((ms) => START + ms),
    );
    assert.deepEqual([mock.now, mock.call('now')], [START + 60, 'of the service']);
  });

  it('stops at a timer that fails, and can pass the timeout of clients', () => {
    const mock = mockCluster({ ...counter, limits: { ...counter.limits, maxInFlight: 1 } });
    mock.later(13);
    assert.throws(() => mock.advance(20), /bad luck/);
    assert.equal(mock.now, START + 13);
    mock.advance('2d');
    assert.notEqual(mock.draw(), mock.draw());
  });
});
