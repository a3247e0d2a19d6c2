import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { FollowedTopics, type FollowRequest, type TopicMessages, TopicReader } from '../../../src/kit/client/mod.ts';

const TOPIC = 'numbers';
const HISTORY = 10;
const PAGE = 3;

interface Reading {
  readonly reader: TopicReader;
  /** It has to get all messages after this one; undefined until the service knows that it follows. */
  since: number | undefined;
  /** The messages that it got, and the gaps that it was told about, such as '3-5'. */
  readonly read: (number | string)[];
}

/** A service with one topic, whose messages are their numbers, and the way to one client. */
class World {
  readonly topics = new FollowedTopics();
  readonly readers: Reading[] = [];
  #newest = 0;
  #isFollowed = false;
  #toService: FollowRequest[] = [];
  #toClient: TopicMessages[] = [];

  follow(after: number | undefined): void {
    const reader = new TopicReader(
      { after, maxQueued: 4, onGap: ({ from, to }) => read.push(`${from}-${to}`) },
      { wantMore: () => {}, end: () => {} },
    );
    const read: (number | string)[] = [];
    this.readers.push({ reader, since: after, read });
    this.topics.follow(TOPIC, reader);
    void (async () => {
      for await (const message of reader) {
        read.push(message as number);
      }
    })();
  }

  publish(): void {
    this.#newest++;
    if (this.#isFollowed) {
      this.#answer(this.#newest - 1);
    }
  }

  send(): boolean {
    const request = this.topics.takeFollow();
    if (request !== undefined) {
      this.#toService.push(request);
    }
    return request !== undefined;
  }

  serve(): boolean {
    const request = this.#toService.shift();
    if (request !== undefined) {
      this.#isFollowed = true;
      this.#answer(request.number < 0 ? this.#newest : request.number);
    }
    return request !== undefined;
  }

  receive(): boolean {
    const messages = this.#toClient.shift();
    if (messages !== undefined) {
      this.topics.receive(messages);
      for (const reading of this.readers) {
        reading.since ??= reading.reader.number === undefined ? undefined : this.#newest;
      }
    }
    return messages !== undefined;
  }

  lose(): void {
    this.#toService = [];
    this.#toClient = [];
    this.#isFollowed = false;
    this.topics.rewind();
  }

  loseMessage(): void {
    this.#toClient.shift();
  }

  async settle(): Promise<void> {
    this.topics.rewind();
    let hasWork = true;
    while (hasWork) {
      // The readers have a turn.
      await new Promise(setImmediate);
      hasWork = [this.send(), this.serve(), this.receive()].includes(true);
    }
  }

  get newest(): number {
    return this.#newest;
  }

  #answer(number: number): void {
    const oldest = Math.max(1, this.#newest - HISTORY + 1);
    const firstNumber = Math.max(oldest, Math.min(number, this.#newest) + 1);
    const length = Math.min(PAGE, this.#newest - firstNumber + 1);
    const messages = Array.from({ length }, (_, i) => firstNumber + i);
    this.#toClient.push({ topic: TOPIC, firstNumber, oldest, newest: this.#newest, messages });
  }
}

const step = fc.oneof(
  { weight: 4, arbitrary: fc.constant((world: World) => world.publish()) },
  { weight: 4, arbitrary: fc.constant((world: World) => void world.send()) },
  { weight: 4, arbitrary: fc.constant((world: World) => void world.serve()) },
  { weight: 4, arbitrary: fc.constant((world: World) => void world.receive()) },
  fc.constant((world: World) => world.loseMessage()),
  fc.constant((world: World) => world.lose()),
  fc.constant((world: World) => world.follow(undefined)),
  fc.nat(20).map((after) => (world: World) => world.follow(Math.min(after, world.newest))),
);

describe('The topics of a service', () => {
  it('give a reader of new messages nothing of the history that another reader has asked for', async () => {
    for (const published of [1, PAGE, PAGE + 1, HISTORY + PAGE]) {
      const world = new World();
      for (let i = 0; i < published; i++) {
        world.publish();
      }
      world.follow(0);
      world.send();
      world.follow(undefined);
      await world.settle();
      world.publish();
      await world.settle();
      assert.deepEqual(world.readers[1]!.read, [published + 1]);
    }
  });

  it('deliver all messages to each reader in order and once, or report which ones are gone', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 150 }), async (steps) => {
        const world = new World();
        for (const take of steps) {
          take(world);
        }
        await world.settle();
        for (const { since, read } of world.readers) {
          let next = Number(String(read[0] ?? world.newest + 1).split('-')[0]);
          assert(next <= since! + 1, `follows since ${since}, and begins with ${next}`);
          for (const each of read) {
            const [from, to = from] = String(each).split('-').map(Number);
            assert.equal(from, next, `${read}`);
            next = to! + 1;
          }
          assert.equal(next, world.newest + 1);
        }
      }),
      { numRuns: 500 },
    );
  });
});
