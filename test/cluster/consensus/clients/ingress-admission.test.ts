import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { IngressAdmission, SessionTurn } from '../../../../src/cluster/consensus/clients/ingress-admission.ts';
import { ServiceTurns } from '../../../../src/cluster/service/times/service-turns.ts';

const MS = 1e6;
const LENGTH = 100;

/** A leader's loop in virtual time, with a fixed commit delay. */
class TestLeader {
  nowNs = 0;
  busyNs = 0;
  longestTurnNs = 0;
  longestLogNs = 0;
  readonly sessions: { turn: SessionTurn; waiting: number; costNs: number; applied: number }[] = [];
  readonly progress = { admitted: 0, committed: 0, applied: 0, nsPerByte: 0, rateShare: 1 };
  readonly admission = new IngressAdmission();
  readonly #turns = new ServiceTurns({ setRelease: (cost) => (this.progress.nsPerByte = cost / 1000) });
  readonly #log: { session: TestLeader['sessions'][number]; commitNs: number }[] = [];
  readonly #delayNs: number;
  #loggedNs = 0;

  constructor(delayMs: number) {
    this.#delayNs = delayMs * MS;
  }

  send(waiting: number, costMs: number) {
    this.sessions.push({ turn: new SessionTurn(), waiting, costNs: costMs * MS, applied: 0 });
    return this.sessions.at(-1)!;
  }

  /** Returns the share of the time in which the service was busy. */
  run(durationMs: number) {
    const { busyNs, nowNs, progress } = this;
    this.longestLogNs = 0;
    this.longestTurnNs = 0;
    for (; this.nowNs < nowNs + durationMs * MS; this.nowNs += MS / 20) {
      this.#admit();
      while ((this.#log[progress.committed / LENGTH]?.commitNs ?? Infinity) <= this.nowNs) {
        progress.committed += LENGTH;
      }
      this.#apply();
    }
    return (this.busyNs - busyNs) / (this.nowNs - nowNs);
  }

  #admit() {
    this.admission.begin(this.nowNs, this.progress);
    do {
      for (const session of this.sessions) {
        for (; session.waiting > 0 && this.admission.check(session.turn) === 'none'; session.waiting--) {
          this.admission.onTaken(session.turn, LENGTH);
          this.#log.push({ session, commitNs: this.nowNs + this.#delayNs });
          this.progress.admitted += LENGTH;
          this.#loggedNs += session.costNs;
        }
      }
    } while (this.admission.nextRound());
    this.longestLogNs = Math.max(this.longestLogNs, this.#loggedNs - this.busyNs);
  }

  #apply() {
    const { nowNs, progress } = this;
    const { applied } = progress;
    this.#turns.begin(nowNs);
    let count: number;
    do {
      for (count = 0; count < this.#turns.stepLimit && progress.applied < progress.committed; count++) {
        const { session } = this.#log[progress.applied / LENGTH]!;
        progress.applied += LENGTH;
        session.applied++;
        this.nowNs += session.costNs;
        this.busyNs += session.costNs;
      }
    } while (count > 0 && this.#turns.onStep(this.nowNs, count));
    this.#turns.end(progress.applied - applied);
    this.longestTurnNs = Math.max(this.longestTurnNs, this.nowNs - nowNs);
  }
}

describe('the admission of a leader', () => {
  for (const delayMs of [1, 60, 200]) {
    for (const costMs of [0.05, 1, 40]) {
      it(`keeps a service of ${costMs} ms busy and its log short, at a commit delay of ${delayMs} ms`, () => {
        const leader = new TestLeader(delayMs);
        leader.send(3, costMs);
        leader.run(500);
        leader.send(Infinity, costMs);
        leader.run(3000);
        const share = leader.run(2000);
        assert(share > 0.95, `busy for ${share} of the time`);
        assert(leader.longestLogNs < (delayMs + 70 + 3 * costMs) * MS, `${leader.longestLogNs} ns in the log`);
        assert(leader.longestTurnNs < (6 + costMs) * MS);
        assert(leader.admission.heldNs > 2000 * MS);
      });
    }
  }

  it('gives floods equal shares, and serves a modest session within a round', () => {
    const leader = new TestLeader(1);
    const floods = Array.from({ length: 20 }, () => leader.send(Infinity, 1));
    leader.run(1000);
    const before = floods.map(({ applied }) => applied);
    leader.run(2000);
    const counts = floods.map(({ applied }, i) => applied - before[i]!);
    assert(Math.max(...counts) - Math.min(...counts) <= 3, `${counts}`);
    const modest = leader.send(1, 1);
    leader.run(120);
    assert.equal(modest.applied, 1);
  });

  it('logs under a second of work when a burst of expensive messages follows cheap ones', () => {
    const leader = new TestLeader(2);
    leader.send(10_000, 0.005);
    leader.run(3000);
    leader.send(10_000, 5);
    leader.run(2000);
    assert(leader.longestLogNs < 1000 * MS, `${leader.longestLogNs} ns in the log`);
  });

  for (const delayMs of [1, 6]) {
    for (const costMs of [20, 100]) {
      it(`logs few messages of ${costMs} ms after occasional cheap ones, at a commit delay of ${delayMs} ms`, () => {
        const leader = new TestLeader(delayMs);
        for (let i = 0; i < 20; i++) {
          leader.send(1, 0.1);
          leader.run(50);
        }
        // Each handler delays the moment at which the leader sees the next commit.
        for (const count of [1, 1, 10_000]) {
          leader.send(count, costMs);
          leader.run(1);
        }
        leader.run(5000);
        assert(leader.longestLogNs < 30 * costMs * MS, `${leader.longestLogNs} ns in the log`);
      });
    }
  }

  it('is not slowed down by one long entry', () => {
    const leader = new TestLeader(60);
    leader.send(100, 0.1);
    leader.run(500);
    leader.send(1, 5000);
    leader.run(500);
    const next = leader.send(500, 0.01);
    leader.run(80);
    assert.equal(next.applied, 500);
    assert.equal(leader.admission.heldNs, 0);
  });

  it('uses only its share of the time while followers catch up', () => {
    const leader = new TestLeader(1);
    leader.send(Infinity, 1);
    leader.progress.rateShare = 0.7;
    leader.run(1000);
    assert.equal(leader.run(2000).toFixed(1), '0.7');
  });
});
