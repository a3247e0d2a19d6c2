import { newSuite, type Suite, withoutOne } from '../suite.ts';
import { StandbyRun } from './standby-run.ts';
import { describeStandbyScenario, drawStandbyScenario, STEP_KINDS } from './standby-scenario.ts';

/** A cluster with a standby, which is killed, crashes or is cut off, as are the members that it follows. */
export const standbySuite: Suite = newSuite({
  name: 'standby',
  description: 'a standby has the committed log and nothing else; members and a new cluster start from its snapshots',
  visitable: [...STEP_KINDS.map((kind) => `step: ${kind}`), 'event: begins again', 'event: members load its snapshot'],
  draw: drawStandbyScenario,
  describe: describeStandbyScenario,
  newRun: (scenario, options) => new StandbyRun(scenario, options),
  simpler: (scenario) => withoutOne(scenario.steps).map((steps) => ({ ...scenario, steps })),
});
