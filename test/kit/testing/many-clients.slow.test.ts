import { it } from 'node:test';
import { defineService } from '../../../src/kit/mod.ts';
import { simulate } from '../../../src/kit/testing/mod.ts';

const counter = defineService({
  name: 'counter',
  state: () => ({ count: 0 }),
  commands: { add: (state) => ++state.count },
});

it('a simulation serves more clients than a consensus module accepts by default', () =>
  simulate(counter, { seeds: 1, members: 1, clients: 11, steps: 1, faults: [], workload: (client) => client.add() }));
