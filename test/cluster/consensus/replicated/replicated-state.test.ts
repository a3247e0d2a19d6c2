import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../../src/agrona/mod.ts';
import type { SessionTable } from '../../../../src/cluster/consensus/clients/session-table.ts';
import type { LogPublisher } from '../../../../src/cluster/consensus/log/log-publisher.ts';
import { type ClusterClock, MillisecondClusterClock } from '../../../../src/cluster/consensus/member/cluster-clock.ts';
import { PendingServiceMessages } from '../../../../src/cluster/consensus/replicated/pending-service-messages.ts';
import { ReplicatedState } from '../../../../src/cluster/consensus/replicated/replicated-state.ts';
import { ReplicatedTimers } from '../../../../src/cluster/consensus/replicated/replicated-timers.ts';
import { ScheduledTimers } from '../../../../src/cluster/consensus/replicated/scheduled-timers.ts';
import { ConsensusModuleState } from '../../../../src/cluster/protocol/mod.ts';
import type { Clock } from '../../../../src/platform/mod.ts';
import { SessionsUnderTest } from '../clients/session-fakes.ts';
import { listOf } from '../core/member-lists.ts';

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

const TEXT = AtomicBuffer.ofString('text');
const FIRST_ID = -(2n ** 63n) + 1n;

describe('the replicated state of a leader', () => {
  it('is appended with the term and the time as soon as the log takes it', () => {
    const state = new ReplicatedState(new SessionsUnderTest().sessions.table, 1);
    const entries: unknown[] = [];
    const leadWith = (append: (...fields: unknown[]) => number) =>
      state.lead({ appendTimer: append, appendMessage: append } as unknown as LogPublisher, 3, {
        time: () => 100n,
      } as ClusterClock);
    state.timers.schedule(7n, 50n);
    state.enqueueMessage(0, TEXT, 0, 4);
    assert.deepEqual([leadWith(() => 0), leadWith((...fields) => entries.push(fields.slice(0, 3)))], [0, 2]);
    assert.deepEqual(entries, [
      [7n, 3, 100n],
      [3, FIRST_ID, 100n],
    ]);
    state.restoreUncommitted(0);
    assert.deepEqual(lead(state), ['timer 7', 'text']);
  });

  it('goes back to the committed members and sessions, and never to anything before a commit', () => {
    const calls: string[] = [];
    const table = {
      nextCommittedSessionId: 9,
      sessions: [{ id: 8 }],
      onCommitted: (position: number) => calls.push(`commit ${position}`),
      restoreUncommitted: (position: number) => calls.push(`restore ${position}`),
    };
    const state = new ReplicatedState(table as unknown as SessionTable, 1);
    state.onAction(32, ConsensusModuleState.ACTIVE);
    for (const position of [64, 128, 192]) {
      state.onOwnMemberList(listOf([0], position));
    }
    state.onCommitted(64);
    assert.equal(state.restoreUncommitted(0), undefined);
    const { memberList, nextSessionId, sessions } = state.content;
    assert.deepEqual([memberList, nextSessionId, sessions], [listOf([0], 64), 9, [{ id: 8 }]]);
    assert.deepEqual(calls, ['commit 64', 'restore 0']);
  });

  it('is refused from a snapshot that lacks a message of one of its services', () => {
    const state = new ReplicatedState(new SessionsUnderTest().sessions.table, 2);
    state.pendingMessages(1).loadState(6n, 5n);
    state.verifyLoaded();
    state.pendingMessages(1).loadState(7n, 5n);
    assert.throws(() => state.verifyLoaded(), { code: 'INVALID_SNAPSHOT', message: /serviceId=1 / });
  });
});

describe('the pending messages of a service', () => {
  const positionsOf = (messages: PendingServiceMessages) => {
    const positions: number[] = [];
    messages.forEach(({ appendPosition }) => void positions.push(appendPosition));
    return positions;
  };

  it("are stored as in upstream's snapshots, without a term or a time", () => {
    const [messages, loaded] = [new PendingServiceMessages(0), new PendingServiceMessages(0)];
    messages.enqueue(TEXT, 0, 0);
    messages.forEach(({ buffer }) => {
      assert.deepEqual(
        [8, 16, 24].map((offset) => buffer.getBigInt64(offset)),
        [-1n, FIRST_ID, 0x7fff_ffff_ffff_ffffn],
      );
      loaded.load(buffer, 0, buffer.capacity);
    });
    assert.deepEqual([loaded.byteLength, positionsOf(loaded)], [40, [Infinity]]);
  });

  it('do not include one that the log had first', () => {
    const messages = new PendingServiceMessages(0);
    messages.onReplayed(FIRST_ID);
    messages.enqueue(TEXT, 0, 4);
    assert.equal(messages.isEmpty, true);
  });

  it('have a position from when they are appended until the leadership ends', () => {
    const messages = new PendingServiceMessages(0);
    messages.enqueue(TEXT, 0, 4);
    messages.enqueue(TEXT, 0, 4);
    messages.poll(() => 64);
    messages.enqueue(TEXT, 0, 4);
    messages.onReplayed(FIRST_ID);
    assert.deepEqual(positionsOf(messages), [64, Infinity]);
    messages.poll(() => 128);
    assert.deepEqual(positionsOf(messages), [64, 128]);
    messages.restoreUncommitted(0);
    assert.deepEqual(positionsOf(messages), [Infinity, Infinity]);
  });
});

describe('many timers', () => {
  it('expire in the order of their deadlines, twenty at a time, after some were moved or cancelled', () => {
    const timers = new ScheduledTimers();
    const deadlines = new Map<bigint, bigint>();
    for (let step = 0n; step < 400n; step++) {
      deadlines.set(step % 300n, (step * 7919n) % 1009n);
      timers.schedule(step % 300n, deadlines.get(step % 300n)!);
    }
    for (let id = 1n; id < 300n; id += 3n) {
      deadlines.delete(id);
      timers.cancel(id);
    }
    const expired: unknown[] = [];
    for (let round = 0; round < 10; round++) {
      assert.equal(
        timers.poll(2000n, (id) => expired.push(deadlines.get(id)) > 0),
        20,
      );
    }
    assert.deepEqual(
      expired,
      [...deadlines.values()].sort((a, b) => Number(a - b)),
    );
  });

  it('keep their order when a late one is cancelled after an early one was scheduled', () => {
    const timers = new ScheduledTimers();
    for (const deadline of [1n, 50n, 2n, 60n, 70n, 80n, 3n]) {
      timers.schedule(deadline, deadline);
    }
    timers.cancel(60n);
    assert.equal(
      timers.poll(10n, () => true),
      3,
    );
  });
});

describe('the expiry of a timer in the log', () => {
  const at = (logPosition: number) => ({ serviceId: 0, logPosition });

  it('ends a timer from a snapshot, and one that its service had asked for before, but not in its handler', () => {
    const timers = new ReplicatedTimers();
    timers.load(7n, 50n);
    assert.equal(timers.pending.size, 1);
    timers.onExpiry(7n, 60n, 640);
    assert.equal(timers.pending.size, 0);
    const next = (
      [
        [90n, 64],
        [55n, 128],
        [55n, 640],
      ] as const
    ).map(([deadline, position]) => {
      timers.schedule(7n, deadline, at(position));
      return timers.pending.nextDeadline;
    });
    assert.deepEqual(next, [90n, undefined, 55n]);
  });

  it('brings back the last request when it is lost', () => {
    const timers = new ReplicatedTimers();
    timers.schedule(7n, 50n, at(64));
    const revert = timers.onExpiry(7n, 60n, 640);
    timers.schedule(7n, 55n, at(128));
    revert();
    assert.deepEqual([timers.pending.nextDeadline, timers.expiryCount], [55n, 0]);
  });

  it('still counts when a later one is lost', () => {
    const timers = new ReplicatedTimers();
    timers.onExpiry(7n, 60n, 640);
    timers.onExpiry(7n, 70n, 704)();
    timers.schedule(7n, 55n, at(128));
    assert.equal(timers.pending.size, 0);
  });

  it('is forgotten when a service of upstream has caught up with it', () => {
    const timers = new ReplicatedTimers();
    timers.onExpiry(7n, 60n, 640);
    timers.schedule(7n, 55n);
    assert.equal(timers.expiryCount, 0);
  });

  it('of a timer from a snapshot does not end the next one of a service of upstream', () => {
    const timers = new ReplicatedTimers();
    timers.load(7n, 50n);
    timers.onExpiry(7n, 60n, 640);
    timers.schedule(7n, 55n);
    assert.equal(timers.pending.size, 1);
  });

  it('is forgotten when its service has applied it, at 1024 expiries, and then when their number has doubled', () => {
    const timers = new ReplicatedTimers();
    let position = 0;
    const countAfter = (expiries: number, appliedPosition: number) => {
      for (let i = 0; i < expiries; i++) {
        timers.onExpiry(BigInt(++position), 60n, position);
        timers.schedule(BigInt(position), 50n, at(appliedPosition));
      }
      return timers.expiryCount;
    };
    assert.deepEqual(
      [countAfter(1024, 24), countAfter(1, 24), countAfter(999, 2020), countAfter(1, 2020)],
      [1024, 1001, 2000, 5],
    );
  });
});
