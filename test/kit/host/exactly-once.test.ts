import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { defineService } from '../../../src/kit/mod.ts';
import { ScriptedService } from './core-script.ts';

/** Notes each call that it applies. */
const journal = defineService({
  name: 'journal',
  state: () => ({ applied: [] as number[] }),
  commands: { add: (state, number: number) => state.applied.push(number) },
  queries: { size: (state) => state.applied.length },
});

/** A message that the network may deliver any number of times, and in any order. */
interface Sent {
  readonly first: number;
  readonly count: number;
  readonly acknowledged: number;
}

const ADDS_AND_QUERIES = (sequence: number) => (sequence % 3 === 0 ? ['size'] : ['add', sequence]);

describe('each call to a service', () => {
  it('is applied once and in order, whatever is lost, repeated or delayed, and whenever the member restarts', async () => {
    const event = fc.oneof(
      {
        weight: 5,
        arbitrary: fc.record({
          kind: fc.constant('send' as const),
          back: fc.nat(4),
          count: fc.integer({ min: 1, max: 5 }),
          isAnswerLost: fc.boolean(),
        }),
      },
      { weight: 3, arbitrary: fc.record({ kind: fc.constant('again' as const), index: fc.nat() }) },
      { weight: 1, arbitrary: fc.record({ kind: fc.constant('restart' as const) }) },
    );
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 60 }), (events) => {
        const service = new ScriptedService(journal);
        const id = service.open();
        const sent: Sent[] = [];
        const results = new Map<number, unknown>();
        let acknowledged = 0;
        const deliver = ({ first, count, acknowledged: known }: Sent, isAnswerLost = false) => {
          const calls = Array.from({ length: count }, (_, index) => ADDS_AND_QUERIES(first + index));
          const answers = service.call(id, first, calls, known);
          for (const answer of isAnswerLost ? [] : answers) {
            if (Array.isArray(answer)) {
              const [sequence, outcome, value] = answer;
              const isKnown = sequence <= acknowledged;
              assert(outcome === 0 || isKnown, `the client waits for ${sequence}, and gets outcome ${outcome}`);
              if (sequence % 3 !== 0 && outcome === 0) {
                assert.equal(value, results.get(sequence) ?? value, `${sequence} has two results`);
                results.set(sequence, value);
              } else if (outcome === 0) {
                results.set(sequence, value);
              }
            }
          }
          while (results.has(acknowledged + 1)) {
            acknowledged++;
          }
        };
        for (const event of events) {
          if (event.kind === 'send') {
            const message = { first: Math.max(1, acknowledged + 3 - event.back), count: event.count, acknowledged };
            sent.push(message);
            deliver(message, event.isAnswerLost);
          } else if (event.kind === 'again' && sent.length > 0) {
            deliver(sent[event.index % sent.length]!);
          } else if (event.kind === 'restart') {
            service.restart();
          }
          const { applied } = service.core.state.raw as { applied: number[] };
          const expected = Array.from({ length: applied.length * 2 }, (_, index) => index + 1).filter(
            (it) => it % 3 !== 0,
          );
          assert.deepEqual(applied, expected.slice(0, applied.length));
        }
      }),
      { numRuns: 300 },
    );
  });
});
