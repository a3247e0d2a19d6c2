import { newSuite, type Suite, withoutOne } from '../suite.ts';
import { describeScenario } from './describe-scenario.ts';
import { drawScenario } from './draw-scenario.ts';
import type { Fault } from './scenario.ts';
import { TransportRun } from './transport-run.ts';

const FAULTS: readonly Fault['kind'][] = [
  'partition',
  'weather',
  'kill-client',
  'close-client',
  'close-publication',
  'pause-client',
  'drop-destination',
  'reject-image',
  'pause-driver',
  'clock',
  'full-memory',
  'kill-driver',
];

/**
 * Media drivers and clients that are killed and restarted, over a network that loses, duplicates, delays and
 * partitions.
 */
export const transportSuite: Suite = newSuite({
  name: 'transport',
  description:
    'media drivers and clients: streams are complete and in order, senders keep their limits, all resources are released',
  visitable: [...FAULTS, 'damage'].map((kind) => `fault: ${kind}`),
  draw: drawScenario,
  describe: describeScenario,
  newRun: (scenario, options) => new TransportRun(scenario, options),
  simpler: (scenario) => withoutOne(scenario.faults).map((faults) => ({ ...scenario, faults })),
});
