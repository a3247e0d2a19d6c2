import { newSuite, type Suite, withoutOne } from '../suite.ts';
import { ArchiveRun } from './archive-run.ts';
import { ARCHIVE_CHORES, type ArchiveFault, describeArchiveScenario, drawArchiveScenario } from './archive-scenario.ts';

const FAULTS: readonly ArchiveFault['kind'][] = ['none', 'kill', 'crash', 'full', 'errors'];

/** Archives that are killed, lose power, or have full or failing disks while they record. */
export const archiveSuite: Suite = newSuite({
  name: 'archive',
  description: 'archives: acknowledged data is kept, replays return what was recorded, the catalog is correct',
  visitable: [...FAULTS.map((kind) => `fault: ${kind}`), ...ARCHIVE_CHORES.map((chore) => `chore: ${chore}`)],
  draw: drawArchiveScenario,
  describe: describeArchiveScenario,
  newRun: (scenario, options) => new ArchiveRun(scenario, options),
  simpler: (scenario) => [
    ...withoutOne(scenario.chores).map((chores) => ({ ...scenario, chores })),
    ...withoutOne(scenario.rounds).map((rounds) => ({ ...scenario, rounds })),
  ],
});
