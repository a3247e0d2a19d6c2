import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MILLISECOND_NS } from '../../../../src/agrona/internal.ts';
import { SbeRulesChange } from '../../../../src/cluster/consensus/peers/sbe-rules-change.ts';
import type { IdentityRecord } from '../../../../src/cluster/files/mod.ts';

const START_MS = Date.UTC(2027, 0);
const MINUTE_MS = 60_000;

/** Member 0, which leads members 1 and 2. */
class Leader {
  readonly stamps = new Map<number, { changesSbeRules?: true }>([1, 2].map((id) => [id, { changesSbeRules: true }]));
  readonly view = { leadershipTermId: 3, time: 0n };
  /** The term and the minute of each entry. */
  readonly entries: number[][] = [];
  hasRoom: boolean = true;
  readonly #change: SbeRulesChange;
  #minute: number = 0;

  constructor(sbe: IdentityRecord['sbe']) {
    this.#change = new SbeRulesChange({
      clock: { epochTimeMs: () => START_MS + this.#minute * MINUTE_MS },
      view: this.view,
      roster: { peers: [{ id: 1 }, { id: 2 }] },
      admission: { identity: { record: { timeline: 'a', ancestors: [], sbe } }, stampOf: (id) => this.stamps.get(id) },
      log: { appendClusterAction: (termId) => this.hasRoom && this.entries.push([termId, this.#minute]) > 0 },
    });
  }

  runUntil(minute: number): number[][] {
    for (; this.#minute < minute; this.#minute++) {
      this.#change.poll(this.#minute * MINUTE_MS * MILLISECOND_NS);
    }
    return this.entries;
  }
}

describe('The entry that ends earlier SBE rules', () => {
  it('is never in a log that began with the newest', () => {
    assert.deepEqual(new Leader({ rules: '0.6', sinceMs: 0 }).runUntil(200), []);
  });

  for (const sbe of [{ rules: '0.4', sinceMs: 0 }, { rules: '0.5', sinceMs: 0 }, undefined] as const) {
    it(`waits until all members have known it for an hour, with rules ${sbe?.rules ?? 'that are unknown'}`, () => {
      const leader = new Leader(sbe);
      leader.runUntil(50);
      leader.stamps.set(2, {}); // A downgrade.
      leader.runUntil(150);
      leader.stamps.delete(2);
      leader.runUntil(250);
      leader.stamps.set(2, { changesSbeRules: true });
      assert.deepEqual(leader.runUntil(400), [[3, 310]]);
    });
  }

  it('does not wait if there is no way back, and is appended once in each term', () => {
    const leader = new Leader({ rules: '0.5', sinceMs: START_MS });
    leader.hasRoom = false;
    leader.runUntil(1);
    leader.hasRoom = true;
    leader.runUntil(10);
    leader.view.leadershipTermId++;
    assert.deepEqual(leader.runUntil(20), [
      [3, 1],
      [4, 10],
    ]);
  });
});
