import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { strayLogRemovals } from '../../../scripts/check/log-removals.ts';
import { type LogHistory, liveHistory, type Proof, prove, type TermMark } from '../../../src/cluster/files/mod.ts';

const FIRST: TermMark = [0, 96, 1];
const lineage = { cluster: 'a'.repeat(16), timeline: 'b'.repeat(16), ancestors: [] };

/** Has committed up to position 1024 in the first term. */
const OLD: LogHistory = { lineage, marks: [FIRST], markedTo: 1e9, minEnd: 1024, maxEnd: 1024 };
const leader = (marks: TermMark[], end = 1e6) => liveHistory({ lineage, marks }, (marks.at(-1)?.[1] ?? 96) - 96, end);
/** The mark of a term that follows the first one at a position. */
const next = (base: number, from = 96): TermMark => [from, base + 96, 2];

const TABLE: readonly (readonly [string, Partial<LogHistory>, LogHistory, Proof])[] = [
  ['the same term', {}, leader([FIRST]), 'contains'],
  ['a later term that begins at the end', {}, leader([FIRST, next(1024)]), 'contains'],
  ['a later term that begins one entry earlier', {}, leader([FIRST, next(960)]), 'lacks'],
  ['a shorter log', {}, leader([FIRST], 992), 'lacks'],
  ['another leader of the same term', {}, leader([[0, 96, 7]]), 'lacks'],
  ['another timeline', { lineage: { ...lineage, timeline: 'c'.repeat(16) } }, leader([FIRST]), 'lacks'],
  ['a log that a majority contradicts', { outvoted: 'diverged' }, leader([FIRST]), 'lacks'],
  ['one entry that a majority contradicts', { outvoted: 'misread' }, leader([FIRST]), 'unknown'],
  ['only a longer log', {}, leader([]), 'unknown'],
  ['lost marks', { marks: [] }, leader([FIRST]), 'unknown'],
  ['a leader that has forgotten the term', {}, leader([next(2048)]), 'unknown'],
  ['a gap in the marks of the leader', {}, leader([FIRST, next(2048, 1536)]), 'unknown'],
  ['a term of the leader without a mark', {}, liveHistory({ lineage, marks: [FIRST] }, 512, 1e6), 'unknown'],
  ['an own term without a mark', { markedTo: 512 }, leader([FIRST, next(512)]), 'unknown'],
  ['a tail that may be committed', { minEnd: 96 }, leader([FIRST, next(512)]), 'unknown'],
  ['an entry where the leader may have padding', { maxEnd: 65_536 }, leader([FIRST, next(65_536)]), 'unknown'],
  ['an unreadable identity', { lineage: undefined }, leader([FIRST]), 'contains'],
  ['nothing committed', { marks: [], minEnd: 0, maxEnd: 0 }, leader([]), 'contains'],
];

describe('The proof that a log contains an old one', () => {
  for (const [what, old, log, proof] of TABLE) {
    it(`is '${proof}' for ${what}`, () => assert.equal(prove({ ...OLD, ...old }, log), proof));
  }

  it('is never wrong about two logs with a common beginning, whichever marks are lost', async () => {
    // A log has an entry for each 96 bytes, which names the leader that wrote it.
    const terms = fc.array(fc.integer({ min: 1, max: 4 }), { maxLength: 3 });
    const entriesOf = (lengths: number[], first: number) => lengths.flatMap((n, i) => Array(n).fill(first + i));
    const marksOf = (log: number[]) =>
      log.flatMap((time, i): TermMark[] =>
        time === log[i - 1] ? [] : [[i && 96 * (log.indexOf(log[i - 1]!) + 1), 96 * (i + 1), time]],
      );
    const property = fc.property(
      terms,
      terms,
      terms,
      fc.tuple(fc.nat(), fc.nat(), fc.nat(), fc.nat()),
      (common, a, b, draws) => {
        const base = entriesOf([1, ...common], 1);
        const [old, log] = [a, b].map((own, i) => [
          ...base.slice(0, 1 + (draws[i]! % base.length)),
          ...entriesOf(own, 10 * (i + 1)),
        ]) as [number[], number[]];
        const [oldMarks, marks] = [old, log].map((each, i) =>
          marksOf(each).filter((_, k) => (draws[2 + i]! >> (2 * k)) % 4 > 0),
        );
        const last = oldMarks!.at(-1)?.[1] ?? 0;
        const markedTo = (marksOf(old).find(([, position]) => position > last)?.[1] ?? 1e9) - 96;
        const end = 96 * old.length;
        const theirs = liveHistory({ marks }, 96 * log.indexOf(log.at(-1)!), 96 * log.length);
        const isContained = old.every((time, i) => log[i] === time);
        const proof = prove({ marks: oldMarks!, markedTo, minEnd: end, maxEnd: end }, theirs);
        assert.notEqual(proof, isContained ? 'lacks' : 'contains');
      },
    );
    await fc.assert(property, { seed: 1, numRuns: 3000 });
  });
});

describe('npm run check', () => {
  it('finds another way to delete or replace a log', () => {
    for (const text of [
      'files.removeTree(dir);',
      'yield* archive.purgeRecording(0);',
      'recordingLog.replaceAll([]);',
    ]) {
      assert.equal(strayLogRemovals([{ path: 'launch/member/auto-repair.ts', text }]).length, 1, text);
    }
  });
});
