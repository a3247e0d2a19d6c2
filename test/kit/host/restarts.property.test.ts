import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { type Context, defineService, Rejection, topic } from '../../../src/kit/mod.ts';
import { ScriptedService } from './core-script.ts';

const DAY_MS = 86_400_000;

/** Uses all that a service can, with limits that a few calls reach. */
const busy = defineService({
  name: 'busy',
  state: () => ({ notes: new Map<string, string>(), runs: [] as string[] }),
  commands: {
    note: (state, { key, text }: Input) => state.notes.set(key, text).size,
    remove: (state, { key }: Input) => state.notes.delete(key),
    remind: (_state, { key, text }: Input, context) => context.after(text.length, 'run', text, { key }),
    repeat: (_state, { key, text }: Input, context) => context.every(DAY_MS / 8 + text.length, 'run', text, { key }),
    remindTwice(_state, { key, text }: Input, context) {
      context.after(5, 'run', text);
      context.after(5, 'run', text.slice(1), { key });
      return [context.cancel(key), context.cancel(key), context.after(9, 'run', key, { key })];
    },
    cancel: (_state, { key }: Input, context) => context.cancel(key),
    publish(_state, { key, text }: Input, context) {
      context.publish('news', text);
      context.publish(key === 'a' ? 'all' : 'news', key);
    },
    echo: (_state, { text }: Input, context) => [text, context.random(), context.now],
    reject(state, { key, text }: Input, context) {
      state.notes.set(key, text);
      context.publish('news', text);
      context.after(1, 'run', text);
      throw new Rejection(key, text);
    },
  },
  queries: { notes: (state) => [...state.notes.keys(), state.runs.length] },
  timers: {
    run(state, text: string, context: Context) {
      state.runs.push(`${context.now} ${text.length}`);
      state.runs.splice(0, state.runs.length - 5);
      context.publish('all', text);
    },
  },
  topics: { news: topic<string>({ history: 3 }), all: topic<string>({ history: 5 }) },
  limits: {
    maxClients: 3,
    clientTimeoutMs: DAY_MS,
    maxInFlight: 4,
    maxResultLength: 600,
    maxTimers: 4,
    maxStateLength: 4000,
  },
});

interface Input {
  readonly key: string;
  readonly text: string;
}

const NAMES = [...Object.keys(busy.commands), 'notes', 'unknown'];

const step = fc.record({
  client: fc.nat(3),
  isNewClient: fc.boolean(),
  calls: fc.array(
    fc.record({ name: fc.constantFrom(...NAMES), key: fc.constantFrom('a', 'b', 'c'), length: fc.nat(700) }),
    { minLength: 1, maxLength: 3 },
  ),
  isAcknowledged: fc.boolean(),
  passesMs: fc.constantFrom(0, 1, 300, DAY_MS / 2),
});

const sumOf = (lengths: Iterable<number>) => [...lengths].reduce((sum, length) => sum + length, 0);

/** Compares what the service has counted, which limits depend on, with what it has. */
function checkCounts({ core }: ScriptedService): void {
  const { clients, timers, topics } = core;
  for (const { keptLength, outcomes } of clients) {
    assert.equal(keptLength, sumOf([...outcomes].map(([, { length }]) => length)));
  }
  assert.equal(clients.length, sumOf([...clients].map(({ keptLength }) => keptLength)));
  assert.equal(timers.length, sumOf([...timers].map(({ payload }) => payload.length)));
  assert.equal(topics.length, sumOf([...topics].flatMap(([, { messages }]) => messages.map(({ length }) => length))));
}

describe('a member that restarts after each message', () => {
  it('answers like one that never does, and both know how much data they have, whatever limits were reached', async () => {
    const reached = new Set<string>();
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 25 }), (steps) => {
        const members = [new ScriptedService(busy), new ScriptedService(busy)] as const;
        const ids: number[] = [];
        const sent: number[] = [];
        for (const { client, isNewClient, calls, isAcknowledged, passesMs } of steps) {
          if (isNewClient || ids[client] === undefined) {
            const [id, other] = members.map((member) => member.open());
            assert.equal(id, other);
            ids[client] = id!;
            sent[client] = 0;
          }
          const messages = calls.map(({ name, key, length }) => [name, { key, text: 'x'.repeat(length) }]);
          const first = sent[client]! + 1;
          const [answers, others] = members.map((member) => {
            const answers = member.call(ids[client]!, first, messages, isAcknowledged ? first - 1 : 0);
            member.advance(passesMs);
            return answers;
          });
          assert.deepEqual(answers, others);
          sent[client]! += answers!.filter((answer) => Array.isArray(answer)).length;
          for (const [, code] of JSON.stringify(answers).matchAll(/"([A-Z_]{4,}|resume|unknown client)\b/g)) {
            reached.add(code!);
          }
          members[1].restart();
          members.forEach(checkCounts);
          assert.deepEqual(members[0].snapshot(), members[1].snapshot());
        }
      }),
      { numRuns: 60 },
    );
    for (const code of ['TOO_MANY_TIMERS', 'STATE_TOO_LARGE', 'RESULT_TOO_LONG', 'resume', 'unknown client']) {
      assert.ok(reached.has(code), `no run has reached ${code}, but ${[...reached]}`);
    }
  });
});
