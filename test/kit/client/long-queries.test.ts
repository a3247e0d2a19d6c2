import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type ClusterClient, SessionState } from '../../../src/cluster/client/mod.ts';
import { Calls, type Outcome, ServiceCaller } from '../../../src/kit/client/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { decode, encodeCall } from '../../../src/kit/encoding/mod.ts';
import type { Answers } from '../../../src/kit/host/machine/answers.ts';
import { decodeMessage } from '../../../src/kit/host/machine/client-messages.ts';
import { ServiceCore } from '../../../src/kit/host/machine/service-core.ts';
import { defineService } from '../../../src/kit/mod.ts';
import { sbeBuffer } from '../../../src/sbe/mod.ts';
import { SimulatedWorld } from '../../../src/simulation/mod.ts';

const MAX_IN_FLIGHT = 1024;
const MAX_LENGTH = 4096;

const counter = defineService({
  name: 'counter',
  state: () => ({ count: 0 }),
  commands: {
    add(state, number: number) {
      state.count += number;
      return state.count;
    },
  },
  queries: { report: ({ count }) => count },
}) as unknown as AnyService;

/** A client, and a service that answers the query `report` only when the test says so. */
class World {
  readonly calls = new Calls(MAX_IN_FLIGHT);
  readonly core = new ServiceCore(counter, counter.state(), (error) => assert.fail(error));
  /** What the program has heard of each call, in this order. */
  readonly heard: string[] = [];
  /** The sequence numbers of the queries that the service has received, each time. */
  readonly asked: number[] = [];
  readonly #clientId = 64;
  #sessionId = 1;
  #position = 64;

  constructor() {
    this.core.clients.open(this.#clientId, this.#sessionId, new Uint8Array(), 0);
    this.calls.onOpened(this.#clientId);
  }

  get applied(): number {
    return (this.core.state.raw as { count: number }).count;
  }

  report(name: string): void {
    this.#call(name, encodeCall('report', undefined), true);
  }

  add(name: string): void {
    this.#call(name, encodeCall('add', 1), false);
  }

  /** Sends all calls, and the answers of the service back. */
  exchange({ withResults = true } = {}): void {
    const answers: Answers = {
      sendResults: (clientId, firstSequence, outcomes) => {
        if (withResults) {
          const decoded = [...outcomes].map((outcome) => decode(outcome) as Outcome);
          this.calls.onResults(clientId, firstSequence, decoded);
        }
      },
      sendResumeFrom: (clientId, sequence) => this.calls.onResumeFrom(clientId, sequence),
      sendClientUnknown: () => assert.fail('the service knows the client'),
      query: ({ sequence }) => {
        this.asked.push(sequence);
        return false;
      },
    };
    for (let batch = this.calls.take(MAX_LENGTH); batch !== undefined; batch = this.calls.take(MAX_LENGTH)) {
      const sender = { id: this.#sessionId, encodedPrincipal: new Uint8Array() };
      const entry = { position: (this.#position += 64), nowMs: 0, isLeader: true };
      this.core.call({ ...batch, calls: batch.calls.map((call) => decode(call)) }, sender, entry, answers);
    }
  }

  /** The service answers a query. Returns whether the client takes this for progress. */
  answer(sequence: number, outcome: Outcome): boolean {
    return this.calls.onResults(this.#clientId, sequence, [outcome]);
  }

  reconnect(): void {
    this.#sessionId++;
    this.calls.rewind();
  }

  #call(name: string, bytes: Uint8Array, isQuery: boolean): void {
    this.calls.add({
      bytes,
      isQuery,
      resolve: (result) => this.heard.push(`${name}: ${result}`),
      reject: (error) => this.heard.push(`${name}: ${(error as { code: string }).code}`),
    });
  }
}

describe('A query that is answered after later calls', () => {
  it('holds up none of them, and the service keeps none of their results', () => {
    const world = new World();
    world.report('long');
    for (let i = 1; i <= 5000; i++) {
      world.add('add');
    }
    world.exchange();
    assert.equal(world.heard.length, 5000);
    assert.equal(world.applied, 5000);
    world.add('last');
    world.exchange();
    assert.equal([...world.core.clients][0]!.outcomes.size, 1);
    assert(world.calls.hasOpen);
    assert(world.answer(1, [0, 'done']));
    assert(!world.answer(1, [0, 'done']));
    assert.deepEqual(world.heard.slice(5000), ['last: 5001', 'long: done']);
    assert(!world.calls.hasOpen);
  });

  it('is sent again at once, because its result may have been lost, and then when the client asks for it', () => {
    const world = new World();
    world.report('long');
    world.add('add');
    world.exchange();
    assert.deepEqual(world.asked, [1, 1]);
    world.add('add');
    world.exchange();
    assert.deepEqual(world.asked, [1, 1]);
    world.calls.repeatOvertaken();
    world.exchange();
    assert.deepEqual(world.asked, [1, 1, 1]);
  });

  it('is sent again in the next session, with the same number, and repeats no command', () => {
    const world = new World();
    world.add('first');
    world.report('long');
    world.add('second');
    world.exchange();
    world.add('third');
    world.exchange({ withResults: false });
    world.asked.length = 0;
    world.reconnect();
    world.exchange();
    assert.deepEqual(world.asked, [2]);
    assert.deepEqual(world.heard, ['first: 1', 'second: 2', 'third: 3']);
    assert(world.answer(2, [0, 'done']));
    assert.equal(world.heard.at(-1), 'long: done');
    world.reconnect();
    world.exchange();
    assert.deepEqual(world.asked, [2]);
    assert.equal(world.applied, 3);
  });

  it('is sent again every five seconds, also while the client makes other calls', async () => {
    const world = new SimulatedWorld({ seed: 1 });
    const { platform } = world.host('client', { addresses: ['10.0.0.1'] }).process('client');
    const askedAtS: number[] = [];
    const session = {
      state: SessionState.CONNECTED,
      session: { isPaused: false, context: { loadShedding: true } },
      closed: new Promise(() => {}),
      on: () => () => {},
      async close() {},
      async send(bytes: Uint8Array) {
        const message = decodeMessage(sbeBuffer(bytes), 0, bytes.length);
        if (message?.kind === 'openClient') {
          const facts = {
            service: 'counter',
            version: 1,
            commands: ['add'],
            queries: ['report'],
            stampsQueries: true,
            acceptsReads: true,
            maxMessageLength: Infinity,
          } as const;
          caller.onOpened(message.correlationId, 7, facts);
        } else if (message?.kind === 'calls' && message.firstSequence === 1) {
          askedAtS.push(Math.floor(world.now / 1e9));
        } else if (message?.kind === 'calls') {
          caller.onResults(
            7,
            message.firstSequence,
            message.calls.map(() => [0]),
          );
        }
      },
    };
    const caller = new ServiceCaller({
      platform,
      maxInFlight: 16,
      maxMessageLength: 1024,
      giveUpAfterMs: Infinity,
      openSession: async () => session as unknown as ClusterClient,
    });
    await world.settleUntil(() => caller.names.length > 0, 1e9);
    const report = caller.call('report', undefined);
    await world.settleUntil(() => askedAtS.length > 0, 1e9);
    while (world.now < 12e9) {
      let isAnswered = false;
      void caller.call('add', 1).then(() => {
        isAnswered = true;
      });
      assert(await world.settleUntil(() => isAnswered, 1e9));
      await world.settleUntil(() => false, 1e8);
    }
    assert.deepEqual(askedAtS, [0, 0, 5, 10]);
    caller.onResults(7, 1, [[0, 'done', 1]]);
    assert.equal(await report, 'done');
  });

  it('can fail', () => {
    const world = new World();
    world.report('long');
    world.add('add');
    world.exchange();
    assert(world.answer(1, [2, ['QUERY_TIMEOUT', 'the query had no result']]));
    assert.deepEqual(world.heard, ['add: 1', 'long: QUERY_TIMEOUT']);
    assert(!world.calls.hasOpen);
  });

  it('is rejected once when the client is closed', () => {
    const world = new World();
    world.report('long');
    world.add('add');
    world.exchange();
    world.calls.rejectAll((wasSent) => ({ code: wasSent ? 'sent' : 'not sent' }));
    world.answer(1, [0, 'done']);
    assert.deepEqual(world.heard, ['add: 1', 'long: sent']);
  });

  it('counts as a call in flight', () => {
    const world = new World();
    for (let i = 1; i < MAX_IN_FLIGHT; i++) {
      world.report(`report ${i}`);
    }
    for (let i = 1; i <= 10; i++) {
      world.add('add');
    }
    world.exchange();
    assert.equal(world.applied, 10);
    world.report('one more');
    world.add('waits');
    world.exchange();
    assert.equal(world.applied, 10);
    world.answer(5, [0, 'done']);
    world.exchange();
    assert.deepEqual(world.heard.slice(10), ['report 5: done', 'waits: 11']);
  });
});
