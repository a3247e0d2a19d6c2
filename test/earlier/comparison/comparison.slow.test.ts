import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { earlierRelease, skipWithoutHistory } from '../../../scripts/earlier-release.ts';
import { ACCEPTED, leavesReplaysAlone } from './accepted.ts';
import { buffers } from './areas/buffers.ts';
import { guard } from './areas/guard.ts';
import { replies } from './areas/replies.ts';
import { sbe } from './areas/sbe.ts';
import { state } from './areas/state.ts';
import { declarations, tables } from './areas/tables.ts';
import { Dice, type Program } from './program.ts';
import { describeDifference, kindOf, type Path, Upgrade } from './upgrade.ts';
import { Version } from './version.ts';

/** The generator of each area, and its default number of seeds. */
const AREAS = {
  sbe: [sbe, 135],
  buffers: [buffers, 40],
  state: [state, 12],
  tables: [tables, 20],
  declarations: [declarations, 1],
  guard: [guard, 4],
  replies: [replies, 1],
} as const;
const FIRST_SEED = Number(process.env['PROPERTY_SEED'] ?? 1);

// In UTC, a mistake with local time would not show.
process.env['TZ'] = 'America/New_York';

function pathsOf({ host, schema }: Program, dice: Dice): Path[] {
  if (host === 'module' || host === 'served') {
    return schema === undefined ? ['unchanged'] : ['unchanged', 'regenerated'];
  }
  return [host === 'kit' ? dice.pick(['from the log', 'from a snapshot']) : 'from the log'];
}

describe('Generated programs have the same results after an upgrade', { skip: skipWithoutHistory() }, () => {
  let versions: Version[];
  before(() => {
    versions = [new Version(earlierRelease()!), new Version()];
  });
  after(() => Promise.all(versions.map((version) => version.close())));

  for (const [area, [generate, defaultRuns]] of Object.entries(AREAS)) {
    it(area, async () => {
      const runs = Number(process.env['PROPERTY_RUNS'] ?? defaultRuns);
      const upgrade = new Upgrade(versions[0]!, versions[1]!);
      const accepted = ACCEPTED.filter((entry) => entry.area === area);
      const unused = new Set(accepted);
      const failures = new Map<string, { names: Set<string>; example: string }>();

      async function check(program: Program, path: Path, seed: number): Promise<void> {
        for (const difference of await upgrade.differences(program, path)) {
          const entry = leavesReplaysAlone(difference) && accepted.find(({ matches }) => matches(difference));
          const kind = kindOf(difference);
          if (entry) {
            unused.delete(entry);
          } else if (failures.has(kind)) {
            failures.get(kind)!.names.add(difference.step.name);
          } else {
            const text = describeDifference(await upgrade.simplify(difference));
            const example = `PROPERTY_SEED=${seed} PROPERTY_RUNS=1, ${path}\n${text}`;
            failures.set(kind, { names: new Set([difference.step.name]), example });
          }
        }
      }

      for (let seed = FIRST_SEED; seed < FIRST_SEED + runs; seed++) {
        const dice = new Dice(seed);
        const program = generate(dice, seed);
        for (const path of pathsOf(program, dice)) {
          await check(program, path, seed);
        }
      }
      const problems = [...failures]
        .map(([kind, { names, example }]) => `* ${kind}\n  in ${[...names].slice(0, 8).join(' | ')}\n  ${example}`)
        .sort();
      if (FIRST_SEED === 1 && runs >= defaultRuns) {
        problems.push(...[...unused].map(({ reason }) => `* Nothing matches this entry of accepted.ts: ${reason}`));
        const returned = [...upgrade.hasReturned.values()];
        assert(returned.filter(Boolean).length > returned.length / 2, 'most kinds of steps only fail');
      }
      assert(problems.length === 0, `\n${problems.join('\n\n')}`);
    });
  }
});
