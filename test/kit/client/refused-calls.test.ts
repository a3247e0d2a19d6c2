import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Calls } from '../../../src/kit/client/calls.ts';
import { CallError } from '../../../src/kit/mod.ts';

const CLIENT_ID = 7;
const FULL = new CallError('STORAGE_SPACE', 'the disks are full', { outcome: 'not applied' });
const ANY_LENGTH = 1000;

function newCalls() {
  const calls = new Calls(16);
  const outcomes: string[] = [];
  calls.onOpened(CLIENT_ID);
  const add = (name: string) =>
    calls.add({
      bytes: new TextEncoder().encode(name),
      resolve: () => outcomes.push(`${name} applied`),
      reject: () => outcomes.push(`${name} refused`),
    });
  /** Sends the calls in a message. Returns the first sequence. */
  const send = (...names: string[]) => {
    names.forEach(add);
    return calls.take(ANY_LENGTH)!.firstSequence;
  };
  return { calls, outcomes, add, send };
}

describe('A service client whose cluster has no disk space', () => {
  it('rejects refused and unsent calls, and still gets the answers to earlier ones', () => {
    const { calls, outcomes, add, send } = newCalls();
    send('a');
    const refusedFrom = send('b');
    send('c');
    add('d');
    calls.onRefused(refusedFrom, FULL);
    calls.onResults(CLIENT_ID, 1, [[0]]);
    assert.deepEqual(outcomes, ['b refused', 'c refused', 'd refused', 'a applied']);
    assert.equal(calls.hasOpen, false);
  });

  it('continues with new calls, and applies no late refusal to them', () => {
    const { calls, outcomes, send } = newCalls();
    const refusedFrom = send('a', 'b');
    calls.onRefused(refusedFrom, FULL);
    assert.equal(send('c'), 3);
    calls.onResumeFrom(CLIENT_ID, 1);
    const again = calls.take(ANY_LENGTH)!;
    assert.deepEqual([again.firstSequence, again.after, again.calls.length], [3, 0, 1]);
    assert.equal(new TextDecoder().decode(again.calls[0]), 'c');
    send('d');
    calls.onRefused(refusedFrom, FULL);
    calls.onResults(CLIENT_ID, 3, [[0], [0]]);
    assert.deepEqual(outcomes, ['a refused', 'b refused', 'c applied', 'd applied']);
  });

  it('rejects no call that was sent before a refused message with only a repeated query', () => {
    const { calls, outcomes, add, send } = newCalls();
    calls.add({
      bytes: new TextEncoder().encode('query'),
      isQuery: true,
      resolve: () => outcomes.push('query answered'),
      reject: () => outcomes.push('query refused'),
    });
    send('a', 'b');
    calls.onResults(CLIENT_ID, 2, [[0]]);
    const repeated = calls.take(ANY_LENGTH)!;
    assert.deepEqual([repeated.firstSequence, repeated.calls.length], [1, 1]);
    add('c');
    calls.onRefused(repeated.firstSequence, FULL);
    calls.onResults(CLIENT_ID, 3, [[0]]);
    calls.onResults(CLIENT_ID, 1, [[0]]);
    assert.deepEqual(outcomes, ['a applied', 'c refused', 'b applied', 'query answered']);
  });
});
