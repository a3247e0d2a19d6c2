import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { Calls } from '../../../src/kit/client/mod.ts';
import { CallError } from '../../../src/kit/definition/mod.ts';
import type { CallBatch } from '../../../src/kit/encoding/mod.ts';
import { decode, encode } from '../../../src/kit/encoding/mod.ts';
import { ModelService, type ToClient } from './model-service.ts';

const MAX_IN_FLIGHT = 5;
const MAX_LENGTH = 8;

type Settled = 'result' | 'rejection' | 'not applied' | 'unknown';

/** A client and the service, and the messages between them. */
class World {
  readonly applied: number[] = [];
  readonly queries = new Set<number>();
  readonly service = new ModelService(
    (bytes) => {
      const number = decode(bytes) as number;
      if (!this.queries.has(number)) {
        this.applied.push(number);
      }
      return number % 7 === 0 ? [1, ['SEVEN', number]] : [0, number];
    },
    (bytes) => this.queries.has(decode(bytes) as number),
  );
  readonly calls = new Calls(MAX_IN_FLIGHT);
  readonly settled = new Map<number, Settled>();
  made = 0;
  #clientId = 0;
  #session = 1;
  #toService: CallBatch<Uint8Array>[] = [];
  #toClient: ToClient[] = [];
  /** Messages of earlier sessions, which the service may get late. */
  #late: { readonly session: number; readonly batch: CallBatch<Uint8Array> }[] = [];

  call({ isQuery = false } = {}): void {
    const number = ++this.made;
    if (isQuery) {
      this.queries.add(number);
    }
    const settle = (kind: Settled) => {
      assert(!this.settled.has(number), `call ${number} was settled twice`);
      this.settled.set(number, kind);
    };
    this.calls.add({
      bytes: encode(number),
      isQuery,
      resolve: (result) => {
        assert.equal(result, number);
        settle('result');
      },
      reject: (error) => {
        if (error instanceof CallError) {
          settle(error.outcome);
        } else {
          assert.equal((error as { details: unknown }).details, number);
          settle('rejection');
        }
      },
    });
  }

  send(): boolean {
    if (this.calls.clientId === undefined) {
      this.calls.onOpened(this.service.open(++this.#clientId, this.#session));
    }
    const batch = this.calls.take(MAX_LENGTH);
    if (batch !== undefined) {
      this.#toService.push(batch);
    }
    return batch !== undefined;
  }

  serve(): boolean {
    const batch = this.#toService.shift();
    const answer = batch && this.service.receive(this.#session, batch);
    if (answer !== undefined) {
      this.#toClient.push(answer);
    }
    return batch !== undefined;
  }

  /** Sends a message to the service, and its answer back. */
  exchange({ withAnswer = true } = {}): void {
    this.send();
    this.serve();
    withAnswer ? this.answer() : this.loseAnswer();
  }

  loseMessage(): void {
    this.#toService.shift();
  }

  serveLate(): void {
    const late = this.#late.shift();
    if (late !== undefined) {
      this.service.receive(late.session, late.batch);
    }
  }

  answer(): boolean {
    const answer = this.#toClient.shift();
    answer?.(this.calls);
    return answer !== undefined;
  }

  /** The leader or the session is lost, and with it some messages. @param reached how many messages still reach the service */
  lose(reached: number, isNewSession: boolean): void {
    for (let i = 0; i < reached; i++) {
      this.serve();
    }
    if (isNewSession) {
      this.#late.push(...this.#toService.map((batch) => ({ session: this.#session, batch })));
      this.#session++;
    }
    this.#toService = [];
    this.#toClient = [];
    this.calls.rewind();
  }

  loseAnswer(): void {
    this.#toClient.shift();
  }

  /** Everything is answered when there are no further faults. */
  settle(): void {
    this.calls.rewind();
    for (let rounds = 0; this.settled.size < this.made; rounds++) {
      assert(rounds < 1000, `${this.made - this.settled.size} calls are never answered`);
      if (![this.send(), this.serve(), this.answer()].includes(true)) {
        this.calls.rewind();
      }
    }
  }
}

const step = fc.oneof(
  { weight: 4, arbitrary: fc.constant((world: World) => world.call()) },
  { weight: 2, arbitrary: fc.constant((world: World) => world.call({ isQuery: true })) },
  { weight: 6, arbitrary: fc.constant((world: World) => void world.send()) },
  { weight: 6, arbitrary: fc.constant((world: World) => void world.serve()) },
  { weight: 6, arbitrary: fc.constant((world: World) => void world.answer()) },
  fc.constant((world: World) => world.loseAnswer()),
  fc.constant((world: World) => world.calls.rewind()),
  fc.constant((world: World) => world.serveLate()),
  fc.constant((world: World) => world.service.clients.clear()),
  fc.tuple(fc.nat(3), fc.boolean()).map(
    ([reached, isNewSession]) =>
      (world: World) =>
        world.lose(reached, isNewSession),
  ),
);

describe('The calls of a service client', () => {
  it('are applied at most once and in order, and answered once, whatever messages are lost or repeated', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 120 }), (steps) => {
        const world = new World();
        for (const take of steps) {
          take(world);
        }
        world.settle();
        const { applied } = world;
        assert.deepEqual(
          applied,
          [...new Set(applied)].sort((a, b) => a - b),
        );
        for (const [number, kind] of world.settled) {
          if (world.queries.has(number)) {
            assert.notEqual(kind, 'not applied', `query ${number}`);
          } else if (kind !== 'unknown') {
            assert.equal(applied.includes(number), kind !== 'not applied', `call ${number}: ${kind}`);
          }
        }
      }),
      { numRuns: 3000 },
    );
  });

  it('have a known outcome as long as the service remembers the client', () => {
    const world = new World();
    for (let i = 0; i < 20; i++) {
      world.call();
      world.send();
      world.lose(i % 3, i % 2 === 0);
    }
    world.settle();
    assert(![...world.settled.values()].includes('unknown'));
  });

  it('are made under a new client id when the service had forgotten the client before it got them', () => {
    const world = new World();
    world.call();
    world.settle();
    world.service.clients.clear();
    world.call();
    world.call();
    world.exchange();
    world.settle();
    assert.deepEqual(world.applied, [1, 2, 3]);
    assert.equal(world.settled.get(2), 'result');
  });

  it('have an unknown outcome when the answer was lost before the service forgot the client', () => {
    const world = new World();
    world.call();
    world.exchange({ withAnswer: false });
    world.service.clients.clear();
    world.call();
    world.exchange();
    world.settle();
    assert.deepEqual(world.applied, [1, 2]);
    assert.equal(world.settled.get(1), 'unknown');
  });

  it('restart once if they are queries that were open when the service evicted the client', () => {
    const outcomes = [1, 2].map((evictions) => {
      const world = new World();
      world.call({ isQuery: true });
      for (let i = 0; i < evictions; i++) {
        world.exchange({ withAnswer: false });
        world.service.clients.clear();
        world.calls.rewind();
        world.exchange();
      }
      world.settle();
      return world.settled.get(1);
    });
    assert.deepEqual(outcomes, ['result', 'unknown']);
  });

  it('are sent again at once when a message or an answer before them was lost', () => {
    const world = new World();
    world.call();
    world.exchange({ withAnswer: false });
    world.call();
    world.exchange();
    assert.deepEqual([...world.settled.keys()], [2]);
    world.exchange();
    assert.deepEqual([...world.settled.keys()], [2, 1]);
    for (const number of [3, 4]) {
      world.call();
      world.send();
      if (number === 3) {
        world.loseMessage();
      }
    }
    world.serve();
    world.answer();
    world.exchange();
    assert.equal(world.settled.size, 4);
  });

  it('continue under a new client id when the service has lost its data about the client', () => {
    const world = new World();
    world.call();
    world.call();
    world.settle();
    world.service.clients.get(world.calls.clientId!)!.last = 0;
    world.call();
    world.settle();
    assert.equal(world.settled.get(3), 'unknown');
    world.call();
    world.settle();
    assert.equal(world.settled.get(4), 'result');
  });

  it('wait while too many are unanswered', () => {
    const world = new World();
    for (let i = 0; i < 3 * MAX_IN_FLIGHT; i++) {
      world.call();
    }
    while (world.send()) {}
    while (world.serve()) {}
    assert.equal(world.applied.length, MAX_IN_FLIGHT);
    world.settle();
    assert.equal(world.applied.length, 3 * MAX_IN_FLIGHT);
  });
});
