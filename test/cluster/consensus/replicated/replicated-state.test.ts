import assert from 'node:assert/strict';
import { it } from 'node:test';
import { AtomicBuffer } from '../../../../src/agrona/mod.ts';
import type { LogPublisher } from '../../../../src/cluster/consensus/log/log-publisher.ts';
import { type ClusterClock, MillisecondClusterClock } from '../../../../src/cluster/consensus/member/cluster-clock.ts';
import { ReplicatedState } from '../../../../src/cluster/consensus/replicated/replicated-state.ts';
import { ConsensusModuleState } from '../../../../src/cluster/protocol/mod.ts';
import type { Clock } from '../../../../src/platform/mod.ts';
import { SessionsUnderTest } from '../clients/session-fakes.ts';

/** What a leader appends to a log, whose positions are the numbers of its lines. */
function lead(state: ReplicatedState, now = 100n): string[] {
  const lines: string[] = [];
  const log = {
    appendTimer: (correlationId: bigint) => lines.push(`timer ${correlationId}`),
    appendMessage: (_term: number, _id: bigint, _time: bigint, buffer: AtomicBuffer, offset: number, length: number) =>
      lines.push(buffer.getStringWithoutLength(offset, length)),
  };
  state.lead(log as unknown as LogPublisher, 0, { time: () => now } as ClusterClock);
  return lines;
}

it('a new leader appends timers and service messages again that were not committed', () => {
  const state = new ReplicatedState(new SessionsUnderTest().sessions.table, 1);
  state.timers.schedule(7n, 50n);
  state.timers.schedule(8n, 60n);
  for (const text of ['one', 'two']) {
    state.enqueueMessage(0, AtomicBuffer.ofString(text), 0, text.length);
  }
  assert.deepEqual(lead(state), ['timer 7', 'timer 8', 'one', 'two']);
  assert.deepEqual(lead(state), []);
  state.restoreUncommitted(1);
  assert.deepEqual(lead(state), ['timer 8', 'one', 'two']);
  state.restoreUncommitted(3);
  assert.deepEqual(lead(state), []);
});

it('a leader keeps no service message that is committed, and appends at most 20 in one duty cycle', () => {
  const state = new ReplicatedState(new SessionsUnderTest().sessions.table, 1);
  const [pending] = state.content.pendingMessages;
  for (let i = 0; i < 50; i++) {
    state.enqueueMessage(0, AtomicBuffer.ofString(`${i}`), 0, 1);
  }
  assert.deepEqual([lead(state).length, lead(state).length, lead(state).length], [20, 20, 10]);
  state.onCommitted(20);
  assert.equal(pending!.isEmpty, true);
  assert.equal(pending!.byteLength, 0);
});

it('a follower drops a service message when the log has it', () => {
  const state = new ReplicatedState(new SessionsUnderTest().sessions.table, 1);
  const [pending] = state.content.pendingMessages;
  const first = pending!.nextServiceSessionId;
  for (const text of ['one', 'two']) {
    state.enqueueMessage(0, AtomicBuffer.ofString(text), 0, text.length);
  }
  state.onReplayServiceMessage(first);
  assert.deepEqual(lead(state), ['two']);
});

it('a timer that expires in the log before the services here have set it is dropped as often as that, and no more', () => {
  const state = new ReplicatedState(new SessionsUnderTest().sessions.table, 1);
  state.timers.onExpiry(7n, 50n, 1);
  state.timers.onExpiry(7n, 60n, 2);
  state.timers.schedule(7n, 50n);
  state.timers.schedule(7n, 60n);
  assert.deepEqual(lead(state), []);
  // The service wants it at once, with a time that has passed.
  state.timers.schedule(7n, 0n);
  assert.deepEqual(lead(state), ['timer 7']);
});

it('a leader knows how long it has nothing to do before the next timer', () => {
  const state = new ReplicatedState(new SessionsUnderTest().sessions.table, 1);
  const clock = new MillisecondClusterClock({ epochTimeMs: () => 100 } as Clock);
  assert.equal(state.nsToNextTimer(clock), Number.POSITIVE_INFINITY);
  state.timers.schedule(7n, 150n);
  state.timers.schedule(8n, 103n);
  assert.equal(state.nsToNextTimer(clock), 3_000_000);
  state.timers.cancel(8n);
  assert.equal(state.nsToNextTimer(clock), 50_000_000);
});

it('the state of the module that an uncommitted action has ended comes back, and that of a committed one does not', () => {
  const state = new ReplicatedState(new SessionsUnderTest().sessions.table, 1);
  state.onAction(5, ConsensusModuleState.ACTIVE);
  state.onAction(9, ConsensusModuleState.SUSPENDED);
  state.onCommitted(5);
  assert.equal(state.restoreUncommitted(5), ConsensusModuleState.SUSPENDED);
  assert.equal(state.restoreUncommitted(5), undefined);
  state.onAction(12, ConsensusModuleState.ACTIVE);
  assert.equal(state.restoreUncommitted(12), undefined);
});

it('a rescheduled timer keeps its new deadline when its earlier expiry was not committed', () => {
  const state = new ReplicatedState(new SessionsUnderTest().sessions.table, 1);
  state.timers.schedule(7n, 50n);
  assert.deepEqual(lead(state), ['timer 7']);
  state.timers.schedule(7n, 200n);
  state.restoreUncommitted(0);
  assert.deepEqual(lead(state), []);
  assert.deepEqual(lead(state, 200n), ['timer 7']);
});
