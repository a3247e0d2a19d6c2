import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MemberSumsDecoder, MessageHeaderDecoder } from '../../../src/cluster/codecs/mod.ts';
import { decodeSumsReport, encodeSumsReport, whoIsWrong } from '../../../src/cluster/protocol/mod.ts';
import { SumsComparison, sumBetween } from '../../../src/cluster/service/comparison/sums-comparison.ts';
import { EntrySums } from '../../../src/cluster/service/state/entry-sums.ts';
import { Draw } from '../../../src/simulation/internal.ts';

const STEP_NS = 20_000_000;
const ENTRY = 96;
const SNAPSHOT_EVERY = 5000;

interface Deviation {
  readonly log?: (entry: number) => boolean;
  readonly results?: (entry: number) => boolean;
  readonly isUnknown?: (entry: number) => boolean;
}

/** A service that has started from the snapshot at an entry. */
class TestMember {
  readonly sums = new EntrySums();
  readonly comparison = new SumsComparison(this.sums);
  readonly deviation: Deviation;
  entry: number;

  constructor(entry: number, deviation: Deviation = {}) {
    this.entry = entry;
    this.deviation = deviation;
    this.sums.start(entry * ENTRY);
  }

  applyUpTo(end: number): void {
    const { log, results, isUnknown } = this.deviation;
    while (this.entry < end) {
      const entry = ++this.entry;
      const hash = Math.imul(entry, 0x9e37_79b1);
      this.sums.addResults(isUnknown?.(entry) ? undefined : hash + (results?.(entry) ? 1 : 0), false);
      if (entry % SNAPSHOT_EVERY === 0) {
        this.sums.onSnapshot();
      }
      this.sums.add(entry * ENTRY, hash ^ (log?.(entry) ? 4 : 0));
    }
  }
}

/** Member 0 leads. Followers lag, and a tenth of the reports is lost. Returns the number of reports of each second. */
function run(members: TestMember[], draw: Draw, entries: number, seconds: number, onStep = () => {}): number[] {
  const counts: number[] = new Array(seconds).fill(0);
  const start = Math.max(...members.map(({ entry }) => entry));
  for (let step = 0; step < seconds * 50; step++) {
    const end = Math.min(entries, start + Math.ceil((step * entries) / 100));
    for (const [id, member] of members.entries()) {
      member.applyUpTo(id === 0 || step > 110 ? end : end - draw.between(0, entries / 20));
      const report = member.comparison.poll(id, id === 0, step * STEP_NS);
      counts[Math.floor(step / 50)]! += report === undefined ? 0 : 1;
      for (const other of members.filter((each) => each !== member && report !== undefined && !draw.chance(0.1))) {
        other.comparison.hear({ ...report!, memberCount: members.length }, step * STEP_NS);
      }
    }
    onStep();
  }
  return counts;
}

const verdicts = (members: TestMember[]) =>
  members.map(({ comparison: { difference } }) => difference && `${difference.subject} ${difference.wrong}`);

describe('the comparison of running checksums', () => {
  it('finds no difference between equal members, wherever they have started, and falls silent when the log does', () => {
    for (let seed = 1; seed <= 10; seed++) {
      const draw = Draw.seeded(seed, 'equal');
      const leader = new TestMember(0, {
        results: (entry) => entry % 997 === 0,
        isUnknown: (entry) => entry % 997 === 0,
      });
      const members = [leader, new TestMember(draw.pick([0, 5000])), new TestMember(draw.pick([0, 5000, 10_000]))];
      const counts = run(members, draw, 20_000, 14, () =>
        assert.deepEqual(verdicts(members), [undefined, undefined, undefined]),
      );
      assert(counts.slice(9).reduce((a, b) => a + b) <= 2 * members.length, `${counts}`);
    }
  });

  it('names the first entry whose results differ, and the member that a majority outvotes', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const draw = Draw.seeded(seed, 'results');
      const [count, first] = [draw.pick([3, 5]), draw.between(1, 20_000)];
      const odd = draw.between(0, count - 1);
      const results = (entry: number) => entry >= first && (entry - first) % 3 === 0;
      const members = Array.from({ length: count }, (_, id) => new TestMember(0, id === odd ? { results } : {}));
      run(members, draw, 20_000, 20);
      for (const [id, { comparison }] of members.entries()) {
        const { subject, to, wrong, isNarrow } = comparison.difference!;
        const expected = {
          subject: 'results',
          to: first * ENTRY,
          wrong: id === odd ? 'this' : 'others',
          isNarrow: true,
        };
        assert.deepEqual({ subject, to, wrong, isNarrow }, expected, `seed ${seed}, member ${id}`);
      }
    }
  });

  it('tells one damaged entry from another history, also in what a member has replayed before it met the others', () => {
    for (const [damaged, isOnlyOne] of [
      [[5007], true],
      [[5007, 5008], false],
      [[5007, 9000], false],
    ] as const) {
      const late = new TestMember(5000, { log: (entry) => damaged.some((each) => each === entry) });
      const members = [new TestMember(0), new TestMember(0), late];
      members.forEach((member) => void member.applyUpTo(9500));
      run(members, Draw.seeded(1, 'log'), 9500, 20);
      assert.deepEqual(verdicts(members), ['log others', 'log others', 'log this']);
      assert.deepEqual(
        [late.comparison.difference!.to, late.comparison.difference!.isOnlyOne],
        [5007 * ENTRY, isOnlyOne],
      );
    }
  });

  it('compares the results in a report of the length of 0.6.0, which has no sums of replies', () => {
    const sums = [96, 192].map((position) => ({
      position,
      log: 1,
      results: position,
      gaps: 0,
      answers: 0,
      replies: 7,
      replyGaps: 0,
    }));
    const compare = (program: number) => {
      const message = encodeSumsReport({ memberId: 1, memberCount: 3, program, askFrom: 0, askTo: 0, sums });
      const decoder = new MemberSumsDecoder();
      decoder.wrapAndApplyHeader(message, 0, new MessageHeaderDecoder());
      const [start, end] = decodeSumsReport(decoder).sums;
      return [message.capacity, sumBetween('results', start, end), sumBetween('replies', start, end)];
    };
    assert.deepEqual(compare(5), [104, 96, 0]);
    assert.deepEqual(compare(0), [88, 96, undefined]);
  });

  it('blames nobody without a majority', () => {
    assert.equal(whoIsWrong(1, [1, 1], 3), undefined);
    assert.equal(whoIsWrong(1, [2], 3), 'unknown');
    assert.equal(whoIsWrong(1, [2, 3], 3), 'unknown');
    assert.equal(whoIsWrong(1, [2, 2], 5), 'unknown');
    assert.equal(whoIsWrong(1, [1, 2, 2], 4), 'unknown');
  });
});
