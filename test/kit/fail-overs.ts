import assert from 'node:assert/strict';
import { defineService, Rejection, type ServiceClient } from '../../src/kit/mod.ts';
import { disturb } from '../../src/simulation/disturb.ts';
import { SimulatedService } from './simulated-service.ts';

const CLIENTS = 2;
/** Calls that each client has in flight. */
const WINDOW = 20;
const FAULTS = ['kill', 'cut off', 'pause', 'separate'] as const;

/** Notes who has written what, and answers with the number of the entry. Each tenth entry of a client is rejected. */
const journal = defineService({
  name: 'journal',
  state: () => ({ entries: [] as string[] }),
  commands: {
    write({ entries }, entry: string, ctx) {
      entries.push(entry);
      if (entry.endsWith('0')) {
        throw new Rejection('TENTH', entries.length);
      }
      ctx.publish('entries', entry);
      return entries.length;
    },
  },
  queries: {
    length: ({ entries }) => entries.length,
    all: ({ entries }, from: number) => entries.slice(from, from + 100),
  },
});

type Journal = ServiceClient<typeof journal>;

/** A program that writes without a pause, and knows nothing of leaders. It checks what it is told. */
class Writer {
  readonly name: string;
  /** The number of each entry, in the order in which they were written. */
  readonly numbers: number[] = [];
  readonly heard: string[] = [];
  isStopped = false;
  readonly ended: Promise<unknown>;
  #written = 0;

  constructor(name: string, client: Journal, answered: { last: number }) {
    this.name = name;
    void this.#listen(client);
    this.ended = Promise.all(Array.from({ length: WINDOW }, () => this.#write(client, answered)));
  }

  async #write(client: Journal, answered: { last: number }): Promise<void> {
    while (!this.isStopped) {
      const number = ++this.#written;
      if (number % 10 === 0) {
        await assert.rejects(client.write(`${this.name}-${number}`), { code: 'TENTH' });
        const { last } = answered;
        const length = await client.length();
        assert(length >= last, `a query has seen ${length} entries, after entry ${last} was answered`);
      } else {
        this.numbers[number] = await client.write(`${this.name}-${number}`);
        answered.last = Math.max(answered.last, this.numbers[number]!);
      }
    }
  }

  async #listen(client: Journal): Promise<void> {
    for await (const entry of client.follow('entries')) {
      this.heard.push(entry as string);
    }
  }
}

/**
 * Replaces the leader again and again while clients write and read. Everything that they have written is there once and in their
 * order, each answer was right, and followers of the topic have heard of everything.
 * @throws AssertionError
 */
export async function runFailOvers(seed: number, failOvers: number): Promise<{ readonly entries: number }> {
  const service = new SimulatedService(journal, { seed });
  const { world, cluster } = service;
  const random = world.random('faults');
  const answered = { last: 0 };
  const clients: Journal[] = [];
  for (let id = 0; id < CLIENTS; id++) {
    clients.push(await service.connect<typeof journal>());
  }
  const writers = clients.map((client, id) => new Writer(`w${id}`, client, answered));
  let failure: unknown;
  for (const { ended } of writers) {
    ended.catch((error) => {
      failure = error;
    });
  }
  const until = async (what: string, condition: () => boolean) => {
    await service.until(what, () => failure !== undefined || condition());
    if (failure !== undefined) {
      throw failure;
    }
  };
  for (let i = 0; i < failOvers; i++) {
    const { last } = answered;
    await until('calls are answered', () => answered.last >= last + 2 * WINDOW && cluster.leader !== undefined);
    const leader = cluster.leader!;
    const restore = disturb(world, cluster, leader, FAULTS[random.below(FAULTS.length)]!);
    await until('another member leads', () => cluster.members.some((member) => member !== leader && member.isLeader));
    restore();
  }
  for (const writer of writers) {
    writer.isStopped = true;
  }
  await service.settled(Promise.all(writers.map(({ ended }) => ended)));
  return check(service, clients[0]!, writers);
}

async function check(
  service: SimulatedService,
  client: Journal,
  writers: readonly Writer[],
): Promise<{ readonly entries: number }> {
  assert.deepEqual(service.differences, []);
  const entries: string[] = [];
  for (let isComplete = false; !isComplete;) {
    const page = await service.settled(client.all(entries.length));
    entries.push(...page);
    isComplete = page.length === 0;
  }
  for (const { name, numbers } of writers) {
    const expected = Object.keys(numbers).map((number) => `${name}-${number}`);
    assert.deepEqual(
      entries.filter((entry) => entry.startsWith(name)),
      expected,
    );
    for (const [number, position] of Object.entries(numbers)) {
      assert.equal(entries[position - 1], `${name}-${number}`);
    }
  }
  for (const { heard } of writers) {
    await service.until('everything was heard', () => heard.at(-1) === entries.at(-1));
    assert.deepEqual(heard, entries.slice(-heard.length));
  }
  return { entries: entries.length };
}
