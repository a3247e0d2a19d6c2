import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { inspect } from 'node:util';
import * as fc from 'fast-check';
import type { LogPublisher } from '../../../../src/cluster/consensus/log/log-publisher.ts';
import type { ClusterClock } from '../../../../src/cluster/consensus/member/cluster-clock.ts';
import { ReplicatedState } from '../../../../src/cluster/consensus/replicated/replicated-state.ts';
import { ReplicatedTimers } from '../../../../src/cluster/consensus/replicated/replicated-timers.ts';
import { SessionsUnderTest } from '../clients/session-fakes.ts';

/** What services do at a place of the log, or a timer that expires there. An entry ends at its index plus 1. */
type Entry =
  | { readonly what: 'schedule'; readonly id: bigint; readonly deadline: bigint }
  | { readonly what: 'cancel'; readonly id: bigint }
  | { readonly what: 'expire'; readonly id: bigint; readonly time: bigint };

/** A consensus module and its service, each of which has applied a part of the log. */
class Member {
  readonly state = new ReplicatedState(new SessionsUnderTest().sessions.table, 1);
  applied = 0;
  served = 0;
  readonly #log: readonly Entry[];
  readonly #isJava: boolean;

  constructor(log: readonly Entry[], isJava: boolean) {
    this.#log = log;
    this.#isJava = isJava;
  }

  /** The consensus module, if it does not lead, applies the entries up to a position. */
  apply(position: number): void {
    for (const entry of this.#log.slice(this.applied, position)) {
      this.applied++;
      if (entry.what === 'expire') {
        this.state.timers.onExpiry(entry.id, entry.time, this.applied);
      }
    }
  }

  /** The service applies the entries up to a position. */
  serve(position: number): void {
    for (const entry of this.#log.slice(this.served, position)) {
      const origin = { logPosition: ++this.served, serviceId: 0 };
      if (entry.what === 'schedule') {
        this.state.timers.schedule(entry.id, entry.deadline, this.#isJava ? undefined : origin);
      } else if (entry.what === 'cancel') {
        this.state.timers.cancel(entry.id);
      }
    }
  }

  get timers(): ReadonlyMap<bigint, bigint> {
    const timers = new Map<bigint, bigint>();
    this.state.content.forEachTimer((id, deadline) => timers.set(id, deadline));
    return timers;
  }
}

type Step =
  | { readonly what: 'schedule'; readonly id: bigint; readonly delay: bigint }
  | { readonly what: 'cancel'; readonly id: bigint }
  | { readonly what: 'wait' }
  | { readonly what: 'commit' | 'serveLeader' | 'serveFollower' | 'follow'; readonly count: number }
  /** The leader loses its term, and the log keeps this many of the entries that were not committed. */
  | { readonly what: 'depose'; readonly count: number };

/** Returns the log, and the two members after they have applied all of it. */
function play(steps: readonly Step[], isJava = false): { log: Entry[]; leader: Member; follower: Member } {
  const log: Entry[] = [];
  const [leader, follower] = [new Member(log, isJava), new Member(log, isJava)];
  let now = 0n;
  let committed = 0;
  const publisher = { appendTimer: (id: bigint) => log.push({ what: 'expire', id, time: now }) };
  const upTo = (from: number, count: number) => Math.min(from + count, committed);
  for (const step of steps) {
    switch (step.what) {
      case 'schedule':
        log.push({ what: 'schedule', id: step.id, deadline: now + step.delay });
        break;
      case 'cancel':
        log.push(step);
        break;
      case 'wait':
        now += 3n;
        break;
      case 'commit':
        committed = Math.min(committed + step.count, log.length);
        leader.state.onCommitted(committed);
        break;
      case 'serveLeader':
        leader.serve(upTo(leader.served, step.count));
        break;
      case 'serveFollower':
        follower.serve(upTo(follower.served, step.count));
        break;
      case 'follow':
        follower.apply(upTo(follower.applied, step.count));
        break;
      case 'depose':
        leader.state.restoreUncommitted(committed);
        leader.applied = committed;
        committed = log.length = Math.min(committed + step.count, log.length);
        leader.apply(committed);
        leader.serve(committed);
        assert.deepEqual(isJava || leader.timers, isJava || pendingAfter(log), inspect(log));
        break;
    }
    leader.state.lead(publisher as unknown as LogPublisher, 0, { time: () => now } as ClusterClock);
  }
  leader.serve(log.length);
  follower.apply(log.length);
  follower.serve(log.length);
  return { log, leader, follower };
}

/** The timers that a service still waits for. An expiry before the deadline is that of a timer which has been moved. */
function pendingAfter(log: readonly Entry[]): Map<bigint, bigint> {
  const pending = new Map<bigint, bigint>();
  for (const entry of log) {
    if (entry.what === 'schedule') {
      pending.set(entry.id, entry.deadline);
    } else if (entry.what === 'cancel' || entry.time >= (pending.get(entry.id) ?? 0n)) {
      pending.delete(entry.id);
    }
  }
  return pending;
}

function assertExact(steps: readonly Step[]): void {
  const { log, leader, follower } = play(steps);
  assert.deepEqual(follower.timers, pendingAfter(log), `follower after ${inspect(log)}`);
  assert.deepEqual(leader.timers, pendingAfter(log), `leader after ${inspect(log)}`);
}

const id = fc.bigInt({ min: 0n, max: 1n });
const stepsWith = (minDelay: bigint, ...counted: Extract<Step, { count: number }>['what'][]): fc.Arbitrary<Step[]> =>
  fc.array(
    fc.oneof(
      fc.record({ what: fc.constant('schedule' as const), id, delay: fc.bigInt({ min: minDelay, max: 9n }) }),
      fc.record({ what: fc.constant('cancel' as const), id }),
      fc.record({ what: fc.constant('wait' as const) }),
      ...counted.map((what) => fc.record({ what: fc.constant(what), count: fc.nat(4) })),
    ),
    { maxLength: 60, size: 'max' },
  );

const set = (delay: bigint): Step => ({ what: 'schedule', id: 0n, delay });
const all = (what: Extract<Step, { count: number }>['what']): Step => ({ what, count: 100 });
const WAIT: Step = { what: 'wait' };
const CANCEL: Step = { what: 'cancel', id: 0n };
const LEAD = [all('commit'), all('serveLeader')];

describe('the pending timers of each member are those that its service waits for', () => {
  const cases: Record<string, Step[]> = {
    'when a timer was moved, and the consensus module applies its expiry first': [set(1n), set(2n), ...LEAD, WAIT],
    'when a service is ahead, and sets an expired timer again for a time that has passed': [
      ...[set(1n), ...LEAD, WAIT, set(-1n)],
      ...[all('commit'), all('serveFollower')],
    ],
    'when a cancelled timer has expired all the same, and is set again for a time that has passed': [
      ...[set(1n), ...LEAD, CANCEL, WAIT],
      ...[all('commit'), all('serveFollower'), all('follow'), set(-1n)],
    ],
    'when the log loses the expiry of a timer that was cancelled': [
      ...[set(1n), ...LEAD, CANCEL, all('commit'), WAIT, all('serveLeader')],
      { what: 'depose', count: 0 },
    ],
  };
  for (const [title, steps] of Object.entries(cases)) {
    it(title, () => assertExact(steps));
  }

  it('however far services and consensus modules have read, and whatever the log loses', async () => {
    const steps = stepsWith(-4n, 'commit', 'commit', 'serveLeader', 'serveFollower', 'follow', 'depose');
    await fc.assert(fc.property(steps, assertExact), { numRuns: 2000 });
  });
});

it("a timer expires once when the leader's service moves it before it has seen the expiry", () => {
  const { log } = play([set(1n), ...LEAD, set(2n), WAIT, ...LEAD]);
  assert.equal(log.filter(({ what }) => what === 'expire').length, 1);
});

it("Java's services, which do not say where in the log they are, lose no timer and keep none that was cancelled", async () => {
  await fc.assert(
    fc.property(stepsWith(1n, 'commit', 'serveLeader', 'serveFollower', 'follow'), (steps) => {
      const { log, follower } = play(steps, true);
      for (const each of [0n, 1n]) {
        const deadline = pendingAfter(log).get(each);
        if (deadline !== undefined || log.findLast((entry) => entry.id === each)?.what === 'cancel') {
          assert.equal(follower.timers.get(each), deadline, `timer ${each} after ${inspect(log)}`);
        }
      }
    }),
    { numRuns: 500 },
  );
});

describe('a consensus module remembers the expiries of timers', () => {
  it('for as long as their service lags', () => {
    const timers = new ReplicatedTimers();
    const ids = Array.from({ length: 5000 }, (_, i) => BigInt(i));
    for (const each of ids) {
      timers.schedule(-1n, 1000n, { serviceId: 0, logPosition: 100_000 });
      timers.load(each, 10n);
      timers.schedule(each, 10n, { serviceId: 1, logPosition: 1 });
      timers.onExpiry(each, 50n, 10 + Number(each));
    }
    for (const each of ids) {
      timers.schedule(each, 20n, { serviceId: 1, logPosition: 2 });
    }
    assert.equal(timers.pending.size, 1);
  });

  it('and no longer, also beside a service that never schedules any', () => {
    const timers = new ReplicatedTimers();
    for (let i = 0; i < 10_000; i++) {
      timers.schedule(BigInt(i), 10n, i % 2 === 0 ? { serviceId: 1, logPosition: 2 * i } : undefined);
      timers.onExpiry(BigInt(i), 10n, 2 * i + 1);
    }
    assert(timers.expiryCount <= 1024, `${timers.expiryCount} expiries`);
  });
});
