import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { planStart, type StartFacts } from '../../../../src/cluster/consensus/start/plan.ts';

const VALUES: { readonly [Name in keyof StartFacts]?: readonly StartFacts[Name][] } = {
  voterCount: [1, 2, 3],
  isEmpty: [false, true],
  joinsCluster: [false, true],
  isCopying: [false, true],
  repairNote: [undefined, 'damaged', 'misread', 'diverged', 'emptied'],
  damage: [undefined, 'log', 'snapshot'],
  needsSnapshot: [false, true],
  isBehind: [false, true],
};

const ALL = Object.entries(VALUES)
  .reduce<object[]>(
    (all, [name, values]) => all.flatMap((rest) => values.map((each) => ({ ...rest, [name]: each }))),
    [{}],
  )
  .map((facts) => ({ ...facts, isAlone: (facts as StartFacts).voterCount === 1 }) as StartFacts);

/** The first row that matches counts. */
const TABLE: readonly (readonly [Partial<StartFacts>, outcome: string, reason: RegExp])[] = [
  [{ isEmpty: true, repairNote: 'emptied' }, 'wait', /was set aside/],
  [{ isEmpty: true, joinsCluster: true }, 'wait', /joins a running cluster/],
  [{ isEmpty: true, isAlone: true }, 'resume', /only member/],
  [{ isEmpty: true, isBehind: true }, 'copy or resume', /first copy/],
  [{ isEmpty: true, isCopying: true }, 'copy or resume, or follow', /first copy/],
  [{ isEmpty: true }, 'found, or follow', /no data/],
  [{ repairNote: 'diverged' }, 'refuse', /another log than a majority/],
  [{ isAlone: true, damage: 'log' }, 'refuse', /its log is damaged/],
  [{ isAlone: true, damage: 'snapshot' }, 'refuse', /its snapshot is damaged/],
  [{ isAlone: true, repairNote: 'misread' }, 'refuse', /one entry/],
  [{ isAlone: true }, 'resume', /only member/],
  [{ repairNote: 'misread' }, 'wait', /one entry/],
  [{ damage: 'snapshot' }, 'copy or refuse, damaged', /its snapshot is damaged/],
  [{ damage: 'log' }, 'copy or resume, damaged', /its log is damaged/],
  [{ isBehind: true, repairNote: 'damaged', voterCount: 3 }, 'copy or resume, damaged', /fallen behind/],
  [{ isBehind: true }, 'copy or resume', /fallen behind/],
  [{ repairNote: 'damaged', voterCount: 3 }, 'copy or resume, or follow, damaged', /is damaged/],
  [{ needsSnapshot: true }, 'copy or resume, or follow', /code has changed/],
  [{}, 'resume', /intact/],
];

describe('The start of a member', () => {
  it('follows the table for every combination of markers', () => {
    const used = new Set<unknown>();
    for (const facts of ALL) {
      const row = TABLE.find(([given]) =>
        Object.entries(given).every(([name, value]) => facts[name as keyof StartFacts] === value),
      )!;
      const { action, canFollow, isDamaged, otherwise, reason } = planStart(facts);
      const outcome = [
        otherwise ? `${action} or ${otherwise}` : action,
        canFollow && 'or follow',
        isDamaged && 'damaged',
      ];
      assert.equal(outcome.filter(Boolean).join(', '), row[1], JSON.stringify(facts));
      assert.match(reason, row[2], JSON.stringify(facts));
      used.add(row);
    }
    assert.deepEqual([ALL.length, used.size], [1440, TABLE.length]);
  });
});
