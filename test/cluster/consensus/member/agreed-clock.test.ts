import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { ClusterTimeUnit } from '../../../../src/cluster/codecs/mod.ts';
import { AgreedClock } from '../../../../src/cluster/consensus/member/agreed-clock.ts';

const SECOND_MS = 1000;
const HOUR_MS = 3600 * SECOND_MS;
const DAY_MS = 24 * HOUR_MS;
const START_MS = Date.UTC(2026, 0, 1);

/** A member, which has a clock that may be wrong, and a monotonic clock that stands still while its machine is suspended. */
interface Machine {
  errorMs: number;
  monotonicMs: number;
  isRunning: boolean;
  clock: AgreedClock;
}

/** Members that tell each other the time every second, and whose leader then writes it into the log. */
class Members {
  /** The right time. */
  nowMs = START_MS;
  readonly log: number[] = [];
  readonly machines: readonly Machine[];
  leader = 0;

  /** @param errorsMs how many milliseconds the clock of each member is ahead; undefined for one that does not run yet */
  constructor(errorsMs: readonly (number | undefined)[]) {
    this.machines = errorsMs.map((errorMs, id) => ({
      errorMs: errorMs ?? 0,
      monotonicMs: 1000 * id,
      isRunning: errorMs !== undefined,
      clock: this.#newClock(id),
    }));
  }

  /** How far the last entry of the log is from the right time. */
  get errorMs(): number {
    return this.log.at(-1)! - this.nowMs;
  }

  get running(): readonly Machine[] {
    return this.machines.filter(({ isRunning }) => isRunning);
  }

  start(id: number): void {
    const machine = this.machines[id]!;
    machine.isRunning = true;
    machine.monotonicMs = 0;
    machine.clock = this.#newClock(id);
    for (const time of this.log.slice(-100)) {
      machine.clock.follow(BigInt(time));
    }
  }

  stop(id: number): void {
    this.machines[id]!.isRunning = false;
  }

  /** Lets the members work. */
  work(seconds: number): void {
    for (let i = 0; i < seconds; i++) {
      this.exchange();
      this.write();
      this.pass(SECOND_MS);
    }
  }

  exchange(): void {
    for (const sender of this.running) {
      for (const { clock } of this.running) {
        clock.hear(this.machines.indexOf(sender), sender.clock.ownMs, sender.clock.trustedMs);
      }
    }
  }

  write(): void {
    const time = this.machines[this.leader]!.clock.time();
    this.log.push(Number(time));
    for (const { clock } of this.running) {
      if (clock !== this.machines[this.leader]!.clock) {
        clock.follow(time);
      }
    }
  }

  /** @param isSuspended whether the machines do not notice */
  pass(durationMs: number, isSuspended = false): void {
    this.nowMs += durationMs;
    for (const machine of this.machines) {
      machine.monotonicMs += isSuspended ? 0 : durationMs;
    }
  }

  /** The time has neither gone back nor ahead by more than this. */
  checkSteps(mostMs: number, from = 0): void {
    for (let i = from + 1; i < this.log.length; i++) {
      const step = this.log[i]! - this.log[i - 1]!;
      assert(step >= 0 && step <= mostMs, `entry ${i} of ${this.log.length}: ${step} ms`);
    }
  }

  checkError(mostMs = 2): void {
    assert(Math.abs(this.errorMs + SECOND_MS) <= mostMs, `${this.errorMs + SECOND_MS} ms from the right time`);
  }

  #newClock(id: number): AgreedClock {
    const own = {
      timeUnit: ClusterTimeUnit.MILLIS,
      time: () => BigInt(Math.floor(this.nowMs + this.machines[id]!.errorMs)),
    };
    const monotonic = { nanoTime: () => this.machines[id]!.monotonicMs * 1e6 };
    return new AgreedClock(own, monotonic, 3, 3 * HOUR_MS);
  }
}

describe('the time on which members agree', () => {
  for (const errorMs of [2 * HOUR_MS, 2 * DAY_MS, -2 * HOUR_MS, -50 * 365 * DAY_MS]) {
    it(`is the time of two equal clocks, whether the member that is ${errorMs / HOUR_MS} hours ahead leads or follows`, () => {
      const members = new Members([errorMs, 0, 0]);
      for (const leader of [0, 1, 0, 2]) {
        members.leader = leader;
        members.work(20);
        members.checkError();
      }
      members.checkSteps(SECOND_MS + 2);
    });

    it(`is right soon after all have started, although the first clock known from another member is ${errorMs / HOUR_MS} hours ahead`, () => {
      for (const leader of [0, 1]) {
        const members = new Members([errorMs, 0, undefined]);
        members.leader = leader;
        members.work(20);
        members.start(2);
        members.work(2);
        members.checkError();
        members.checkSteps(Math.abs(errorMs) + 2 * SECOND_MS);
      }
    });
  }

  it('jumps ahead when a majority was off for a day, also when another clock is two days ahead', () => {
    const members = new Members([0, 0, 2 * DAY_MS]);
    members.work(10);
    for (const id of [0, 1, 2]) {
      members.stop(id);
    }
    members.pass(DAY_MS);
    members.start(2);
    members.start(0);
    members.leader = 2;
    members.work(1);
    members.checkError();
    members.start(1);
    members.work(10);
    members.checkError();
  });

  it('never goes back: after a log that is two hours ahead, it runs 10% slower until the clocks have caught up', () => {
    const members = new Members([0, 0, 0]);
    members.log.push(START_MS + 2 * HOUR_MS);
    for (const id of [0, 1, 2]) {
      members.start(id);
    }
    members.work(3600);
    assert(Math.abs(members.errorMs - 1.9 * HOUR_MS) < 2 * SECOND_MS, `${members.errorMs}`);
    members.leader = 1;
    members.work(19 * 3600 + 10);
    members.checkError();
    members.checkSteps(SECOND_MS + 2);
  });

  it('follows small steps of all clocks without going back', () => {
    const members = new Members([0, 0, 0]);
    members.work(5);
    for (const errorMs of [500, -500, 0]) {
      for (const machine of members.machines) {
        machine.errorMs = errorMs;
      }
      members.work(20);
      assert(Math.abs(members.errorMs + SECOND_MS - errorMs) <= 2);
    }
    members.checkSteps(2 * SECOND_MS);
  });

  it('is right within a second after all machines, or the one that leads, were suspended', () => {
    const members = new Members([0, 0, 0]);
    members.work(5);
    members.pass(HOUR_MS, true);
    members.work(2);
    members.checkError();
    const [{ monotonicMs }] = members.machines as [Machine];
    members.pass(HOUR_MS);
    members.machines[0]!.monotonicMs = monotonicMs;
    members.work(2);
    members.checkError();
    members.checkSteps(HOUR_MS + 3 * SECOND_MS);
  });

  it('needs no confirmation when the machine that leads was suspended for a week', () => {
    const members = new Members([0, 0, 0]);
    members.work(5);
    members.pass(7 * DAY_MS);
    members.machines[0]!.monotonicMs -= 7 * DAY_MS;
    members.work(1);
    members.checkError();
  });

  it('follows no huge jump of any clocks, whichever member leads or restarts', async () => {
    const event = fc.record({
      leader: fc.nat(2),
      restarted: fc.option(fc.nat(2)),
      days: fc.array(fc.constantFrom(0, 1, 365), { minLength: 3, maxLength: 3 }),
    });
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 20 }), (events) => {
        const members = new Members([0, 0, 0]);
        members.work(1);
        for (const { leader, restarted, days } of events) {
          members.machines.forEach((machine, id) => {
            machine.errorMs = days[id]! * DAY_MS;
          });
          if (restarted !== null) {
            members.start(restarted);
          }
          members.leader = leader;
          members.work(2);
          members.checkError();
        }
      }),
    );
  });

  it('continues from the log while too few clocks are known, whatever the clock of the leader shows', () => {
    const members = new Members([undefined, 0, undefined]);
    members.log.push(START_MS);
    members.start(0);
    members.leader = 0;
    for (const errorMs of [0, 2 * DAY_MS, -2 * DAY_MS]) {
      members.machines[0]!.errorMs = errorMs;
      members.machines[0]!.clock.hear(0, members.nowMs + errorMs);
      members.write();
      members.pass(SECOND_MS);
    }
    members.checkSteps(SECOND_MS);
  });

  it('lags behind by at most a tenth of the message delay', () => {
    const members = new Members([0, 0, 0]);
    members.work(10);
    const late = members.nowMs;
    members.pass(30 * SECOND_MS);
    for (const id of [1, 2]) {
      members.machines[0]!.clock.hear(id, late);
    }
    members.write();
    members.pass(SECOND_MS);
    members.write();
    members.pass(SECOND_MS);
    members.checkError(100);
    members.work(1);
    members.checkError();
    members.checkSteps(31 * SECOND_MS);
  });

  it('never goes back and is never ahead of the majority, whichever members lead, restart or have a wrong clock', async () => {
    const event = fc.record({
      leader: fc.nat(2),
      wrong: fc.nat(2),
      errorMs: fc.integer({ min: -3 * DAY_MS, max: 3 * DAY_MS }),
      down: fc.option(fc.nat(2)),
      seconds: fc.integer({ min: 1, max: 20 }),
    });
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 20 }), (events) => {
        const members = new Members([0, 0, 0]);
        for (const { leader, wrong, errorMs, down, seconds } of events) {
          members.machines.forEach((machine, id) => {
            machine.errorMs = 0;
            if (!machine.isRunning) {
              members.start(id);
            }
          });
          members.exchange();
          members.machines[wrong]!.errorMs = errorMs;
          members.exchange();
          if (down !== null) {
            members.stop(down);
          }
          members.leader = leader === down ? (leader + 1) % 3 : leader;
          members.work(seconds);
          assert(members.errorMs + SECOND_MS <= 2, `${members.errorMs}`);
        }
        members.checkSteps(Number.MAX_SAFE_INTEGER);
      }),
    );
  });
});

describe('the cluster time of a single member', () => {
  function alone() {
    const times = { ownMs: START_MS, monotonicMs: 0 };
    const own = { timeUnit: ClusterTimeUnit.NANOS, time: () => BigInt(times.ownMs) * 1_000_000n };
    const clock = new AgreedClock(own, { nanoTime: () => times.monotonicMs * 1e6 }, 1);
    const pass = (ms: number, stepMs = 0) => {
      times.ownMs += ms + stepMs;
      times.monotonicMs += ms;
      clock.hear(0, clock.ownMs);
      return Number(clock.time() / 1_000_000n) - START_MS;
    };
    return pass;
  }

  it('follows its clock, also when that is set ahead by hours', () => {
    const pass = alone();
    assert.equal(pass(0), 0);
    assert.equal(pass(1000), 1000);
    assert.equal(pass(1000, 2 * HOUR_MS), 2000 + 2 * HOUR_MS);
  });

  it('does not go back when its clock is set back by hours: timers take 10% longer', () => {
    const pass = alone();
    pass(0);
    assert.equal(pass(0, -2 * HOUR_MS), 0);
    assert.equal(pass(10_000), 9000);
    assert.equal(pass(20 * HOUR_MS), 18 * HOUR_MS + 10_000);
  });
});

describe('the reported difference between the clock of a member and the others', () => {
  const differences = (...errorsMs: number[]) => {
    const { machines } = new Members([0, 0, 0]);
    errorsMs.forEach((errorMs, id) => {
      machines[0]!.clock.hear(id, START_MS + errorMs);
    });
    return errorsMs.map((_, id) => machines[0]!.clock.differenceMs(id));
  };

  it('is that of the member with the wrong clock, and zero for the others', () => {
    assert.deepEqual(differences(0, 0, HOUR_MS), [0, 0, HOUR_MS]);
    assert.deepEqual(differences(-HOUR_MS, 0, 0), [-HOUR_MS, 0, 0]);
    assert.deepEqual(differences(0, 0, HOUR_MS, 0, -HOUR_MS), [0, 0, HOUR_MS, 0, -HOUR_MS]);
  });

  it('is reported for both of two members', () => {
    assert.deepEqual(differences(0, HOUR_MS), [-HOUR_MS, HOUR_MS]);
  });

  it('is absent when no other clock is known', () => {
    assert.deepEqual(differences(0), [0]);
  });
});
