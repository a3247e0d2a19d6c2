import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { inspect } from 'node:util';
import { defineService, type ServiceClient } from '../../../src/kit/mod.ts';
import { simulate } from '../../../src/kit/testing/mod.ts';
import { simulate as simulatePlain } from '../../../src/simulation/mod.ts';
import { Tally } from '../../simulation/testing/tally.ts';

const counter = defineService({
  name: 'counter',
  state: () => ({ count: 0 }),
  commands: {
    add: { access: 'client', handle: (state) => ++state.count },
    guarded: { access: 'user', handle: () => {} },
  },
});
type Client = ServiceClient<typeof counter>;

const SMALL = { seeds: 1, members: 1, clients: 1, steps: 1, faults: [] };
const NOTHING = { code: 'INVARIANT_BROKEN', message: /has tested nothing/ };

const ofKit = (options: object, isIdle = () => false): Promise<void> =>
  simulate(counter, { ...SMALL, workload: (client) => isIdle() || client.add(), ...options });
const ofPlain = (options: object, isIdle = () => false): Promise<void> =>
  simulatePlain(Tally, { ...SMALL, workload: (client) => isIdle() || client.request('add 1'), ...options });

for (const [kind, run, ownOptions] of [
  ['a service of the kit', ofKit, { deploy: ['true', 1, true], previous: [null, 'old', {}], effects: [[], 'pay'] }],
  ['a plain service', ofPlain, { checkSnapshots: ['false', 0], determinismGuard: ['false', null] }],
] as const) {
  describe(`The simulation runner, for ${kind},`, () => {
    it('refuses invalid options by name', async () => {
      const counts = [Number.NaN, 0, -1, 1.5, Infinity, '2', '', null, [], {}, 2n, true];
      for (const [name, values] of Object.entries({
        seeds: [...counts, [Number.NaN], ['1'], [1, undefined]],
        clients: counts,
        steps: counts,
        members: counts,
        faults: ['kill', '', null, ['crash']],
        workload: [undefined, 'add'],
        invariant: [null, false],
        invariants: [() => false],
        seed: [1],
        ...ownOptions,
      })) {
        for (const value of values) {
          const expected = { code: 'CONFIGURATION', message: new RegExp(name.replace(/s$/, '')) };
          await assert.rejects(run({ [name]: value }), expected, `${name}: ${inspect(value)}`);
        }
      }
    });

    it('fails unless one of the seeds makes a call', async () => {
      await assert.rejects(
        run({}, () => true),
        NOTHING,
      );
      let steps = 0;
      await run({ seeds: [0, 7] }, () => ++steps === 2);
      assert.equal(steps, 2);
    });

    it('fails for a workload that throws undefined', () =>
      assert.rejects(run({ workload: () => Promise.reject() }), /the workload threw nothing/));

    it('does not take the promise of an invariant for success', () =>
      assert.rejects(run({ invariant: async () => false }), /seed 1: the invariant/));

    it('passes a correct service when one of two members is killed', () =>
      run({ members: 2, steps: 3, faults: ['kill'] }));
  });
}

describe('The simulation runner', () => {
  it('fails if no call has an answer', async () => {
    const workload = (client: Client) => Promise.all([client.add(), client.close()]);
    await assert.rejects(ofKit({ workload }), NOTHING);
  });

  it('fails if all calls are denied, unless the workload expects that', async () => {
    await assert.rejects(ofKit({ workload: (client: Client) => client.guarded() }), NOTHING);
    await ofKit({ workload: (client: Client) => client.guarded(undefined, { user: { id: 'ada' } }) });
    await ofKit({ workload: (client: Client) => assert.rejects(client.guarded(), { code: 'UNAUTHENTICATED' }) });
  });
});
